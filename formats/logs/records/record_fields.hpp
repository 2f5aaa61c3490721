#pragma once
// Maps the named fields of a structured entry to a LogRecord. The fields may be table columns, JSON
// members or name=value pairs.

#include <array>
#include <span>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Whether the name means "message" in a language other than English.
bool is_translated_message_field(std::string_view name);

class RecordFields {
 public:
  /// Adds one field. If several fields have the same role, the most specific one wins: "worker"
  /// over "pid", and "lock" over "resource". A dotted name, such as "kubernetes.pod.name", is
  /// matched by its last parts.
  void take(std::string_view name, std::string_view value);
  /// Adds an array field. Several values are accepted only for lock names and tags.
  void take_list(std::string_view name, std::span<const std::string> values);

  bool has_message_or_lock() const { return !record_.text.empty() || !record_.key.empty(); }

  LogRecord& record() { return record_; }

 private:
  void take_tags(std::string_view tags);
  void take_text(std::string_view known_name, std::string_view name, std::string_view value);

  bool in_list_ = false;  // the current value is an array element
  LogRecord record_;
  bool logger_is_named_ = false;
  std::array<int, 5> ranks_{};  // by role: the rank of the best field so far, or 0
  std::string resource_{};
  std::string resource_id_{};
};

/// Whether the field reports a failure, as in success=false.
bool denies_success(std::string_view name, std::string_view value);

}  // namespace lockstep
