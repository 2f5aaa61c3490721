#pragma once
// What people's recordings leave out or say in their own way, settled: afterwards a file keeps the
// rules of histories (check_calls), or has a place where it breaks one. Whatever was taken for
// something is noted in it.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "formats/history/file.hpp"
#include "formats/import/event_gaps.hpp"

namespace lockstep {

struct RecordingTerms {
  bool keyed = false;                  // values are [key value]
  std::optional<std::int64_t> unit{};  // of times: so many nanoseconds each
  GapTerms gaps{};                     // of each file by itself
  bool in_order = true;                // events that stand out of the order of their times move
  /// Whether the model takes an event as it stands. Its name is not taken for another one then.
  std::function<bool(const Op&)> is_understood{};
};

/// - values that can't be anything but [key value] are split;
/// - times that look like milliseconds since 1970 are taken for such;
/// - lock and unlock are acquire and release, in whatever case, unless the model knows them;
/// - an acquire or a release that returned false did not happen;
/// - a number that stands as text elsewhere is the same number;
/// - where no call is recorded at all, each reply has had its call at its own time;
/// - times that go back put the events in their order.
FileResult<void> settle(HistoryFile& file, const RecordingTerms& terms = {});

/// The operation that people mean by this name; the name itself where it means nothing here.
std::string operation_meant(std::string_view f);

/// The first event whose time is before that of an event above it. Events without a time don't
/// count.
std::optional<std::size_t> first_earlier(const History& history);

}  // namespace lockstep
