#pragma once
// What a unit did when it ran alone, in a form that tells its branches apart.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "checker/work/footprint.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {

/// What the programs do without any request.
struct Background {
  /// Their shapes, each after the group of programs that sends it.
  std::set<std::pair<std::string, std::string>> statements{};
  std::set<std::string> objects{};  // that they change, without IDs

  /// A request may send the same statement as a timer does.
  bool has(const Event& event) const;
};

/// `idle` is the run of an order without units.
Background background_of(const Outcome& idle);
/// For each group of programs, what its timers read and then overwrite in a later statement,
/// without a row lock. A timer is no unit, so no request can be made to come in between.
std::map<std::string, Footprint> data_rewritten_by_timers(const Outcome& outcome,
                                                          const Background& background);
/// The tables and keys, without IDs, that its units have written or tried to write.
std::set<std::string> written_objects(const Outcome& outcome, const Background& background);
/// The tables and keys that the programs have changed at any time, in the same form.
std::set<std::string> changed_objects(const Outcome& outcome);
/// For each of those, a request of a busy run that has changed it without meeting a conflict.
std::map<std::string, std::string> writers_in(const Outcome& busy);
/// How long after the end of a request the run's last change came that no unit has made.
Duration late_work_in(const Outcome& outcome, const Background& background);

struct UnitSummary {
  /// Its status, and its statements with the kinds of their results.
  std::string kind{};
  std::set<std::pair<std::string, std::string>> statements{};  // of that kind, after their objects
  std::string status{};
  std::set<std::string> writes{};               // those of the statements that try to change data
  std::set<std::string> loops{};                // those that it sends more than once
  std::set<std::string> changes{};              // the ways in which it has changed each object
  std::map<std::string, std::string> values{};  // that it has written or answered, by their places
  Footprint footprint{};
  bool has_succeeded = false;

  /// Its values, without the number of its request.
  std::map<std::string, std::string> results() const;
};

/// One for each unit of the order, from Order::compared_from on. Statements on data that is never
/// `written`, such as a framework's first queries, make no other kind.
std::vector<UnitSummary> summaries_of(const Outcome& serial, const std::set<std::string>& written,
                                      const Background& background);

}  // namespace lockstep::directed
