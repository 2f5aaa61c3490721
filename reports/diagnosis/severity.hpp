#pragma once
// How bad something is, in the four degrees that all pages tell apart. Only harm is ever red.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::reports {

enum class Severity : std::uint8_t {
  fine,   // what could have done harm did none
  doubt,  // somebody is mistaken; nothing is lost by that alone
  stuck,  // nobody gets on
  harm    // something was lost, or done twice
};
std::string_view name_of(Severity severity);

/// "two holders", with how bad that is.
struct Remark {
  Severity severity{};
  std::string text;
};

/// What a run that violates these properties, and no others, comes to. A rightful holder that was
/// refused is no harm to the data.
Severity severity_of(const std::vector<std::string>& violated);
/// Whether who violates this property waits for ever.
bool is_standstill(std::string_view property);

/// Of those that say that the data was harmed, the worst; empty: none does.
std::string worst_harm(const std::vector<std::string>& violated);
std::vector<std::string> violated_by(const Outcome& outcome);

}  // namespace lockstep::reports
