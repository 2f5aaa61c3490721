#include "engine/test/race_cache.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>

#include "core/digest.hpp"
#include "core/scenario.hpp"
#include "engine/build.hpp"
#include "engine/saved/file_names.hpp"
#include "engine/test/test_job.hpp"
#include "programs/cache_directory.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

/// It includes the installed packages and the hidden files, but nothing that a test itself writes.
void fold_file_times(const std::filesystem::path& directory, Digest& digest) {
  namespace fs = std::filesystem;
  std::error_code unreadable;
  const std::string name = directory.filename();
  if (name == ".git" || name == "__pycache__" ||
      fs::exists(directory / manifest_name, unreadable) ||
      fs::exists(directory / finding_file_name, unreadable))
    return;
  std::set<fs::directory_entry> entries;
  for (fs::directory_iterator at(directory, unreadable), end; at != end; at.increment(unreadable))
    entries.insert(*at);
  for (const fs::directory_entry& entry : entries) {
    if (entry.is_directory(unreadable) && !entry.is_symlink(unreadable)) {
      fold_file_times(entry.path(), digest);
      continue;
    }
    // A file to which the shell redirects this test's output is still empty.
    const std::uintmax_t size = entry.file_size(unreadable);
    if (size == 0 || unreadable || entry.path().extension() == ".log") continue;
    digest.fold(fmt::format("{} {} {}", entry.path().native(), size,
                            entry.last_write_time(unreadable).time_since_epoch().count()));
  }
}

/// All that decides a race's result, apart from the application's files.
std::string key_of_search(const TestJob& job, const std::string& directory) {
  const Scenario& base = job.options.base;
  Digest digest;
  digest.fold(fmt::format("{} {} {} {} {}/{} {} {}", testing_identity(), directory, base.seed,
                          base.clients, job.shard.index, job.shard.count, job.always_compares_data,
                          base.programs.start_date));
  digest.fold(base.programs.definition);
  for (const auto& [name, value] : base.programs.environment)
    digest.fold(fmt::format("{}={}", name, value));
  for (const auto& [group, image] : base.programs.images)
    digest.fold(fmt::format("{}={}", group, image));
  for (const std::string& entry : job.accepted.typed) digest.fold(entry);
  return fmt::format("{:016x}.json", digest.value());
}

/// A damaged file only costs time.
nlohmann::json content_of_cache(const std::filesystem::path& file) {
  const auto json = nlohmann::json::parse(std::ifstream(file), nullptr, false);
  return json.is_object() ? json : nlohmann::json::object();
}

void replace_cache(const std::filesystem::path& file, const nlohmann::json& json) {
  const std::string temporary = fmt::format("{}.{}", file.native(), ::getpid());
  std::ofstream(temporary) << json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  std::error_code ignored;
  std::filesystem::rename(temporary, file, ignored);
}

}  // namespace

RaceCache::RaceCache(const TestJob& job) {
  if (!runs_deployment(job.options.base) || job.has_only_saved_runs) return;
  const auto loaded = deployment::deployment_of(job.options.base);
  if (!loaded || (*loaded)->loads.empty()) return;
  Digest digest;
  fold_file_times((*loaded)->directory, digest);
  files_ = fmt::format("{:016x}", digest.value());
  try {
    file_ = programs::cache_directory("races") / key_of_search(job, (*loaded)->directory);
    const nlohmann::json json = content_of_cache(file_);
    if (job.is_incremental || json.value("files_of_states", "") == files_)
      states = json.value("states", states);
    has_other_files = json.value("files_of_races", "") != files_;
    if (job.is_incremental || (!has_other_files && !json.value("is_finished", true)))
      races = json.value("races", races);
  } catch (const nlohmann::json::exception&) {
    states.clear();
  } catch (const std::filesystem::filesystem_error&) {
    file_.clear();
  }
}

void RaceCache::save_states() const {
  if (file_.empty() || states.empty()) return;
  nlohmann::json json = content_of_cache(file_);
  json.update({{"files_of_states", files_}, {"states", states}});
  replace_cache(file_, json);
}

void RaceCache::save(const directed::SettledRaces& settled, bool is_finished) const {
  if (file_.empty()) return;
  // Results from other files must never be continued as if they were of these.
  const bool is_mixed = has_other_files && !races.empty();
  nlohmann::json json = content_of_cache(file_);
  json.update({{"files_of_races", is_mixed ? "" : files_}, {"is_finished", is_finished}});
  json["races"] = settled;
  replace_cache(file_, json);
}

}  // namespace lockstep
