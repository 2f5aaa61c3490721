// The part of WorkerCluster that connects the programs to what observes them: the event log, the
// points, the logs, the stacks, and the watch for starvation.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "checker/usage/peers.hpp"
#include "core/cut.hpp"
#include "core/message_kind.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"
#include "programs/locks/grants.hpp"
#include "programs/workers/command.hpp"
#include "programs/workers/masked_outcome.hpp"
#include "programs/workers/worker_cluster.hpp"

namespace lockstep::workers {
namespace {

/// Other unix sockets connect the parts of one program. Their messages may begin with a word such
/// as GET, so Redis's inline commands do not count.
bool begins_store_protocol(std::string_view bytes, bool is_from_server) {
  protocols::EventList events;
  events.has_store = false;
  protocols::Conversation conversation(events);
  is_from_server ? conversation.from_server(bytes) : conversation.from_client(bytes);
  const Protocol protocol = conversation.protocol();
  return is_data_store(protocol) && conversation.is_readable() &&
         (protocol != Protocol::redis || bytes.starts_with('*'));
}

}  // namespace

void WorkerCluster::record_events() {
  events_.role_of = [this](NodeId node) { return role_of(node); };
  programs_.tap = [this](Env& env, const programs::ConnectionEnd& end) {
    if (end.peer != env.id()) last_connects_[env.id()] = now();
    slow_run_.on_activity(now());
    return watch_points(env, end, events_.tap(env, end));
  };
  programs_.on_call_failure = [this](Env& env, CallFailure failure, const auto& done) {
    events_.fail_next_call(env.id(), failure, done);
  };
  programs_.on_datagram = [this](NodeId from, NodeId to) {
    const auto is_peer = [this](NodeId node) {
      return host_->record.cluster.groups.empty() ? clients_.contains(node)
                                                  : !role_of(node).cluster.empty();
    };
    events_.note_contact(from, to);
    uses_datagrams_ |= from != to && is_peer(from) && is_peer(to);
  };
  programs_.on_disk_error = [this] { failed_disk_calls_.insert(now()); };
  programs_.is_local_store = [this](const Env& env, std::string_view bytes, bool is_from_server) {
    return is_plain_client(env) && begins_store_protocol(bytes, is_from_server);
  };
  programs_.on_sqlite_call = [this](Env& env, Event step) {
    if (!is_plain_client(env)) return;
    if (points_) points_->after_sqlite_call(env, step);
    events_.add(env, std::move(step));
  };
  if (!host_->reached_point) return;
  points_ = std::make_unique<events::PointWatch>(
      [this](Env& client, const std::string& point) { return on_point(client, point); },
      events_.log());
  points_->is_delayed = [this](std::size_t visit) { return is_delayed(visit); };
  points_->is_awaited = [this](const std::string& ending) {
    return std::ranges::any_of(host_->scenario.faults, [&](const Fault& fault) {
      return fault.when.step.ends_with(ending);
    });
  };
  programs_.previews_calls = true;
  points_->public_shape = [this](const Event& event) {
    mask_.reveal_names_in(event);
    return mask_.in_shape_of(event);
  };
  programs_.before_sync = [this](Env& env) {
    if (is_plain_client(env)) points_->before_sync(env);
  };
  programs_.before_sqlite_call = [this](Env& env, const Event& step) {
    return is_plain_client(env) ? points_->before_sqlite_call(env, step) : nullptr;
  };
  programs_.before_shared_file_call = [this](Env& env, const Event& call) {
    if (!clients_.contains(env.id())) return;
    clients_.at(env.id()).next_file_call = call;
    points_->before_file_call(env, call);
  };
}

bool WorkerCluster::is_plain_client(const Env& env) const {
  return clients_.contains(env.id()) && role_of(env.id()).cluster.empty();
}

/// A request becomes an event only when its thread yields, at the same simulated instant. So the
/// stack is read at each of the thread's writes at that instant, and the last one counts.
void WorkerCluster::read_stacks(Inspection& inspection) {
  // A tool that cannot read a program may take seconds to say so.
  constexpr int most_failures = 2;
  programs_.may_dump_threads = inspection.may_disturb;
  programs_.before_request = [&, this, failures = std::map<NodeId, int>()](
                                 Env& env, const ThreadId& thread, const auto& read) mutable {
    std::optional<CallStack> stack;
    for (const WantedStack& wanted : inspection.senders) {
      const bool is_sender =
          wanted.thread == thread.thread || wanted.thread == WantedStack::any_thread;
      const bool is_next = wanted.node == env.name() && is_sender &&
                           wanted.event >= events_.log().events.size() && now() == wanted.sent;
      if (!is_next || failures[env.id()] >= most_failures) continue;
      if (!stack) {
        stack = read();
        if (stack->frames.empty() && stack->installed.empty() && stack->runtime.empty())
          ++failures[env.id()];
      }
      inspection.stacks[wanted.event] = *stack;
    }
  };
}

void WorkerCluster::prepare_inspection(Inspection& inspection, Env& client,
                                       programs::Program& program) {
  for (std::string variable : inspection.variables) {
    // A container cannot read a hook in the host's files.
    if (program.container && variable.find("=--import \"/") != std::string::npos) continue;
    prepend_to_variable(program, std::move(variable));
  }
  if (!inspection.waiter || inspection.waiter->node != client.name()) return;
  world_->call_at(std::max(inspection.waiter->sent, now()), [&, node = client.id()] {
    inspection.waiting_stacks = programs_.stacks_of(node);
  });
  inspection.waiter.reset();
}

void WorkerCluster::add_to_log(const programs::Line& line) {
  const bool is_tool = role_of(line.env.id()).origin == ObservedConnection::Origin::tool;
  if (is_tool || !world_->tracing()) return;
  logs_[line.env.name()] += fmt::format("{} {}\n", to_text(now()), line.text);
}

std::string WorkerCluster::public_text_of(const Frame& frame) const {
  const std::string* const bytes = programs::bytes_in(frame);
  return mask_.in_text(bytes == nullptr ? frame->describe()
                                        : std::string(first_message_of(*bytes)));
}

std::vector<NodeLog> WorkerCluster::logs() const {
  std::vector<NodeLog> all;
  all.reserve(logs_.size());
  for (const auto& [node, text] : logs_) all.push_back({node, mask_.in_text(text)});
  return all;
}

/// The messages among the replicas of one program depend on timing, and not on a place in its code.
std::unique_ptr<programs::Tap> WorkerCluster::watch_points(Env& env,
                                                           const programs::ConnectionEnd& end,
                                                           std::unique_ptr<programs::Tap> tap) {
  if (!points_ || !tap || !clients_.contains(env.id())) return tap;
  if (end.is_unix && !end.is_server)
    return points_->watch_requests(env, "a unix socket", std::move(tap));
  const std::string& peer = world_->node(end.peer).name();
  if (group_of_node(peer) == group_of_node(env.name())) return tap;
  if (end.is_server) return points_->watch_answers(env, std::move(tap));
  const bool is_one_of_many = clients_.contains(end.peer) || !role_of(end.peer).cluster.empty();
  using Origin = ObservedConnection::Origin;
  return points_->watch_requests(env, is_one_of_many ? group_of_node(peer) : peer, std::move(tap),
                                 role_of(env.id()).origin == Origin::application &&
                                     role_of(end.peer).origin == Origin::server);
}

events::NodeRole WorkerCluster::role_of(NodeId node) const {
  using Origin = ObservedConnection::Origin;
  if (clients_.contains(node)) return {Origin::application};
  return {std::ranges::count(host_->servers, node, &Place::node) > 0 ? Origin::server
                                                                     : Origin::tool};
}

/// A client's call on a shared file counts as a command, like a message to a lock server.
void WorkerCluster::watch_shared_files() {
  if (programs_.on_shared_file_call) return;
  const bool counts = std::ranges::any_of(
      host_->scenario.faults, [](const Fault& fault) { return fault.when.step == command_step; });
  const bool has_checked_locks = !host_->scenario.programs.released_locks.empty();
  if (!counts && !world_->tracing() && !points_ && !has_checked_locks) return;
  programs_.on_shared_file_call = [this, counts](Env& env, Event call) {
    if (world_->tracing()) {
      const std::string result = call.result.text.empty() ? "" : " = " + call.result.text;
      world_->trace(TraceKind::disk, world_->node(env.id()), env.id(),
                    cut(call.text + result, protocols::longest_text));
    }
    if (!clients_.contains(env.id())) return;
    if (points_) points_->after_file_call(env, call);
    if (!points_ || !points_->is_part_of_sqlite(call)) events_.add(env, std::move(call));
    if (counts) host_->reached(env, command_step);
  };
}

/// During a fault, or while somebody holds a lock, a correct program may retry without a pause.
void WorkerCluster::watch_for_loop(const programs::Line& line,
                                   const protocols::OutputLine& output) {
  const Record& record = host_->record;
  const bool is_held = std::ranges::any_of(std::views::reverse(record.beliefs),
                                           [](const Belief& hold) { return hold.to == never; });
  if (!clients_.contains(line.env.id()) || !record.faults.empty() || is_held) return;
  const std::string loop = loops_[line.env.id()].on_line(
      output, {.had_contact = [&](WorldTime since) { return had_contact(line.env, since); },
               .is_before_first_hold = !runs_deployment(host_->scenario) &&
                                       record.beliefs.empty() && record.resource.empty()});
  if (loop.empty()) return;
  // The reason quotes the line, so the run needs no note.
  slow_run_.mask = std::exchange(slow_run_, {}).mask;
  programs_.give_up(line.env.name() + " " + loop);
  world_->stop();
}

/// The log has lines and file calls only in some runs of a scenario, so those must not count here.
bool WorkerCluster::had_contact(const Env& client, WorldTime since) const {
  const auto connect = last_connects_.find(client.id());
  if (connect != last_connects_.end() && connect->second > since) return true;
  if (programs_.activity_of(client.id()).last_shared_file_call > since) return true;
  return std::ranges::any_of(std::views::reverse(events_.log().events), [&](const Event& event) {
    return event.connection && event.sent > since &&
           (event.client == client.name() || event.server == client.name());
  });
}

void WorkerCluster::complete_record(Record& record, EventLog& log) {
  log.grants = locks::track_grants(log, record, now()).grants;
}

/// A program prints `releases` before it releases, so only its next `wants` shows that it is idle.
void WorkerCluster::watch_waits(Client& client, const ProtocolMessage& message) {
  using Kind = ProtocolMessage::Kind;
  sim::Node& node = world_->node(client.seen.node);
  locks::WatchedLock& lock = locks_.reported(message.lock);
  const bool holds_nothing = client.session->open_holds().empty();
  if (message.kind == Kind::releases || message.kind == Kind::lost) client.last_release = now();
  if (message.kind == Kind::wants) {
    if (holds_nothing && starvation_.holds_back(node) && !locks_.is_in_attempt(node)) {
      programs_.holds_back_writer = [this, &node] { return starvation_.holds_back(node); };
      return;
    }
    lock.on_attempt(node);
  } else if (message.kind == Kind::holds) {
    lock.on_grant(node);
  } else if (message.kind == Kind::failed || message.kind == Kind::unsure) {
    lock.on_refusal(node);
  } else if (std::ranges::none_of(host_->record.beliefs, [&](const Belief& hold) {
               return hold.to == never && hold.lock == message.lock;
             })) {
    lock.on_release(node);
  }
}

bool WorkerCluster::has_crashed_in_test() const {
  return has_uncaught_exception_ && host_->record.faults.empty() &&
         host_->scenario.programs.checks_all_waiters;
}

/// Whether the process asked for a lock that was taken, and held none itself.
bool WorkerCluster::was_refused(const Client& client) const {
  const Record& record = host_->record;
  const Duration lease = host_->scenario.lock_settings.duration("lease");
  bool was_taken = false;
  for (const Belief& hold : record.beliefs) {
    const bool is_own =
        record.processes.at(static_cast<std::size_t>(hold.process)) == client.seen.name;
    if (is_own && hold.from >= client.started) return false;
    was_taken |= hold.to >= client.started - (hold.end == BeliefEnd::crashed ? lease : 0s);
  }
  bool has_asked = host_->servers.empty();
  for (const Event& event : std::views::reverse(events_.log().events)) {
    if (event.sent < client.started) break;
    if (event.client != client.seen.name || !event.connection) continue;
    const auto attempt =
        std::ranges::find(event.locks, LockOperation::Kind::acquire, &LockOperation::kind);
    if (attempt != event.locks.end()) return !attempt->succeeded && event.result.is_ok();
    has_asked |= event.answered != never && !event.result.is_error();
  }
  return has_asked && was_taken;
}

void WorkerCluster::hide_secrets(Outcome& outcome) {
  if (!finished_log_) return;
  hide_secrets_in(outcome, *finished_log_, mask_);
}

std::int64_t WorkerCluster::permits_of(const std::string&) const {
  const Settings& settings = host_->scenario.lock_settings;
  return settings.contains(permits_setting) ? settings.number(permits_setting) : 0;
}

void WorkerCluster::count_permits(Duration liveness_bound) {
  if (world_ == nullptr || has_crashed_in_test() || starved_) return;
  permit_count_.count(*world_, host_->record, liveness_bound,
                      [this] { return undecided().empty(); });
}

void WorkerCluster::find_starved_client(Duration liveness_bound) {
  const Scenario& scenario = host_->scenario;
  const Settings& settings = scenario.lock_settings;
  const bool checks_all = scenario.programs.checks_all_waiters;
  const WorldTime healed = host_->record.healed_at;
  // If nobody has got a lock since the faults, the run has already waited for the whole bound.
  if (world_ == nullptr || now() - healed >= liveness_bound || has_crashed_in_test()) return;
  const WorldTime long_ago = healed - scenario.duration / 2;
  const std::vector<locks::UnfinishedClient> clients = unfinished_clients();
  const auto overtaken = std::ranges::find_if(clients, [&](const locks::UnfinishedClient& client) {
    return !client.wanted_lock.empty() && client.wanted_since <= long_ago &&
           locks::acquired_after_faults(host_->record, client.wanted_lock);
  });
  const WorldTime cutoff = checks_all ? healed : long_ago;
  const auto may_go_on = [this] { return undecided().empty(); };
  // Replicas that take a lock in a store do not need each other for that, even if they talk.
  const EventLog& log = events_.log();
  const bool are_peers =
      (uses_datagrams_ || std::ranges::any_of(log.connections, is_between_peers)) &&
      std::ranges::all_of(log.events, [](const Event& one) { return one.locks.empty(); });
  starved_ = are_peers ? starvation_.check_peers(*world_, cutoff, liveness_bound, may_go_on)
                       : starvation_.check(*world_, cutoff, settings.duration("lease"),
                                           liveness_bound, may_go_on);
  if (starved_ || overtaken == clients.end()) return;
  problems_.warnings.push_back(
      fmt::format("the lock may be unfair: {} waited for {} from {} s until the faults ended, "
                  "while others acquired it",
                  overtaken->name, overtaken->wanted_lock, to_text(overtaken->wanted_since)));
}

}  // namespace lockstep::workers
