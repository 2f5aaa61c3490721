#pragma once
// Histories as Jepsen's log tells them, one operation a line, in each form that it has had:
//
//   INFO  jepsen.util - 3	:invoke	:cas	[1 2]
//   2025-06-23 13:09:52,409{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:info	:cas
//   [1 2]	:timed-out 3	:invoke	:cas	[1 2]
//
// The first is what Porcupine's etcd tests are, the second jepsen.log, the third history.txt of a
// run's folder. Process, type, f, and the value; a keyword in its place, or whatever stands after
// it, is the error. Other lines are passed over.

#include <string_view>

#include "formats/history/file.hpp"

namespace lockstep {

/// Does this text begin as such a log does: with a level or an operation, or with a date where
/// lines of jepsen's follow?
bool begins_as_history_log(std::string_view text);

/// Fails at the first line that is jepsen.util's and no operation.
FileResult<HistoryFile> read_history_log(std::string_view text);

}  // namespace lockstep
