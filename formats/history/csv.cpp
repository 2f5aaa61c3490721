// The header first, then what each column makes of its cell.
#include "formats/history/csv.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "formats/history/edn.hpp"
#include "formats/history/op_field.hpp"
#include "formats/syntax/edn.hpp"
#include "formats/syntax/table_rows.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/suggest.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::size_t lines_above_header = 20;

struct Column {
  std::string name;
  std::optional<NamedField> field{};
};

/// What every column is: the names that Lockstep writes come before others that mean the same.
std::vector<Column> columns_of(std::span<const Cell> header) {
  std::vector<Column> columns;
  for (const Cell& cell : header) columns.push_back({std::string(cell.text)});
  for (const bool own : {true, false}) {
    for (Column& column : columns) {
      const std::optional<NamedField> field = field_named(column.name);
      if (!field || field->own != own || column.field) continue;
      const bool taken = std::any_of(columns.begin(), columns.end(), [&](const Column& other) {
        return other.field && other.field->field == field->field;
      });
      if (!taken) column.field = field;
    }
  }
  return columns;
}

bool names(const std::vector<Column>& columns, OpField field) {
  return std::any_of(columns.begin(), columns.end(), [&](const Column& column) {
    return column.field && column.field->field == field;
  });
}

bool is_header(const std::vector<Column>& columns) {
  return names(columns, OpField::process) && names(columns, OpField::type) &&
         names(columns, OpField::f);
}

/// Where the header begins, and what sets its cells apart.
struct Header {
  std::size_t line = 0;
  std::size_t byte = 0;
  char separator = ',';
};

/// The first line that could be one, told by a column "process", or the first that is one.
std::optional<Header> find_header(std::string_view text) {
  std::optional<Header> likely;
  std::size_t begin = 0;
  for (std::size_t number = 0; number < lines_above_header && begin < text.size(); ++number) {
    const std::string_view line = text.substr(begin, text.find('\n', begin) - begin);
    const Header here{number, begin, detect_separator(line)};
    begin += line.size() + 1;
    if (line.size() > 10'000 || line.find('{') != std::string_view::npos) continue;
    TableRows rows(line, here.separator);
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row) continue;
    const std::vector<Column> columns = columns_of(*row);
    if (is_header(columns)) return here;
    const bool own = std::any_of(columns.begin(), columns.end(), [](const Column& column) {
      return column.field && column.field->own && column.field->field == OpField::process;
    });
    if (own && !likely) likely = here;
  }
  return likely;
}

FileResult<OpValue> value_from(const Cell& cell) {
  if (cell.text.empty()) return OpValue{};
  // An ID such as 007 is not the number 7.
  const bool is_padded = cell.text.size() > 1 && cell.text[0] == '0' && cell.text[1] != '.';
  if (const std::optional<std::int64_t> number = whole_number(cell.text); number && !is_padded)
    return OpValue{*number};
  if (cell.text.front() != '[') return OpValue{std::string(cell.text)};
  EdnReader reader(cell.text);
  FileResult<std::optional<Edn>> list = reader.next();
  const bool one = list && list->has_value();
  if (one && !reader.next().value_or(Edn{}).has_value()) return value_of(**list);
  return misread(cell.at, "expected a list such as [1 2]");
}

FileResult<void> check_header(std::span<const Cell> header, const std::vector<Column>& columns) {
  for (std::size_t i = 0; i < header.size(); ++i) {
    const auto twice = std::count_if(header.begin(), header.end(), [&](const Cell& other) {
      return other.text == header[i].text;
    });
    if (twice > 1 && columns[i].field) {
      return misread(header[i].at, fmt::format("two columns are named {}", header[i].text));
    }
  }
  for (const auto& [field, name] :
       {std::pair(OpField::process, "process"), std::pair(OpField::f, "f")}) {
    if (names(columns, field)) continue;
    return misread(header[0].at, fmt::format("there is no column \"{}\"", name));
  }
  return {};
}

void tell_others(const std::vector<Column>& columns, HistoryFile& file) {
  for (const Column& column : columns) {
    if (column.field || column.name.empty()) continue;
    const std::string near = nearest_name(column.name, op_field_names());
    add_note(file, fmt::format("the column \"{:.60}\" was ignored{}", column.name,
                               near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
  }
}

/// What a spreadsheet puts below its data: a word, and numbers. An operation has a name as well.
bool is_row_of_totals(std::span<const Cell> row) {
  const auto is_sum = [](const Cell& cell) {
    return cell.text.find_first_not_of("0123456789.,- ") == std::string_view::npos;
  };
  if (!std::all_of(row.begin() + 1, row.end(), is_sum)) return false;
  constexpr std::string_view words =
      " total totals grandtotal sum summe gesamt totale итого 合计 合計 ";
  return words.find(" " + fold_word(row.front().text) + " ") != std::string_view::npos;
}

class TableReader {
 public:
  TableReader(std::vector<Column> columns, ProcessNames& processes)
      : columns_(std::move(columns)),
        processes_(processes),
        has_types_(names(columns_, OpField::type)) {
    text_.allow_placeholders();
  }

  FileResult<Op> op_from(std::span<const Cell> row) {
    for (std::size_t i = columns_.size(); i < row.size(); ++i) {
      if (!row[i].text.empty()) return misread(counts(row));
    }
    if (row.size() < columns_.size()) return misread(counts(row));
    Op op;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (!columns_[i].field) continue;
      const std::size_t open = text_.gaps().size();
      if (columns_[i].field->field == OpField::value) {
        FileResult<OpValue> value = value_from(row[i]);
        if (!value) return misread(value.error());
        op.value = std::move(*value);
      } else if (const auto expected =
                     text_.read(*columns_[i].field, row[i].text, op, processes_)) {
        return misread(row[i].at, fmt::format("{} must be {}, not \"{:.60}\"", columns_[i].name,
                                              *expected, row[i].text));
      }
      for (std::size_t gap = open; gap < text_.gaps().size(); ++gap) {
        text_.gaps()[gap].at = row[i].at;
      }
    }
    if (!has_types_) text_.gaps().push_back({.of = EventGap::Of::type, .at = row.front().at});
    return op;
  }
  OpFieldParser& text() { return text_; }

 private:
  FileError counts(std::span<const Cell> row) const {
    return {row.front().at, fmt::format("this line has {} cells, but the header has {}", row.size(),
                                        columns_.size())};
  }

  std::vector<Column> columns_;
  ProcessNames& processes_;
  bool has_types_;
  OpFieldParser text_;
};

}  // namespace

bool begins_as_history_csv(std::string_view text) {
  return find_header(text).has_value();
}

std::optional<FileError> missing_history_column(std::string_view text) {
  TextLines lines(text.substr(0, 65536));
  for (auto line = lines.next(); line && line->at.line <= lines_above_header; line = lines.next()) {
    TableRows rows(line->text, detect_separator(line->text));
    const std::vector<Column> columns = columns_of(rows.next().value_or(std::span<const Cell>()));
    std::vector<std::string_view> missing;
    for (const auto& [field, name] :
         {std::pair(OpField::process, "process"), std::pair(OpField::type, "type"),
          std::pair(OpField::f, "f")}) {
      if (!names(columns, field)) missing.emplace_back(name);
    }
    if (missing.size() != 1) continue;
    return FileError{line->at, fmt::format("the column \"{}\" is missing", missing.front()),
                     "a history needs the columns process (the client), type (invoke, ok, fail or "
                     "info) and f (the operation)"};
  }
  return std::nullopt;
}

std::size_t history_csv_heading(std::string_view text) {
  return find_header(text).value_or(Header{}).byte;
}

char history_csv_separator(std::string_view text) {
  return find_header(text).value_or(Header{}).separator;
}

FileResult<HistoryFile> read_history_csv(std::string_view text, ProcessNames* processes) {
  const Header found = find_header(text).value_or(Header{});
  const auto moved = [&](Place at) {
    return Place{at.line + found.line, at.column, at.byte + found.byte};
  };
  const auto refused = [&](FileError error) {
    error.at = moved(error.at);
    return misread(std::move(error));
  };
  HistoryFile file;
  TableRows rows(text.substr(found.byte), found.separator);
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header) return refused(header.error());
  if (header->empty())
    return misread(Place{1, 1, 0}, "the file has no header line with column names");
  std::vector<Column> columns = columns_of(*header);
  const FileResult<void> known = check_header(*header, columns);
  if (!known) return refused(known.error());
  tell_others(columns, file);
  ProcessNames own;
  TableReader reader(std::move(columns), processes == nullptr ? own : *processes);
  while (true) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row) return refused(row.error());
    if (row->empty()) break;
    if (is_row_of_totals(*row)) {
      add_note(file, "a row of totals was ignored");
      continue;
    }
    FileResult<Op> op = reader.op_from(*row);
    if (!op) return refused(op.error());
    reader.text().end(file);
    const FileResult<void> added = append_event(file, std::move(*op), moved(row->front().at));
    if (!added) return misread(added.error());
  }
  for (EventGap& gap : file.gaps) gap.at = moved(gap.at);
  return file;
}

}  // namespace lockstep
