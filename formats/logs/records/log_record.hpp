#pragma once
// One entry of a log, wherever it came from: a line, a row of an export, a JSON object.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "formats/text/file_error.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

struct LogRecord {
  std::optional<ClockText> time{};
  std::string host{};       // the machine, pod or container, where the entry names it
  std::string who{};        // the worker, client or thread
  bool is_owner = false;    // a field says so: it is no mere thread or process
  std::string key{};        // the lock, where a field of its own names it
  std::uint64_t token = 0;  // the fencing token
  std::string name{};       // a field of this name, where it is not the logger's
  std::string thing{};      // what it works on: the lock, where nothing else is
  std::string text{};       // the message
  std::string logger{};     // the part of the program that wrote it
  Place at{};
  bool failed = false;                   // a field says that what the message names did not succeed
  std::vector<std::string> more_keys{};  // where a field lists several locks
  std::string kind_of_thing{};           // the name of that field, in small letters: "accountid"
};

}  // namespace lockstep
