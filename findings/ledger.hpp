#pragma once
// Everything that a test must try before it may pass. An entry starts as not tested, so work that
// some code forgets or leaves out forbids a pass.

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "findings/gap.hpp"

namespace lockstep {

/// One thing that a test must try.
struct LedgerKey {
  enum class Kind : std::uint8_t { saved_finding, load, request, overlap, lock, run };

  Kind kind{};
  std::string name{};  // for people: "POST /orders (request 12)"

  auto operator<=>(const LedgerKey&) const = default;
};

/// In test.json, in the order of LedgerKey::Kind.
constexpr std::array<std::string_view, 6> ledger_kind_names{"saved-finding", "load", "request",
                                                            "overlap",       "lock", "run"};

/// An entry that gets several results keeps the last of these.
enum class LedgerStatus : std::uint8_t { not_tested, held, excused, violated };

/// In test.json, in the order of LedgerStatus.
constexpr std::array<std::string_view, 4> ledger_status_names{"not-tested", "held", "excused",
                                                              "violated"};

struct LedgerEntry {
  LedgerStatus result = LedgerStatus::not_tested;
  /// Why it cannot count as held. Its text completes "... was not tested, because".
  std::optional<Gap> obstacle{};

  LedgerStatus status() const {
    return obstacle && result == LedgerStatus::held ? LedgerStatus::not_tested : result;
  }
  bool operator==(const LedgerEntry&) const = default;
};

class TestLedger {
 public:
  /// Adds the entry as not tested, unless it exists. The other methods add it too.
  void expect(const LedgerKey& key) { entries_.try_emplace(key); }
  /// Only the user's own `skip` or `[accept]` may excuse an entry.
  void settle(const LedgerKey& key, LedgerStatus result) {
    LedgerStatus& known = entries_[key].result;
    known = std::max(known, result);
  }
  /// The entry no longer counts as held, whatever else passes. It keeps its first obstacle.
  void obstruct(const LedgerKey& key, Gap obstacle) {
    std::optional<Gap>& known = entries_[key].obstacle;
    if (!known) known = std::move(obstacle);
  }
  void add(const TestLedger& other) {
    for (const auto& [key, entry] : other.entries_) {
      settle(key, entry.result);
      if (entry.obstacle) obstruct(key, *entry.obstacle);
    }
  }

  const std::map<LedgerKey, LedgerEntry>& entries() const { return entries_; }
  bool operator==(const TestLedger&) const = default;

 private:
  std::map<LedgerKey, LedgerEntry> entries_;
};

}  // namespace lockstep
