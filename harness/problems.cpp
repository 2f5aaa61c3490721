// What can be wrong with a Scenario, said so that a person knows where and how to go on.

#include "harness/run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "backends/limits.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"
#include "core/interruptions.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"
#include "core/shared_disk.hpp"
#include "formats/text/suggest.hpp"
#include "nemesis/fault_kind.hpp"
#include "nemesis/roles.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

std::string did_you_mean(const std::string& typed, const std::vector<std::string>& known) {
  const std::string nearest = nearest_name(typed, known);
  return nearest.empty() ? std::string() : fmt::format("; did you mean \"{}\"?", nearest);
}

bool may_say(const Parameter& parameter, const SettingValue& value) {
  const auto* word = std::get_if<std::string>(&value);
  const auto& words = parameter.words;
  return word == nullptr || words.empty() ||
         std::find(words.begin(), words.end(), *word) != words.end();
}

void check_settings(std::vector<Problem>& out, const std::string& section, const Settings& settings,
                    const std::vector<Parameter>& parameters, std::string_view owner) {
  for (const Settings::Entry& entry : settings.entries()) {
    const std::string where = section + "." + entry.name;
    const auto at = std::find_if(parameters.begin(), parameters.end(),
                                 [&](const Parameter& p) { return p.name == entry.name; });
    if (at == parameters.end()) {
      out.push_back({where, fmt::format("{} has no setting \"{}\"{}", owner, entry.name,
                                        did_you_mean(entry.name, names_in(parameters)))});
      continue;
    }
    if (at->fallback.index() != entry.value.index()) {
      out.push_back({where, fmt::format("{} has the wrong type; use a value such as {}", entry.name,
                                        to_text(at->fallback))});
      continue;
    }
    const Duration* length = std::get_if<Duration>(&entry.value);
    const auto* number = std::get_if<std::int64_t>(&entry.value);
    if ((length != nullptr && *length < Duration::zero()) || (number != nullptr && *number < 0)) {
      out.push_back({where, fmt::format("{} cannot be negative", entry.name)});
    } else if (!may_say(*at, entry.value)) {
      out.push_back({where, fmt::format("{} must be one of {}, not \"{}\"", entry.name,
                                        fmt::join(at->words, ", "), to_text(entry.value))});
    } else if (const auto broken =
                   at->limits ? limit_broken_by(entry, *at->limits) : limit_broken_by(entry)) {
      out.push_back({where, *broken});
    }
  }
}

/// What to write instead of `typed`; no list of the command line shows the names of nodes.
std::string known_nodes(const std::string& typed, const NodeNames& names,
                        const std::vector<std::string>& nodes) {
  if (typed == "self") return ": self is the client that reached the fault's `step`";
  const std::string near = did_you_mean(typed, nodes);
  if (!near.empty()) return near;
  return fmt::format("; the nodes are {} to {}, {}, {}", names.clients.front(),
                     names.clients.back(), fmt::join(names.servers, ", "),
                     fmt::join(names.resources, ", "));
}

void check_amount(std::vector<Problem>& out, const std::string& where, const FaultKind& kind,
                  const Fault& fault) {
  const auto refuse = [&](std::string what) {
    out.push_back({where + ".amount", std::move(what)});
  };
  if (kind.amount.empty()) return;
  if (fault.amount == 0 && fault.kind != "sigterm" && fault.kind != "timer-race") {
    refuse(fmt::format("a {} of 0 has no effect; set its amount: {}", fault.kind, kind.amount));
  }
  constexpr std::int64_t century = std::chrono::nanoseconds(24h * 36525).count();
  const bool length = fault.kind == "clock-jump" || fault.kind == "message-delay" ||
                      fault.kind == "sigterm" || fault.kind == "slow-disk" ||
                      fault.kind == "timer-race" || hits_one_message(fault.kind);
  if (length && (fault.amount > century || fault.amount < -century)) {
    refuse("must be at most 100 years, in nanoseconds");
  }
  if (fault.kind == "clock-drift" &&
      (fault.amount <= -1'000'000'000 || fault.amount > 1'000'000'000'000)) {
    refuse("must be above -1e9 (a stopped clock) and at most 1e12 parts per billion");
  }
  const bool share =
      fault.kind == "packet-loss" || fault.kind == "duplicate" || fault.kind == "reorder";
  if (share && (fault.amount < 0 || fault.amount > 1'000'000)) {
    refuse("must be from 0 to 1000000 parts per million");
  }
  if ((fault.kind == "message-delay" || fault.kind == "slow-disk" || fault.kind == "timer-race" ||
       hits_one_message(fault.kind)) &&
      fault.amount < 0) {
    refuse("a delay cannot be negative");
  }
  if (fault.kind == "sigterm" && fault.amount < 0) refuse("a grace period cannot be negative");
}

/// The `service` of a real program: "redis", "redis:5", "none" or a command. Empty for other locks.
std::string service_of(const Scenario& scenario) {
  if (find_backend(scenario.lock)->guests == nullptr) return {};
  if (runs_deployment(scenario)) return "the real servers of the deployment";
  return service_of_worker(scenario.programs.services);
}

bool is_real_server(const std::string& service) {
  return !service.empty() && service != "none" && !names_redis_servers(service);
}

/// Checks the faults that apply to only one type of node.
void check_target_role(std::vector<Problem>& out, const std::string& where, const Fault& fault,
                       const Scenario& scenario, const NodeNames& names) {
  if (fault.targets.size() != 1) return;
  const std::string& target = fault.targets.front();
  const bool is_client = target == "self" || std::ranges::count(names.clients, target) > 0;
  const bool is_server = std::ranges::count(names.servers, target) > 0 || parse_role_target(target);
  std::string_view needed;
  if (fault.kind == "connection-reset" || fault.kind == "release-race" ||
      fault.kind == "sql-error" || fault.kind == "http-error" || fault.kind == "time-zone" ||
      fault.kind == "upgrade" || fault.kind == "no-responders" || interrupts_work(fault.kind)) {
    if (!is_client) needed = "a client";
  } else if (fault.kind == "sigterm") {
    const bool is_program = is_server && is_real_server(service_of(scenario));
    if (!is_client && !is_program) needed = "a client or a real server";
  } else if (fault.kind == "membership") {
    const std::optional<RoleTarget> role = parse_role_target(target);
    const auto has_commands = [&](const ServerGroup& group) {
      return group.can_change_members &&
             (role ? role->group == group.name : is_in_group(target, group.name));
    };
    if (std::ranges::none_of(server_groups_of(scenario), has_commands))
      needed = "a server of a cluster with the key \"membership\"";
  } else if (fault.kind == "redis-error") {
    if (!is_server || target.starts_with("sentinel-")) needed = "a Redis server";
  }
  if (needed.empty()) return;
  out.push_back({where + ".targets[0]", fmt::format("the target of {} must be {}, not \"{}\"",
                                                    fault.kind, needed, target)});
}

bool has_leaders(const Scenario& scenario) {
  return find_backend(scenario.lock)->replicated || !server_groups_of(scenario).empty();
}

/// What is wrong with a target such as "etcd:leader"; empty if nothing is.
std::string role_problem(const std::string& text, const FaultKind& kind, const Scenario& scenario,
                         const NodeNames& names) {
  const std::optional<RoleTarget> target = parse_role_target(text);
  if (!target) {
    return fmt::format("\"{}\" has no known role; the roles are {}", text,
                       fmt::join(role_names, ", "));
  }
  const auto is_member = [&](const std::string& node) { return is_in_group(node, target->group); };
  std::vector<std::string> servers = names.servers;
  for (const ServerGroup& group : server_groups_of(scenario)) {
    // A program can be a cluster too.
    if (std::ranges::count(names.clients, group.nodes.front()) == 0) continue;
    servers.insert(servers.end(), group.nodes.begin(), group.nodes.end());
  }
  if (std::ranges::none_of(servers, is_member)) {
    return fmt::format("there is no group of servers \"{}\"; the servers are {}", target->group,
                       fmt::join(servers, ", "));
  }
  if (target->needs_leader()) return has_leaders(scenario) ? "" : "these servers elect no leader";
  if (kind.targets_max > 2) return {};
  return fmt::format("{} takes single nodes, and \"{}\" may be several", kind.name, text);
}

/// A trigger that nothing can pull would leave a fault out, and the run calm.
void check_trigger(std::vector<Problem>& out, const std::string& where, const Trigger& when,
                   const std::vector<std::string>& clients, const std::vector<std::string>& steps,
                   bool has_points) {
  if (when.after < Duration::zero()) out.push_back({where + ".after", "cannot be negative"});
  if (when.at < WorldTime{}) out.push_back({where + ".at", "cannot be negative"});
  if (when.step.empty()) return;
  const bool is_known_point = has_points && is_point(when.step);
  if (!is_known_point && std::find(steps.begin(), steps.end(), when.step) == steps.end()) {
    out.push_back({where + ".step", fmt::format("clients have no step \"{}\"; the steps are {}",
                                                when.step, fmt::join(steps, ", "))});
  }
  if (!when.client.empty() &&
      std::find(clients.begin(), clients.end(), when.client) == clients.end()) {
    out.push_back({where + ".client", fmt::format("there is no client \"{}\"{}", when.client,
                                                  did_you_mean(when.client, clients))});
  }
}

void check_task(std::vector<Problem>& out, const std::string& where, const FaultKind& kind,
                const Fault& fault) {
  const bool self = fault.targets == std::vector<std::string>{"self"};
  if (self && kind.strikes_at(fault.when.step) && fault.when.after == Duration::zero()) return;
  out.push_back({where + ".step",
                 fmt::format("{} needs the target \"self\", no `after` delay, and a step at which "
                             "the lock is held or renewed, such as granted or renewing",
                             kind.name)});
}

void check_message_fault(std::vector<Problem>& out, const std::string& where, const Fault& fault) {
  if (!hits_one_message(fault.kind)) {
    out.push_back({where + ".step",
                   "only lose-message, delay-message and duplicate-message wait for a message"});
  }
  if (std::ranges::count(fault.targets, "self") > 0)
    out.push_back({where + ".targets", "name the message's sender and its receiver"});
  if (fault.when.after != Duration::zero() || !fault.when.client.empty())
    out.push_back({where + ".step", "a fault that waits for a message has no after or client"});
}

void check_fault(std::vector<Problem>& out, const std::string& where, const Fault& fault,
                 const Scenario& scenario, const NodeNames& names,
                 const std::vector<std::string>& nodes) {
  const FaultKind* kind = find_fault_kind(fault.kind);
  if (kind == nullptr) {
    out.push_back(
        {where + ".kind", fmt::format("there is no fault \"{}\"{}", fault.kind,
                                      did_you_mean(fault.kind, names_in(all_fault_kinds())))});
    return;
  }
  // The shared directory exists with any service.
  const std::string harmless = shared_disk::is_detail(fault.detail)
                                   ? harmless_to(scenario.lock, fault.kind)
                                   : harmless_to(scenario, fault.kind);
  if (!harmless.empty()) out.push_back({where + ".kind", harmless});
  if (fault.targets.size() < kind->targets_min || fault.targets.size() > kind->targets_max) {
    out.push_back({where + ".targets",
                   fmt::format("{} takes {} to {} targets, not {}", fault.kind, kind->targets_min,
                               kind->targets_max, fault.targets.size())});
  }
  for (std::size_t i = 0; i < fault.targets.size(); ++i) {
    const std::string& target = fault.targets[i];
    if (target == "self" && !fault.when.step.empty()) continue;
    if (std::find(nodes.begin(), nodes.end(), target) != nodes.end()) continue;
    if (target.find(':') != std::string::npos) {
      const std::string problem = role_problem(target, *kind, scenario, names);
      if (!problem.empty()) out.push_back({fmt::format("{}.targets[{}]", where, i), problem});
      continue;
    }
    out.push_back(
        {fmt::format("{}.targets[{}]", where, i),
         fmt::format("there is no node \"{}\"{}", target, known_nodes(target, names, nodes))});
  }
  check_target_role(out, where, fault, scenario, names);
  if (fault.kind == "redis-error" && std::ranges::count(kind->details, fault.detail) == 0) {
    out.push_back(
        {where + ".detail", fmt::format("the detail of redis-error must be one of {}, not \"{}\"",
                                        fmt::join(kind->details, ", "), fault.detail)});
  } else if (fault.when.step == message_step) {
    check_message_fault(out, where, fault);
  } else if (fault.kind != "process-pause" && !fault.detail.empty() &&
             std::ranges::count(kind->details, fault.detail) == 0) {
    out.push_back(
        {where + ".detail", fmt::format("{} has no detail \"{}\"", fault.kind, fault.detail)});
  }
  if (fault.lasts < Duration::zero()) out.push_back({where + ".lasts", "cannot be negative"});
  check_amount(out, where, *kind, fault);
  if (kind->strikes_at != nullptr) check_task(out, where, *kind, fault);
}

void check_numbers(std::vector<Problem>& out, const Scenario& scenario) {
  if (scenario.clients < 1 || scenario.clients > 10'000) {
    out.push_back({"clients", fmt::format("must be from 1 to 10000, not {}", scenario.clients)});
  }
  if (scenario.duration <= Duration::zero() || scenario.duration > 24h * 365) {
    out.push_back({"duration", "must be longer than 0 and at most a year"});
  }
  if (scenario.step_max < 1us) out.push_back({"step_max", "must be at least 1us"});
  const NetworkProfile& network = scenario.network;
  if (network.latency_min < Duration::zero()) {
    out.push_back({"network.latency_min", "cannot be negative"});
  }
  if (network.latency_max < network.latency_min) {
    out.push_back({"network.latency_max", "must be at least latency_min"});
  }
  if (network.loss_millionths >= 1'000'000) {
    out.push_back(
        {"network.loss_millionths", "must be less than 1000000, or no message would arrive"});
  }
}

}  // namespace

std::string harmless_to(const std::string& lock, std::string_view fault_kind) {
  const FaultKind* kind = find_fault_kind(fault_kind);
  if (kind != nullptr && kind->strikes_at != nullptr && find_backend(lock)->guests != nullptr) {
    return "Lockstep cannot inject a fault into a single thread of a real program";
  }
  if (kind != nullptr && kind->needs_program && find_backend(lock)->guests == nullptr) {
    return fmt::format("{} needs a real program, and {} is a built-in lock", fault_kind, lock);
  }
  if (fault_kind == "redis-error" && find_backend(lock)->guests == nullptr) {
    // Every lock on the simulated Redis has that server's parameters.
    const std::vector<Parameter>& parameters = find_backend(lock)->parameters;
    if (std::ranges::count(parameters, "maxmemory_policy", &Parameter::name) > 0) return {};
    return fmt::format("redis-error needs the simulated Redis, and {} does not use it", lock);
  }
  if (fault_kind != "force-unlock" || find_backend(lock)->end_grant != nullptr) return {};
  return fmt::format("{} does not support a release by a non-owner", lock);
}

std::string harmless_to(const Scenario& scenario, std::string_view fault_kind) {
  const std::string service = service_of(scenario);
  if (fault_kind == "redis-error" && (service == "none" || is_real_server(service))) {
    return fmt::format("redis-error needs the simulated Redis, but the service is \"{}\"", service);
  }
  if (service == "none" && fault_kind == "release-race") {
    return fmt::format("{} needs a lock server, but the service is \"none\"", fault_kind);
  }
  if (fault_kind == "upgrade" && !service.empty() && scenario.programs.previous_command.empty()) {
    return "upgrade needs the previous version's command, as in --set previous='./old-worker'";
  }
  if (fault_kind == "membership" && !service.empty() &&
      std::ranges::none_of(server_groups_of(scenario), &ServerGroup::can_change_members)) {
    return "membership needs a cluster with the key \"membership\"";
  }
  if (fault_kind == "disk-error" && names_redis_servers(service)) {
    return "disk-error needs a real server, but the service is the simulated Redis";
  }
  return harmless_to(scenario.lock, fault_kind);
}

std::vector<Problem> problems_of(const Scenario& scenario) {
  std::vector<Problem> out;
  const Backend* backend = find_backend(scenario.lock);
  if (backend == nullptr) {
    out.push_back({"lock", fmt::format("there is no lock \"{}\"{}", scenario.lock,
                                       did_you_mean(scenario.lock, names_in(all_backends())))});
  }
  const Workload* workload = find_workload(scenario.workload);
  if (workload == nullptr) {
    out.push_back(
        {"workload", fmt::format("there is no workload \"{}\"{}", scenario.workload,
                                 did_you_mean(scenario.workload, names_in(all_workloads())))});
  }
  check_numbers(out, scenario);
  if (backend == nullptr || workload == nullptr) return out;
  check_settings(out, "lock_settings", scenario.lock_settings, backend->parameters, backend->name);
  check_settings(out, "workload_settings", scenario.workload_settings, workload->parameters,
                 workload->name);
  if (scenario.resource == ResourcePolicy::same_store && !backend->claims.guarded_store) {
    out.push_back(
        {"resource", fmt::format("{} has no data store, so it cannot use the same-store resource",
                                 backend->name)});
  }
  if ((backend->guests == nullptr) != (workload->client != nullptr)) {
    out.push_back({"workload", fmt::format("{} and {} cannot be combined, because a real program "
                                           "is both the lock and the workload",
                                           backend->name, workload->name)});
  }
  if (workload->needs_readers && !backend->claims.readers) {
    out.push_back({"workload", fmt::format("{} has no read locks, but {} needs a read-write lock",
                                           backend->name, workload->name)});
  }
  if (scenario.clients < 1 || scenario.clients > 10'000) return out;
  const NodeNames names = node_names(scenario);
  std::vector<std::string> nodes = names.clients;
  nodes.insert(nodes.end(), names.servers.begin(), names.servers.end());
  nodes.insert(nodes.end(), names.resources.begin(), names.resources.end());
  // The workloads' own (workloads/session.cpp), and those of the lock's client.
  std::vector<std::string> steps = {"acquiring", "granted", "read",
                                    "checked",   "wrote",   "releasing"};
  steps.insert(steps.end(), backend->steps.begin(), backend->steps.end());
  steps.emplace_back(command_step);
  steps.emplace_back(message_step);
  if (has_leaders(scenario)) steps.emplace_back(elected_step);
  if (!server_groups_of(scenario).empty()) steps.emplace_back(ready_step);
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const std::string where = fmt::format("faults[{}]", i);
    check_fault(out, where, scenario.faults[i], scenario, names, nodes);
    check_trigger(out, where, scenario.faults[i].when, names.clients, steps,
                  backend->guests != nullptr);
  }
  return out;
}

}  // namespace lockstep
