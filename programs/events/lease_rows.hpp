#pragma once
// Recognizes a table whose rows are leases. Such a table has a statement that selects a row whose
// deadline has passed, and moves that deadline or deletes the row. Names play no part.

#include <map>
#include <set>
#include <string>

#include "core/events.hpp"

namespace lockstep::events {

class LeaseRows {
 public:
  void learn(const Event& event);
  void add_locks(Event& event) const;

 private:
  struct Table {
    std::string deadline{};        // the column
    std::set<std::string> keys{};  // the columns that name a row; none if there is one row
    /// How long after the column's time a lease ends. It is zero for an expiry, and the length of
    /// the lease for the time of a heartbeat.
    Duration grace{};
  };

  static void add_operations(const Table& table, const DataAccess& access, Event& event);

  std::map<std::string, Table> tables_;
};

}  // namespace lockstep::events
