// Finds the request or job of each event where its thread, process or transaction proves it.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checker/work/assignment/assignment.hpp"
#include "core/sorting.hpp"
#include "core/sqlite_event.hpp"

namespace lockstep {
namespace {

using NodeProcess = std::pair<std::string, int>;
using NodeThread = std::pair<std::string, ThreadId>;

/// When a request was over for its server.
WorldTime served_at(const EventLog& log, const Event& request) {
  return std::min(request.replied,
                  log.connections[request.connection.value_or(0)].closed_by_server);
}

/// The HTTP requests of one server process, and which are open as time goes on.
class ServedRequests {
 public:
  ServedRequests(const EventLog& log, std::vector<const Event*> requests)
      : log_(log), requests_(std::move(requests)) {
    sort_stably_by(requests_, &Event::read);
    std::map<ThreadId, WorldTime> busy_until;
    for (const Event* request : requests_) {
      const bool moved = request->replied != never && request->responder != request->reader;
      WorldTime& until = busy_until[request->reader];
      has_thread_per_request_ &= !moved && until <= request->read;
      until = served_at(log, *request);
    }
  }

  /// Events must come in the order of time.
  void attribute(Event& event) {
    for (; next_ < requests_.size() && requests_[next_]->read <= event.sent; ++next_) {
      open_.push_back(requests_[next_]);
    }
    std::erase_if(open_, [&](const Event* one) { return served_at(log_, *one) < event.sent; });
    const auto own = std::ranges::find(open_, event.sender, &Event::reader);
    if (has_thread_per_request_ && own != open_.end()) {
      event.unit = (*own)->index;
      event.attribution = Attribution::thread;
    } else if (!has_thread_per_request_ && open_.size() == 1) {
      event.unit = open_.front()->index;
      event.attribution = Attribution::only_request;
    }
  }

 private:
  const EventLog& log_;
  std::vector<const Event*> requests_;
  bool has_thread_per_request_ = true;
  std::size_t next_ = 0;
  std::vector<const Event*> open_;
};

bool has_sender(const Event& event) {
  return (event.connection || is_sqlite(event)) && event.sender.process != 0;
}

void attribute_to_requests(EventLog& log) {
  std::map<NodeProcess, std::vector<const Event*>> requests;
  for (const Event& event : log.events) {
    if (event.read != never) requests[{event.server, event.reader.process}].push_back(&event);
  }
  std::map<NodeProcess, ServedRequests> servers;
  for (auto& [process, all] : requests) servers.try_emplace(process, log, std::move(all));
  for (Event& event : log.events) {
    const auto server = servers.find({event.client, event.sender.process});
    if (has_sender(event) && server != servers.end()) server->second.attribute(event);
  }
}

/// The threads that have requests open on several connections at once, as an event loop has.
std::set<NodeThread> multiplexing_threads(const EventLog& log) {
  std::set<NodeThread> threads;
  std::map<NodeThread, const Event*> previous;
  for (const Event& event : log.events) {
    if (!has_sender(event) || event.protocol == Protocol::unknown) continue;
    if (is_coordination(event.protocol) && is_preamble(event)) continue;  // Nobody awaits a ping.
    const NodeThread thread{event.client, event.sender};
    const Event* const before = std::exchange(previous[thread], &event);
    if (before == nullptr || before->connection == event.connection) continue;
    if (finished_at(*before, log) > event.sent) threads.insert(thread);
  }
  return threads;
}

/// A thread that takes one job works on it until it asks for the next.
void attribute_to_jobs(EventLog& log) {
  const std::set<NodeThread> multiplexing = multiplexing_threads(log);
  std::map<NodeThread, std::optional<std::size_t>> jobs;
  for (Event& event : log.events) {
    const NodeThread thread{event.client, event.sender};
    if (!has_sender(event) || event.unit || multiplexing.contains(thread)) continue;
    std::optional<std::size_t>& job = jobs[thread];
    if (event.takes_job) {
      const bool got_one = event.protocol == Protocol::redis
                               ? std::ranges::any_of(event.accesses,
                                                     [](const DataAccess& access) {
                                                       return access.has_effect &&
                                                              access.kind == DataAccess::Kind::take;
                                                     })
                               : event.result.row_count == 1;
      job = got_one ? std::optional(event.index) : std::nullopt;
    }
    event.unit = job;
    if (job) event.attribution = Attribution::thread;
  }
}

void attribute_by_transactions(EventLog& log) {
  std::map<std::size_t, std::set<std::size_t>> units;  // by transaction
  for (const Event& event : log.events) {
    if (event.transaction && event.unit) units[*event.transaction].insert(*event.unit);
  }
  for (Event& event : log.events) {
    const auto known = event.transaction ? units.find(*event.transaction) : units.end();
    if (event.unit || known == units.end() || known->second.size() != 1) continue;
    event.unit = *known->second.begin();
    event.attribution = Attribution::transaction;
  }
}

}  // namespace

void attribute_to_units(EventLog& log) {
  attribute_to_requests(log);
  attribute_to_jobs(log);
  attribute_by_transactions(log);
}

}  // namespace lockstep
