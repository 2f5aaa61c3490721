#include "engine/test/message_coverage.hpp"

#include <fmt/format.h>

#include <map>

#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

std::string faults_of_kind(const assess::MessageFaults& faults) {
  std::vector<std::string> words;
  if (faults.was_lost) words.emplace_back(faults.is_streamed ? "lost in a reset" : "lost");
  if (faults.was_duplicated) words.emplace_back("duplicated");
  if (faults.was_delayed) words.emplace_back("delayed");
  return words.empty() ? "never hit by a fault" : listed(words);
}

std::string kinds_of_messages(const assess::TestEvidence& evidence) {
  std::map<std::string, std::vector<std::string>> kinds_by_faults;
  for (const auto& [kind, faults] : evidence.messages)
    kinds_by_faults[faults_of_kind(faults)].push_back('"' + kind + '"');
  std::vector<std::string> clauses;
  clauses.reserve(kinds_by_faults.size());
  for (auto& [faults, kinds] : kinds_by_faults) {
    constexpr std::size_t most_named_kinds = 16;
    if (const std::size_t count = kinds.size(); count > most_named_kinds + 1) {
      kinds.resize(most_named_kinds);
      kinds.push_back(counted(count - most_named_kinds, "other kind"));
    }
    clauses.push_back(
        fmt::format("{} {} {}", listed(kinds), kinds.size() == 1 ? "was" : "were", faults));
  }
  return fmt::to_string(fmt::join(clauses, "; "));
}

std::string novelty_of_storms(const assess::SearchNovelty& storms) {
  if (storms.runs == 0) return "";
  const std::uint64_t quiet = storms.runs - storms.last_new_run;
  // A few runs in a row can miss a rare order of messages by chance.
  if (quiet * 4 < storms.runs || quiet < 4) {
    return fmt::format("{}; new behavior was still appearing, so add --runs to search longer",
                       counted(storms.runs, "run"));
  }
  return fmt::format("{}; the last {} showed no new behavior", counted(storms.runs, "run"), quiet);
}

}  // namespace

std::vector<Fact> message_facts(const assess::TestEvidence& evidence, const assess::Plan& plan) {
  return {{"Messages", kinds_of_messages(evidence)}, {"Storms", novelty_of_storms(plan.storms())}};
}

}  // namespace lockstep
