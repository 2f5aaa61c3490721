// The part of LoadGenerator that sends recorded requests.
#include <fmt/format.h>

#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/load/cookie_jar.hpp"
#include "programs/deployment/load/load_generator.hpp"
#include "programs/deployment/recorded/fixture_statements.hpp"
#include "programs/deployment/recorded/recorded_loads.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// A sender keeps the cookies of each visitor among its values, so that they are undone with those.
std::string variable_of_cookies(const RecordedRequest& request) {
  return fmt::format("cookies {}", request.visitor);
}

Variables cookies_of(const RecordedRequest& request, const Variables& values, Variables of_setup) {
  const std::string* const kept = value_in(values, variable_of_cookies(request));
  if (kept == nullptr) return of_setup;
  Variables cookies;
  for (const std::string& cookie : split_at(*kept, ';')) {
    if (!cookie.empty()) cookies.push_back(split_once(cookie, '='));
  }
  return cookies;
}

void keep_cookies_of(const RecordedRequest& request, const Variables& cookies, Variables& values) {
  std::string text;
  for (const auto& [name, value] : cookies) text += fmt::format("{}={};", name, value);
  if (!text.empty() || value_in(values, variable_of_cookies(request)) != nullptr)
    set_variables(values, {{variable_of_cookies(request), text}});
}

Variables placeholders_of(const RecordedRequest& request, const Variables& kept,
                          const Variables& cookies, const Variables& hidden) {
  Variables values = hidden;
  for (std::size_t i = 0; i < request.links.size(); ++i) {
    const ResponseLink& link = request.links[i];
    const std::string* const captured = value_in(kept, variable_of(link));
    std::string value = captured != nullptr ? *captured : fill_in(link.fallback, hidden);
    for (const auto& [name, cookie] : cookies) {
      if (link.source == 0 && in_upper_case(name) == in_upper_case(link.selector))
        value = percent_decoded(cookie);
    }
    values.emplace_back(fmt::format("link.{}", i + 1), value.empty() ? "0" : value);
  }
  return values;
}

/// A cookie from before the recording applies only until the application sets it.
Variables headers_of(const RecordedRequest& request, const Variables& cookies) {
  Variables headers;
  for (auto [name, value] : request.headers) {
    if (name == "cookie") {
      Words parts = split_at(value, ';');
      std::erase_if(parts, [&](const std::string& part) {
        return value_in(cookies, split_once(stripped(part), '=').first) != nullptr;
      });
      value = stripped(fmt::to_string(fmt::join(parts, ";")));
      if (value.empty()) continue;
    }
    headers.emplace_back(std::move(name), std::move(value));
  }
  return headers;
}

/// A form that comes back with its errors, and a redirect to the login, are no successes.
RequestResult result_of(const RecordedRequest& request, const HttpAnswer& answer) {
  if (answer.responses.empty() || request.status >= 400) return answer.result;
  const protocols::WholeHttpMessage& response = answer.responses.back();
  if (response.status >= 400) return answer.result;
  // The recording has no response to compare with.
  if (request.status == 0) return RequestResult::succeeded;
  const std::string* const location = value_in(response.headers, "location");
  const bool is_same_place = response.status < 300 || location == nullptr ||
                             shape_of_location(*location) == request.location;
  return response.status / 100 == request.status / 100 && is_same_place ? RequestResult::succeeded
                                                                        : RequestResult::unknown;
}

/// A program may serve several ports, such as one for its administrators. Returns 0 for none.
std::uint16_t port_named_in(const RecordedRequest& request) {
  const std::string* const host = value_in(request.headers, "host");
  if (host == nullptr) return 0;
  return number_in<std::uint16_t>(host->substr(host->rfind(':') + 1)).value_or(0);
}

std::string with_doubled_quotes(const std::string& text) {
  std::string doubled;
  for (const char c : text) doubled.append(c == '\'' ? 2 : 1, c);
  return doubled;
}

}  // namespace

/// Returns whether the last request has succeeded. `sent` has those whose state the sender has.
Task<bool> LoadGenerator::send_with_needs(Sender& sender, OrderedUnit unit,
                                          std::set<std::size_t>& sent) {
  std::vector<std::size_t> loads = deployment_.loads[unit.load - 1].recorded->needs;
  std::erase_if(loads, [&](std::size_t need) { return sent.contains(need); });
  loads.push_back(unit.load);
  std::size_t index = 0;
  for (const std::size_t load : loads) {
    if (is_stopped_) co_return true;
    unit.load = load;
    unit.request = requests_.size() + 1;
    index = add_request(sender.load, unit);
    co_await make_request(sender, unit, index);
    sent.insert(load);
  }
  co_return requests_[index].result == RequestResult::succeeded;
}

/// A request may have used up its state, as a deletion does. The sender then builds a new one.
Task<void> LoadGenerator::send_recording(Sender& sender, OrderedUnit own) {
  std::vector<const RecordedRequest*> targets;
  for (const Load& load : deployment_.loads) {
    const std::optional<RecordedRequest>& one = load.recorded;
    if (one && one->recording == own.load && one->is_raced &&
        progress_[one->number - 1].is_active && (one->status < 400 || one->needs.empty()))
      targets.push_back(&*one);
  }
  const bool is_once = deployment_.sends_recordings_once;
  if (targets.empty() || (is_once && own.sender > 1)) co_return;
  co_await set_up(sender);
  Progress& progress = progress_[own.load - 1];
  std::set<std::size_t> sent;
  for (std::size_t turn = 0; !is_once || turn < targets.size(); ++turn) {
    co_await sender.env.sleep_for(time_to_next_request(sender.env, sender.load));
    if (has_rounds_ || is_serial_) co_await wait_for_round(sender.env);
    if (is_stopped_ || (sender.load.requests > 0 && progress.sent == sender.load.requests)) break;
    ++progress.sent;
    const RecordedRequest& target = *targets[turn % targets.size()];
    own.load = target.number;
    const bool has_old_state =
        std::ranges::any_of(target.needs, [&](std::size_t need) { return sent.contains(need); });
    const bool has_succeeded = co_await send_with_needs(sender, own, sent);
    if (has_succeeded || !has_old_state) continue;
    sent.clear();
    (void)co_await send_with_needs(sender, own, sent);
  }
}

Task<HttpAnswer> LoadGenerator::send_statement(Sender& sender, RecordedRequest request,
                                               Variables values) {
  // The node can relay only one login at a time.
  while (is_sending_statement_) co_await sender.env.sleep_for(2ms);
  is_sending_statement_ = true;
  const bool is_redis = request.method == redis_method;
  NodeGroup service = *deployment_.find(request.group);
  if (!is_redis && !request.target.empty()) service.access.database = request.target;
  StoreConnection& store =
      sender.stores->try_emplace(request.group + "/" + request.target, service, tools_)
          .first->second;
  Result<Rows> rows;
  if (is_redis) {
    std::vector<Words> commands(2);
    commands[0].emplace_back("SELECT");
    commands[0].push_back(request.target.empty() ? "0" : request.target);
    for (auto& [name, value] : values) value = percent_encoded(value);
    for (const std::string& word : split_at(fill_in(request.body, values), ' '))
      commands[1].push_back(percent_decoded(word));
    const Result<Row> replies = co_await store.call(sender.env, std::move(commands));
    rows = replies.map([](const Row& all) { return Rows(1, Row(1, all.back())); });
  } else {
    for (auto& [name, value] : values) value = with_doubled_quotes(value);
    rows = co_await store.query(sender.env, fill_in(request.body, values));
  }
  is_sending_statement_ = false;
  HttpAnswer answer;
  answer.result = rows ? RequestResult::succeeded : RequestResult::failed;
  answer.text = rows ? "OK" : rows.error().text;
  answer.responses.emplace_back().status = rows ? 200 : 400;
  answer.responses.back().body = rows ? rows_as_json(*rows) : answer.text;
  co_return answer;
}

Task<void> LoadGenerator::send_recorded(Sender& sender, std::size_t index) {
  const Load& load = deployment_.loads[origins_[index].load];
  const RecordedRequest& request = *load.recorded;
  Variables cookies = cookies_of(request, sender.values, sender.cookies);
  const Variables sent_cookies = cookies_for(cookies, request.target);
  const Variables values =
      placeholders_of(request, sender.values, sent_cookies, deployment_.hidden_values);
  const NodeId replica = next_replica(sender, load);
  origins_[index].unit.node = requests_[index].replica = world_->node(replica).name();
  requests_[index].text = request.name;
  HttpAnswer answer;
  if (request.is_http()) {
    HttpStep step{request.method, request.target, request.body, headers_of(request, sent_cookies)};
    for (const auto& [name, value] : sender.load.source->headers)
      step.headers.emplace_back(name, fill_in(value, sender.values));
    const std::uint16_t port = port_named_in(request);
    const bool has_port = port != 0 && world_->node(replica).listens_on(port);
    HttpCall call = http_call_of(step, values, replica,
                                 has_port ? port : deployment_.find(load.group)->ready.port);
    call.timeout = load.timeout;
    call.cookies = &cookies;
    call.is_recorded = true;
    requests_[index].text = call.method + " " + call.target;
    const WorldTime sent = world_->now();
    answer = co_await send_http(sender.env, std::move(call));
    note_recovery(replica, sent, requests_[index].text, answer);
    keep_cookies_of(request, cookies, sender.values);
  } else {
    answer = co_await send_statement(sender, request, values);
  }
  const RequestResult result = result_of(request, answer);
  requests_[index].result = result;
  requests_[index].reply = answer.text;
  has_direct_success_ |= result == RequestResult::succeeded;
  sender.answer = Answer();
  sender.answer.was_refused = result != RequestResult::succeeded;
  sender.answer.responses.push_back(response_in(answer, 0));
  if (answer.responses.empty() || (sender.answer.was_refused && request.status < 400)) co_return;
  for (const auto& [name, selector] : load.steps.front().captures) {
    if (const std::optional<std::string> value = selector.find_in(answer.responses.back()))
      set_variables(sender.values, Variables(1, std::pair(name, *value)));
  }
}

}  // namespace lockstep::deployment
