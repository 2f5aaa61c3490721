// The report "outcome_json": everything that a program needs to know about a run.
#include "reports/export/outcome_json.hpp"

#include <fmt/core.h>

#include "checker/check_result.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "formats/scenario/fields.hpp"
#include "formats/syntax/json_writer.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/export/diagnosis_json.hpp"
#include "reports/report.hpp"

namespace lockstep::reports {
namespace {

std::string hex(std::uint64_t digest) {
  return fmt::format("{:016x}", digest);
}

void write_time(JsonWriter& json, std::string_view name, WorldTime at) {
  json.key(name);
  if (at == never) {
    json.null();
  } else {
    json.value(nanos(at));
  }
}

/// Writes every key of a scenario's table, also those that have their default.
template <class Owner>
void write_fields(JsonWriter& json, const Owner& owner,
                  std::span<const std::string_view> omitted = {}) {
  scenario_file::for_each_key<Owner>([&]<class Value>(const scenario_file::Key<Owner, Value>& key) {
    const Value& value = owner.*key.member;
    if (std::ranges::count(omitted, key.name) > 0) return;
    if constexpr (std::is_same_v<Value, Duration>) {
      json.field(key.name, to_text(SettingValue(value)));
    } else if constexpr (std::is_same_v<Value, WorldTime>) {
      json.field(key.name, to_text(SettingValue(value.time_since_epoch())));
    } else if constexpr (std::is_enum_v<Value>) {
      json.field(key.name, name_of(value));
    } else if constexpr (std::is_same_v<Value, std::uint64_t>) {
      value > INT64_MAX ? json.field(key.name, std::to_string(value)) : json.field(key.name, value);
    } else {
      json.field(key.name, value);
    }
  });
}

void write_settings(JsonWriter& json, std::string_view name, const Settings& settings) {
  json.key(name).object();
  for (const Settings::Entry& entry : settings.entries()) {
    if (const auto* flag = std::get_if<bool>(&entry.value)) {
      json.field(entry.name, *flag);
    } else if (const auto* number = std::get_if<std::int64_t>(&entry.value)) {
      json.field(entry.name, *number);
    } else {
      json.field(entry.name, to_text(entry.value));
    }
  }
  json.end();
}

void write_scenario(JsonWriter& json, const Scenario& scenario) {
  json.key("scenario").object();
  json.field("schema_version", scenario_file::version);
  write_fields(json, scenario);
  write_settings(json, "lock_settings", scenario.lock_settings);
  write_settings(json, "workload_settings", scenario.workload_settings);
  json.key("network").object();
  write_fields(json, scenario.network);
  json.end();
  if (const ProgramRun& programs = scenario.programs; uses_real_programs(scenario)) {
    json.key("programs").object().field("file", programs.file).field("command", programs.command);
    json.field("directory", programs.directory).field("services", programs.services).end();
  }
  json.key("faults").array();
  for (const Fault& fault : scenario.faults) {
    json.object();
    write_fields(json, fault);
    constexpr std::string_view keys[] = {"at", "step", "client", "occurrence", "after"};
    const std::span all(keys);
    write_fields(json, fault.when, fault.when.step.empty() ? all.subspan(1) : all.subspan(0, 1));
    json.end();
  }
  json.end().end();
}

void write_verdicts(JsonWriter& json, const std::vector<Verdict>& verdicts) {
  json.key("verdicts").array();
  for (const Verdict& verdict : verdicts) {
    json.object();
    json.field("property", verdict.property);
    json.field("status", name_of(verdict.status));
    json.field("result", name_of(check_result(verdict)));
    json.field("claimed", verdict.claimed);
    json.field("explanation", verdict.explanation);
    write_time(json, "at_ns", verdict.at.value_or(never));
    if (verdict.status == Status::violated) json.field("breach", name_of(verdict.breach.kind));
    json.key("witness").array();
    for (const Evidence& evidence : verdict.witness) {
      json.object();
      write_time(json, "at_ns", evidence.at);
      json.field("who", evidence.who).field("text", evidence.text).field("op", evidence.op);
      json.end();
    }
    json.end().end();
  }
  json.end();
}

void write_program_problems(JsonWriter& json, const Outcome& outcome) {
  json.key("program_errors").array();
  for (const ProgramError& error : outcome.program_errors) {
    json.object().field("node", error.node).field("server", error.server);
    json.field("ending", error.ending).field("text", error.text);
    write_time(json, "at_ns", error.at);
    json.field("count", error.count).field("fatal", error.fatal).end();
  }
  json.end();
  json.field("program_warnings", outcome.program_warnings);
}

void write_story_steps(JsonWriter& json, std::string_view key,
                       const std::vector<StoryStep>& steps) {
  json.key(key).array();
  for (const StoryStep& step : steps) {
    json.object();
    write_time(json, "at_ns", step.at);
    json.field("kind", name_of(step.kind)).field("who", step.who).field("text", step.text);
    json.field("mark", step.mark);
    json.field("source", name_of(step.source.of)).field("index", step.source.index);
    json.end();
  }
  json.end();
}

void write_story(JsonWriter& json, const Outcome& outcome) {
  json.key("story");
  const auto story = first_violation(outcome);
  if (!story) {
    json.null();
    return;
  }
  json.object();
  json.field("property", outcome.verdicts[story->verdict].property);
  json.field("headline", story->headline).field("why", story->why);
  json.key("assumption");
  story->assumption ? json.value(name_of(*story->assumption)) : json.null();
  json.key("decisive");
  story->decisive ? json.value(*story->decisive) : json.null();
  write_story_steps(json, "steps", story->steps);
  json.end();
}

void write_diagnosis(JsonWriter& json, const Outcome& outcome) {
  json.key("diagnosis");
  const auto diagnosis = diagnose(outcome);
  if (!diagnosis) {
    json.null();
    return;
  }
  json.object().field("property", diagnosis->property).field("title", diagnosis->title);
  json.field("result", diagnosis->result).field("cause", diagnosis->cause);
  json.key("assumption");
  diagnosis->assumption ? json.value(name_of(*diagnosis->assumption)) : json.null();
  json.key("faults").array();
  for (const std::size_t fault : diagnosis->faults) json.value(fault);
  json.end().field("needs_no_fault", diagnosis->needs_no_fault);
  write_story_steps(json, "evidence", diagnosis->evidence);
  write_cause_data(json, *diagnosis);
  const Fix& fix = diagnosis->fix;
  json.key("fix").object().field("text", fix.text).field("verified", fix.verified);
  json.field("command", fix.command).end().end();
}

void write_stats(JsonWriter& json, const Stats& stats, std::optional<Duration> wall) {
  const auto thousandths = [](Duration length) {
    const std::int64_t micros = length.count() / 1000;
    return fmt::format("{}.{:03}", micros / 1000, micros % 1000);
  };
  json.key("stats").object();
  json.field("events", stats.events).field("messages", stats.messages);
  json.key("simulated_ms").raw(thousandths(stats.simulated));
  json.key("wall_ms");
  if (wall) {
    json.raw(thousandths(*wall));
  } else {
    json.null();
  }
  json.field("holds", stats.holds).field("faults_in_hold", stats.faults_in_hold);
  json.field("long_holds", stats.long_holds).field("takeovers", stats.takeovers);
  json.field("shared_holds", stats.shared_holds).field("uncontended", stats.uncontended);
  json.end();
}

void write_beliefs(JsonWriter& json, const Record& record) {
  json.key("beliefs").array();
  for (const Belief& belief : record.beliefs) {
    json.object();
    json.field("process", belief.process).field("client", client_name(record, belief.process));
    json.field("lock", belief.lock).field("owner", belief.owner).field("token", belief.token);
    json.field("section", belief.section).field("op", belief.op);
    write_time(json, "from_ns", belief.from);
    write_time(json, "to_ns", belief.to);
    json.field("end", name_of(belief.end));
    json.end();
  }
  json.end();
}

void write_service(JsonWriter& json, const Record& record) {
  json.key("service").array();
  for (const ServiceEvent& event : record.service) {
    json.object();
    write_time(json, "at_ns", event.at);
    json.field("server", event.server).field("lock", event.lock);
    json.field("change", name_of(event.change)).field("owner", event.owner);
    json.field("holder", event.holder).field("by", event.by);
    json.end();
  }
  json.end();
}

void write_resource(JsonWriter& json, const Record& record) {
  json.key("resource").array();
  for (const ResourceEvent& event : record.resource) {
    const ResourceAccess& access = event.access;
    json.object();
    write_time(json, "at_ns", event.at);
    json.field("process", event.process).field("resource", access.resource);
    json.field("section", access.section).field("token", access.token);
    json.field("write", access.write).field("accepted", access.accepted);
    json.field("value", access.value).field("version", access.version);
    json.field("based_on", access.based_on).field("refusal", access.refusal);
    json.end();
  }
  json.end();
}

void write_faults(JsonWriter& json, const Record& record) {
  json.key("faults").array();
  for (const FaultSpan& fault : record.faults) {
    json.object();
    json.field("fault", static_cast<std::uint64_t>(fault.fault)).field("kind", fault.kind);
    json.field("targets", fault.targets).field("text", fault.text);
    write_time(json, "from_ns", fault.from);
    write_time(json, "to_ns", fault.to);
    json.end();
  }
  json.end();
  json.key("nodes").array();
  for (const NodeSpan& span : record.nodes) {
    json.object();
    json.field("node", span.node).field("state", span.state);
    write_time(json, "from_ns", span.from);
    json.end();
  }
  json.end();
}

void write_cluster(JsonWriter& json, const Record& record) {
  if (record.cluster.groups.empty()) return;
  json.key("cluster").object();
  write_time(json, "ready_at_ns", record.cluster.ready_at);
  json.key("leaders").array();
  for (const LedSpan& span : record.leaders) {
    json.object().field("server", span.server).field("term", span.term);
    write_time(json, "from_ns", span.from);
    write_time(json, "to_ns", span.to);
    json.end();
  }
  json.end().key("lines").array();
  for (const ServerLine& line : record.cluster.lines) {
    json.object().field("server", line.server).field("text", line.text);
    write_time(json, "at_ns", line.at);
    json.end();
  }
  json.end().end();
}

void write_record(JsonWriter& json, const Record& record) {
  json.key("record").object();
  json.field("processes", record.processes);
  write_time(json, "healed_at_ns", record.healed_at);
  write_time(json, "ended_at_ns", record.ended_at);
  write_beliefs(json, record);
  write_service(json, record);
  write_resource(json, record);
  write_faults(json, record);
  write_cluster(json, record);
  json.end();
}

}  // namespace

std::string outcome_json(const Outcome& outcome, const TestReport& result,
                         std::optional<Duration> wall) {
  JsonWriter json;
  json.object();
  json.field("schema_version", outcome_schema_version);
  write_result(json, result);
  write_verdicts(json, outcome.verdicts);
  write_diagnosis(json, outcome);
  write_story(json, outcome);
  json.field("failure", outcome.failure).field("gave_up", outcome.gave_up);
  json.field("diverged", outcome.diverged);
  write_program_problems(json, outcome);
  json.field("digest", hex(outcome.digest));
  write_stats(json, outcome.stats, wall);
  write_scenario(json, outcome.scenario);
  write_record(json, outcome.record);
  json.key("checkpoints").array();
  for (const Checkpoint& checkpoint : outcome.checkpoints) {
    json.object();
    json.field("events", checkpoint.events).field("digest", hex(checkpoint.digest));
    json.end();
  }
  json.end().end();
  return json.text() + "\n";
}

Report outcome_json() {
  return {.name = "outcome_json",
          .summary = "the results, diagnosis, scenario and events as JSON",
          .file_name = "outcome.json",
          .write_result = [](const Outcome& outcome, const TestReport& result) {
            return outcome_json(outcome, result, std::nullopt);
          }};
}

}  // namespace lockstep::reports
