#pragma once
// Fields whose role the user specifies, because it cannot be guessed: --field account_id=lock.

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

struct UserField {
  enum class Role : std::uint8_t { lock, owner, host };

  std::string name;  // "account_id", "context.tenant"
  Role role{};
};

/// Parses "account_id=lock". Returns nullopt for any other form.
std::optional<UserField> parse_user_field(std::string_view text);

/// Finds the value of `"name": 701`, `name=701`, `name="a b"` or the tag `"name:701"` anywhere in
/// an entry, even in JSON inside a string. The parts of "context.tenant" may be nested objects.
std::optional<std::string_view> find_field_value(std::string_view entry, std::string_view name);

using FieldValues = std::function<std::optional<std::string_view>(std::string_view name)>;

/// Overrides the guessed lock, owner and host. Fields with the same role are joined with "/".
/// Returns a field that the entry lacks, or null.
const UserField* apply_user_fields(LogRecord& record, std::span<const UserField> fields,
                                   const FieldValues& values);

}  // namespace lockstep
