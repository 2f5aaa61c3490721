#pragma once
// Turns the targets and bodies of the stores' messages into fields, and those into text.

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"
#include "formats/protocols/http_message.hpp"

namespace lockstep::protocols {

/// The target of a request, without its percent signs.
struct RequestTarget {
  explicit RequestTarget(std::string_view target);

  bool has(std::string_view name) const { return value_of(query, name).has_value(); }
  std::string operator[](std::string_view name) const {
    return std::string(value_of(query, name).value_or(""));
  }

  std::string path;
  HttpHeaders query;
};

/// Null if the text is not JSON.
nlohmann::json json_in(std::string_view text);
/// Null if there is no such member.
const nlohmann::json& member_of(const nlohmann::json& object, std::string_view name);
/// Empty unless the member is a string.
std::string string_at(const nlohmann::json& object, std::string_view name);
/// Empty unless the value is an array.
const nlohmann::json::array_t& elements_of(const nlohmann::json& array);
/// Empty unless the value is an object.
const nlohmann::json::object_t& members_of(const nlohmann::json& object);

/// It has a time if the value is a timestamp, or a Unix time in any unit, near the clock.
Field stored_field(std::string name, Datum value, WallTime clock);
/// Adds the first leaves of the value, with paths such as "spec.holderIdentity" as their names.
void add_leaves(const std::string& path, const nlohmann::json& value, WallTime clock,
                std::vector<Field>& fields);
/// The leaves of a JSON object below `path`. Any other bytes are one field.
std::vector<Field> fields_of_blob(const std::string& path, std::string_view bytes, WallTime clock);

/// "owner = 'a', expires = 12".
std::string assignments(const std::vector<Field>& fields, std::string_view separator = ", ");
/// " if absent", " if etag = 'a1'", or nothing. A shape has only the names.
std::string condition_text(const DataAccess& access, bool is_shape);
/// ": owner = 'a'", or nothing.
std::string values_text(const DataAccess& access);
/// Makes the fields the result's only row, and its text if there are any.
void set_row(const std::vector<Field>& fields, EventResult& result);
/// Lets the access cover all keys that begin with its object.
void cover_prefix(DataAccess& access);

}  // namespace lockstep::protocols
