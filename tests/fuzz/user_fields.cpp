// The first line of the input is an argument of --field, and the rest is a log entry.
#include "formats/logs/records/user_fields.hpp"

#include <algorithm>

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void user_fields(std::string_view bytes) {
  const std::size_t end = std::min(bytes.find('\n'), bytes.size());
  const std::optional<UserField> field = parse_user_field(bytes.substr(0, end));
  if (!field) return;
  const std::string_view entry = bytes.substr(end);
  const std::optional<std::string_view> value = find_field_value(entry, field->name);
  ensure(!value || (!value->empty() && entry.find(*value) < entry.size()),
         "the value is part of the entry");
}

}  // namespace lockstep::fuzz
