#pragma once
// Uses a program as its own specification: an interleaving must leave what one serial order of its
// units leaves. Line-Up (Burckhardt and others, 2010) has the same oracle.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/expected_data.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {

/// All orders of the compared units, without a stop. The first one has them as they are.
std::vector<Order> serial_orders_of(const Order& order);

struct Comparison {
  Status status = Status::holds;
  std::vector<DataDifference> differences{};  // from the nearest serial order
  bool has_error = false;                     // A request has failed in a way that none expects.
  std::string obstacle{};                     // if the status is unknown
  std::set<std::string> blind{};              // if it holds, apart from these values
};

class SerialOrders {
 public:
  /// Both should remember their outcomes. `runs` may be a batch.
  SerialOrders(DataFilter filter, Experiments& runs, Experiments& fresh)
      : filter_(std::move(filter)), runs_(&runs), repeats_(&runs), fresh_(&fresh) {}

  /// The same comparison, as if the user accepted nothing.
  SerialOrders without_accepted() const;
  /// The same knowledge of what varies, and the same repeats, for runs that are made elsewhere.
  SerialOrders for_runs(Experiments& runs) const;

  /// The same comparison of only some items.
  SerialOrders with_only(std::function<bool(const DataItem&)> is_compared) const;

  /// From now on, the response headers count in which these runs pass on a value of a store, and
  /// those that depend on the order and on nothing else.
  void compare_stored_headers(const std::vector<Outcome>& serial_runs);

  /// `race` has the same units as the interleaving, perhaps on other replicas. A cycle of reads and
  /// writes on a value that cannot be compared is a difference too.
  Comparison compare(const Outcome& interleaved, const Order& race);
  /// Compares it with exactly these orders.
  Comparison compare(const Outcome& interleaved, const std::vector<Order>& orders);
  /// Makes the further runs that a difference is worth, and allows what they show to be harmless:
  /// IDs from a counter, the effects of the delay alone, and random choices among few values.
  Comparison examine(const Outcome& interleaved);

  /// The result of a serial order; nothing if its statuses or its numbers of items vary.
  std::optional<ExpectedData> expected_of(const Outcome& serial);
  const std::set<std::string>& not_compared() const { return not_compared_; }

 private:
  /// A serial order, and the requests whose responses do not count in it.
  struct Allowed {
    Order order;
    std::set<std::string> refused{};
  };

  Data data_of(const Outcome& outcome, const std::set<std::string>& refused = {}) const;
  std::optional<Outcome> repeat_of(const Outcome& serial);
  std::optional<ExpectedData> expected_of(const Outcome& serial,
                                          const std::set<std::string>& refused);
  Comparison compare_data(const Outcome& interleaved, const Order& race);
  Comparison compare_with(const Outcome& interleaved, const std::vector<Allowed>& orders);
  bool is_refusal(const Outcome& interleaved, std::size_t unit, const Order& race);
  std::vector<Allowed> orders_with_refusals(const Outcome& interleaved, const Order& race);
  std::vector<Allowed> orders_of_whole_requests(const Outcome& interleaved);
  std::vector<Allowed> orders_with_delay(const Outcome& interleaved) const;
  void find_id_counters(const Outcome& serial);
  std::vector<DataDifference> differences_of_repeat(const Outcome& serial, const Outcome& other);
  void ignore_what_differs(const Outcome& serial, const Outcome& other);

  DataFilter filter_;
  std::function<bool(const DataItem&)> is_compared_;
  Experiments* runs_;
  Experiments* repeats_;
  Experiments* fresh_;
  std::vector<std::string> counters_;  // the Redis keys that give IDs, as in Order::counters
  std::set<std::string> headers_;
  std::set<std::string> not_compared_;
  bool does_delay_matter_ = false;
};

}  // namespace lockstep::directed
