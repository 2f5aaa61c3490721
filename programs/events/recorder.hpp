#pragma once
// Records the events of one run. It taps both ends of each connection, so it knows when a request
// was sent, when the server replied, and whether that reply arrived.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include "core/events.hpp"
#include "formats/protocols/decoder.hpp"
#include "programs/events/lock_reader.hpp"
#include "programs/program.hpp"

namespace lockstep::events {

class RedisCopy;

struct NodeRole {
  ObservedConnection::Origin origin = ObservedConnection::Origin::application;
  std::string cluster{};  // its name, if the node may share its data with other nodes
};

class EventRecorder {
 public:
  EventRecorder();
  ~EventRecorder();
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  /// It must be set before the first connection.
  std::function<NodeRole(NodeId node)> role_of;
  /// Called when the application has sent a request, and when it has got the reply. The event's
  /// locks are those that the events so far reveal.
  std::function<void(const Event& event, Env& client)> on_request;
  std::function<void(const Event& event, Env& client)> on_answer;
  /// May complete a Redis command that Lockstep's table lacks.
  std::function<void(Event& command, NodeId server)> describe_command;

  /// This object must outlive the tap.
  std::unique_ptr<programs::Tap> tap(Env& env, const programs::ConnectionEnd& end);
  /// A simulated server has no tap, so this reports what it sends, at the moment of sending.
  void server_sends(NodeId client, NodeId server, Ports ports, std::string_view bytes);
  /// Notes a connection or a datagram. The members of a group count as one store only once one of
  /// them has contacted another node, because Redlock's servers are independent.
  void note_contact(NodeId from, NodeId to);
  /// Adds a call on a file, or a line of output.
  void add(Env& env, Event event);

  /// See sim::KernelHooks::fail_next_call.
  void fail_next_call(NodeId client, CallFailure failure, const std::function<void()>& done);

  const EventLog& log() const { return *log_; }
  /// Ends the recording. It completes the locks, proxies and units of work, which need all events.
  std::shared_ptr<EventLog> finish();
  /// The same for the events from `first` on, as a log of their own, while the recording goes on.
  /// To save memory, the originals lose the rows of their results.
  std::shared_ptr<EventLog> take_part(std::size_t first);

 private:
  class Link;
  class EndTap;
  using LinkKey = std::tuple<NodeId, NodeId, std::uint16_t, std::uint16_t>;
  /// A node, a process on it, and a protocol.
  using Speaker = std::tuple<std::string, int, Protocol>;

  Event& store(Event event, const std::string& client, WorldTime now);
  RedisCopy& copy_of(const std::string& store);
  void resolve_proxies();

  std::shared_ptr<EventLog> log_ = std::make_shared<EventLog>();
  LockReader locks_;
  std::map<LinkKey, std::shared_ptr<Link>> unaccepted_;
  std::map<std::string, std::unique_ptr<RedisCopy>> copies_;  // by store
  std::map<NodeId, protocols::Transactions> transactions_;    // by client
  std::map<std::string, protocols::NatsBuckets> buckets_;     // by store
  std::set<std::string> clusters_;                            // the groups that are one store
  std::map<std::string, std::vector<std::size_t>> connections_to_groups_;  // until then
  std::set<Speaker> serving_;
  /// By node and protocol, the connections with which it forwards requests.
  std::map<std::pair<std::string, Protocol>, std::vector<std::size_t>> forwarding_;
  std::map<std::pair<NodeId, CallFailure>, std::function<void()>> failures_;
  bool is_finished_ = false;
};

}  // namespace lockstep::events
