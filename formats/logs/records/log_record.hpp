#pragma once
// One log entry, from any source: a line, a row of an export, or a JSON object.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "formats/text/file_error.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

struct LogRecord {
  std::optional<Timestamp> time{};
  std::string host{};       // the machine, pod or container, if the entry names one
  std::string who{};        // the worker, client or thread
  bool is_owner = false;    // a field names `who` as the owner, not just as a thread or process
  std::string key{};        // the lock, if a dedicated field names it
  std::uint64_t token = 0;  // the fencing token
  std::string name{};       // the "name" field, unless it names the logger
  std::string entity{};     // the object being worked on; names the lock if nothing else does
  std::string text{};       // the message
  std::string logger{};     // the component that wrote the entry
  Place at{};
  bool failed = false;                      // a field says that the operation failed
  std::vector<std::string> more_keys{};     // the other locks, if a field lists several
  std::string entity_field{};               // the normalized field name of `entity`: "accountid"
  std::optional<Timestamp> wrapper_time{};  // from a wrapper, if the line has its own time too
  std::string process{};                    // the process ID
  std::string line{};                       // the program's own line, if a wrapper encoded it
  bool names_lock = false;                  // `key` is from a field such as "lock", and not "key"
  bool host_is_file = false;                // `host` is only the name of a file, from grep
};

}  // namespace lockstep
