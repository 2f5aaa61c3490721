#pragma once
// What the rows of one file leave open - what came of a call, whose it was, when, which of 5/12 is
// the month - settled by those around them.

#include <map>
#include <optional>
#include <string>

#include "formats/history/file.hpp"

namespace lockstep {

struct GapTerms {
  std::optional<bool> day_first{};             // of dates that may be read in two ways
  std::map<std::string, std::string> words{};  // the file's own words, and what they mean
};

/// - a word that stands where a call must is invoke; where replies stand, it is what they were;
/// - a reply that says nothing of its own was ok if its lock was released later, and else unknown;
/// - a process without a name is that of the owner, or the only one that can have done this;
/// - a time that is lacking is that of the event before;
/// - of 5/12/26 the day stands first where another date says so, or where all are nearer then.
/// What was assumed is noted. Fails where nothing settles it, and says what does.
FileResult<void> fill_gaps(HistoryFile& file, const GapTerms& terms = {});

/// What is wrong where a gap can't be settled.
FileError open_gap(const EventGap& gap);

}  // namespace lockstep
