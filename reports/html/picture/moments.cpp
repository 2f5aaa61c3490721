#include "reports/html/picture/moments.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "reports/html/picture/names.hpp"
#include "reports/html/picture/server_grants.hpp"
#include "reports/html/picture/transfer_values.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_moments = 9;  // as many as fit on a screen
constexpr std::size_t most_clients = 4;
constexpr std::size_t most_locks = 2;

/// Groups steps into moments.
class SceneBuilder {
 public:
  SceneBuilder(const Outcome& outcome, const PictureFocus& focus)
      : outcome_(outcome),
        record_(outcome.record),
        client_of_(outcome.record),
        messages_(message_rows(outcome.trace, focus)) {}

  Scene scene() {
    PictureSteps selected = picture_steps(outcome_, message_steps());
    for (StoryStep& step : selected.steps) add(std::move(step));
    trim(selected.decisive);
    Participants who = participants(selected.cause);
    add_bystanders(who);
    std::map<std::size_t, std::size_t> moment_of_event;
    std::map<std::size_t, std::size_t> moment_of_fault;
    for (std::size_t i = 0; i < moments_.size(); ++i) {
      for (const StoryStep& step : moments_[i].steps) {
        if (step.source.of == Source::Of::service) moment_of_event.emplace(step.source.index, i);
        if (step.source.of == Source::Of::fault) moment_of_fault.emplace(step.source.index, i);
      }
    }
    who.set_moments(std::move(moment_of_event), std::move(moment_of_fault));
    return {std::move(moments_), std::move(who)};
  }

 private:
  std::vector<StoryStep> message_steps() const {
    std::vector<StoryStep> steps;
    steps.reserve(messages_.size());
    for (const MessageRow& row : messages_) {
      steps.push_back({.at = outcome_.trace.entries[row.entry].at,
                       .kind = StepKind::sent,
                       .who = {},
                       .text = describe_messages(outcome_.trace, row),
                       .source = {Source::Of::trace, row.entry}});
    }
    return steps;
  }

  std::optional<MessageRow> messages_of(const StoryStep& step) const {
    if (step.kind != StepKind::sent || step.source.of != Source::Of::trace) return std::nullopt;
    const auto row = std::ranges::find(messages_, step.source.index, &MessageRow::entry);
    return row == messages_.end() ? std::nullopt : std::optional(*row);
  }

  void add_bystanders(Participants& shown) const {
    for (const MessageRow& row : messages_) {
      for (const MessageArrow& one : row.arrows) {
        for (const std::int64_t client : {client_named(one.from), client_named(one.to)}) {
          if (client >= 0) shown.add_bystander(client);
        }
      }
    }
  }

  std::int64_t client_named(const std::string& name) const {
    const auto found = std::ranges::find(record_.processes, name);
    return found == record_.processes.end() ? -1 : found - record_.processes.begin();
  }

  std::int64_t process_of(const StoryStep& step) const {
    if (const auto* belief = event_of(step, record_.beliefs)) return belief->process;
    if (const auto* change = event_of(step, record_.service)) return change->holder;
    if (const auto* access = event_of(step, record_.resource)) return access->process;
    if (const auto* op = event_of(step, record_.history)) return op->process;
    if (const auto* node = event_of(step, record_.nodes)) return client_named(node->node);
    if (const auto* fault = event_of(step, record_.faults)) {
      return fault->targets.size() == 1 ? client_named(fault->targets[0]) : -1;
    }
    return client_named(step.who);
  }

  std::int64_t who(const StoryStep& step) const { return client_of_(process_of(step)); }

  /// True if the step is a separate moment, whatever the same client did just before.
  bool stands_alone(const StoryStep& step) const {
    if (event_of(step, record_.faults) != nullptr) return true;
    const ServiceEvent* change = event_of(step, record_.service);
    if (change == nullptr) return is_free_text(step) || is_acquire_call(step, record_);
    if (recreates_lock(record_, *change)) return true;
    return change->change != GrantChange::granted &&
           (change->change != GrantChange::released || change->by != change->holder);
  }

  bool begins_hold(const StoryStep& step) const {
    const ServiceEvent* change = event_of(step, record_.service);
    return event_of(step, record_.beliefs) != nullptr ||
           (change != nullptr && change->change == GrantChange::granted);
  }

  /// True if `step` continues the critical section: a read after the acquisition, or another write.
  bool continues_section(const StoryStep& before, const StoryStep& step) const {
    constexpr Duration soon = 1s;
    const ResourceEvent* last = event_of(before, record_.resource);
    const ResourceEvent* access = event_of(step, record_.resource);
    if (access == nullptr || !access->access.accepted || step.at - before.at > soon) return false;
    if (loses_update(*access)) return false;
    const bool reads = !access->access.write && begins_hold(before);
    return reads || (last != nullptr && last->access.write && access->access.write);
  }

  /// True if both steps show the same client ending the grants of other clients.
  bool is_same_revocation(const StoryStep& before, const StoryStep& step) const {
    const ServiceEvent* last = event_of(before, record_.service);
    const ServiceEvent* change = event_of(step, record_.service);
    return last != nullptr && change != nullptr && change->change == last->change &&
           change->change != GrantChange::granted && change->change != GrantChange::renewed &&
           change->by >= 0 && change->by == last->by && change->by != change->holder &&
           last->by != last->holder && change->holder != last->holder;
  }

  bool joins(const Moment& last, const StoryStep& step, std::int64_t client) const {
    const StoryStep& before = last.steps.back();
    const bool at_once = step.at - last.to < moment_window;
    if (is_acquire_call(step, record_) && is_acquire_call(before, record_)) {
      return record_.history[step.source.index].key == record_.history[before.source.index].key;
    }
    const bool faults = event_of(step, record_.faults) && event_of(before, record_.faults);
    // A row has one time, so a later fault in it would seem to precede the steps in between.
    if (faults) return at_once && client < 0 && last.who < 0;
    if (at_once && is_same_revocation(before, step)) return true;
    const bool alone = stands_alone(step) || stands_alone(before);
    if (client < 0 || client != last.who || alone) return false;
    if (begins_hold(step) && !begins_hold(before)) return false;
    return at_once || continues_section(before, step) || (last.again && !begins_hold(step));
  }

  /// True if an earlier moment shows `client` holding the lock that `next` acquires. A grant that
  /// the client never learned of does not count.
  bool has_held(std::int64_t client, const StoryStep& next) const {
    const Belief* hold = event_of(next, record_.beliefs);
    const std::string& lock = hold != nullptr ? hold->lock : event_of(next, record_.service)->lock;
    return std::ranges::any_of(moments_, [&](const Moment& earlier) {
      return earlier.who == client &&
             std::ranges::any_of(earlier.steps, [&](const StoryStep& step) {
               const Belief* before = event_of(step, record_.beliefs);
               return before != nullptr && before->lock == lock;
             });
    });
  }

  bool is_renewal(const StoryStep& step) const {
    const Belief* hold = event_of(step, record_.beliefs);
    return hold != nullptr && is_renewed(record_, *hold);
  }

  void add(StoryStep step) {
    const std::int64_t client = who(step);
    const WorldTime at = step.at;
    if (!moments_.empty() && joins(moments_.back(), step, client)) {
      Moment& last = moments_.back();
      if (last.who != client) last.who = -1;
      last.to = at;
      last.steps.push_back(std::move(step));
      return;
    }
    const bool again =
        client >= 0 && begins_hold(step) && has_held(client, step) && !is_renewal(step);
    moments_.push_back({.from = at, .to = at, .who = client, .again = again});
    moments_.back().messages = messages_of(step);
    moments_.back().steps.push_back(std::move(step));
  }

  /// True if a write in the picture overwrote `write` without having read it.
  bool is_overwritten(const ResourceEvent& write) const {
    return write.access.write && std::ranges::any_of(moments_, [&](const Moment& later) {
             return std::ranges::any_of(later.steps, [&](const StoryStep& step) {
               const ResourceEvent* late = event_of(step, record_.resource);
               return late != nullptr && loses_update(*late) &&
                      late->access.resource == write.access.resource &&
                      late->access.based_on < write.access.version &&
                      write.access.version < late->access.version;
             });
           });
  }

  /// Ranks a moment for removal. The highest rank is removed first, and rank 0 is never removed.
  int removal_rank(const Moment& moment, const Source& decisive) const {
    const StoryStep& first = moment.steps.front();
    if (std::ranges::find(moment.steps, decisive, &StoryStep::source) != moment.steps.end())
      return 0;
    const bool matters = std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
      const ResourceEvent* access = event_of(step, record_.resource);
      return !step.mark.empty() || step.flag != StepFlag::none ||
             (access != nullptr &&
              (loses_update(*access) || is_overwritten(*access) || !access->access.accepted));
    });
    if (matters) return 0;
    if (first.kind == StepKind::elected) return 4;
    const ServiceEvent* change = event_of(first, record_.service);
    if (change != nullptr && change->change == GrantChange::renewed) return 3;
    if (event_of(first, record_.faults) != nullptr && moment.who < 0) return 2;
    const bool only_reads = std::ranges::all_of(moment.steps, [&](const StoryStep& step) {
      const ResourceEvent* access = event_of(step, record_.resource);
      return access != nullptr && !access->access.write && access->access.accepted;
    });
    const bool idle = moment.again && std::ranges::all_of(moment.steps, [&](const StoryStep& step) {
                        return event_of(step, record_.resource) == nullptr;
                      });
    if (idle) return 3;
    return only_reads ? 3 : first.kind == StepKind::accepted ? 1 : 0;
  }

  /// Removes the least important moments. The details section of the page still has every step.
  void trim(const Source& decisive) {
    while (moments_.size() > most_moments + messages_.size()) {
      const auto least = std::ranges::max_element(
          moments_, {}, [&](const Moment& moment) { return removal_rank(moment, decisive); });
      if (removal_rank(*least, decisive) == 0) return;
      moments_.erase(least);
    }
  }

  template <class One>
  static void add_once(std::vector<One>& list, const One& one, std::size_t most) {
    if (list.size() < most && std::ranges::find(list, one) == list.end()) list.push_back(one);
  }

  /// Lanes are few, so the clients that `cause` names get theirs first.
  Participants participants(std::string_view cause) const {
    std::vector<std::int64_t> clients;
    for (const std::string& name : record_.processes) {
      if (find_name(cause, name) != cause.npos) add_once(clients, client_named(name), most_clients);
    }
    std::vector<std::string> locks;
    std::string data;
    for (const Moment& moment : moments_) {
      for (const StoryStep& step : moment.steps) {
        if (const std::int64_t one = who(step); one >= 0) add_once(clients, one, most_clients);
        if (const auto* belief = event_of(step, record_.beliefs)) {
          add_once(locks, belief->lock, most_locks);
        }
        if (const auto* change = event_of(step, record_.service)) {
          add_once(locks, change->lock, most_locks);
          if (change->by >= 0) add_once(clients, client_of_(change->by), most_clients);
        }
        if (is_acquire_call(step, record_)) {
          add_once(locks, record_.history[step.source.index].key, most_locks);
        }
        const ResourceEvent* access = event_of(step, record_.resource);
        if (access == nullptr || is_journal_access(outcome_, access->access)) continue;
        if (data.empty() || loses_update(*access)) {
          data = access->access.resource;
        }
      }
    }
    std::ranges::sort(locks);
    return {outcome_, std::move(clients), std::move(locks), std::move(data)};
  }

  const Outcome& outcome_;
  const Record& record_;
  FirstProcess client_of_;
  std::vector<MessageRow> messages_;
  std::vector<Moment> moments_;
};

}  // namespace

bool is_acquire_call(const StoryStep& step, const Record& record) {
  const Op* op = event_of(step, record.history);
  return op != nullptr && op->type == OpType::invoke && op->f == "acquire";
}

Scene scene_of(const Outcome& outcome, const PictureFocus& focus) {
  Scene scene = SceneBuilder(outcome, focus).scene();
  if (focus.server_lanes) scene.servers = servers_with_lanes(outcome, scene.participants);
  return scene;
}

}  // namespace lockstep::reports
