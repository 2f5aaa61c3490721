#include "checker/late_copy.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "checker/properties/ledger.hpp"

namespace lockstep {
namespace {

/// Tracks the last write of each value, and the releases that ended the holds in which it was sent.
class SentWrites {
 public:
  struct SentWrite {
    const Op* sent = nullptr;
    std::vector<const Op*> releases{};
  };

  void add(const Op& op) {
    if (op.type != OpType::invoke) return;
    std::vector<SentWrite*>& open = open_[op.process];
    if (op.f == "write") {
      write(op, op.key, op.value);
    } else if (op.f == "release") {
      for (SentWrite* origin : open) origin->releases.push_back(&op);
    } else if (op.f == "acquire") {
      std::erase_if(open, [](const SentWrite* origin) { return !origin->releases.empty(); });
    }
  }

  /// Returns null if the history has no invocation of this write.
  const SentWrite* of(const ResourceEvent& write) const {
    const auto at = writes_.find({write.process, write.access.resource, write.access.value});
    return at == writes_.end() ? nullptr : &at->second;
  }

 private:
  /// A write to several resources has a list of values, and its key joins their names with "and".
  void write(const Op& op, std::string_view resources, const OpValue& value) {
    if (const auto* values = std::get_if<OpValue::List>(&value.held)) {
      constexpr std::string_view separator = " and ";
      for (const OpValue& one : *values) {
        const std::size_t end = resources.find(separator);
        write(op, resources.substr(0, end), one);
        resources.remove_prefix(end == resources.npos ? resources.size() : end + separator.size());
      }
    } else if (const auto* number = std::get_if<std::int64_t>(&value.held)) {
      SentWrite& origin = writes_[{op.process, std::string(resources), *number}];
      origin = {&op};
      open_[op.process].push_back(&origin);
    }
  }

  std::map<std::tuple<std::int64_t, std::string, std::int64_t>, SentWrite> writes_;
  // The writes of each process's current holds.
  std::map<std::int64_t, std::vector<SentWrite*>> open_;
};

/// Returns the grant under which the owner holds the lock at `until`, if the owner acquired or
/// re-entered the lock after `released`. Returns null otherwise.
const ServiceEvent* granted_again(const Record& record, const Op& released, WorldTime until) {
  const ServiceEvent* grant = nullptr;
  bool again = false;
  for (const ServiceEvent& event : record.service) {
    if (event.at > until) break;
    if (event.lock != released.key || event.owner != released.owner) continue;
    const bool begins = event.change == GrantChange::granted;
    if (begins) grant = &event;
    if (begins || event.change == GrantChange::renewed) again |= event.at > released.time;
  }
  return again ? grant : nullptr;
}

std::optional<LateCopy> after_its_release(const Record& record, const SentWrites::SentWrite& origin,
                                          const ResourceEvent& write) {
  for (const Op* released : origin.releases) {
    const ServiceEvent* grant = granted_again(record, *released, write.at);
    if (grant != nullptr) return LateCopy{&write, origin.sent, released, nullptr, grant};
  }
  return std::nullopt;
}

/// Whether a late copy of an acquire can arrive for a previous owner. If owner names are unique and
/// the client never retries, a second grant means that the lock hides its loss from the client.
bool may_be_acquired_late(const Scenario& scenario, const Record& record, const Belief& belief) {
  const Settings& lock = scenario.lock_settings;
  if (lock.contains("retries") && lock.number("retries") > 0) return true;
  return std::ranges::any_of(record.beliefs, [&belief](const Belief& other) {
    return &other != &belief && other.lock == belief.lock && other.owner == belief.owner;
  });
}

/// Detects a write whose own grant was taken away, and which was accepted under a later grant to
/// the same owner.
std::optional<LateCopy> under_another_grant(const Ledger& ledger, const Belief& belief,
                                            const Op& sent, const ResourceEvent& write) {
  const Grant* own = ledger.of(belief);
  if (own == nullptr || !own->taken_away() || own->to() > write.at) return std::nullopt;
  for (const Grant& grant : ledger.grants()) {
    const bool same = grant.lock() == belief.lock && grant.owner() == belief.owner;
    if (same && own->ended < grant.begun && grant.live_at(write.at)) {
      return LateCopy{&write, &sent, nullptr, own->ended, grant.begun};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<LateCopy> first_late_copy(const Scenario& scenario, const Record& record) {
  const Ledger ledger(record);
  SentWrites sent_writes;
  std::map<std::string_view, std::int64_t> stored;
  auto op = record.history.begin();
  for (const ResourceEvent& event : record.resource) {
    for (; op != record.history.end() && op->time <= event.at; ++op) sent_writes.add(*op);
    const ResourceAccess& access = event.access;
    if (!access.write || !access.accepted) continue;
    const auto [value, first] = stored.try_emplace(access.resource, access.value);
    const bool changes = !first && std::exchange(value->second, access.value) != access.value;
    const SentWrites::SentWrite* origin = sent_writes.of(event);
    if (origin == nullptr) continue;
    if (changes) {
      if (const auto late = after_its_release(record, *origin, event)) return late;
    }
    const Belief* belief = belief_of(record, access.section);
    if (belief == nullptr || !may_be_acquired_late(scenario, record, *belief)) continue;
    if (const auto late = under_another_grant(ledger, *belief, *origin->sent, event)) return late;
  }
  return std::nullopt;
}

}  // namespace lockstep
