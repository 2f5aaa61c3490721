// The sentences and file names that the renderings of a test share.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/fault_table.hpp"
#include "formats/wording/plain.hpp"
#include "reports/assess/margin_text.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep::reports {
namespace {

std::string when_of(const Finding& finding) {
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

std::string coverage_text(const TestReport& report) {
  const std::string shard =
      report.shards > 1 ? fmt::format("shard {} of {}", report.shard, report.shards) : "";
  std::vector<std::string> parts;
  const CoverageCounts counts = coverage_of(report);
  // A bug ends the test, so the trials that were left say nothing about it.
  const bool was_ended_by_bug =
      status_of(report) == TestStatus::bug && counts.made_trials < counts.trials;
  if (!report.points.empty() && !was_ended_by_bug) {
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
  if (report.continued_overlaps > 0)
    parts.push_back(fmt::format("{} of them in an earlier test of the same files",
                                grouped(report.continued_overlaps)));
  if (report.unchanged_overlaps > 0)
    parts.push_back(
        fmt::format("{} of them in a test of earlier code, with the same statements and results",
                    grouped(report.unchanged_overlaps)));
  if (!shard.empty()) parts.push_back(parts.empty() ? shard : "in " + shard);
  return fmt::to_string(fmt::join(parts, ", "));
}

std::vector<std::string> endpoint_lines(const Endpoints& endpoints, bool is_full) {
  constexpr std::array<std::string_view, endpoint_status_names.size()> texts{
      "raced",
      "not raced in this test",
      "not raced, as they only read",
      "not raced, as they reset the data",
      "skipped",
      "with another result than in the recording",
      "without a request that succeeded",
      "in the OpenAPI file, but never reached"};
  constexpr std::size_t most_names = 6;
  std::map<EndpointStatus, std::vector<std::string>> by_status;
  for (const auto& [name, status] : endpoints) by_status[status].push_back(name);
  std::vector<std::string> lines;
  for (auto& [status, names] : by_status) {
    const std::size_t count = names.size();
    std::ranges::stable_partition(
        names, [](const std::string& name) { return !name.starts_with("GET "); });
    if (!is_full && count > most_names + 1) {
      names.resize(most_names);
      names.push_back(fmt::format("and {} more, which -v shows", count - most_names));
    }
    lines.push_back(fmt::format("{} {}: {}", count, texts.at(static_cast<std::size_t>(status)),
                                fmt::join(names, ", ")));
  }
  return lines;
}

std::string effort_text(const TestReport& report) {
  if (report.verb == "check") return counted(report.operations, "operation");
  return counted(report.runs, "run") +
         (report.experiments == 0 ? "" : " and " + counted(report.experiments, "experiment"));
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

std::string summary_of(const Finding& finding) {
  if (lacks_margin(finding)) {
    return fmt::format("unsafe if {}; you rely on {}", when_of(finding),
                       size_text(*scale_of(finding.id), finding.relied_on));
  }
  switch (finding.kind) {
    case FindingKind::bug: return finding.diagnosis.result;
    case FindingKind::risk:
      if (finding.race && !finding.race->consequences.later.empty())
        return fmt::format("{} if {}", finding.race->consequences.later, when_of(finding));
      return fmt::format("unsafe if {}", when_of(finding));
    case FindingKind::note: break;
  }
  if (finding.id == "sql-timeout") {
    return "unsafe if a SQL statement times out, but the program sets no timeout";
  }
  return fmt::format(
      "two holders if {}; {}", when_of(finding),
      finding.rejected_a_write ? "the resource protected the data" : "no damage was seen");
}

namespace {

std::string result_of_test(const TestReport& report) {
  switch (status_of(report)) {
    case TestStatus::bug: return summary_of(report.findings.front());
    case TestStatus::risk:
      // Only a test has searched for bugs, and has measured the condition of the risk.
      if (report.verb != "test") return report.findings.front().diagnosis.result;
      return (report.findings.front().race ? "a race was found: " : "no bug found, but ") +
             summary_of(report.findings.front());
    case TestStatus::unknown: return main_gap_of(report).text;
    case TestStatus::pass: break;
  }
  const auto accepted = std::ranges::count(report.findings, true, &Finding::accepted);
  const std::string part =
      report.shards > 1 ? fmt::format(" of shard {}/{}", report.shard, report.shards) : "";
  const std::string runs = effort_text(report) + part;
  if (!report.required.empty()) return listed(report.required) + " passed in " + runs;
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

}  // namespace

std::string summary_of(const TestReport& report) {
  return result_of_test(report) + (report.unchanged_overlaps > 0 ? " (incremental)" : "");
}

std::string fix_of(const Finding& finding) {
  const Fix& fix = finding.diagnosis.fix;
  if (!fix.text.empty() || finding.kind != FindingKind::risk) return fix.text;
  if (lacks_margin(finding)) return "Lengthen the lease, shorten the work, or rely on less.";
  return fmt::format("Lockstep knows no further fix. Prevent the cause, or add --accept {}.",
                     finding.id);
}

std::string scenario_file_of(const Finding& finding) {
  return fmt::format("finding.{}.toml", name_of(finding));
}

std::string log_prefix_of(const Finding& finding) {
  return fmt::format("finding.{}.", name_of(finding));
}

std::string timeline_file_of(const Finding& finding) {
  return fmt::format("finding.{}.html", name_of(finding));
}

}  // namespace lockstep::reports
