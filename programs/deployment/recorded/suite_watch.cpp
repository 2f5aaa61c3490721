#include "programs/deployment/recorded/suite_watch.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "core/cut.hpp"
#include "core/point.hpp"
#include "core/sorting.hpp"
#include "formats/protocols/sql_tokens.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t largest_recorded_connection = 256 << 20;

std::string quoted_parameter(const Datum& value, Protocol dialect) {
  if (value.is_null()) return "NULL";
  if (value.type == Datum::Type::number) return value.bytes;
  std::string quoted = "'";
  for (const char c : value.bytes)
    quoted.append(c == '\'' || (c == '\\' && dialect == Protocol::mysql) ? 2 : 1, c);
  return quoted + "'";
}

std::string statement_with_parameters(const Event& event) {
  std::string text;
  std::size_t copied = 0;
  for (const protocols::SqlToken& token : protocols::sql_tokens(event.statement, event.protocol)) {
    if (token.parameter == 0 || token.parameter > event.parameters.size()) continue;
    const auto at = static_cast<std::size_t>(token.source.data() - event.statement.data());
    text += event.statement.substr(copied, at - copied);
    text += quoted_parameter(event.parameters[token.parameter - 1], event.protocol);
    copied = at + token.source.size();
  }
  return text + event.statement.substr(copied);
}

Exchange exchange_of_statement(const Event& event) {
  Exchange exchange{group_of_node(event.server), {.target = event.database}, {.status = 200}};
  protocols::WholeHttpMessage& request = exchange.request;
  if (event.protocol == Protocol::redis) {
    request.method = redis_method;
    request.body = event.name;
    for (const Datum& word : event.parameters) request.body += " " + percent_encoded(word.bytes);
  } else {
    request.method = sql_method;
    request.body = statement_with_parameters(event);
  }
  for (const DataAccess& access : event.accesses) {
    for (const std::vector<Field>* fields : {&access.values, &access.where}) {
      for (const Field& field : *fields)
        request.headers.emplace_back(field.name, field.value.bytes);
    }
  }
  exchange.response.body = rows_as_json(event.result.rows);
  exchange.response.headers = {{"table", event.accesses.empty() ? "" : event.accesses[0].object},
                               {"columns", fmt::to_string(fmt::join(event.result.columns, ","))}};
  return exchange;
}

/// A query matters too, because a test may read a token from the database.
bool is_replayable(const Event& event) {
  const bool reads = event.action == Event::Action::read && !event.result.rows.empty();
  const bool writes = may_change(event) && event.action != Event::Action::commit &&
                      (event.committed_by || event.accesses.empty());
  return (is_sql(event.protocol) || event.protocol == Protocol::redis) && event.result.is_ok() &&
         !is_preamble(event) && (reads || writes);
}

}  // namespace

class SuiteWatch::CopyingTap final : public programs::Tap {
 public:
  CopyingTap(Env& tests, std::shared_ptr<Traffic> traffic, std::unique_ptr<programs::Tap> tap)
      : world_(static_cast<sim::Node&>(tests).world()),
        traffic_(std::move(traffic)),
        tap_(std::move(tap)) {}

  std::string sent(std::string& bytes, const ThreadId& thread) override {
    if (is_http_) traffic_->unparsed += bytes;
    while (is_http_ && !traffic_->unparsed.empty()) {
      std::optional<protocols::WholeHttpMessage> request =
          protocols::take_http_request(traffic_->unparsed);
      if (!request) break;
      is_http_ = !request->method.empty();
      if (is_http_) traffic_->requests.emplace_back(world_.now(), std::move(*request));
    }
    return tap_ ? tap_->sent(bytes, thread) : "";
  }
  void received(std::string_view bytes) override {
    if (traffic_->received.size() < largest_recorded_connection) traffic_->received += bytes;
    if (tap_) tap_->received(bytes);
  }
  void read_by(const ThreadId& thread) override {
    if (tap_) tap_->read_by(thread);
  }

 private:
  sim::World& world_;
  std::shared_ptr<Traffic> traffic_;
  std::unique_ptr<programs::Tap> tap_;
  bool is_http_ = true;
};

std::unique_ptr<programs::Tap> SuiteWatch::watch(Env& tests, std::string group,
                                                 std::unique_ptr<programs::Tap> tap) {
  connections_.push_back(std::make_shared<Traffic>(Traffic{tests.name(), std::move(group)}));
  return std::make_unique<CopyingTap>(tests, connections_.back(), std::move(tap));
}

Exchanges SuiteWatch::exchanges(const std::string& node, const EventLog& log,
                                const Deployment& deployment) const {
  std::vector<std::pair<WorldTime, Exchange>> timed;
  for (const std::shared_ptr<Traffic>& traffic : connections_) {
    std::string_view rest = traffic->received;
    for (const auto& [time, request] : traffic->requests) {
      Exchange exchange{traffic->group, request,
                        protocols::take_http_response(rest, request.method)};
      if (traffic->node != node) break;
      decompress_body(exchange.request);
      decompress_body(exchange.response);
      exchange.request.target = target_of_url(request.target);
      timed.emplace_back(time, std::move(exchange));
    }
  }
  for (const Event& event : log.events) {
    const NodeGroup* const service = deployment.find(group_of_node(event.server));
    if (event.client == node && service != nullptr && service->kind != nullptr &&
        is_replayable(event))
      timed.emplace_back(event.sent, exchange_of_statement(event));
  }
  sort_stably_by(timed, &decltype(timed)::value_type::first);
  Exchanges all;
  for (auto& [time, exchange] : timed) {
    exchange.position = all.size() + 1;
    all.push_back(std::move(exchange));
  }
  return all;
}

std::string rows_as_json(const std::vector<std::vector<Datum>>& rows) {
  nlohmann::json json = nlohmann::json::array();
  for (const std::vector<Datum>& row : rows) {
    json.emplace_back();
    for (const Datum& value : row) json.back().push_back(value.bytes);
  }
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Words failures_in(const ToolResult& tests) {
  constexpr std::size_t most_lines = 5;
  constexpr std::size_t longest_line = 120;
  Words output = tests.lines;
  output.insert(output.end(), tests.errors.begin(), tests.errors.end());
  Words failures;
  for (const std::string& line : output) {
    const std::string plain(stripped(decode_text(line).value_or(line), " \t\r\n-"));
    const bool names_failure = std::ranges::any_of(
        std::array{"FAIL", "ERROR", "not ok", "error:", "✖", "✗"}, [&](std::string_view word) {
          return plain.starts_with(word) && plain.size() > word.size();
        });
    if (names_failure && failures.size() < most_lines) add_once(failures, cut(plain, longest_line));
  }
  return failures;
}

}  // namespace lockstep::deployment
