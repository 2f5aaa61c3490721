#pragma once
// Reduces a response of any format to its terms, so that two responses can be compared although
// their IDs, times and tokens differ.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace lockstep {

/// All are in lower case.
using ResponseTerms = std::set<std::string, std::less<>>;

enum class TermKind : std::uint8_t {
  word,     // "expired"
  literal,  // "ok=false": true, false or null, after the word before it
  number,   // "code=401", only in a short response
  token     // anything else with a digit, such as an ID or a time
};

TermKind kind_of_term(std::string_view term);
/// "code" for "code=401".
std::string_view name_of_term(std::string_view term);
/// "401" for "code=401". A word or a token is its own value.
std::string_view value_of_term(std::string_view term);

/// The fields are "location", and "body" or each of its members, such as "body.user.name". The
/// words of dates and the hosts of URLs are left out.
ResponseTerms terms_of_response(const std::map<std::string, std::string>& fields);

/// Adds each value that a term could have if a response quoted this text.
void add_term_values(std::string_view text, ResponseTerms& values);

}  // namespace lockstep
