#pragma once
// Puts the requests of a team's tests and their fixtures into one list. Most test runners roll
// each test back, so the list also says until when each item has an effect.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/recorded/in_process_requests.hpp"

namespace lockstep::deployment {

/// Give it everything in the order of time.
class SuiteHistory {
 public:
  /// A request that went over the network.
  void add_request(Exchange exchange);
  void add_call(const InProcessCall& call);
  /// Any request of the tests' process to a store.
  void add_statement(const Event& event, Exchange exchange);

  /// Leaves out the statements whose effect no request has seen.
  Exchanges take() &&;

 private:
  struct Item {
    Exchange exchange;
    bool is_in_process = false;
    bool is_durable = false;  // No rollback of the tests undoes all of it.
    /// By connection, when it last wrote something that was never committed.
    std::map<std::size_t, WorldTime> uncommitted{};
  };
  struct Savepoint {
    std::string name;  // empty for the beginning of the transaction
    std::size_t items = 0;
    WorldTime at{};
  };
  struct Transaction {
    std::optional<std::size_t> first_event{};
    std::vector<Savepoint> savepoints{};
  };

  void add(Item item);
  void follow_transaction(const Event& event);
  void roll_back(std::size_t connection, const Savepoint& savepoint);
  void undo_from(std::size_t item);

  std::vector<Item> items_;
  std::vector<std::size_t> live_;  // the items that nothing has undone
  std::set<std::size_t> unseen_;   // statements that were rolled back among durable items
  std::map<std::size_t, Transaction> transactions_;  // by connection
  std::optional<std::size_t> latest_call_;
  WorldTime call_from_{};
  WorldTime call_to_{};
};

/// The linked requests, without the queries whose results no later one uses. Each `needs` the
/// latest earlier one that has not been undone.
RecordedRequests requests_of_suite(const Exchanges& exchanges);

}  // namespace lockstep::deployment
