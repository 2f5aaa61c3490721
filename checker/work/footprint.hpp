#pragma once
// The data that each statement of a unit uses, and where the order of two units can matter.

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "core/unit_log.hpp"

namespace lockstep {

struct DataUse {
  enum class Kind : std::uint8_t {
    read,
    insert,  // of SQL. Two of them commute, unless one fails, which makes it a write.
    write
  };

  Kind kind{};
  std::string store{};
  std::string object{};          // empty for all data of the store
  const Event* event = nullptr;  // With these two, it concerns only some rows.
  const DataAccess* access = nullptr;
  bool is_visible = true;  // A write in a transaction only blocks other writes, until its commit.

  bool operator==(const DataUse&) const = default;
};

struct FootprintStatement {
  UnitStatement place{};
  std::vector<DataUse> uses{};
  bool commits_write = false;  // of its own to an SQL database, so no stop can come in between
};

struct Footprint {
  std::vector<FootprintStatement> statements{};
  std::shared_ptr<const EventLog> log{};  // which the uses point into

  bool writes() const;
};

/// Whether the SQL statement runs a function or procedure of the application.
bool calls_routine(const Event& event, const SqlSchema& schema);
/// Empty unless the statement publishes a message to a channel of Redis or PostgreSQL.
std::string channel_of(const Event& event);
/// Whether the HTTP method sets the state of its target, whatever that was (RFC 9110).
bool replaces_resource(std::string_view method);

/// The places at which a unit with these visits can stop.
std::vector<UnitStatement> statements_of(const EventLog& log,
                                         const std::vector<std::size_t>& visits);
/// A trigger, a view or a function may use data that no statement names, so they count widely.
Footprint footprint_of(const Outcome& outcome, std::size_t unit);

template <class Predicate>
Footprint without_uses(Footprint unit, const Predicate& is_left_out) {
  for (FootprintStatement& statement : unit.statements) std::erase_if(statement.uses, is_left_out);
  return unit;
}

/// They have a unique constraint, so the order of their inserts matters.
std::set<std::string> tables_with_refused_inserts(const std::vector<Footprint>& units);
void let_inserts_conflict(const std::set<std::string>& tables, Footprint& unit);

/// Whether a write has matched nothing or was rolled back, or a lock was refused.
bool is_failed_write(const Event& event);

enum class RowMatch : std::uint8_t { same_rows, any_rows };

/// The statements of `unit` that cannot be swapped with those of the rivals. A stop before any
/// other statement has the same result as one before the next of these.
std::vector<std::size_t> conflicts_of(const Footprint& unit, const std::vector<Footprint>& rivals,
                                      RowMatch rows = RowMatch::same_rows);
/// All but the first, before which the rivals would simply come first. It adds a stop inside each
/// statement that reads what they write, and then commits by itself.
std::vector<UnitStatement> stops_of(const Footprint& unit, const std::vector<Footprint>& rivals,
                                    RowMatch rows = RowMatch::same_rows);
/// The stops right after and right before each of these statements, as long as another follows and
/// precedes. They differ in what no statement shows, such as the mutexes that are held.
std::set<std::size_t> stops_around(const std::vector<std::size_t>& conflicts);

}  // namespace lockstep
