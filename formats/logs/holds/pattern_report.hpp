#pragma once
// Shows how the lines were read: the patterns with their counts, the lines about locks that match
// none, and the --message options that would account for them.

#include <map>
#include <set>
#include <string>

#include "formats/logs/event_log.hpp"

namespace lockstep {

class PatternReport {
 public:
  /// The events around the pattern's lines would be consistent if they had this meaning.
  void suggest(const EventPattern& pattern, LockAct act);
  /// An overlap counts only if the user confirms this guess.
  void confirm(const EventPattern& pattern) { to_confirm_.insert(pattern.text); }

  /// Adds the notes, the advice, and a doubt if some lines match no pattern.
  void write(LogEvents& log, bool has_overlap);

 private:
  void report_unknown_lines(LogEvents& log);

  std::map<std::string, std::map<LockAct, std::size_t>> votes_;  // by EventPattern::text
  std::set<std::string> to_confirm_;
};

}  // namespace lockstep
