#include "engine/recorded/recording_gaps.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <map>

#include "formats/wording/plain.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

bool is_excused_by(const deployment::Words& patterns, const UnsentRequest& request) {
  const std::string method = deployment::split_once(request.endpoint, ' ').first;
  const deployment::Words names =
      request.origin.empty()
          ? deployment::Words{request.endpoint}
          : deployment::Words{request.origin, request.origin + request.path,
                              fmt::format("{} {}{}", method, request.origin, request.path)};
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return std::ranges::any_of(names, [&](const std::string& name) {
      return name == pattern || ::fnmatch(pattern.c_str(), name.c_str(), FNM_NOESCAPE) == 0;
    });
  });
}

/// Thousands of files need few patterns.
std::string pattern_to_skip(const UnsentRequest& request) {
  if (!request.origin.empty()) return request.origin;
  const std::size_t slash = request.endpoint.find('/', request.endpoint.find('/') + 1);
  const bool is_one_of_many = request.reason == UnsentRequest::Reason::too_many &&
                              request.endpoint.starts_with("GET ") && slash != std::string::npos;
  return is_one_of_many ? request.endpoint.substr(0, slash) + "/*" : request.endpoint;
}

/// The reason, and the advice that comes before the line to paste.
std::pair<std::string, std::string> words_for_unsent(UnsentRequest::Reason reason) {
  switch (reason) {
    case UnsentRequest::Reason::other_origin:
      return {"Lockstep sends nothing to another origin",
              "If one of these origins is your application, add a load with that `origin`."};
    case UnsentRequest::Reason::lost_body:
      return {"the HAR file lacks all or part of the body",
              R"(Record with Playwright's content: "attach", or add the body as postData.text.)"};
    case UnsentRequest::Reason::too_large:
      return {fmt::format("a recorded body can have at most {} MiB", largest_recorded_body >> 20),
              "Record a smaller upload."};
    case UnsentRequest::Reason::stream:
      return {"Lockstep does not replay WebSockets and event streams",
              "Test what they change with a load that has a `command`."};
    case UnsentRequest::Reason::too_many:
      return {
          fmt::format("a recording can have at most {} requests", grouped(most_recorded_requests)),
          "Divide it into several recordings."};
  }
  return {};
}

bool is_taken_by_other_load(const UnsentRequest& request, const deployment::Deployment& deployment,
                            const deployment::RecordingSource& own) {
  return !request.origin.empty() &&
         std::ranges::any_of(deployment.loads, [&](const deployment::Load& load) {
           return load.source && load.source->har == own.har &&
                  load.source->origin == request.origin;
         });
}

}  // namespace

void note_unsent_requests(const UnsentRequests& unsent, const deployment::Deployment& deployment,
                          std::size_t load, RecordingNotes& notes) {
  const deployment::RecordingSource& source = *deployment.loads.at(load).source;
  const auto is_recording = [](const deployment::Load& one) { return one.source.has_value(); };
  const bool has_several = std::ranges::count_if(deployment.loads, is_recording) > 1;
  const std::string of_load = has_several ? fmt::format(" of load {}", load + 1) : "";
  std::map<UnsentRequest::Reason, std::vector<LedgerKey>> open;
  std::map<UnsentRequest::Reason, deployment::Words> patterns;
  for (const UnsentRequest& request : unsent) {
    if (is_taken_by_other_load(request, deployment, source)) continue;
    const LedgerKey key{LedgerKey::Kind::request, fmt::format("{} (request {}{})", request.endpoint,
                                                              request.position, of_load)};
    if (is_excused_by(source.skipped, request)) {
      notes.ledger.settle(key, LedgerStatus::excused);
      continue;
    }
    open[request.reason].push_back(key);
    deployment::add_once(patterns.try_emplace(request.reason, source.skipped).first->second,
                         pattern_to_skip(request));
  }
  for (auto& [reason, list] : patterns) {
    for (std::string& pattern : list) pattern = json_quoted(pattern);
    const auto [why, advice] = words_for_unsent(reason);
    const Gap gap{
        GapKind::untested_request, why,
        fmt::format("{} To leave such requests out, put this line into the load: skip = [{}]",
                    advice, fmt::join(list, ", "))};
    for (const LedgerKey& key : open.at(reason)) notes.ledger.obstruct(key, gap);
  }
}

void note_missing_values(const std::string& finding, const Scenario& scenario,
                         RecordingNotes& notes) {
  if (!scenario.programs.recorded) return;
  const auto loaded = deployment::deployment_of(scenario);
  if (!loaded || (*loaded)->missing_values.empty()) return;
  notes.gaps.push_back(
      {GapKind::unchecked_saved_run,
       fmt::format("{} needs values from its recording, which is missing or has changed", finding),
       fmt::format("Restore that file, or set these environment variables: {}.",
                   fmt::join((*loaded)->missing_values, ", "))});
}

}  // namespace lockstep
