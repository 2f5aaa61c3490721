#include "cli/catalog/catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "backends/backend.hpp"
#include "backends/limits.hpp"
#include "checker/model.hpp"
#include "checker/property.hpp"
#include "cli/grammar/command.hpp"
#include "core/fault_table.hpp"
#include "core/resource_policies.hpp"
#include "engine/named_scenarios.hpp"
#include "findings/finding_kind.hpp"
#include "formats/logs/known_programs.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/matrix/columns.hpp"
#include "harness/search/strategies/strategy.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "reports/report.hpp"
#include "workloads/workload.hpp"

namespace lockstep::catalog {
namespace {

template <class Names>
std::string join_names(const Names& names, std::string_view separator) {
  return fmt::format("{}", fmt::join(names, separator));
}

template <class Row>
Entry entry_for(const Row& row, std::vector<Fact> facts = {}) {
  Entry entry{std::string(row.name), std::string(row.summary), std::move(facts)};
  if constexpr (requires { row.parameters; }) entry.parameters = row.parameters;
  return entry;
}

template <auto Table>
std::vector<Entry> entries_in() {
  std::vector<Entry> entries;
  for (const auto& row : Table()) entries.push_back(entry_for(row));
  return entries;
}

std::string product_of(const Backend& lock) {
  static constexpr std::pair<std::string_view, std::string_view> products[] = {
      {"redlock", "Redis Redlock"},
      {"k8s", "Kubernetes"},
      {"redis", "Redis"},
      {"zookeeper", "ZooKeeper"},
      {"etcd", "etcd"},
      {"consul", "Consul"},
      {"chubby", "Chubby"},
      {"raft", "Raft"},
      {"pg", "PostgreSQL"},
      {"mysql", "MySQL"},
      {"mssql", "SQL Server"},
      {"row", "SQL lock tables"},
      {"quartz", "SQL lock tables"},
      {"dynamodb", "DynamoDB"},
      {"gcs", "Object and file storage"},
      {"s3", "Object and file storage"},
      {"azure", "Object and file storage"},
      {"nfs", "Object and file storage"}};
  const std::vector<std::string> servers = server_names(lock, Settings(lock.parameters));
  const std::string_view server = servers.empty() ? std::string_view() : servers.front();
  for (const std::string_view name : {lock.name, lock.product, server}) {
    for (const auto& [prefix, product] : products) {
      if (name.substr(0, name.find('-')) == prefix) return std::string(product);
    }
  }
  return "Other";
}

std::vector<Entry> lock_entries() {
  std::vector<Entry> entries;
  for (const Backend& lock : all_backends()) {
    const Settings defaults(lock.parameters);
    entries.push_back(
        entry_for(lock, {{"claims", "Guarantees", told(claims_of(lock, defaults))},
                         {"source", "Source", std::string(lock.source)},
                         {"libraries", "Libraries", libraries_of(lock)},
                         {"servers", "Servers", join_names(server_names(lock, defaults), " ")},
                         {"steps", "Fault points", join_names(lock.steps, " ")}}));
    entries.back().product = product_of(lock);
  }
  return entries;
}

std::vector<Entry> scenario_entries() {
  std::vector<Entry> entries;
  for (const NamedScenario& saved : named_scenarios()) {
    Entry entry{saved.name, saved.about.title};
    if (saved.fixed) {
      entry.summary += " (fixed)";
    } else {
      entry.facts.push_back({"story", "Bug", saved.about.story});
      entry.facts.push_back({"violates", "Violates", join_names(saved.about.violates, " ")});
    }
    entry.facts.push_back({"fix", "Fix", saved.about.fix});
    entry.facts.push_back({"lock", "Lock", saved.scenario.lock});
    entry.facts.push_back({"source", "Source", saved.about.source});
    entry.facts.push_back({"bug", "", saved.about.bug});
    entries.push_back(std::move(entry));
  }
  return entries;
}

std::vector<Entry> kind_entries() {
  std::vector<Entry> entries;
  for (const FaultKind& fault : all_fault_kinds()) {
    std::vector<std::string_view> details = fault.details;
    std::erase(details, "");
    entries.push_back(entry_for(fault, {{"amount", "Amount", std::string(fault.amount)},
                                        {"details", "Detail", join_names(details, ", ")}}));
  }
  return entries;
}

std::vector<Entry> fault_entries() {
  const std::vector<Entry> kinds = kind_entries();
  std::vector<Entry> entries;
  for (const std::string& name : fault_names()) {
    const FaultType* const named = find_named_fault(name);
    const auto kind = std::ranges::find(kinds, name, &Entry::name);
    if (named == nullptr && kind != kinds.end()) {
      entries.push_back({name, kind->summary});
    } else {
      entries.push_back({name, std::string(find_fault_type(name)->when)});
    }
  }
  return entries;
}

std::vector<Entry> column_entries() {
  std::vector<Entry> entries;
  for (const MatrixColumn& column : matrix_columns())
    entries.push_back(entry_for(column, {{"fault", "Fault", column.fault}}));
  return entries;
}

std::vector<Entry> resource_entries() {
  std::vector<Entry> entries;
  for (const ResourcePolicy policy : all_resource_policies) {
    entries.push_back({std::string(name_of(policy)), std::string(meaning_of(policy))});
  }
  return entries;
}

std::vector<Entry> property_entries() {
  std::vector<Entry> entries;
  for (const Property& property : all_properties()) {
    entries.push_back(entry_for(property, {{"needs", "Needs", std::string(property.needs)}}));
  }
  return entries;
}

std::vector<Entry> risk_entries() {
  std::vector<Entry> entries;
  for (const FaultType& risk : fault_table)
    entries.push_back({std::string(risk.name), std::string(risk.when)});
  entries.push_back({std::string(not_serializable_risk), std::string(not_serializable_when)});
  return entries;
}

std::vector<Entry> strategy_entries() {
  std::vector<Entry> entries = entries_in<all_strategies>();
  entries.push_back(
      {"exhaustive",
       "tries every combination of up to --max-faults faults, like `lockstep exhaust`"});
  return entries;
}

std::vector<Entry> log_entries() {
  std::vector<Entry> entries;
  for (const KnownProgram& program : known_programs()) {
    Entry entry{program.name,
                "checked against: " + program.versions,
                {{"source", "Source", program.source}, {"note", "Note", program.note}}};
    for (const LinePattern& message : program.messages)
      entry.facts.push_back({"message", "Message", message.text()});
    entries.push_back(std::move(entry));
  }
  return entries;
}

}  // namespace

const std::vector<Topic>& all_topics() {
  static const std::vector<Topic> topics{
      {"locks", "lock", "Locks",
       "Built-in locks are models of published algorithms and libraries, including variants with "
       "known bugs. Test one with `lockstep test NAME`.",
       lock_entries},
      {"scenarios", "scenario", "Scenarios",
       "Each scenario reproduces a known bug. Run it with `lockstep test NAME --faults saved`. "
       "Its fixed version is NAME-fixed.",
       scenario_entries},
      {"workloads", "workload", "Workloads",
       "A workload is what clients do while they hold the lock. Choose one with `--workload`, and "
       "change its settings with `--set`.",
       entries_in<all_workloads>},
      {"faults", "fault", "Faults",
       "Choose faults with `--faults`. Those that follow `contention` have no result of their own "
       "in `lockstep test`.",
       fault_entries},
      {"kinds", "kind", "Kinds in scenario files",
       "A scenario file names a fault by its kind, which is a mechanism for any target. The keys "
       "`amount` and `detail` set its size and variant.",
       kind_entries},
      {"columns", "column", "Matrix columns",
       "Each column of `lockstep matrix` tests one condition. Choose columns with `--faults`. A "
       "fault's name selects all columns that use it.",
       column_entries},
      {"resources", "resource", "Resource policies",
       "The resource is the data that the lock protects. Its policy decides which requests it "
       "rejects. Choose one with `--resource`.",
       resource_entries},
      {"properties", "property", "Properties",
       "Lockstep checks every property that applies to a run. The lock's guarantees and the "
       "properties of the data decide the exit code, unless you name properties with `--require`.",
       property_entries},
      {"risks", "risk", "Risks",
       "A risk is a condition that a lock's design cannot tolerate. `lockstep test` fails for each "
       "risk that it finds, unless you name it with `--accept`.",
       risk_entries},
      {"models", "model", "History models",
       "A model defines which histories are correct. Choose one with `lockstep check --model`.",
       entries_in<all_models>},
      {"strategies", "strategy", "Search strategies",
       "A strategy chooses the faults for each run. Select one with `lockstep sweep --strategy`.",
       strategy_entries},
      {"reports", "report", "Report formats", "Write a report with `--export KIND=FILE`.",
       entries_in<all_reports>},
      {"clusters", "cluster", "Clusters",
       "Lockstep can run these real servers for your program. Choose one with `--service`.",
       entries_in<deployment::cluster_kinds>},
      {"logs", "log", "Log formats",
       "`lockstep check` recognizes the log messages of these programs.", log_entries},
  };
  return topics;
}

const Topic* find_topic(std::string_view name) {
  for (const Topic& topic : all_topics()) {
    if (topic.name == name || topic.singular == name) return &topic;
  }
  return nullptr;
}

std::vector<Entry> entries_of(std::string_view topic) {
  const Topic* found = find_topic(topic);
  return found == nullptr ? std::vector<Entry>() : found->entries();
}

bool Entry::matches(std::string_view word) const {
  const auto names_it = [&](const Fact& fact) {
    return (fact.key == "libraries" || fact.key == "source") && mentions(fact.text, word);
  };
  return mentions(name, word) || mentions(summary, word) || mentions(product, word) ||
         std::ranges::any_of(facts, names_it);
}

std::vector<std::vector<Entry>> group_by_product(const std::vector<Entry>& entries) {
  std::vector<std::vector<Entry>> groups;
  for (const Entry& entry : entries) {
    const auto group = std::ranges::find_if(
        groups, [&](const auto& known) { return known.front().product == entry.product; });
    (group == groups.end() ? groups.emplace_back() : *group).push_back(entry);
  }
  return groups;
}

std::string describe_setting(const Parameter& parameter) {
  std::string text(parameter.meaning);
  const auto is_mentioned = [&](std::string_view word) {
    return mentions(parameter.meaning, word);
  };
  if (!std::ranges::all_of(choices_of(parameter), is_mentioned))
    text += fmt::format(" ({})", join_names(choices_of(parameter), ", "));
  if (parameter.limits)
    text += fmt::format(" ({} to {})", to_text(parameter.limits->least),
                        to_text(parameter.limits->most));
  return text;
}

bool mentions(std::string_view text, std::string_view word) {
  const auto same = [](unsigned char a, unsigned char b) {
    return std::tolower(a) == std::tolower(b);
  };
  return std::search(text.begin(), text.end(), word.begin(), word.end(), same) != text.end();
}

}  // namespace lockstep::catalog
