#pragma once
// What a Redis command or an SQL statement means for the data and for locks.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/application_log.hpp"
#include "programs/deployment/sql_text.hpp"
#include "programs/deployment/wire/decoder.hpp"

namespace lockstep::deployment {

struct LockCall {
  enum class Action : std::uint8_t {
    none,
    acquire,
    extend,
    release,  // of the caller's own grant
    remove,   // of anybody's grant
    end_transaction,
    end_session  // releases all locks of the connection
  };
  /// What ends the grant, besides a release.
  enum class Scope : std::uint8_t { lease, session, transaction };
  /// The reply that means success.
  enum class Success : std::uint8_t { truthy, nil, any_row };

  Action action = Action::none;
  std::string lock{};
  std::string owner{};                   // the token of an acquire
  std::vector<std::string> arguments{};  // of a script; one of them may be a token
  Duration lease{};
  Scope scope = Scope::lease;
  Success success = Success::truthy;
  std::string method{};    // for people: "SET NX", "pg_advisory_lock"
  bool succeeded = false;  // false until the reply has come

  bool is_granted_by(const WireReply& reply) const;
};

struct Meaning {
  WireStatementKind kind = WireStatementKind::other;
  std::string object{};
  LockCall call{};
};

/// The Lua scripts that clients have sent, by their SHA-1.
using RedisScripts = std::map<std::string, std::string>;

/// A command that may be part of a lock is a write until its key turns out to be one.
Meaning meaning_of_command(const WireRequest& words, RedisScripts& scripts, WallTime now);
Meaning meaning_of_sql(const SqlText& sql, bool is_in_transaction);

}  // namespace lockstep::deployment
