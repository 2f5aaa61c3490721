#pragma once
// Who has a lane in the picture of a run, and what each of them shows at an instant: what a client
// believes, whom the service has granted the lock, and what the data holds.

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"

namespace lockstep::reports {

/// Of each process, the first one of the same client: whoever crashed goes on as another process.
class FirstProcess {
 public:
  explicit FirstProcess(const Record& record);
  std::int64_t operator()(std::int64_t process) const;

 private:
  std::vector<std::int64_t> first_{};
};

enum class ClientState : std::uint8_t { runs, sleeps, is_down };

/// When somebody looks. Several things may happen at one time: of those that the picture tells in a
/// moment of its own, only the ones up to `moment` have happened then.
struct Instant {
  static constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
  // NOLINTNEXTLINE(google-explicit-constructor): a time alone is one, too
  Instant(WorldTime time, std::size_t index = all) : at(time), moment(index) {}
  WorldTime at;
  std::size_t moment;
};

/// What is true of a client at an instant.
struct ClientView {
  std::vector<std::string> held{};  // the locks that it believes it holds
  WorldTime since{};                // from when on it has believed in the first of them
  bool overslept = false;  // it was paused when its time was up, and will go on as if it had it
  bool mistaken = false;   // the service has not granted it one of them, or not any more
  std::optional<std::string> awaited{};  // the lock that it waits for
  ClientState state = ClientState::runs;
};

/// A grant that is alive.
struct Granted {
  std::int64_t client = -1;
  WorldTime since{};
  bool operator==(const Granted&) const = default;
};

class Witnesses {
 public:
  /// `clients` by their first process, `locks` and `data` by name. Lanes are in the order of the
  /// clients' numbers, so that in every picture each stands on its own side. No lock has a lane
  /// where nobody told what the service did.
  Witnesses(const Outcome& outcome, std::vector<std::int64_t> clients,
            std::vector<std::string> locks, std::string data);

  const std::vector<std::int64_t>& clients() const { return clients_; }
  const std::vector<std::string>& locks() const { return locks_; }
  const std::string& data() const { return data_; }  // empty: nothing was read or written

  /// Tells in which moment each event of the service is told, by its index in the record.
  void set_moments(std::map<std::size_t, std::size_t> told_in) { told_in_ = std::move(told_in); }

  ClientView client_at(std::int64_t process, Instant when) const;
  /// Of a lock, at the service, in the order in which they were made.
  std::vector<Granted> grants_at(const std::string& lock, Instant when) const;
  /// What the data holds, as far as anybody told.
  std::optional<std::int64_t> value_at(WorldTime at) const;

 private:
  bool overslept(const Belief& belief, WorldTime at) const;

  const Record& record_;
  FirstProcess client_of_;
  std::vector<std::int64_t> clients_;
  std::vector<std::string> locks_;
  std::string data_;
  std::vector<WaitSpan> waits_;
  std::map<std::size_t, std::size_t> told_in_{};
};

}  // namespace lockstep::reports
