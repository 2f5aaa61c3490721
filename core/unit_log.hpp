#pragma once
// What the units of work of a run did. Only a directed run has more than its requests.

#include <map>
#include <optional>
#include <string>
#include <vector>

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
};

/// The object of the items that stand for the responses, and their field with the request's number.
constexpr std::string_view responses_object = "responses";
constexpr const char* request_field = "request";

/// A row, an element of a key, a call to a stub, or a response.
struct DataItem {
  std::string object;  // the table, the key without its IDs, or the stub
  std::map<std::string, std::string> fields{};
  std::int64_t count = 1;  // negative for a row of the initial state that is gone
};

struct UnitLog {
  std::vector<OrderedUnit> requests{};  // one for each of ApplicationLog::requests
  /// One for each unit of the order, and then the jobs that ran beside or after those.
  std::vector<UnitRun> units{};
  std::optional<std::size_t> stop{};  // the visit at which a unit stopped
  WorldTime resumed = WorldTime::max();
  bool is_complete = false;
  std::vector<DataItem> data{};           // that the units have changed
  std::map<std::string, bool> is_read{};  // for each service, whether `data` has its changes
  std::string data_error = "the run ended before its data was read";
};

}  // namespace lockstep
