// cli/ runs no experiment. The check reads the calls themselves, so it does not matter through
// which header a file of cli/ sees a declaration.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <regex>
#include <sstream>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

/// The functions of harness/ that return runs or add to one. A new one is covered as soon as it is
/// declared.
std::set<std::string> run_starters_in(const std::vector<Source>& sources) {
  const std::regex declaration(
      R"((?:std::optional<)?(?:\w+::)?(?:Outcome|TrialRun|FreshRuns|SweepResult|Shrunk)>? (\w+)\()"
      R"(|\w\S* (\w+)\(Outcome&)");
  std::set<std::string> names;
  for (const Source& source : sources) {
    if (top_folder(source.path) != "harness" || !source.path.ends_with(".hpp")) continue;
    std::istringstream code(source.code);
    for (std::string line; std::getline(code, line);) {
      std::smatch found;
      if (std::regex_search(line, found, declaration, std::regex_constants::match_continuous))
        names.insert(found.str(1) + found.str(2));
    }
  }
  return names;
}

/// Whether the name between these two texts is a call of one of our free functions. No run starts
/// without an argument.
bool is_free_call(std::string_view before, std::string_view after) {
  if (!after.starts_with('(') || after.starts_with("()")) return false;
  before = before.substr(0, before.find_last_not_of(" \n") + 1);
  if (before.ends_with("::"))
    return before.ends_with("lockstep::") || before.ends_with("assess::") ||
           before.ends_with("directed::");
  // After a type, it is a declaration.
  return before.empty() || before.ends_with("return") || before.ends_with("else") ||
         !(std::isalnum(before.back()) != 0 || before.ends_with('.') || before.ends_with('>'));
}

std::vector<Finding> check_experiments(const std::vector<Source>& sources) {
  constexpr std::string_view letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  const std::set<std::string> starters = run_starters_in(sources);
  const std::set<std::string> owners_of_runs{"WorkerPool", "LiveRun", "FreshRuns", "Experiments"};
  std::vector<Finding> findings;
  for (const Source& source : sources) {
    if (top_folder(source.path) != "cli") continue;
    const std::string_view code = source.code;
    for (std::size_t at = 0, end = 0;
         (at = code.find_first_of(letters, end)) != std::string_view::npos;) {
      end = std::min(code.find_first_not_of(letters, at), code.size());
      const std::string name(code.substr(at, end - at));
      if (owners_of_runs.contains(name) ||
          (starters.contains(name) && is_free_call(code.substr(0, at), code.substr(end)))) {
        findings.push_back({source.path, line_at(code, at),
                            "cli/ runs no experiment; move the use of " + name + " to engine/"});
      }
    }
  }
  return findings;
}

std::size_t experiments_in(const std::string& path, const std::string& code) {
  const Source header = make_source("harness/run.hpp",
                                    "Outcome run(const Scenario& scenario);\n"
                                    "void try_fixes(Outcome& outcome);\n"
                                    "NodeNames node_names(const Scenario& scenario);\n");
  return check_experiments({header, make_source(path, code)}).size();
}

TEST(Experiments, ARunOrAWorkerPoolInTheCliIsFoundWithoutAnInclude) {
  for (const char* code : {"auto digest = run(scenario).digest;", "lockstep::run(\n    scenario);",
                           "try_fixes(outcome);", "return run(scenario);", "WorkerPool pool(2);"})
    EXPECT_EQ(experiments_in("cli/verb.cpp", code), 1U) << code;
}

TEST(Experiments, TheEngineMayRunThem) {
  EXPECT_EQ(experiments_in("engine/job.cpp", "WorkerPool pool(2);\nrun(scenario);"), 0U);
}

TEST(Experiments, OtherUsesOfTheHarnessAndOfTheseNamesAreFine) {
  for (const char* code : {"node_names(scenario);", "server->run(port);", "void run(int port);",
                           "load_run(path);", "// run(scenario)"})
    EXPECT_EQ(experiments_in("cli/verb.cpp", code), 0U) << code;
}

TEST(House, TheCliRunsNoExperiment) {
  const std::vector<Source> sources = read_sources(LOCKSTEP_SOURCE_DIR);
  ASSERT_THAT(run_starters_in(sources), testing::IsSupersetOf({"run", "watched_run", "run_trial",
                                                               "sweep", "shrink", "try_fixes"}));
  EXPECT_EQ(told(check_experiments(sources)), "");
}

}  // namespace
}  // namespace lockstep::house
