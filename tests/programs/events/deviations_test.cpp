// The deviations that need a pooler, a lost reply or a second run, on conversations.
#include <gmock/gmock.h>

#include <cctype>
#include <map>

#include "tests/programs/events/diagnosed_network.hpp"

namespace lockstep::events {
namespace {

using testing::HasSubstr;
using testing::Not;
using Link = TestNetwork::Connection;

Link& postgres_link(TestNetwork& network, const std::string& client, const std::string& server) {
  Link& link = network.connect(client, server);
  network.exchange(link, wire::pg::startup(), wire::pg::ready());
  return link;
}

void call_through_pooler(TestNetwork& network, Link& client, Link& session,
                         const std::string& function, const std::string& result) {
  const std::string query = wire::pg::query("SELECT " + function + "(7)");
  const std::string answer = wire::pg::value(result, wire::pg::boolean) + wire::pg::ready();
  network.request(client, query);
  network.exchange(session, query, answer);
  network.reply(client, answer);
}

std::string cause_of_failed_unlock(bool changes_session) {
  TestNetwork network;
  Link& first = postgres_link(network, "pool-1", "db-1");
  Link& second = postgres_link(network, "pool-1", "db-1");
  Link& holder = postgres_link(network, "app-1", "pool-1");
  call_through_pooler(network, holder, first, "pg_try_advisory_lock", "t");
  call_through_pooler(network, holder, changes_session ? second : first, "pg_advisory_unlock", "f");
  call_through_pooler(network, postgres_link(network, "app-2", "pool-1"), second,
                      "pg_try_advisory_lock", "f");
  return diagnosis_of(network, "deadlock-freedom").cause;
}

TEST(Deviations, APoolerIsBlamedOnlyIfItPassedTheReleaseToAnotherSession) {
  EXPECT_THAT(cause_of_failed_unlock(true),
              HasSubstr("returned f, because the pooler pool-1 sent it on another connection"));
  EXPECT_THAT(cause_of_failed_unlock(false),
              testing::AllOf(HasSubstr("returned f"), Not(HasSubstr("pooler"))));
}

TEST(Deviations, ARetryIsRefusedByTheWriteWhoseReplyWasLost) {
  TestNetwork network;
  Link& lost = network.connect("app-1", "cache-1");
  const redis::Words acquire{"SET", "job", "a", "NX"};
  network.request(lost, wire::resp(acquire));
  std::string reply = redis::to_resp(network.execute(lost, acquire));
  lost.server->sent(reply, lost.server_thread);
  network.call(network.connect("app-1", "cache-1"), acquire);
  network.call(network.connect("app-2", "cache-1"), {"SET", "job", "b", "NX"});
  const Diagnosis found = diagnosis_of(network, "deadlock-freedom");
  EXPECT_THAT(found.cause, HasSubstr("Its own write then refused its retry"));
  EXPECT_EQ(found.mechanism, "unanswered-create");
}

/// Each letter is a request: the lower case by app-1, and the upper case by app-2.
void deposit(TestNetwork& network, std::string_view steps) {
  Link* const links[] = {&network.connect("app-1", "cache-1"),
                         &network.connect("app-2", "cache-1")};
  for (const char step : steps) {
    const std::map<int, redis::Words> requests{
        {'a', {"SET", "lock", step < 'a' ? "two" : "one", "NX", "PX", "9000"}},
        {'g', {"GET", "balance"}},
        {'s', {"SET", "balance", "1"}},
        {'r', {"DEL", "lock"}}};
    network.call(*links[step < 'a' ? 1 : 0], requests.at(std::tolower(step)));
  }
}

std::string cause_of_damage(std::string_view failing, std::string_view passing) {
  TestNetwork control;
  deposit(control, passing);
  const std::vector<locks::Grant> grants = control.finish().grants;
  const auto log = std::make_shared<EventLog>(control.log());
  log->grants = grants;
  const auto record = std::make_shared<Record>();
  record->events = log;
  Outcome outcome;
  outcome.counterfactuals = {
      {.change = {}, .prevented = {"invariants"}, .calm = true, .record = record}};
  TestNetwork network;
  deposit(network, failing);
  return diagnosis_of(network, "invariants", outcome, false).cause;
}

TEST(Deviations, AWriteAfterTheReleaseIsTheCauseOnlyIfHealthyHoldsCoverIt) {
  EXPECT_THAT(cause_of_damage("agrAGsSR", "agsrAGSR"),
              HasSubstr("app-1's call to release lock came before its SET on balance"));
  EXPECT_THAT(cause_of_damage("agrAGsSR", "agrsAGRS"), HasSubstr("not known"));
}

TEST(Deviations, AWriteAfterTheReleaseIsNoCauseIfNobodyCameInBetween) {
  EXPECT_THAT(cause_of_damage("agrsAGSR", "agsrAGSR"), HasSubstr("not known"));
}

}  // namespace
}  // namespace lockstep::events
