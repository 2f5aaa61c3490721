// Which request of a directed run a statement belongs to, on logs that are written by hand.
#include "checker/work/assignment/assignment.hpp"

#include <gmock/gmock.h>

namespace lockstep {
namespace {

/// The first request stops at 2 s. Its rival begins at 3 s, and both are open until 9 s.
class StoppedRequest : public testing::Test {
 protected:
  StoppedRequest() {
    order.units = {{"app-1", 1, 1, 1}, {"app-1", 2, 1, 2}};
    log.units = {{order.units[0], "app-1", WorldTime(1s), WorldTime(9s)},
                 {order.units[1], "app-1", WorldTime(3s), WorldTime(9s)}};
    log.stop = 0;
    log.resumed = WorldTime(5s);
    events.connections.resize(1);
    events.visits.resize(1);
  }

  void sends(const std::string& node, const std::string& shape, Duration at) {
    events.events.push_back({.protocol = Protocol::redis,
                             .shape = shape,
                             .index = events.events.size(),
                             .client = node,
                             .connection = 0,
                             .sent = WorldTime(at)});
  }

  void assign() {
    const auto serves = [](const std::string& node, const OrderedUnit& request) {
      return node == request.node;
    };
    assign_to_ordered_requests(events, log, {order, serves, "app-1", true});
  }

  Order order;
  UnitLog log;
  EventLog events;
};

TEST_F(StoppedRequest, GetsNoStatementOfItsNodeDuringTheStop) {
  sends("app-1", "GET", 2s);
  sends("app-1", "GET", 4s);
  sends("worker-1", "GET", 4s);
  sends("app-1", "SET", 4s);
  sends("app-1", "GET", 10s);
  assign();
  EXPECT_THAT(log.units[0].events, testing::ElementsAre(0U));
  EXPECT_THAT(log.units[1].events, testing::ElementsAre(1U, 3U));
}

TEST_F(StoppedRequest, SendsEachStatementAsOftenAsARivalThatWasKeptOut) {
  sends("app-1", "GET", 2s);
  for (const char* shape : {"SET", "GET", "SET"}) sends("app-1", shape, 6s);
  assign();
  EXPECT_THAT(log.units[0].events, testing::ElementsAre(0U, 1U));
  EXPECT_THAT(log.units[1].events, testing::ElementsAre(2U, 3U));
}

}  // namespace
}  // namespace lockstep
