#pragma once
// What a run of a whole application leaves behind, in addition to its holds: the statements that it
// sent to its services, the requests of its load, and the results of its invariants.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "core/verdict.hpp"

namespace lockstep {

enum class WireStatementKind : std::uint8_t { other, read, write, commit, lock };

/// An SQL statement or a Redis command, as its client saw it.
struct WireStatement {
  WorldTime sent{};
  WorldTime answered = WorldTime::max();
  /// When other clients could see a write: at its reply, or at the reply to its commit.
  WorldTime committed = WorldTime::max();
  std::string client{};
  std::string server{};
  std::uint64_t connection = 0;  // unique in the run
  WireStatementKind kind = WireStatementKind::other;
  std::string object{};  // the table, key or lock
  std::string text{};
  std::string reply{};
  bool failed = false;
};

/// How a service ended a grant before its holder released it.
enum class GrantLoss : std::uint8_t { none, expired, deleted, server_restarted, disconnected };

/// The statements behind a belief. All numbers are indices into ApplicationLog::statements.
struct InferredHold {
  std::size_t acquire = 0;
  std::optional<std::size_t> release{};
  Duration lease{};  // zero if the lock has none
  GrantLoss loss = GrantLoss::none;
  WorldTime lost_at{};
  std::optional<std::size_t> deleted_by{};
};

/// A failed request certainly had no effect. An unknown one may have had any.
enum class RequestResult : std::uint8_t { unknown, succeeded, failed };

struct LoadRequest {
  WorldTime sent{};
  std::string replica{};  // empty for a command
  std::string text{};     // "POST /wallets/1/deposit"
  RequestResult result = RequestResult::unknown;
  std::string reply{};  // "500 Internal Server Error", or why there was no answer
};

struct InvariantResult {
  std::string name;
  Status status = Status::unknown;
  WorldTime at{};
  std::string values{};      // "balance is 4, but sum(amount) is 6", or why it is unknown
  std::string queries{};     // the text of its queries, which names the tables and keys
  std::string duplicate{};   // the item that an "at most once" found twice
  bool lacks_items = false;  // An "at least once" has missed some.
  std::string missing{};     // the first of those
};

/// Whether each replica served a request again after the faults had ended.
struct ReplicaRecovery {
  bool tested = false;
  std::string broken_replica{};  // empty if all recovered
  std::string symptom{};
};

struct ApplicationLog {
  bool is_deployment = false;
  std::vector<WireStatement> statements{};  // in the order in which they were sent
  /// One for each of Record::beliefs if the statements show their grants, and else none.
  std::vector<InferredHold> holds{};
  std::vector<std::string> inferred{};  // one phrase for each kind of lock that was inferred
  std::vector<LoadRequest> requests{};  // Request number n has the index n - 1.
  std::vector<InvariantResult> invariants{};
  ReplicaRecovery recovery{};
};

}  // namespace lockstep
