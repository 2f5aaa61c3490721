// Each probe of conformance/ sees the same under Lockstep as on the real kernel.
#include <gmock/gmock.h>

#include <cstdio>
#include <fstream>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

const std::string probe_directory = LOCKSTEP_SOURCE_DIR "/tests/programs/conformance/";

struct Probe {
  std::string module;
  std::string name;
};

std::vector<Probe> all_probes() {
  const std::string prefix = "def probe_";
  std::vector<Probe> probes;
  for (const char* module : {"aio", "files", "locks", "pipes", "processes", "tcp"}) {
    std::ifstream source(probe_directory + module + ".py");
    for (std::string line; std::getline(source, line);) {
      if (!line.starts_with(prefix)) continue;
      probes.push_back({module, line.substr(prefix.size(), line.find('(') - prefix.size())});
    }
  }
  return probes;
}

/// Returns nothing if the probe fails.
std::string run_on_linux(const Probe& probe) {
  const std::string command = "PATH=/usr/bin:/bin timeout 120 /usr/bin/python3 -B '" +
                              probe_directory + "probe.py' " + probe.module + " " + probe.name;
  FILE* const output = ::popen(command.c_str(), "r");
  std::string text;
  for (int c = 0; (c = std::fgetc(output)) != EOF;) text += static_cast<char>(c);
  return ::pclose(output) == 0 ? text : "";
}

class KernelConformance : public PythonNodes, public testing::WithParamInterface<Probe> {};

TEST_P(KernelConformance, LockstepAnswersAsLinuxDoes) {
  const Probe& probe = GetParam();
  const std::string on_linux = run_on_linux(probe);
  ASSERT_NE(on_linux, "");
  for (const std::uint64_t seed : {1u, 2u}) {
    Cluster cluster(quick_network(seed));
    cluster.add("probe",
                {"/usr/bin/python3", probe_directory + "probe.py", probe.module, probe.name});
    cluster.world.run_until(WorldTime(120s));
    std::string simulated = cluster.run.undecided();
    for (const std::string& line : cluster.output["probe"]) simulated += line + "\n";
    EXPECT_EQ(simulated, on_linux) << "seed " << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(Each, KernelConformance, testing::ValuesIn(all_probes()),
                         [](const auto& each) {
                           return each.param.module + "_" + each.param.name;
                         });

}  // namespace
}  // namespace lockstep::programs
