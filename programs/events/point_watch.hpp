#pragma once
// Names the points that programs reach (core/point.hpp). It decodes each request before the program
// has sent it, so that a fault can come between the program's decision and its effect.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/program.hpp"

namespace lockstep::events {

class PointWatch {
 public:
  using Listener = std::function<bool(Env& client, const std::string& point)>;

  /// The log must outlive this object.
  PointWatch(Listener listener, const EventLog& log) : listener_(std::move(listener)), log_(log) {}

  /// An event's shape without secrets, because scenarios and reports contain the names of points.
  std::function<std::string(const Event& event)> public_shape = &Event::shape;

  /// Whether the request of this visit must wait in its socket, while its program runs on.
  std::function<bool(std::size_t visit)> is_delayed;

  /// Whether a fault of the scenario waits for a point whose name ends with this text.
  std::function<bool(const std::string& ending)> is_awaited;

  /// Watches the requests on a client's connection, and passes everything on to `tap`. `server` is
  /// the peer's name in points. Only a service can be a store whose API is HTTP.
  std::unique_ptr<programs::Tap> watch_requests(Env& client, std::string server,
                                                std::unique_ptr<programs::Tap> tap,
                                                bool is_service = false);
  /// The same for a connection on which the client answers.
  std::unique_ptr<programs::Tap> watch_answers(Env& client, std::unique_ptr<programs::Tap> tap);

  void before_file_call(Env& client, const Event& call);
  void after_file_call(const Env& client, const Event& call);
  /// See programs::Run::before_sqlite_call.
  std::function<bool()> before_sqlite_call(Env& client, const Event& step);
  void after_sqlite_call(const Env& client, const Event& step);
  /// Whether a call on the shared directory is only a part of such a step.
  bool is_part_of_sqlite(const Event& call) const;
  /// An embedded database sends no requests, but it syncs at each commit.
  void before_sync(Env& client);
  /// The client has reported that it holds a lock.
  void on_hold(Env& client);

  /// Adds the visits to the finished log, or to a part that begins with this event and this visit.
  void complete(EventLog& log, std::size_t first_event = 0, std::size_t first_visit = 0) const;

 private:
  class PointTap;
  /// All SQLite transactions look alike, so their request and their position tell them apart.
  struct ThreadWork {
    std::optional<std::size_t> request{};  // the HTTP request that the thread has read last
    int commits = 0;
  };

  void on_request_read(const Env& client, const ThreadId& thread);
  bool visit(Env& client, PointVisit visit, const std::string& shape = {});
  std::string short_shape(const Event& event) const;
  std::string after(const Event& previous, const std::string& server = {});
  std::string bounded_shape(const std::string& server, const Event& event);

  Listener listener_;
  const EventLog& log_;
  std::vector<PointVisit> visits_;
  std::vector<std::string> shapes_;                       // of each visit's event
  std::map<NodeId, int> syncs_;                           // since the node last got a request
  std::map<std::string, std::set<std::string>> bounded_;  // the shapes, by server
  /// With their results: without a random name, and with it.
  std::map<NodeId, std::pair<std::string, std::string>> last_file_calls_;
  std::map<std::pair<NodeId, ThreadId>, ThreadWork> work_;
  std::set<std::string> sqlite_requests_;  // their shapes
  std::set<std::string> sqlite_files_;     // without their directories
};

}  // namespace lockstep::events
