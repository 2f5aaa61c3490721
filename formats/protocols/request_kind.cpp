#include "formats/protocols/request_kind.hpp"

#include <set>

#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {

std::string operation_in_body(std::string_view body) {
  std::string kind;
  if (body.starts_with('<')) {
    std::set<std::string_view> names;
    for (std::size_t at = 0; at != std::string_view::npos; at = body.find('<', at + 1))
      names.insert(body.substr(at, body.find_first_of(" >", at) - at));
    for (const std::string_view name : names) kind += name;
    return kind;
  }
  const nlohmann::json object = json_in(body);
  if (!object.is_object()) return RequestTarget("?" + std::string(body))["Action"];
  for (const auto& [name, value] : members_of(object)) {
    if (object.size() == 1 && value.is_object()) return name;
    if (!is_one_of(to_lower(name), {"method", "operationname", "operation", "action", "op"}))
      continue;
    kind += string_at(object, name);
  }
  const std::string query = string_at(object, "query");
  if (query.find('{') != std::string::npos) {
    kind += query.substr(0, query.find('('));
  }
  return kind;
}

}  // namespace lockstep::protocols
