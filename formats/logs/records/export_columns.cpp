#include "formats/logs/records/export_columns.hpp"

#include <algorithm>
#include <set>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::size_t sample_rows = 50;
constexpr std::size_t sample_bytes = 1 << 20;
constexpr std::size_t max_preamble_lines = 20;  // titles and notes
constexpr std::size_t max_title_size = 500;

/// Counts the kinds of content that one column has in the sampled rows.
struct ColumnStats {
  std::size_t times = 0;
  std::size_t dates = 0;
  std::size_t clocks = 0;
  std::size_t acts = 0;
  std::set<std::string> words{};  // single-word cells

  void add(const std::string& cell) {
    const std::optional<Timestamp> time = parse_timestamp(cell);
    if (time && time->length == cell.size()) {
      ++(time->open.day == DateParts::none ? clocks : times);
    } else if (const auto day = parse_timestamp(cell + " 00:00:00");
               !time && day && day->open.day == DateParts::whole) {
      ++dates;
    } else if (cell.find(' ') != std::string::npos &&
               parse_lock_act(unwrap_message({.text = cell}).text)) {
      ++acts;
    } else if (!time && cell.find(' ') == std::string::npos) {
      words.insert(cell);
    }
  }
};

/// Returns the column with the highest count, or nullopt if all counts are zero.
std::optional<std::size_t> best_column(const std::vector<ColumnStats>& columns,
                                       std::size_t ColumnStats::* count) {
  const auto best = std::max_element(
      columns.begin(), columns.end(),
      [&](const ColumnStats& a, const ColumnStats& b) { return a.*count < b.*count; });
  if (best == columns.end() || (*best).*count == 0) return std::nullopt;
  return static_cast<std::size_t>(best - columns.begin());
}

/// A host column has several distinct single words. So does a log level column, which is excluded.
bool may_be_host_column(const ColumnStats& column) {
  const bool levels = std::ranges::any_of(column.words, [](const auto& word) {
    return word == "INFO" || word == "DEBUG" || word == "WARN" || word == "ERROR";
  });
  return column.words.size() > 1 && !levels && column.acts + column.times + column.clocks == 0;
}

}  // namespace

std::optional<ExportColumns> ExportColumns::detect(std::string_view text) {
  text = text.substr(0, sample_bytes);
  Place at{1, 1, 0};
  std::size_t timed_lines = 0;
  for (; at.line <= max_preamble_lines && at.byte < text.size(); ++at.line) {
    const std::size_t end = std::min(text.find('\n', at.byte), text.size());
    const std::string_view line = text.substr(at.byte, end - at.byte);
    // A title may have a time, but a header has none, and two such lines are the start of a log.
    const bool has_time = read_log_line(line.substr(0, max_title_size), {}).time.has_value();
    if (line.starts_with("{\"") || (has_time && ++timed_lines > 1)) break;
    if (!has_time && line.find_first_of(",;\t|") != std::string_view::npos) {
      if (std::optional<ExportColumns> found = detect_at(text.substr(at.byte), at)) return found;
      if (line.size() > max_title_size) return std::nullopt;
    }
    at.byte = end + 1;
  }
  return std::nullopt;
}

std::optional<ExportColumns> ExportColumns::detect_at(std::string_view text, Place at) {
  const std::string_view line = text.substr(0, text.find('\n'));
  ExportColumns found;
  found.header_ = at;
  found.separator_ = detect_separator(line);
  TableRows rows(text, found.separator_);
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header || header->size() < 2) return std::nullopt;
  RecordFields known;
  for (const Cell& cell : *header) {
    found.names_.emplace_back(cell.text);
    found.headings_.push_back(fold_word(cell.text));
    known.take(cell.text, "10:15:02");
  }
  std::vector<ColumnStats> columns(found.names_.size());
  for (std::size_t seen = 0; seen < sample_rows; ++seen) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row || row->empty()) break;
    for (std::size_t i = 0; i < std::min(columns.size(), row->size()); ++i) {
      columns[i].add(std::string((*row)[i].text));
    }
  }
  const std::optional<std::size_t> time = best_column(columns, &ColumnStats::times);
  const std::optional<std::size_t> date = best_column(columns, &ColumnStats::dates);
  const std::optional<std::size_t> clock = best_column(columns, &ColumnStats::clocks);
  if (!time && date && clock) found.split_timestamp_ = SplitTimestamp{*date, *clock};
  // If the message heading is in another language, the others are too, and could be any word.
  const bool translated = std::ranges::any_of(found.names_, is_translated_message_field);
  const bool is_known = known.record().time && known.has_message_or_lock();
  if (is_known && (!translated || columns.size() < 3)) return found;
  // Two columns could also be a line of text that contains a comma.
  const std::optional<std::size_t> message = best_column(columns, &ColumnStats::acts);
  if (columns.size() < 3 || (!time && !found.split_timestamp_) ||
      (!message && !known.has_message_or_lock())) {
    return is_known ? std::optional(std::move(found)) : std::nullopt;
  }
  if (time && !known.record().time) found.names_[*time] = "timestamp";
  if (message && known.record().text.empty()) found.names_[*message] = "message";
  if (known.record().host.empty() && known.record().who.empty()) {
    const auto hosts = std::ranges::find_if(columns, may_be_host_column);
    if (hosts != columns.end()) {
      found.names_[static_cast<std::size_t>(hosts - columns.begin())] = "host";
    }
  }
  return found;
}

std::optional<std::string_view> ExportColumns::cell(std::span<const Cell> row,
                                                    std::string_view heading) const {
  const std::string wanted = fold_word(heading);
  for (std::size_t i = 0; i < std::min(headings_.size(), row.size()); ++i) {
    if (headings_[i] == wanted && !row[i].text.empty()) return row[i].text;
  }
  return std::nullopt;
}

RecordFields ExportColumns::read(std::span<const Cell> row) const {
  RecordFields fields;
  if (split_timestamp_ && std::max(split_timestamp_->date, split_timestamp_->clock) < row.size()) {
    fields.take("timestamp", std::string(row[split_timestamp_->date].text) + " " +
                                 std::string(row[split_timestamp_->clock].text));
  }
  for (std::size_t i = 0; i < std::min(names_.size(), row.size()); ++i) {
    fields.take(names_[i], row[i].text);
  }
  return fields;
}

}  // namespace lockstep
