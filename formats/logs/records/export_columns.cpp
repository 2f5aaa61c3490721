#include "formats/logs/records/export_columns.hpp"

#include <algorithm>
#include <set>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::size_t rows_to_see = 50;
constexpr std::size_t beginning = 1 << 20;
constexpr std::size_t lines_above = 20;  // at most, of titles and notes
constexpr std::size_t longest_title = 500;

/// How many of the first rows have such a thing in this column.
struct Column {
  std::size_t times = 0;
  std::size_t dates = 0;
  std::size_t clocks = 0;
  std::size_t acts = 0;
  std::set<std::string> words{};  // cells that are one word each

  void see(const std::string& cell) {
    const std::optional<ClockText> time = read_clock(cell);
    if (time && time->length == cell.size()) {
      ++(time->open.day == ClockDay::none ? clocks : times);
    } else if (const auto day = read_clock(cell + " 00:00:00");
               !time && day && day->open.day == ClockDay::whole) {
      ++dates;
    } else if (cell.find(' ') != std::string::npos &&
               lock_act_named(read_message({.text = cell}).text)) {
      ++acts;
    } else if (!time && cell.find(' ') == std::string::npos) {
      words.insert(cell);
    }
  }
};

/// The column with the most of them.
std::optional<std::size_t> most(const std::vector<Column>& columns, std::size_t Column::* count) {
  const auto best =
      std::max_element(columns.begin(), columns.end(),
                       [&](const Column& a, const Column& b) { return a.*count < b.*count; });
  if (best == columns.end() || (*best).*count == 0) return std::nullopt;
  return static_cast<std::size_t>(best - columns.begin());
}

/// Machines have names of one word, and there are several; but so it is with levels.
bool may_name_machines(const Column& column) {
  const bool levels = std::any_of(column.words.begin(), column.words.end(), [](const auto& word) {
    return word == "INFO" || word == "DEBUG" || word == "WARN" || word == "ERROR";
  });
  return column.words.size() > 1 && !levels && column.acts + column.times + column.clocks == 0;
}

}  // namespace

std::optional<ExportColumns> ExportColumns::of(std::string_view text) {
  text = text.substr(0, beginning);
  Place at{1, 1, 0};
  for (; at.line <= lines_above && at.byte < text.size(); ++at.line) {
    const std::size_t end = std::min(text.find('\n', at.byte), text.size());
    const std::string_view line = text.substr(at.byte, end - at.byte);
    if (line.find_first_of(",;\t|") != std::string_view::npos) {
      if (std::optional<ExportColumns> found = below(text.substr(at.byte), at)) return found;
      if (line.size() > longest_title || read_clock(line)) return std::nullopt;
    }
    at.byte = end + 1;
  }
  return std::nullopt;
}

std::optional<ExportColumns> ExportColumns::below(std::string_view text, Place at) {
  const std::string_view line = text.substr(0, text.find('\n'));
  ExportColumns found;
  found.header_ = at;
  found.separator_ = separator_of(line);
  TableRows rows(text, found.separator_);
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header || header->size() < 2 || read_clock(line)) return std::nullopt;
  RecordFields known;
  for (const Cell& cell : *header) {
    found.names_.emplace_back(cell.text);
    found.headings_.push_back(plain_word(cell.text));
    known.take(cell.text, "10:15:02");
  }
  std::vector<Column> columns(found.names_.size());
  for (std::size_t seen = 0; seen < rows_to_see; ++seen) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row || row->empty()) break;
    for (std::size_t i = 0; i < std::min(columns.size(), row->size()); ++i) {
      columns[i].see(std::string((*row)[i].text));
    }
  }
  const std::optional<std::size_t> time = most(columns, &Column::times);
  const std::optional<std::size_t> date = most(columns, &Column::dates);
  const std::optional<std::size_t> clock = most(columns, &Column::clocks);
  if (!time && date && clock) found.apart_ = Apart{*date, *clock};
  // The other headings are in that language, too, and may be any word.
  const bool elsewhere =
      std::any_of(found.names_.begin(), found.names_.end(), names_message_elsewhere);
  const bool is_known = known.record().time && known.tell_something();
  if (is_known && (!elsewhere || columns.size() < 3)) return found;
  // Two columns may as well be a line of text with a comma in it.
  const std::optional<std::size_t> message = most(columns, &Column::acts);
  if (columns.size() < 3 || (!time && !found.apart_) || (!message && !known.tell_something())) {
    return is_known ? std::optional(std::move(found)) : std::nullopt;
  }
  if (time && !known.record().time) found.names_[*time] = "timestamp";
  if (message && known.record().text.empty()) found.names_[*message] = "message";
  if (known.record().host.empty() && known.record().who.empty()) {
    const auto machines = std::find_if(columns.begin(), columns.end(), may_name_machines);
    if (machines != columns.end()) {
      found.names_[static_cast<std::size_t>(machines - columns.begin())] = "host";
    }
  }
  return found;
}

std::optional<std::string_view> ExportColumns::cell(std::span<const Cell> row,
                                                    std::string_view heading) const {
  const std::string wanted = plain_word(heading);
  for (std::size_t i = 0; i < std::min(headings_.size(), row.size()); ++i) {
    if (headings_[i] == wanted && !row[i].text.empty()) return row[i].text;
  }
  return std::nullopt;
}

RecordFields ExportColumns::read(std::span<const Cell> row) const {
  RecordFields fields;
  if (apart_ && std::max(apart_->date, apart_->clock) < row.size()) {
    fields.take("timestamp",
                std::string(row[apart_->date].text) + " " + std::string(row[apart_->clock].text));
  }
  for (std::size_t i = 0; i < std::min(names_.size(), row.size()); ++i) {
    fields.take(names_[i], row[i].text);
  }
  const Place at = row.front().at;
  fields.record().at = {at.line + header_.line - 1, at.column, at.byte + header_.byte};
  return fields;
}

}  // namespace lockstep
