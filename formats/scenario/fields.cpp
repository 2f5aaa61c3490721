#include "formats/scenario/fields.hpp"

#include "core/resource_alias.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {

const std::vector<ScenarioField<Scenario>>& scenario_fields() {
  static const std::vector<ScenarioField<Scenario>> fields = {
      {"lock", "The lock to test. See `lockstep list locks`.", &Scenario::lock},
      {"workload", "What the clients do with the lock. See `lockstep list workloads`.",
       &Scenario::workload},
      {"resource",
       "The resource policy: what the protected resource checks before it accepts an access.",
       &Scenario::resource},
      {"clients", "The number of clients.", &Scenario::clients, 1, 10'000},
      {"duration",
       "The simulated time during which clients start new work and faults are injected.",
       &Scenario::duration, 1},
      {"seed", "The seed for all random choices in the run.", &Scenario::seed},
      {"step_max", "The maximum duration of one local step of a client.", &Scenario::step_max, 1},
  };
  return fields;
}

const std::vector<ScenarioField<NetworkProfile>>& network_fields() {
  static const std::vector<ScenarioField<NetworkProfile>> fields = {
      {"latency_min", "The minimum one-way latency of a message.", &NetworkProfile::latency_min},
      {"latency_max", "The maximum one-way latency of a message.", &NetworkProfile::latency_max},
      {"tail_millionths", "Messages per million that have tail latency, up to `tail_max`.",
       &NetworkProfile::tail_millionths, 0, 1'000'000},
      {"tail_max", "The maximum tail latency.", &NetworkProfile::tail_max},
      {"loss_millionths", "Segments per million that are lost. Connections retransmit them.",
       &NetworkProfile::loss_millionths, 0, 1'000'000},
      {"duplicate_millionths", "Datagrams per million that are duplicated.",
       &NetworkProfile::duplicate_millionths, 0, 1'000'000},
      {"reorder_millionths", "Datagrams per million that are delayed by up to `reorder_by`.",
       &NetworkProfile::reorder_millionths, 0, 1'000'000},
      {"reorder_by", "The maximum extra delay of a reordered datagram.",
       &NetworkProfile::reorder_by},
  };
  return fields;
}

const std::vector<ScenarioField<Fault>>& fault_fields() {
  static const std::vector<ScenarioField<Fault>> fields = {
      {"kind", "The type of fault. See `lockstep list faults`.", &Fault::kind},
      {"targets", "The affected nodes. \"self\" is the client that reached `step`.",
       &Fault::targets},
      {"lasts", "The duration of the fault. \"0s\" means until all faults end, or permanently.",
       &Fault::lasts},
      {"amount", "The size of the fault. The unit depends on `kind`.", &Fault::amount,
       std::numeric_limits<std::int64_t>::min()},
      {"detail", "The variant of the fault. The valid values depend on `kind`.", &Fault::detail},
  };
  return fields;
}

const std::vector<ScenarioField<Trigger>>& time_fields() {
  static const std::vector<ScenarioField<Trigger>> fields = {
      {"at", "When to inject the fault, measured from the start of the run.", &Trigger::at},
  };
  return fields;
}

const std::vector<ScenarioField<Trigger>>& step_fields() {
  static const std::vector<ScenarioField<Trigger>> fields = {
      {"step",
       "Inject the fault when a client reaches this protocol step. Cannot be combined with `at`.",
       &Trigger::step},
      {"client", "The client that must reach `step`. An empty string means any client.",
       &Trigger::client},
      {"occurrence", "Inject the fault the Nth time that `step` is reached.", &Trigger::occurrence,
       1, std::numeric_limits<std::uint32_t>::max()},
      {"after", "The delay between `step` and the fault.", &Trigger::after},
  };
  return fields;
}

const std::vector<ScenarioSection>& scenario_sections() {
  static const std::vector<ScenarioSection> sections = {
      {"lock_settings", "The lock's settings. See `lockstep list locks -v`."},
      {"workload_settings", "The workload's settings. See `lockstep list workloads -v`."},
      {"network", "The network's behavior when no fault is active."},
      {"faults", "The faults to inject."},
      {"about", "A description of the saved scenario. It does not affect the run."},
      {"fixed",
       "The values that differ in the scenario's fixed version. They do not affect this run."},
  };
  return sections;
}

namespace {

/// Does not compile when a member is added: then the tables above need a line for it.
[[maybe_unused]] void every_member_has_a_field(const Scenario& scenario, const Fault& fault) {
  [[maybe_unused]] const auto& [lock, lock_settings, workload, workload_settings, resource, clients,
                                duration, seed, network, step_max, faults] = scenario;
  [[maybe_unused]] const auto& [latency_min, latency_max, tail_millionths, tail_max, loss,
                                duplicate, reorder, reorder_by] = scenario.network;
  [[maybe_unused]] const auto& [kind, targets, when, lasts, amount, detail] = fault;
  [[maybe_unused]] const auto& [at, step, client, occurrence, after] = fault.when;
}

constexpr const char* length_pattern = "^[0-9]+(\\.[0-9]{1,15})?(h|m|s|ms|us|ns)$|^0$";

void describe_length(JsonWriter& out) {
  out.field("type", "string").field("pattern", length_pattern);
}

void describe_number(JsonWriter& out, std::int64_t least, std::int64_t most) {
  out.field("type", "integer");
  if (least != std::numeric_limits<std::int64_t>::min()) out.field("minimum", least);
  if (most != std::numeric_limits<std::int64_t>::max()) out.field("maximum", most);
}

/// What JSON Schema says of one kind of member.
template <class Owner>
struct Describe {
  JsonWriter& out;
  const ScenarioField<Owner>& field;

  void operator()(std::string Owner::*) const { out.field("type", "string"); }
  void operator()(std::vector<std::string> Owner::*) const {
    out.field("type", "array").key("items");
    out.object().field("type", "string").end();
  }
  void operator()(std::int64_t Owner::*) const { describe_number(out, field.least, field.most); }
  void operator()(std::uint32_t Owner::*) const { describe_number(out, field.least, field.most); }
  void operator()(std::uint64_t Owner::*) const {
    out.field("type", std::vector<std::string>{"integer", "string"});
    out.field("minimum", 0).field("pattern", "^[0-9]{1,20}$");
  }
  void operator()(Duration Owner::*) const { describe_length(out); }
  void operator()(WorldTime Owner::*) const { describe_length(out); }
  void operator()(ResourcePolicy Owner::*) const {
    out.key("enum").array();
    for (const ResourcePolicy policy : all_resource_policies) out.value(name_of(policy));
    out.end();
  }
};

template <class Owner>
void describe_all(JsonWriter& out, const std::vector<ScenarioField<Owner>>& fields) {
  for (const ScenarioField<Owner>& field : fields) {
    out.key(field.name).object().field("description", field.meaning);
    std::visit(Describe<Owner>{out, field}, field.member);
    out.end();
  }
}

void describe_settings(JsonWriter& out, const ScenarioSection& section) {
  out.key(section.name).object().field("description", section.meaning);
  out.field("type", "object").key("additionalProperties").object();
  out.field("type", std::vector<std::string>{"boolean", "integer", "string"}).end().end();
}

void describe_network(JsonWriter& out, const ScenarioSection& section) {
  out.key(section.name).object().field("description", section.meaning);
  out.field("type", "object").key("properties").object();
  describe_all(out, network_fields());
  out.end().field("additionalProperties", false).end();
}

void describe_story(JsonWriter& out, const ScenarioSection& section) {
  out.key(section.name).object().field("description", section.meaning);
  out.field("type", "object").end();
}

void describe_faults(JsonWriter& out, const ScenarioSection& section) {
  out.key(section.name).object().field("description", section.meaning);
  out.field("type", "array").key("items").object();
  out.field("type", "object").key("properties").object();
  describe_all(out, fault_fields());
  describe_all(out, time_fields());
  describe_all(out, step_fields());
  out.end();
  out.field("required", std::vector<std::string>{"kind"});
  out.field("additionalProperties", false).end().end();
}

}  // namespace

std::string scenario_schema() {
  const std::vector<ScenarioSection>& sections = scenario_sections();
  JsonWriter out;
  out.object();
  out.field("$schema", "https://json-schema.org/draft/2020-12/schema");
  out.field("title", "Scenario file");
  out.field("description",
            "All inputs of one simulation. Durations include a unit, such as \"250ms\".");
  out.field("type", "object").key("properties").object();
  out.key("schema_version").object().field("description", "The version of this file format.");
  out.field("const", scenario_schema_version).end();
  describe_all(out, scenario_fields());
  describe_settings(out, sections[0]);
  describe_settings(out, sections[1]);
  describe_network(out, sections[2]);
  describe_faults(out, sections[3]);
  describe_story(out, sections[4]);
  describe_story(out, sections[5]);
  out.end();
  out.field("required", std::vector<std::string>{"lock"});
  out.field("additionalProperties", false).end();
  return out.text() + "\n";
}

}  // namespace lockstep
