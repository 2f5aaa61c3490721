// Selects what decided that holds overlapped: what let each holder in, and what happened to the
// data of the earlier ones in between.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <span>

#include "checker/usage/holders.hpp"
#include "checker/work/rows.hpp"
#include "core/row_stores.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"

namespace lockstep {
namespace {

/// The request that follows a `releases` line this soon is the release.
constexpr Duration time_for_release = 50ms;
constexpr int most_earlier_holds = 20;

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

/// Whether the access leaves nothing of the old value. A member of a set or a hash does not, and
/// neither does a write to a file, which keeps its identity.
bool wipes_out(const Event& request, const DataAccess& access) {
  if (!access.has_effect || request.result.is_error()) return false;
  if (access.kind != DataAccess::Kind::overwrite) return access.kind == DataAccess::Kind::remove;
  if (request.protocol == Protocol::file) return request.accesses.size() > 1;  // a rename
  return has_rows(request.protocol) || (access.where.empty() && access.values.size() < 2);
}

/// A lock on a file depends on the file that was opened or created, and not on later calls on it.
bool establishes(const Event& request, const DataAccess& access) {
  if (request.result.is_error()) return false;
  if (request.action == Event::Action::open) return true;
  const bool only_uses_file = request.protocol == Protocol::file && request.accesses.size() == 1 &&
                              access.kind == DataAccess::Kind::overwrite;
  return access.writes() && access.has_effect && access.kind != DataAccess::Kind::remove &&
         !only_uses_file;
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
    for (const Belief* hold : history_.holds) add_hold(*hold, false);
    // An item from a list may be the lock itself, but it may also be a mere signal.
    if (!history_.interference) {
      for (const Belief* hold : history_.holds) add_hold(*hold, true);
    }
    // A count stays wrong after the holders that were there have left.
    if (last_.permits > 1 && !history_.interference) look_before_holds();
    if (const std::optional<Interference>& found = history_.interference) {
      history_.marks[found->request] = "in use";
      history_.from = std::min(history_.from, time_of(*found->request));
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

  void add_hold(const Belief& hold, bool with_taken_items) {
    Requests own = history_.data.lead_up_to(hold);
    const Event* const admission = history_.data.admission_of(hold);
    if (admission != nullptr && own.empty()) own = {admission};
    // The hold relies only on what its client did last to each object.
    std::set<std::string> objects;
    for (const Event* request : std::views::reverse(own)) {
      history_.from = std::min(history_.from, time_of(*request));
      for (const DataAccess& access : request->accesses) {
        if (access.kind == DataAccess::Kind::take && !with_taken_items) continue;
        if (establishes(*request, access) && objects.insert(access.object).second)
          find_interference(hold, *request, access);
      }
    }
  }

  /// A holder of one permit or a reader may return it while the others go on.
  bool is_ordinary_release(const Event& request) const {
    return std::ranges::any_of(record_.beliefs, [&](const Belief& hold) {
      return allows_several_holders(hold) && hold.to != never && hold.to <= request.sent &&
             request.sent < hold.to + time_for_release &&
             client_name(record_, hold.process) == request.client;
    });
  }

  /// Keeps the earliest one, because later ones meet data that is damaged already.
  void find_interference(const Belief& hold, const Event& own, const DataAccess& mine) {
    for (const Event* request : history_.data.requests()) {
      const WorldTime at = time_of(*request);
      if (at <= time_of(own) || at > history_.until || request->server != own.server) continue;
      if (history_.interference && time_of(*history_.interference->request) <= at) return;
      const bool is_own = request->client == own.client && request->sender == own.sender;
      if ((is_own && request->sent <= hold.from) || is_ordinary_release(*request)) continue;
      for (const DataAccess& access : request->accesses) {
        const bool meets = may_meet({&own, &mine}, {request, &access}) ||
                           (!access.range_end.empty() && access.covers(mine.object));
        // A holder may overwrite its lock to renew it.
        const bool may_be_renewal =
            request->client == own.client && access.kind != DataAccess::Kind::remove;
        if (meets && wipes_out(*request, access) && !may_be_renewal) {
          history_.interference = {&hold, &own, request, &access};
          return;
        }
      }
    }
  }

  void look_before_holds() {
    const WorldTime from = history_.from;
    const std::span earlier(record_.beliefs.data(), history_.holds.front());
    for (const Belief& hold :
         earlier | std::views::reverse | std::views::take(most_earlier_holds)) {
      if (hold.lock == last_.lock && !history_.interference) add_hold(hold, true);
    }
    if (!history_.interference) history_.from = from;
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
