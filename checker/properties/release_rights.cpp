// P6: a release ends only the grant that its own caller holds by it: nobody unlocks another, and
// no late release of an earlier hold ends a later one. Nor does anybody renew the live grant of
// another, or take the lock from it, whether or not that does harm in this run.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "checker/usage/foreign_release.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"

namespace lockstep {
namespace {

/// The belief that rests on this owner's grant and goes on after it was released; null if none.
const Belief* believed_after(const Record& record, const ServiceEvent& released) {
  // The owner's last belief began shortly before its release: look backwards from there.
  auto at = std::upper_bound(record.beliefs.begin(), record.beliefs.end(), released.at,
                             [](WorldTime time, const Belief& b) { return time < b.from; });
  while (at != record.beliefs.begin()) {
    --at;
    const bool its = at->owner == released.owner && at->lock == released.lock;
    if (its && at->process == released.holder) return at->to > released.at ? &*at : nullptr;
  }
  return nullptr;
}

/// Permits without owners are all alike: a client's late release harms it only when it leaves the
/// client fewer than it believes it has.
bool has_another(const Ledger& ledger, const ServiceEvent& released) {
  if (!released.owner.empty()) return false;
  return std::any_of(ledger.grants().begin(), ledger.grants().end(), [&](const Grant& grant) {
    return grant.begun->holder == released.holder && grant.lock() == released.lock &&
           grant.begun < &released && (grant.ended == nullptr || grant.ended > &released);
  });
}

bool has_called_release(const Record& record, std::int64_t process, const ServiceEvent& released) {
  return std::any_of(record.history.begin(), record.history.end(), [&](const Op& op) {
    return op.process == process && op.f == "release" && op.type == OpType::invoke &&
           op.key == released.lock && op.time <= released.at;
  });
}

/// Whose command it was. The service knows the node, which another process may have taken over
/// since: a command that this one did not give was on its way when its holder crashed.
std::int64_t sender(const Record& record, const ServiceEvent& released) {
  const auto name = [&](std::int64_t process) {
    return record.processes.at(static_cast<std::size_t>(process));
  };
  const bool same_node =
      released.by != released.holder && name(released.by) == name(released.holder);
  if (!same_node || has_called_release(record, released.by, released)) return released.by;
  // An attempt that fails gives its votes back without a call of release.
  const bool was_never_held =
      !released.owner.empty() &&
      std::ranges::count(record.beliefs, released.owner, &Belief::owner) == 0;
  const bool is_late = has_called_release(record, released.holder, released) ||
                       (has_datagrams(record) && was_never_held);
  return is_late ? released.holder : released.by;
}

bool is_foreign(const Record& record, const ServiceEvent& event) {
  if (event.by < 0 || event.holder < 0 || event.by == event.holder) return false;
  // After a restart a client may go on with what it had.
  const auto name = [&](std::int64_t process) {
    return record.processes.at(static_cast<std::size_t>(process));
  };
  return name(event.by) != name(event.holder);
}

/// Follows each grant, to find one that somebody renewed or took though it was another's.
class Meddling {
 public:
  explicit Meddling(const Case& judged) : judged_(judged), record_(judged.record) {}

  std::optional<Verdict> next(const ServiceEvent& event, bool claimed) {
    // A server that comes back finds grants again, which began before.
    const bool found_again = event.change == GrantChange::granted && event.by < 0;
    const WorldTime before = extended_[event.lock];
    const bool extends =
        event.change == GrantChange::granted || event.change == GrantChange::renewed;
    if (extends && !found_again) extended_[event.lock] = earliest_start(event);
    if (event.change == GrantChange::renewed && is_foreign(record_, event)) {
      return told(event, claimed, BreachKind::foreign_renewal,
                  "{0} renewed {3}'s lease on {1} at {2}, so it lasts longer than {3} requested");
    }
    // A command that came twice, or late, may bring back a grant that nobody believes in any more.
    const std::pair<std::string_view, std::string_view> name(event.owner, event.lock);
    if (event.change == GrantChange::granted) brought_back_ = ended_.contains(name);
    if (!extends) ended_.insert(name);
    // Servers count in clocks of their own, which may differ by what a lock allows for.
    const bool live = event.at - before < judged_.lease * 9 / 10;
    if (event.change == GrantChange::expired && is_foreign(record_, event) && live &&
        !brought_back_) {
      return told(event, claimed, BreachKind::foreign_takeover,
                  "{0} took over {1} at {2}, although {3}'s lease had not expired");
    }
    return std::nullopt;
  }

 private:
  /// A server may compute an expiry before it is paused, and commit it afterwards.
  WorldTime earliest_start(const ServiceEvent& grant) const {
    const auto pause = std::ranges::find_if(record_.faults, [&](const FaultSpan& fault) {
      return fault.kind == FaultKindId::pause && fault.from <= grant.at &&
             fault.to >= grant.at - judged_.lease / 10 &&
             std::ranges::count(fault.targets, grant.server) > 0;
    });
    return pause == record_.faults.end() ? grant.at : pause->from;
  }

  Verdict told(
      const ServiceEvent& event, bool claimed, BreachKind kind,
      fmt::format_string<std::string, const std::string&, std::string, std::string> words) {
    EvidenceList story(judged_);
    if (const Belief* belief = believed_after(record_, event)) story.believed(*belief);
    story.happened(event);
    std::string what = fmt::format(words, story.who(event.by), event.lock, at_text(event.at),
                                   story.who(event.holder));
    return violated(claimed, event.at, std::move(what), std::move(story), {kind});
  }

  const Case& judged_;
  const Record& record_;
  std::set<std::pair<std::string_view, std::string_view>> ended_;  // owners, and what they had
  bool brought_back_ = false;                       // the latest grant is one of these
  std::map<std::string_view, WorldTime> extended_;  // when each lock was last granted or renewed
};

std::string wrong_release(const Case& judged, const EvidenceList& story, const ServiceEvent& event,
                          std::int64_t by) {
  if (by != event.holder) {
    return fmt::format("{} released {} at {}, although {} owned it", story.who(by), event.lock,
                       at_text(event.at), story.who(event.holder));
  }
  // A real program's command may be a delayed release, or a release that comes too early.
  if (!judged.claims.service_told) {
    return fmt::format("{} released {} at {} while it still thought that it held the lock",
                       story.who(by), event.lock, at_text(event.at));
  }
  return fmt::format("a delayed release from {0} freed {1} at {2}, after {0} had acquired it again",
                     story.who(by), event.lock, at_text(event.at));
}

Verdict judge(const Case& judged) {
  const Record& record = judged.record;
  // A real program may delete a stale lock by design, but not as the release of its own.
  const bool claimed =
      judged.claims.exclusion && (judged.claims.service_told || has_foreign_release(record));
  if (service_log_missing(record)) return without_service_log(judged, claimed);
  const Ledger ledger(record);
  // Where several hold, the latest grant is not the one that ends.
  const bool one_holder = judged.claims.permits == 1 && !judged.claims.readers;
  // Most runs have no such event, and need no following.
  const bool meddled =
      one_holder && std::ranges::any_of(record.service, [](const ServiceEvent& e) {
        const bool of_another = e.by >= 0 && e.by != e.holder;
        return of_another && (e.change == GrantChange::renewed || e.change == GrantChange::expired);
      });
  Meddling meddling(judged);
  bool unnamed = false;
  for (const ServiceEvent& event : record.service) {
    auto found = meddled ? meddling.next(event, claimed) : std::nullopt;
    if (found) return std::move(*found);
    if (event.change != GrantChange::released) continue;
    if (event.by < 0 || event.holder < 0) {
      unnamed = true;
      continue;
    }
    const std::int64_t by = sender(record, event);
    const bool foreign = by != event.holder;
    const Belief* belief = believed_after(record, event);
    if (!foreign && (belief == nullptr || has_another(ledger, event))) continue;
    EvidenceList story(judged);
    if (belief != nullptr) story.believed(*belief);
    story.happened(event);
    for (const Op& op : record.history) {
      const bool its_call = op.process == by && op.f == "release" && op.time <= event.at;
      if (its_call && op.type == OpType::invoke && op.key == event.lock) story.did(op);
    }
    std::string what = wrong_release(judged, story, event, by);
    return violated(claimed, event.at, std::move(what), std::move(story),
                    {foreign ? BreachKind::foreign_release : BreachKind::late_release});
  }
  if (unnamed)
    return unknown(claimed, "the service's log does not show which client sent each release");
  const auto released = [](const ServiceEvent& e) { return e.change == GrantChange::released; };
  if (std::ranges::none_of(record.service, released)) {
    return not_tested(claimed, "no client released a lock");
  }
  return holds(claimed, "clients released only their own locks");
}

}  // namespace

Property properties::release_rights() {
  return {.name = "release-rights",
          .code = "P6",
          .summary = "no client releases, renews or takes over another client's unexpired lock",
          .question = Question::service,
          .applies = always,
          .judge = judge};
}

}  // namespace lockstep
