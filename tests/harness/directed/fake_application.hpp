#pragma once
// An application in memory, whose outcomes look like those of two real replicas. It lets tests of
// the plan, the comparison and the shrinking run thousands of orders in a second.

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/unit_log.hpp"
#include "harness/directed/experiments.hpp"

namespace lockstep::tests {

using FakeData = std::map<std::string, std::int64_t>;

class FakeRun;

/// What a handler can do. Each call is a statement, before which its request can be stopped.
class FakeRequest {
 public:
  FakeRequest(FakeRun& run, std::size_t unit) : run_(run), unit_(unit) {}

  std::int64_t number() const;
  std::uint64_t seed() const;
  Duration now() const;
  /// The milliseconds since 1970.
  std::int64_t clock() const;
  std::size_t load() const;
  /// From the replica's stream, which depends on the seed. A batch does not rewind it.
  std::int64_t random();
  /// Sets the body of the response.
  void answer(std::int64_t value);
  /// That of the replica, which a batch does not undo.
  FakeData& memory();

  std::int64_t get(const std::string& key);
  void set(const std::string& key, std::int64_t value);
  std::int64_t increment(const std::string& key, std::int64_t amount = 1);
  /// Like `UPDATE key SET value = value + 1, updated = '...'`, which an ORM sends.
  void increment_with_timestamp(const std::string& key);
  /// Returns false if the key has another value than `expected`.
  bool replace(const std::string& key, std::int64_t expected, std::int64_t value);
  /// Reads and then writes, so it can lose an update.
  void add_one(const std::string& key) { set(key, get(key) + 1); }

  /// Returns false if the lock is taken. The lease never expires.
  bool lock(const std::string& name, Duration lease);
  void unlock(const std::string& name);
  /// The statements between these two go to PostgreSQL instead of Redis, without any isolation.
  void begin();
  void commit();
  /// Changes data that the run's result does not have. `server` is empty for a file.
  void write_elsewhere(Protocol protocol, const std::string& server, const std::string& object);

 private:
  FakeRun& run_;
  std::size_t unit_;
};

/// Returns the status of the response.
using FakeHandler = std::function<int(FakeRequest&)>;
using FakeInvariant = std::function<bool(FakeData data, std::int64_t succeeded)>;

/// A scenario without an order gets four requests a second, one after the other. Of the faults, it
/// knows a crash and a pause at a point or at the stop.
class FakeApplication final : public directed::Experiments {
 public:
  explicit FakeApplication(FakeHandler of_requests) : handler(std::move(of_requests)) {}

  FakeHandler handler;
  FakeInvariant invariant{};
  std::set<std::string> checked_data{};  // that the invariant reads
  std::size_t loads = 1;
  std::size_t requests = 16;  // of a busy run
  std::size_t senders = 2;    // of each load
  bool has_threads = false;   // A replica serves a rival while another request is stopped.
  bool has_batches = false;   // in which the handler keeps its memory
  bool differs_by_request = false;
  FakeData prepared{};
  std::set<std::string> unwatched_keys{};  // whose changes are missing in the data of a run
  std::vector<std::string> recorded{};     // If it has the names of the loads, those are recorded.

  std::vector<Scenario> runs{};  // the fresh ones
  std::size_t experiments_in_batches = 0;

  Outcome run_one(const Scenario& scenario) override;
  std::unique_ptr<Experiments> start_batch() override;

  /// It names the services cache, db and queue, of which the last one is not compared.
  static Scenario scenario();
  Outcome busy_run() { return run_one(scenario()); }
  /// The third request is overtaken by the fourth before a statement, such as "SET sum".
  Outcome busy_run_with_overlap(const std::string& statement) const;

 private:
  class Batch;

  static inline std::mutex mutex;  // A member would make it immovable.
};

/// The name of a statement in an order, and that of its point.
std::string stop_before(const std::string& statement, const std::string& server = "cache-1");
std::string point_before(const std::string& statement);

}  // namespace lockstep::tests
