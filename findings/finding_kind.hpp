#pragma once
// The kinds of findings.

#include <cstdint>
#include <string_view>

namespace lockstep {

/// From the most to the least serious.
enum class FindingKind : std::uint8_t {
  bug,   // a correct lock of this type would not do this
  risk,  // data is exposed under a condition that this design cannot tolerate
  note   // the data was protected at the design's limit, or the condition needs an unused setting
};

constexpr std::string_view name_of(FindingKind kind) {
  return kind == FindingKind::bug ? "bug" : kind == FindingKind::risk ? "risk" : "note";
}

/// The only risk that is named after no fault.
constexpr std::string_view not_serializable_risk = "not-serializable";
constexpr std::string_view not_serializable_when = "two requests or jobs overlap";

/// The faults at one point of a program: how many were planned, and how many of them were injected
/// in a run that had a result.
struct PointCoverage {
  std::uint64_t planned = 0;
  std::uint64_t made = 0;
};

}  // namespace lockstep
