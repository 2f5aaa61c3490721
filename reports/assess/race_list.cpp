#include "reports/assess/race_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t list_indent = 5;

std::string indented_line(const std::string& text) {
  return std::string(list_indent, ' ') +
         printable(shortened(text, terminal_columns - list_indent)) + "\n";
}

std::string difference_text(const DataDifference& one) {
  if (one.expected.empty()) return fmt::format("{} also has {}", one.object, one.actual);
  if (one.actual.empty()) return fmt::format("{} lacks {}", one.object, one.expected);
  return fmt::format("{} has {} instead of {}", one.object, one.actual, one.expected);
}

/// It shows each difference that the race's entry accepts.
std::string result_of_race(const Diagnosis& diagnosis) {
  if (diagnosis.differences.empty() || diagnosis.property == "invariants")
    return indented_line(diagnosis.result);
  std::string lines;
  for (const DataDifference& one : diagnosis.differences | std::views::take(most_shown_differences))
    lines += indented_line(difference_text(one));
  return lines;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> facts_of_race(const Finding& finding) {
  if (!finding.race) return {};
  const RaceFacts& race = *finding.race;
  std::vector<std::pair<std::string, std::string>> facts{
      {"Query", race.lookup},
      {"After", fmt::to_string(fmt::join(race.consequences.notes, " "))},
      {"Also", race.overlaps.size() < 2
                   ? ""
                   : fmt::format("{} overlaps among {} have this cause.", race.overlaps.size(),
                                 listed({race.endpoints.begin(), race.endpoints.end()}))}};
  std::erase_if(facts, [](const auto& fact) { return fact.second.empty(); });
  return facts;
}

std::string race_list(const TestReport& report, const AnsiStyle& style, bool has_all_causes) {
  std::string text;
  std::size_t count = 0;
  for (const Finding& finding : report.findings) {
    if (!finding.race || !is_open(finding)) continue;
    const RaceFacts& race = *finding.race;
    text += fmt::format(
        "{:>3}. {}: {}\n", ++count, style.bold(rank_text(finding.race->rank)),
        printable(race.requests) + (race.overlaps.size() > 1
                                        ? fmt::format(", and {} more", race.overlaps.size() - 1)
                                        : ""));
    text += labelled("", sentence_case(race.consequences.later), list_indent);
    text += result_of_race(finding.diagnosis);
    if (!race.lookup.empty()) text += indented_line(race.lookup);
    // A JSON string is also one of TOML. The entry must stay whole, so that it can be copied.
    if (!finding.race->accept.empty())
      text += fmt::format("{:{}}{} = \"the reason\"\n", "", list_indent,
                          printable(json_quoted(finding.race->accept)));
  }
  if (count < 2) return "";
  const bool has_entries = report.findings.front().kind == FindingKind::risk;
  return fmt::format("{}.{}{}\n{}", style.bold(counted(count, "race")),
                     has_all_causes ? "" : " Add -v to see the cause of each.",
                     has_entries ? " To accept one, put its last line under [accept]." : "", text);
}

}  // namespace lockstep::reports
