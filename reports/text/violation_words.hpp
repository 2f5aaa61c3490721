#pragma once
// What it means that a property is violated, for readers who know no names of properties.

#include <string>
#include <string_view>

namespace lockstep::reports {

/// "two clients believe that they have the lock"; of a property that this table does not know,
/// "NAME is violated".
std::string violation_in_words(std::string_view property);

/// The text with its first letter in upper case.
std::string capitalised(std::string text);

/// Returns the first sentence without its period, so that the caller can continue it.
std::string first_sentence(const std::string& text);

}  // namespace lockstep::reports
