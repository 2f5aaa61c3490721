// Certain holds are drawn as what clients believed.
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
#include "reports/html/recording_page.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_holds = 2000;  // that a person finds their way among

struct DrawnHold {
  std::string key;
  const Operation* acquire;
  const Operation* release;  // null: it held to the end

  WorldTime from() const { return acquire->completed->time; }
};

/// All holds, or, of very many, those nearest to the worst moment.
std::vector<DrawnHold> holds_to_draw(const Incident& incident, std::size_t& all) {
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
  if (all > most_holds) {
    const auto worst = std::max_element(
        incident.holdings.overlaps.begin(), incident.holdings.overlaps.end(),
        [](const Overlap& a, const Overlap& b) { return a.length() < b.length(); });
    const WorldTime middle = worst == incident.holdings.overlaps.end() ? WorldTime{} : worst->from;
    const auto distance = [&](const DrawnHold& hold) {
      return std::max(hold.from() - middle, middle - hold.from());
    };
    std::nth_element(holds.begin(), holds.begin() + most_holds, holds.end(),
                     [&](const DrawnHold& a, const DrawnHold& b) {
                       return std::pair(distance(a), a.acquire->call) <
                              std::pair(distance(b), b.acquire->call);
                     });
    holds.resize(most_holds);
  }
  std::sort(holds.begin(), holds.end(), [](const DrawnHold& a, const DrawnHold& b) {
    return std::pair(a.from(), a.acquire->call) < std::pair(b.from(), b.acquire->call);
  });
  return holds;
}

/// Some services know a process by another name each time that it gets a lock.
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
  std::map<std::string, std::int64_t> people;
  const bool by_process = have_many_names(holds);
  const auto moved = [&](WorldTime at) { return std::max(WorldTime{}, WorldTime(at - begins)); };
  for (const DrawnHold& hold : holds) {
    const std::string owner = by_process ? fmt::format("process {}", hold.acquire->process())
                                         : reports::printable(owner_of(*hold.acquire));
    const auto next = static_cast<std::int64_t>(people.size());
    const auto [person, is_new] = people.try_emplace(owner, next);
    if (is_new) record.processes.push_back(owner);
    Belief belief{.process = person->second,
                  .lock = hold.key.empty() ? "the lock" : reports::printable(hold.key),
                  .owner = owner,
                  .token = hold.acquire->token(),
                  .section = record.beliefs.size() + 1,
                  .from = moved(hold.from())};
    record.ended_at = std::max(record.ended_at, belief.from);
    if (hold.release != nullptr) {
      belief.to = std::max(belief.from, moved(hold.release->invoked->time));
      belief.end = BeliefEnd::released;
      record.ended_at = std::max(record.ended_at, belief.to);
    }
    record.beliefs.push_back(std::move(belief));
  }
  record.ended_at += std::max(Duration(1), record.ended_at.time_since_epoch() / 50);
  for (Belief& belief : record.beliefs) belief.to = std::min(belief.to, record.ended_at);
  return record;
}

/// The judgement of the recording, with the evidence that the picture is made of.
Verdict verdict_of(const Outcome& outcome, const Judgement& judgement) {
  const Case judged{.scenario = outcome.scenario, .record = outcome.record, .claims = {}};
  Verdict verdict = find_property("belief-exclusion")->judge(judged);
  verdict.property = "belief-exclusion";
  if (verdict.status == judgement.status) return verdict;
  Verdict told;
  told.property = "linearizable";
  told.status = judgement.status;
  const auto finding =
      std::find_if(judgement.findings.begin(), judgement.findings.end(),
                   [&](const Finding& one) { return one.status == judgement.status; });
  if (finding != judgement.findings.end()) told.explanation = finding->explanation;
  return told;
}

}  // namespace

std::vector<OutputFile> check_files(const Incident& incident, const Judgement& judgement,
                                    const std::string& words, const std::string& command) {
  const HistoryFile& file = incident.checked.file();
  std::size_t all = 0;
  const std::vector<DrawnHold> holds = holds_to_draw(incident, all);
  reports::RecordingTold told{.names = incident.checked.names(),
                              .answer = words.substr(0, words.find('\n')),
                              .notes = file.notes,
                              .words = words,
                              .command = command};
  // A browser's numbers are exact up to 2^53, and an instant since 1970 is above that.
  const WorldTime begins = !file.east || holds.empty() ? WorldTime{} : holds.front().from();
  if (file.east) told.begins = clock_text(nanos(begins), *file.east);
  if (all > holds.size()) {
    told.notes.push_back(fmt::format("{} of {} are drawn, those nearest to the answer",
                                     reports::grouped(holds.size()),
                                     reports::counted(all, "hold")));
  }
  told.outcome.record = record_of(holds, begins);
  told.outcome.scenario.lock = "recording";
  told.outcome.verdicts.push_back(verdict_of(told.outcome, judgement));
  return {{"timeline.html", reports::recording_page(told)},
          {"history.jsonl", write_history_jsonl(file.history)}};
}

}  // namespace lockstep
