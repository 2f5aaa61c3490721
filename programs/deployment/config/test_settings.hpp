#pragma once
// The tables [test] and [accept] of lockstep.toml. The keys of [test] are options of `lockstep
// test`, and their values are checked where those of the command line are.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

struct TestSettings {
  std::string target{};  // a lock or a program; empty for the application that the file describes
  Words services{};
  Words plugins{};
  Words faults{};
  Words settings{};  // "lease=10s"
  std::optional<std::string> workload{};
  std::optional<std::string> resource{};
  std::optional<std::string> clients{};
  std::optional<std::string> duration{};
  std::optional<std::string> seed{};
  std::optional<std::string> budget{};
  std::optional<std::string> findings{};
  std::optional<std::uint64_t> runs{};
  std::map<std::string, std::string> accepted{};  // the reason for each risk
  bool serializable = false;
  std::map<std::string, std::string> margins{};  // of some accepted risks
};

FileResult<TestSettings> read_test_settings(std::string_view text);

}  // namespace lockstep::deployment
