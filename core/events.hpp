#pragma once
// What real programs did, as typed events. formats/protocols/ decodes them from bytes, and all
// other code reads their fields. The members named `text` are for people, and no decision may use
// them.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "core/recorded_request.hpp"

namespace lockstep {

/// `file` is a system call on the shared directory, and `output` is a line that a program printed.
enum class Protocol : std::uint8_t {
  unknown,
  redis,
  postgres,
  mysql,
  http,
  file,
  output,
  zookeeper,
  etcd,
  mongodb,
  nats,
  dynamodb,
  s3,
  kubernetes,
  consul
};

constexpr bool is_sql(Protocol protocol) {
  return protocol == Protocol::postgres || protocol == Protocol::mysql;
}

/// Stores whose API is HTTP. A condition that fails and a key that is missing are answers, and not
/// errors: the result is `ok`, and the access has no effect.
constexpr bool is_http_store(Protocol protocol) {
  return protocol == Protocol::dynamodb || protocol == Protocol::s3 ||
         protocol == Protocol::kubernetes || protocol == Protocol::consul;
}

constexpr bool is_over_http(Protocol protocol) {
  return protocol == Protocol::http || is_http_store(protocol);
}

constexpr bool is_data_store(Protocol protocol) {
  return protocol == Protocol::redis || protocol == Protocol::mongodb ||
         protocol == Protocol::nats || is_sql(protocol) || is_http_store(protocol);
}

/// These services have keys that end with a session or a lease, and not with a connection.
constexpr bool is_coordination(Protocol protocol) {
  return protocol == Protocol::zookeeper || protocol == Protocol::etcd;
}

/// A parameter, a column of a row, or a Redis reply.
struct Datum {
  /// `status` and `error` are the replies of Redis that start with + and -.
  enum class Type : std::uint8_t { null, boolean, number, string, list, status, error };

  Type type = Type::null;
  std::string bytes{};  // as the server prints the value; a boolean is "t" or "f"
  std::vector<Datum> items{};

  bool is_null() const { return type == Type::null; }
  bool operator==(const Datum&) const = default;
};

/// A column of a table, a field of a Redis hash, or an HTTP header.
struct Field {
  std::string name{};
  Datum value{};                   // null also if the server computes it
  std::optional<WallTime> time{};  // set if the value is a time within a year of the client's clock
  bool is_relative = false;        // the new value depends on the old one, as in `n = n + 1`
};

/// What an event did to one table, key or file.
struct DataAccess {
  enum class Kind : std::uint8_t {
    read,
    create,     // only if it does not exist: SET NX, INSERT, mkdir
    overwrite,  // with values that the client chose
    adjust,     // relative to the current value: INCR, RPUSH, `n = n + 1`
    take,       // removes an item and returns it: LPOP
    expire,     // sets only the TTL
    remove
  };

  Kind kind = Kind::read;
  std::string object{};         // empty for all keys, as in FLUSHDB
  bool has_effect = false;      // a read found something, or a write matched something
  bool is_conditional = false;  // it depends on the object's state, or returns that state
  std::vector<Field> where{};   // the equalities that select rows, or the fields of a hash
  std::vector<Field> values{};  // what it writes
  Duration ttl{};               // zero if it sets none
  /// Set if it selects rows whose column is earlier than a time, as a lease's takeover does.
  std::optional<Field> earlier_than{};
  bool has_other_condition = false;  // than the equalities in `where`
  bool server_picks_rows = false;    // by a subquery or LIMIT, so `where` does not identify them
  /// etcd's range of keys begins with `object`, and ends before this one. A zero byte is no limit.
  std::string range_end{};
  bool admits_absence = false;  // One alternative of its condition is that the object is missing.
  std::size_t key_fields = 0;   // DynamoDB: so many fields at the front of `where` name the item

  bool writes() const { return kind != Kind::read; }
  bool covers(const std::string& key) const {
    const bool has_no_limit = range_end.size() == 1 && range_end.front() == '\0';
    return key == object || (key > object && (has_no_limit || key < range_end));
  }
};

struct LockOperation {
  enum class Kind : std::uint8_t {
    acquire,
    release,  // of the caller's own grant
    renew,
    remove,       // of anybody's grant; of all locks if `lock` is empty
    check,        // reads who owns the lock
    release_all,  // of the connection's session locks
  };
  /// What ends a grant besides a release: a key's TTL, a row's deadline, or the server.
  enum class Scope : std::uint8_t { key, row, session, transaction };

  Kind kind = Kind::acquire;
  Scope scope = Scope::key;
  std::string lock{};
  std::string method{};  // for people: "SET NX", "pg_advisory_lock"
  bool succeeded = false;
  bool is_shared = false;
  bool is_identified = true;             // false if only the server knows which lock is meant
  std::string owner{};                   // the token that an acquire stores
  std::vector<std::string> arguments{};  // of a function or script; one may be the caller's token
  Duration lease{};
  std::optional<Duration> timeout{};  // of a lock function; none if it waits without a limit
};

/// What an event shows about a session of ZooKeeper or a lease of etcd, and about its keys.
struct SessionFact {
  enum class Kind : std::uint8_t {
    renewed,  // The session lasts for `ttl` from this request.
    closing,  // The client asks to end the session.
    created,  // The key did not exist, and now belongs to the session.
    refused,  // It was to be created in that way, but it exists.
    locked,   // etcd's lock service has created the key, and found no older sibling.
    listed,   // The key has the children `names`.
    watched,
    absent
  };

  Kind kind{};
  std::string key{};
  std::int64_t session = 0;
  Duration ttl{};
  /// In etcd, that of a creation. A listing with one leaves out all keys that are newer.
  std::int64_t revision = 0;
  std::vector<std::string> names{};  // oldest first; etcd may return only the first or last ones
};

struct EventResult {
  /// A statement is `skipped` after an error in its message, or if its MULTI was aborted.
  enum class Status : std::uint8_t { pending, ok, error, skipped };

  Status status = Status::pending;
  std::string code{};  // "23505", "NOSCRIPT", "1213", "EEXIST", or an HTTP status
  std::string text{};  // the value, the first row, "UPDATE 1", or the error message
  std::vector<std::string> columns{};
  std::vector<std::vector<Datum>> rows{};       // A Redis reply is one row with one value.
  std::optional<std::uint64_t> row_count{};     // the rows that it returned or matched
  std::optional<std::uint64_t> changed_rows{};  // MySQL leaves out rows that had the value already
  std::vector<Field> headers{};                 // of an HTTP response, with names in lower case

  bool is_ok() const { return status == Status::ok; }
  bool is_error() const { return status == Status::error; }
};

/// `unknown` means the server's default, which the client has not changed.
enum class Isolation : std::uint8_t {
  unknown,
  read_uncommitted,
  read_committed,
  repeatable_read,
  serializable
};

/// What shows that an event belongs to its request or job.
enum class Attribution : std::uint8_t {
  none,          // Nothing does, and the event has no unit of work.
  thread,        // Its thread was serving only that request or job.
  only_request,  // Its process had no other open request.
  transaction    // Another statement of its transaction is attributed.
};

struct ThreadId {
  int process = 0;           // its PID in the node; 0 if it is unknown
  std::uint64_t thread = 0;  // counts the threads of the node

  auto operator<=>(const ThreadId&) const = default;
};

struct Event {
  enum class Action : std::uint8_t {
    other,
    setup,  // of the connection: AUTH, SELECT 2, PING, a keep-alive
    read,
    write,
    lock,  // calls a lock function, or locks a file
    begin,
    commit,
    rollback,
    subscribe,
    unsubscribe,
    open,      // a file
    request,   // over HTTP
    sent,      // bytes of an unknown protocol
    received,  // such bytes, or the notification of a watch
    report,    // a line of the worker protocol
    print
  };

  Protocol protocol = Protocol::unknown;
  Action action = Action::other;
  std::string name{};               // in upper case: "SET", "UPDATE", "POST", "FLOCK"
  std::string statement{};          // SQL with its placeholders, or the target of an HTTP request
  std::vector<Datum> parameters{};  // of SQL; the arguments of a Redis command; an HTTP body
  std::string shape{};              // equal for requests that differ only in their literals
  std::string text{};               // the request with its parameters, shortened
  std::string database{};           // empty for database 0 of Redis
  std::string script{};             // the SHA-1 of a Redis script, or the name of a function
  bool is_observed = true;          // false if the commands that the script called are unknown
  bool takes_job = false;           // it takes items from a queue, or tries to
  bool has_timeout = false;         // its SQL session has set a timeout for statements or locks
  std::vector<DataAccess> accesses{};
  std::vector<LockOperation> locks{};
  EventResult result{};

  std::size_t index = 0;                    // into EventLog::events
  std::string client{};                     // the node
  std::string server{};                     // empty for a file or a line
  std::optional<std::size_t> connection{};  // index into EventLog::connections
  ThreadId sender{};
  ThreadId reader{};     // the server's thread that read an HTTP request
  ThreadId responder{};  // and the one that answered it
  WallTime clock{};      // the client's, when it sent the request
  WorldTime sent{};
  WorldTime sent_fully{};      // A client may need several writes for one request.
  WorldTime read = never;      // by `reader`
  WorldTime replied = never;   // when the server sent its reply
  WorldTime answered = never;  // when the reply reached the client

  /// The first event of its transaction. A statement outside BEGIN or MULTI is its own.
  std::optional<std::size_t> transaction{};
  std::optional<std::size_t> committed_by{};  // none if its transaction did not commit it
  Isolation isolation = Isolation::unknown;
  /// The HTTP request that it serves, or the event that took its job from a queue.
  std::optional<std::size_t> unit{};
  Attribution attribution = Attribution::none;
  bool is_understood = true;  // false for an unknown command, or a statement that was not parsed
  std::vector<SessionFact> facts{};
};

/// Whether the event only prepares a connection or a transaction for what follows.
inline bool is_preamble(const Event& event) {
  return event.action == Event::Action::setup || event.action == Event::Action::begin;
}

/// Whether the request writes, locks or commits, or may do so unseen.
inline bool may_change(const Event& event) {
  if (event.protocol == Protocol::http) return event.name != "GET" && event.name != "HEAD";
  if (event.action == Event::Action::received) return false;
  return event.protocol == Protocol::unknown || event.action == Event::Action::commit ||
         !event.is_understood || !event.script.empty() || event.action == Event::Action::write ||
         std::ranges::any_of(event.accesses, &DataAccess::writes) ||
         std::ranges::any_of(event.locks, [](const LockOperation& lock) {
           return lock.kind != LockOperation::Kind::check;
         });
}

struct ObservedConnection {
  /// A `server` is a service or a proxy. A `tool` is the load or the query of an invariant.
  enum class Origin : std::uint8_t { application, server, tool };

  std::string client{};
  std::string server{};
  /// The cluster that the server belongs to, or else the server. For a proxy, it is what is behind.
  std::string store{};
  Origin origin = Origin::application;
  Protocol protocol = Protocol::unknown;
  bool is_readable = true;  // false after encryption or other bytes that could not be decoded
  std::vector<std::string> proxied_to{};  // the servers behind `server`, if that is a proxy
  WorldTime closed = never;
  WorldTime closed_by_server = never;
};

/// How a hold is known.
enum class HoldOrigin : std::uint8_t {
  reported,       // The program printed it.
  lock_function,  // or a row lock
  lock_key,       // The program treats this key or lease row as a lock.
  guessed_key     // It may be a cache or a marker. It can aim a fault, but it accuses nobody.
};

/// A lock that a store granted, as the events show it.
struct ObservedGrant {
  std::string lock{};  // with its database or server, if another lock has the same name
  std::string key{};   // LockOperation::lock
  std::string method{};
  LockOperation::Scope scope{};
  /// Its numbers are indices into EventLog::events.
  InferredHold hold{};
  WorldTime from = never;
  WorldTime to = never;
  BeliefEnd end = BeliefEnd::run_ended;
  HoldOrigin origin = HoldOrigin::lock_key;
  WorldTime expires = never;            // at the earliest, with all its renewals
  std::vector<std::size_t> renewals{};  // the holder's attempts, with or without success
  bool is_shared = false;
};

/// A program has reached a point (core/point.hpp).
struct PointVisit {
  enum class Kind : std::uint8_t { request, file_call, hold, answer };

  std::string point{};
  Kind kind = Kind::request;
  std::string client{};
  WorldTime at{};
  bool is_first_on_connection = false;
  std::optional<std::size_t> event{};  // the request or call, unless a fault prevented it
};

/// What a run shows about one load.
struct LoadEvidence {
  /// Each request of a `recording` is a load of its own. A `needed` one only prepares for others.
  enum class Kind : std::uint8_t { written, recording, recorded, needed };

  std::string name{};         // "POST /orders"
  std::string first_reply{};  // empty if it sent no request
  bool has_succeeded = false;
  bool has_overlapped = false;  // Two of its requests were open at once.
  // The rest is what its settings say.
  std::string group{};
  std::vector<std::string> steps{};  // their names; empty for a command
  std::vector<std::string> ids{};
  std::size_t senders = 1;
  bool differs_by_request = false;  // in more than its ID
  Kind kind = Kind::written;
  std::vector<std::size_t> needs{};  // the numbers of the loads that come before a recorded one
  /// If it ran a team's tests: their requests, those that cannot be sent again, and what failed.
  RecordedRequests recorded{};
  UnsentRequests unsent{};
  std::vector<std::string> failures{};
};

/// What the checks of one invariant show, besides their result.
struct InvariantEvidence {
  bool has_passed = false;          // at any check of the run
  std::set<std::string> objects{};  // the tables, keys and stubs that it reads
  bool reads_other_data = false;    // which no event shows
  bool saw_change = false;          // Its tables had other rows at the end than at the start.
};

struct UnitLog;

struct EventLog {
  std::deque<Event> events{};  // in the order in which they were sent
  std::deque<ObservedConnection> connections{};
  /// The event behind each of ApplicationLog::statements.
  std::vector<std::size_t> statements{};
  std::vector<ObservedGrant> grants{};  // in the order of `from`
  std::vector<PointVisit> visits{};     // empty unless a fault could wait for a point
  /// The index in `grants` for each of Record::beliefs; empty if the programs report their holds.
  std::vector<std::size_t> grants_of_holds{};
  std::vector<LoadEvidence> loads{};
  std::vector<InvariantEvidence> invariants{};  // one for each of ApplicationLog::invariants
  std::set<WorldTime> refused_exits{};          // Programs exited because their lock was taken.
  std::set<WorldTime> failed_disk_calls{};      // by a fault
  std::shared_ptr<UnitLog> units{};             // null without a deployment
  /// How many files the programs opened for ProgramRun::warms_up. It is right only after a fresh
  /// start.
  std::size_t files_of_warm_up = 0;

  /// Whether the program under test did it.
  bool is_from_application(const Event& event) const {
    return !event.connection ||
           connections[*event.connection].origin == ObservedConnection::Origin::application;
  }
};

/// When the client got the reply, or closed the connection without one.
inline WorldTime finished_at(const Event& request, const EventLog& log) {
  return request.connection
             ? std::min(request.answered, log.connections[*request.connection].closed)
             : request.answered;
}

/// `belief` must be an element of Record::beliefs.
inline HoldOrigin origin_of(const Belief& belief, const Record& record) {
  if (!record.events || record.events->grants_of_holds.empty()) return HoldOrigin::reported;
  const auto number = static_cast<std::size_t>(&belief - record.beliefs.data());
  return record.events->grants.at(record.events->grants_of_holds.at(number)).origin;
}

}  // namespace lockstep
