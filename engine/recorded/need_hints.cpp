#include "engine/recorded/need_hints.hpp"

#include "programs/deployment/recorded/request_values.hpp"

namespace lockstep {
namespace {

using deployment::RequestValue;

/// A cookie that changes more often has the session's data in it, and no single request is its
/// source.
constexpr std::size_t most_values_of_session_id = 6;

/// The values by which a request names its user and its objects.
bool is_name(const RequestValue& value, const RecordedRequest& request) {
  return !value.is_piece && value.value.find(link_mark) == std::string::npos &&
         (value.part == RequestValue::Part::path
              ? request.name.find("/" + value.value) == std::string::npos
              : value.part == RequestValue::Part::header && value.name == "user");
}

struct CookieHistory {
  std::string value{};
  std::size_t first_setter = 0;  // since it was last deleted
  std::size_t latest_changer = 0;
  std::size_t changes = 0;
};

void add_session_hints(const RecordedRequests& requests,
                       const std::vector<directed::ReplayedRequest>& replayed,
                       const directed::RequestHistory& history, directed::NeedHints& hints) {
  std::map<std::size_t, std::map<std::string, CookieHistory>> jars;  // by visitor
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const std::size_t number = requests[i].number;
    std::map<std::string, CookieHistory>& jar = jars[requests[i].visitor];
    std::erase_if(
        jar, [&](const auto& one) { return !history.precedes(one.second.latest_changer, number); });
    for (const auto& [name, cookie] : jar) {
      const std::size_t source =
          cookie.changes > most_values_of_session_id ? cookie.first_setter : cookie.latest_changer;
      hints.session[number].push_back(source);
      hints.likely[number].push_back(source);
      hints.likely[number].push_back(cookie.first_setter);
    }
    for (const auto& [name, value] : replayed[i].cookies) {
      CookieHistory& cookie = jar.try_emplace(name, CookieHistory{"", number}).first->second;
      if (value != cookie.value) cookie = {value, cookie.first_setter, number, cookie.changes + 1};
      if (value.empty()) jar.erase(name);
    }
  }
}

/// The statements between two requests are one test's fixtures, apart from those that clean up
/// after the test before.
void add_fixtures(const RecordedRequests& requests,
                  const std::vector<directed::ReplayedRequest>& replayed,
                  const directed::RequestHistory& history, directed::NeedHints& hints) {
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (requests[i].is_http()) continue;
    const std::size_t number = requests[i].number;
    const bool continues = hints.fixtures.contains(number - 1) &&
                           history.precedes(number - 1, number) &&
                           replayed[i - 1].empties_table == replayed[i].empties_table;
    hints.fixtures[number] = continues ? hints.fixtures.at(number - 1) : number;
  }
}

}  // namespace

directed::NeedHints need_hints_of(const RecordedRequests& requests,
                                  const std::vector<directed::ReplayedRequest>& replayed,
                                  const directed::RequestHistory& history) {
  directed::NeedHints hints;
  add_session_hints(requests, replayed, history, hints);
  add_fixtures(requests, replayed, history, hints);
  std::map<std::string, std::size_t> creators;  // by the values that they have sent
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const RecordedRequest& request = requests[i];
    for (const ResponseLink& link : request.links) {
      if (link.source != 0) hints.certain[request.number].push_back(link.source);
    }
    if (i > 0 && !history.precedes(requests[i - 1].number, request.number))
      std::erase_if(creators,
                    [&](const auto& one) { return !history.precedes(one.second, request.number); });
    LoadNumbers& likely = hints.likely[request.number];
    const bool writes = replayed[i].has_changed_data();
    for (const RequestValue& value : deployment::values_of(request)) {
      // A program may remember a login, so no experiment can show that its user is not needed.
      const bool is_user = value.part == RequestValue::Part::header;
      if (is_name(value, request) && creators.contains(value.value))
        (is_user ? hints.certain[request.number] : likely).push_back(creators.at(value.value));
      if (writes && !request.is_safe() && value.part != RequestValue::Part::header)
        creators.try_emplace(value.value, request.number);
    }
    if (replayed[i].empties_table) creators.clear();
    if (!replayed[i].summary.has_succeeded) hints.refused.insert(request.number);
    // A request that uses no store may still change the programs' memory.
    const bool may_change_memory =
        !request.is_safe() && replayed[i].summary.has_succeeded && !replayed[i].uses_store();
    if (writes || may_change_memory || !replayed[i].cookies.empty())
      hints.with_effect.push_back(request.number);
  }
  return hints;
}

}  // namespace lockstep
