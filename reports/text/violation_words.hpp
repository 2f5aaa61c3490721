#pragma once
// Describes violations for readers who do not know the property names.

#include <string>
#include <string_view>

namespace lockstep::reports {

/// Example: "two clients believe that they have the lock". Returns "NAME is violated" for an
/// unknown property.
std::string describe_violation(std::string_view property);

/// Converts the first letter to upper case if it is ASCII.
std::string capitalised(std::string text);

/// Returns the first sentence without its period, so that the caller can continue it.
std::string first_sentence(const std::string& text);

}  // namespace lockstep::reports
