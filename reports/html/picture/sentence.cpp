#include "reports/html/picture/sentence.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

#include "checker/violation.hpp"
#include "core/fault_kinds.hpp"
#include "findings/diagnosis/blame.hpp"
#include "findings/diagnosis/late_release.hpp"
#include "findings/diagnosis/lease_left.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "findings/diagnosis/traced.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/picture/network_split.hpp"
#include "reports/html/picture/server_grants.hpp"
#include "reports/html/picture/transfer_values.hpp"

namespace lockstep::reports {
namespace {

std::string as_sentence(std::string text) {
  while (text.ends_with('.') || text.ends_with(' ')) text.pop_back();
  return text + ".";
}

/// Returns the moment's last event from `all` that satisfies `matches`, or null.
template <class Event, class Predicate>
const Event* last_of(const Moment& moment, const std::vector<Event>& all, Predicate matches) {
  const Event* last = nullptr;
  for (const StoryStep& step : moment.steps) {
    const Event* event = event_of(step, all);
    if (event != nullptr && matches(*event)) last = event;
  }
  return last;
}

class SentenceBuilder {
 public:
  SentenceBuilder(const Outcome& outcome, const Scene& scene, const Moment& moment)
      : outcome_(outcome),
        record_(outcome.record),
        scene_(scene),
        moment_(moment),
        name_(client_name(record_, moment.who)),
        lease_(session_of(outcome) > Duration::zero() ? "session" : "lease") {}

  std::string build() const {
    const StoryStep& first = moment_.steps.front();
    if (is_acquire_call(first, record_))
      return describe_wait(record_.history[first.source.index].key);
    if (const Op* op = event_of(first, record_.history); op != nullptr && op->f == "release") {
      return fmt::format("{} starts to release {}.", name_, lock_name(op->key));
    }
    if (const FaultSpan* fault = event_of(first, record_.faults)) return describe_faults(*fault);
    const ServiceEvent* change = event_of(first, record_.service);
    if (change != nullptr && change->change != GrantChange::granted && !is_own_release(*change)) {
      return describe_grant_change(*change);
    }
    const std::string text = describe_actions();
    if (text.empty()) {
      return as_sentence(first.who.empty() ? first.text : first.who + " " + first.text);
    }
    return text + describe_other_holders();
  }

 private:
  static bool is_own_release(const ServiceEvent& change) {
    return change.change == GrantChange::released && change.by == change.holder;
  }

  /// Returns "the lock", unless the picture has several locks or the lock is a semaphore.
  std::string lock_name(const std::string& lock) const {
    if (permits_of(outcome_) > 1) return "a permit";
    if (is_semaphore(outcome_)) return "the permit";
    return scene_.participants.locks().size() > 1 ? lock : "the lock";
  }

  std::string describe_wait(const std::string& lock) const {
    std::vector<std::string> names;
    for (const StoryStep& step : moment_.steps) {
      const std::string name = client_name(record_, record_.history[step.source.index].process);
      if (std::ranges::find(names, name) == names.end()) names.push_back(name);
    }
    std::ranges::sort(names);
    return fmt::format("{} {} {}.", listed(names), names.size() == 1 ? "requests" : "request",
                       lock_name(lock));
  }

  std::string describe_faults(const FaultSpan& fault) const {
    const bool pause = fault.kind == FaultKindId::pause && moment_.who >= 0;
    if (!pause) return list_faults();
    std::string text = name_ + " is paused";
    if (fault.to != never) text += " for " + format_rounded(fault.to - fault.from);
    const ClientView view = scene_.participants.client_at(moment_.who, fault.from);
    if (view.held.empty() && view.awaited)
      text += " while it waits for " + lock_name(*view.awaited);
    const auto& faults = outcome_.scenario.faults;
    const bool checked = fault.fault < faults.size() && faults[fault.fault].when.step == "checked";
    if (fault.from == WorldTime()) text += ", so it starts late";
    if (checked) {
      text += record_.claims.checks_lease ? ", right after it checked that it still holds the lock"
                                          : ", just before it writes";
    }
    return text + describe_prolonged_pause(record_, fault) + ".";
  }

  /// Describes the moment's faults together, because they often have one cause, such as a
  /// partition.
  std::string list_faults() const {
    const auto is_other = [&](const FaultSpan& fault) {
      return fault.kind != FaultKindId::partition || fault.to <= moment_.to;
    };
    if (moment_.steps.size() > 1 && last_of(moment_, record_.faults, is_other) == nullptr) {
      const std::size_t sides = network_split(outcome_, moment_).size();
      if (sides > 0) return fmt::format("A partition splits the servers into {} groups.", sides);
    }
    constexpr std::size_t most = 2;
    std::string text;
    std::size_t fault_count = 0;
    for (const StoryStep& step : moment_.steps) {
      const FaultSpan* fault = event_of(step, record_.faults);
      if (fault == nullptr || fault_count++ >= most) continue;
      text +=
          (text.empty() ? "" : " ") + as_sentence(sentence_case(describe_fault(outcome_, *fault)));
    }
    if (fault_count > most)
      text += fmt::format(" The details list {}.", counted(fault_count - most, "more fault"));
    return text;
  }

  /// Describes a change to a grant other than a release by its holder.
  std::string describe_grant_change(const ServiceEvent& change) const {
    const bool foreign = change.by >= 0 && change.by != change.holder;
    if (moment_.steps.size() > 1 && foreign) return describe_mass_revocation(change);
    const std::string other = foreign ? client_name(record_, change.by) : change.server;
    std::string text;
    switch (change.change) {
      case GrantChange::expired:
        text = foreign ? describe_takeover(change, other) : describe_expiry(change);
        break;
      case GrantChange::evicted:
        text = fmt::format("{} evicts {}'s lock to free memory.", other, name_);
        break;
      case GrantChange::revoked: text = fmt::format("An operator removes {}'s lock.", name_); break;
      case GrantChange::forgotten:
        text = fmt::format("{} loses {}'s lock{}.", other, name_, remaining_quorum());
        break;
      case GrantChange::renewed:
        text = foreign ? fmt::format("{} changes the expiry of {}'s lease{}.", other, name_,
                                     with_time_left(change))
                       : fmt::format("{} renews its lease for the last time.", name_);
        return text;
      case GrantChange::released:
      case GrantChange::granted:
        text = fmt::format("{} releases {}'s {}.", other, name_,
                           is_semaphore(outcome_) ? "permit" : "lock");
        break;
    }
    const ClientView view = scene_.participants.client_at(moment_.who, moment_.to);
    if (view.held.empty()) return text;
    if (view.state == ClientState::paused) return text + " A paused client cannot detect that.";
    return text + fmt::format(" {} does not notice.", name_);
  }

  /// Describes one command that ended several grants.
  std::string describe_mass_revocation(const ServiceEvent& first) const {
    std::vector<std::string> names;
    for (const StoryStep& step : moment_.steps) {
      const ServiceEvent* change = event_of(step, record_.service);
      if (change != nullptr) names.push_back(client_name(record_, change->holder));
    }
    return fmt::format("{} removes the {} of {}.", client_name(record_, first.by),
                       is_semaphore(outcome_) ? "permits" : "locks", listed(names));
  }

  std::string with_time_left(const ServiceEvent& change) const {
    const auto left = remaining_lease(outcome_, change);
    return left ? fmt::format(", which had {} left", format_rounded(*left)) : "";
  }

  /// Describes a grant that another client ended to acquire the lock.
  std::string describe_takeover(const ServiceEvent& change, const std::string& other) const {
    if (is_displaced_by_rank(outcome_, change)) {
      return fmt::format("The service ranks {} before {}, and gives it {} that {} holds.", other,
                         name_, lock_name(change.lock), name_);
    }
    const auto left = remaining_lease(outcome_, change);
    if (!left) return fmt::format("{} treats {}'s lease as expired.", other, name_);
    return fmt::format("{} takes the lock from {}, whose lease has {} left.", other, name_,
                       format_rounded(*left));
  }

  std::string describe_expiry(const ServiceEvent& change) const {
    const auto keeps_grant = [&](const std::string& server) {
      const ServerView view = server_at(outcome_, scene_, server, change.at + moment_window);
      return std::ranges::count(view.grants, moment_.who, &LiveGrant::client) > 0;
    };
    const bool only_there =
        record_.quorum > 1 &&
        std::ranges::count_if(scene_.servers, keeps_grant) == record_.quorum - 1;
    return fmt::format("{}'s {}{} expires{}.", name_, lease_,
                       scene_.participants.locks().size() > 1 ? " on " + change.lock : "",
                       only_there ? " on " + change.server + remaining_quorum() : "");
  }

  /// Says how many servers of the quorum still have the grant.
  std::string remaining_quorum() const {
    const std::int64_t needed = record_.quorum;
    if (needed < 2) return "";
    return fmt::format(". It remains on {}, but a quorum needs {}",
                       counted(static_cast<std::uint64_t>(needed - 1), "server"), needed);
  }

  /// Describes the client's actions in this moment and their result. Returns an empty string if the
  /// moment has no such actions.
  std::string describe_actions() const {
    std::vector<std::string> actions;
    const auto any = [](const auto&) { return true; };
    if (const NodeSpan* node = last_of(moment_, record_.nodes, any)) {
      const bool was_paused =
          scene_.participants.client_at(moment_.who, node->from - 1ns).state == ClientState::paused;
      actions.emplace_back(was_paused ? "resumes" : "restarts");
    }
    std::string after;
    add_hold(actions, after);
    add_accesses(actions, after);
    const ServiceEvent* back = last_of(moment_, record_.service, is_own_release);
    if (back != nullptr) {
      actions.push_back(describe_own_release(*back));
    }
    if (actions.empty()) return "";
    return name_ + " " + listed(actions) + "." + after;
  }

  /// Describes a grant that its holder's own command ended, on purpose or by accident.
  std::string describe_own_release(const ServiceEvent& end) const {
    constexpr Duration soon = 1s;  // a holder normally learns of the end within this time
    WorldTime granted{};
    for (const ServiceEvent& event : record_.service) {
      if (&event == &end) break;
      const bool own = event.change == GrantChange::granted && event.owner == end.owner;
      if (own && event.lock == end.lock) granted = event.at;
    }
    const auto releases = [&](WorldTime since) {
      return std::ranges::any_of(record_.history, [&](const Op& op) {
        return op.f == "release" && op.type == OpType::invoke && op.process == end.holder &&
               op.key == end.lock && op.time >= since && op.time <= end.at;
      });
    };
    const bool believes = std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
      return belief.process == end.holder && belief.lock == end.lock && belief.from <= end.at &&
             belief.to > end.at + soon;
    });
    if (const Op* old = late_release(outcome_, end);
        old != nullptr && (believes || !releases(granted))) {
      return fmt::format(
          "loses the lock without noticing: its previous release, sent {} ago, arrives now",
          format_rounded(end.at - old->time));
    }
    if (believes) return "releases its own lock by accident, and continues to work";
    if (record_.history.empty() || releases(granted)) return "releases " + lock_name(end.lock);
    const std::string command = Traced(outcome_).command_of(end);
    return command.empty() ? "deletes its own lock" : "deletes its own lock with “" + command + "”";
  }

  void add_hold(std::vector<std::string>& actions, std::string& after) const {
    const Belief* hold = last_of(moment_, record_.beliefs, [](const Belief&) { return true; });
    const ServiceEvent* grant = last_of(moment_, record_.service, [](const ServiceEvent& event) {
      return event.change == GrantChange::granted;
    });
    if (hold == nullptr && grant == nullptr) return;
    if (hold == nullptr && recreates_lock(record_, *grant)) {
      actions.push_back("renews its expired lease, which re-creates the lock");
      return;
    }
    if (hold != nullptr && !is_granted(*hold)) {
      actions.push_back(fmt::format("thinks it holds {}", lock_name(hold->lock)));
      after = why_mistaken(*hold);
      return;
    }
    std::string text =
        hold != nullptr ? "acquires " + acquired_locks() : "is granted " + lock_name(grant->lock);
    if (moment_.again) text += " again";
    const bool first = &moment_ == &scene_.moments.front();
    const Duration lease = hold != nullptr ? lease_of(outcome_, *hold) : lease_of(outcome_);
    if (first && lease > Duration::zero()) {
      text += lasts_as_asked(lease) ? " for " + format_rounded(lease)
                                    : " (requested lease: " + format_rounded(lease) + ")";
    }
    if (hold != nullptr && shows_token(*hold)) text += fmt::format(" with token {}", hold->token);
    actions.push_back(std::move(text));
    if (hold != nullptr) return;
    if (last_of(moment_, record_.service, is_own_release) != nullptr) return;
    if (learns_late_of(*grant)) {
      actions.emplace_back("has not received the reply yet");
    } else if (!learns_of(*grant)) {
      actions.emplace_back("does not notice");
    }
  }

  /// True if the picture's first grant neither outlives its lease nor expires much too early.
  bool lasts_as_asked(Duration lease) const {
    return std::ranges::none_of(scene_.moments, [&](const Moment& later) {
      const StoryStep& step = later.steps.front();
      const ServiceEvent* end = event_of(step, record_.service);
      const bool early = &later == &moment_ + 1 && end != nullptr && end->by < 0 &&
                         end->change == GrantChange::expired && end->at - moment_.from < lease / 2;
      return early || step.flag == StepFlag::overdue;
    });
  }

  /// Hides long tokens, such as ZooKeeper's ten digits, unless the run depends on them.
  bool shows_token(const Belief& hold) const {
    constexpr std::uint64_t readable = 1'000'000;
    return hold.token != 0 &&
           (hold.token < readable || outcome_.scenario.resource != ResourcePolicy::none ||
            violation_of(outcome_, "token-order") != nullptr);
  }

  /// Returns the last service event for the hold's grant before the hold began, or null.
  const ServiceEvent* last_change(const Belief& hold) const {
    const ServiceEvent* last = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.lock != hold.lock || event.owner != hold.owner) continue;
      const bool at_once = event.at == hold.from && event.change != GrantChange::granted;
      if (event.at <= hold.from && !at_once) last = &event;
    }
    return last;
  }

  static bool is_live(const ServiceEvent& last) {
    return last.change == GrantChange::granted || last.change == GrantChange::renewed;
  }

  /// Trusts the client if the record has no service events, or if permits are interchangeable.
  bool is_granted(const Belief& hold) const {
    const ServiceEvent* last = last_change(hold);
    return record_.service.empty() || permits_of(outcome_) > 1 ||
           (last != nullptr && is_live(*last) &&
            (last->holder < 0 || last->holder == hold.process));
  }

  std::string why_mistaken(const Belief& hold) const {
    const ServiceEvent* last = last_change(hold);
    if (last == nullptr) return " The service has not granted it.";
    if (!is_live(*last)) {
      return is_renewed(record_, hold)
                 ? " The reply to its renewal arrived after it had lost the lock."
                 : " It has already lost the lock.";
    }
    return fmt::format(" The service has granted it to {}.", client_name(record_, last->holder));
  }

  bool learns_late_of(const ServiceEvent& grant) const {
    return std::ranges::any_of(record_.beliefs, [&](const Belief& one) {
      return one.process == grant.holder && one.owner == grant.owner && one.lock == grant.lock &&
             one.from > grant.at && !is_granted(one);
    });
  }

  /// True if the client learns of the grant, or crashes before it could.
  bool learns_of(const ServiceEvent& grant) const {
    constexpr Duration slowest = 5s;
    if (scene_.participants.client_at(moment_.who, grant.at + moment_window).state ==
        ClientState::down)
      return true;
    return std::ranges::any_of(record_.beliefs, [&](const Belief& one) {
      return one.process == grant.holder && one.lock == grant.lock && one.to >= grant.at &&
             one.from - grant.at < slowest;
    });
  }

  void add_accesses(std::vector<std::string>& actions, std::string& after) const {
    const ResourceEvent* write = last_of(
        moment_, record_.resource, [](const ResourceEvent& event) { return event.access.write; });
    // A read after the write belongs to the next update.
    const ResourceEvent* read = last_of(moment_, record_.resource, [&](const ResourceEvent& event) {
      return !event.access.write && (write == nullptr || &event < write);
    });
    if (read != nullptr && read->access.accepted) {
      actions.push_back(is_transfer_workload(outcome_)
                            ? "reads the account data"
                            : fmt::format("reads {}", read->access.value));
    } else if (read != nullptr) {
      actions.push_back("tries to read");
      after += refusal(*read);
    }
    if (write == nullptr) return;
    const std::uint64_t lost = updates_lost_by(*write);
    const bool old = read == nullptr && (lost > 0 || !write->access.accepted);
    if (is_transfer_workload(outcome_)) {
      add_bookings(actions);
    } else if (was_delayed(*write)) {
      actions.push_back(fmt::format("writes {} with a delayed request", write->access.value));
    } else {
      actions.push_back(old ? fmt::format("writes {}, based on its old read", write->access.value)
                            : "writes " + listed(written()));
    }
    if (!write->access.accepted) after += refusal(*write);
    if (lost > 0) {
      after += fmt::format(" This overwrites {} that it never read.",
                           lost == 1 ? "an update" : counted(lost, "update"));
    }
  }

  /// True if the write took more than a second to arrive.
  bool was_delayed(const ResourceEvent& write) const {
    const auto sent =
        std::find_if(record_.history.rbegin(), record_.history.rend(), [&](const Op& op) {
          return op.process == write.process && op.f == "write" && op.type == OpType::invoke &&
                 op.time <= write.at;
        });
    return sent != record_.history.rend() && write.at - sent->time > 1s;
  }

  /// Describes the moment's writes up to the end of its first transfer.
  void add_bookings(std::vector<std::string>& actions) const {
    for (const StoryStep& step : moment_.steps) {
      const ResourceEvent* event = event_of(step, record_.resource);
      if (event == nullptr || !event->access.write) continue;
      actions.push_back(describe_booking(outcome_, event->access));
      if (is_journal_access(outcome_, event->access) && event->access.value == 0) return;
    }
  }

  /// Lists the locks that the client acquires in this moment: "lock-1 and lock-2".
  std::string acquired_locks() const {
    std::vector<std::string> locks;
    for (const StoryStep& step : moment_.steps) {
      const Belief* hold = event_of(step, record_.beliefs);
      if (hold != nullptr && std::ranges::count(locks, lock_name(hold->lock)) == 0)
        locks.push_back(lock_name(hold->lock));
    }
    return listed(locks);
  }

  /// Returns all values that the client writes in this moment.
  std::vector<std::string> written() const {
    std::vector<std::string> values;
    for (const StoryStep& step : moment_.steps) {
      const ResourceEvent* event = event_of(step, record_.resource);
      if (event != nullptr && event->access.write)
        values.push_back(std::to_string(event->access.value));
    }
    return values;
  }

  static std::string refusal(const ResourceEvent& event) {
    return " " + as_sentence(fmt::format("The resource rejects it: {}", event.access.refusal));
  }

  std::string describe_other_holders() const {
    const Belief* hold = last_of(moment_, record_.beliefs, [](const Belief&) { return true; });
    if (hold == nullptr || moment_.again) return "";
    const std::int64_t permits = permits_of(outcome_);
    if (permits > 1) {
      const auto all = std::ranges::count_if(record_.beliefs, [&](const Belief& one) {
        return one.lock == hold->lock && one.from <= hold->from && one.to > hold->from;
      });
      if (all <= permits) return "";
      return fmt::format(" Now {} clients think they hold one of the {} permits.", all, permits);
    }
    std::vector<std::string> others;
    for (const std::int64_t client : scene_.participants.clients()) {
      if (client == moment_.who) continue;
      const std::vector<std::string> held = scene_.participants.client_at(client, hold->from).held;
      if (std::ranges::find(held, hold->lock) != held.end()) {
        others.push_back(client_name(record_, client));
      }
    }
    if (others.empty()) return "";
    if (others.size() > 2) {
      return fmt::format(" {} other clients still think they hold it.", others.size());
    }
    return fmt::format(" {} still {} the lock.", listed(others),
                       others.size() == 1 ? "thinks it holds" : "think they hold");
  }

  const Outcome& outcome_;
  const Record& record_;
  const Scene& scene_;
  const Moment& moment_;
  std::string name_;
  std::string_view lease_;  // "lease" or "session"
};

}  // namespace

WorldTime just_after(const Scene& scene, const Moment& moment) {
  const bool last = &moment == &scene.moments.back();
  if (last) return moment.to + 2ms;
  return std::clamp((&moment + 1)->from - 1ns, moment.to, moment.to + 1us);
}

std::string omitted_writes(const Outcome& outcome, const Scene& scene, const Moment& moment) {
  if (&moment == &scene.moments.back()) return "";
  const StoryStep& next = (&moment + 1)->steps.front();
  const bool next_summarizes_them = is_free_text(next) && next.who.empty();
  if (next_summarizes_them) return "";
  const std::vector<ResourceEvent>& events = outcome.record.resource;
  const ResourceEvent* last = nullptr;
  std::size_t count = 0;
  for (const ResourceEvent& event : events) {
    const ResourceAccess& access = event.access;
    if (event.at <= moment.from || event.at >= (&moment + 1)->from) continue;
    if (!access.write || !access.accepted || access.resource != scene.participants.data()) continue;
    if (std::ranges::count(moment.steps, source_of(events, event), &StoryStep::source) > 0)
      continue;
    last = &event;
    ++count;
  }
  if (last == nullptr) return "";
  if (count > 1) return fmt::format("Not shown: {}.", counted(count, "write"));
  return fmt::format("Not shown: {} writes {}.", client_name(outcome.record, last->process),
                     last->access.value);
}

std::string sentence(const Outcome& outcome, const Scene& scene, const Moment& moment) {
  return SentenceBuilder(outcome, scene, moment).build();
}

}  // namespace lockstep::reports
