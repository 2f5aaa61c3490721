#include "reports/assess/test_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <tuple>

#include "core/sorting.hpp"
#include "findings/fault_table.hpp"
#include "formats/wording/plain.hpp"
#include "reports/assess/margin_text.hpp"

namespace lockstep::reports {
namespace {

std::string when_of(const TestFinding& finding) {
  if (finding.race) {
    std::string text = finding.race->requests;
    return text.insert(std::min(text.find(" with "), text.size()), " overlaps");
  }
  if (finding.id == not_serializable_risk) return std::string(not_serializable_when);
  if (finding.margin && finding.margin->safe > 0 && finding.margin->lease == 0s) {
    const FaultScale& scale = *scale_of(finding.id);
    return fmt::format(fmt::runtime(scale.when), size_text(scale, finding.margin->safe));
  }
  const FaultType* const type = find_fault_type(finding.id);
  return type == nullptr ? finding.id : std::string(type->when);
}

}  // namespace

bool is_open(const TestFinding& finding) {
  return finding.kind != FindingKind::note && !finding.accepted;
}

bool lacks_margin(const TestFinding& finding) {
  return finding.margin && finding.margin->lease == 0s && finding.margin->safe < finding.relied_on;
}

std::vector<std::size_t> order_of(const std::vector<TestFinding>& findings, bool is_cluster) {
  std::vector<std::size_t> order(findings.size());
  std::iota(order.begin(), order.end(), 0);
  sort_stably_by(order, [&](std::size_t index) {
    const TestFinding& one = findings[index];
    const bool is_bug = one.kind == FindingKind::bug;
    // The first bug names the result, so it is the simplest, and of those one that damages data.
    // Whoever tests a cluster asks about its failover first.
    return std::tuple(one.kind, one.accepted, !lacks_margin(one), one.complexity,
                      is_bug ? -static_cast<int>(one.diagnosis.severity) : 0,
                      one.id != not_serializable_risk,
                      !is_cluster || one.id != name_of(FaultId::failover),
                      std::ranges::find(fault_table, one.id, &FaultType::name),
                      one.margin ? one.margin->safe : INT64_MAX,
                      one.race ? std::pair(one.race->rank, one.race->position)
                               : std::pair(RaceRank(), std::uint64_t{0}));
  });
  const bool has_bug = !order.empty() && findings[order.front()].kind == FindingKind::bug;
  // The search for races runs only if the faults show no bug, which another shard cannot know.
  const bool has_bug_of_trial = std::ranges::any_of(
      findings, [](const TestFinding& one) { return one.kind == FindingKind::bug && !one.race; });
  std::set<std::string> seen;
  std::vector<std::size_t> kept;
  for (const std::size_t index : order) {
    const TestFinding& one = findings[index];
    if ((!has_bug || one.kind == FindingKind::bug) &&
        (one.race ? !has_bug_of_trial : seen.insert(one.id).second))
      kept.push_back(index);
  }
  return kept;
}

void name_findings(std::vector<TestFinding>& findings) {
  std::map<std::string, int> counts;
  for (TestFinding& finding : findings) {
    const int number = ++counts[finding.id];
    finding.name = number == 1 ? finding.id : fmt::format("{}-{}", finding.id, number);
  }
}

const std::string& name_of(const TestFinding& finding) {
  return finding.name.empty() ? finding.id : finding.name;
}

CoverageCounts coverage_of(const TestReport& report) {
  CoverageCounts counts{.points = report.points.size()};
  for (const auto& [point, coverage] : report.points) {
    counts.covered_points += coverage.made >= coverage.planned ? 1 : 0;
    counts.trials += coverage.planned;
    counts.made_trials += coverage.made;
  }
  return counts;
}

std::string coverage_text(const TestReport& report) {
  const std::string shard =
      report.shards > 1 ? fmt::format("shard {} of {}", report.shard, report.shards) : "";
  std::vector<std::string> parts;
  if (!report.points.empty()) {
    const CoverageCounts counts = coverage_of(report);
    parts.push_back(fmt::format(
        "{} of {}, {} of fault, {} of {}{}", counts.covered_points, counted(counts.points, "point"),
        counted(report.faults.size(), "kind"), counts.made_trials,
        counted(counts.trials + report.skipped_trials, "trial"),
        report.skipped_trials == 0 ? "" : fmt::format(" ({} skipped)", report.skipped_trials)));
  }
  if (report.overlaps > 0) {
    parts.push_back(fmt::format("{} of {} of requests", grouped(report.tested_overlaps),
                                counted(report.overlaps, "overlap")));
  }
  if (!shard.empty()) parts.push_back(parts.empty() ? shard : "in " + shard);
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string effort_text(const TestReport& report) {
  return counted(report.runs, "run") +
         (report.experiments == 0 ? "" : " and " + counted(report.experiments, "experiment"));
}

Gap main_gap_of(const TestReport& report) {
  const auto gap = std::ranges::find_if(report.gaps, &Gap::forbids_pass);
  return gap == report.gaps.end() ? Gap() : *gap;
}

std::vector<std::string> further_gaps_of(const TestReport& report, bool with_remedies) {
  std::vector<std::string> texts;
  for (const Gap& gap : report.gaps) {
    if (gap.forbids_pass())
      texts.push_back(gap.text + (with_remedies && !gap.remedy.empty() ? ". " + gap.remedy : ""));
  }
  if (status_of(report) == TestStatus::unknown) texts.erase(texts.begin());
  return texts;
}

std::vector<std::string> untested_parts_of(const TestReport& report) {
  std::vector<std::string> parts;
  for (const Gap& gap : report.gaps) {
    if (!gap.forbids_pass()) parts.push_back(gap.text);
  }
  return parts;
}

TestStatus status_of(const TestReport& report) {
  std::optional<FindingKind> worst;
  if (!report.findings.empty() && is_open(report.findings.front()))
    worst = report.findings.front().kind;
  return lockstep::status_of(worst, report.gaps);
}

TestStatus status_of(const std::vector<TestReport>& reports) {
  for (const TestStatus status : {TestStatus::bug, TestStatus::risk, TestStatus::unknown}) {
    const auto has_it = [status](const TestReport& one) { return status_of(one) == status; };
    if (std::ranges::any_of(reports, has_it)) return status;
  }
  return TestStatus::pass;
}

std::string summary_of(const TestFinding& finding) {
  if (lacks_margin(finding)) {
    return fmt::format("unsafe if {}; you rely on {}", when_of(finding),
                       size_text(*scale_of(finding.id), finding.relied_on));
  }
  switch (finding.kind) {
    case FindingKind::bug: return finding.diagnosis.result;
    case FindingKind::risk: return fmt::format("unsafe if {}", when_of(finding));
    case FindingKind::note: break;
  }
  if (finding.id == "sql-timeout") {
    return "unsafe if a SQL statement times out, but the program sets no timeout";
  }
  return fmt::format(
      "two holders if {}; {}", when_of(finding),
      finding.rejected_a_write ? "the resource protected the data" : "no damage was seen");
}

std::string summary_of(const TestReport& report) {
  switch (status_of(report)) {
    case TestStatus::bug: return summary_of(report.findings.front());
    case TestStatus::risk:
      return (report.findings.front().race ? "a race was found: " : "no bug found, but ") +
             summary_of(report.findings.front());
    case TestStatus::unknown: return main_gap_of(report).text;
    case TestStatus::pass: break;
  }
  const auto accepted = std::ranges::count(report.findings, true, &TestFinding::accepted);
  const std::string part =
      report.shards > 1 ? fmt::format(" of shard {}/{}", report.shard, report.shards) : "";
  const std::string runs = effort_text(report) + part;
  if (accepted == 0 && report.has_only_saved_runs)
    return "the saved run " +
           (report.saved.empty() ? "shows no bug or risk" : report.saved.front().text);
  const auto excused = std::ranges::count_if(report.ledger.entries(), [](const auto& one) {
    return one.first.kind == LedgerKey::Kind::overlap &&
           one.second.status() == LedgerStatus::excused;
  });
  if (accepted == 0 && excused > 0) {
    return fmt::format("no bugs found in {}; {} accepted", runs,
                       counted(static_cast<std::uint64_t>(excused), "overlap"));
  }
  if (accepted == 0) return "no bugs or risks found in " + runs;
  return fmt::format("no bugs found in {}; {} accepted", runs,
                     counted(static_cast<std::uint64_t>(accepted), "risk"));
}

std::string fix_of(const TestFinding& finding) {
  const Fix& fix = finding.diagnosis.fix;
  if (!fix.text.empty() || finding.kind != FindingKind::risk) return fix.text;
  if (lacks_margin(finding)) return "Lengthen the lease, shorten the work, or rely on less.";
  return fmt::format("Lockstep knows no further fix. Prevent the cause, or add --accept {}.",
                     finding.id);
}

std::string scenario_file_of(const TestFinding& finding) {
  return fmt::format("finding.{}.toml", name_of(finding));
}

std::string log_prefix_of(const TestFinding& finding) {
  return fmt::format("finding.{}.", name_of(finding));
}

std::string timeline_file_of(const TestFinding& finding) {
  return fmt::format("finding.{}.html", name_of(finding));
}

}  // namespace lockstep::reports
