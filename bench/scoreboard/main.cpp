// Prints, as Markdown, what each search strategy needs to find each known bug.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <exception>

#include "bench/scoreboard/measurement.hpp"
#include "engine/named_scenarios.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"
#include "harness/matrix/columns.hpp"
#include "harness/search/strategies/strategy.hpp"
#include "nemesis/fault_kind.hpp"

namespace lockstep {
namespace {

struct BugChoice {
  std::vector<std::string> names;  // of locks and scenarios; empty: all
  std::string of = "all";
  bool cells = false;
  bool all_kinds = false;
};

std::string seconds(Duration d) {
  return fmt::format("{:.3f}", static_cast<double>(d.count()) / 1e9);
}

/// "12.3", or ">12.3" where some search gave up.
std::string at_least(const Score& score, const std::string& figure) {
  return (score.found < score.searches ? ">" : "") + figure;
}

std::string tenths(std::uint64_t value) {
  return fmt::format("{}.{}", value / 10, value % 10);
}

/// Without `random` there is nothing to be measured against.
std::string standings_table(const std::vector<ScoreLine>& lines, const ScoreOptions& options) {
  const bool against_random = std::ranges::count(options.strategies, "random") > 0;
  std::string text =
      "| Strategy | Bugs found in every search | Runs: median (worst) | CPU seconds: median (worst "
      "median, worst) |";
  if (against_random) text += " Speedup over random | Speedup on hard bugs |";
  text += against_random ? "\n|---|---|---|---|---|---|\n" : "\n|---|---|---|---|\n";
  for (const Standing& one : standings(lines)) {
    text += fmt::format("| {} | {} of {} | {} ({}) | {} ({}, {}) |", one.strategy, one.always_found,
                        one.bugs, one.median_runs, one.worst_runs, seconds(one.median_cpu),
                        seconds(one.worst_median_cpu), seconds(one.worst_cpu));
    if (against_random) {
      text += fmt::format(" {} | {} ({}) |", tenths(one.times_fewer_tenths),
                          tenths(one.times_fewer_hard_tenths), counted(one.hard_bugs, "bug"));
    }
    text += "\n";
  }
  if (against_random) {
    text +=
        "\nSpeedup compares the number of runs. A bug is hard if `random` needs 10 runs or more.\n";
  }
  return text;
}

std::string bugs_table(const std::vector<ScoreLine>& lines, const ScoreOptions& options) {
  std::string text = "| Bug | Faults |";
  std::string rule = "|---|---|";
  for (const std::string& strategy : options.strategies) {
    text += fmt::format(" {} |", strategy);
    rule += "---|";
  }
  text += "\n" + rule + "\n";
  for (const ScoreLine& line : lines) {
    const std::string kinds = fmt::format("{}", fmt::join(line.bug.options.faults, ", "));
    text += fmt::format("| {} | {} |", line.bug.name,
                        line.bug.faults.empty() ? kinds : line.bug.faults);
    for (const Score& score : line.scores) {
      text += fmt::format(" {} ({}), {} s ({}){} |",
                          at_least(score, fmt::format("{}", score.median_runs)), score.worst_runs,
                          seconds(score.median_cpu), seconds(score.worst_cpu),
                          score.found < score.searches
                              ? fmt::format(", found {} of {}", score.found, score.searches)
                              : std::string());
    }
    text += "\n";
  }
  return text;
}

std::vector<KnownBug> chosen_bugs(const BugChoice& choice) {
  std::vector<KnownBug> bugs;
  if (choice.of != "scenarios") bugs = known_bugs(choice.names, choice.cells);
  for (const NamedScenario& saved : named_scenarios()) {
    const bool is_named = choice.names.empty() || std::ranges::count(choice.names, saved.name) > 0;
    if (choice.of != "locks" && !saved.fixed && is_named)
      bugs.push_back(known_bug(saved.name, saved.scenario, saved.about.violates));
  }
  if (!choice.all_kinds) return bugs;
  for (KnownBug& bug : bugs) {
    // `pause` and `message-delay` alone mean less than their kinds.
    bug.options.faults = {"server-pause", "late-reply", "late-release", "delayed-write"};
    for (const FaultKind& kind : all_fault_kinds()) {
      if (!kind.only_by_name) bug.options.faults.emplace_back(kind.name);
    }
  }
  return bugs;
}

/// Returns 1 if the first strategy missed a bug in all of its searches.
int print_scoreboard(const BugChoice& choice, const ScoreOptions& options) {
  for (const std::string& name : choice.names) {
    if (!chosen_bugs({{name}, choice.of}).empty()) continue;
    fmt::print(stderr, "error: \"{}\" is not a known bug in --of {}\n", name, choice.of);
    return 64;
  }
  const auto lines = measure_scoreboard(chosen_bugs(choice), options, [](const ScoreLine& line) {
    fmt::print(stderr, "measured {}\n", line.bug.name);
  });
  fmt::print(
      "{}\nEach cell below shows the median (worst) runs, then the median (worst) CPU seconds.\n"
      "`>` means that at least one search gave up.\n\n{}",
      standings_table(lines, options), bugs_table(lines, options));
  const auto is_missed = [](const ScoreLine& line) { return line.scores.front().found == 0; };
  return std::ranges::any_of(lines, is_missed) ? 1 : 0;
}

}  // namespace
}  // namespace lockstep

int main(int argc, char** argv) try {
  lockstep::BugChoice choice;
  lockstep::ScoreOptions options{.strategies = lockstep::names_in(lockstep::all_strategies())};
  unsigned cpu_seconds = 10;
  CLI::App app("Measure how fast each search strategy finds known bugs", "./dev scoreboard");
  app.option_defaults()->always_capture_default();
  app.add_option("--locks", choice.names, "Locks and scenarios to search")->delimiter(',');
  app.add_option("--of", choice.of, "Which known bugs to include")
      ->check(CLI::IsMember({"locks", "scenarios", "all"}));
  app.add_flag("--cells", choice.cells, "Count each failing cell of the matrix as a bug");
  app.add_flag("--all-kinds", choice.all_kinds, "Inject all kinds of faults");
  app.add_option("--strategy", options.strategies, "Strategies to measure")
      ->delimiter(',')
      ->check(CLI::IsMember(options.strategies));
  app.add_option("--repetitions", options.repetitions, "Searches per bug and strategy")
      ->check(CLI::PositiveNumber);
  app.add_option("--runs", options.most_runs, "Maximum runs per search")
      ->check(CLI::PositiveNumber);
  app.add_option("--cpu", cpu_seconds, "Maximum CPU seconds per search")
      ->check(CLI::PositiveNumber);
  app.add_option("--workers", options.workers, "Number of threads, or 0 for one per core");
  CLI11_PARSE(app, argc, argv);
  options.most_cpu = std::chrono::seconds(cpu_seconds);
  return lockstep::print_scoreboard(choice, options);
} catch (const std::exception& error) {
  std::fprintf(stderr, "error: %s\n", error.what());
  return 1;
}
