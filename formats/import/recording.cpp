#include "formats/import/recording.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "formats/history/independent_keys.hpp"
#include "formats/history/op_words.hpp"
#include "formats/import/time_order.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

FileResult<void> split_keys(HistoryFile& file, bool keyed) {
  if (!keyed && !values_have_keys(file.history)) return {};
  for (std::size_t i = 0; i < file.history.size(); ++i) {
    if (!file.history[i].key.empty()) continue;  // the EDN reader has already split it
    if (!split_key(file.history[i])) return misread(missing_key_error(file.places[i]));
  }
  if (!keyed) add_note(file, "values are interpreted as [key value], as with --keyed");
  return {};
}

/// Detects Unix times by their size, and converts times to nanoseconds. The guess can be wrong:
/// Unix milliseconds, read as nanoseconds, are 17 to 67 minutes.
void convert_time_unit(HistoryFile& file, std::optional<std::int64_t> unit) {
  if (file.utc_offset_minutes) return;  // the times were dates
  constexpr std::array<std::pair<std::int64_t, std::string_view>, 3> units = {
      {{1'000'000, "milliseconds"}, {1'000, "microseconds"}, {1, "nanoseconds"}}};
  const auto all_within = [&](std::int64_t least, std::int64_t most) {
    return std::all_of(file.history.begin(), file.history.end(), [&](const Op& op) {
      return nanos(op.time) >= least && nanos(op.time) < most;
    });
  };
  std::string_view name;
  for (const auto& [unit_ns, unit_name] : units) {
    if (unit || !name.empty() ||
        !all_within(1'000'000'000'000'000'000 / unit_ns, 4'000'000'000'000'000'000 / unit_ns)) {
      continue;
    }
    unit = unit_ns;
    name = unit_name;
  }
  if (!unit) return;
  for (Op& op : file.history) op.time = WorldTime(Duration(nanos(op.time) * *unit));
  if (name.empty()) return;
  file.utc_offset_minutes = 0;
  if (*unit == 1) return;
  add_note(
      file,
      fmt::format(
          "times are interpreted as {} since 1970; if they are nanoseconds, add --time-unit ns",
          name));
}

/// Maps each operation name that the model knows to itself. Tests the first event of each type,
/// because the value may be in the call or in the reply.
std::map<std::string, std::string> names_known_to_model(const History& history,
                                                        const RecordingOptions& options) {
  std::map<std::string, std::string> names;
  if (!options.is_understood) return names;
  std::set<std::pair<std::string_view, OpType>> tested;
  for (const Op& op : history) {
    if (tested.emplace(op.f, op.type).second && options.is_understood(op))
      names.emplace(op.f, op.f);
  }
  return names;
}

void canonicalize_operations(HistoryFile& file, const RecordingOptions& options) {
  std::map<std::string, std::string> meanings = names_known_to_model(file.history, options);
  for (Op& op : file.history) {
    if (op.f == "acquire" || op.f == "release" || op.process == nemesis_process) continue;
    const auto [meaning, is_new] = meanings.try_emplace(op.f);
    if (is_new) meaning->second = canonical_operation(op.f);
    if (meaning->second == op.f) continue;
    if (is_new)
      add_note(file, fmt::format("\"{:.60}\" is interpreted as {}", op.f, meaning->second));
    op.f = meaning->second;
  }
}

void fail_false_replies(HistoryFile& file) {
  for (Op& op : file.history) {
    if (op.type != OpType::ok || (op.f != "acquire" && op.f != "release")) continue;
    const auto* text = std::get_if<std::string>(&op.value.held);
    if (text == nullptr || (*text != "false" && *text != "FALSE" && *text != "False")) continue;
    op.type = OpType::fail;
    op.value = {};
    add_note(file, fmt::format("each {} that returned false counts as failed", op.f));
  }
}

/// A release that names no owner is by the owner that its process named when it acquired the lock.
void name_releasers(HistoryFile& file) {
  std::map<std::pair<std::int64_t, std::string_view>, std::string_view> owners;
  const auto is_unnamed = [](const Op& op) { return op.owner.empty() && op.f == "release"; };
  const auto is_named = [](const Op& op) { return !op.owner.empty(); };
  if (std::ranges::none_of(file.history, is_named)) return;
  std::map<std::int64_t, Op*> calls;
  for (Op& op : file.history) {
    if (op.type == OpType::invoke) {
      calls[op.process] = &op;
      continue;
    }
    Op* const call = std::exchange(calls[op.process], nullptr);
    if (call == nullptr) continue;
    const std::pair<std::int64_t, std::string_view> holder(op.process, call->key);
    if (op.f == "acquire" && op.type == OpType::ok)
      owners[holder] = is_named(op) ? op.owner : call->owner;
    if (is_unnamed(op) && is_unnamed(*call)) op.owner = call->owner = owners[holder];
  }
}

std::optional<std::int64_t> number_in(const OpValue& value) {
  const auto* text = std::get_if<std::string>(&value.held);
  std::int64_t number = 0;
  if (text == nullptr) return std::nullopt;
  const char* end = text->data() + text->size();
  const auto read = std::from_chars(text->data(), end, number);
  return read.ec == std::errc() && std::to_string(number) == *text ? std::optional(number)
                                                                   : std::nullopt;
}

void unquote_numbers(HistoryFile& file) {
  const bool numbers = std::any_of(file.history.begin(), file.history.end(), [](const Op& op) {
    return std::holds_alternative<std::int64_t>(op.value.held);
  });
  if (!numbers) return;
  for (Op& op : file.history) {
    const std::optional<std::int64_t> number = number_in(op.value);
    if (!number) continue;
    op.value = OpValue{*number};
    add_note(file, fmt::format("the string \"{}\" is interpreted as a number", *number));
  }
}

/// True if the history has replies but no calls.
bool only_replies(const History& history) {
  bool any = false;
  for (const Op& op : history) {
    if (op.process == nemesis_process) continue;
    if (op.type == OpType::invoke) return false;
    any = true;
  }
  return any;
}

void add_calls(HistoryFile& file) {
  HistoryFile whole;
  whole.history.reserve(2 * file.history.size());
  whole.places.reserve(2 * file.history.size());
  for (std::size_t i = 0; i < file.history.size(); ++i) {
    Op& op = file.history[i];
    if (op.process != nemesis_process) {
      Op call = op;
      call.type = OpType::invoke;
      call.error.clear();
      whole.history.push_back(std::move(call));
      whole.places.push_back(file.places[i]);
    }
    whole.history.push_back(std::move(op));
    whole.places.push_back(file.places[i]);
  }
  file.history = std::move(whole.history);
  file.places = std::move(whole.places);
  add_note(
      file,
      "there are no invoke events, so each operation is assumed to occur at its line's timestamp");
}

}  // namespace

std::string canonical_operation(std::string_view f) {
  constexpr auto known = std::to_array<std::string_view>(
      {"acquire", "release", "renew", "read", "write", "cas", "get", "put", "append", "add"});
  std::string plain = fold_word(f);
  if (std::find(known.begin(), known.end(), plain) != known.end()) return plain;
  const std::string_view act = lock_operation_from_synonym(f);
  return std::string(act.empty() ? f : act);
}

std::optional<std::size_t> first_out_of_order(const History& history) {
  std::int64_t latest = INT64_MIN;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const std::int64_t time = nanos(history[i].time);
    if (time == 0) continue;
    if (time < latest) return i;
    latest = time;
  }
  return std::nullopt;
}

FileResult<void> normalize_recording(HistoryFile& file, const RecordingOptions& options) {
  if (const FileResult<void> split = split_keys(file, options.keyed); !split) return split;
  convert_time_unit(file, options.unit);
  canonicalize_operations(file, options);
  fail_false_replies(file);
  unquote_numbers(file);
  const bool replies = only_replies(file.history);
  const std::optional<std::size_t> earlier = first_out_of_order(file.history);
  if (earlier && options.sort_by_time) {
    const Place at = file.places[*earlier];
    const bool reversed = order_by_time(file);
    add_note(file, reversed
                       ? "the newest event comes first, so the file was read from its end"
                       : fmt::format("timestamps decrease at {}, so the events were sorted by time",
                                     to_text(at)));
  }
  if (replies) add_calls(file);
  name_releasers(file);
  if (replies || (earlier && options.sort_by_time)) loosen_ties(file);
  for (std::size_t i = 0; i < file.history.size(); ++i) {
    file.history[i].index = static_cast<std::int64_t>(i);
  }
  return {};
}

}  // namespace lockstep
