#include "programs/deployment/directed/stores/list_changes.hpp"

#include <algorithm>

namespace lockstep::deployment {
namespace {

using Elements = std::span<const std::string>;

/// The elements from `before` and `after` on are equal.
struct CommonRun {
  std::size_t before = 0;
  std::size_t after = 0;
  std::size_t length = 0;
};

/// The longest run that begins at the start of one of the lists. Few elements change in one
/// experiment, so the search can end as soon as the rest of a list is too short.
CommonRun longest_run(Elements before, Elements after) {
  CommonRun best;
  const auto try_at = [&](std::size_t in_before, std::size_t in_after) {
    const Elements rest = before.subspan(in_before);
    const auto length = static_cast<std::size_t>(
        std::ranges::mismatch(rest, after.subspan(in_after)).in1 - rest.begin());
    if (length > best.length) best = {in_before, in_after, length};
  };
  for (std::size_t i = 0; std::min(before.size() - i, after.size()) > best.length; ++i)
    try_at(i, 0);
  for (std::size_t i = 0; std::min(after.size() - i, before.size()) > best.length; ++i)
    try_at(0, i);
  return best;
}

}  // namespace

std::vector<ListChange> list_changes(Elements before, Elements after) {
  const CommonRun run = longest_run(before, after);
  const Elements old_rest = before.subspan(run.before + run.length);
  const Elements new_rest = after.subspan(run.after + run.length);
  const auto common_end = static_cast<std::size_t>(
      std::mismatch(old_rest.rbegin(), old_rest.rend(), new_rest.rbegin(), new_rest.rend()).first -
      old_rest.rbegin());
  std::vector<ListChange> changes;
  const auto add = [&](Elements list, std::size_t start_of_run, std::int64_t count) {
    for (std::size_t i = 0; i + common_end < list.size(); ++i) {
      if (i < start_of_run || i >= start_of_run + run.length)
        changes.push_back({list[i], static_cast<std::int64_t>(i), count});
    }
  };
  add(before, run.before, -1);
  add(after, run.after, 1);
  return changes;
}

}  // namespace lockstep::deployment
