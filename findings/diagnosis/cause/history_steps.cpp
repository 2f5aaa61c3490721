// Turns the history of a lock's data into the steps of a report.
#include <algorithm>
#include <ranges>

#include "core/sorting.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/story_of_holds.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// A whole statement may take three lines of the terminal.
constexpr std::size_t statement_columns = 150;
/// Besides the marked ones. A long history loses its beginning.
constexpr std::size_t most_history_steps = 40;

bool has_same_result(const Event& one, const Event& other) {
  return one.result.status == other.result.status && is_change(one) == is_change(other) &&
         (one.answered == never) == (other.answered == never) &&
         one.result.text == other.result.text;
}

/// A script's hash does not say what it did, but the server has seen its commands.
std::string effects_of_script(const Event& script) {
  std::vector<std::string> effects;
  for (const DataAccess& access : script.accesses) {
    if (!access.writes() || !access.has_effect || !script.is_observed) continue;
    const char* const verb = access.kind == DataAccess::Kind::remove   ? "deletes "
                             : access.kind == DataAccess::Kind::expire ? "sets the expiry of "
                                                                       : "writes ";
    const std::string effect = verb + shortened(access.object, 30);
    if (std::ranges::count(effects, effect) == 0) effects.push_back(effect);
  }
  return listed(effects);
}

class HistorySteps {
 public:
  HistorySteps(const LockHistory& history, const Cause& cause, const Outcome& outcome)
      : history_(history),
        cause_(cause),
        outcome_(outcome),
        record_(outcome.record),
        are_holds_reported_(record_.events->grants_of_holds.empty()),
        marks_(cause.marks) {
    for (const auto& [request, mark] : history.marks) {
      if (marks_[request].empty()) marks_[request] = mark;
    }
  }

  std::vector<StoryStep> build(bool shows_code) && {
    add_requests();
    if (shows_code) rank_code();
    add_late_write();
    for (const Belief* hold : history_.holds) add_hold(*hold);
    add_restarts();
    steps_.insert(steps_.end(), history_.steps.begin(), history_.steps.end());
    sort_stably_by(steps_,
                   [](const StoryStep& step) { return std::pair(step.at, step.detail.event); });
    return std::move(steps_);
  }

 private:
  std::string lane_of(const Event& request) const {
    if (!are_holds_reported_) {
      const auto unit = std::ranges::find_if(cause_.units, [&](const Unit* one) {
        return std::ranges::count(one->events, &request) > 0;
      });
      return unit == cause_.units.end() ? request.client : label_of(cause_, *unit);
    }
    std::vector<const Belief*> senders;
    for (const Belief* hold : history_.holds) {
      const Event* const admission = history_.data.admission_of(*hold);
      if (admission == &request) return lane_of_hold(history_, *hold, record_);
      if (admission != nullptr && admission->client == request.client &&
          admission->sender == request.sender)
        senders.push_back(hold);
    }
    return senders.size() == 1 ? lane_of_hold(history_, *senders.front(), record_) : request.client;
  }

  /// Whether the later request only repeats the earlier one within the same turn.
  bool repeats(const Event& later, const Event& earlier) const {
    if (later.client != earlier.client || !is_same_kind(later, earlier) ||
        !has_same_result(later, earlier))
      return false;
    return !is_change(later) || std::ranges::none_of(record_.beliefs, [&](const Belief& hold) {
      return hold.from >= earlier.sent && hold.from <= later.sent;
    });
  }

  Importance importance_of(const Event& request) const {
    const auto mark = marks_.find(&request);
    if (mark != marks_.end())
      return mark->second.empty() ? Importance::important : Importance::essential;
    const bool is_of_holder = std::ranges::any_of(history_.holds, [&](const Belief* hold) {
      return client_name(record_, hold->process) == request.client && request.sent <= hold->from;
    });
    return is_change(request) || is_of_holder ? Importance::useful : Importance::context;
  }

  void add_request(const Event& request) {
    StoryStep step = step_of(request, lane_of(request), outcome_, statement_columns);
    if (const auto mark = marks_.find(&request); mark != marks_.end()) step.mark = mark->second;
    step.importance = importance_of(request);
    step.detail.meaning = request.script.empty() ? "" : effects_of_script(request);
    const auto is_elsewhere = [&](const Event* other) {
      return other->shape == request.shape && other->server != request.server;
    };
    if (std::ranges::any_of(history_.data.requests(), is_elsewhere))
      step.text.insert(0, "to " + request.server + ": ");
    if (!step.detail.meaning.empty()) step.text += " (" + step.detail.meaning + ")";
    if (are_holds_reported_) {
      step.detail.lock = step.detail.holder = "";
      step.detail.acquires = false;
    }
    steps_.push_back(std::move(step));
  }

  void add_requests() {
    const std::deque<Event>& events = record_.events->events;
    for (const Event* request : std::views::keys(marks_)) add_request(*request);
    sort_stably_by(steps_, [](const StoryStep& step) { return step.detail.event; });
    const std::size_t most = steps_.size() + most_history_steps;
    for (const Event* request : std::views::reverse(history_.data.requests())) {
      const WorldTime at = time_of(*request);
      if (at < history_.from || at > history_.until || marks_.contains(request)) continue;
      const auto later = std::ranges::find_if(steps_, [&](const StoryStep& step) {
        return step.at >= at && repeats(events[*step.detail.event], *request);
      });
      if (later != steps_.end()) {
        ++later->detail.times;
      } else if (steps_.size() < most) {
        add_request(*request);
      }
    }
  }

  /// What a name rests on comes first, the latest request before the earlier ones.
  void rank_code() {
    Requests ranked;
    for (const auto& [request, mark] : cause_.marks) {
      if (!mark.empty() && cause_.anomaly != Anomaly::unknown) ranked.push_back(request);
    }
    const auto position = [&](const Event* request) {
      return std::pair(std::ranges::find(history_.deciding, request) - history_.deciding.begin(),
                       SIZE_MAX - request->index);
    };
    sort_stably_by(ranked, position);
    ranked.insert(ranked.end(), history_.deciding.begin(), history_.deciding.end());
    for (const Event* request : ranked) {
      StoryStep& step = *std::ranges::find_if(
          steps_, [&](const StoryStep& one) { return one.detail.event == request->index; });
      if (step.detail.code_rank == 0) step.detail.code_rank = ++last_rank_;
    }
  }

  /// The first holder's first write after the last one has come in.
  void add_late_write() {
    if (history_.holds.size() < 2) return;
    const auto late = std::ranges::find_if(record_.resource, [&](const ResourceEvent& one) {
      return one.access.write && one.access.section == history_.holds.front()->section &&
             one.at >= history_.holds.back()->from;
    });
    if (late == record_.resource.end()) return;
    StoryStep step = access_step(record_, *late);
    for (const Event& event : record_.events->events) {
      if (event.server == "resource" && event.client == step.who && event.sent <= late->at &&
          late->at <= event.replied)
        step.detail =
            step_of(event, lane_of_hold(history_, *history_.holds.front(), record_), outcome_)
                .detail;
    }
    if (!step.detail.event) return;
    step.detail.request = step.detail.reply = "";
    step.detail.code_rank = ++last_rank_;
    step.importance = Importance::essential;
    steps_.push_back(std::move(step));
  }

  void add_hold(const Belief& hold) {
    if (!are_holds_reported_) return;
    const std::string lane = lane_of_hold(history_, hold, record_);
    steps_.push_back(start_of_hold(hold, lane, record_));
    if (history_.data.admission_of(hold) == nullptr && history_.holds.size() > 1 &&
        !record_.datagrams)
      steps_.back().text += " without any request";
    const StepDetail end{.lane = lane, .lock = hold.lock, .holder = lane};
    if (hold.to <= std::min(history_.until, record_.ended_at)) {
      const bool is_lost = hold.end == BeliefEnd::told;
      steps_.push_back(
          {.at = hold.to,
           .kind = StepKind::said,
           .who = steps_.back().who,
           .text = (is_lost ? "reports that it has lost " : "stops holding ") + hold.lock,
           .mark = is_lost && hold.to == history_.until ? "lost" : "",
           .importance =
               hold.end == BeliefEnd::crashed ? Importance::context : Importance::important,
           .detail = end});
    }
    const auto loss = std::ranges::find_if(record_.service, [&](const ServiceEvent& one) {
      return one.by < 0 && one.change != GrantChange::granted && one.holder == hold.process &&
             one.at >= hold.from && one.at <= std::min(hold.to, history_.until);
    });
    if (loss == record_.service.end()) return;
    StoryStep& step = steps_.emplace_back(service_step(outcome_, *loss));
    step.importance = Importance::important;
    step.detail = {.lock = hold.lock, .holder = lane};
  }

  /// A node's later requests come from a new process, which knows nothing of the earlier ones.
  void add_restarts() {
    std::map<std::string, WorldTime> restarts;  // the last one of each node
    std::map<std::string_view, bool> is_dead;
    for (const NodeSpan& span : record_.nodes) {
      const bool runs = span.state == "up" || span.state == "paused";
      const auto is_later_request = [&](const StoryStep& one) {
        return one.detail.event && one.who == span.node && one.at >= span.from;
      };
      const bool follows_fault = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
        return fault.from <= span.from && std::ranges::count(fault.targets, span.node) > 0;
      });
      if (std::exchange(is_dead[span.node], !runs) && runs && follows_fault &&
          std::ranges::any_of(steps_, is_later_request))
        restarts[span.node] = span.from;
    }
    for (const auto& [node, at] : restarts) {
      steps_.push_back({.at = at,
                        .kind = StepKind::said,
                        .who = node,
                        .text = "starts again",
                        .importance = Importance::important,
                        .detail = {.lane = node}});
    }
  }

  const LockHistory& history_;
  const Cause& cause_;
  const Outcome& outcome_;
  const Record& record_;
  const bool are_holds_reported_;
  std::map<const Event*, std::string> marks_;
  std::vector<StoryStep> steps_;
  int last_rank_ = 0;
};

}  // namespace

bool has_other_tasks(const Belief& hold, const Record& record) {
  // Lockstep numbers the holds that have no name, so a number need not stand for a task.
  if (!hold.holder.empty() && !hold.holder.starts_with('#')) return true;
  return std::ranges::any_of(record.beliefs, [&](const Belief& other) {
    return &other != &hold && other.from < hold.to && hold.from < other.to &&
           client_name(record, other.process) == client_name(record, hold.process);
  });
}

std::string lane_of_hold(const LockHistory& history, const Belief& hold, const Record& record) {
  std::string client = client_name(record, hold.process);
  char letter = 'a';
  bool shares_node = false;
  for (const Belief* other : history.holds) {
    if (other == &hold || client_name(record, other->process) != client) continue;
    shares_node = shares_node || (other->from < hold.to && hold.from < other->to);
    if (other < &hold) ++letter;
  }
  if (!shares_node) return client;
  return client + "/" + (hold.holder.empty() ? std::string(1, letter) : hold.holder);
}

StoryStep start_of_hold(const Belief& hold, const std::string& lane, const Record& record) {
  StoryStep step = belief_step(record, hold);
  step.importance = Importance::essential;
  step.detail = {.lane = lane, .lock = hold.lock, .holder = lane, .acquires = true};
  return step;
}

std::vector<StoryStep> steps_of(const LockHistory& history, const Cause& cause,
                                const Outcome& outcome, bool shows_code) {
  return HistorySteps(history, cause, outcome).build(shows_code);
}

}  // namespace lockstep
