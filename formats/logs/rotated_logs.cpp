#include "formats/logs/rotated_logs.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include "core/sorting.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {
namespace {

/// Returns the offset of a suffix such as "-2026-12-04_1015" or "_20261204", or the name's size.
std::size_t find_date_suffix(std::string_view name) {
  const std::size_t tail = name.find_last_not_of("0123456789-_T") + 1;
  for (std::size_t at = tail; at < name.size(); ++at) {
    const std::string_view date = name.substr(at + 1);
    const auto digits = std::ranges::count_if(date, [](char c) { return c >= '0' && c <= '9'; });
    const bool year = date.starts_with("20") && date.find_first_not_of("0123456789") >= 4;
    if ((name[at] == '-' || name[at] == '_') && year && digits >= 8) return at;
  }
  return name.size();
}

struct TimeSpan {
  std::int64_t from = 0;
  std::int64_t to = 0;
};

/// Looks only at the lines near the start and the end of the text.
std::optional<TimeSpan> time_span_of(std::string_view text) {
  constexpr std::size_t end_bytes = 16384;
  const std::size_t tail =
      text.size() <= end_bytes ? 0 : text.rfind('\n', text.size() - end_bytes) + 1;
  const std::size_t head = text.find('\n', end_bytes);
  std::optional<TimeSpan> span;
  for (const std::string_view end : {text.substr(0, head), text.substr(tail)}) {
    TextLines lines(end);
    while (const std::optional<PlacedText> line = lines.next()) {
      const std::optional<Timestamp> time = read_log_line(line->text, line->at).time;
      if (!time) continue;
      const TimeSpan so_far = span.value_or(TimeSpan{time->ns, time->ns});
      span = {std::min(so_far.from, time->ns), std::max(so_far.to, time->ns)};
    }
  }
  return span;
}

}  // namespace

std::string name_before_rotation(const std::string& path) {
  const std::filesystem::path whole(path);
  std::string name = whole.filename().string();
  name.resize(std::min(name.find('.', 1), name.size()));
  name.resize(find_date_suffix(name));
  // log_filename with %a: postgresql.org/docs/current/runtime-config-logging.html
  for (const std::string_view day : {"-Mon", "-Tue", "-Wed", "-Thu", "-Fri", "-Sat", "-Sun"}) {
    if (name.ends_with(day)) name.resize(name.size() - day.size());
  }
  return (whole.parent_path() / name).string();
}

bool sort_rotated_parts(std::vector<LogPart>& parts) {
  std::map<std::size_t, TimeSpan> times;  // by file
  for (const LogPart& part : parts) {
    const std::optional<TimeSpan> span = time_span_of(part.text);
    if (!span) return false;
    times.emplace(part.file, *span);
  }
  sort_stably_by(parts, [&](const LogPart& part) { return times[part.file].from; });
  const auto overlap = [&](const LogPart& one, const LogPart& next) {
    return times[next.file].from < times[one.file].to;
  };
  return std::ranges::adjacent_find(parts, overlap) == parts.end();
}

LockLog read_rotated_parts(const LogKind& kind, std::span<const LogPart> parts) {
  std::string text;
  std::vector<Place> offsets;  // the lines and bytes before each part
  std::size_t lines = 0;
  for (const LogPart& part : parts) {
    Place& at = offsets.emplace_back(Place{lines, 0, text.size()});
    at.file = part.file;
    text += part.text;
    if (!text.ends_with('\n')) text += '\n';
    lines +=
        static_cast<std::size_t>(std::ranges::count(std::string_view(text).substr(at.byte), '\n'));
  }
  LockLog log = kind.read(text);
  for (LockEvent& event : log.events) {
    const Place& part =
        *std::prev(std::ranges::upper_bound(offsets, event.at.byte, {}, &Place::byte));
    event.at.file = part.file;
    event.at.line -= part.line;
    event.at.byte -= part.byte;
  }
  return log;
}

}  // namespace lockstep
