#include "core/point.hpp"

#include <fmt/core.h>

#include <charconv>
#include <utility>

namespace lockstep {
namespace {

constexpr std::pair<std::string_view, std::string_view> reply_words[] = {{"no-reply", "no reply"},
                                                                         {"error", "an error"},
                                                                         {"value", "a value"},
                                                                         {"row", "a row"},
                                                                         {"no-row", "no row"}};

/// Removes the text from the separator on, and returns what stood after it.
std::string_view cut_at(std::string_view& text, std::size_t at, std::string_view separator) {
  if (at == std::string_view::npos) return {};
  return std::exchange(text, text.substr(0, at)).substr(at + separator.size());
}

std::string_view cut_first(std::string_view& text, std::string_view separator) {
  return cut_at(text, text.find(separator), separator);
}

std::string_view cut_last(std::string_view& text, std::string_view separator) {
  return cut_at(text, text.rfind(separator), separator);
}

std::string history_in_name(const PointParts& point) {
  if (point.commits) {
    return fmt::format("{}{} commit{}{}{}", before_history, *point.commits,
                       point.commits == 1 ? "" : "s", point.serving.empty() ? "" : " for ",
                       point.serving);
  }
  if (point.returned.empty()) return "";
  std::string_view reply = point.returned;
  for (const auto& [kind, words] : reply_words) reply = point.returned == kind ? words : reply;
  return fmt::format("{}{} returned {}", before_history, point.after, reply);
}

void read_history(std::string_view text, PointParts& point) {
  std::int64_t commits = 0;
  const char* const rest = std::from_chars(text.data(), text.data() + text.size(), commits).ptr;
  if (!point.calls.empty() && rest != text.data() &&
      std::string_view(rest, text.data() + text.size()).starts_with(" commit")) {
    point.commits = commits;
    point.serving = cut_first(text, " for ");
    return;
  }
  point.returned = cut_last(text, " returned ");
  point.after = text;
  for (const auto& [kind, words] : reply_words) {
    if (point.returned == words) point.returned = kind;
  }
}

}  // namespace

std::string name_of(const PointParts& point) {
  std::string name = point.program;
  if (!point.to.empty()) name += fmt::format(" sends {} to {}", point.sends, point.to);
  if (!point.calls.empty()) name += " calls " + point.calls;
  if (point.answers) name += " answers a request";
  if (point.holds) name += " has reported a hold";
  if (point.sync > 0) name += fmt::format(" makes sync {} of a request", point.sync);
  return name + history_in_name(point);
}

PointParts parts_of_point(std::string_view name) {
  std::string_view program = name;
  const std::string_view history = cut_first(program, before_history);
  std::string_view verb = cut_first(program, " ");
  std::string_view object = cut_first(verb, " ");
  PointParts point{
      .program = std::string(program), .answers = verb == "answers", .holds = verb == "has"};
  if (verb == "sends") {
    point.to = cut_last(object, " to ");
    point.sends = object;
  } else if (verb == "calls") {
    point.calls = object;
  } else if (verb == "makes") {
    const std::string_view number = cut_first(object, " ");
    std::from_chars(number.data(), number.data() + number.size(), point.sync);
  }
  read_history(history, point);
  return name_of(point) == name ? point : PointParts{.program = std::string(name)};
}

}  // namespace lockstep
