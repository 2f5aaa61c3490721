// A result for programs: JSON, and the checks behind JUnit and SARIF.
#include <fmt/core.h>

#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/assess/margin_text.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/export/diagnosis_json.hpp"

namespace lockstep::reports {
namespace {

void write_margin(JsonWriter& json, const Finding& finding) {
  json.key("margin");
  if (!finding.margin) {
    json.null();
    return;
  }
  const FaultScale& scale = *scale_of(finding.id);
  json.object()
      .field("text", margin_text(finding))
      .field("unit", scale.percent == 0        ? "ns"
                     : scale.percent == 10'000 ? "ppm"
                                               : "ppb");
  json.field("safe", finding.margin->safe).field("relied_on", finding.relied_on);
  json.field("work_ns", finding.margin->work.count())
      .field("lease_ns", finding.margin->lease.count())
      .end();
}

void write_results(JsonWriter& json, const TestReport& report) {
  json.key("results").array();
  for (const auto& [fault, result] : report.results) {
    json.object()
        .field("fault", name_of(fault))
        .field("kind", result ? name_of(result->kind) : "pass");
    json.field("id", result ? result->id : "").end();
  }
  json.end().key("blocked_by_crash_ms");
  report.blocked_by_crash ? json.value(*report.blocked_by_crash / 1ms) : json.null();
  if (report.blocked_by_sigterm)
    json.field("blocked_by_sigterm_ms", *report.blocked_by_sigterm / 1ms);
}

void write_finding(JsonWriter& json, const Finding& finding) {
  const Diagnosis& diagnosis = finding.diagnosis;
  json.object().field("id", finding.id).field("kind", name_of(finding.kind));
  json.field("accepted", finding.accepted).field("summary", summary_of(finding));
  json.field("runs", finding.runs).field("seed", finding.seed);
  json.field("property", diagnosis.property).field("result", diagnosis.result);
  json.field("cause", diagnosis.cause).key("evidence").array();
  for (const StoryStep& step : diagnosis.evidence) {
    json.object().field("at_ns", step.at.time_since_epoch().count()).field("node", step.who);
    json.field("text", step.text).field("mark", step.mark).end();
  }
  json.end();
  write_cause_data(json, diagnosis);
  json.key("fix").object().field("text", fix_of(finding));
  json.field("verified", diagnosis.fix.verified).field("command", diagnosis.fix.command).end();
  json.field("reproduce", finding.reproduce);
  json.field("reason", finding.reason).field("saved", finding.saved);
  json.field("rejected_a_write", finding.rejected_a_write);
  json.field("complexity", finding.complexity);
  json.field("name", name_of(finding));
  if (const std::optional<RaceFacts>& race = finding.race) {
    json.key("race").object().field("requests", race->requests).field("rank", name_of(race->rank));
    json.field("position", race->position).field("accept", race->accept);
    const auto in_order = [](const std::set<std::string>& set) {
      return std::vector(set.begin(), set.end());
    };
    json.field("cause", race->cause).field("query", race->lookup);
    json.field("overlaps", in_order(race->overlaps)).field("endpoints", in_order(race->endpoints));
    json.field("data", in_order(race->data));
    json.field("effect",
               later_effect_names.at(static_cast<std::size_t>(race->consequences.effect)));
    json.field("later", race->consequences.later).field("notes", race->consequences.notes).end();
  }
  write_margin(json, finding);
  if (finding.found_after) json.field("found_after_ms", *finding.found_after / 1ms);
  if (finding.found_after_cpu) json.field("found_after_cpu_ms", *finding.found_after_cpu / 1ms);
  json.field("severity", name_of(diagnosis.severity)).end();
}

void write_coverage(JsonWriter& json, const TestReport& report) {
  const CoverageCounts counts = coverage_of(report);
  json.key("coverage").object().field("points", counts.points);
  json.field("covered_points", counts.covered_points).field("trials", counts.trials);
  json.field("made_trials", counts.made_trials).field("skipped_trials", report.skipped_trials);
  json.field("overlaps", report.overlaps).field("tested_overlaps", report.tested_overlaps);
  json.field("continued_overlaps", report.continued_overlaps);
  json.field("unchanged_overlaps", report.unchanged_overlaps)
      .field("experiments", report.experiments);
  json.field("faults", std::vector(report.faults.begin(), report.faults.end()));
  json.key("endpoints").array();
  for (const auto& [name, status] : report.endpoints) {
    json.object().field("endpoint", name);
    json.field("status", endpoint_status_names.at(static_cast<std::size_t>(status))).end();
  }
  json.end().key("failures").array();
  for (const auto& [fault, result] : report.failures) {
    json.object()
        .field("fault", fault)
        .field("kind", name_of(result.kind))
        .field("id", result.id)
        .end();
  }
  json.end().key("by_point").array();
  for (const auto& [point, coverage] : report.points) {
    json.object().field("point", point).field("trials", coverage.planned);
    json.field("made_trials", coverage.made).end();
  }
  json.end().end();
  json.field("shard", report.shard).field("shards", report.shards).field("command", report.command);
  json.field("plan", report.plan);
}

void write_saved_findings(JsonWriter& json, const TestReport& report) {
  json.key("saved_findings").array();
  for (const SavedFindingResult& one : report.saved) {
    json.object().field("path", one.path);
    json.field("result", saved_result_names.at(static_cast<std::size_t>(one.result)));
    json.field("text", one.text).end();
  }
  json.end();
}

void write_gaps(JsonWriter& json, const TestReport& report) {
  const Gap main = main_gap_of(report);
  json.field("unknown", main.text).field("remedy", main.remedy).key("gaps").array();
  for (const Gap& gap : report.gaps) {
    if (!gap.forbids_pass()) continue;
    json.object().field("id", gap_type(gap.kind).name).field("text", gap.text);
    json.field("remedy", gap.remedy).field("forbids_risk", gap.effect == GapEffect::forbids_risk);
    json.end();
  }
  json.end();
}

void write_ledger(JsonWriter& json, const TestLedger& ledger) {
  json.key("ledger").array();
  for (const auto& [key, entry] : ledger.entries()) {
    json.object().field("kind", ledger_kind_names.at(static_cast<std::size_t>(key.kind)));
    json.field("name", key.name);
    json.field("status", ledger_status_names.at(static_cast<std::size_t>(entry.status()))).end();
  }
  json.end();
}

void write_test(JsonWriter& json, const TestReport& report) {
  json.object().field("schema_version", 1).field("verb", "test");
  json.field("target", report.subject);
  write_result(json, report);
  json.field("tested", report.tested).field("not_tested", untested_parts_of(report));
  json.field("inferred", report.inferred).field("warnings", report.warnings).key("lease_ms");
  report.lease ? json.value(*report.lease / 1ms) : json.null();
  json.field("first_seed", report.seed).field("runs", report.runs);
  json.field("cut_short", report.was_cut_short).key("first_bug_ms");
  report.first_bug ? json.value(*report.first_bug / 1ms) : json.null();
  write_coverage(json, report);
  write_results(json, report);
  write_saved_findings(json, report);
  write_ledger(json, report.ledger);
  json.field("wall_ms", report.wall / 1ms).end();
}

CheckCase case_of(const Finding& finding) {
  CheckCase one{fmt::format("{}/{}", name_of(finding.kind), name_of(finding))};
  one.description = summary_of(finding);
  if (finding.kind != FindingKind::note) {
    const std::string fix = fix_of(finding);
    one.detail = fmt::format("Cause: {}\n{}Reproduce: {}", finding.diagnosis.cause,
                             fix.empty() ? "" : "Fix: " + fix + "\n", finding.reproduce);
  }
  if (is_open(finding)) {
    one.failure = one.description;
  } else {
    one.remark = finding.accepted ? "accepted risk: " + one.description : one.description;
    if (!finding.reason.empty()) one.remark += ". Reason: " + finding.reason;
    one.is_accepted = finding.accepted;
  }
  add_evidence(one, finding.diagnosis);
  return one;
}

}  // namespace

void write_result(JsonWriter& json, const TestReport& report) {
  json.field("status", name_of(status_of(report))).field("summary", summary_of(report));
  json.key("findings").array();
  for (const Finding& finding : report.findings) write_finding(json, finding);
  json.end();
  write_gaps(json, report);
}

std::string test_json(const TestReport& report) {
  JsonWriter json;
  write_test(json, report);
  return json.text() + "\n";
}

std::string tests_json(const std::vector<TestReport>& reports) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "test");
  json.field("status", name_of(status_of(reports))).key("tests").array();
  for (const TestReport& report : reports) write_test(json, report);
  json.end().end();
  return json.text() + "\n";
}

CheckSuite test_suite(const TestReport& report) {
  CheckSuite suite{"lockstep " + report.verb, std::to_string(report.seed), {}, report.warnings};
  for (const Finding& finding : report.findings) suite.cases.push_back(case_of(finding));
  if (status_of(report) != TestStatus::bug) {
    CheckCase no_bugs{"no-bugs"};
    no_bugs.description = fmt::format("the {} finished its plan and found no bug", report.verb);
    const Gap gap = main_gap_of(report);
    no_bugs.undecided = no_bugs.is_error = gap.forbids_pass();
    no_bugs.remark = gap.text;
    no_bugs.detail = gap.remedy;
    suite.cases.push_back(std::move(no_bugs));
    if (const std::vector<std::string> parts = untested_parts_of(report); !parts.empty())
      suite.warnings.push_back("not tested: " + listed(parts));
  }
  for (CheckCase& one : suite.cases) {
    if (one.file.empty()) one.file = report.file;
  }
  suite.cases.back().wall = report.wall;
  return suite;
}

}  // namespace lockstep::reports
