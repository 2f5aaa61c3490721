#pragma once
// Tells the data that an application is about from that which it only keeps on the side.

#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// The tables that several loads add to, and that none reads.
std::set<std::string> logs_in(const std::vector<Example>& examples, const Flows& flows);

/// Notes the values of the cookies that the run has set.
void add_cookies_of(const Outcome& outcome, std::set<std::string>& cookies);
/// The tables and keys that a cookie selects the rows of.
std::set<std::string> sessions_in(const std::vector<Example>& examples,
                                  const std::set<std::string>& cookies);

/// Sets Example::without_bookkeeping, which leaves out the writes that most recorded GET requests
/// make too, such as the time of the last login. The races through only those come last. Returns
/// the objects to which they write more than a time.
std::set<std::string> mark_bookkeeping(std::vector<Example>& examples, const Flows& flows);

/// See Example::refreshed_times. It is about the first compared unit, which only jobs may follow.
std::optional<std::vector<std::int64_t>> refreshed_times_in(const Outcome& alone);
/// Whether both units only write back what they have read, with the same times.
bool only_refresh_alike(const Example& one, const Example& other);

}  // namespace lockstep::directed
