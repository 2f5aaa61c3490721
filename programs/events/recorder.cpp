#include "programs/events/recorder.hpp"

#include <cassert>
#include <deque>
#include <ranges>
#include <utility>

#include "backends/redis/as_typed.hpp"
#include "checker/work/assignment/assignment.hpp"
#include "core/cut.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/failed_calls.hpp"
#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"
#include "programs/events/redis_copy.hpp"
#include "sim/world.hpp"

namespace lockstep::events {
namespace {

using Origin = ObservedConnection::Origin;

/// An event, and how many bytes of its direction must have arrived for it to be there.
struct InFlight {
  Event* event;
  std::uint64_t bytes;
};

bool can_fail(const Event& event, CallFailure failure) {
  if (failure == CallFailure::http_error) return event.protocol == Protocol::http;
  // These statements wait for no lock, so a real server fails them with no deadlock or timeout.
  return is_sql(event.protocol) && event.action != Event::Action::commit &&
         event.action != Event::Action::rollback &&
         !protocols::is_one_of(event.name, {"SET", "SHOW", "SAVEPOINT", "RELEASE", "ROLLBACK"});
}

}  // namespace

/// One connection. An end that is not a real program has no tap. Its bytes are then decoded when
/// they arrive at the other end, and not when they are sent.
class EventRecorder::Link final : public protocols::EventSink {
 public:
  Link(EventRecorder& recorder, sim::Node& client, sim::Node& server)
      : recorder_(recorder),
        client_(client),
        server_(server),
        number_(recorder.log_->connections.size()),
        observed_(recorder.log_->connections.emplace_back()) {
    observed_ = {.client = client.name(),
                 .server = server.name(),
                 .store = server.name(),
                 .origin = recorder.role_of(client.id()).origin};
    recorder.note_contact(client.id(), server.id());
    const std::string group = recorder.role_of(server.id()).cluster;
    if (recorder.clusters_.contains(group)) {
      observed_.store = group;
    } else if (!group.empty()) {
      recorder.connections_to_groups_[group].push_back(number_);
    }
  }

  bool has_client_tap = false;
  bool has_server_tap = false;
  bool has_reported_replies = false;  // see EventRecorder::server_sends

  std::string client_sends(std::string_view bytes, ThreadId thread) {
    sender_ = thread;
    requested_ += bytes.size();
    conversation_.from_client(bytes);
    if (newest_ != nullptr && newest_->replied == never) newest_->sent_fully = now();
    deliver_replies();  // A message that expects no reply is complete at once.
    return describe(bytes);
  }

  std::string server_sends(std::string_view bytes, ThreadId thread) {
    responder_ = thread;
    replied_ += bytes.size();
    conversation_.from_server(bytes);
    return describe(bytes);
  }

  /// Applies a fault that waits for a call of this client. `first` is the index of the first event
  /// that these bytes have added.
  void spoil_request(std::string& bytes, std::size_t first) {
    const std::deque<Event>& events = recorder_.log_->events;
    if (recorder_.failures_.empty() || !has_server_tap || failure_) return;
    std::size_t chosen = first;
    while (chosen < events.size() && is_preamble(events[chosen])) ++chosen;
    for (auto one = recorder_.failures_.begin(); one != recorder_.failures_.end(); ++one) {
      const auto [client, failure] = one->first;
      if (client != client_.id() || chosen == events.size()) continue;
      if (failure == CallFailure::http_error && conversation_.fail_call(events[chosen]))
        return recorder_.failures_.extract(one).mapped()();
      if (failure == CallFailure::no_responders) {
        if (events[chosen].protocol != Protocol::nats || !protocols::spoil_nats_request(bytes))
          continue;
        return recorder_.failures_.extract(one).mapped()();
      }
      if (!can_fail(events[chosen], failure)) continue;
      if (failure != CallFailure::http_error &&
          !protocols::spoil_statement(observed_.protocol, chosen - first, bytes)) {
        continue;
      }
      failure_ = failure;
      return recorder_.failures_.extract(one).mapped()();
    }
  }

  void spoil_reply(std::string& bytes) {
    if (!failure_) return;
    if (failure_ == CallFailure::http_error) {
      // The call must take effect, so the client must still be asked for its body.
      if (bytes == "HTTP/1.1 100 Continue\r\n\r\n") return;
      // The response closes the connection, so nothing of the server follows it.
      bytes = std::exchange(is_muted_, true) ? "" : protocols::gateway_timeout_response();
    } else if (protocols::replace_sql_error(observed_.protocol, *failure_, bytes)) {
      failure_.reset();
    }
  }

  /// The decoder of a store changes a reply only after it has read it.
  void alter_replies(std::string& bytes) {
    std::optional<std::string> altered = conversation_.take_altered_replies();
    if (!altered) return;
    const std::uint64_t unaltered =
        std::exchange(replied_, replied_ - bytes.size() + altered->size());
    for (InFlight& reply : unanswered_) {
      if (reply.bytes == unaltered) reply.bytes = replied_;
    }
    bytes = std::move(*altered);
  }

  void client_receives(std::string_view bytes) {
    if (!has_server_tap && !has_reported_replies) server_sends(bytes, {});
    if (bytes.empty()) conversation_.end();
    answered_ += bytes.size();
    deliver_replies();
  }

  void server_receives(std::string_view bytes) {
    if (!has_client_tap) client_sends(bytes, {});
    arrived_ += bytes.size();
  }

  void server_reads(ThreadId thread) {
    if (arrived_ > 0)
      recorder_.serving_.emplace(server_.name(), thread.process, observed_.protocol);
    for (; !unread_.empty() && unread_.front().bytes <= arrived_; unread_.pop_front()) {
      unread_.front().event->reader = thread;
      unread_.front().event->read = now();
    }
  }

  void close(bool is_server) {
    (is_server ? observed_.closed_by_server : observed_.closed) = now();
    if (!is_server) return;
    conversation_.end();
    deliver_replies();
  }

  WallTime clock() const override { return client_.wall_now(); }

  /// A server such as that of Kubernetes makes many calls to etcd, which no check reads.
  bool wants(Protocol protocol) const override {
    if (protocol == Protocol::nats) return observed_.origin != Origin::server;  // between servers
    // An application's own API may have the paths of a store.
    if (is_http_store(protocol)) {
      return observed_.origin == Origin::application &&
             recorder_.role_of(server_.id()).origin == Origin::server;
    }
    return !is_coordination(protocol) || observed_.origin != Origin::server;
  }

  Event& add(Event event) override {
    note_origin();
    if (event.protocol == Protocol::redis) {
      event.text = cut(redis::as_typed(protocols::redis_words(event)), protocols::longest_text);
      if (!event.is_understood && recorder_.describe_command && observed_.origin != Origin::server)
        recorder_.describe_command(event, server_.id());
    }
    const bool is_reply = event.action == Event::Action::received;
    if (!is_reply) parts_.push_back(event.text);
    // Members of a cluster exchange many messages, which only a trace needs.
    if (event.protocol == Protocol::unknown && observed_.origin == Origin::server && !is_traced()) {
      return unrecorded_ = std::move(event);
    }
    event.server = server_.name();
    event.connection = number_;
    event.clock = clock();
    if (!is_reply) event.sender = sender_;
    Event& stored = recorder_.store(std::move(event), client_.name(), now());
    if (is_reply) return stored;
    newest_ = &stored;
    if (stored.protocol == Protocol::http) unread_.push_back({&stored, requested_});
    if (stored.protocol == Protocol::unknown) undecoded_.push_back(&stored);
    notify(recorder_.on_request, stored);
    return stored;
  }

  void complete(Event& event) override {
    if (event.protocol == Protocol::unknown) {
      parts_.push_back(event.text);
      // Any bytes of an unknown protocol count as the reply to what was sent before.
      for (Event* const request : std::exchange(undecoded_, {})) mark_replied(*request);
      if (&event == &unrecorded_) return;
    } else if (event.action == Event::Action::received) {
      parts_.push_back(event.text);
    } else {
      const bool is_marked = event.result.is_error() && event.protocol != Protocol::http;
      parts_.push_back((is_marked ? "(error) " : "") + event.result.text);
    }
    mark_replied(event);
  }

  protocols::Transactions& transactions() override { return recorder_.transactions_[client_.id()]; }

  protocols::NatsBuckets& nats_buckets() override { return recorder_.buckets_[observed_.store]; }

  void mention(const std::string& text) override { mentioned_ = text; }

  std::optional<std::vector<protocols::ScriptCall>> observe(const Event& command) override {
    return recorder_.copy_of(observed_.store).apply(command, server_.wall_now());
  }

 private:
  WorldTime now() const { return client_.world().now(); }
  bool is_traced() const { return client_.world().tracing(); }

  void mark_replied(Event& event) {
    assert(event.replied == never && "an event has one reply");
    event.replied = now();
    event.responder = responder_;
    if (has_client_tap) unanswered_.push_back({&event, replied_});
  }

  void deliver_replies() {
    while (!unanswered_.empty() && unanswered_.front().bytes <= answered_) {
      Event& event = *unanswered_.front().event;
      unanswered_.pop_front();
      event.answered = now();
      recorder_.locks_.learn(event);
      notify(recorder_.on_answer, event);
    }
  }

  void notify(const std::function<void(const Event&, Env&)>& listener, Event& event) {
    if (observed_.origin != Origin::application || !is_data_store(event.protocol)) return;
    recorder_.locks_.add_locks(event);
    if (listener) listener(event, client_);
  }

  /// A process that speaks a database's protocol both as a server and as a client is a proxy.
  void note_origin() {
    const Protocol protocol = conversation_.protocol();
    if (std::exchange(has_events_, true) || !is_data_store(protocol)) return;
    if (!recorder_.serving_.contains({client_.name(), sender_.process, protocol})) return;
    observed_.origin = Origin::server;
    recorder_.forwarding_[{client_.name(), protocol}].push_back(number_);
  }

  /// The trace's text for the bytes that were just decoded.
  std::string describe(std::string_view bytes) {
    observed_.protocol = conversation_.protocol();
    observed_.is_readable = conversation_.is_readable();
    const std::vector<std::string> parts = std::exchange(parts_, {});
    std::string text = std::exchange(mentioned_, {});
    if (!is_traced()) return {};
    if (!parts.empty()) text.clear();
    for (const std::string& part : parts) text += (text.empty() ? "" : "; ") + part;
    // These are no events: QUEUED, a message to a subscriber, or the stream to a replica.
    if (observed_.protocol == Protocol::redis && (text.empty() || !observed_.is_readable)) {
      text = redis::as_typed(bytes).value_or(text);
    }
    const bool is_body = observed_.protocol == Protocol::http && parts.empty();
    if (text.empty()) text = is_body ? bytes.substr(0, bytes.find("\r\n")) : "(protocol)";
    return cut(text, protocols::longest_text);
  }

  EventRecorder& recorder_;
  sim::Node& client_;
  sim::Node& server_;
  std::size_t number_;
  ObservedConnection& observed_;
  protocols::Conversation conversation_{*this};
  ThreadId sender_;  // of the last bytes in each direction
  ThreadId responder_;
  std::uint64_t requested_ = 0;
  std::uint64_t arrived_ = 0;
  std::uint64_t replied_ = 0;
  std::uint64_t answered_ = 0;
  std::deque<InFlight> unread_;
  std::deque<InFlight> unanswered_;
  std::vector<Event*> undecoded_;
  Event* newest_ = nullptr;
  Event unrecorded_;
  std::vector<std::string> parts_;
  std::string mentioned_;
  std::optional<CallFailure> failure_;  // whose reply is yet to be replaced
  bool is_muted_ = false;
  bool has_events_ = false;
};

class EventRecorder::EndTap final : public programs::Tap {
 public:
  EndTap(EventRecorder& recorder, std::shared_ptr<Link> link, bool is_server)
      : recorder_(recorder), link_(std::move(link)), is_server_(is_server) {
    (is_server ? link_->has_server_tap : link_->has_client_tap) = true;
  }
  EndTap(const EndTap&) = delete;
  EndTap& operator=(const EndTap&) = delete;
  ~EndTap() override {
    if (!recorder_.is_finished_) link_->close(is_server_);
  }

  std::string sent(std::string& bytes, const ThreadId& thread) override {
    if (recorder_.is_finished_) return {};
    // The events show what the client sent and what it got.
    if (is_server_) {
      link_->spoil_reply(bytes);
      std::string text = link_->server_sends(bytes, thread);
      link_->alter_replies(bytes);
      return text;
    }
    const std::size_t first = recorder_.log_->events.size();
    std::string text = link_->client_sends(bytes, thread);
    link_->spoil_request(bytes, first);
    return text;
  }
  void received(std::string_view bytes) override {
    if (recorder_.is_finished_) return;
    is_server_ ? link_->server_receives(bytes) : link_->client_receives(bytes);
  }
  void read_by(const ThreadId& thread) override {
    if (is_server_ && !recorder_.is_finished_) link_->server_reads(thread);
  }

 private:
  EventRecorder& recorder_;
  std::shared_ptr<Link> link_;
  bool is_server_;
};

EventRecorder::EventRecorder() = default;
EventRecorder::~EventRecorder() = default;

std::unique_ptr<programs::Tap> EventRecorder::tap(Env& env, const programs::ConnectionEnd& end) {
  if (is_finished_) return nullptr;
  auto& own = static_cast<sim::Node&>(env);
  sim::Node& client = end.is_server ? own.world().node(end.peer) : own;
  sim::Node& server = end.is_server ? own : own.world().node(end.peer);
  const LinkKey key{client.id(), server.id(), end.ports.to, end.ports.from};
  std::shared_ptr<Link> link;
  if (auto known = unaccepted_.extract(key); known && end.is_server) link = known.mapped();
  if (!link) link = std::make_shared<Link>(*this, client, server);
  if (!end.is_server) unaccepted_[key] = link;
  return std::make_unique<EndTap>(*this, std::move(link), end.is_server);
}

void EventRecorder::server_sends(NodeId client, NodeId server, Ports ports,
                                 std::string_view bytes) {
  const auto link = unaccepted_.find({client, server, ports.to, ports.from});
  if (is_finished_ || link == unaccepted_.end()) return;
  link->second->has_reported_replies = true;
  link->second->server_sends(bytes, {});
}

void EventRecorder::note_contact(NodeId from, NodeId to) {
  const std::string group = role_of(from).cluster;
  if (from == to || group.empty() || !clusters_.insert(group).second) return;
  for (const std::size_t number : connections_to_groups_[group])
    log_->connections[number].store = group;
}

Event& EventRecorder::store(Event event, const std::string& client, WorldTime now) {
  assert((log_->events.empty() || log_->events.back().sent <= now) && "events are in time order");
  event.index = log_->events.size();
  event.client = client;
  event.sent = event.sent_fully = now;
  return log_->events.emplace_back(std::move(event));
}

void EventRecorder::add(Env& env, Event event) {
  if (is_finished_) return;
  const WorldTime now = static_cast<sim::Node&>(env).world().now();
  event.replied = event.answered = now;
  store(std::move(event), env.name(), now);
}

void EventRecorder::fail_next_call(NodeId client, CallFailure failure,
                                   const std::function<void()>& done) {
  failures_.erase({client, failure});
  if (done) failures_[{client, failure}] = done;
}

RedisCopy& EventRecorder::copy_of(const std::string& store) {
  std::unique_ptr<RedisCopy>& copy = copies_[store];
  if (!copy) copy = std::make_unique<RedisCopy>();
  return *copy;
}

/// A proxy in front of one store is another way to reach that store.
void EventRecorder::resolve_proxies() {
  std::map<std::pair<std::string, Protocol>, std::set<std::string>> servers;
  std::map<std::pair<std::string, Protocol>, std::set<std::string>> stores;
  for (const auto& [proxy, connections] : forwarding_) {
    for (const std::size_t number : connections) {
      servers[proxy].insert(log_->connections[number].server);
      stores[proxy].insert(log_->connections[number].store);
    }
  }
  for (ObservedConnection& connection : log_->connections) {
    const std::pair proxy(connection.server, connection.protocol);
    // The members of a cluster talk to each other, but they forward nothing.
    if (!stores.contains(proxy) || stores[proxy].contains(connection.store)) continue;
    connection.proxied_to.assign(servers[proxy].begin(), servers[proxy].end());
    if (stores[proxy].size() == 1) connection.store = *stores[proxy].begin();
  }
}

std::shared_ptr<EventLog> EventRecorder::finish() {
  assert(!is_finished_);
  is_finished_ = true;
  resolve_proxies();
  for (const Event& event : log_->events) locks_.learn(event);
  for (Event& event : log_->events) {
    assert(event.sent <= event.replied && event.replied <= event.answered);
    assert(event.committed_by.value_or(event.index) >= event.index);
    locks_.add_locks(event);
  }
  attribute_to_units(*log_);
  return log_;
}

std::shared_ptr<EventLog> EventRecorder::take_part(std::size_t first) {
  resolve_proxies();
  auto part = std::make_shared<EventLog>();
  std::map<std::size_t, std::size_t> connections;  // their numbers in the part
  for (Event& original : log_->events | std::views::drop(first)) {
    const bool has_ended = original.replied != never;
    if (has_ended && is_data_store(original.protocol) && !log_->is_from_application(original))
      original.result.rows = {};
    Event& event = part->events.emplace_back(original);
    if (has_ended) original.result.rows = {};
    locks_.add_locks(event);
    event.index -= first;
    if (event.transaction) event.transaction = std::max(*event.transaction, first) - first;
    if (event.committed_by) *event.committed_by -= first;
    if (!event.connection) continue;
    const auto [known, is_new] = connections.try_emplace(*event.connection, connections.size());
    if (is_new) part->connections.push_back(log_->connections[*event.connection]);
    event.connection = known->second;
  }
  attribute_to_units(*part);
  return part;
}

}  // namespace lockstep::events
