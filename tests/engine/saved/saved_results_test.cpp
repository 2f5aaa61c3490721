// The decisions about saved findings that need no program: which are the target's, whether the
// project has changed, and what the ledger says.
#include "engine/saved/saved_results.hpp"

#include <gmock/gmock.h>

#include "engine/saved/program_command.hpp"
#include "engine/saved/project_files.hpp"
#include "findings/ledger_gaps.hpp"
#include "tests/support/scratch_folder.hpp"

namespace lockstep {
namespace {

using SavedAs = SavedFindingResult::Result;

class SavedLedger : public testing::Test {
 protected:
  SavedLedger() { job.saved.push_back({"findings/pause", {.id = "pause"}, {}}); }

  /// The status of the job's only finding; none if it has no entry.
  std::optional<LedgerStatus> status_after(std::optional<SavedAs> result) {
    report = {};
    if (result) report.saved.push_back({"findings/pause", *result});
    settle_saved_findings(job, report);
    if (report.ledger.entries().empty()) return std::nullopt;
    return report.ledger.entries().at({LedgerKey::Kind::saved_finding, "findings/pause"}).status();
  }

  TestJob job{};
  TestReport report{};
};

TEST_F(SavedLedger, HoldsOnlyIfItPassesAfterAChange) {
  EXPECT_EQ(status_after(SavedAs::passes), LedgerStatus::held);
  EXPECT_EQ(status_after(SavedAs::missed), LedgerStatus::held);
  job.saved[0].is_unchanged = true;
  EXPECT_EQ(status_after(SavedAs::fails), LedgerStatus::violated);
  EXPECT_EQ(status_after(SavedAs::missed), LedgerStatus::not_tested);
  EXPECT_EQ(status_after(SavedAs::passes), LedgerStatus::not_tested);
  EXPECT_EQ(report.saved.at(0).result, SavedAs::not_tried);
  EXPECT_FALSE(gaps_of(report.ledger).at(0).remedy.empty());
}

TEST_F(SavedLedger, IsNotTestedWithoutAResult) {
  EXPECT_EQ(status_after(SavedAs::not_tried), LedgerStatus::not_tested);
  EXPECT_EQ(status_after(std::nullopt), LedgerStatus::not_tested);
}

TEST_F(SavedLedger, IsExcusedOnlyByTheAcceptanceOfItsOwnRisk) {
  job.saved[0].is_unchanged = true;
  job.accepted.typed = {"clock-drift"};
  EXPECT_EQ(status_after(SavedAs::passes), LedgerStatus::not_tested);
  job.accepted.typed = {"pause"};
  EXPECT_EQ(status_after(SavedAs::passes), LedgerStatus::excused);
  job.saved[0].notes.is_bug = true;
  EXPECT_EQ(status_after(SavedAs::passes), LedgerStatus::not_tested);
}

TEST_F(SavedLedger, BelongsToExactlyOneShardEvenIfItsRunWasNotMade) {
  for (const std::uint64_t index : {0u, 1u}) {
    job.shard = {index, 2};
    report = {};
    report_saved_runs(job, {assess::SavedResult()}, true, report);
    settle_saved_findings(job, report);
    EXPECT_EQ(gaps_of(report.ledger).size(), index == 0 ? 1u : 0u);
  }
}

TEST_F(SavedLedger, ForbidsTheMergesPassIfNoShardHasTriedARace) {
  job.saved_comparisons = std::exchange(job.saved, {});
  job.shard = {0, 2};
  EXPECT_EQ(status_after(std::nullopt), std::nullopt);
  const std::vector<std::string> left = races_of_other_shards(job, report);
  TestReport merged{.subject = "job", .saved = {{"findings/pause", SavedAs::passes}}};
  expect_saved_races(left, merged);
  EXPECT_EQ(status_of(merged), TestStatus::pass);
  merged.saved.clear();
  expect_saved_races(left, merged);
  EXPECT_EQ(status_of(merged), TestStatus::unknown);
}

class SavedProject : public ScratchFolder {
 protected:
  void put(const std::string& name, const std::string& text) {
    std::filesystem::create_directories(std::filesystem::path(path(name)).parent_path());
    file(name, text);
  }
  bool is_changed_by(const std::string& name, const std::string& text) {
    const ProjectFiles before = files_of_project(path(""));
    put(name, text);
    return has_changed(before, files_of_project(path("")));
  }
  Kinship kinship(const std::string& saved, const std::string& today) {
    return kinship_of(read_command(saved, path("")), read_command(today, path("")));
  }
};

TEST_F(SavedProject, ChangesWithAnEditOrANewMigration) {
  put("job.py", "1");
  put("migrations/1.sql", "1");
  EXPECT_FALSE(is_changed_by("job.py", "1"));
  EXPECT_TRUE(is_changed_by("job.py", "2"));
  EXPECT_TRUE(is_changed_by("migrations/1.sql", "2"));
  EXPECT_TRUE(is_changed_by("migrations/2.sql", "2"));
}

TEST_F(SavedProject, DoesNotChangeWithToolsLogsOrDocuments) {
  put("job.py", "1");
  put("venv/pyvenv.cfg", "1");
  EXPECT_FALSE(is_changed_by("shims/python3", "1"));
  EXPECT_FALSE(is_changed_by("result.json", "1"));
  for (const char* name :
       {"README.md", "app.log", ".git/index", "venv/a.py", "node_modules/a.js"}) {
    put(name, "1");
    EXPECT_FALSE(is_changed_by(name, "2")) << name;
  }
}

TEST_F(SavedProject, ChangesWithARebuiltProgramOnlyIfItHasNoSources) {
  put("job", std::string("\0one", 4));
  EXPECT_TRUE(is_changed_by("job", std::string("\0two", 4)));
  put("job.go", "package main");
  EXPECT_FALSE(is_changed_by("job", std::string("\0six", 4)));
}

TEST_F(SavedProject, HasTheSameProgramInEverySpelling) {
  put("job.py", "");
  put("run.sh", "exec python3 \"$(dirname \"$0\")/job.py\"");
  for (const std::string& today : std::vector<std::string>{
           "./job.py", "python3 -u ./job.py", "/usr/bin/python3 job.py", "python3 -m job",
           "sh -c 'exec python3 job.py'", "sh run.sh", "make start", "python3 " + path("job.py")})
    EXPECT_EQ(kinship("python3 job.py", today), Kinship::same) << today;
}

TEST_F(SavedProject, TellsVariantsAndOtherProgramsApart) {
  put("job.py", "");
  put("fenced.py", "");
  EXPECT_EQ(kinship("./job.py", "./job.py --safe"), Kinship::variant);
  EXPECT_EQ(kinship("./job.py", "env SAFE=1 ./job.py"), Kinship::variant);
  EXPECT_EQ(kinship("python3 renamed.py", "./job.py"), Kinship::variant);
  EXPECT_EQ(kinship("./job.py", "./fenced.py"), Kinship::other);
}

}  // namespace
}  // namespace lockstep
