#include "programs/deployment/recorded/recorded_request.hpp"

#include <fmt/core.h>

#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/without_ids.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/utf8.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

using OrderedJson = nlohmann::ordered_json;

constexpr int version_of_plain_text = 1;
constexpr int version_of_sealed_text = 2;
constexpr std::size_t highest_load_number = 20 * most_recorded_requests;

std::string line_of(const RecordedRequest& request, bool with_response) {
  OrderedJson json{{"load", request.number},
                   {"name", request.name},
                   {"recording", request.recording},
                   {"position", request.position},
                   {"to", request.group},
                   {"method", request.method},
                   {"target", request.target},
                   {"headers", OrderedJson::array()},
                   {"status", request.status},
                   {"visitor", request.visitor},
                   {"raced", request.is_raced}};
  for (const auto& [name, value] : request.headers)
    json["headers"].push_back(OrderedJson::array({name, value}));
  if (valid_utf8(request.body) != request.body) {
    json["body_base64"] = base64(request.body);
  } else if (!request.body.empty()) {
    json["body"] = request.body;
  }
  if (!request.location.empty()) json["location"] = request.location;
  for (const Link& link : request.links)
    json["links"].push_back({{"from", link.source}, {"at", link.selector}, {"or", link.fallback}});
  if (!request.needs.empty()) json["needs"] = request.needs;
  if (!request.changes.empty()) json["changes"] = request.changes;
  if (with_response && request.response) json["response"] = *request.response;
  if (with_response) json["type"] = request.media_type;
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

RecordedRequest request_in(const OrderedJson& json) {
  RecordedRequest request{.number = json.at("load"),
                          .recording = json.at("recording"),
                          .position = json.at("position"),
                          .name = json.at("name"),
                          .group = json.at("to"),
                          .method = json.at("method"),
                          .target = json.at("target"),
                          .headers = json.at("headers").get<Variables>(),
                          .body = json.value("body", from_base64(json.value("body_base64", ""))),
                          .status = json.at("status"),
                          .location = json.value("location", ""),
                          .visitor = json.at("visitor"),
                          .needs = json.value("needs", std::vector<std::size_t>()),
                          .changes = json.value("changes", Words()),
                          .is_raced = json.at("raced")};
  for (const OrderedJson& link : json.value("links", OrderedJson::array()))
    request.links.push_back({link.at("from"), link.at("at"), link.at("or")});
  if (json.contains("response")) request.response = json.at("response").get<Words>();
  request.media_type = json.value("type", "");
  return request;
}

bool may_follow(const RecordedRequest& request, const RecordedRequests& earlier) {
  const auto is_earlier = [&](std::size_t number) {
    return std::ranges::binary_search(earlier, number, {}, &RecordedRequest::number);
  };
  return (earlier.empty() || request.number > earlier.back().number) &&
         request.number <= highest_load_number && request.recording > 0 &&
         request.recording < (earlier.empty() ? request : earlier.front()).number &&
         std::ranges::all_of(request.needs, is_earlier);
}

}  // namespace

std::string shape_of_location(std::string_view url) {
  const std::string target = target_of_url(url);
  const Words segments = split_at(stripped(target.substr(0, target.find_first_of("?#")), "/"), '/');
  std::string shape = "/" + without_ids(segments.front());
  for (std::size_t i = 1; i < segments.size(); ++i) shape += "/*";
  return shape;
}

RecordedRequests renumbered(RecordedRequests requests, std::size_t first) {
  std::map<std::size_t, std::size_t> numbers{{0, 0}};
  for (RecordedRequest& request : requests) {
    numbers[request.number] = first;
    request.number = first++;
    std::erase_if(request.needs, [&](std::size_t need) { return !numbers.contains(need); });
    for (std::size_t& need : request.needs) need = numbers.at(need);
    for (Link& link : request.links)
      link.source = numbers.contains(link.source) ? numbers.at(link.source) : request.number;
  }
  return requests;
}

std::string recorded_text(const RecordedLoads& loads) {
  OrderedJson head{{"version", loads.is_sealed ? version_of_sealed_text : version_of_plain_text},
                   {"once", loads.is_sent_once}};
  for (const UnsentRequest& one : loads.unsent)
    head["unsent"].push_back(OrderedJson::array({one.position, one.reason, one.endpoint}));
  std::string text = head.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
  for (const RecordedRequest& request : loads.requests)
    text += line_of(request, loads.writes_responses);
  return text;
}

Result<RecordedLoads> parse_recorded(const std::string& text) {
  RecordedLoads loads;
  std::istringstream lines(text);
  std::size_t number = 0;
  const auto refusal = [&](std::string_view why) {
    return fail(ErrorCode::invalid,
                fmt::format("line {} of the recorded requests {}", number, why));
  };
  try {
    for (std::string line; std::getline(lines, line);) {
      ++number;
      const OrderedJson json = OrderedJson::parse(without_deep_json(line));
      if (number == 1) {
        loads.is_sealed = json.at("version") == version_of_sealed_text;
        if (json.at("version") != version_of_plain_text && !loads.is_sealed)
          return refusal("has a later version");
        loads.is_sent_once = json.at("once");
        for (const OrderedJson& one : json.value("unsent", OrderedJson::array()))
          loads.unsent.push_back({one.at(0), one.at(1), one.at(2)});
        continue;
      }
      RecordedRequest request = request_in(json);
      if (!may_follow(request, loads.requests)) return refusal("has a wrong number of a load");
      loads.requests.push_back(std::move(request));
    }
  } catch (const nlohmann::json::exception&) {
    return refusal("is damaged");
  }
  return loads;
}

}  // namespace lockstep::deployment
