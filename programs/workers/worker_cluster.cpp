#include "programs/workers/worker_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/usage/holders.hpp"
#include "checker/usage/lock_keys.hpp"
#include "checker/usage/unread_event.hpp"
#include "core/cancellation.hpp"
#include "core/cut.hpp"
#include "core/order.hpp"
#include "core/orphans.hpp"
#include "core/scenario.hpp"
#include "core/sorting.hpp"
#include "env/signal.hpp"
#include "formats/protocols/output_line.hpp"
#include "formats/wording/program_error.hpp"
#include "programs/sandbox/open_files.hpp"
#include "programs/workers/http_resource.hpp"
#include "programs/workers/interrupted_holds.hpp"
#include "programs/workers/simulated_redis.hpp"
#include "programs/workers/start_date.hpp"
#include "programs/workers/unwound_holds.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {
namespace {

/// Returns "client-1,client-3" for client-2.
std::string names_of_peers(const std::vector<Guests::Place>& clients, const std::string& self) {
  std::string names;
  for (const Guests::Place& client : clients) {
    if (client.name != self) names.append(names.empty() ? "" : ",").append(client.name);
  }
  return names;
}

/// How long until a program that failed is started again. As Kubernetes has it, it takes longer
/// each time, until the program has been of use.
constexpr Duration first_restart = 1s;
constexpr Duration longest_until_restart = 16s;

constexpr std::size_t longest_text = 300;  // that a trace keeps of what is said, in bytes

/// What a program says is a moment of its node in the trace, beside its messages: what it believes
/// of a lock is a step that it takes, and all else a note.
void trace(const programs::Line& line, bool is_protocol) {
  auto& node = static_cast<sim::Node&>(line.env);
  if (!node.world().tracing() || line.text.empty()) return;
  const TraceKind kind = is_protocol ? TraceKind::step : TraceKind::note;
  node.world().trace(kind, node, node.id(), cut(line.text, longest_text));
}

bool is_terminating(Env& env) {
  return static_cast<sim::Node&>(env).is_terminating();
}

/// Never returns: the node's process ends, and the fault that sent SIGTERM restarts it.
Task<void> exit_after_sigterm(Env& env) {
  static_cast<sim::Node&>(env).exit();
  Signal unused;
  co_await unused.wait();
}

WorldTime last_change_of_state(const Record& record, const std::string& node) {
  const auto last = std::find_if(record.nodes.rbegin(), record.nodes.rend(),
                                 [&node](const NodeSpan& span) { return span.node == node; });
  return last == record.nodes.rend() ? WorldTime{} : last->from;
}

void claim_what_holds_declare(Record& record) {
  Claims& claims = record.claims;
  claims.readers = std::ranges::any_of(record.beliefs, &Belief::shared);
  const std::int64_t permits = declared_permits(record);
  if (permits == 0) return;
  claims.semaphore = true;
  const bool is_uniform =
      std::ranges::count(record.beliefs, permits, &Belief::permits) == std::ssize(record.beliefs);
  claims.permits = is_uniform ? permits : 1;
}

void add_unread_requests(const EventLog& log, std::vector<std::string>& warnings) {
  std::set<std::string> parts;
  for (const Event& event : log.events) {
    const std::string part = unread_part_of(event);
    if (part.empty() || !is_data_store(event.protocol) || !log.is_from_application(event)) continue;
    if (parts.size() < most_unread_parts && parts.insert(part).second)
      warnings.push_back("Lockstep did not see " + part);
  }
}

}  // namespace

void WorkerCluster::arrive(Host host) {
  host_ = std::make_unique<Host>(std::move(host));
  for (const Place& place : host_->clients) clients_[place.node].seen = {place.name, place.node};
  programs_.attempt = host_->attempt;
  rivals_.emplace(host_->scenario, host_->record);
  if (host_->fresh_start) programs_.start_mode = programs::StartMode::fresh;
  const Result<Duration> date = parse_start_date(host_->scenario.programs.start_date);
  if (!date) return programs_.give_up(date.error().text);
  start_date_ = *date;
  record_events();
  if (host_->inspection != nullptr) read_stacks(*host_->inspection);
  programs_.on_line = [this](const programs::Line& line) {
    add_to_log(line);
    slow_run_.on_line(line.env.name(), line.text, now());
    handle_line(line);
  };
  programs_.on_child_ended = [this](Env& env, int pid) {
    if (WorkerSession* session = session_of(env.id())) session->on_child_ended(pid);
    loops_[env.id()].on_process_end();
    slow_run_.on_activity(now());
  };
  programs_.keeps_orphans = std::bind_front(&WorkerCluster::keep_orphans, this);
  slow_run_.mask = [this](const std::string& text) { return mask_.in_text(text); };
  introduce_services();
  for (const Place& place : host_->resources) {
    programs_.add_host({place.name, place.node, [this](Env& client) {
                          const auto session = [this, id = client.id()] { return session_of(id); };
                          return std::make_unique<HttpResource>(session, resource_);
                        }});
  }
  for (const Place& place : host_->clients) programs_.add_host({place.name, place.node});
}

void WorkerCluster::attach(Env& env) {
  if (std::exchange(world_, &static_cast<sim::Node&>(env).world()) == nullptr)
    report_redis_replies(*world_, events_);
}

decltype(programs::Host::codec) WorkerCluster::server_codec(bool is_simulated) {
  if (!is_simulated) return {};
  return [this](Env& client) { return make_redis_codec(programs_, client); };
}

Task<void> WorkerCluster::run_server(Env& server, programs::Program program) {
  tails_.erase(server.id());
  holding_servers_.erase(server.id());
  program.may_be_copied = true;
  if (host_->inspection != nullptr) prepare_inspection(*host_->inspection, server, program);
  auto ended = co_await programs::run_program(server, programs_, program);
  while (ended && !is_terminating(server) && on_server_exit(server, *ended)) {
    if (ended->status != 0 || ended->signal != 0) {
      failures_.restarted(
          {server.name(), true, ended->describe(), last_output_of(server.id()), now()});
    }
    restarts_.push_back({server.name(), "process dead", now()});
    if (auto holder = holding_servers_.extract(server.id())) {
      std::ranges::copy(holder.mapped().session->end(false), std::back_inserter(abandoned_));
    }
    co_await server.sleep_for(first_restart);
    restarts_.push_back({server.name(), "up", now()});
    ended = co_await programs::run_program(server, programs_, program);
  }
  if (!ended) {
    world_->stop();
  } else if (is_terminating(server)) {
    co_await exit_after_sigterm(server);
  } else if (ended->status != 0 || ended->signal != 0) {
    note_failure(server, *ended);
  } else {
    problems_.warnings.push_back(fmt::format(
        "the server {} exited at {} s without an error, and was not restarted. A server must stay "
        "in the foreground",
        server.name(), to_text(now())));
  }
}

void WorkerCluster::note_activity(NodeId client) {
  if (WorkerSession* session = session_of(client)) session->mark_active();
}

Task<bool> WorkerCluster::play(Env& env, std::int64_t process) {
  attach(env);
  watch_shared_files();
  Client& client = clients_.at(env.id());
  client.session = std::make_unique<WorkerSession>(env, process, *host_);
  client.incarnation = world_->node(env.id()).incarnation();
  client.reader = protocols::ProtocolReader();
  client.finished = false;
  tails_.erase(env.id());
  client.started = now();
  failures_.started(env.name(), now());
  locks_.on_exit(world_->node(env.id()));
  programs::Program program = program_for(env);
  program.may_be_copied = true;
  program.environment.push_back("LOCKSTEP_NODE=" + env.name());
  if (host_->servers.empty() && host_->record.cluster.groups.empty())
    program.environment.push_back("LOCKSTEP_PEERS=" + names_of_peers(host_->clients, env.name()));
  program.environment.push_back("LOCKSTEP_RESOURCE=http://resource");
  if (host_->inspection != nullptr) prepare_inspection(*host_->inspection, env, program);
  const auto ended = co_await programs::run_program(env, programs_, std::move(program));
  note_wait(client, true);
  const std::unique_ptr<WorkerSession> session = std::move(client.session);
  locks_.on_exit(world_->node(env.id()));
  client.finished = ended && ended->status == 0 && ended->signal == 0;
  const std::vector<std::uint64_t> left = session->end(client.finished);
  abandoned_.insert(abandoned_.end(), left.begin(), left.end());
  if (!client.finished || is_terminating(env))
    unwound_.insert(unwound_.end(), left.begin(), left.end());
  if (client.finished || session->was_active()) failures_.made_progress(env.name(), now());
  if (ended && is_terminating(env)) {
    client.finished = false;
    co_await exit_after_sigterm(env);
  }
  if (!ended) co_return false;
  if (!client.finished) note_failure(env, *ended);
  if (client.finished || (rivals_->is_open() && refused_exits_.contains(now()))) {
    const bool is_needed = co_await wait_until_needed(env);
    co_return is_needed;
  }
  if (failures_.lacks_dependency(env.name())) co_return false;
  // One that has said nothing yet may have found no server, or no free lock, and given up.
  Duration& restart = client.restart_delay;
  restart = session->was_active() ? first_restart
                                  : std::clamp(restart * 2, first_restart, longest_until_restart);
  restarts_.push_back({env.name(), "process dead", now()});
  last_restart_ = std::max(last_restart_, now() + restart);
  co_await env.sleep_for(restart);
  restarts_.push_back({env.name(), "up", now()});
  co_return true;
}

bool WorkerCluster::keep_orphans(Env& env, const std::vector<int>& orphans) {
  const auto leaves_them = [&](const FaultSpan& fault) {
    return leaves_orphans(host_->scenario.faults.at(fault.fault)) &&
           fault.targets.front() == env.name() && fault.from >= clients_.at(env.id()).started;
  };
  if (!clients_.contains(env.id()) || !is_terminating(env) ||
      std::ranges::none_of(host_->record.faults, leaves_them))
    return false;
  for (const std::uint64_t section : session_of(env.id())->end(false, orphans)) {
    abandoned_.push_back(section);
    unwound_.push_back(section);
  }
  locks_.on_exit(world_->node(env.id()));
  return true;
}

void WorkerCluster::note_failure(const Env& env, const programs::ExitStatus& ending) {
  if (const auto client = clients_.find(env.id()); client != clients_.end()) {
    if (ends_in_stack_trace(env.id())) {
      has_uncaught_exception_ |= !host_->record.beliefs.empty();
    } else if (ending.signal == 0 && was_refused(client->second)) {
      refused_exits_.insert(now());
      failures_.made_progress(env.name(), now());
    }
  }
  failures_.failed({.node = env.name(),
                    .server = !clients_.contains(env.id()),
                    .ending = ending.describe(),
                    .text = tails_[env.id()].error_message(),
                    .at = now(),
                    .signal = ending.signal});
  tails_.erase(env.id());
}

WorkerCluster::Client* WorkerCluster::reporter_of(const programs::Line& line,
                                                  const protocols::OutputLine& output) {
  const NodeId node = line.env.id();
  if (session_of(node) != nullptr) {
    return clients_.contains(node) ? &clients_.at(node) : &holding_servers_.at(node);
  }
  if (role_of(node).cluster.empty() || clients_.contains(node)) return nullptr;
  const std::vector<ProtocolMessage> messages = protocols::ProtocolReader().read(output);
  if (messages.empty() || messages.front().kind != ProtocolMessage::Kind::holds ||
      !messages.front().error.empty()) {
    return nullptr;
  }
  return &(holding_servers_[node] = {
               {line.env.name(), node},
               std::make_unique<WorkerSession>(line.env, host_->begin_process(line.env), *host_)});
}

void WorkerCluster::handle_line(const programs::Line& line) {
  const NodeId node = line.env.id();
  const protocols::OutputLine output{line.text, line.is_error, now(),
                                     last_change_of_state(host_->record, line.env.name())};
  Client* const reporter = reporter_of(line, output);
  const bool has_session = reporter != nullptr;
  std::vector<ProtocolMessage> messages =
      has_session ? reporter->reader.read(output) : std::vector<ProtocolMessage>();
  if (has_session && messages.empty()) messages = translate(line);
  trace(line, !messages.empty());
  if (world_->tracing() && clients_.contains(node) && !line.text.empty()) {
    events_.add(line.env, protocols::output_event(line.text, !messages.empty()));
  }
  for (std::size_t i = 0; has_session && i < messages.size(); ++i) {
    if (messages[i].permits == 0 && !messages[i].is_shared)
      messages[i].permits = permits_of(messages[i].lock);
    apply(*reporter, messages[i], line.pid);
  }
  if (!messages.empty()) return;
  tails_[node].add(output);
  watch_for_loop(line, output);
  for (const auto kind : {ProtocolMessage::Kind::holds, ProtocolMessage::Kind::releases}) {
    if (!has_session || lookalikes_.contains(kind) || !protocols::resembles(line.text, kind))
      continue;
    lookalikes_[kind] = cut(line.text, longest_text);
  }
}

void WorkerCluster::apply(Client& client, const ProtocolMessage& message, int pid) {
  if (!message.error.empty()) {
    programs_.give_up(client.seen.name + " printed " + message.error);
    return world_->stop();
  }
  kinds_seen_.insert(message.kind);
  if (message.kind == ProtocolMessage::Kind::holds) {
    last_holds_line_ = now();
    loops_.clear();
    starvation_.uses_inferred_locks = false;
  }
  const std::vector<OpenHold> holds = client.session->open_holds();
  cpu_times_.sample(client.session->process(), programs_.activity_of(client.seen.node).cpu_time,
                    holds.empty() ? 0 : holds.back().section);
  const std::size_t beliefs = host_->record.beliefs.size();
  client.session->apply(message, pid);
  watch_waits(client, message);
  if (host_->record.beliefs.size() > beliefs &&
      permit_count_.keeps_permit(world_->node(client.seen.node), host_->record))
    programs_.holds_back_writer = [] { return true; };
  if (points_ && host_->record.beliefs.size() > beliefs && clients_.contains(client.seen.node)) {
    points_->on_hold(world_->node(client.seen.node));
  }
  released_late_.merge(client.session->released_late());
  std::ranges::copy(client.session->take_replaced_holds(), std::back_inserter(replaced_));
  if (const std::string& lock = client.session->ambiguous_lock(); !lock.empty()) {
    problems_.distrust = fmt::format(
        "{} released {} more often than it acquired it, so a `holds` line with \"for\" may have "
        "come from another thread and not be a renewal. Add \"holder\" to the lines",
        client.seen.name, lock);
  }
}

void WorkerCluster::note_message(NodeId server, NodeId from, NodeId to) {
  if (from != server && to != server) return;
  const auto client = clients_.find(from == server ? to : from);
  if (client == clients_.end()) return;
  locks::UnfinishedClient& seen = client->second.seen;
  (from == server ? seen.last_reply : seen.last_request) = now();
}

WorkerSession* WorkerCluster::session_of(NodeId client) const {
  for (const auto* reporters : {&clients_, &holding_servers_}) {
    if (const auto at = reporters->find(client); at != reporters->end())
      return at->second.session.get();
  }
  return nullptr;
}

WorldTime WorkerCluster::now() const {
  return world_ == nullptr ? WorldTime{} : world_->now();
}

void WorkerCluster::leave(Record& record) {
  if (const Result<void> room = programs::check_open_files(); !room)
    programs_.give_up(room.error().text);
  if (CancellationScope::is_cancelled() || !undecided().empty()) slow_run_.on_cut_short(now());
  resource_.settle(record);
  const LockKeys keys = lock_keys();
  const WorldTime healed = record.healed_at;
  if (healed != WorldTime{} && now() > healed) {
    record.suspected_waits = suspected_waits(keys, healed + (now() - healed) / 2);
  }
  keys.settle(record);
  for (const auto& [section, at] : released_late_) record.beliefs.at(section - 1).to = at;
  for (const std::uint64_t section : abandoned_) {
    BeliefEnd& end = record.beliefs.at(section - 1).end;
    if (end == BeliefEnd::released) end = BeliefEnd::crashed;
  }
  record.nodes.insert(record.nodes.end(), restarts_.begin(), restarts_.end());
  sort_stably_by(record.nodes, &NodeSpan::from);
  const std::shared_ptr<EventLog> log = finished_log_ = events_.finish();
  log->refused_exits = refused_exits_;
  log->failed_disk_calls = failed_disk_calls_;
  for (const std::uint64_t section : unwound_) end_hold_at_release(section, *log, record);
  end_interrupted_holds(replaced_, *log, record);
  if (points_) points_->complete(*log);
  record.events = log;
  record.starvation = starved_;
  record.cluster.uses_datagrams = uses_datagrams_;
  permit_count_.add_result_to(record);
  complete_record(record, *log);
  claim_what_holds_declare(record);
  collect_problems(record);
  problems_.cpu_time_as_pauses =
      cpu_times_.equivalent_pauses(record, host_->scenario.lock_settings.duration("lease"));
}

Nondeterminism WorkerCluster::find_nondeterminism() const {
  const programs::HostFiles& files = programs_.host_files();
  if (!files.changed().empty()) {
    constexpr std::size_t most_named = 8;
    std::vector<std::string> names(files.changed().begin(), files.changed().end());
    if (names.size() > most_named) {
      names.resize(most_named);
      names.emplace_back("and others");
    }
    return {fmt::format("A file that the programs read has changed on this machine: {}",
                        fmt::join(names, ", "))};
  }
  const std::string use = files.find_use_of_cpu_randomness();
  if (use.empty()) return {};
  return {fmt::format("The likely cause is that {}. Lockstep could not redirect it, so use "
                      "getrandom, /dev/urandom or clock_gettime instead",
                      use),
          true};
}

void WorkerCluster::collect_problems(const Record& record) {
  add_unread_requests(events_.log(), problems_.warnings);
  for (const auto& [node, client] : clients_) {
    if (client.session && client.session->was_active()) {
      failures_.made_progress(client.seen.name, now());
    }
  }
  const ApplicationLog& application = record.application;
  const bool nothing_happened = record.beliefs.empty() && record.resource.empty() &&
                                application.invariants.empty() && !has_checked_cluster(record) &&
                                !is_directed(host_->scenario);
  problems_.errors = failures_.errors(record, now(), nothing_happened);
  // Clients that ask for a lock and never get it have shown something: the lock is stuck.
  const bool is_stuck = ((kinds_seen_.contains(ProtocolMessage::Kind::wants) ||
                          (has_learned_waits() && !record.history.empty())) &&
                         has_unserved_waiter()) ||
                        (application.is_deployment && !record.history.empty());
  problems_.has_nothing_to_check = nothing_happened && !is_stuck && application.is_deployment;
  problems_.has_spinning_thread = programs_.has_spinning_thread();
  if (nothing_happened && !is_stuck && !application.is_deployment) {
    problems_.distrust =
        "no worker reported holding a lock, and none used the resource. See docs/workers.md for "
        "the lines to print";
  }
  for (ProgramError& error : problems_.errors) {
    // A server's failure after a fault is a result, and no flaw of the set-up.
    error.fatal = error.fatal && programs_.undecided().empty() && !record.cluster.failure;
    if (!error.fatal) continue;
    const bool loops = !error.server && !nothing_happened;
    problems_.distrust = (loops ? "a program failed at every start: " : "") + describe(error);
  }
  warn_about_output();
  if (!nothing_happened && problems_.distrust.empty() && application.inferred.empty())
    warn_about_waiting(record);
}

void WorkerCluster::warn_about_output() {
  for (const auto& [node, tail] : tails_) {
    if (tail.first_exception().empty() || !clients_.contains(node)) continue;
    const auto reports_it = [&exception = tail.first_exception()](const ProgramError& error) {
      return error.text.find(exception) != std::string::npos;  // house: it only hides a repetition
    };
    if (std::ranges::any_of(problems_.errors, reports_it)) continue;
    problems_.warnings.push_back(fmt::format("{} printed an exception, but did not fail: {}",
                                             clients_.at(node).seen.name, tail.first_exception()));
    break;
  }
  for (const auto& [kind, line] : lookalikes_) {
    // A traceback quotes the line that would have printed the message.
    if (kinds_seen_.contains(kind) || !problems_.errors.empty()) continue;
    problems_.warnings.push_back(
        "this line was read as text, because a protocol line is plain JSON with double quotes: " +
        line);
    break;
  }
}

}  // namespace lockstep::workers
