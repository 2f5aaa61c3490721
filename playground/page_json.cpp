#include "playground/page_json.hpp"

#include <fmt/core.h>

#include <chrono>
#include <variant>

#include "backends/backend.hpp"
#include "core/resource_policies.hpp"
#include "formats/syntax/json_writer.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "playground/challenge.hpp"
#include "playground/drag_handles.hpp"
#include "playground/scenarios.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/moments.hpp"
#include "reports/html/picture/picture.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/text/summary.hpp"
#include "workloads/workload.hpp"

namespace lockstep::playground {
namespace {

std::int64_t in_ms(Duration length) {
  return length / std::chrono::milliseconds(1);
}

std::int64_t in_ms(WorldTime at) {
  return in_ms(at.time_since_epoch());
}

/// A visitor that writes a setting's value. Durations are written as whole milliseconds.
struct SettingWriter {
  JsonWriter& json;

  void operator()(bool flag) const { json.value(flag); }
  void operator()(std::int64_t number) const { json.value(number); }
  void operator()(Duration length) const { json.value(in_ms(length)); }
  void operator()(const std::string& text) const { json.value(text); }
};

void write_parameters(JsonWriter& json, const std::vector<Parameter>& parameters) {
  constexpr std::string_view kinds[] = {"flag", "number", "duration", "text"};
  json.key("settings").array();
  for (const Parameter& parameter : parameters) {
    json.object().field("name", parameter.name).field("meaning", parameter.meaning);
    json.field("kind", kinds[parameter.fallback.index()]).key("words").array();
    for (const std::string_view word : parameter.words) json.value(word);
    json.end().end();
  }
  json.end();
}

void write_locks(JsonWriter& json) {
  json.key("locks").array();
  for (const Backend& backend : all_backends()) {
    if (backend.guests != nullptr) continue;
    const Claims& claims = backend.claims;
    json.object().field("name", backend.name).field("summary", backend.summary);
    json.field("tokens", claims.ordered_token).field("store", claims.guarded_store);
    json.field("readers", claims.readers).field("lease", claims.expires ? backend.lease : "");
    write_parameters(json, backend.parameters);
    json.end();
  }
  json.end();
}

void write_workloads(JsonWriter& json) {
  json.key("workloads").array();
  for (const Workload& workload : all_workloads()) {
    if (workload.client == nullptr) continue;
    json.object().field("name", workload.name).field("summary", workload.summary);
    json.field("readers", workload.needs_readers);
    write_parameters(json, workload.parameters);
    json.end();
  }
  json.end();
}

void write_faults(JsonWriter& json) {
  json.key("faults").array();
  for (const FaultKind& kind : all_fault_kinds()) {
    if (kind.name == "sql-error" || kind.name == "http-error" || kind.name == "no-responders")
      continue;  // They need real programs.
    json.object().field("name", kind.name).field("summary", kind.summary);
    json.field("amount", kind.amount).end();
  }
  json.end().key("resources").array();
  for (const ResourcePolicy policy : all_resource_policies) {
    json.object().field("name", name_of(policy)).field("meaning", meaning_of(policy)).end();
  }
  json.end();
}

void write_scenarios(JsonWriter& json) {
  json.key("scenarios").array();
  for (const SavedPair& pair : saved_pairs()) {
    json.object().field("name", pair.name).field("title", pair.about.title);
    json.field("story", pair.about.story).field("cause", pair.about.cause);
    json.field("fix", pair.about.fix).end();
  }
  json.end();
}

void write_challenges(JsonWriter& json) {
  json.key("challenges").array();
  for (const Challenge& challenge : all_challenges()) {
    json.object().field("name", challenge.name).field("title", challenge.title);
    json.field("goal", challenge.goal).field("hint", challenge.hint);
    json.field("takeaway", challenge.takeaway).key("editable").array();
    for (const Challenge::EditableField& field : challenge.editable) {
      json.object().field("path", field.path).field("min", field.min).field("max", field.max);
      json.field("allowed", field.allowed).end();
    }
    json.end().end();
  }
  json.end();
}

void write_settings(JsonWriter& json, std::string_view name, const Settings& settings) {
  json.key(name).object();
  for (const Settings::Entry& entry : settings.entries()) {
    json.key(entry.name);
    std::visit(SettingWriter{json}, entry.value);
  }
  json.end();
}

void write_scenario_fields(JsonWriter& json, const Scenario& scenario) {
  json.key("scenario").object().field("lock", scenario.lock).field("workload", scenario.workload);
  json.field("resource", name_of(scenario.resource)).field("clients", scenario.clients);
  json.field("duration", in_ms(scenario.duration)).field("seed", std::to_string(scenario.seed));
  write_settings(json, "lock_settings", scenario.lock_settings);
  write_settings(json, "workload_settings", scenario.workload_settings);
  json.key("faults").array();
  for (const Fault& fault : scenario.faults) {
    json.object().field("kind", fault.kind).field("targets", fault.targets);
    json.field("lasts", in_ms(fault.lasts)).field("amount", std::to_string(fault.amount));
    json.field("step", fault.when.step).field("at", in_ms(fault.when.at)).end();
  }
  json.end().end();
}

void write_drag_handles(JsonWriter& json, const Outcome& outcome) {
  json.key("handles").array();
  for (const DragHandle& handle : drag_handles_of(outcome)) {
    json.object().field("path", handle.path).field("name", handle.name).field("text", handle.text);
    json.field("lane", handle.lane)
        .field("from", in_ms(handle.from))
        .field("to", in_ms(handle.to))
        .end();
  }
  json.end();
}

/// The summary of a full run or of a preview. In the playground, only a preview ends early.
reports::Summary summary_so_far(const Outcome& outcome) {
  reports::Summary summary = reports::summarize(outcome);
  if (outcome.gave_up.empty()) return summary;
  if (summary.undecided) {
    summary.title = "No violation yet";
    summary.text =
        fmt::format("This preview covers the first {}.", format_rounded(outcome.stats.simulated));
  }
  if (summary.severity != Severity::harm) summary.text += " Stop dragging to see the full run.";
  return summary;
}

}  // namespace

std::string choices_as_json() {
  JsonWriter json(0);
  json.object();
  write_locks(json);
  write_workloads(json);
  write_faults(json);
  write_scenarios(json);
  write_challenges(json);
  json.end();
  return json.text();
}

std::string outcome_as_json(const Outcome& outcome) {
  const reports::Summary summary = summary_so_far(outcome);
  const reports::Picture picture(outcome);
  JsonWriter json(0);
  json.object().field("digest", fmt::format("{:016x}", outcome.digest));
  json.field("severity", name_of(summary.severity)).field("title", summary.title);
  json.field("summary", summary_badge(summary) + " " + picture.named(summary.text));
  json.field("picture", picture.empty() ? "" : picture.html());
  json.key("moments").array();
  for (const reports::Moment& moment : reports::scene_of(outcome).moments) {
    json.value(in_ms(moment.from));
  }
  json.end();
  write_drag_handles(json, outcome);
  write_scenario_fields(json, outcome.scenario);
  const NodeNames names = node_names(outcome.scenario);
  json.key("nodes").array();
  for (const auto* nodes : {&names.clients, &names.servers, &names.resources}) {
    for (const std::string& node : *nodes) json.value(node);
  }
  json.end();
  json.end();
  return json.text();
}

}  // namespace lockstep::playground
