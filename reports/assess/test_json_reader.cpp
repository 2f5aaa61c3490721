// Reads test.json, also as earlier releases wrote it.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "reports/assess/test_renderers.hpp"
#include "reports/export/diagnosis_json.hpp"

namespace lockstep::reports {
namespace {

Duration milliseconds_in(const nlohmann::json& value) {
  return std::chrono::milliseconds(value.get<std::int64_t>());
}

FindingKind kind_in(const nlohmann::json& json) {
  for (const FindingKind kind : {FindingKind::bug, FindingKind::risk}) {
    if (json.at("kind").get<std::string>() == name_of(kind)) return kind;
  }
  return FindingKind::note;
}

RaceFacts race_in(const nlohmann::json& json) {
  using Names = std::set<std::string>;
  const auto* const rank = std::ranges::find(race_rank_names, json.at("rank").get<std::string>());
  const auto* const effect =
      std::ranges::find(later_effect_names, json.value("effect", "not-tried"));
  return {
      .requests = json.at("requests"),
      .rank = std::min(static_cast<RaceRank>(rank - race_rank_names.begin()), RaceRank::minor),
      .position = json.at("position"),
      .accept = json.at("accept"),
      .cause = json.value("cause", ""),
      .lookup = json.value("query", ""),
      .overlaps = json.value("overlaps", Names()),
      .endpoints = json.value("endpoints", Names()),
      .data = json.value("data", Names()),
      .consequences = {std::min(static_cast<LaterEffect>(effect - later_effect_names.begin()),
                                LaterEffect::none),
                       json.value("later", ""), json.value("notes", std::vector<std::string>())}};
}

Finding finding_in(const nlohmann::json& json) {
  Finding finding{.id = json.at("id"),
                  .kind = kind_in(json),
                  .accepted = json.at("accepted"),
                  .runs = json.at("runs"),
                  .seed = json.at("seed"),
                  .reproduce = json.at("reproduce"),
                  .reason = json.value("reason", ""),
                  .saved = json.value("saved", ""),
                  .rejected_a_write = json.value("rejected_a_write", false),
                  .complexity = json.value("complexity", std::uint64_t{0}),
                  .name = json.value("name", "")};
  if (json.contains("race")) finding.race = race_in(json["race"]);
  const nlohmann::json margin = json.value("margin", nlohmann::json());
  if (!margin.is_null() && scale_of(finding.id) != nullptr) {
    finding.margin = {margin.at("safe").get<std::int64_t>(),
                      Duration(margin.at("work_ns").get<std::int64_t>()),
                      Duration(margin.at("lease_ns").get<std::int64_t>())};
    finding.relied_on = margin.at("relied_on");
  }
  Diagnosis& diagnosis = finding.diagnosis;
  for (const Severity severity : {Severity::warning, Severity::stuck, Severity::harm}) {
    if (json.at("severity").get<std::string>() == name_of(severity)) diagnosis.severity = severity;
  }
  diagnosis.property = json.at("property");
  diagnosis.result = json.at("result");
  diagnosis.cause = json.at("cause");
  const nlohmann::json& fix = json.at("fix");
  diagnosis.fix = {fix.at("text"), fix.at("verified"), fix.at("command")};
  for (const nlohmann::json& step : json.at("evidence")) {
    diagnosis.evidence.push_back({.at = WorldTime(Duration(step.at("at_ns").get<std::int64_t>())),
                                  .who = step.at("node"),
                                  .text = step.at("text"),
                                  .mark = step.at("mark"),
                                  .importance = Importance::essential});
  }
  read_cause_data(json, diagnosis);
  return finding;
}

std::vector<Gap> gaps_in(const nlohmann::json& json) {
  std::vector<Gap> gaps;
  for (const nlohmann::json& gap : json.value("gaps", nlohmann::json::array())) {
    const auto type = std::ranges::find(gap_table, gap.at("id").get<std::string>(), &GapType::name);
    gaps.push_back({type == gap_table.end() ? GapKind::unspecified : type->kind, gap.at("text"),
                    gap.at("remedy"),
                    gap.at("forbids_risk") ? GapEffect::forbids_risk : GapEffect::forbids_pass});
  }
  if (gaps.empty() && json.at("unknown") != "")
    gaps.push_back({GapKind::unspecified, json.at("unknown"), json.at("remedy")});
  for (const nlohmann::json& part : json.at("not_tested"))
    gaps.push_back({GapKind::not_tested, part});
  return gaps;
}

/// The gaps already have the reason of each entry that was not tested.
TestLedger ledger_in(const nlohmann::json& json) {
  TestLedger ledger;
  for (const nlohmann::json& one : json.value("ledger", nlohmann::json::array())) {
    const auto* const kind =
        std::ranges::find(ledger_kind_names, one.at("kind").get<std::string>());
    const auto* const status =
        std::ranges::find(ledger_status_names, one.at("status").get<std::string>());
    if (kind == ledger_kind_names.end() || status == ledger_status_names.end()) continue;
    const LedgerKey key{static_cast<LedgerKey::Kind>(kind - ledger_kind_names.begin()),
                        one.at("name")};
    ledger.settle(key, static_cast<LedgerStatus>(status - ledger_status_names.begin()));
    if (status == ledger_status_names.begin()) ledger.obstruct(key, {GapKind::open_entry});
  }
  return ledger;
}

TestReport report_in(const nlohmann::json& json) {
  TestReport report{.subject = json.at("target"),
                    .gaps = gaps_in(json),
                    .tested = json.at("tested"),
                    .warnings = json.at("warnings"),
                    .seed = json.at("first_seed"),
                    .runs = json.at("runs"),
                    .was_cut_short = json.at("cut_short"),
                    .wall = milliseconds_in(json.at("wall_ms")),
                    .inferred = json.at("inferred"),
                    .shard = json.at("shard"),
                    .shards = json.at("shards"),
                    .command = json.at("command"),
                    .plan = json.at("plan"),
                    .faults = json.at("coverage").at("faults")};
  report.ledger = ledger_in(json);
  if (!json.at("lease_ms").is_null()) report.lease = milliseconds_in(json.at("lease_ms"));
  for (const nlohmann::json& finding : json.at("findings"))
    report.findings.push_back(finding_in(finding));
  for (const auto& [key, count] : summed_counts)
    report.*count = json.at("coverage").value(key, std::uint64_t{0});
  // Releases without "gaps" show only in their status that a gap outranks a risk.
  if (json.value("status", "") == "unknown" && status_of(report) == TestStatus::risk &&
      !report.gaps.empty())
    report.gaps.front().effect = GapEffect::forbids_risk;
  for (const nlohmann::json& one : json.at("coverage").value("failures", nlohmann::json::array())) {
    report.failures[one.at("fault")] = {kind_in(one), one.at("id")};
  }
  for (const nlohmann::json& one : json.value("results", nlohmann::json::array())) {
    const FaultType* const fault = find_fault_type(one.at("fault").get<std::string>());
    if (fault == nullptr) continue;
    report.results[fault->id] = one.at("kind") == "pass"
                                    ? std::nullopt
                                    : std::optional(FaultResult{kind_in(one), one.at("id")});
  }
  const nlohmann::json blocked = json.value("blocked_by_crash_ms", nlohmann::json());
  if (!blocked.is_null()) report.blocked_by_crash = milliseconds_in(blocked);
  if (json.contains("blocked_by_sigterm_ms"))
    report.blocked_by_sigterm = milliseconds_in(json.at("blocked_by_sigterm_ms"));
  for (const nlohmann::json& one : json.value("saved_findings", nlohmann::json::array())) {
    const auto* const result =
        std::ranges::find(saved_result_names, one.at("result").get<std::string>());
    if (result == saved_result_names.end()) continue;
    report.saved.push_back(
        {one.at("path"),
         static_cast<SavedFindingResult::Result>(result - saved_result_names.begin()),
         one.at("text")});
  }
  for (const nlohmann::json& one :
       json.at("coverage").value("endpoints", nlohmann::json::array())) {
    const auto* const status =
        std::ranges::find(endpoint_status_names, one.at("status").get<std::string>());
    if (status != endpoint_status_names.end())
      report.endpoints[one.at("endpoint")] =
          static_cast<EndpointStatus>(status - endpoint_status_names.begin());
  }
  for (const nlohmann::json& point : json.at("coverage").at("by_point")) {
    report.points[point.at("point")] = {point.at("trials"), point.at("made_trials")};
  }
  return report;
}

}  // namespace

std::optional<TestReport> read_test_json(std::string_view text) {
  try {
    TestReport report = report_in(nlohmann::json::parse(text));
    // An identifier becomes a part of a file's name.
    const bool has_plain_ids = std::ranges::all_of(report.findings, [](const Finding& one) {
      return (one.id + one.name).find_first_not_of("abcdefghijklmnopqrstuvwxyz-0123456789") ==
             std::string::npos;
    });
    if (has_plain_ids && report.shard >= 1 && report.shard <= report.shards) return report;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace lockstep::reports
