#include "engine/recorded/endpoint_report.hpp"

#include <fmt/core.h>

#include <ranges>

#include "core/scenario.hpp"
#include "engine/recorded/request_choice.hpp"
#include "findings/ledger_gaps.hpp"
#include "programs/deployment/config/openapi.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

/// Many files leave out the path below which the application serves them. It is the beginning of an
/// endpoint with which more of the endpoints fit than without it.
void add_base_path(const Endpoints& endpoints, std::vector<deployment::ApiOperation>& operations) {
  const auto with_base = [&](const std::string& base) {
    std::vector<deployment::ApiOperation> moved = operations;
    for (deployment::ApiOperation& one : moved) one.bases = {base};
    return moved;
  };
  const auto count_reached = [&](const std::vector<deployment::ApiOperation>& all) {
    return std::ranges::count_if(all, [&](const deployment::ApiOperation& one) {
      return std::ranges::any_of(std::views::keys(endpoints),
                                 std::bind_front(&deployment::ApiOperation::serves, &one));
    });
  };
  std::set<std::string> bases;
  for (const std::string& endpoint : std::views::keys(endpoints)) {
    const std::string path = deployment::split_once(endpoint, ' ').second;
    for (std::size_t end = path.find('/', 1); end < path.find('{'); end = path.find('/', end + 1))
      bases.insert(path.substr(0, end));
  }
  std::pair<std::ptrdiff_t, std::string> best(count_reached(operations), "");
  for (const std::string& base : bases) {
    if (const auto count = count_reached(with_base(base)); count > best.first) best = {count, base};
  }
  for (deployment::ApiOperation& one : operations) one.bases.push_back(best.second);
}

/// /users/me wins over /users/{id}, as the specification's "Paths Object" demands.
void add_unreached(const std::string& file, Endpoints& endpoints) {
  auto operations = deployment::read_openapi(file);
  if (!operations) return;
  add_base_path(endpoints, *operations);
  std::set<const deployment::ApiOperation*> reached;
  for (const std::string& endpoint : std::views::keys(endpoints)) {
    const auto rank = [&](const deployment::ApiOperation& one) {
      return std::pair(!one.serves(endpoint), std::ranges::count(one.path, '{'));
    };
    const auto best = std::ranges::min_element(*operations, {}, rank);
    if (best != operations->end() && best->serves(endpoint)) reached.insert(&*best);
  }
  for (const deployment::ApiOperation& one : *operations) {
    if (!reached.contains(&one))
      endpoints.try_emplace(one.method + " " + one.path, EndpointStatus::unreached);
  }
}

/// A recorded request may fail beside the other senders' requests, although it works alone.
void add_unfaulted(const std::vector<LoadEvidence>& loads, const directed::RaceResult& races,
                   TestReport& report) {
  std::map<std::string, bool> has_succeeded;
  for (const LoadEvidence& load : loads) {
    if (load.kind == LoadEvidence::Kind::recorded) has_succeeded[load.name] |= load.has_succeeded;
  }
  for (const auto& [name, succeeded] : has_succeeded) {
    const auto writer = races.is_writer.find(name);
    if (!succeeded && !report.faults.empty() && (writer == races.is_writer.end() || writer->second))
      report.gaps.push_back(
          {GapKind::not_tested,
           fmt::format("faults in {} (it never succeeded among several senders)", name)});
  }
}

Gap gap_of_lost_writes() {
  return {GapKind::untested_request, "the same writes did not occur in the search for races",
          "The programs may keep data in memory. Write a [[load]] that makes those writes (see "
          "docs/load.md), and list the endpoint in the recorded load's `skip`."};
}

/// Nothing if the search has raced the request's case. Each of its overlaps has an entry of its
/// own, so another shard or a refusal needs no more than to be in the plan.
std::optional<Gap> obstacle_in_search(const AwaitedRequest& request,
                                      const directed::RaceResult& races, bool is_shard) {
  const auto writer = races.is_writer.find(request.endpoint);
  const bool is_known = writer != races.is_writer.end();
  const bool has_lost_writes =
      request.has_succeeded && request.has_changed_data && (!is_known || !writer->second);
  const bool is_complete = races.experiments > 0 && races.obstacle.empty() && !races.was_cut_short;
  if (!has_lost_writes && races.raced.contains(request.endpoint)) return std::nullopt;
  const bool needs_no_race = is_known && !writer->second;
  if (!has_lost_writes && is_complete &&
      (!request.has_succeeded || needs_no_race || (is_shard && is_known)))
    return std::nullopt;
  if (races.was_cut_short) {
    return Gap{GapKind::untested_request, "the test ended too early",
               "Give it more time with --budget, or split it with --shard."};
  }
  if (races.experiments == 0) {
    return Gap{GapKind::untested_request, "the search for races did not run",
               "Fix the other problems that this report names, and test again."};
  }
  if (!races.obstacle.empty()) {
    return Gap{GapKind::untested_request, "the search for races could not finish",
               fmt::format("Fix this problem: {}.", races.obstacle)};
  }
  if (is_known && !has_lost_writes) {
    return Gap{GapKind::untested_request, "no overlap with the same endpoint had a result",
               "Fix the other problems that this report names, and test again."};
  }
  return gap_of_lost_writes();
}

}  // namespace

std::optional<Gap> problem_of_recording(const RecordingNotes& notes) {
  std::vector<Gap> gaps = notes.gaps;
  std::ranges::move(gaps_of(notes.ledger), std::back_inserter(gaps));
  const auto first = std::ranges::find_if(
      gaps, [](const Gap& gap) { return gap.forbids_pass() && gap.kind != GapKind::open_entry; });
  return first == gaps.end() ? std::nullopt : std::optional(*first);
}

void settle_requests(const RecordingNotes& notes, const directed::RaceResult& races, bool is_shard,
                     TestLedger& ledger) {
  ledger.add(notes.ledger);
  for (const AwaitedRequest& request : notes.awaited) {
    if (const std::optional<Gap> obstacle = obstacle_in_search(request, races, is_shard)) {
      ledger.obstruct(request.key, *obstacle);
    } else {
      ledger.settle(request.key, LedgerStatus::held);
    }
  }
}

void note_lost_writers(const RecordingNotes& notes, const deployment::Deployment& deployment,
                       const directed::RaceResult& races, TestLedger& ledger) {
  std::map<LedgerKey, bool> has_written;  // by any copy of the request
  for (const deployment::Load& load : deployment.loads) {
    if (load.recorded && load.recorded->is_raced)
      has_written[ledger_key_of(*load.recorded, deployment)] |=
          races.writing_loads.contains(load.recorded->number);
  }
  for (const AwaitedRequest& request : notes.awaited) {
    const auto copies = has_written.find(request.key);
    if (request.has_succeeded && request.has_changed_data && copies != has_written.end() &&
        !copies->second)
      ledger.obstruct(request.key, gap_of_lost_writes());
  }
}

void report_endpoints(const TestJob& job, const assess::Findings& findings,
                      const directed::RaceResult& races, TestReport& report) {
  const RecordingNotes& notes = job.recording;
  report.gaps.insert(report.gaps.begin(), notes.gaps.begin(), notes.gaps.end());
  report.warnings.insert(report.warnings.begin(), notes.warnings.begin(), notes.warnings.end());
  settle_requests(notes, races, job.shard.count > 1, report.ledger);
  if (!runs_deployment(job.options.base) || job.has_only_saved_runs) return;
  const auto loaded = deployment::deployment_of(job.options.base);
  if (!loaded || (notes.endpoints.empty() && (*loaded)->openapi.empty())) return;
  note_lost_writers(notes, **loaded, races, report.ledger);
  Endpoints& endpoints = report.endpoints = notes.endpoints;
  for (const LoadEvidence& load : findings.evidence.loads) {
    if (load.kind != LoadEvidence::Kind::written) continue;
    for (const std::string& step : load.steps)
      add_endpoint(endpoints, step,
                   load.has_succeeded ? EndpointStatus::not_raced : EndpointStatus::refused);
  }
  for (auto& [name, status] : endpoints) {
    const auto writer = races.is_writer.find(name);
    if (writer != races.is_writer.end() && !writer->second) status = EndpointStatus::only_reads;
    // Its state may have been enough only because of the programs' memory.
    const bool has_failed = writer == races.is_writer.end() && !races.is_writer.empty() &&
                            status == EndpointStatus::not_raced && notes.endpoints.contains(name);
    if (has_failed || (status == EndpointStatus::only_reads && notes.unreplayed.contains(name)))
      status = EndpointStatus::not_replayed;
    if (races.raced.contains(name)) status = EndpointStatus::raced;
  }
  add_unfaulted(findings.evidence.loads, races, report);
  if (!(*loaded)->openapi.empty()) add_unreached((*loaded)->openapi, endpoints);
}

}  // namespace lockstep
