// Each file is read separately. The events of all logs are merged before they become operations,
// because a line of one host may answer a line of another. Histories are merged after that.
#include "formats/import/recorded_files.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "formats/history/csv.hpp"
#include "formats/history/detect.hpp"
#include "formats/history/json_operation.hpp"
#include "formats/import/time_order.hpp"
#include "formats/logs/date_inference.hpp"
#include "formats/logs/disjoint_holds.hpp"
#include "formats/logs/heuristics/name_resolution.hpp"
#include "formats/logs/lock_log.hpp"
#include "formats/logs/nested_holds.hpp"
#include "formats/logs/rotated_logs.hpp"
#include "formats/logs/time_context.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/text/blank_lines.hpp"
#include "formats/text/decoding.hpp"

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
      if (options_.skip_regular_holds && chosen && paths.size() == 1 &&
          add_long_log(files->front()))
        continue;
      for (const fs::path& file : *files) {
        if (auto added = add({file.string()}, chosen); !added) return tl::unexpected(added.error());
      }
    }
    add_rotated();
    const bool none = histories_.empty() && log_.events.empty();
    if (none && !empty_.empty()) {
      SourceFile& first = empty_.front().first;
      const FileError error = detect_history(first.content).error();
      return unreadable(std::move(first), error);
    }
    if (none) {
      return unreadable({paths.front()},
                        {whole_file, "nothing in it tells of a lock", no_lock_advice});
    }
    return merge();
  }

 private:
  static constexpr const char* no_lock_advice =
      "say what a line looks like: --line '{time} {host} .* locked {key}'; or what a word of it "
      "means: "
      "--word 'begins=acquired lock'";

  struct SourceHistory {
    HistoryFile file;
    std::size_t source;
  };

  static tl::unexpected<UnreadableFile> unreadable(SourceFile source, FileError error) {
    return tl::unexpected(UnreadableFile{std::move(source), std::move(error)});
  }

  /// Reads a single long log without its regular holds. Returns false if it must be read in full.
  bool add_long_log(const fs::path& path) {
    std::optional<LongLog> read = read_long_log(path);
    if (!read) return false;
    left_out_ = read->left_out;
    add(std::move(read->log), sources_.size());
    sources_.push_back({.path = path.string(), .format = "a log"});
    return true;
  }

  /// `chosen` means that the user named the file, so it is an error if the file cannot be read.
  tl::expected<void, UnreadableFile> add(SourceFile source, bool chosen) {
    FileResult<std::string> content = read_history_content(source.path, options_.code_page);
    if (!content && !chosen) {
      note_skipped(source);
      return {};
    }
    if (!content) return unreadable(std::move(source), content.error());
    source.content = std::move(*content);
    if (find_non_blank(source.content) == std::string::npos) {
      empty_.emplace_back(std::move(source), chosen);
      return {};
    }
    if (const SourceFile* original = find_duplicate(source)) {
      notes_.push_back(
          fmt::format("{} is {} once more, and was passed over", source.path, original->path));
      return {};
    }
    const FileResult<HistoryFormat> format = detect_history(source.content);
    const bool json = format && (*format == HistoryFormat::json || *format == HistoryFormat::jsonl);
    const bool history =
        options_.lines.empty() && format && begins_with_operation(*format, source.content);
    if (!history) {
      const LogKind* kind = options_.lines.empty() ? detect_log_kind(source.content) : nullptr;
      const std::string name = name_before_rotation(source.path);
      const bool deferred =
          kind != nullptr && files_per_base_name_[name] > 1;  // read in add_rotated
      LockLog log = deferred ? LockLog()
                             : read_lock_log(source.content, options_.lines,
                                             options_.recording.gaps.words, options_.fields);
      if (deferred || !log.events.empty()) {
        source.format = kind == nullptr ? std::string("a log") : std::string(kind->name);
        if (files_per_base_name_[name] > 1)
          rotated_[{name, source.format}].push_back(sources_.size());
        add(std::move(log), sources_.size());
        sources_.push_back(std::move(source));
        return {};
      }
    }
    const bool other_objects = !history && json && has_other_objects(source.content);
    if (!format || !options_.lines.empty() || other_objects) {
      if (!chosen) {
        note_skipped(source);
        return {};
      }
      FileError error =
          format ? FileError{whole_file, "no line of it is as --line says"} : format.error();
      if (other_objects && options_.lines.empty()) {
        error = {whole_file, "nothing in it tells of a lock", no_lock_advice};
      } else if (const auto column = missing_history_column(source.content); column && !format) {
        error = *column;
      } else if (starts_like_log(source.content)) {
        error = has_one_line(source.content)
                    ? FileError{whole_file, "there is one line in it, and that tells of no lock"}
                    : FileError{whole_file, "nothing in it tells of a lock", no_lock_advice};
      }
      return unreadable(std::move(source), std::move(error));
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

  /// Finds a duplicate: a file that was downloaded twice, or that is next to its own .gz file.
  const SourceFile* find_duplicate(const SourceFile& source) const {
    const auto same = std::find_if(sources_.begin(), sources_.end(), [&](const SourceFile& other) {
      return other.content == source.content &&
             without_copy_mark(other.path) == without_copy_mark(source.path);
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
            fmt::format("{} is empty: what its host did is not known", source.path));
      } else {
        all.file.notes.push_back(fmt::format("{} is empty", source.path));
      }
    }
  }

  void note_skipped(const SourceFile& source) {
    notes_.push_back(fmt::format("{} was passed over: nothing in it tells of a lock", source.path));
  }

  /// Files with the same base name and consecutive times are one rotated log. A server's log must
  /// be read in sequence, because the result of a request depends on the earlier files.
  void add_rotated() {
    for (const auto& [name, files] : rotated_) {
      std::vector<LogPart> parts;
      for (const std::size_t file : files) parts.push_back({file, sources_[file].content});
      const LogKind* kind = options_.lines.empty() ? detect_log_kind(parts.front().text) : nullptr;
      if (parts.size() > 1 && sort_rotated_parts(parts)) {
        for (const std::size_t file : files)
          hosts_[file] = fs::path(name.first).filename().string();
        notes_.push_back(fmt::format(
            "{} files from {} to {} are taken for one log that was rotated", parts.size(),
            sources_[parts.front().file].path, sources_[parts.back().file].path));
        continued_ += parts.size() - 1;
        if (kind != nullptr) add(read_rotated_parts(*kind, parts));
      } else if (kind != nullptr) {
        for (const LogPart& part : parts) add(kind->read(part.text), part.file);
      }
    }
  }

  void add(LockLog log, std::size_t file) {
    for (LockEvent& event : log.events) event.at.file = file;
    hosts_.emplace(file, std::string());
    add(std::move(log));
  }

  void add(LockLog log) {
    for (auto& [act, example] : log.examples) {
      LineExample& all = log_.examples[act];
      if (all.count == 0) all = {0, example.event + log_.events.size(), std::move(example.text)};
      all.count += example.count;
    }
    for (LockEvent& event : log.events) translate(event);
    if (log_.events.empty()) {
      log_.events = std::move(log.events);
    } else {
      log_.events.insert(log_.events.end(), std::make_move_iterator(log.events.begin()),
                         std::make_move_iterator(log.events.end()));
    }
    for (std::string& note : log.notes) log_.notes.push_back(std::move(note));
    for (std::string& ambiguity : log.ambiguities) log_.ambiguities.push_back(std::move(ambiguity));
    for (Unsettled& one : log.unsettled) log_.unsettled.push_back(std::move(one));
    if (!log_.utc_offset_minutes) log_.utc_offset_minutes = log.utc_offset_minutes;
  }

  void translate(LockEvent& event) const {
    const std::map<std::string, std::string>& words = options_.recording.gaps.words;
    if (words.empty()) return;
    for (std::string* name : {&event.key, &event.who, &event.host}) {
      if (const auto word = words.find(*name); word != words.end()) *name = word->second;
    }
    for (const auto& [own, known] : words) {  // "/locks/a/*" matches every key with that prefix
      if (own.ends_with('*') && event.key.starts_with(own.substr(0, own.size() - 1)))
        event.key = known;
    }
  }

  /// Bounds the clock skew between the hosts that hold locks, from the messages in their logs.
  std::optional<ClockSkewBound> clock_skew_from_messages(
      const std::vector<SourceFile>& sources) const {
    constexpr std::size_t most_hosts = 50;
    if (hosts_.size() < 2) return std::nullopt;
    std::set<std::string> hosts;
    for (const LockEvent& event : log_.events) hosts.insert(event.host);
    if (hosts.size() < 2 || hosts.size() > most_hosts) return std::nullopt;
    std::vector<MessageLine> lines;
    for (const auto& [file, name] : hosts_) {
      for (MessageLine& line : message_lines(sources[file].content, name)) {
        lines.push_back(std::move(line));
      }
    }
    return clock_skew_bound(lines, {hosts.begin(), hosts.end()});
  }

  /// Names the hosts of web-1/app.log and web-2/app.log after the last path component that differs.
  /// Returns false if no two files in different directories have the same name.
  bool name_hosts_by_directory(const std::vector<SourceFile>& sources) {
    std::map<std::string, fs::path> folders;
    fs::path one;
    fs::path other;
    for (const auto& [file, name] : hosts_) {
      const fs::path folder = fs::path(sources[file].path).parent_path();
      const auto [known, is_new] = folders.try_emplace(name, folder);
      if (is_new || known->second == folder) continue;
      one = known->second;
      other = folder;
    }
    std::size_t up = 0;  // of the folders above the file
    for (; !one.empty() && !other.empty() && one.filename() == other.filename(); ++up) {
      one = one.parent_path();
      other = other.parent_path();
    }
    if (one == other) return false;
    for (auto& [file, name] : hosts_) {
      fs::path folder = fs::path(sources[file].path).parent_path();
      for (std::size_t i = 0; i < up; ++i) folder = folder.parent_path();
      const std::string own = folder.filename().string();
      name = own.empty() ? "here" : own;
    }
    return true;
  }

  /// If there are several files, an event without a host gets its file's name as the host.
  void name_hosts(const std::vector<SourceFile>& sources) {
    std::set<std::string> names;
    for (auto& [file, name] : hosts_) {
      if (name.empty()) name = stem_of(sources[file].path);
      names.insert(name);
    }
    if (name_hosts_by_directory(sources)) names = {"", "of folders"};
    if (names.size() < 2) return;
    for (LockEvent& event : log_.events) {
      if (event.host.empty()) event.host = hosts_.at(event.at.file);
    }
  }

  tl::expected<RecordedFiles, UnreadableFile> merge() {
    RecordedFiles all{.file = {}, .sources = std::move(sources_), .of_locks = histories_.empty()};
    all.left_out = left_out_;
    all.writers = all.sources.size() - continued_;
    const auto fail = [&](const FileError& error) {
      const std::size_t file = error.at == whole_file ? 0 : error.at.file;
      return unreadable(all.sources[file], error);
    };
    if (!log_.events.empty()) {
      name_hosts(all.sources);
      std::vector<std::string> names;
      for (const SourceFile& source : all.sources) names.push_back(source.path);
      for (const auto& [file, name] : hosts_) {
        add_time_context(log_, file, all.sources[file].content, hosts_.size() > 1);
      }
      infer_dates(log_, names, options_.recording.gaps.day_first);
      report_disjoint_time_ranges(log_, names);
      all.clocks = clock_skew_from_messages(all.sources);
      if (all.clocks) {
        notes_.push_back(
            fmt::format("the clocks of the hosts {} at most {} ms apart, by messages such as {}",
                        all.clocks->differ ? "differ, and are" : "are",
                        std::chrono::ceil<std::chrono::milliseconds>(all.clocks->most).count(),
                        all.clocks->message));
      }
      if (!options_.reentrant) report_nested_holds(log_);
      if (options_.lines.empty()) resolve_names(log_);
      if (hosts_.size() > 1) report_disjoint_holds(log_, names);
      FileResult<HistoryFile> file = lock_history(std::move(log_));
      if (!file) return fail(file.error());
      if (all.writers > 1) loosen_ties(*file);  // equal times in two files have no known order
      histories_.push_back({std::move(*file), all.sources.size()});
    }
    if (histories_.size() == 1) {
      all.file = std::move(histories_.front().file);
    } else if (FileResult<void> put = concatenate_histories(all); !put) {
      return fail(put.error());
    }
    if (all.file.history.empty() && all.of_locks) {
      all.file.ambiguities.emplace_back(
          "the lines tell only that a lock was refused or waited for, not who had it: add the log "
          "of whoever did, or lines of lower levels such as INFO");
    } else if (all.file.history.empty()) {
      return fail({Place{1, 1, 0}, "there is no operation in this history"});
    }
    if (FileResult<void> settled = normalize_recording(all.file, options_.recording); !settled) {
      return fail(settled.error());
    }
    if (FileResult<void> calls = check_calls(all.file); !calls) return fail(calls.error());
    all.file.notes.insert(all.file.notes.end(), notes_.begin(), notes_.end());
    report_empty_files(all);
    const auto is_other = [](const SourceFile& source) { return source.format != "a log"; };
    if (!options_.fields.empty() && std::ranges::all_of(all.sources, is_other)) {
      all.file.notes.emplace_back("--field was not used: it is for the logs of applications");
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
        return misread(at, "several files are put in order by their times, and this one has none");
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
      if (!all.file.utc_offset_minutes) all.file.utc_offset_minutes = one.file.utc_offset_minutes;
    }
    return {};
  }

  const ImportOptions& options_;
  std::vector<SourceFile> sources_;
  std::vector<SourceHistory> histories_;
  LockLog log_;
  OmittedCounts left_out_;
  std::size_t continued_ = 0;                 // the number of files that continue a rotated log
  std::map<std::size_t, std::string> hosts_;  // the host name of each log, by file index
  std::map<std::string, std::size_t>
      files_per_base_name_;  // the number of files with each base name
  /// The file indexes for each base name and format.
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> rotated_;
  std::vector<std::string> notes_;
  std::vector<std::pair<SourceFile, bool>> empty_;  // empty files, and whether the user named each
};

}  // namespace

tl::expected<RecordedFiles, UnreadableFile> read_recorded_files(
    const std::vector<std::string>& paths, const ImportOptions& options) {
  return FilesReader(options).read(paths);
}

}  // namespace lockstep
