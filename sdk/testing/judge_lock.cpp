#include "sdk/testing/judge_lock.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <stdexcept>

#include "checker/damage.hpp"
#include "formats/history/detect.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/assess/status/run_report.hpp"
#include "harness/run.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/report.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

std::string environment(const char* name, const char* otherwise) {
  const char* value = std::getenv(name);
  return value == nullptr || *value == '\0' ? otherwise : value;
}

using RunFiles = std::map<std::string, std::string>;  // content by name

RunFiles files_to_keep(const Outcome& outcome, const TestReport& result) {
  RunFiles files = {{"scenario.toml", write_scenario(outcome.scenario)},
                    {"history.jsonl", write_history_jsonl(outcome.record.history)}};
  for (const Report& report : all_reports()) {
    if (!report.on_request) files.emplace(report.file_name, written(report, outcome, result));
  }
  return files;
}

bool write(const fs::path& path, const std::string& content) {
  std::ofstream file(path, std::ios::binary);
  file << content;
  file.close();
  return file.good();
}

/// Saves the run to a new directory, unless one has it already, so that nothing is overwritten.
/// Returns an empty string if not all of it could be written.
std::string keep(const Outcome& outcome, const TestReport& result) {
  std::error_code failed;
  const fs::path root = fs::absolute(environment("LOCKSTEP_FAILURES", "lockstep-failures"), failed);
  fs::create_directories(root, failed);
  if (failed) return {};
  const std::string name = fmt::format("{}-seed-{}", outcome.scenario.lock, outcome.scenario.seed);
  const RunFiles files = files_to_keep(outcome, result);
  for (int number = 1;; ++number) {
    const fs::path folder = root / (number == 1 ? name : fmt::format("{}-{}", name, number));
    const bool is_new = fs::create_directory(folder, failed);
    if (failed) return {};
    const bool complete = std::ranges::all_of(files, [&](const auto& file) {
      const fs::path path = folder / file.first;
      return is_new ? write(path, file.second) : read_file(path) == file.second;
    });
    if (complete) return folder.string();
    if (is_new) return {};
  }
}

std::string replay_command(const std::string& folder) {
  const std::string plugins = environment("LOCKSTEP_PLUGIN", "");
  const std::string before = plugins.empty() ? "" : "LOCKSTEP_PLUGIN=" + shell_word(plugins) + " ";
  return before + "lockstep replay " + shell_word(folder);
}

std::optional<std::uint64_t> lowest_broken(const SweepResult& result) {
  std::optional<std::uint64_t> lowest;
  for (const auto& [name, count] : result.properties) {
    const auto& seed = count.first_broken_seed;
    if (seed && (!lowest || *seed < *lowest)) lowest = seed;
  }
  return lowest;
}

/// A lock that is asserted to be safe must protect the data, whatever it guarantees.
void count_damage_as_broken(SweepResult& result, ResourcePolicy resource) {
  for (auto& [name, count] : result.properties) {
    if (!is_damage(name, resource)) continue;
    count.broken = count.violated;
    count.first_broken_seed = count.first_seed;
    count.open = count.unknown - count.not_tested;
  }
}

std::string told(const SweepResult& result) {
  std::string text;
  for (const auto& [name, count] : result.properties) {
    if (count.broken > 0) {
      text += fmt::format("\n  {} was violated in {} of {} runs, first at seed {}", name,
                          count.broken, result.runs, *count.first_broken_seed);
    } else if (count.open > 0) {
      text +=
          fmt::format("\n  {} was inconclusive in {} of {} runs", name, count.open, result.runs);
    }
  }
  const auto add = [&](std::uint64_t runs, const char* what, const auto& seed,
                       const std::string& first) {
    if (runs == 0 || !seed) return;
    text += fmt::format("\n  {} of {} runs {}; seed {}: {}", runs, result.runs, what, *seed, first);
  };
  add(result.failures, "ended with an error", result.first_failure_seed, result.first_failure);
  add(result.given_up, "gave up", result.first_given_up_seed, result.first_given_up);
  add(result.diverged, "diverged", result.first_diverged_seed, result.first_divergence);
  return text;
}

/// The run of one seed once more, with its trace, told and kept.
std::string story_of(const DrawOptions& options, std::uint64_t seed) {
  RunOptions traced;
  traced.trace = true;
  const Outcome outcome = run(draw(options, seed), traced);
  const TestReport result = assess::report_of_run(outcome);
  const std::string folder = keep(outcome, result);
  std::string text = "\n\n" + reports::test_text(result, {});
  if (folder.empty()) return text + "\n  (the run could not be saved)";
  text += "\n  seed      " + std::to_string(seed);
  text += "\n  replay    " + replay_command(folder);
  text += "\n  timeline  " + (fs::path(folder) / "timeline.html").string();
  return text;
}

bool tested_nothing(const DrawOptions& options, const SweepResult& result) {
  return !tested_safety(result) || (!options.faults.empty() && result.overlapping_runs == 0);
}

bool safe(const SweepResult& result) {
  for (const auto& [name, count] : result.properties) {
    if (count.broken > 0 || count.open > 0) return false;
  }
  return result.failures == 0 && result.given_up == 0 && result.diverged == 0;
}

std::string message_of(std::string_view lock, const DrawOptions& options, Expected expected,
                       const SweepResult& result) {
  if (expected == Expected::violation) {
    return fmt::format("expected {} to violate a guarantee, but found no violation in {} runs{}",
                       lock, result.runs, told(result));
  }
  if (result.runs == 0)
    return fmt::format("{}: nothing ran, because the number of seeds is 0", lock);
  if (safe(result) && !tested_safety(result)) {
    return fmt::format("{}: none of {} runs tested a safety property", lock, result.runs);
  }
  if (safe(result)) {
    return fmt::format(
        "{}: no fault occurred while the lock was held in {} runs, so they tested nothing", lock,
        result.runs);
  }
  std::string text = fmt::format("{} is not safe under {}", lock, options.base.workload);
  for (const std::string& fault : options.faults) text += ", " + fault;
  text += told(result);
  if (const auto seed = lowest_broken(result)) text += story_of(options, *seed);
  return text;
}

}  // namespace

LockJudgement judge_lock(std::string_view lock, const ScenarioBuilder& scenario,
                         std::uint64_t seeds, Expected expected) {
  LockJudgement judgement;
  DrawOptions options;
  try {
    options = scenario.of(lock);
  } catch (const std::invalid_argument& wrong) {
    judgement.message = wrong.what();
    return judgement;
  }
  SweepOptions sweeping;
  sweeping.runs = seeds;
  judgement.result = sweep([&](std::uint64_t seed) { return draw(options, seed); }, sweeping);
  if (expected == Expected::safe) count_damage_as_broken(judgement.result, options.base.resource);
  const SweepResult& result = judgement.result;
  judgement.as_expected = expected == Expected::safe
                              ? safe(result) && !tested_nothing(options, result)
                              : lowest_broken(result).has_value();
  if (!judgement.as_expected) judgement.message = message_of(lock, options, expected, result);
  return judgement;
}

}  // namespace lockstep
