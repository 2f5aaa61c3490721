#pragma once
// What the units of work of a run did. Only a directed run has more than its requests.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/order.hpp"

namespace lockstep {

struct UnitRun {
  OrderedUnit unit{};
  std::string node{};  // that sent its latest statement
  WorldTime from = WorldTime::max();
  WorldTime to = WorldTime::max();
  std::vector<std::size_t> visits{};  // indices into EventLog::visits
  std::vector<std::size_t> events{};
  bool was_refused = false;  // It is a request that did not succeed.
  std::string status{};      // of a request's last response; empty if it got none
  /// If it ran alone, the tables and keys that it changed, also through triggers and cascades.
  std::set<std::string> changed{};
};

/// The object of the items that stand for the responses, and their field that names the request.
constexpr std::string_view responses_object = "responses";
constexpr const char* request_field = "request";
/// The field with the name of a Redis key.
constexpr const char* key_field = "key";
/// Those with its expiry, and with the place of an element in its list or stream.
constexpr const char* expiry_field = "expires";
constexpr const char* position_field = "position";
/// That with the consumer who has a pending entry of a stream.
constexpr const char* consumer_field = "pending_for";

/// It replaces each time in the data that lies within the compared units.
constexpr std::string_view current_time = "(now)";

inline std::string request_label(const OrderedUnit& request) {
  return std::to_string(request.request) + (request.is_repeat ? " again" : "");
}

/// The number of steps that the unit sends; 0 unless it is a whole series of several.
inline std::size_t length_of_series(const OrderedUnit& unit, const EventLog& log) {
  if (unit.is_job() || unit.step > 0 || unit.load > log.loads.size()) return 0;
  const std::size_t steps = log.loads[unit.load - 1].steps.size();
  return steps > 1 ? steps : 0;
}

/// A row, an element of a key, a call to a stub, or a response.
struct DataItem {
  std::string object;  // the table, the key without its IDs, or the stub
  std::map<std::string, std::string> fields{};
  std::int64_t count = 1;  // negative for an item of the earlier state that is gone
  bool is_of_key = false;
};

/// What the statements to SQL databases do not show. All names are in lower case.
struct SqlSchema {
  std::set<std::string> views{};
  std::set<std::string> tables_with_triggers{};  // or with rules or partitions
  std::set<std::string> routines{};              // the application's functions and procedures
  std::map<std::string, std::set<std::string>> children{};  // that refer to each table
};

struct UnitLog {
  std::vector<OrderedUnit> requests{};  // one for each of ApplicationLog::requests
  /// One for each unit of the order, and then the jobs that ran beside or after those.
  std::vector<UnitRun> units{};
  std::optional<std::size_t> stop{};  // the visit at which a unit stopped
  WorldTime resumed = WorldTime::max();
  bool is_complete = false;
  bool has_rival_stopped = false;
  std::vector<DataItem> data{};           // that the compared units have changed
  std::map<std::string, bool> is_read{};  // for each service, whether `data` has its changes
  std::string data_error = "the run ended before its data was read";
  WorldTime began{};  // after the start of the programs and the setup of the senders
  WorldTime read_at = WorldTime::max();
  std::set<std::string> unwatched{};  // written parts of those services that `data` lacks
  std::shared_ptr<const SqlSchema> schema = std::make_shared<SqlSchema>();
};

}  // namespace lockstep
