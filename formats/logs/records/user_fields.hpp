#pragma once
// Fields of a log whose meaning their names don't tell, and a person does: --field account_id=lock.

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

struct OwnField {
  enum class Tells : std::uint8_t { lock, owner, host };

  std::string name;  // "account_id", "context.tenant"
  Tells tells{};
};

/// Of "account_id=lock"; nothing where it is not of that form.
std::optional<OwnField> own_field(std::string_view text);

/// The value in `"name": 701`, `name=701`, `name="a b"` or the tag `"name:701"`, wherever that
/// stands in an entry, also in JSON within a string. The parts of "context.tenant" may be nested.
std::optional<std::string_view> value_in(std::string_view entry, std::string_view name);

using FieldValues = std::function<std::optional<std::string_view>(std::string_view name)>;

/// What they say replaces what was guessed; several that tell one thing tell it together. Gives
/// one that the entry lacks, or null.
const OwnField* take_own_fields(LogRecord& record, std::span<const OwnField> fields,
                                const FieldValues& values);

}  // namespace lockstep
