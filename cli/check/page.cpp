// The timeline draws each certain hold as a client's belief that it holds the lock.
#include "cli/check/page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "checker/holds.hpp"
#include "checker/linearizable.hpp"
#include "checker/property.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/time/timestamp.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/recording_page.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_drawn_holds = 2000;  // a timeline with more is unreadable

struct DrawnHold {
  std::string key;
  const Operation* acquire;
  const Operation* release;  // null if it was never released

  WorldTime from() const { return acquire->completed->time; }
};

/// Returns all holds or, if there are too many, those nearest to the longest overlap. Sets `all` to
/// the total number of holds.
std::vector<DrawnHold> holds_to_draw(const LoggedIncident& incident, std::size_t& all) {
  std::vector<DrawnHold> holds;
  for (const auto& [key, indices] : partitions_of(incident.operations)) {
    std::vector<std::size_t> of_lock = indices;
    std::erase_if(of_lock, [&](std::size_t i) {
      return incident.operations[i].f() != "acquire" && incident.operations[i].f() != "release";
    });
    for (const CertainHold& hold : certain_holds(incident.operations, of_lock)) {
      holds.push_back({key, &incident.operations[hold.acquire],
                       hold.release ? &incident.operations[*hold.release] : nullptr});
    }
  }
  all = holds.size();
  if (all > max_drawn_holds) {
    const auto worst = std::max_element(
        incident.holdings.overlaps.begin(), incident.holdings.overlaps.end(),
        [](const Overlap& a, const Overlap& b) { return a.length() < b.length(); });
    const WorldTime middle = worst == incident.holdings.overlaps.end() ? WorldTime{} : worst->from;
    const auto distance = [&](const DrawnHold& hold) {
      return std::max(hold.from() - middle, middle - hold.from());
    };
    std::nth_element(holds.begin(), holds.begin() + max_drawn_holds, holds.end(),
                     [&](const DrawnHold& a, const DrawnHold& b) {
                       return std::pair(distance(a), a.acquire->call) <
                              std::pair(distance(b), b.acquire->call);
                     });
    holds.resize(max_drawn_holds);
  }
  std::sort(holds.begin(), holds.end(), [](const DrawnHold& a, const DrawnHold& b) {
    return std::pair(a.from(), a.acquire->call) < std::pair(b.from(), b.acquire->call);
  });
  return holds;
}

/// Some services give a process a new owner name for each acquisition.
bool have_many_names(const std::vector<DrawnHold>& holds) {
  std::set<std::string> owners;
  std::set<std::int64_t> processes;
  for (const DrawnHold& hold : holds) {
    owners.insert(owner_of(*hold.acquire));
    processes.insert(hold.acquire->process());
  }
  return owners.size() > processes.size();
}

Record record_of(const std::vector<DrawnHold>& holds, WorldTime begins) {
  Record record;
  std::map<std::string, std::int64_t> process_numbers;
  const bool by_process = have_many_names(holds);
  const auto relative = [&](WorldTime at) { return std::max(WorldTime{}, WorldTime(at - begins)); };
  for (const DrawnHold& hold : holds) {
    const std::string owner = by_process ? fmt::format("process {}", hold.acquire->process())
                                         : printable(owner_of(*hold.acquire));
    const auto next = static_cast<std::int64_t>(process_numbers.size());
    const auto [entry, is_new] = process_numbers.try_emplace(owner, next);
    if (is_new) record.processes.push_back(owner);
    Belief belief{.process = entry->second,
                  .lock = hold.key.empty() ? "the lock" : printable(hold.key),
                  .owner = owner,
                  .token = hold.acquire->token(),
                  .section = record.beliefs.size() + 1,
                  .from = relative(hold.from())};
    record.ended_at = std::max(record.ended_at, belief.from);
    if (hold.release != nullptr) {
      belief.to = std::max(belief.from, relative(hold.release->invoked->time));
      belief.end = BeliefEnd::released;
      record.ended_at = std::max(record.ended_at, belief.to);
    }
    record.beliefs.push_back(std::move(belief));
  }
  record.ended_at += std::max(Duration(1), record.ended_at.time_since_epoch() / 50);
  for (Belief& belief : record.beliefs) belief.to = std::min(belief.to, record.ended_at);
  return record;
}

/// Converts the result of the check to a Verdict with the evidence that the timeline draws.
Verdict verdict_of(const Outcome& outcome, const Judgement& judgement) {
  const Case judged{.scenario = outcome.scenario, .record = outcome.record, .claims = {}};
  Verdict verdict = find_property("belief-exclusion")->judge(judged);
  verdict.property = "belief-exclusion";
  if (verdict.status == judgement.status) return verdict;
  Verdict overall;
  overall.property = "linearizable";
  overall.status = judgement.status;
  const auto finding =
      std::find_if(judgement.findings.begin(), judgement.findings.end(),
                   [&](const KeyResult& one) { return one.status == judgement.status; });
  if (finding != judgement.findings.end()) overall.explanation = finding->explanation;
  return overall;
}

}  // namespace

std::vector<OutputFile> check_page_files(const LoggedIncident& incident, const Judgement& judgement,
                                         const std::string& summary, const std::string& command) {
  const HistoryFile& file = incident.checked.file();
  std::size_t all = 0;
  const std::vector<DrawnHold> holds = holds_to_draw(incident, all);
  reports::RecordingReport view{.names = incident.checked.names(),
                                .answer = summary.substr(0, summary.find('\n')),
                                .notes = file.notes,
                                .words = summary,
                                .command = command};
  // JavaScript numbers are exact only up to 2^53, and nanoseconds since 1970 exceed that.
  const WorldTime begins =
      !file.utc_offset_minutes || holds.empty() ? WorldTime{} : holds.front().from();
  if (file.utc_offset_minutes)
    view.begins = format_timestamp(nanos(begins), *file.utc_offset_minutes);
  if (all > holds.size()) {
    view.notes.push_back(fmt::format("the timeline shows the {} most relevant of {}",
                                     grouped(holds.size()), counted(all, "acquisition")));
  }
  view.outcome.record = record_of(holds, begins);
  view.outcome.scenario.lock = "recording";
  view.outcome.verdicts.push_back(verdict_of(view.outcome, judgement));
  return {{"timeline.html", reports::recording_page(view)},
          {"history.jsonl", write_history_jsonl(file.history)}};
}

}  // namespace lockstep
