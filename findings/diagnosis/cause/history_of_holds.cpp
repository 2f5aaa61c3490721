// Selects what decided that holds overlapped: what let each holder in, and what happened to the
// data of the earlier ones in between.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "checker/usage/holders.hpp"
#include "checker/usage/turns.hpp"
#include "core/row_stores.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"

namespace lockstep {
namespace {

/// The checker names the holds, or else they are those in force at the violation.
std::vector<const Belief*> witnesses_of(const FailedRun& run) {
  const Record& record = run.record();
  const Verdict& verdict = *run.failure.verdict;
  const Belief* first = nullptr;
  const Belief* last = nullptr;
  if (const std::optional<Incident>& incident = run.failure.incident) {
    first = incident->first;
    last = incident->second;
  } else if (verdict.breach.first && verdict.breach.second) {
    first = &record.beliefs.at(*verdict.breach.first);
    last = &record.beliefs.at(*verdict.breach.second);
  }
  std::vector<const Belief*> holds;
  for (const Belief& hold : record.beliefs) {
    const auto is_quoted = [&](const Evidence& one) {
      return one.at == hold.from && one.who == client_name(record, hold.process);
    };
    // A semaphore has one holder too many only together with all the others.
    const bool counts = last == nullptr ? std::ranges::any_of(verdict.witness, is_quoted) ||
                                              (hold.from <= verdict.at && hold.to >= verdict.at)
                                        : &hold == first || &hold == last ||
                                              (last->permits > 1 && &hold < last &&
                                               hold.to > last->from && compete(hold, *last));
    if (counts) holds.push_back(&hold);
  }
  return holds;
}

class HoldsHistory {
 public:
  HoldsHistory(const FailedRun& run, const std::vector<const Belief*>& holds)
      : run_(run),
        record_(run.record()),
        last_(*holds.back()),
        history_{
            .holds = holds,
            .data = LockData(record_, holds),
            .from = holds.front()->from,
            .until = std::max(last_.from, run.failure.incident ? WorldTime() : run.failure.to)} {}

  LockHistory build() && {
    for (const Belief* hold : history_.holds) {
      for (const Event* request : turn_of(*hold, history_.data, record_).requests)
        history_.from = std::min(history_.from, time_of(*request));
    }
    history_.interference =
        first_interference(history_.holds, history_.data, record_, history_.until);
    if (const std::optional<Interference>& found = history_.interference) {
      history_.marks[found->request] = "in use";
      history_.from = std::min(history_.from, time_of(*found->own));
      add_with_its_check(found->request);
    }
    add_requests_of_witness();
    if (run_.failure.incident || history_.holds.size() > 1)
      add_with_its_check(history_.data.admission_of(last_));
    for (const Belief* hold : history_.holds) add_last_request_during(*hold);
    for (const Belief* hold : history_.holds) add_deciding(history_.data.admission_of(*hold));
    history_.observation = observation();
    return std::move(history_);
  }

 private:
  void add_deciding(const Event* request) {
    if (request == nullptr || std::ranges::count(history_.deciding, request) > 0) return;
    history_.deciding.push_back(request);
    history_.marks.try_emplace(request);
  }

  /// A write is often decided by the read before it.
  void add_with_its_check(const Event* request) {
    if (request == nullptr) return;
    add_deciding(request);
    const Requests& all = history_.data.requests();
    const auto before = std::ranges::find_if(std::views::reverse(all), [&](const Event* one) {
      return one->client == request->client && one->sender == request->sender &&
             one->index < request->index && one->sent < request->sent;
    });
    if (before != all.rend() && !is_change(**before) && !is_same_kind(**before, *request) &&
        std::ranges::count((*before)->accesses, DataAccess::Kind::expire, &DataAccess::kind) == 0)
      add_deciding(*before);
  }

  /// The checker may have quoted what a server did for a client, such as a foreign release.
  void add_requests_of_witness() {
    for (const Evidence& evidence : run_.failure.verdict->witness) {
      if (evidence.source.of != Source::Of::service || evidence.at != run_.failure.verdict->at)
        continue;
      const ServiceEvent& change = record_.service[evidence.source.index];
      for (const Event* request : history_.data.requests()) {
        if (change.by >= 0 && request->client == client_name(record_, change.by) &&
            request->sent <= change.at && change.at <= request->replied) {
          history_.until = std::max(history_.until, time_of(*request));
          add_with_its_check(request);
        }
      }
    }
  }

  void add_last_request_during(const Belief& hold) {
    const std::string client = client_name(record_, hold.process);
    const Event* const admission = history_.data.admission_of(last_);
    const Requests& all = history_.data.requests();
    const auto last = std::ranges::find_if(std::views::reverse(all), [&](const Event* one) {
      return one->client == client && one->sent > hold.from && one != admission &&
             one->sent <= std::min(hold.to, history_.until);
    });
    if (last != all.rend()) add_deciding(*last);
  }

  std::string observation() const {
    if (!history_.interference) return "";
    const auto& [hold, own, request, access] = *history_.interference;
    const std::string holder = lane_of_hold(history_, *hold, record_);
    const WorldTime at = time_of(*request);
    const std::string when = at < hold->from ? fmt::format("while {} was acquiring", holder)
                             : at < hold->to ? fmt::format("while {} held", holder)
                                             : fmt::format("after {} had held", holder);
    return fmt::format("{} {} {} with {} {} {}", request->client,
                       access->kind == DataAccess::Kind::remove ? "deleted" : "overwrote",
                       has_rows(request->protocol) ? "a row of " + access->object : access->object,
                       request->script.empty() ? request->name : "a script", when, hold->lock);
  }

  const FailedRun& run_;
  const Record& record_;
  const Belief& last_;
  LockHistory history_;
};

}  // namespace

std::optional<LockHistory> history_of_holds(const FailedRun& run) {
  const std::vector<const Belief*> holds = witnesses_of(run);
  if (holds.empty()) return std::nullopt;
  return HoldsHistory(run, holds).build();
}

}  // namespace lockstep
