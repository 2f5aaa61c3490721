// Each file is read separately. The events of all logs are merged before they become operations,
// because a line of one host may answer a line of another. Histories are merged after that.
#include "formats/import/recorded_files.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "formats/history/csv.hpp"
#include "formats/history/detect.hpp"
#include "formats/history/json_operation.hpp"
#include "formats/import/time_order.hpp"
#include "formats/logs/holds/check_events.hpp"
#include "formats/logs/log_reader.hpp"
#include "formats/logs/records/hold_table.hpp"
#include "formats/logs/rotated_logs.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/text/blank_lines.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/gzip.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// Returns "app-1" for logs/app-1.log and logs/app-1.log.gz.
std::string stem_of(const std::string& path) {
  fs::path name = fs::path(path).filename();
  while (name.has_extension() && !name.stem().empty()) name = name.stem();
  return name.string();
}

/// Returns "app.log" for "app (1).log", "app - Copy.log", "app.log.gz" and "Copy of app.log".
std::string without_copy_mark(const std::string& path) {
  std::string name = fs::path(path).filename().string();
  if (name.ends_with(".gz")) name.resize(name.size() - 3);
  if (name.starts_with("Copy of ")) name.erase(0, 8);
  const std::size_t dot = std::min(name.rfind('.'), name.size());
  std::size_t end = dot;
  for (const std::string_view mark : {" - Copy", " - Kopie", " copy", "-copy", "_copy"}) {
    if (name.substr(0, end).ends_with(mark)) end -= mark.size();
  }
  if (end > 3 && name[end - 1] == ')') {
    const std::size_t open = name.rfind('(', end);
    const bool number = open != std::string::npos && open > 0 && open + 2 < end + 1 &&
                        name.find_first_not_of("0123456789", open + 1) == end - 1;
    if (number) end = name[open - 1] == ' ' ? open - 1 : open;
  }
  return name.substr(0, end) + name.substr(dot);
}

/// True if the content has complete JSON objects, but no field name that is typical of operations.
bool has_other_objects(std::string_view content) {
  const std::string_view beginning = content.substr(0, 65536);
  for (const std::string_view name :
       {"\"process\"", "\"Process\"", "\"f\"", "\"op\"", "\"client"}) {
    if (beginning.find(name) != std::string_view::npos) return false;
  }
  JsonObjects objects(beginning);
  objects.enter_list();
  return objects.next().value_or(std::nullopt).has_value();
}

/// True for a single line, such as the header of an export without rows.
bool has_one_line(std::string_view content) {
  const std::size_t first = content.find('\n');
  return first == std::string_view::npos ||
         content.find_first_not_of(" \t\r\n,;", first) == std::string_view::npos;
}

bool is_in_guessed_encoding(const std::string& path) {
  std::error_code absent;  // a pipe cannot be read again
  const std::string bytes = fs::is_regular_file(path, absent) ? read_file(path).value_or("") : "";
  return !is_gzip(bytes) && has_legacy_encoding(bytes);
}

class FilesReader {
 public:
  explicit FilesReader(const ImportOptions& options) : options_(options) {}

  tl::expected<RecordedFiles, UnreadableFile> read(const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
      for (const fs::path& file : input_files(path).value_or(std::vector<fs::path>())) {
        ++files_per_base_name_[name_before_rotation(file.string())];
      }
    }
    for (const std::string& path : paths) {
      const FileResult<std::vector<fs::path>> files = input_files(path);
      if (!files) return unreadable({path}, files.error());
      const bool chosen = files->size() == 1;
      for (const fs::path& file : *files) {
        if (auto added = add({file.string()}, chosen); !added) return tl::unexpected(added.error());
      }
    }
    add_rotated();
    if (!histories_.empty() || has_logs_) return merge();
    if (!quiet_.empty()) {
      auto& [source, error] = quiet_.front();
      if (options_.code_page.empty() && is_in_guessed_encoding(source.path)) {
        error.advice = "the file is not UTF-8, so name its encoding with --encoding" +
                       (error.advice.empty() ? "" : ", or " + error.advice);
      }
      return unreadable(std::move(source), error);
    }
    if (empty_.empty()) return unreadable({paths.front()}, no_lock_error());
    SourceFile& first = empty_.front().first;
    const FileError error = detect_history(first.content).error();
    return unreadable(std::move(first), error);
  }

 private:
  static FileError no_lock_error() {
    return {
        whole_file, "no line in this file is about a lock",
        "name the lines with --message 'take: TEXT' --message 'release: TEXT', or describe whole "
        "lines with --line 'take: {time} {host} began {key}'"};
  }

  struct SourceHistory {
    HistoryFile file;
    std::size_t source;
  };

  static tl::unexpected<UnreadableFile> unreadable(SourceFile source, FileError error) {
    return tl::unexpected(UnreadableFile{std::move(source), std::move(error)});
  }

  /// `chosen` means that the user named the file, so it is an error if the file cannot be read.
  tl::expected<void, UnreadableFile> add(SourceFile source, bool chosen) {
    const std::optional<std::string> beginning = beginning_of_large_file(source.path);
    if (beginning && options_.code_page.empty() && is_application_log(*beginning) &&
        can_be_read_in_pieces(*beginning, source.path) && find_duplicate(source) == nullptr) {
      add_log(source, {*beginning, source.path}, chosen);
      return {};
    }
    FileResult<std::string> content = read_history_content(source.path, options_.code_page);
    if (!content && !chosen) {
      note_skipped(source);
      return {};
    }
    if (!content) return unreadable(std::move(source), content.error());
    source.content = std::move(*content);
    if (find_non_blank(source.content) == std::string::npos) {
      empty_.emplace_back(std::move(source), chosen);
    } else if (const SourceFile* original = find_duplicate(source)) {
      notes_.push_back(
          fmt::format("{} is a copy of {}, and was skipped", source.path, original->path));
    } else if (!add_server_log(source)) {
      return add_log_or_history(std::move(source), chosen);
    }
    return {};
  }

  /// JSON without the types of a history may be either, so it is tried as a log first.
  bool is_application_log(std::string_view text) const {
    const FileResult<HistoryFormat> format = detect_history(text);
    const bool is_json =
        format && (*format == HistoryFormat::json || *format == HistoryFormat::jsonl);
    if (!options_.logs.lines.empty()) return true;
    if (detect_log_kind(text) != nullptr) return false;
    return !format || (is_json && !begins_with_operation(*format, text) && has_other_objects(text));
  }

  tl::expected<void, UnreadableFile> add_log_or_history(SourceFile source, bool chosen) {
    const FileResult<HistoryFormat> format = detect_history(source.content);
    if (is_application_log(source.content)) {
      const std::optional<FileError> column =
          format ? std::nullopt : missing_history_column(source.content);
      if (add_log(source, {source.content}, chosen, column.has_value()) || !chosen) return {};
      if (column) return unreadable(std::move(source), *column);
      if (format || starts_like_log(source.content)) return {};
      return unreadable(std::move(source), format.error());
    }
    if (!begins_with_operation(*format, source.content) &&
        add_log(source, {source.content}, false, true)) {
      return {};
    }
    const EdnKeys keys = options_.recording.keyed ? EdnKeys::independent : EdnKeys::none;
    FileResult<HistoryFile> file = read_operations(source.content, keys);
    if (!file) return unreadable(std::move(source), file.error());
    if (const FileResult<void> filled = fill_gaps(*file, options_.recording.gaps); !filled) {
      return unreadable(std::move(source), filled.error());
    }
    source.format = name_of(*format);
    for (Place& place : file->places) place.file = sources_.size();
    histories_.push_back({std::move(*file), sources_.size()});
    sources_.push_back(std::move(source));
    return {};
  }

  /// Returns whether the file has lines about locks, and then takes the source.
  bool add_log(SourceFile& source, const LogText& text, bool chosen, bool may_be_history = false) {
    const std::uint32_t number = reader_.add_file(source.path, sources_.size());
    reader_.read(number, text);
    LogFile& file = log_.files[number];
    const bool is_about_locks = file.operations > 0 || (file.unknown_lines > 0 && !may_be_history);
    const bool is_rotated =
        !may_be_history && files_per_base_name_[name_before_rotation(source.path)] > 1;
    has_logs_ |= is_about_locks;
    file.skipped = !is_about_locks && !is_rotated;
    if (file.skipped && chosen) {
      FileError error = no_lock_error();
      if (has_one_line(text.text))
        error = {whole_file, "the file has only one line, which is not about a lock"};
      if (!options_.logs.lines.empty())
        error = {whole_file, "no line in this file matches a --line pattern"};
      quiet_.emplace_back(SourceFile{source.path}, error);
    } else if (file.skipped && !may_be_history) {
      note_skipped(source);
    }
    if (file.skipped) return false;
    uses_fields_ = true;
    source.format = "a log";
    sources_.push_back(std::move(source));
    return true;
  }

  /// Returns whether the file is a log with its own reader, and then takes the source.
  bool add_server_log(SourceFile& source) {
    const FileResult<HistoryFormat> format = detect_history(source.content);
    const bool is_history =
        format && begins_with_operation(*format, source.content) && !is_hold_table(source.content);
    const LogKind* kind =
        is_history || !options_.logs.lines.empty() ? nullptr : detect_log_kind(source.content);
    if (kind == nullptr) return false;
    if (const auto times = option_for_file(options_.logs.time_formats, source.path)) {
      source.content = times->normalize_lines(source.content);
    }
    const std::string name = name_before_rotation(source.path);
    const bool is_table = kind->read == read_hold_table;  // its rows do not depend on each other
    const bool may_be_rotated = !is_table && files_per_base_name_[name] > 1;
    LockLog events = is_table ? read_hold_table_with_fields(source.content, options_.logs.fields)
                     : may_be_rotated ? LockLog()
                                      : kind->read(source.content);
    if (!may_be_rotated && events.events.empty()) return false;
    const std::uint32_t file = reader_.add_file(source.path, sources_.size());
    uses_fields_ |= is_table;
    source.format = kind->name;
    sources_.push_back(std::move(source));
    if (may_be_rotated) rotated_[{name, kind}].push_back(file);
    add_events(*kind, std::move(events), file);
    return true;
  }

  void add_events(const LogKind& kind, LockLog events, std::optional<std::size_t> file) {
    for (LockEvent& event : events.events) event.at.file = file.value_or(event.at.file);
    has_logs_ |= !events.events.empty();
    reader_.add(kind, std::move(events));
  }

  /// Finds a duplicate: a file that was downloaded twice, or that is next to its own .gz file.
  const SourceFile* find_duplicate(const SourceFile& source) const {
    const auto content_of = [&](const SourceFile& one) {
      return one.content.empty() ? read_file(one.path).value_or(one.path) : one.content;
    };
    const auto same = std::find_if(sources_.begin(), sources_.end(), [&](const SourceFile& other) {
      std::error_code problem;
      const bool differ = source.content.empty() && other.content.empty() &&
                          fs::file_size(source.path, problem) != fs::file_size(other.path, problem);
      return without_copy_mark(other.path) == without_copy_mark(source.path) && !differ &&
             content_of(other) == content_of(source);
    });
    return same == sources_.end() ? nullptr : &*same;
  }

  /// True if an empty file seems to be another host's log. Next to app-1.log, that is true for
  /// app-2.log but not for error.log. It is false for the app.log that logrotate leaves next to
  /// app.log.1.
  bool is_of_another_host(const SourceFile& empty, bool chosen,
                          const std::vector<SourceFile>& sources) const {
    const auto shape = [](std::string path) {
      std::replace_if(path.begin(), path.end(), [](char c) { return c >= '0' && c <= '9'; }, '0');
      return path;
    };
    const fs::path path(empty.path);
    bool alike = chosen;
    for (const SourceFile& other : sources) {
      const bool rotated = fs::path(other.path).parent_path() == path.parent_path() &&
                           stem_of(other.path) == stem_of(empty.path);
      if (rotated) return false;
      alike = alike || shape(other.path) == shape(empty.path);
    }
    return alike;
  }

  void report_empty_files(RecordedFiles& all) const {
    for (const auto& [source, chosen] : empty_) {
      if (is_of_another_host(source, chosen, all.sources)) {
        all.file.ambiguities.push_back(
            fmt::format("{} is empty, so its host's activity is unknown", source.path));
      } else {
        all.file.notes.push_back(fmt::format("{} is empty", source.path));
      }
    }
  }

  /// The user named these files, so they may be about locks in words that nothing recognizes.
  void report_quiet_files(RecordedFiles& all) const {
    for (const auto& [source, error] : quiet_) {
      all.file.ambiguities.push_back(
          fmt::format("{}: {}; leave the file out, or name its lines with --message 'take: TEXT'",
                      source.path, error.text));
    }
  }

  /// A few words do not show their encoding, and wrongly decoded ones match no pattern.
  void report_guessed_encodings(RecordedFiles& all) const {
    if (all.file.ambiguities.empty() || !options_.code_page.empty()) return;
    for (const SourceFile& source : all.sources) {
      if (!is_in_guessed_encoding(source.path)) continue;
      all.file.notes.push_back(
          fmt::format("{} is not UTF-8; if its text is garbled, name its encoding with --encoding",
                      source.path));
    }
  }

  void note_skipped(const SourceFile& source) {
    notes_.push_back(
        fmt::format("{} was skipped, because no line in it is about a lock", source.path));
  }

  /// Files with the same base name and consecutive times are one rotated log. A server's log must
  /// be read in sequence, because the result of a request depends on the earlier files.
  void add_rotated() {
    for (const auto& [name, files] : rotated_) {
      const LogKind& kind = *name.second;
      std::vector<LogPart> parts;
      for (const std::size_t file : files)
        parts.push_back({file, sources_[log_.files[file].source].content});
      if (parts.size() > 1 && sort_rotated_parts(parts)) {
        for (const std::size_t file : files) log_.files[file].writer = parts.front().file;
        add_events(kind, read_rotated_parts(kind, parts), std::nullopt);
      } else {
        for (const LogPart& part : parts) add_events(kind, kind.read(part.text), part.file);
      }
    }
  }

  tl::expected<RecordedFiles, UnreadableFile> merge() {
    RecordedFiles all{.file = {}, .sources = std::move(sources_), .of_locks = histories_.empty()};
    all.writers = all.sources.size();
    const auto fail = [&](const FileError& error) {
      const std::size_t file = error.at == whole_file ? 0 : error.at.file;
      return unreadable(all.sources[file], error);
    };
    if (has_logs_) {
      CheckedEvents checked = check_events(log_, options_.logs);
      all.left_out = checked.omitted;
      all.clocks = checked.clock_skew;
      all.writers -= checked.continued_files;
      if (all.writers > 1) loosen_ties(checked.file);  // equal times in two files have no order
      histories_.push_back({std::move(checked.file), all.sources.size()});
    }
    if (histories_.size() == 1) {
      all.file = std::move(histories_.front().file);
    } else if (FileResult<void> put = concatenate_histories(all); !put) {
      return fail(put.error());
    }
    const auto is_grant = [](const Op& op) { return op.type == OpType::ok; };
    if (all.of_locks && all.file.ambiguities.empty() &&
        std::ranges::none_of(all.file.history, is_grant)) {
      all.file.ambiguities.emplace_back(
          "no line shows who held a lock; add the holder's log, or lines of lower levels such as "
          "DEBUG");
    } else if (all.file.history.empty() && !all.of_locks) {
      return fail({Place{1, 1, 0}, "the history contains no operations"});
    }
    if (FileResult<void> settled = normalize_recording(all.file, options_.recording); !settled) {
      return fail(settled.error());
    }
    if (FileResult<void> calls = check_calls(all.file); !calls) return fail(calls.error());
    all.file.notes.insert(all.file.notes.end(), notes_.begin(), notes_.end());
    report_empty_files(all);
    report_quiet_files(all);
    report_guessed_encodings(all);
    if (!options_.logs.fields.empty() && !uses_fields_) {
      all.file.notes.emplace_back(
          "--field was ignored, because it applies only to application logs and tables");
    }
    return all;
  }

  /// Concatenates the histories. Processes in different files are different, even with equal
  /// numbers.
  FileResult<void> concatenate_histories(RecordedFiles& all) {
    std::map<std::pair<std::size_t, std::int64_t>, std::int64_t> numbers;
    for (SourceHistory& one : histories_) {
      const bool log = one.source == all.sources.size();
      const std::string name = log ? std::string() : stem_of(all.sources[one.source].path);
      const bool timed = std::any_of(one.file.history.begin(), one.file.history.end(),
                                     [](const Op& op) { return op.time != WorldTime{}; });
      if (!timed) {
        Place at = whole_file;
        if (!one.file.places.empty()) at = one.file.places.front();
        return misread(at,
                       "this file has no timestamps, so it cannot be merged with the other files");
      }
      for (std::size_t i = 0; i < one.file.history.size(); ++i) {
        Op& op = one.file.history[i];
        if (op.process != nemesis_process) {
          const std::int64_t was = op.process;
          op.process = numbers.try_emplace({one.source, was}, numbers.size()).first->second;
          if (op.owner.empty()) op.owner = fmt::format("{} process {}", name, was);
          const auto clock = one.file.clocks.find(was);
          all.file.clocks.emplace(op.process,
                                  clock == one.file.clocks.end() ? name : clock->second);
        }
        all.file.history.push_back(std::move(op));
        all.file.places.push_back(one.file.places[i]);
      }
      for (std::string& note : one.file.notes) add_note(all.file, std::move(note));
      for (std::string& ambiguity : one.file.ambiguities)
        all.file.ambiguities.push_back(std::move(ambiguity));
      for (Unsettled& one_more : one.file.unsettled) {
        all.file.unsettled.push_back(std::move(one_more));
      }
      if (log) all.file.advice = std::move(one.file.advice);
      if (!all.file.utc_offset_minutes) all.file.utc_offset_minutes = one.file.utc_offset_minutes;
    }
    return {};
  }

  const ImportOptions& options_;
  std::vector<SourceFile> sources_;
  std::vector<SourceHistory> histories_;
  LogEvents log_;
  LogReader reader_{options_.logs, log_};
  bool has_logs_ = false;
  bool uses_fields_ = false;  // --field applies to some file
  std::map<std::string, std::size_t> files_per_base_name_;
  /// The indexes in LogEvents::files for each base name and kind.
  std::map<std::pair<std::string, const LogKind*>, std::vector<std::size_t>> rotated_;
  std::vector<std::pair<SourceFile, FileError>> quiet_;  // named files without a line about a lock
  std::vector<std::string> notes_;
  std::vector<std::pair<SourceFile, bool>> empty_;  // empty files, and whether the user named each
};

}  // namespace

tl::expected<RecordedFiles, UnreadableFile> read_recorded_files(
    const std::vector<std::string>& paths, const ImportOptions& options) {
  return FilesReader(options).read(paths);
}

}  // namespace lockstep
