// Says what an experiment has shown about damaged data: its window, its name, and the general fix.
#include <fmt/core.h>

#include <algorithm>

#include "checker/work/dependencies.hpp"
#include "core/row_stores.hpp"
#include "core/scenario.hpp"
#include "core/sqlite_event.hpp"
#include "core/unit_log.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/cause/window.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

using ExperimentKind = Experiment::Kind;

constexpr const char* lock_around_everything =
    "Hold one lock, which all replicas share, around all statements of these requests or jobs.";

/// The step's text names the statement.
StoryStep end_of_window(const Experiment& experiment, std::size_t position, std::string mark) {
  const EventLog& log = *experiment.control.record.events;
  StoryStep step;
  if (const Event* const event = control_event(experiment, position)) {
    step = step_of(*event, "", experiment.control);
    step.text = statement_name(*event, log);
  } else if (position >= experiment.visits.size()) {
    step.text = "start";
  } else {
    step.text = log.visits[experiment.visits[position]].kind == PointVisit::Kind::answer
                    ? "answer"
                    : "file call";
  }
  step.mark = std::move(mark);
  return step;
}

std::string name_with_line(const StoryStep& step) {
  const SourceLine& code = step.detail.code;
  return code.file.empty() ? step.text : fmt::format("{} (line {})", step.text, code.line);
}

std::string between_ends(const std::vector<StoryStep>& window) {
  const std::string first = name_with_line(window.front());
  const std::string last = name_with_line(window.back());
  return fmt::format("{} and its {}{}", first, first == last ? "next " : "", last);
}

/// Whether the window has only the calls of one SQLite database. Those include some file calls.
bool is_within_sqlite(const Experiment& experiment, const Event& opening) {
  if (!is_sqlite(opening)) return false;
  for (std::size_t position = experiment.first; position <= experiment.last; ++position) {
    const Event* const event = control_event(experiment, position);
    if (event == nullptr || (is_sqlite(*event) ? event->database != opening.database
                                               : event->protocol != Protocol::file))
      return false;
  }
  return true;
}

/// Whether the unit is a whole series of steps, and stopped just before a later one.
bool stops_between_steps(const FailedRun& run) {
  const Order order = order_in(run.outcome.scenario);
  return run.failure.property == serializable_property &&
         length_of_series(order.units.at(order.stopped), run.log()) > 0;
}

bool share_only_memory(const Cause& cause) {
  const std::vector<const Unit*>& units = cause.units;
  return units.size() == 2 && units[0]->node == units[1]->node && dependencies_among(units).empty();
}

/// The rivals pass before and after the window, so a lock that keeps them out of it is enough.
std::string general_fix(const FailedRun& run, const Cause& cause, const Unit& stopped,
                        const std::vector<StoryStep>& window) {
  const Experiment& experiment = *run.outcome.experiment;
  const Event* const opening = same_event_in(stopped, experiment, opening_of(experiment));
  if (share_only_memory(cause)) {
    return "Neither request changes stored data that the other uses, so look for a variable or a "
           "connection that the threads of one replica share. Give each request its own.";
  }
  if (opening == nullptr) return lock_around_everything;
  if (is_within_sqlite(experiment, *opening)) {
    return "Begin the transaction with BEGIN IMMEDIATE before the read, and commit it after the "
           "write. SQLite has no SELECT ... FOR UPDATE.";
  }
  const Event& first = **std::ranges::find_if(stopped.events, [&](const Event* one) {
    return one == opening || cause.marks.contains(one);
  });
  const Event* const closing = same_event_in(stopped, experiment, experiment.last);
  std::string last = name_with_line(window.back());
  if (last == name_with_line(window.front())) last.insert(0, "next ");
  for (const Event* one : stopped.events) {
    const Event& commit = run.log().events[one->committed_by.value_or(one->index)];
    if (closing != nullptr && commit.index > closing->index && cause.marks.contains(one))
      last = statement_name(commit, run.log());
  }
  const bool is_in_transaction =
      has_rows(first.protocol) && first.transaction && first.committed_by != first.index;
  // At a stricter level, the transaction would keep the snapshot from before its wait.
  const bool fits_transaction_lock =
      first.protocol == Protocol::postgres && is_in_transaction && closing != nullptr &&
      closing->transaction == first.transaction && first.isolation <= Isolation::read_committed;
  return fmt::format(
      "Hold one lock, which all replicas share, from before {}the {} until after the {}. The "
      "competing request or job must hold it too.{}",
      is_in_transaction ? "the transaction with " : "",
      &first == opening ? name_with_line(window.front()) : statement_name(first, run.log()), last,
      fits_transaction_lock
          ? " At READ COMMITTED, you can instead begin that transaction with SELECT "
            "pg_advisory_xact_lock(KEY), which needs no lease."
          : "");
}

/// `usual` is what the cause suggests, and may be empty. It counts only if it has worked.
std::string tried_fix(const FailedRun& run, const Cause& cause, const Unit& stopped,
                      const Reason& usual) {
  const Experiment& experiment = *run.outcome.experiment;
  const TriedFixes& tried = *experiment.fixes;
  if (!tried.unique_key.empty()) {
    return fmt::format(
        "Add a unique index on {} for {}, and treat a duplicate key as a row that exists already. "
        "In an experiment, that index removed the race, and rejected no other request.",
        experiment.differences.front().object, tried.unique_key);
  }
  // Neither an index nor a snapshot keeps the rival out of the window.
  const bool is_untried = cause.stores == Stores::sql_key ||
                          (cause.anomaly == Anomaly::read_skew && cause.stores == Stores::sql);
  std::string fix = is_untried ? "" : usual.fix;
  if (fix.empty()) fix = general_fix(run, cause, stopped, usual.window);
  if (!tried.is_window_enough) fix = lock_around_everything;
  if (tried.isolation_level.empty()) return fix;
  return fmt::format(
      "{} In an experiment, {} removed the race too, but the transaction may then "
      "fail and need a retry.",
      fix, tried.isolation_level);
}

/// Without an invariant, the reader must judge the race by what its requests were.
std::string requests_sentence(const Cause& cause) {
  std::vector<std::string> parts;
  for (const Unit* unit : cause.units) {
    if (unit->request != nullptr)
      parts.push_back(label_of(cause, unit) + " handled " + shortened(unit->request->text, 60));
  }
  return parts.empty() ? "" : ". " + listed(parts);
}

std::string race_sentence(const FailedRun& run, const Cause& cause, const Unit* stopped,
                          const std::vector<StoryStep>& window) {
  std::vector<std::string> rivals;
  for (const Unit* unit : cause.units) {
    if (unit != stopped && unit->position) rivals.push_back(label_of(cause, unit));
  }
  const bool shares_node = cause.units.size() == 2 && cause.units[0]->node == cause.units[1]->node;
  std::string overlap = fmt::format(
      "{} {}{} between {}'s {}", rivals.empty() ? "the second" : listed(rivals),
      rivals.size() > 1 ? "run" : "runs", shares_node ? " on the same replica" : "",
      stopped == nullptr ? "the first one" : label_of(cause, stopped), between_ends(window));
  const Experiment& experiment = *run.outcome.experiment;
  if (experiment.kind == ExperimentKind::overlap) overlap = "two of them overlap on one replica";
  const Order order = order_in(run.outcome.scenario);
  const std::string first = stopped == nullptr ? "the first one" : label_of(cause, stopped);
  const std::string second = rivals.empty() ? "the second" : rivals.front();
  const std::string statement = name_with_line(end_of_window(experiment, experiment.shown, ""));
  if (order.stop.is_inside) {
    overlap =
        fmt::format("{} runs while the server executes {}'s {}, which has read but not committed",
                    second, first, statement);
  } else if (!order.rival_stop.name.empty()) {
    overlap = fmt::format("{0} begins before {1}'s {2}, and {1} continues before {0} has ended",
                          second, first, statement);
  }
  if (run.failure.property == serializable_property)
    return "the data matches no serial order if " + overlap + requests_sentence(cause);
  return fmt::format("one after the other, {} pass. They fail if {}",
                     cause.anomaly == Anomaly::unknown ? "these requests or jobs" : "they",
                     overlap);
}

std::string fault_sentence(const Experiment& experiment, const std::vector<StoryStep>& window) {
  const std::string& node =
      experiment.control.record.events->visits[experiment.visits[experiment.shown]].client;
  const std::string start = "the run passes without this fault, and fails if it";
  if (experiment.kind == ExperimentKind::fault && experiment.first == 0) {
    return fmt::format(
        "{} comes just before {}'s first {}{}", start, node, end_of_window(experiment, 0, "").text,
        experiment.last == 0 ? "" : ", or later up to its " + name_with_line(window.back()));
  }
  if (experiment.kind == ExperimentKind::fault)
    return fmt::format("{} comes between {}'s {}", start, node, between_ends(window));
  return fmt::format("{} hits {}'s {}{}", start, node, name_with_line(window.front()),
                     experiment.first == experiment.last
                         ? ""
                         : ", or a later call up to its " + name_with_line(window.back()));
}

Reason serial_reason(const FailedRun& run) {
  const Order order = order_in(run.outcome.scenario);
  Cause cause;
  if (const Unit* const last = unit_at(run.units, order.units.size() - 1)) {
    cause.units = {last};
    for (const Touch& write : last->writes) {
      if (run.is_checked(write)) cause.marks[write.event];
    }
  }
  return {
      .clause = fmt::format(
          "no two requests overlap. The invariant holds before request {} ({}), and fails after it",
          order.units.back().request, shortened(run.record().application.requests.back().text, 60)),
      .title = "Failure without concurrent requests",
      .steps = steps_of(cause, run.outcome),
      .fix_kind = FixKind::none,
      .is_whole_story = !cause.units.empty()};
}

Reason untested_reason(const FailedRun& run) {
  const bool is_test = run.outcome.scenario.programs.checks_all_waiters;
  Reason reason{
      .clause = is_test
                    ? "the cause is not known: no experiment has isolated it"
                    : "the cause is not known: `lockstep test` runs the experiments that find it",
      .title = "Cause not known",
      .fix_kind = FixKind::none};
  if (!run.record().faults.empty() && !run.blame.needs_no_fault())
    reason.clause += ". A fault may only have shifted the timing";
  // The evidence claims nothing. The end of a run says nothing about when its data was damaged.
  Cause trail = trail_of_missing_item(run);
  reason.steps = steps_of(trail, run.outcome);
  reason.is_whole_story = !trail.units.empty();
  if (reason.is_whole_story)
    reason.clause += ". The evidence follows the missing item " + trail.facts["item"];
  const auto unreadable =
      std::ranges::find_if(run.log().connections, [](const ObservedConnection& one) {
        return !one.is_readable && one.origin == ObservedConnection::Origin::application;
      });
  if (unreadable != run.log().connections.end())
    reason.clause += ". Lockstep cannot read the protocol of " + unreadable->server;
  return reason;
}

}  // namespace

Reason damage_reason(const FailedRun& run) {
  if (std::optional<Reason> early = early_release_reason(run)) return std::move(*early);
  if (!run.outcome.experiment) return untested_reason(run);
  const Experiment& experiment = *run.outcome.experiment;
  if (experiment.kind == ExperimentKind::serial) return serial_reason(run);
  const bool is_race =
      experiment.kind == ExperimentKind::race || experiment.kind == ExperimentKind::overlap;
  Cause cause = is_race ? cause_of_race(run) : cause_of_interruption(run);
  Reason reason{.title = is_race ? "Race" : "Damage by a fault", .fix_kind = FixKind::none};
  if (cause.anomaly != Anomaly::unknown) put_into_words(cause, reason);
  reason.window = {end_of_window(experiment, opening_of(experiment), "opens"),
                   end_of_window(experiment, experiment.last, "closes")};
  const Unit* subject = cause.units.empty() ? nullptr : cause.units.front();
  if (is_race) subject = unit_at(run.units, order_in(run.outcome.scenario).stopped);
  const std::string tested = is_race ? race_sentence(run, cause, subject, reason.window)
                                     : fault_sentence(experiment, reason.window);
  reason.clause += reason.clause.empty() ? tested : ". " + sentence_case(tested);
  if (subject == nullptr) return reason;
  if (is_race && stops_between_steps(run)) {
    reason.fix =
        "The read and the write are in different requests, so no lock can cover both. Send "
        "a version with the data, and let the write refuse it if it is no longer current.";
  } else if (experiment.fixes && cause.mechanism != Mechanism::duplicate_key) {
    reason.fix = tried_fix(run, cause, *subject, reason);
  }
  if (is_race && reason.fix.empty() && run.record().faults.empty())
    reason.fix = general_fix(run, cause, *subject, reason.window);
  for (const std::size_t end : {opening_of(experiment), experiment.last}) {
    if (const Event* const event = same_event_in(*subject, experiment, end))
      cause.marks.try_emplace(event);
  }
  reason.steps = steps_of(cause, run.outcome);
  reason.is_whole_story = true;
  return reason;
}

}  // namespace lockstep
