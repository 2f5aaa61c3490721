#pragma once
// Reads a history whatever its format: what a file is, its content says, not its name.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "formats/history/edn.hpp"
#include "formats/history/file.hpp"
#include "formats/import/recording.hpp"

namespace lockstep {

enum class HistoryFormat { jsonl, edn, proto, log, csv, json };
constexpr std::string_view name_of(HistoryFormat format) {
  switch (format) {
    case HistoryFormat::jsonl: return "JSON Lines";
    case HistoryFormat::edn: return "EDN";
    case HistoryFormat::proto: return "Protocol Buffers";
    case HistoryFormat::log: return "Jepsen's log";
    case HistoryFormat::csv: return "CSV";
    case HistoryFormat::json: return "JSON";
  }
  return "?";
}

/// Judges by the beginning of the content. Fails at the first byte that fits no format.
FileResult<HistoryFormat> detect_history(std::string_view beginning);

/// Does this history begin with an operation? What is JSON may be the entries of a log.
bool begins_with_operation(HistoryFormat format, std::string_view content);

/// Any text of at most this many bytes is read; more is refused before it is.
constexpr std::uintmax_t largest_file = std::uintmax_t{512} << 20;

/// The whole content of a regular file. `beginning_ok`, where given, is asked once about the first
/// bytes, so that a large file of nonsense is refused without reading it.
FileResult<std::string> read_file(
    const std::filesystem::path& path,
    const std::function<FileResult<void>(std::string_view)>& beginning_ok = {});

/// The whole content of a file that begins as a history or a log does, unpacked where it is gzip's,
/// and made plain text where it is text (formats/text/decoding.hpp), of this code page or the
/// likely one.
FileResult<std::string> read_history_content(const std::filesystem::path& path,
                                             const std::string& code_page = {});

/// The operations as they stand in the file.
FileResult<HistoryFile> read_operations(std::string_view content, EdnKeys keys = EdnKeys::none);

/// Reads a history of any format, settles what it leaves open (settle), and checks its calls and
/// replies (check_calls).
FileResult<HistoryFile> read_recording(std::string_view content, const RecordingOptions& terms);

/// The same on ordinary terms.
FileResult<HistoryFile> read_history(std::string_view content, EdnKeys keys = EdnKeys::none);
FileResult<HistoryFile> read_history_file(const std::filesystem::path& path,
                                          EdnKeys keys = EdnKeys::none);

}  // namespace lockstep
