#include "formats/history/detect.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "formats/history/csv.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/history/log.hpp"
#include "formats/history/op_words.hpp"
#include "formats/history/proto.hpp"
#include "formats/logs/log_kinds.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/text/blank_lines.hpp"
#include "formats/text/code_pages.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/gzip.hpp"

namespace lockstep {
namespace {

constexpr std::string_view blank_bytes = " \t\r\n\f,";

constexpr std::size_t head_size = std::size_t{1} << 16;

/// uchardet needs more characters than a log with only two Asian words has. Those are usually the
/// words for acquire and release. Returns an empty name if no encoding shows one.
std::string code_page_of_operations(std::string_view bytes) {
  constexpr std::size_t sample_bytes = 256;  // In more text, a word could appear by chance.
  if (!has_legacy_encoding(bytes.substr(0, head_size))) return {};
  const auto* first = std::ranges::find_if(bytes, [](unsigned char byte) { return byte >= 0x80; });
  const std::string_view sample = std::string_view(first, bytes.end()).substr(0, sample_bytes);
  for (const char* name : {"GB18030", "CP932", "EUC-JP", "CP949", "BIG5"}) {
    if (mentions_operation_in_asian_script(from_code_page(sample, name).value_or(""))) return name;
  }
  return {};
}

constexpr std::string_view known_formats =
    "the supported history formats are JSON Lines, Jepsen's EDN and logs, CSV with a header, and "
    "Protocol Buffers (formats/proto/history.proto)";

Place place_of(std::string_view text, std::size_t offset) {
  Place at{1, 1, offset};
  for (const char c : text.substr(0, offset)) {
    ++at.column;
    if (c == '\n') at = Place{at.line + 1, 1, offset};
  }
  return at;
}

FileResult<HistoryFile> read_as(HistoryFormat format, std::string_view content, EdnKeys keys) {
  switch (format) {
    case HistoryFormat::json:
    case HistoryFormat::jsonl: return read_history_jsonl(content);
    case HistoryFormat::edn: return read_history_edn(content, keys);
    case HistoryFormat::proto: return read_history_proto(content);
    case HistoryFormat::log: return read_history_log(content);
    case HistoryFormat::csv: return read_history_csv(content);
  }
  return misread(Place{1, 1, 0}, "unknown history format");
}

/// Lines that begin with // or # may stand above JSON Lines.
std::size_t behind_comments(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(blank_bytes, find_non_blank(text));
  std::size_t first = begin;
  while (first < text.size() && (text[first] == '#' || text.substr(first).starts_with("//"))) {
    first = text.find_first_not_of(blank_bytes, text.find('\n', first));
  }
  return first < text.size() && text.substr(first).starts_with("{\"") ? first : begin;
}

}  // namespace

FileResult<HistoryFormat> detect_history(std::string_view beginning) {
  if (begins_as_history_proto(beginning)) return HistoryFormat::proto;
  const std::size_t first = behind_comments(beginning);
  if (first == std::string_view::npos) {
    return misread(Place{1, 1, 0}, "the file is empty", std::string(known_formats));
  }
  const char c = beginning[first];
  if (is_json_document(beginning)) return HistoryFormat::json;
  if (c == '{') {
    const std::size_t next = beginning.find_first_not_of(" \t\r\n", first + 1);
    const bool json =
        next != std::string_view::npos && (beginning[next] == '"' || beginning[next] == '\'');
    return json ? HistoryFormat::jsonl : HistoryFormat::edn;
  }
  if (c == '[' || c == '(') {  // of operations, which a log's [2026-12-04 10:15:02] is not
    const std::size_t next = beginning.find_first_not_of(" \t\r\n,", first + 1);
    const bool list = next == std::string_view::npos ||
                      std::string_view("{[(#;])").find(beginning[next]) != std::string_view::npos;
    if (list) return HistoryFormat::edn;
  }
  if (begins_as_history_csv(beginning)) return HistoryFormat::csv;
  const bool note = c == '#' && first + 1 < beginning.size() &&
                    std::string_view(" \t#-=").find(beginning[first + 1]) != std::string_view::npos;
  if (c == ';' || (c == '#' && !note)) return HistoryFormat::edn;
  if (begins_as_history_log(beginning)) return HistoryFormat::log;
  return misread(place_of(beginning, first), "the file is not in a supported history format",
                 std::string(known_formats));
}

bool begins_with_operation(HistoryFormat format, std::string_view content) {
  if (format != HistoryFormat::json && format != HistoryFormat::jsonl) return true;
  for (const std::string_view type : {"invoke", "ok", "info", "fail"}) {
    const std::string_view beginning = content.substr(0, 65536);
    const std::size_t at = beginning.find(fmt::format("\"{}\"", type));
    if (at == std::string_view::npos) continue;
    const std::size_t name = beginning.substr(0, at).rfind('"');
    const std::string_view before =
        beginning.substr(0, name).substr(beginning.substr(0, name).rfind('"') + 1);
    if (before == "type" || before == "Type" || before == "TYPE") return true;
  }
  return content.substr(0, 65536).find("\"schema_version\"") != std::string_view::npos;
}

FileResult<std::string> read_file(
    const std::filesystem::path& path,
    const std::function<FileResult<void>(std::string_view)>& beginning_ok) {
  std::error_code problem;
  const std::filesystem::file_status status = std::filesystem::status(path, problem);
  if (!std::filesystem::exists(status)) return misread(whole_file, "there is no such file");
  if (std::filesystem::is_directory(status))
    return misread(whole_file, "this is a directory, not a file");
  if (std::filesystem::is_regular_file(status) &&
      std::filesystem::file_size(path, problem) > largest_file) {
    return misread(whole_file,
                   fmt::format("the file is larger than the limit of {} MiB", largest_file >> 20));
  }
  std::ifstream in(path, std::ios::binary);
  if (!in)
    return misread(whole_file, fmt::format("cannot open the file: {}", std::strerror(errno)));
  std::string content(head_size, '\0');
  std::size_t size = 0;
  while (in.read(content.data() + size, static_cast<std::streamsize>(content.size() - size)),
         in.gcount() > 0) {
    const bool first = size == 0;
    size += static_cast<std::size_t>(in.gcount());
    if (first && beginning_ok) {
      const FileResult<void> ok = beginning_ok(std::string_view(content).substr(0, size));
      if (!ok) return misread(ok.error());
    }
    if (size > largest_file) return misread(whole_file, "the file is larger than the size limit");
    if (size == content.size()) content.resize(content.size() * 2);
  }
  if (in.bad()) return misread(whole_file, "cannot read the whole file");
  content.resize(size);
  return content;
}

FileResult<HistoryFile> read_operations(std::string_view content, EdnKeys keys) {
  if (!begins_as_history_proto(content)) {
    if (const std::optional<std::string> plain = decode_text(content)) {
      return read_operations(*plain, keys);
    }
  }
  const FileResult<HistoryFormat> format = detect_history(content);
  if (!format) return misread(format.error());
  FileResult<HistoryFile> file = read_as(*format, content, keys);
  if (file && file->history.empty()) {
    return misread(Place{1, 1, 0}, "the history contains no operations");
  }
  return file;
}

FileResult<HistoryFile> read_recording(std::string_view content, const RecordingOptions& terms) {
  const EdnKeys keys = terms.keyed ? EdnKeys::independent : EdnKeys::none;
  FileResult<HistoryFile> file = read_operations(content, keys);
  if (!file) return file;
  if (const FileResult<void> filled = fill_gaps(*file, terms.gaps); !filled) {
    return misread(filled.error());
  }
  if (const FileResult<void> settled = normalize_recording(*file, terms); !settled) {
    return misread(settled.error());
  }
  if (const FileResult<void> calls = check_calls(*file); !calls) return misread(calls.error());
  return file;
}

FileResult<HistoryFile> read_history(std::string_view content, EdnKeys keys) {
  return read_recording(content, {.keyed = keys == EdnKeys::independent});
}

FileResult<std::string> read_history_content(const std::filesystem::path& path,
                                             const std::string& code_page) {
  if (!code_page.empty() && !from_code_page("a", code_page)) {
    return misread(whole_file, fmt::format("unknown encoding \"{:.60}\"", code_page),
                   "run 'iconv --list' to see the valid names");
  }
  const auto begins_well = [&](std::string_view beginning) {
    if (is_gzip(beginning) || begins_as_history_proto(beginning)) return FileResult<void>();
    const std::optional<std::string> plain = decode_text(beginning, code_page);
    const FileResult<HistoryFormat> format = detect_history(plain ? *plain : beginning);
    const std::string_view text = plain ? std::string_view(*plain) : beginning;
    if (starts_like_log(text) || detect_log_kind(text) != nullptr) return FileResult<void>();
    return format ? FileResult<void>() : FileResult<void>(misread(format.error()));
  };
  FileResult<std::string> content = read_file(path, begins_well);
  if (content && is_gzip(*content)) {
    content = gunzip(*content, largest_file);
    if (!content) return content;
    if (const FileResult<void> ok = begins_well(*content); !ok) return misread(ok.error());
  }
  if (!content || begins_as_history_proto(*content)) return content;
  const std::string encoding = code_page.empty() ? code_page_of_operations(*content) : code_page;
  if (std::optional<std::string> plain = decode_text(*content, encoding)) {
    content = std::move(*plain);
  }
  return content;
}

FileResult<HistoryFile> read_history_file(const std::filesystem::path& path, EdnKeys keys) {
  const FileResult<std::string> content = read_history_content(path);
  if (!content) return misread(content.error());
  return read_history(*content, keys);
}

}  // namespace lockstep
