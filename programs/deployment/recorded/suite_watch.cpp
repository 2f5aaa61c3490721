#include "programs/deployment/recorded/suite_watch.hpp"

#include <functional>

#include "core/cut.hpp"
#include "core/point.hpp"
#include "core/sorting.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/recorded/fixture_statements.hpp"
#include "programs/deployment/recorded/suite_history.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t largest_recorded_connection = 256 << 20;

Exchange with_plain_messages(Exchange exchange) {
  decompress_body(exchange.request);
  decompress_body(exchange.response);
  exchange.request.target = target_of_url(exchange.request.target);
  return exchange;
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

void SuiteWatch::add_in_process_calls(Env& tests, const programs::Run& run,
                                      const std::string& group) {
  for (InProcessCall& call : calls_[tests.name()] = in_process_calls_of(tests, run)) {
    if (!call.exchange) continue;
    call.exchange = with_plain_messages(std::move(*call.exchange));
    call.exchange->group = group;
  }
}

Exchanges SuiteWatch::exchanges(const std::string& node, const EventLog& log,
                                const Deployment& deployment) const {
  SuiteHistory history;
  std::vector<std::pair<WorldTime, std::function<void()>>> steps;
  for (const std::shared_ptr<Traffic>& traffic : connections_) {
    std::string_view rest = traffic->received;
    for (const auto& [time, request] : traffic->requests) {
      if (traffic->node != node) break;
      const Exchange exchange = with_plain_messages(
          {traffic->group, request, protocols::take_http_response(rest, request.method)});
      steps.emplace_back(time, [&history, exchange] { history.add_request(exchange); });
    }
  }
  bool is_in_process = false;
  if (const auto calls = calls_.find(node); calls != calls_.end()) {
    for (const InProcessCall& call : calls->second) {
      is_in_process |= call.exchange.has_value();
      steps.emplace_back(call.from, [&] { history.add_call(call); });
    }
  }
  for (const Event& event : log.events) {
    const NodeGroup* const service = deployment.find(group_of_node(event.server));
    if (event.client != node || service == nullptr || service->kind == nullptr ||
        (!is_sql(event.protocol) && event.protocol != Protocol::redis))
      continue;
    steps.emplace_back(event.sent, [&, service] {
      history.add_statement(event, is_in_process ? exchange_in_prepared_database(event, *service)
                                                 : exchange_of_statement(event));
    });
  }
  sort_stably_by(steps, &decltype(steps)::value_type::first);
  for (const auto& [time, step] : steps) step();
  return std::move(history).take();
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
        std::array{"FAIL", "ERROR", "not ok", "error:", "✖", "✗", "✕", "×", "●"},
        [&](std::string_view word) {
          return plain.starts_with(word) && plain.size() > word.size();
        });
    if (names_failure && failures.size() < most_lines) add_once(failures, cut(plain, longest_line));
  }
  return failures;
}

}  // namespace lockstep::deployment
