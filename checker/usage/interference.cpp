#include "checker/usage/interference.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <span>

#include "checker/usage/holders.hpp"
#include "checker/work/rows.hpp"
#include "core/row_stores.hpp"

namespace lockstep {
namespace {

/// The request that follows a `releases` line this soon is the release.
constexpr Duration time_for_release = 50ms;
constexpr int most_earlier_holds = 20;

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

struct InterferenceSearch {
  void add_hold(const Belief& hold, bool with_taken_items) {
    Requests own = data.lead_up_to(hold);
    const Event* const admission = data.admission_of(hold);
    if (admission != nullptr && own.empty()) own = {admission};
    // The hold relies only on what its client did last to each object.
    std::set<std::string> objects;
    for (const Event* request : std::views::reverse(own)) {
      for (const DataAccess& access : request->accesses) {
        if (access.kind == DataAccess::Kind::take && !with_taken_items) continue;
        if (establishes(*request, access) && objects.insert(access.object).second)
          add_object(hold, *request, access);
      }
    }
  }

  /// A holder of one permit or a reader may return it while the others go on.
  bool is_ordinary_release(const Event& request) const {
    return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
      return allows_several_holders(hold) && hold.to != never && hold.to <= request.sent &&
             request.sent < hold.to + time_for_release && client_of(hold, record) == request.client;
    });
  }

  /// Keeps the earliest one, because later ones meet data that is damaged already.
  void add_object(const Belief& hold, const Event& own, const DataAccess& mine) {
    for (const Event* request : data.requests()) {
      const WorldTime at = time_of(*request);
      if (at <= time_of(own) || at > until || request->server != own.server) continue;
      if (found && time_of(*found->request) <= at) return;
      const bool is_own = request->client == own.client && request->sender == own.sender;
      if ((is_own && request->sent <= hold.from) || is_ordinary_release(*request)) continue;
      for (const DataAccess& access : request->accesses) {
        const bool meets = may_meet({&own, &mine}, {request, &access}) ||
                           (!access.range_end.empty() && access.covers(mine.object));
        // A holder may overwrite its lock to renew it.
        const bool may_be_renewal =
            request->client == own.client && access.kind != DataAccess::Kind::remove;
        if (meets && wipes_out(*request, access) && !may_be_renewal) {
          found = {&hold, &own, request, &access};
          return;
        }
      }
    }
  }

  const LockData& data;
  const Record& record;
  WorldTime until;
  std::optional<Interference> found{};
};

}  // namespace

std::optional<Interference> first_interference(const std::vector<const Belief*>& holds,
                                               const LockData& data, const Record& record,
                                               WorldTime until) {
  InterferenceSearch search{data, record, until};
  // An item from a list may be the lock itself, but it may also be a mere signal.
  for (const bool with_taken_items : {false, true}) {
    if (search.found) break;
    for (const Belief* hold : holds) search.add_hold(*hold, with_taken_items);
  }
  if (holds.back()->permits < 2) return search.found;
  // A count stays wrong after the holders that were there have left.
  const std::span earlier(record.beliefs.data(), holds.front());
  for (const Belief& hold : earlier | std::views::reverse | std::views::take(most_earlier_holds)) {
    if (hold.lock == holds.back()->lock && !search.found) search.add_hold(hold, true);
  }
  return search.found;
}

bool may_have_expired(const Interference& found, const EventLog& log) {
  const WorldTime at = time_of(*found.request);
  WorldTime expiry = never;
  for (const Event& event : log.events) {
    if (event.client != found.own->client || event.replied > at || !event.result.is_ok()) continue;
    for (const DataAccess& access : event.accesses) {
      if (access.object == found.access->object && access.ttl > 0s)
        expiry = event.replied + access.ttl;
    }
  }
  return expiry <= at;
}

}  // namespace lockstep
