#include "cli/input/unknown_name.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "backends/backend.hpp"
#include "cli/catalog/catalog.hpp"
#include "cli/help/layout.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"
#include "harness/injection/named_faults.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/workers/command.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_listed_names = 15;

/// The libraries that `lock` models and that match `typed`, or "".
std::string matching_libraries(const Backend& lock, const std::string& typed) {
  std::vector<std::string> libraries;
  for (const Retold& one : lock.retells) {
    if (!catalog::mentions(one.library, typed) && !catalog::mentions(one.place, typed)) continue;
    libraries.push_back(fmt::format("{}, {} ({})", one.library, one.versions, one.place));
  }
  return fmt::format("{}", fmt::join(libraries, "; "));
}

/// The locks of a library with that name come first, and then the shortest names that contain it.
std::pair<int, std::ptrdiff_t> rank_of_match(const Backend& lock, const std::string& typed) {
  const auto is_named = [&](const Retold& one) { return catalog::mentions(one.library, typed); };
  if (std::ranges::any_of(lock.retells, is_named)) return {0, 0};
  if (catalog::mentions(lock.name, typed)) return {1, std::ranges::count(lock.name, '-')};
  return {2, 0};
}

std::set<std::filesystem::path> files_in_directory(const std::string& directory) {
  std::set<std::filesystem::path> files;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(directory, unreadable)) {
    if (entry.is_regular_file(unreadable)) files.insert(entry.path());
  }
  return files;
}

}  // namespace

std::string advice_for_name(const std::string& typed, const std::vector<std::string>& known,
                            const std::string& topic) {
  if (std::string near = did_you_mean(typed, known); !near.empty()) return near;
  if (known.empty() || known.size() > max_listed_names)
    return fmt::format("run 'lockstep list {}'", topic);
  return fmt::format("use one of {}", fmt::join(known, ", "));
}

std::string advice_for_fault(const std::string& typed) {
  if (name_of_kind(typed, true) != name_of_kind(typed, false))
    return fmt::format("use {} or {}", name_of_kind(typed, true), name_of_kind(typed, false));
  std::vector<std::string> known = fault_names();
  known.emplace_back("default");
  return advice_for_name(typed, known, "faults");
}

tl::unexpected<Complaint> unknown_lock(std::string what, const std::string& typed,
                                       const std::vector<std::string>& known) {
  for (const std::filesystem::path& file : files_in_directory(".")) {
    if (file.stem() == typed && workers::names_program(file.string()))
      return wrong_usage(std::move(what), {}, "did you mean " + shell_word(file.string()) + "?");
  }
  std::vector<help::Term> rows;
  std::vector<help::Term> others;
  for (const catalog::Entry& lock : catalog::entries_of("locks")) {
    if (typed.size() < 2 || !lock.matches(typed)) continue;
    const std::string libraries = matching_libraries(*find_backend(lock.name), typed);
    if (libraries.empty()) {
      others.push_back({lock.name, lock.summary});
    } else {
      rows.push_back({lock.name, libraries});
    }
  }
  const std::string near = did_you_mean(typed, known);
  if (rows.empty() && !near.empty()) return wrong_usage(std::move(what), {}, near);
  rows.insert(rows.end(), others.begin(), others.end());
  sort_stably_by(
      rows, [&](const help::Term& row) { return rank_of_match(*find_backend(row.name), typed); });
  if (rows.empty())
    return wrong_usage(std::move(what), {},
                       "run 'lockstep list locks', or load your own lock with --plugin");
  std::string advice = fmt::format("test one with 'lockstep test {}'", rows.front().name);
  if (rows.size() > max_listed_names) {
    advice =
        fmt::format("list all {} with: lockstep list locks {}", rows.size(), shell_word(typed));
    rows.resize(max_listed_names);
  }
  std::string note = fmt::format("note: these built-in locks match \"{}\":\n{}", printable(typed),
                                 help::format_terms(rows, 80));
  note.pop_back();
  return complain(
      {.what = std::move(what), .excerpt = std::move(note), .advice = std::move(advice)});
}

}  // namespace lockstep
