#include "programs/deployment/recorded/recorded_response.hpp"

#include "formats/text/response_terms.hpp"
#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

std::optional<std::vector<std::string>> terms_of_recorded(
    const protocols::WholeHttpMessage& response) {
  const std::string* const location = value_in(response.headers, "location");
  const std::string* const length = value_in(response.headers, "content-length");
  const bool is_empty = response.status == 204 || (length != nullptr && *length == "0");
  // A run reports its responses as such fields too.
  DataItem item;
  if (response.status / 100 == 3 && location != nullptr) {
    add_data_field(item, "location", *location);
  } else if (response.status == 0 || response.status == 304 ||
             (response.body.empty() && !is_empty)) {
    return std::nullopt;
  } else {
    add_data_field(item, "body", response.body);
  }
  std::vector<std::string> terms;
  for (const std::string& term : terms_of_response(item.fields)) {
    if (kind_of_term(term) != TermKind::token) terms.push_back(term);
  }
  return terms;
}

}  // namespace lockstep::deployment
