#include "formats/logs/records/user_fields.hpp"

#include <array>

namespace lockstep {
namespace {

/// Returns the text after `name:` or `name=`.
std::optional<std::string_view> text_after_field_name(std::string_view entry,
                                                      std::string_view name) {
  constexpr std::string_view before_a_name = " \t\"'{[(,;|";
  if (name.empty()) return std::nullopt;
  for (std::size_t at = entry.find(name); at < entry.size(); at = entry.find(name, at + 1)) {
    if (at > 0 && before_a_name.find(entry[at - 1]) == std::string_view::npos) continue;
    const std::size_t separator = entry.find_first_not_of("\\\"' ", at + name.size());
    if (separator < entry.size() && (entry[separator] == ':' || entry[separator] == '=')) {
      return entry.substr(separator + 1);
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<UserField> parse_user_field(std::string_view text) {
  const std::size_t separator = text.rfind('=');
  if (separator == 0 || separator == std::string_view::npos) return std::nullopt;
  const std::string name(text.substr(0, separator));
  const std::string_view role = text.substr(separator + 1);
  if (role == "lock" || role == "key") return UserField{name, UserField::Role::lock};
  if (role == "owner" || role == "who") return UserField{name, UserField::Role::owner};
  if (role == "host") return UserField{name, UserField::Role::host};
  return std::nullopt;
}

std::optional<std::string_view> find_field_value(std::string_view entry, std::string_view name) {
  const std::optional<std::string_view> rest = text_after_field_name(entry, name);
  if (!rest) {
    const std::size_t dot = name.find('.');
    const auto within =
        dot < name.size() ? text_after_field_name(entry, name.substr(0, dot)) : std::nullopt;
    return within ? find_field_value(*within, name.substr(dot + 1)) : std::nullopt;
  }
  const std::size_t begin = rest->find_first_not_of(" \\");
  if (begin == std::string_view::npos) return std::nullopt;
  std::string_view value = rest->substr(begin);
  if (value.starts_with('"') || value.starts_with('\'')) {
    value = value.substr(1, value.find(value.front(), 1) - 1);
    value = value.substr(0, value.find_last_not_of('\\') + 1);
  } else {
    value = value.substr(0, value.find_first_of(" \t\r\n,;\\\"{}[])"));
    if (value == "null") return std::nullopt;
  }
  return value.empty() ? std::nullopt : std::optional(value);
}

const UserField* apply_user_fields(LogRecord& record, std::span<const UserField> fields,
                                   const FieldValues& values) {
  const std::array<std::string*, 3> targets = {&record.key, &record.who, &record.host};
  std::array<bool, 3> assigned{};
  const UserField* missing = nullptr;
  for (const UserField& field : fields) {
    const std::optional<std::string_view> value = values(field.name);
    if (!value) {
      missing = &field;
      continue;
    }
    const auto which = static_cast<std::size_t>(field.role);
    if (assigned[which]) {
      targets[which]->append(1, '/').append(*value);
    } else {
      *targets[which] = *value;
    }
    assigned[which] = true;
    if (field.role == UserField::Role::owner) record.is_owner = true;
    if (field.role == UserField::Role::lock) record.more_keys.clear();
  }
  return missing;
}

}  // namespace lockstep
