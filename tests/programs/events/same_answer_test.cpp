// Harmless edits to a program change neither its events, nor its locks, nor the cause of its
// failure. Each property generates a random program, and compares it with an edited copy.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <functional>
#include <map>

#include "core/random.hpp"
#include "formats/protocols/values.hpp"
#include "tests/programs/events/diagnosed_network.hpp"

namespace lockstep::events {
namespace {

struct Edits {
  bool lower_case = false;
  bool unlink = false;
  bool prepared = false;  // a prepared statement, or EVALSHA
  bool odd_values = false;
  bool renamed = false;
  bool proxy = false;
  bool unrelated_lock = false;
};

/// Three clients use locks in Redis and in PostgreSQL at random. The servers' replies are right,
/// but the clients pause and release without care, so some holds overlap.
class RandomProgram : TestNetwork {
 public:
  RandomProgram(std::uint64_t seed, const Edits& edits) : edits_(edits), random_(seed, "program") {
    for (int i = 1; i <= 3; ++i) {
      const std::string name = fmt::format("app-{}", i);
      clients_.push_back({name, route(name, "cache"), route(name, "db")});
      send(clients_.back().sql, wire::pg::startup(), wire::pg::ready());
    }
  }

  /// The events and the grants, without what an edit may change.
  std::vector<std::string> run() {
    for (int step = 0; step < 60; ++step) {
      const WallTime next = clock() + (random_.below(8) == 0 ? 2500ms : 100ms);
      Client& client = clients_[random_.below(clients_.size())];
      random_.below(2) == 0 ? redis_step(client) : sql_step(client);
      if (edits_.unrelated_lock) use_unrelated_lock(client);
      wait(next - clock());
    }
    return summary(finish());
  }

  /// Each client serves a request that reads and writes one value, in a random interleaving.
  /// Returns the diagnosis, without what an edit may change.
  std::string race() {
    const bool is_in_sql = random_.below(2) == 0;
    std::vector<std::vector<std::function<bool()>>> programs;
    const std::uint64_t locking = random_.below(4);
    for (Client& client : clients_) {
      request(connect("load", client.name), "POST /add HTTP/1.1\r\n\r\n");
      programs.push_back(handler(client, is_in_sql, locking));
    }
    for (int step = 0; step < 80; ++step) {
      const WallTime next = clock() + (random_.below(12) == 0 ? 2500ms : 100ms);
      const std::size_t chosen = random_.below(programs.size());
      auto& program = programs[chosen];
      if (!program.empty() && program.front()()) program.erase(program.begin());
      if (edits_.unrelated_lock) use_unrelated_lock(clients_[chosen]);
      wait(next - clock());
    }
    const Diagnosis diagnosis = diagnosis_of(*this, "invariants");
    RC_TAG(diagnosis.anomaly + "/" + diagnosis.mechanism);
    std::string text = diagnosis.cause + diagnosis.fix.text;
    for (std::size_t at = text.find("x_"); at != text.npos; at = text.find("x_")) text.erase(at, 2);
    return diagnosis.anomaly + diagnosis.mechanism + text;
  }

 private:
  struct Route {
    Connection* first;
    Connection* forwarded;  // null without a proxy
  };
  struct Client {
    std::string name;
    Route cache;
    Route sql;
    std::string token = "none";
  };

  Route route(const std::string& client, const std::string& server) {
    if (!edits_.proxy) return {&connect(client, server), nullptr};
    return {&connect(client, server + "-proxy"), &connect(server + "-proxy", server)};
  }

  void send(const Route& to, const std::string& bytes, const std::string& answer) {
    request(*to.first, bytes);
    if (to.forwarded != nullptr) exchange(*to.forwarded, bytes, answer);
    reply(*to.first, answer);
  }

  std::string name(const std::string& plain) const { return edits_.renamed ? "x_" + plain : plain; }
  std::string spelled(const std::string& words) const {
    return edits_.lower_case ? protocols::to_lower(words) : words;
  }
  std::string value() {
    const std::uint64_t number = ++values_;
    const char* const odd[] = {"a - b + ", "NX; DEL ", "\r\n-ERR ", "SELECT $1 -- ", "-"};
    return (edits_.odd_values ? odd[number % std::size(odd)] : "v") + std::to_string(number);
  }

  redis::Reply command(Client& client, redis::Words words) {
    words[0] = spelled(words[0]);
    redis::Reply answer = execute(*client.cache.first, words);
    send(client.cache, wire::resp(words), redis::to_resp(answer));
    return answer;
  }

  void redis_step(Client& client) {
    const std::string lock = name("key");
    const std::string remove = edits_.unlink ? "UNLINK" : "DEL";
    const std::string script = fmt::format(
        "if redis.call('{}', KEYS[1]) == ARGV[1] then return redis.call('{}', KEYS[1]) end",
        spelled("GET"), spelled(remove));
    const std::string token = value();
    switch (random_.below(7)) {
      case 0:
      case 1:
        if (command(client, {"SET", lock, token, spelled("NX"), spelled("PX"), "2050"}).is_ok()) {
          client.token = token;
        }
        break;
      case 2: command(client, {remove, lock}); break;
      case 3: command(client, {"GET", lock}); break;
      case 4: command(client, {"PEXPIRE", lock, "2050"}); break;
      case 5: command(client, {"HSET", name("data"), "note", token}); break;
      default:
        if (!edits_.prepared) {
          command(client, {"EVAL", script, "1", lock, client.token});
        } else {
          const std::string sha = command(client, {"SCRIPT", spelled("LOAD"), script}).text;
          command(client, {"EVALSHA", sha, "1", lock, client.token});
        }
    }
  }

  void statement(Client& client, std::string sql, const std::string& parameter,
                 const std::string& result) {
    namespace pg = wire::pg;
    sql = spelled(sql);
    if (edits_.prepared) {
      const bool has_rows = result.starts_with('T');
      return send(client.sql, pg::parse("", sql) + pg::execute("", {parameter}) + pg::message('S'),
                  pg::message('1') + pg::message('2') + (has_rows ? "" : pg::message('n')) +
                      result + pg::ready());
    }
    sql.replace(sql.find("$1"), 2, protocols::sql_literal(protocols::string_value(parameter)));
    send(client.sql, pg::query(sql), result + pg::ready());
  }

  void sql_step(Client& client) {
    namespace pg = wire::pg;
    const auto count = [](bool found) { return pg::done(found ? "UPDATE 1" : "UPDATE 0"); };
    const std::string update = "UPDATE " + name("leases");
    const std::string token = value();
    const std::uint64_t step = random_.below(5);
    if (step == 0 && session_holder_ != &client) {
      const bool is_free = session_holder_ == nullptr;
      if (is_free) session_holder_ = &client;
      statement(client, "SELECT pg_try_advisory_lock($1)", "7",
                pg::value(is_free ? "t" : "f", pg::boolean));
    } else if (step <= 1 && session_holder_ == &client) {
      session_holder_ = nullptr;
      statement(client, "SELECT pg_advisory_unlock($1)", "7", pg::value("t", pg::boolean));
    } else if (step == 2) {
      const bool is_free = lease_ends_ < clock();
      if (is_free) lease_ends_ = clock() + 2050ms;
      if (is_free) lease_owner_ = &client;
      statement(
          client,
          update + " SET who = $1, ends = now() + INTERVAL '2.05 s' WHERE job = 1 AND ends < now()",
          client.name, count(is_free));
    } else if (step == 3) {
      if (lease_owner_ == &client) lease_ends_ = {};
      statement(client, update + " SET ends = NULL WHERE job = 1 AND who = $1", client.name,
                count(lease_owner_ == &client));
    } else {
      statement(client, "UPDATE " + name("data") + " SET note = $1", token, count(true));
    }
  }

  /// The steps of one request. Each returns false if it must be tried again. `locking` puts the
  /// lock nowhere, around both accesses, around the write, or around the read.
  std::vector<std::function<bool()>> handler(Client& client, bool is_in_sql,
                                             std::uint64_t locking) {
    const auto always = [](auto step) {
      return [step] {
        step();
        return true;
      };
    };
    const std::function<bool()> read = always([&client, is_in_sql, this] {
      if (is_in_sql)
        return statement(client, "SELECT note FROM " + name("data") + " WHERE id = $1", "1",
                         wire::pg::value("n", wire::pg::text));
      command(client, {"HGET", name("data"), "note"});
    });
    const std::function<bool()> write = always([&client, is_in_sql, this] {
      if (is_in_sql)
        return statement(client, "UPDATE " + name("data") + " SET note = $1 WHERE id = 1", value(),
                         wire::pg::done("UPDATE 1"));
      command(client, {"HSET", name("data"), "note", value()});
    });
    const std::function<bool()> acquire = [&client, this] {
      return command(client, {"SET", name("key"), value(), spelled("NX"), spelled("PX"), "2050"})
          .is_ok();
    };
    const std::function<bool()> release = always(
        [&client, this] { command(client, {edits_.unlink ? "UNLINK" : "DEL", name("key")}); });
    if (locking == 0) return {read, write};
    if (locking == 1) return {acquire, read, write, release};
    if (locking == 2) return {read, acquire, write, release};
    return {acquire, read, release, write};
  }

  void use_unrelated_lock(Client& client) {
    command(client, {"SET", "unrelated", "1", "NX", "PX", "5"});
    wait(10ms);
    command(client, {"DEL", "unrelated"});
  }

  static std::string plain(std::string text) {
    if (text.starts_with("x_")) text.erase(0, 2);
    return text;
  }

  std::vector<std::string> summary(const locks::InferredLocks& locks) const {
    std::vector<std::string> lines{locks.undecided};
    lines.insert(lines.end(), locks.left_out.begin(), locks.left_out.end());
    std::map<std::size_t, std::size_t> numbers;  // of the events that are compared
    for (const Event& event : log().events) {
      const bool is_unrelated = !event.accesses.empty() && event.accesses[0].object == "unrelated";
      if (!log().is_from_application(event) || is_unrelated || event.name == "SCRIPT") continue;
      numbers[event.index] = lines.size();
      std::string line = fmt::format("{} {} {}", event.client, fmt::underlying(event.action),
                                     event.committed_by.has_value());
      for (const DataAccess& one : event.accesses) {
        line +=
            fmt::format("; {} {} {}", fmt::underlying(one.kind), plain(one.object), one.has_effect);
      }
      for (const LockOperation& one : event.locks) {
        line += fmt::format("; lock {} {} {}", fmt::underlying(one.kind), plain(one.lock),
                            one.succeeded);
      }
      lines.push_back(line);
    }
    RC_PRE(locks.grants.size() >= 3u);
    for (const ObservedGrant& grant : locks.grants) {
      if (grant.key == "unrelated") continue;
      const InferredHold& hold = grant.hold;
      lines.push_back(fmt::format("{} from {} to {}, lease {}, loss {}, end {}", plain(grant.lock),
                                  numbers.at(hold.acquire), numbers[hold.release.value_or(-1)],
                                  to_text(hold.lease), fmt::underlying(hold.loss),
                                  fmt::underlying(grant.end)));
    }
    return lines;
  }

  Edits edits_;
  Random random_;
  std::vector<Client> clients_;
  std::uint64_t values_ = 0;
  const Client* session_holder_ = nullptr;
  const Client* lease_owner_ = nullptr;
  WallTime lease_ends_{};
};

void expect_same_answer(std::uint64_t seed, const Edits& edits) {
  RC_ASSERT(RandomProgram(seed, edits).race() == RandomProgram(seed, {}).race());
  const std::vector<std::string> original = RandomProgram(seed, {}).run();
  const std::vector<std::string> edited = RandomProgram(seed, edits).run();
  RC_ASSERT(edited.size() == original.size());
  for (std::size_t i = 0; i < edited.size(); ++i) RC_ASSERT(edited[i] == original[i]);
}

RC_GTEST_PROP(SameAnswer, SLOW_WithCommandsInLowerCase, (std::uint64_t seed)) {
  expect_same_answer(seed, {.lower_case = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_WithUnlinkForDel, (std::uint64_t seed)) {
  expect_same_answer(seed, {.unlink = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_WithPreparedStatements, (std::uint64_t seed)) {
  expect_same_answer(seed, {.prepared = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_WithOtherValues, (std::uint64_t seed)) {
  expect_same_answer(seed, {.odd_values = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_WithRenamedKeysAndTables, (std::uint64_t seed)) {
  expect_same_answer(seed, {.renamed = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_ThroughAProxy, (std::uint64_t seed)) {
  expect_same_answer(seed, {.proxy = true});
}

RC_GTEST_PROP(SameAnswer, SLOW_BesideAnUnrelatedLock, (std::uint64_t seed)) {
  expect_same_answer(seed, {.unrelated_lock = true});
}

RC_GTEST_PROP(SameAnswer, WithAllEditsAtOnce, (std::uint64_t seed)) {
  expect_same_answer(seed, {true, true, true, true, true, true, true});
}

}  // namespace
}  // namespace lockstep::events
