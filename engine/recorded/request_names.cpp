#include "engine/recorded/request_names.hpp"

#include <fmt/core.h>

#include <ranges>

#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/recorded/request_values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

using ReplayedRequests = std::vector<directed::ReplayedRequest>;

constexpr std::size_t shortest_key_in_path = 16;

/// A segment of a path is an ID if the statements select by it, and it is as long as a key, or
/// other requests have another one in its place.
void name_paths(RecordedRequests& requests, const ReplayedRequests& replayed) {
  const auto for_each_segment = [&](const auto& visit) {
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const deployment::Words path =
          deployment::split_at(deployment::split_once(requests[i].target, '?').first, '/');
      for (std::size_t j = 2; j < path.size(); ++j)
        visit(i, fmt::format("{} {}", j, path[j - 1]), percent_decoded(path[j]));
    }
  };
  std::map<std::string, std::set<std::string>> ids;  // by the segment before them
  for_each_segment([&](std::size_t i, const std::string& place, const std::string& value) {
    if (!value.empty() && replayed[i].selectors.contains(value)) ids[place].insert(value);
  });
  std::vector<deployment::Words> own_ids(requests.size());
  for_each_segment([&](std::size_t i, const std::string& place, const std::string& value) {
    const bool is_id = ids[place].size() > 1 || value.size() >= shortest_key_in_path;
    if (is_id && ids[place].contains(value)) own_ids[i].push_back(value);
  });
  for (std::size_t i = 0; i < requests.size(); ++i)
    requests[i].name = deployment::endpoint_of(requests[i], own_ids[i]);
}

/// The values of one field in the requests to one path.
struct FieldUse {
  std::map<std::size_t, std::string> values;  // by the index of the request
  bool is_data = false;                       // Some value is no word, or reaches a store.
};

/// The values must lead to different writes.
bool selects_operation(const FieldUse& field, const ReplayedRequests& replayed) {
  std::map<std::string, std::set<std::string>> writes;  // by value
  for (const auto& [index, value] : field.values)
    writes[value].insert(replayed[index].summary.writes.begin(),
                         replayed[index].summary.writes.end());
  return !field.is_data && std::ranges::any_of(writes, [&](const auto& one) {
    return one.second != writes.begin()->second;
  });
}

/// Every report shows an endpoint's name, and the passwords of two users lead to different writes
/// too. So only a field that is known to be harmless counts.
bool may_name_operation(const std::string& field) {
  return deployment::is_any_of(deployment::in_upper_case(deployment::stripped(field, "_")),
                               {"METHOD", "ACTION", "ACT", "OP", "OPERATION", "OPERATIONNAME",
                                "COMMAND", "CMD", "PROCEDURE", "TYPE", "TASK", "DO", "INTENT"});
}

/// JSON-RPC has all its operations on one path, and so does ?action=save.
void name_operations(RecordedRequests& requests, const ReplayedRequests& replayed) {
  using Part = deployment::RequestValue::Part;
  std::map<std::string, std::map<std::string, FieldUse>> fields;  // by endpoint and name
  for (std::size_t i = 0; i < requests.size(); ++i) {
    for (const deployment::RequestValue& value : deployment::values_of(requests[i])) {
      if (value.is_piece || value.part == Part::path || value.part == Part::header) continue;
      FieldUse& field = fields[requests[i].name][value.name];
      field.values.try_emplace(i, value.value);
      field.is_data |=
          !deployment::is_identifier(value.value) || !may_name_operation(value.name) ||
          (replayed[i].summary.has_succeeded && replayed[i].literals.contains(value.value));
    }
  }
  constexpr std::size_t most_fields = 2;
  for (const auto& of_endpoint : std::views::values(fields)) {
    std::vector<const FieldUse*> chosen;
    for (const FieldUse& field : std::views::values(of_endpoint)) {
      if (selects_operation(field, replayed)) chosen.push_back(&field);
    }
    // An option of one operation comes in fewer requests than the operation's name.
    const auto count = [](const FieldUse* field) { return field->values.size(); };
    const std::size_t most = chosen.empty() ? 0 : count(std::ranges::max(chosen, {}, count));
    std::erase_if(chosen, [&](const FieldUse* field) { return count(field) < most; });
    for (const FieldUse* field : chosen | std::views::take(most_fields)) {
      for (const auto& [index, value] : field->values) requests[index].name += " " + value;
    }
  }
}

}  // namespace

void name_requests(RecordedRequests& requests, const ReplayedRequests& replayed) {
  name_paths(requests, replayed);
  name_operations(requests, replayed);
}

}  // namespace lockstep
