#include "cli/check/follow_check.hpp"

#include <algorithm>

#include "cli/check/follow.hpp"
#include "formats/history/detect.hpp"

namespace lockstep {
namespace {

/// The operations as they were known after the first `events` events.
Operations operations_in_prefix(const Operations& all, std::size_t events, const History& history) {
  Operations prefix;
  for (const Operation& one : all) {
    if (one.call >= events) break;
    prefix.push_back(one);
    const Op* prefix_end = history.data() + events;
    if (one.completed == nullptr || one.completed < prefix_end) continue;
    prefix.back().completed = nullptr;
    prefix.back().ret = forever;
  }
  return prefix;
}

/// If the first `events` events have a violation, returns how many of them are needed to see it.
std::optional<std::size_t> violated_after(const Model& model, const Terms& terms,
                                          const Operations& operations, std::size_t events) {
  const Judged judged = model.check(operations, terms);
  if (!judged || judged->status != Status::violated) return std::nullopt;
  for (const KeyResult& finding : judged->findings) {
    if (finding.status != Status::violated || !finding.stuck) continue;
    events = std::min<std::size_t>(events, operations[*finding.stuck].ret + 1);
  }
  return events;
}

/// The length of the shortest prefix with a violation. Returns nothing if the history has none.
std::optional<std::size_t> first_violation(const CheckRequest& request, const Model& model,
                                           const Terms& terms, const History& history) {
  auto operations = operations_of(history);
  if (!operations) return std::nullopt;
  if (request.key) {
    std::erase_if(*operations, [&](const Operation& one) { return one.key() != *request.key; });
  }
  Terms quick = terms;
  quick.witness = quick.core = false;
  const auto events = violated_after(model, quick, *operations, history.size());
  if (!events) return std::nullopt;
  // An operation that fails later is still pending in a prefix, and may make it linearizable.
  // Bisect for the first prefix that no pending operation can explain.
  const auto violated = [&](std::size_t count) {
    return violated_after(model, quick, operations_in_prefix(*operations, count, history), count)
        .has_value();
  };
  std::size_t low = *events;
  std::size_t high = violated(low) ? low : history.size();
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (violated(middle)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return high;
}

}  // namespace

Checked<CheckCase> follow_check(const CheckRequest& request, const Model& model,
                                const Terms& terms) {
  Follow follow{.file = request.files.front(), .quiet = {}};
  if (request.keyed) follow.keys = EdnKeys::independent;
  Duration quiet{};
  if (request.quiet && (!parse_duration(*request.quiet, quiet) || quiet <= Duration::zero())) {
    return wrong_usage("--quiet-for must be a positive duration, such as 5s",
                       "--quiet-for " + *request.quiet);
  }
  if (request.quiet) follow.quiet = quiet;
  const auto first = [&](const HistoryFile& file) -> Checked<std::optional<std::size_t>> {
    if (const FileResult<void> calls = check_calls(file); !calls) {
      return bad_file(request.files.front(), {}, calls.error());
    }
    return first_violation(request, model, terms, file.history);
  };
  Checked<Followed> followed = follow_history(follow, first);
  if (!followed) return complain(followed.error());
  CheckCase checked{request, model, {}, {}, {}};
  checked.recorded.file = std::move(followed->file);
  checked.recorded.sources.push_back(
      {request.files.front(), {}, std::string(name_of(followed->format))});
  return checked;
}

}  // namespace lockstep
