// P8: how often a waiting client is overtaken by others who asked later. A lock that claims to be
// fair (FIFO) may let nobody by.
#include <fmt/format.h>

#include <algorithm>

#include "checker/operation.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

struct Most {
  std::size_t count = 0;
  const Operation* waiter = nullptr;
};

/// For each acquire: how many others on its lock were called after it and answered before it.
/// Operations are in the order of their calls, so only those that overlap are looked at.
/// `count_unserved` includes the acquires that had not returned when the run ended.
Most most_bypassed(const Operations& operations, bool count_unserved) {
  Most most;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& waiter = operations[i];
    const bool unserved = count_unserved && waiter.completed == nullptr;
    if (waiter.f() != "acquire" || (waiter.outcome() != OpType::ok && !unserved)) continue;
    std::size_t count = 0;
    for (std::size_t j = i + 1; j < operations.size(); ++j) {
      const Operation& other = operations[j];
      if (other.call > waiter.ret) break;
      count += other.f() == "acquire" && other.outcome() == OpType::ok && other.ret < waiter.ret &&
               other.key() == waiter.key();
    }
    if (count > most.count) most = {count, &waiter};
  }
  return most;
}

constexpr std::string_view no_two_waiters = "no two clients were seen waiting at the same time";

/// Whether somebody asked for a lock while another acquire of it was under way.
bool waits_overlapped(const Operations& operations) {
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& waiter = operations[i];
    if (waiter.f() != "acquire") continue;
    for (std::size_t j = i + 1; j < operations.size() && operations[j].call < waiter.ret; ++j) {
      const Operation& other = operations[j];
      const bool rival = other.process() != waiter.process() && other.key() == waiter.key();
      if (rival && other.f() == "acquire") return true;
    }
  }
  return false;
}

/// An acquire as a fair service saw it.
struct Wait {
  const Operation* operation = nullptr;
  WorldTime asked = never;  // when it joined the queue, or was granted without
  WorldTime granted = never;
  WorldTime over = never;  // granted, answered, or gone from the queue by its own wish
  const ServiceEvent* grant = nullptr;
};

Wait wait_of(const Record& record, const Operation& operation) {
  Wait wait;
  wait.operation = &operation;
  const WorldTime from = operation.invoked->time;
  const WorldTime to = operation.completed ? operation.completed->time : never;
  for (const ServiceEvent& event : record.service) {
    if (event.change != GrantChange::granted || event.holder != operation.process()) continue;
    if (event.lock != operation.key() || event.at < from || event.at > to) continue;
    wait.grant = &event;
    wait.granted = event.at;
    break;
  }
  wait.asked = wait.granted;
  wait.over = std::min(wait.granted, to);
  for (const QueueEvent& event : record.queue) {
    if (event.waiter != operation.process() || event.lock != operation.key()) continue;
    if (event.at < from || event.at > to) continue;
    if (event.joined) {
      wait.asked = std::min(wait.asked, event.at);
    } else if (event.by == event.waiter) {
      wait.over = std::min(wait.over, event.at);
    }
  }
  return wait;
}

/// Was `later` granted the lock while `earlier`, which the service had heard first, still waited?
bool overtook(const Wait& later, const Wait& earlier) {
  return later.operation->key() == earlier.operation->key() && earlier.asked < later.asked &&
         later.granted < earlier.over && earlier.asked < later.granted;
}

/// A place in a queue is kept for those who stay in touch: once a fault has struck, a waiter may
/// have lost it by its own silence, or with the server that knew of it.
bool order_is_promised(const Case& judged, WorldTime until) {
  return judged.claims.fifo && std::ranges::none_of(judged.record.faults, [&](const FaultSpan& f) {
           return f.from <= until;
         });
}

/// A service that keeps a queue shows who asked it first.
Verdict judge_queue(const Case& judged, const Operations& operations) {
  std::vector<Wait> waits;
  for (const Operation& operation : operations) {
    if (operation.f() != "acquire") continue;
    const Wait wait = wait_of(judged.record, operation);
    if (wait.asked != never) waits.push_back(wait);
  }
  for (const Wait& earlier : waits) {
    for (const Wait& later : waits) {
      if (!overtook(later, earlier)) continue;
      EvidenceList story(judged);
      story.did(*earlier.operation->invoked);
      story.happened(*later.grant);
      for (const FaultSpan& fault : judged.record.faults) {
        if (fault.from <= later.granted) story.struck(fault);
      }
      std::string text = fmt::format(
          "{} was granted {} at {}, although {} had been in the queue since {} and {} only since "
          "{}",
          story.who(later.operation->process()), later.operation->key(), at_text(later.granted),
          story.who(earlier.operation->process()), at_text(earlier.asked),
          story.who(later.operation->process()), at_text(later.asked));
      const bool promised = order_is_promised(judged, later.granted);
      return violated(promised, later.granted, std::move(text), std::move(story));
    }
  }
  if (!waits_overlapped(operations)) return not_tested(judged.claims.fifo, no_two_waiters);
  return holds(judged.claims.fifo, "the lock was granted in queue order");
}

Verdict judge(const Case& judged) {
  const bool claimed = judged.claims.fifo;
  const auto operations = operations_of(judged.record.history);
  if (!operations) return unknown(claimed, "invalid history: " + operations.error().text);
  if (judged.record.queue_is_told) return judge_queue(judged, *operations);
  // A crash also leaves an acquire open, and a simulated client gives up after its timeout.
  const bool count_unserved = judged.claims.includes_clients && judged.record.faults.empty();
  const Most most = most_bypassed(*operations, count_unserved);
  if (most.waiter == nullptr) {
    return waits_overlapped(*operations) ? holds(claimed, "no waiting client was overtaken")
                                         : not_tested(claimed, no_two_waiters);
  }
  const EvidenceList story(judged);
  std::string figure = fmt::format(
      "{} waited for {} from {} and was overtaken {}", story.who(most.waiter->process()),
      most.waiter->key(), at_text(most.waiter->invoked->time),
      most.count == 1 ? "once by a later call"
                      : fmt::format("{} times by later calls", most.count));
  if (!claimed) return holds(claimed, std::move(figure));
  // Fair means in the order in which the service heard the requests, and a call can be slow to get
  // there. This record has no queue that would show it.
  return unknown(claimed,
                 figure + ". The order in which the requests reached the service was not recorded");
}

}  // namespace

Property properties::bounded_wait() {
  return {.name = "bounded-wait",
          .code = "P8",
          .summary =
              "a fair lock is granted in request order; for other locks, counts how often a waiter "
              "is overtaken",
          .question = Question::progress,
          .applies = always,
          .judge = judge,
          .figure_unless_claimed = true};
}

}  // namespace lockstep
