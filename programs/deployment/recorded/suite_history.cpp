#include "programs/deployment/recorded/suite_history.hpp"

#include <algorithm>
#include <ranges>
#include <span>

#include "core/point.hpp"
#include "formats/protocols/sql_tokens.hpp"
#include "programs/deployment/recorded/linking.hpp"

namespace lockstep::deployment {
namespace {

bool is_replayable(const Event& event) {
  const bool reads = event.action == Event::Action::read && !event.result.rows.empty();
  const bool writes =
      may_change(event) && event.action != Event::Action::commit && event.name != "ROLLBACK";
  return event.result.is_ok() && !is_preamble(event) && (reads || writes);
}

std::string savepoint_named_in(const Event& event) {
  std::vector<protocols::SqlToken> tokens = protocols::sql_tokens(event.statement, event.protocol);
  std::erase_if(tokens, [](const protocols::SqlToken& token) { return token.is(";"); });
  return tokens.empty() ? "" : std::string(tokens.back().source);
}

}  // namespace

void SuiteHistory::add(Item item) {
  item.exchange.position = items_.size() + 1;
  live_.push_back(items_.size());
  items_.push_back(std::move(item));
}

void SuiteHistory::add_request(Exchange exchange) {
  add({.exchange = std::move(exchange), .is_durable = true});
}

void SuiteHistory::add_call(const InProcessCall& call) {
  call_from_ = call.from;
  call_to_ = std::max(call_to_, call.to);
  latest_call_ = call.exchange ? std::optional(items_.size()) : std::nullopt;
  if (call.exchange) add({.exchange = *call.exchange, .is_in_process = true});
}

void SuiteHistory::add_statement(const Event& event, Exchange exchange) {
  if (is_sql(event.protocol)) follow_transaction(event);
  const bool is_fixture = event.sent >= call_to_;
  if (is_fixture && exchange.drops_tables && event.result.is_ok()) return undo_from(0);
  if (!is_replayable(event)) return;
  if (is_fixture && !exchange.request.method.empty()) {
    add({std::move(exchange)});
  } else if (is_fixture || !latest_call_) {
    return;
  }
  if (!is_sql(event.protocol) || !std::ranges::any_of(event.accesses, &DataAccess::writes)) return;
  Item& item = is_fixture ? items_.back() : items_[*latest_call_];
  item.is_durable |= event.committed_by.has_value();
  if (!event.committed_by) item.uncommitted[*event.connection] = event.sent;
}

/// MySQL's clients begin a transaction with any statement.
void SuiteHistory::follow_transaction(const Event& event) {
  Transaction& transaction = transactions_[*event.connection];
  std::vector<Savepoint>& savepoints = transaction.savepoints;
  if (savepoints.empty() || (event.transaction && event.transaction != transaction.first_event))
    transaction = {event.transaction, {{"", items_.size(), event.sent}}};
  if (event.name == "SAVEPOINT")
    savepoints.push_back({savepoint_named_in(event), items_.size(), event.sent});
  if (event.name != "ROLLBACK" && event.action != Event::Action::rollback) return;
  const std::string name = event.action == Event::Action::rollback ? "" : savepoint_named_in(event);
  const auto found = std::ranges::find(savepoints | std::views::reverse, name, &Savepoint::name);
  if (found == savepoints.rend()) return;
  const bool is_within_call = event.sent < call_to_ && found->at >= call_from_;
  if (!is_within_call) roll_back(*event.connection, *found);
  savepoints.erase(found.base(), savepoints.end());
}

void SuiteHistory::roll_back(std::size_t connection, const Savepoint& savepoint) {
  const auto has_lost_write = [&](std::size_t item) {
    const auto write = items_[item].uncommitted.find(connection);
    return write != items_[item].uncommitted.end() && write->second >= savepoint.at;
  };
  auto first = std::ranges::lower_bound(live_, savepoint.items);
  // A driver may begin the test's transaction only with the first statement of a request.
  if (first != live_.begin() && has_lost_write(*std::prev(first))) --first;
  const std::span later(first, live_.end());
  if (std::ranges::none_of(later, has_lost_write)) return;
  if (std::ranges::none_of(later, [this](std::size_t item) { return items_[item].is_durable; }))
    return undo_from(later.front());
  for (const std::size_t item : later) {
    if (has_lost_write(item) && !items_[item].is_in_process) unseen_.insert(item);
  }
}

void SuiteHistory::undo_from(std::size_t item) {
  for (; !live_.empty() && live_.back() >= item; live_.pop_back())
    items_[live_.back()].exchange.undone_at = items_.size() + 1;
}

Exchanges SuiteHistory::take() && {
  Exchanges kept;
  std::size_t next_request = SIZE_MAX;  // these two are positions
  std::size_t next_call = SIZE_MAX;
  for (Item& item : items_ | std::views::reverse) {
    Exchange& exchange = item.exchange;
    if (item.is_in_process) next_call = exchange.position;
    if (!exchange.is_statement()) next_request = exchange.position;
    const std::size_t witness = item.uncommitted.empty() ? next_request : next_call;
    if (witness < exchange.undone_at && !unseen_.contains(exchange.position - 1))
      kept.push_back(std::move(exchange));
  }
  std::ranges::reverse(kept);
  return kept;
}

RecordedRequests requests_of_suite(const Exchanges& exchanges) {
  RecordedRequests all = linked_requests(exchanges);
  std::set<std::size_t> kept;  // indices
  for (std::size_t i = all.size(); i-- > 0;) {
    if (!exchanges[i].is_query) kept.insert(i);
    for (const ResponseLink& link : all[i].links) {
      if (link.source != 0 && kept.contains(i)) kept.insert(link.source - 1);
    }
  }
  RecordedRequests requests;
  std::vector<std::size_t> live;
  for (const std::size_t i : kept) {
    while (!live.empty() && exchanges[live.back()].undone_at <= exchanges[i].position)
      live.pop_back();
    if (!live.empty()) all[i].needs = {all[live.back()].number};
    live.push_back(i);
    all[i].body.insert(0, exchanges[i].prelude);
    requests.push_back(std::move(all[i]));
  }
  return requests;
}

}  // namespace lockstep::deployment
