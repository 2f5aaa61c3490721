#include "formats/logs/holds/hosts.hpp"

#include <fmt/core.h>

#include <filesystem>
#include <map>
#include <set>

#include "core/sorting.hpp"
#include "formats/logs/rotated_logs.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// The state of a file's named owners at its two ends, by owner and lock.
struct FileEnds {
  std::size_t file = 0;
  TimeRange range{};
  std::map<std::pair<std::string, std::string>, std::ptrdiff_t> open{};
  std::set<std::pair<std::string, std::string>> released_first{};
};

std::vector<FileEnds> ends_of_files(LogEvents& log) {
  std::vector<FileEnds> files;
  for (std::size_t file = 0; file < log.files.size(); ++file) {
    files.push_back({file, log.timelines.range_of_file(file)});
  }
  for (const LineKind& kind : log.kinds) {
    const LockEvent& line = kind.first;
    const bool releases = line.act == LockAct::released || line.act == LockAct::releasing;
    if (log.files.size() < 2 || line.who.empty() || (!releases && line.act != LockAct::acquired))
      continue;
    const auto [holds, is_new] = files[kind.file].open.try_emplace({line.who, line.key});
    if (is_new && releases) files[kind.file].released_first.insert(holds->first);
    holds->second += (releases ? -1 : 1) * static_cast<std::ptrdiff_t>(kind.count);
  }
  std::erase_if(files, [](const FileEnds& one) { return one.range.is_empty(); });
  sort_stably_by(files, [](const FileEnds& one) { return one.range.first; });
  return files;
}

/// A file continues a log if it starts after the log ends, and either has its base name or releases
/// a lock that a named owner holds there.
void join_continued_files(LogEvents& log) {
  std::vector<FileEnds> logs;
  std::map<std::size_t, std::vector<std::size_t>> parts;
  for (FileEnds& next : ends_of_files(log)) {
    LogFile& file = log.files[next.file];
    const auto before = std::ranges::find_if(logs, [&](FileEnds& one) {
      const auto is_held = [&](const auto& name) { return one.open[name] > 0; };
      return one.range.last <= next.range.first &&
             (name_before_rotation(log.files[one.file].path) == name_before_rotation(file.path) ||
              std::ranges::any_of(next.released_first, is_held));
    });
    if (before != logs.end() && file.writer == next.file) {
      file.writer = log.files[before->file].writer;
      before->range.add(next.range);
      for (const auto& [name, holds] : next.open) before->open[name] += holds;
    }
    parts[file.writer].push_back(next.file);
    if (file.writer == next.file) logs.push_back(std::move(next));
  }
  for (const auto& [writer, files] : parts) {
    if (files.size() < 2) continue;
    log.report.notes.push_back(fmt::format("the {} files from {} to {} are read as one rotated log",
                                           files.size(), log.files[files.front()].path,
                                           log.files[files.back()].path));
  }
}

/// Uses the shortest part of the paths that tells the logs apart: "app-1" for logs/app-1.log.gz,
/// and "web-1" for web-1/logs/app.log.
std::vector<std::string> names_of_files(const LogEvents& log) {
  const auto name_of = [&](const LogFile& file, int choice) -> std::string {
    fs::path path = log.files[file.writer].path;
    if (choice == 0) return fs::path(name_before_rotation(path)).filename();
    if (choice == 1) return path.stem();
    for (int up = 1; up < choice && choice < 8; ++up) path = path.parent_path();
    return choice == 8 ? path : path.empty() ? "here" : path.filename();
  };
  std::vector<std::string> names;
  for (int choice = 0; choice <= 8; ++choice) {
    std::map<std::string, std::size_t> writers;
    bool are_distinct = true;
    names.clear();
    for (const LogFile& file : log.files) {
      names.push_back(name_of(file, choice));
      if (!file.skipped)
        are_distinct &= writers.try_emplace(names.back(), file.writer).first->second == file.writer;
    }
    if (are_distinct) break;
  }
  return names;
}

/// A log of one host may name it only in some lines. An unrelated line may also have another prefix
/// than the lines about locks, as with --line.
void align_hosts(LogEvents& log) {
  std::set<std::pair<std::size_t, std::string>> hosts;
  for (const LineKind& kind : log.kinds) {
    if (kind.is_operation()) hosts.emplace(log.files[kind.file].writer, kind.first.host);
  }
  std::map<std::size_t, std::vector<std::string>> by_writer;
  for (const auto& [writer, host] : hosts) by_writer[writer].push_back(host);
  for (LineKind& kind : log.kinds) {
    LockEvent& line = kind.first;
    const std::size_t writer = log.files[kind.file].writer;
    const std::vector<std::string>& its_hosts = by_writer[writer];
    if (line.host.empty() && its_hosts.size() == 2 && its_hosts.front().empty())
      line.host = its_hosts.back();
    if (hosts.contains({writer, line.host})) continue;
    if (!line.who.empty() && hosts.contains({writer, line.who})) {
      line.host = line.who;
    } else if (hosts.contains({writer, ""})) {
      if (line.thread.empty()) line.thread = line.host;
      line.host.clear();
    }
  }
}

/// Neither of two such logs shows what its host did while the other held the lock.
void check_common_period(LogEvents& log) {
  constexpr Duration min_gap = std::chrono::hours(1);  // hosts that take turns follow sooner
  constexpr Duration max_gap = std::chrono::days(7);
  struct Host {
    std::size_t file;
    bool is_local;
    TimeRange range{};
    std::set<std::string_view> locks{};
  };
  std::map<std::string_view, Host> hosts;
  std::map<std::size_t, std::string_view> by_file;
  for (const LineKind& kind : log.kinds) {
    if (!kind.is_operation()) continue;
    const auto [file, is_new] = by_file.try_emplace(kind.file, kind.first.host);
    if (file->second != kind.first.host) return;
    Host& host =
        hosts.try_emplace(kind.first.host, Host{kind.file, log.timelines.is_local(kind.timeline)})
            .first->second;
    if (is_new) host.range.add(log.timelines.range_of_file(kind.file));
    if (kind.first.act == LockAct::acquired) host.locks.insert(kind.first.key);
  }
  for (const auto& [name, host] : hosts) {
    for (const auto& [other_name, other] : hosts) {
      if (host.range.is_empty() || other.range.is_empty()) continue;
      const Duration gap = host.range.first - other.range.last;
      const auto is_shared = [&locks = other.locks](std::string_view lock) {
        return locks.contains(lock);
      };
      const bool may_be_next_zone = host.is_local && gap > min_gap / 2 &&
                                    host.range.shifted(-min_gap).gap_to(other.range) == Duration(0);
      if ((gap <= min_gap && !may_be_next_zone) || gap >= max_gap ||
          std::ranges::none_of(host.locks, is_shared))
        continue;
      return log.doubt(fmt::format(
          "{} starts {} h after {} ends, so what {} did before is unknown; add its "
          "earlier log, or --time-zone if the zones differ",
          log.files[host.file].path, std::chrono::round<std::chrono::hours>(gap).count(),
          log.files[other.file].path, name));
    }
  }
}

}  // namespace

std::vector<std::string> resolve_hosts(LogEvents& log) {
  join_continued_files(log);
  align_hosts(log);
  std::set<std::size_t> writers;
  for (const LogFile& file : log.files) {
    if (!file.skipped) writers.insert(file.writer);
  }
  std::vector<std::string> names = names_of_files(log);
  for (LineKind& kind : log.kinds) {
    if (writers.size() > 1 && kind.first.host.empty()) kind.first.host = names[kind.file];
  }
  check_common_period(log);
  return names;
}

}  // namespace lockstep
