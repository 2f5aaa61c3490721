#pragma once
// What a test did not observe, and the status that follows from that and from its findings.
// harness/assess/status/gaps.hpp decides which gaps a test has.

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "findings/finding_kind.hpp"

namespace lockstep {

enum class GapKind : std::uint8_t {
  not_tested,
  doubtful_invariant,
  not_repeatable,
  unchecked_runs,
  early_program_error,
  no_hold,
  interrupted,
  out_of_time,
  failed_load,
  unknown_lock_command,
  invisible_store,
  unchanged_data,
  no_competition,
  no_shared_lock,
  limit_not_reached,
  unplanned_fault,
  no_points,
  no_rival,
  unmade_trial,
  unchecked_saved_run,
  uncompared_store,
  uncompared_requests,
  unmeasured_margin,
  missing_shard,
  failed_server,
  possible_deadlock,
  open_entry,
  untested_request,
  untested_lock,
  missing_runs,
  unseen_write,
  failed_undo,
  undecided_check,
  internal_error,
  unspecified  // The test.json of an earlier release does not name its gap.
};

enum class GapEffect : std::uint8_t {
  is_listed,  // under "Not tested"
  forbids_pass,
  forbids_risk  // So little was tested that RISK would wrongly suggest "no bug".
};

struct GapType {
  GapKind kind;
  std::string_view name;  // It is in test.json, so it never changes.
  GapEffect effect = GapEffect::forbids_pass;
};

inline constexpr auto gap_table = std::to_array<GapType>({
    {GapKind::not_tested, "not-tested", GapEffect::is_listed},
    {GapKind::doubtful_invariant, "doubtful-invariant", GapEffect::forbids_risk},
    {GapKind::not_repeatable, "not-repeatable"},
    {GapKind::unchecked_runs, "unchecked-runs"},
    {GapKind::early_program_error, "early-program-error"},
    {GapKind::no_hold, "no-hold"},
    {GapKind::interrupted, "interrupted"},
    {GapKind::out_of_time, "out-of-time"},
    {GapKind::failed_load, "failed-load", GapEffect::forbids_risk},
    {GapKind::unknown_lock_command, "unknown-lock-command"},
    {GapKind::invisible_store, "invisible-store"},
    {GapKind::unchanged_data, "unchanged-data"},
    {GapKind::no_competition, "no-competition", GapEffect::forbids_risk},
    {GapKind::no_shared_lock, "no-shared-lock"},
    {GapKind::limit_not_reached, "limit-not-reached", GapEffect::forbids_risk},
    {GapKind::unplanned_fault, "unplanned-fault"},
    {GapKind::no_points, "no-points"},
    {GapKind::no_rival, "no-rival"},
    {GapKind::unmade_trial, "unmade-trial"},
    {GapKind::unchecked_saved_run, "unchecked-saved-run"},
    {GapKind::uncompared_store, "uncompared-store"},
    {GapKind::uncompared_requests, "uncompared-requests"},
    {GapKind::unmeasured_margin, "unmeasured-margin"},
    {GapKind::missing_shard, "missing-shard"},
    {GapKind::failed_server, "failed-server"},
    {GapKind::possible_deadlock, "possible-deadlock"},
    {GapKind::open_entry, "open-entry"},
    {GapKind::untested_request, "untested-request"},
    {GapKind::untested_lock, "untested-lock"},
    {GapKind::missing_runs, "missing-runs"},
    {GapKind::unseen_write, "unseen-write"},
    {GapKind::failed_undo, "failed-undo"},
    {GapKind::undecided_check, "undecided-check"},
    {GapKind::internal_error, "internal-error", GapEffect::forbids_risk},
    {GapKind::unspecified, "unspecified"},
});

constexpr const GapType& gap_type(GapKind kind) {
  return gap_table.at(static_cast<std::size_t>(kind));
}

static_assert(std::ranges::all_of(gap_table,
                                  [](const GapType& row) { return &gap_type(row.kind) == &row; }),
              "The rows must have the order of GapKind.");

/// Its two texts are for people, and no decision may use them.
struct Gap {
  GapKind kind{};
  std::string text{};  // a noun phrase if the gap is only listed, and otherwise a clause
  std::string remedy{};
  GapEffect effect = gap_type(kind).effect;

  bool forbids_pass() const { return effect != GapEffect::is_listed; }
  bool operator==(const Gap&) const = default;
};

/// From the worst to the best finding, and then the lack of a result.
enum class TestStatus : std::uint8_t { bug, risk, pass, unknown };

constexpr std::string_view name_of(TestStatus status) {
  constexpr std::array names{"bug", "risk", "pass", "unknown"};
  return names.at(static_cast<std::size_t>(status));
}

/// `worst` is the kind of the most serious finding that the user has not accepted.
inline TestStatus status_of(std::optional<FindingKind> worst, std::span<const Gap> gaps) {
  if (worst == FindingKind::bug) return TestStatus::bug;
  if (worst == FindingKind::risk &&
      std::ranges::count(gaps, GapEffect::forbids_risk, &Gap::effect) == 0)
    return TestStatus::risk;
  return std::ranges::any_of(gaps, &Gap::forbids_pass) ? TestStatus::unknown : TestStatus::pass;
}

}  // namespace lockstep
