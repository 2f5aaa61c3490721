#pragma once
// Histories as tables: comma-separated values (RFC 4180), a line naming the columns.
//
//   process,type,f,value
//   0,invoke,cas,[1 2]
//
// process, type and f must be there; time_ns, key, value, owner, token, error and index may, and
// names that mean the same (formats/history/op_field.hpp). Other columns are passed over, and told.
// A value is nothing, a whole number, [a b ...], or else text. An empty cell is nothing. The
// nemesis is -1. Cells may be set apart by ; tab or | instead, and a title may stand above the
// names.

#include <optional>
#include <string_view>

#include "formats/history/file.hpp"
#include "formats/history/process_names.hpp"

namespace lockstep {

/// Is there, among the first lines, a header that names a process, a type and an f?
bool begins_as_history_csv(std::string_view text);

/// What cells are set apart by: told by the header.
char history_csv_separator(std::string_view text);
/// The byte at which the row that names the columns begins: a title may stand above it.
std::size_t history_csv_heading(std::string_view text);

/// Fails at the first cell that is not as described above. `processes` are those of the whole file
/// where this is a part of one.
FileResult<HistoryFile> read_history_csv(std::string_view text, ProcessNames* processes = nullptr);

/// If a line near the start has two of the columns process, type and f, names the missing one.
std::optional<FileError> missing_history_column(std::string_view text);

}  // namespace lockstep
