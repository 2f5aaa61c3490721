#pragma once
// What the fields of structured logs say, by the names that people give them: columns of an export,
// members of a JSON object, name=value in a line.

#include <array>
#include <span>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Is this what people who don't speak English call the message?
bool names_message_elsewhere(std::string_view name);

class RecordFields {
 public:
  /// Takes what this field says. Of several names for one thing the most telling wins: "worker"
  /// before "pid", "lock" before "resource". Of "kubernetes.pod.name" the last parts count.
  void take(std::string_view name, std::string_view value);
  /// Of several values only the names of locks count, each of them.
  void take_list(std::string_view name, std::span<const std::string> values);

  /// Does any field tell what happened, or which lock it was?
  bool tell_something() const { return !record_.text.empty() || !record_.key.empty(); }

  LogRecord& record() { return record_; }

 private:
  void take_tags(std::string_view tags);

  bool lists_ = false;  // the value at hand is one of a list
  LogRecord record_;
  bool logger_is_named_ = false;
  std::array<int, 5> ranks_{};  // of what was taken so far; 0: nothing
  std::string copy_{};          // of a name
  std::string resource_{};
  std::string resource_id_{};
};

/// success=false, and the like.
bool denies_success(std::string_view name, std::string_view value);

}  // namespace lockstep
