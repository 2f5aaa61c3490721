#include "programs/locks/waiters.hpp"

#include <algorithm>
#include <map>
#include <ranges>

namespace lockstep::locks {
namespace {

class WaiterSearch {
 public:
  explicit WaiterSearch(const EndOfRun& end)
      : end_(end),
        record_(end.record),
        recently_(end.recently),
        others_progress_(acquired_after_faults(end.record)) {
    for (const ServiceEvent& event : record_.service) {
      if (event.change == GrantChange::granted) {
        existing_[event.lock] = &event;
      } else if (event.change != GrantChange::renewed) {
        existing_.erase(event.lock);
      }
    }
    const auto works = [this](const ResourceEvent& event) {
      return event.at > recently_ && event.access.section - 1 < record_.beliefs.size();
    };
    holder_is_working_ =
        end.last_renewal > recently_ || std::ranges::any_of(record_.resource, works);
  }

  /// What shows that the client is waiting; empty if nothing does.
  std::string sign_of_waiting(const UnfinishedClient& client) const {
    if (others_progress_) return sign_beside_progress(client);
    if (!client.wanted_lock.empty()) return "still wanted " + client.wanted_lock;
    // Standbys wait for a leader by design, but a client that waits while it holds a lock does not.
    if (!holder_is_working_ || holds_a_lock(client)) {
      if (std::string sign = sign_in_redis(client); !sign.empty()) return sign;
      if (std::string sign = sign_in_kernel(client); !sign.empty()) return sign;
    }
    return holder_is_working_ || end_.prints_wants ? "" : sign_at_real_server(client);
  }

 private:
  bool is_on(const UnfinishedClient& client, std::int64_t process) const {
    return process >= 0 && record_.processes.at(static_cast<std::size_t>(process)) == client.name;
  }

  /// Whether a hold that is still open, and that began before the faults ended, matches.
  template <typename Predicate>
  bool has_old_hold(Predicate matches) const {
    return std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
      return belief.end == BeliefEnd::run_ended && belief.from <= record_.healed_at &&
             matches(belief);
    });
  }

  bool holds_a_lock(const UnfinishedClient& client) const {
    return has_old_hold([&](const Belief& belief) { return is_on(client, belief.process); });
  }

  /// Other locks are in use. A client that waits for a long hold may be a standby, so it is only
  /// suspected if it has a long hold itself, or if no client holds the lock.
  std::string sign_beside_progress(const UnfinishedClient& client) const {
    const std::string& lock = client.wanted_lock;
    if (!lock.empty() && client.wanted_since <= record_.healed_at &&
        !acquired_after_faults(record_, lock)) {
      const bool held = has_old_hold([&](const Belief& belief) { return belief.lock == lock; });
      if (!held || holds_a_lock(client)) return "still wanted " + lock;
    }
    if (std::string sign = sign_in_redis(client); !sign.empty()) return sign;
    return holds_a_lock(client) ? sign_in_kernel(client) : "";
  }

  /// Whether a client that waits for this key beside others that make progress is harmless.
  bool is_in_use(const ServiceEvent& grant, const UnfinishedClient& waiter) const {
    const auto of_holder = [&](const Belief& belief) { return belief.process == grant.holder; };
    return grant.at > record_.healed_at || (has_old_hold(of_holder) && !holds_a_lock(waiter));
  }

  std::string sign_in_redis(const UnfinishedClient& client) const {
    for (const auto& [key, tested_at] : end_.waits.last_tests(client.name)) {
      const bool is_lock = record_.beliefs.empty() ? end_.waits.conditional_keys().contains(key)
                                                   : end_.keys.may_be_lock(key);
      const auto grant = existing_.find(key);
      if (!is_lock || grant == existing_.end()) continue;
      if (others_progress_ && is_in_use(*grant->second, client)) continue;
      const bool own = is_on(client, grant->second->holder);
      // Its own test created the key, or it is a holder that renews or checks its lock.
      if (own && (tested_at <= grant->second->at || holds_a_lock(client))) continue;
      if (tested_at > recently_) return "kept trying to acquire the Redis key " + key;
      if (end_.waits.is_blocked(client.name, end_.now, Protocol::redis)) {
        return "was blocked in Redis after it failed to acquire the key " + key;
      }
    }
    return {};
  }

  std::string sign_in_kernel(const UnfinishedClient& client) const {
    const programs::Activity& activity = client.activity;
    if (activity.waits_for_file_lock) return "was blocked on a file lock";
    if (activity.threads_wait_for_each_other) return "had all its threads blocked on each other";
    // A holder may use the shared directory for its work, or to renew its lock.
    const bool polls = activity.last_shared_file_call > recently_ && !holds_a_lock(client);
    return polls && !end_.prints_wants ? "kept polling the shared directory" : "";
  }

  /// The requests to a real server cannot be read, so they may also be heartbeats.
  std::string sign_at_real_server(const UnfinishedClient& client) const {
    const std::string advice = ". Print `wants` lines to distinguish waiting from other requests";
    if (client.last_request > recently_) return "kept sending requests to the server" + advice;
    if (client.last_request <= client.last_reply) return {};
    // A client's goodbye gets no reply either, so there must be a reason why it would wait.
    const bool had_its_turn = std::ranges::any_of(
        record_.beliefs, [&](const Belief& belief) { return is_on(client, belief.process); });
    const bool held = std::ranges::count(record_.beliefs, BeliefEnd::run_ended, &Belief::end) > 0;
    return held || !had_its_turn ? "got no reply from the server" + advice : "";
  }

  const EndOfRun& end_;
  const Record& record_;
  WorldTime recently_;
  bool others_progress_;
  std::map<std::string, const ServiceEvent*> existing_;  // keys, and how they were created
  bool holder_is_working_ = false;
};

}  // namespace

bool acquired_after_faults(const Record& record, const std::string& lock) {
  for (const Belief& belief : std::views::reverse(record.beliefs)) {
    if (belief.from <= record.healed_at) break;
    if (lock.empty() || belief.lock == lock) return true;
  }
  return false;
}

std::vector<SuspectedWait> find_waiters(const EndOfRun& end,
                                        const std::vector<UnfinishedClient>& clients) {
  std::vector<SuspectedWait> waits;
  const WaiterSearch search(end);
  for (const UnfinishedClient& client : clients) {
    std::string sign = search.sign_of_waiting(client);
    if (!sign.empty()) waits.push_back({client.name, std::move(sign)});
  }
  return waits;
}

}  // namespace lockstep::locks
