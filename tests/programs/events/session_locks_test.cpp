// Which keys of ZooKeeper and etcd are locks, and when their holds end.
#include <gtest/gtest.h>

#include "tests/formats/protocols/coordination_messages.hpp"
#include "tests/programs/events/diagnosed_network.hpp"

namespace lockstep::events {
namespace {

namespace grpc = wire::grpc;
namespace jute = wire::jute;

class ZookeeperClients : public testing::Test {
 protected:
  using Client = TestNetwork::Connection;

  Client& connect(const std::string& node, std::uint64_t session) {
    Client& client = network.connect(node, "zookeeper");
    network.exchange(client, jute::connect(), jute::session(session));
    return client;
  }
  void create(Client& client, const std::string& name, int error = 0) {
    network.exchange(client, jute::request(1, jute::node("/q/" + name, 1)),
                     jute::reply(jute::sized("/q/" + name), error));
  }
  std::string enqueue(Client& client, const std::string& role) {
    std::string name = role + "000000000" + std::to_string(++sequence);
    network.exchange(client, jute::request(1, jute::node("/q/" + role, 3)),
                     jute::reply(jute::sized("/q/" + name)));
    queue.push_back(name);
    list(client);
    return name;
  }
  void list(Client& client) {
    network.exchange(client, jute::request(8, jute::sized("/q") + '\0'),
                     jute::reply(jute::children(queue)));
  }
  void remove(Client& client, const std::string& name, int error = 0) {
    std::erase(queue, name);
    network.exchange(client, jute::request(2, jute::sized("/q/" + name) + jute::int32(-1)),
                     jute::reply("", error));
  }
  void work(const std::string& node) {
    network.call(network.connect(node, "redis"), {"INCR", "n"});
  }
  /// app-2 waits behind app-1.
  void take_turns(const std::string& first, const std::string& second,
                  bool works_meanwhile = false) {
    const std::string ahead = enqueue(a, first);
    const std::string behind = enqueue(b, second);
    network.exchange(b, jute::request(3, jute::sized("/q/" + ahead) + '\1'), jute::reply());
    if (works_meanwhile) work("app-2");
    remove(a, ahead);
    list(b);
    remove(b, behind);
  }
  /// app-1's session expires, and app-2 takes its node.
  void take_over() {
    create(a, "job");
    create(b, "job", -110);
    network.wait(6s);
    create(b, "job");
  }

  TestNetwork network;
  Client& a = connect("app-1", 1);
  Client& b = connect("app-2", 2);
  std::vector<std::string> queue;
  int sequence = 0;
};

TEST_F(ZookeeperClients, AQueueInWhichAClientWaitsIsALock) {
  take_turns("n-", "n-");
  const std::vector<locks::Grant> grants = network.finish().grants;
  ASSERT_EQ(grants.size(), 2u);
  EXPECT_EQ(grants[0].lock, "/q");
  EXPECT_EQ(grants[0].hold.lease, 4s);
  EXPECT_LT(grants[0].to, grants[1].from);
}

TEST_F(ZookeeperClients, AQueueWithTwoOwnersAtWorkIsNoLock) {
  take_turns("n-", "n-");
  enqueue(a, "n-");
  const std::string second = enqueue(b, "n-");
  work("app-2");
  remove(b, second);
  EXPECT_TRUE(network.finish().grants.empty());
}

TEST_F(ZookeeperClients, AReaderThatWaitsForAWriterHoldsNoLock) {
  take_turns("write", "write");
  take_turns("write", "read");
  EXPECT_EQ(network.finish().grants.size(), 3u);
}

TEST_F(ZookeeperClients, AnElectionWhoseFollowerWorksIsNoLock) {
  take_turns("n-", "n-", true);
  EXPECT_TRUE(network.finish().grants.empty());
}

TEST_F(ZookeeperClients, AMemberThatMeetsItsOwnOldNodeHoldsNoLock) {
  create(a, "member");
  Client& restarted = connect("app-1", 3);
  create(restarted, "member", -110);
  remove(restarted, "member");
  EXPECT_TRUE(network.finish().grants.empty());
}

TEST_F(ZookeeperClients, AHolderThatWorksAfterItsSessionOverlapsTheNext) {
  take_over();
  work("app-1");
  remove(b, "job");
  remove(connect("app-1", 3), "job", -101);
  const std::vector<locks::Grant> grants = network.finish().grants;
  EXPECT_EQ(grants.at(0).hold.loss, GrantLoss::expired);
  EXPECT_GT(grants.at(0).to, grants.at(1).from);
}

TEST_F(ZookeeperClients, AHolderThatOnlyCleansUpLateOverlapsNobody) {
  take_over();
  remove(b, "job");
  remove(connect("app-1", 3), "job", -101);
  const std::vector<locks::Grant> grants = network.finish().grants;
  EXPECT_LE(grants.at(0).to, grants.at(1).from);
}

TEST_F(ZookeeperClients, ALateDeleteEndsTheGrantOfTheNextHolder) {
  create(a, "job");
  remove(a, "job");
  take_over();
  remove(connect("app-1", 3), "job");
  const std::vector<locks::Grant> grants = network.finish().grants;
  EXPECT_EQ(grants.at(2).hold.loss, GrantLoss::deleted);
  EXPECT_EQ(grants.at(2).hold.deleted_by, grants.at(1).hold.release);
}

TEST_F(ZookeeperClients, AnEntryWhoseReplyWasLostIsTheCauseOfAStuckQueue) {
  network.request(a, jute::request(1, jute::node("/q/n-", 3)));
  queue.emplace_back("n-0000000000");
  std::string lost = jute::reply(jute::sized("/q/" + queue.back()));
  a.server->sent(lost, a.server_thread);
  Client& resumed = network.connect("app-1", "zookeeper");
  network.exchange(resumed, jute::connect(1), jute::session(1, 100'000));
  enqueue(b, "n-");
  EXPECT_EQ(diagnosis_of(network, "deadlock-freedom").mechanism, "unanswered-create");
}

class EtcdClients : public testing::Test {
 protected:
  using Client = TestNetwork::Connection;

  void call(Client& client, const std::string& path, const std::string& request,
            const std::string& reply) {
    stream += 2;
    network.exchange(client, grpc::call(stream, path, request), grpc::message(stream, reply));
  }
  Client& connect(const std::string& node, std::size_t lease) {
    Client& client = network.connect(node, "etcd");
    network.exchange(client, grpc::preface(), grpc::settings());
    call(client, "/etcdserverpb.Lease/LeaseGrant", grpc::number(1, 4),
         grpc::number(2, lease) + grpc::number(3, 4));
    return client;
  }
  void remove(Client& client, const std::string& key) {
    call(client, "/etcdserverpb.KV/DeleteRange", grpc::field(1, key), grpc::number(2, 1));
  }
  /// app-2 finds nobody ahead after this time.
  void wait_in_queue(Duration length) {
    const std::string older = grpc::field(1, "q/") + grpc::field(2, "q0") + grpc::number(13, 5);
    call(b, "/etcdserverpb.KV/Txn", grpc::put_if_absent("q/2", 2), grpc::was_put(6));
    call(b, "/etcdserverpb.KV/Range", older, grpc::field(2, grpc::field(1, "q/1")));
    call(b, "/etcdserverpb.Watch/Watch", grpc::field(1, grpc::field(1, "q/1")), grpc::number(3, 1));
    network.wait(length);
    call(b, "/etcdserverpb.KV/Range", older, "");
    remove(b, "q/2");
  }

  TestNetwork network;
  unsigned stream = 1;
  Client& a = connect("app-1", 1);
  Client& b = connect("app-2", 2);
};

TEST_F(EtcdClients, AKeyThatKeepsAnotherClientOutIsALock) {
  for (const char* key : {"job", "member"})
    call(a, "/etcdserverpb.KV/Txn", grpc::put_if_absent(key, 1), grpc::was_put(5));
  call(b, "/etcdserverpb.KV/Txn", grpc::put_if_absent("job", 2), "");
  call(a, "/etcdserverpb.Lease/LeaseRevoke", grpc::number(1, 1), "");
  const std::vector<locks::Grant> grants = network.finish().grants;
  ASSERT_EQ(grants.size(), 1u);
  EXPECT_EQ(std::tie(grants[0].lock, grants[0].end), std::tuple("job", BeliefEnd::released));
}

TEST_F(EtcdClients, ADeletedRangeHasAllKeysBeforeItsEnd) {
  call(a, "/etcdserverpb.KV/DeleteRange", grpc::field(1, "q/") + grpc::field(2, "q0"),
       grpc::number(2, 2));
  const DataAccess& removal = network.log().events.back().accesses.at(0);
  EXPECT_TRUE(removal.covers("q/2"));
  EXPECT_FALSE(removal.covers("q0"));
  EXPECT_FALSE(removal.covers("p/2"));
}

TEST_F(EtcdClients, TheLockServiceNeedsNoProof) {
  call(a, "/v3lockpb.Lock/Lock", grpc::field(1, "q") + grpc::number(2, 1), grpc::field(2, "q/1"));
  call(a, "/v3lockpb.Lock/Unlock", grpc::field(1, "q/1"), "");
  EXPECT_EQ(network.finish().grants.at(0).end, BeliefEnd::released);
}

TEST_F(EtcdClients, AWaiterGetsTheLockOnlyWhileItsLeaseLasts) {
  wait_in_queue(1s);
  wait_in_queue(9s);
  EXPECT_EQ(network.finish().grants.size(), 1u);
}

}  // namespace
}  // namespace lockstep::events
