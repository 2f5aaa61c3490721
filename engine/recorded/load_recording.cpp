#include "engine/recorded/load_recording.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <ranges>

#include "core/cancellation.hpp"
#include "core/scenario.hpp"
#include "engine/recorded/recording_gaps.hpp"
#include "engine/recorded/request_choice.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/openapi.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/recorded/entered_values.hpp"
#include "programs/deployment/recorded/recorded_loads.hpp"
#include "programs/deployment/services/unused_database.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

using deployment::Deployment;

/// The end of the load ends such a run.
constexpr Duration time_for_recording = 1h;
constexpr Duration least_time_for_request = 50ms;

std::shared_ptr<const Deployment> deployment_with_recordings(const Scenario& scenario) {
  if (!runs_deployment(scenario)) return nullptr;
  const auto loaded = deployment::deployment_of(scenario);
  const auto is_recording = [](const deployment::Load& load) { return load.source.has_value(); };
  return loaded && std::ranges::any_of((*loaded)->loads, is_recording) ? *loaded : nullptr;
}

class RecordingPreparation {
 public:
  RecordingPreparation(TestJob& job, const Deployment& deployment, TestProgress& progress,
                       RaceCache& cache)
      : cache_(cache),
        job_(job),
        notes_(job.recording),
        deployment_(deployment),
        progress_(progress),
        all_(deployment::recorded_requests_of(deployment)) {}

  RecordedLoads prepare() {
    for (std::size_t i = 0; i < deployment_.loads.size(); ++i) {
      const std::optional<deployment::RecordingSource>& source = deployment_.loads[i].source;
      if (source && source->tests.empty()) note_size(i, source->har, " " + source->summary);
      if (source) note_unsent_requests(source->unsent, deployment_, i, notes_);
      if (source && !source->tests.empty()) run_tests(i);
    }
    if (all_.empty() || CancellationScope::is_cancelled()) return {};
    const TestProgress::Phase phase(progress_,
                                    "replaying " + counted(all_.size(), "recorded request"));
    if (!busy_) busy_ = run_with(&ProgramRun::recorded, SharedLoads({all_, true}));
    if (!has_started(*busy_)) {
      note_unreplayed(all_, deployment_, notes_);
      return {};
    }
    busy_->scenario.programs.only_loads.clear();
    directed::FreshRuns fresh = assess::fresh_runs(job_.bounds);
    directed::Replay replay(*busy_, fresh);
    replay.history = take_history();
    replay.known_states = cache_.states;
    RecordedRequests chosen = chosen_requests(all_, deployment_, replay, progress_, notes_);
    cache_.states = std::move(replay.known_states);
    cache_.save_states();
    if (replay.ignores_sql_servers && !replay.obstacle.empty()) {
      add_gap(replay.obstacle, deployment::advice_for_unused_database);
    } else if (!replay.obstacle.empty())
      add_gap("the recorded requests could not be replayed",
              "Fix this problem: " + without_entered_values(replay.obstacle, deployment_) + ".");
    notes_.lines.push_back(
        fmt::format("{} to {} are raced, after {} that only prepare their data",
                    counted(static_cast<std::uint64_t>(
                                std::ranges::count(chosen, true, &RecordedRequest::is_raced)),
                            "request"),
                    counted(static_cast<std::uint64_t>(std::ranges::count(
                                std::views::values(notes_.endpoints), EndpointStatus::not_raced)),
                            "endpoint"),
                    std::ranges::count(chosen, false, &RecordedRequest::is_raced)));
    return {std::move(chosen), deployment_.invariants.empty() && !replay.has_seen_lock};
  }

 private:
  template <class Value>
  Outcome run_with(Value ProgramRun::* member, const Value& value) const {
    Scenario scenario = directed::fault_free(job_.options.base);
    scenario.duration = time_for_recording;
    scenario.programs.*member = value;
    scenario.programs.ensures_rivals = true;
    scenario.programs.checks_all_waiters = true;
    return run(scenario,
               {.judge = false, .event_limit = job_.bounds.events, .check_cpu_time = false});
  }

  /// The request of a test comes with the one before it as its need. A visit undoes nothing.
  directed::RequestHistory take_history() {
    directed::RequestHistory history;
    for (RecordedRequest& request : all_) {
      const bool is_of_visit = deployment_.loads[request.recording - 1].source->tests.empty();
      const LoadNumbers previous = std::exchange(request.needs, {});
      history.add(request.number, is_of_visit        ? request.number
                                  : previous.empty() ? 0
                                                     : previous.front());
    }
    return history;
  }

  /// Tests with a database of their own, such as SQLite in memory, have fixtures that nobody sees.
  void note_unseen_fixtures(const EventLog& log) {
    const deployment::NodeGroup* const database = deployment::sql_service_of(deployment_);
    const auto is_of_tests = [&](const Event& event) {
      return !log.is_from_application(event) && event.name != "OPTIONS" &&
             (is_sql(event.protocol) || event.protocol == Protocol::http);
    };
    if (database == nullptr || std::ranges::any_of(log.events, is_of_tests)) return;
    notes_.warnings.push_back(
        fmt::format("the tests never connected to {}, so their fixtures and their cleanup are not "
                    "replayed. Let "
                    "them use that server, for example with the load's `env`",
                    database->name));
  }

  /// If the programs do not start, the test's own first run says why.
  static bool has_started(const Outcome& outcome) {
    return outcome.record.events && !outcome.record.application.requests.empty();
  }

  void add_gap(std::string text, std::string remedy) {
    notes_.gaps.push_back(
        {GapKind::failed_load, std::move(text), std::move(remedy), GapEffect::forbids_pass});
  }

  void note_size(std::size_t load, const std::string& name, const std::string& rest) {
    const auto count = std::ranges::count_if(all_, [&](const RecordedRequest& one) {
      return one.recording == load + 1 && one.is_http();
    });
    notes_.lines.push_back(
        fmt::format("{}: {}{}", name, counted(static_cast<std::uint64_t>(count), "request"), rest));
  }

  void run_tests(std::size_t load) {
    const TestProgress::Phase phase(progress_, "running the tests");
    Outcome outcome = run_with(&ProgramRun::only_loads, LoadNumbers{load + 1});
    if (!has_started(outcome)) return;
    const LoadEvidence& tests = outcome.record.events->loads.at(load);
    const RecordedRequests& requests = tests.recorded;
    note_unsent_requests(tests.unsent, deployment_, load, notes_);
    const bool has_ended =
        tests.first_reply.starts_with("exited") || tests.first_reply.starts_with("was killed");
    const bool was_simulated =
        outcome.gave_up.empty() || outcome.gave_up_because == GiveUpReason::nothing_to_check;
    const std::string ending = has_ended       ? tests.first_reply
                               : was_simulated ? "did not exit"
                                               : "was stopped: " + outcome.gave_up;
    const std::size_t first = deployment_.loads.size() + 1 + all_.size() -
                              deployment::recorded_requests_of(deployment_).size();
    std::ranges::move(deployment::renumbered(requests, first), std::back_inserter(all_));
    note_size(load, tests.name, ", and it " + ending);
    if (std::ranges::none_of(requests, &RecordedRequest::is_http)) {
      return add_gap(
          fmt::format("the tests sent no HTTP request to {}", tests.group),
          fmt::format(
              "Their command {}. They must send requests to http://localhost:{}, or use the test "
              "client of Django, Flask, FastAPI or supertest.",
              ending, deployment_.find(tests.group)->ready.port));
    }
    note_unseen_fixtures(*outcome.record.events);
    if (!has_ended) add_gap("the tests did not run to their end", fmt::format("They {}.", ending));
    if (!tests.has_succeeded) {
      notes_.failed_tests.insert(load + 1);
      notes_.warnings.push_back(
          fmt::format("the tests failed, and their requests are raced anyway. {}",
                      tests.failures.empty() ? "Their command " + ending
                                             : fmt::to_string(fmt::join(tests.failures, "; "))));
    }
    busy_ = std::move(outcome);
  }

  RaceCache& cache_;
  const TestJob& job_;
  RecordingNotes& notes_;
  const Deployment& deployment_;
  TestProgress& progress_;
  RecordedRequests all_;
  std::optional<Outcome> busy_;
};

/// Under faults, each sender should get through its requests twice.
Duration time_for_two_turns(const RecordedRequests& requests, const Deployment& deployment) {
  Duration time{};
  for (const RecordedRequest& request : requests)
    time += 2 * (deployment.loads[request.recording - 1].interval + least_time_for_request);
  return std::chrono::ceil<std::chrono::seconds>(time);
}

}  // namespace

std::optional<UnreadableRecording> unreadable_recording_of(const TestJob& job) {
  const Scenario& base = job.options.base;
  if (!runs_deployment(base) || job.has_only_saved_runs) return std::nullopt;
  const auto loaded = deployment::deployment_of(base);
  if (!loaded) return std::nullopt;
  for (const deployment::Load& load : (*loaded)->loads) {
    if (!load.source || !load.source->error || base.programs.recorded) continue;
    const std::filesystem::path file =
        std::filesystem::path((*loaded)->directory) / load.source->har;
    return UnreadableRecording{std::filesystem::proximate(file), *load.source->error};
  }
  if ((*loaded)->openapi.empty()) return std::nullopt;
  const auto operations = deployment::read_openapi((*loaded)->openapi);
  if (!operations)
    return UnreadableRecording{std::filesystem::proximate((*loaded)->openapi), operations.error()};
  return std::nullopt;
}

TestJob with_recorded_loads(TestJob job, TestProgress& progress, RaceCache& cache,
                            std::function<bool()> should_stop) {
  Scenario& base = job.options.base;
  if (!runs_deployment(base) || base.programs.recorded) return job;
  for (const auto list : {&TestJob::saved, &TestJob::saved_comparisons}) {
    for (const SavedRunOfTest& saved : job.*list) {
      note_missing_values(saved.path, saved.trial.scenario, job.recording);
      if (job.has_only_saved_runs) base.programs.recorded = saved.trial.scenario.programs.recorded;
    }
  }
  const std::shared_ptr<const Deployment> deployment = deployment_with_recordings(base);
  if (!deployment) return job;
  if (base.programs.recorded) {
    for (const std::string& warning : deployment->warnings)
      deployment::add_once(job.warnings, warning);
    return job;
  }
  const CancellationScope scope(std::move(should_stop));
  const RecordedLoads loads =
      job.has_only_saved_runs ? RecordedLoads()
                              : RecordingPreparation(job, *deployment, progress, cache).prepare();
  if (CancellationScope::is_cancelled()) {
    job.recording = {
        .gaps = {{GapKind::out_of_time, "the test ended while it recorded and analyzed its load",
                  "Test again, which continues the analysis, or give it more time."}}};
  }
  base.programs.recorded = SharedLoads(deployment::sealed(loads, *deployment));
  if (!deployment->duration && !job.has_given_duration)
    base.duration = std::max(base.duration, time_for_two_turns(loads.requests, *deployment));
  return job;
}

Scenario with_needed_requests(Scenario scenario) {
  const Order order = order_in(scenario);
  if (order.units.empty() || !scenario.programs.recorded) return scenario;
  RecordedLoads loads = *scenario.programs.recorded;
  const auto is_unused = [&](std::size_t load) {
    return std::ranges::count(order.units, load, &OrderedUnit::load) == 0;
  };
  std::erase_if(loads.requests, [&](const auto& request) { return is_unused(request.number); });
  for (RecordedRequest& request : loads.requests) std::erase_if(request.needs, is_unused);
  scenario.programs.recorded = SharedLoads(std::move(loads));
  return scenario;
}

}  // namespace lockstep
