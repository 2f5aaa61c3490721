#pragma once
// Times that leave something open - the year, the day, which of 5/12 is the month - settled by
// those beside them, so that the events of several files can be put in order.

#include <optional>
#include <string>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// - times of day that go back by half a day have passed midnight;
/// - a year or a day that a file does not name is that of the other files;
/// - of 5/12/24 the month is where another line of the file has it, or what is nearest to others.
/// Whatever was assumed is noted; what can't be settled is a doubt. `files` are the names of
/// Place::file. `day_first`, where it is given, settles 5/12/24.
void put_on_one_calendar(LockLog& log, const std::vector<std::string>& files,
                         std::optional<bool> day_first = {});

}  // namespace lockstep
