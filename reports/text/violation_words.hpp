#pragma once
// Describes violations for readers who do not know the property names.

#include <string>
#include <string_view>

namespace lockstep::reports {

/// Example: "two clients think they hold the lock". Returns "NAME is violated" for an
/// unknown property.
std::string describe_violation(std::string_view property);

/// Converts the first letter to upper case if it is ASCII.
std::string capitalised(std::string text);

}  // namespace lockstep::reports
