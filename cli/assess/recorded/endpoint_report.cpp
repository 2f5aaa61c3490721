#include "cli/assess/recorded/endpoint_report.hpp"

#include <fmt/core.h>

#include <ranges>

#include "core/program_settings.hpp"
#include "programs/deployment/config/openapi.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

using reports::EndpointStatus;

/// /users/me wins over /users/{id}, as the specification's "Paths Object" demands.
void add_unreached(const std::string& file, reports::Endpoints& endpoints) {
  const auto operations = deployment::read_openapi(file);
  if (!operations) return;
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
                   reports::TestReport& report) {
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

}  // namespace

std::optional<Gap> gap_of_unreplayed(const reports::Endpoints& endpoints) {
  const auto unreplayed = std::ranges::find_if(endpoints, [](const auto& one) {
    return one.second == EndpointStatus::not_replayed && !one.first.starts_with("GET ");
  });
  if (unreplayed == endpoints.end()) return std::nullopt;
  return Gap{
      GapKind::failed_load,
      fmt::format("{} does not succeed as it did in the recording", unreplayed->first),
      "Record from the prepared data, begin before the login, and export with the cookies and "
      "the content. To leave an endpoint out, list it in the load's `skip`.",
      GapEffect::forbids_pass};
}

void report_endpoints(const TestJob& job, const assess::Findings& findings,
                      const directed::RaceResult& races, reports::TestReport& report) {
  const RecordingNotes& notes = job.recording;
  report.gaps.insert(report.gaps.begin(), notes.gaps.begin(), notes.gaps.end());
  report.warnings.insert(report.warnings.begin(), notes.warnings.begin(), notes.warnings.end());
  report.ledger.add(notes.ledger);
  if (!runs_deployment(job.options.base) || job.has_only_saved_runs) return;
  const auto loaded = deployment::deployment_of(job.options.base.lock_settings);
  if (!loaded || (notes.endpoints.empty() && (*loaded)->openapi.empty())) return;
  reports::Endpoints& endpoints = report.endpoints = notes.endpoints;
  for (const LoadEvidence& load : findings.evidence.loads) {
    if (load.kind != LoadEvidence::Kind::written) continue;
    for (const std::string& step : load.steps)
      reports::add_endpoint(
          endpoints, step,
          load.has_succeeded ? EndpointStatus::not_raced : EndpointStatus::refused);
  }
  for (auto& [name, status] : endpoints) {
    const auto writer = races.is_writer.find(name);
    if (writer != races.is_writer.end() && !writer->second) status = EndpointStatus::only_reads;
    // Its state may have been enough only because of the programs' memory.
    const bool has_failed = writer == races.is_writer.end() && !races.is_writer.empty() &&
                            status == EndpointStatus::not_raced && notes.endpoints.contains(name);
    if (has_failed) status = EndpointStatus::not_replayed;
    if (races.raced.contains(name)) status = EndpointStatus::raced;
  }
  if (std::optional<Gap> gap = gap_of_unreplayed(endpoints))
    report.gaps.insert(report.gaps.begin(), *gap);
  add_unfaulted(findings.evidence.loads, races, report);
  if (!(*loaded)->openapi.empty()) add_unreached((*loaded)->openapi, endpoints);
}

}  // namespace lockstep
