#include "programs/deployment/deployment_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/usage/checked_objects.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"
#include "core/sqlite_event.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/output_line.hpp"
#include "programs/deployment/inferred_holds.hpp"
#include "programs/deployment/logged_holds.hpp"
#include "programs/deployment/services/group_images.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/services/unused_database.hpp"
#include "programs/deployment/statement_view.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/entered_mask.hpp"

namespace lockstep::deployment {
namespace {

/// Real replicas never start at the same instant, and some races need them not to.
constexpr Duration longest_start_offset = 1s;
constexpr int failures_of_a_broken_start = 2;
/// Replicas that migrate their database when they start may fail each other once or twice.
constexpr int failures_of_a_start_with_work = 3;

/// Whether the application has changed what the invariants read, or may have done so unseen.
bool changed_checked_data(const EventLog& log, WorldTime since) {
  const std::set<std::string> objects = checked_objects(log);
  return std::ranges::any_of(log.events, [&](const Event& event) {
    if (event.sent < since || !log.is_from_application(event)) return false;
    if (!event.connection) return is_sqlite(event) && event.action == Event::Action::write;
    return event.protocol == Protocol::unknown ||
           std::ranges::any_of(event.accesses, [&](const DataAccess& access) {
             return access.writes() && (objects.empty() || objects.contains(access.object));
           });
  });
}

/// A cluster is checked by its log and by its clients' reports, whatever its protocol is.
std::set<std::string> unreadable_services_in(const EventLog& log, const Deployment& deployment) {
  std::set<std::string> names;
  for (const ObservedConnection& one : log.connections) {
    if (one.is_readable || one.origin != ObservedConnection::Origin::application) continue;
    const auto service =
        std::ranges::find(deployment.services, group_of_node(one.server), &NodeGroup::name);
    if (service != deployment.services.end() && !service->cluster) names.insert(service->name);
  }
  return names;
}

/// Whether the node's requests must now wait, because of a partition or of one slow reply.
bool cuts_off(const FaultSpan& span, const Scenario& scenario, const std::string& node,
              WorldTime now) {
  if (span.kind == FaultKindId::partition) return span.to == never && span.targets.front() == node;
  if (span.kind != FaultKindId::message_delay || span.targets.size() != 2 ||
      span.targets.back() != node)
    return false;
  // A message is delayed by at least half of the amount.
  return span.fault < scenario.faults.size() &&
         now < span.from + Duration(scenario.faults[span.fault].amount) / 2;
}

}  // namespace

DeploymentCluster::Parts::Parts(const Deployment& loaded, Nodes& members, programs::Run& run,
                                const Record& record, const EventLog& events,
                                const HttpStubs& stubs)
    : deployment(loaded),
      nodes(members),
      tools(run),
      load(loaded, nodes, run, tools),
      checker(loaded, tools, load, events, stubs),
      invariants(loaded, checker, load, events),
      leaders(record),
      servers(record),
      membership(nodes, tools, record) {}

void DeploymentCluster::introduce_services() {
  Launcher::introduce_services();
  if (!is_loaded()) return;
  parts_ = std::make_unique<Parts>(deployment(), nodes(), programs(), host().record,
                                   recorder().log(), stubs());
  for (const Place& place : host().clients) nodes().add(place.name, place.node, programs());
  const ProgramRun& steering = host().scenario.programs;
  const workers::EnteredMask* const mask = deployment().entered_mask.get();
  for (const std::string& key : steering.plain_keys)
    lock_watch().plain_keys.insert(mask != nullptr ? mask->unmasked(key) : key);
  if (steering.ensures_rivals && host().record.cluster.groups.empty()) {
    parts_->load.is_cut_off = [this](const sim::Node& node) {
      return std::ranges::any_of(host().record.faults, [&](const FaultSpan& fault) {
        return cuts_off(fault, host().scenario, node.name(), now());
      });
    };
  }
  if (steering.preempts) {
    programs().preempts = [this](const Env& env) { return active_.contains(env.id()); };
  }
  watch_wire();
  if (host().record.cluster.groups.empty()) return;
  programs().on_message = [this](NodeId from, NodeId to) {
    const auto flood = parts_->servers.on_message(world().node(from), world().node(to));
    if (flood) give_up(*flood);
    if (parts_->servers.is_hopeless()) world().stop();
  };
}

bool DeploymentCluster::on_point(Env& client, const std::string& point) {
  const bool has_fault = WorkerCluster::on_point(client, point);
  return (parts_->conductor && parts_->conductor->on_point(world().node(client.id()), point)) ||
         has_fault;
}

bool DeploymentCluster::has_rounds() const {
  const TrafficPattern traffic = host().scenario.programs.traffic;
  return traffic == TrafficPattern::rounds || traffic == TrafficPattern::serial;
}

bool DeploymentCluster::is_in_test() const {
  return host().scenario.programs.checks_all_waiters;
}

void DeploymentCluster::watch_wire() {
  recorder().on_request = [this](const Event& event, Env& client) {
    lock_watch().on_request(event, client);
  };
  recorder().on_answer = [this](const Event& event, Env& client) {
    lock_watch().on_answer(event, client);
  };
  starvation().uses_inferred_locks = parts_->deployment.infers_holds;
  lock_watch().on_release = [this](sim::Node& client) { starvation().on_idle(client); };
  lock_watch().on_step = [this](Env& client, std::string_view step) {
    active_.insert(client.id());
    note_activity(client.id());
    const bool is_about_lock = step == "acquiring" || step == "granted" || step == "releasing";
    if (is_about_lock && (has_protocol_holds() || !parts_->deployment.infers_holds)) return;
    host().reached(client, step);
  };
}

events::NodeRole DeploymentCluster::role_of(NodeId node) const {
  events::NodeRole role = WorkerCluster::role_of(node);
  const Nodes::Member* const member = parts_ ? parts_->nodes.find(node) : nullptr;
  if (member != nullptr && member->group->cluster) role.cluster = member->group->name;
  return role;
}

bool DeploymentCluster::is_own_server(NodeId node) const {
  const Nodes::Member* const member = parts_ ? parts_->nodes.find(node) : nullptr;
  return member != nullptr && member->group->cluster && member->group->kind == nullptr;
}

void DeploymentCluster::give_up(const std::string& why) {
  programs().give_up(why);
  world().stop();
}

Task<void> DeploymentCluster::wait_for_turn(Env& env) {
  co_await env.sleep_for(1us);  // Now all nodes exist.
  if (!std::exchange(has_own_nodes_, true)) world().call_at(now(), [this] { start_own_nodes(); });
  if (launched_.contains(env.id())) co_return;
  while (!parts_->nodes.may_start(world().node(env.id()))) co_await env.sleep_for(10ms);
  const Nodes::Member& member = *parts_->nodes.find(env.id());
  if (member.group->cluster) {
    co_await env.sleep_for(cluster_start_offset(env.random()));
  } else if (!member.is_service) {
    while (!host().record.cluster.groups.empty() && !is_cluster_ready_)
      co_await env.sleep_for(10ms);
    co_await env.sleep_for(env.random().scale_between(1ms, longest_start_offset));
  }
  launched_.insert(env.id());
}

void DeploymentCluster::start_own_nodes() {
  if (is_directed(host().scenario)) add_conductor();
  const ProgramRun& steering = host().scenario.programs;
  const Result<void> configured = parts_->load.configure(steering);
  if (!configured) return give_up(configured.error().text);
  parts_->load.start(world(), start_date().value_or(0s), steering.traffic, steering.ensures_rivals);
  if (std::ranges::count(host().scenario.faults, name_of(FaultKindId::membership), &Fault::kind) >
      0) {
    world().add(
        "operator", [this](Env& env) { return parts_->membership.run(env); },
        start_date().value_or(0s));
  }
  if (host().is_live) return;
  const std::vector<Invariant>& invariants = parts_->deployment.invariants;
  // No group has a capital letter in its name.
  const std::string name = parts_->deployment.find("monitor") == nullptr ? "monitor" : "Monitor";
  for (std::size_t i = 0; i < invariants.size(); ++i) {
    if (invariants[i].every == 0s) continue;
    const auto monitor = [this, i](Env& env) {
      return parts_->invariants.check_periodically(
          env, i, [this] { return !active_.empty() || parts_->load.has_begun(); });
    };
    world().add(fmt::format("{}-{}", name, i + 1), monitor, start_date().value_or(0s));
  }
  if (!invariants.empty() && has_rounds()) {
    world().add(
        name + "-0", [this](Env& env) { return check_from_start(env); }, start_date().value_or(0s));
  }
}

/// Programs without a load begin their work by themselves, so the first check does not wait for
/// them.
Task<void> DeploymentCluster::check_from_start(Env& env) {
  const bool has_load = !parts_->deployment.loads.empty();
  while (is_starting(true) || (has_load && !parts_->load.has_begun())) co_await env.sleep_for(1ms);
  co_await parts_->invariants.check_between_rounds(env);
}

Task<bool> DeploymentCluster::play(Env& client, std::int64_t process) {
  const bool restarts = co_await Launcher::play(client, process);
  if (parts_) parts_->leaders.on_exit(world().node(client.id()));
  co_return restarts&& undecided().empty();
}

void DeploymentCluster::handle_line(const programs::Line& line) {
  parts_->tools.on_line(line);
  Launcher::handle_line(line);
  const Nodes::Member* const member = parts_->nodes.find(line.env.id());
  if (member != nullptr && member->group->cluster) handle_server_line(line, *member->group);
}

std::vector<protocols::ProtocolMessage> DeploymentCluster::translate(const programs::Line& line) {
  return messages_in_log_line(parts_->deployment, line.text);
}

std::int64_t DeploymentCluster::permits_of(const std::string& lock) const {
  const std::int64_t given = WorkerCluster::permits_of(lock);
  return given > 0 ? given : configured_permits(parts_->deployment, lock);
}

/// A program that fails again before anything has happened would only fill the run with restarts.
void DeploymentCluster::note_failure(const Env& env, const programs::ExitStatus& ending) {
  const Nodes::Member& member = *parts_->nodes.find(env.id());
  if (!member.is_service && member.group->cluster) return note_failure_of_member(env, ending);
  const bool has_worked =
      member.is_service ? member.was_ready : active_.contains(env.id()) || has_protocol_holds();
  const bool never_served =
      member.group->ready.port != 0 && !member.was_ready && !parts_->deployment.loads.empty();
  const int most_failures = has_worked ? failures_of_a_start_with_work : failures_of_a_broken_start;
  const bool is_hopeless = (!has_worked || never_served) && host().record.faults.empty() &&
                           (member.is_service || ++failed_starts_[env.id()] >= most_failures);
  const std::string output = last_output_of(env.id());
  const bool lacks_dependency = !has_worked && protocols::reports_missing_dependency(output);
  if (!is_hopeless && !lacks_dependency) return WorkerCluster::note_failure(env, ending);
  give_up(fmt::format("{} cannot start: it {}{}", member.group->name, ending.describe(),
                      output.empty() ? "" : ": " + output));
}

void DeploymentCluster::complete_record(Record& record, EventLog& event_log) {
  ApplicationLog& log = record.application;
  log.is_deployment = true;
  if (!parts_) return;
  log.requests = parts_->load.requests();
  log.invariants = parts_->invariants.results();
  event_log.invariants = parts_->invariants.evidence();
  event_log.loads = parts_->load.evidence(event_log);
  event_log.files_of_warm_up = parts_->load.files_of_warm_up();
  event_log.units = std::make_shared<UnitLog>(
      parts_->conductor ? parts_->conductor->complete(event_log, {}) : UnitLog());
  for (const LoadGenerator::Origin& origin : parts_->load.origins())
    event_log.units->requests.push_back(origin.unit);
  load_changed_data_ =
      !log.requests.empty() && changed_checked_data(event_log, log.requests.front().sent);
  const std::string page = parts_->load.redirected_page();
  if (!page.empty() && !load_changed_data_) {
    useless_redirect_ = fmt::format(
        "every request was redirected, for example to {}, and none wrote the data that is checked. "
        "If that is a login page, log in with the load's `setup`",
        page);
  }
  has_sql_connection_ =
      std::ranges::any_of(event_log.connections, [](const ObservedConnection& one) {
        return one.origin == ObservedConnection::Origin::application &&
               (is_sql(one.protocol) || !one.is_readable);
      });
  unreadable_services_ = unreadable_services_in(event_log, parts_->deployment);
  const bool has_reported_holds = !record.beliefs.empty();
  const bool tracks = has_reported_holds || parts_->deployment.infers_holds;
  locks::InferredLocks inferred;
  if (tracks) inferred = locks::track_grants(event_log, record, now(), lock_watch().plain_keys);
  event_log.grants = inferred.grants;
  add_statements(inferred, event_log, log);
  if (stuck_.empty()) stuck_ = lock_watch().stuck_attempts(event_log, record.healed_at, now());
  const auto is_plain = [&](const std::string& key) {
    return !tracks || inferred.plain_keys.contains(without_ids(key));
  };
  std::erase_if(stuck_, [&](const locks::LockAttempt& one) { return is_plain(one.lock); });
  if (!has_reported_holds && record.starvation && is_plain(record.starvation->lock))
    record.starvation.reset();
  if (tracks) add_holds(stuck_, event_log, record);
  note_stalled_load(event_log, record.healed_at);
  if (record.faults.empty()) note_leaked_lock(event_log);
  log.recovery = recovery_;
  if (!has_reported_holds) inferred_ = std::move(inferred);
  parts_->leaders.complete(record);
  parts_->servers.complete(record.cluster);
  record.cluster.log_patterns = parts_->log_patterns.all();
  grant_warning_ = parts_->grants.complete(record);
}

Guests::Problems DeploymentCluster::problems() const {
  Problems problems = Launcher::problems();
  if (!parts_) return problems;
  std::ranges::copy(parts_->deployment.warnings, std::back_inserter(problems.warnings));
  const std::vector<LoadRequest>& requests = parts_->load.requests();
  // A fault may hit the only request that can succeed, such as the booking of the last seat. A test
  // learns from its runs without faults whether the load works.
  const bool may_all_fail =
      !host().record.faults.empty() && (parts_->conductor || (is_in_test() && load_changed_data_));
  const bool none_succeeded =
      !requests.empty() && !may_all_fail &&
      std::ranges::count(requests, RequestResult::succeeded, &LoadRequest::result) == 0;
  const bool runs_tests = std::ranges::any_of(parts_->deployment.loads, [](const Load& load) {
    return load.source && !load.command.empty();
  });
  if (none_succeeded && !runs_tests && recovery_.broken_replica.empty()) {
    const LoadRequest& first = requests.front();
    problems.distrust =
        fmt::format("no request of the load succeeded: {} got \"{}\"", first.text, first.reply);
  }
  const NodeGroup* const database = sql_service_of(parts_->deployment);
  if (database != nullptr && !requests.empty() && !runs_tests && !parts_->conductor &&
      host().record.faults.empty() && !has_sql_connection_) {
    problems.warnings.push_back(
        fmt::format("{}. {}", never_connected_to(*database), advice_for_unused_database));
  }
  if (requests.empty() && !parts_->load.setup_error().empty()) {
    problems.distrust = "the load's setup never succeeded: " + parts_->load.setup_error();
  }
  if (!parts_->deployment.hold_patterns.empty() && !has_protocol_holds()) {
    problems.warnings.emplace_back("no line of the output matched a pattern of [holds]");
  }
  std::map<std::string, std::string> today = image_digests_of(parts_->deployment);
  for (const auto& [group, digest] : host().scenario.programs.images) {
    if (today[group] == digest) continue;
    problems.warnings.push_back(
        fmt::format("{} runs another image than in the saved run, which had {}", group, digest));
  }
  for (const std::string& service : unreadable_services_) {
    problems.warnings.push_back(fmt::format(
        "Lockstep cannot read a connection to {}, so it sees no statements or locks there. It is "
        "encrypted, compressed or in an unknown protocol (see docs/events.md)",
        service));
  }
  if (parts_->conductor) parts_->conductor->add_problems(problems);
  if (!useless_redirect_.empty()) problems.distrust = useless_redirect_;
  if (!inferred_.undecided.empty()) problems.distrust = inferred_.undecided;
  problems.warnings.insert(problems.warnings.end(), inferred_.left_out.begin(),
                           inferred_.left_out.end());
  if (!grant_warning_.empty()) problems.warnings.push_back(grant_warning_);
  return problems;
}

}  // namespace lockstep::deployment
