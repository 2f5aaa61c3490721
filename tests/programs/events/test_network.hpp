#pragma once
// Passes bytes through the recorder's taps as a run would, without any real program.

#include <memory>
#include <string>
#include <vector>

#include "backends/redis/database.hpp"
#include "programs/events/recorder.hpp"
#include "programs/locks/grants.hpp"
#include "sim/world.hpp"
#include "tests/formats/protocols/messages.hpp"

namespace lockstep::events {

class TestNetwork {
 public:
  struct Connection {
    std::unique_ptr<programs::Tap> client;
    std::unique_ptr<programs::Tap> server;
    ThreadId client_thread{1, 1};
    ThreadId server_thread{1, 1};
    redis::Session session{};
  };

  /// Nodes whose names start with "app" are the application, and those with "member" are a group.
  TestNetwork() {
    recorder_.role_of = [this](NodeId id) {
      using Origin = ObservedConnection::Origin;
      const std::string& name = world_.node(id).name();
      return NodeRole{name.starts_with("app") ? Origin::application : Origin::server,
                      name.starts_with("member") ? "member" : ""};
    };
  }

  Connection& connect(const std::string& client, const std::string& server) {
    const Ports ports{1, static_cast<std::uint16_t>(connections_.size())};
    Connection& made = connections_.emplace_back();
    made.client = recorder_.tap(node(client), {node(server).id(), ports});
    made.server = recorder_.tap(node(server), {node(client).id(), ports, true});
    return made;
  }

  void wait(Duration length) { world_.run_until(world_.now() + length); }
  WallTime clock() { return node("app-1").wall_now(); }

  void request(Connection& connection, std::string bytes) {
    wait(1ms);
    connection.client->sent(bytes, connection.client_thread);
    wait(1ms);
    connection.server->received(bytes);
    connection.server->read_by(connection.server_thread);
  }
  void reply(Connection& connection, std::string bytes) {
    connection.server->sent(bytes, connection.server_thread);
    wait(1ms);
    connection.client->received(bytes);
  }
  void exchange(Connection& connection, const std::string& bytes, const std::string& answer) {
    request(connection, bytes);
    reply(connection, answer);
  }

  /// The reply of the one Redis server.
  redis::Reply execute(Connection& connection, const redis::Words& words) {
    return redis_.execute(connection.session, words, clock().time_since_epoch() / 1us);
  }
  redis::Reply call(Connection& connection, const redis::Words& words) {
    request(connection, wire::resp(words));
    redis::Reply answer = execute(connection, words);
    reply(connection, redis::to_resp(answer));
    return answer;
  }

  locks::InferredLocks finish(const Record& record = {}) {
    wait(1ms);
    return locks::track_grants(*recorder_.finish(), record, world_.now());
  }
  const EventLog& log() const { return recorder_.log(); }

 private:
  static Task<void> idle(Env&) { co_return; }

  sim::Node& node(const std::string& name) {
    sim::Node* const known = world_.find(name);
    return known != nullptr ? *known : world_.add(name, idle, 1'700'000'000s);
  }

  sim::World world_{{}};
  EventRecorder recorder_;
  redis::Database redis_;
  std::deque<Connection> connections_;
};

}  // namespace lockstep::events
