// A program that fails in a tight loop ends its run, and a slow run shows its programs' output.
#include "programs/workers/tight_loops.hpp"

#include <gmock/gmock.h>

#include "programs/workers/slow_runs.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep::workers {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;

class TightLoops : public testing::Test {
 protected:
  /// Prints the lines in each turn, with the turn's number in place of "#". Returns the loop's
  /// description.
  std::string repeat(int turns, Duration period, const std::vector<std::string>& lines) {
    TightLoopCheck check;
    for (int turn = 0; turn < turns; ++turn) {
      for (std::string text : lines) {
        if (text.ends_with('#')) text.replace(text.size() - 1, 1, std::to_string(turn));
        std::string loop = check.on_line({text, on_stderr, WorldTime(turn * period)},
                                         {[this](WorldTime) { return has_contact; }, is_at_start});
        if (!loop.empty()) return loop;
      }
      if (starts_processes) check.on_process_end();
    }
    return {};
  }

  bool on_stderr = true;
  bool starts_processes = false;
  bool has_contact = false;
  bool is_at_start = true;
};

TEST_F(TightLoops, ALineThatRepeatsWithoutAWaitIsALoop) {
  EXPECT_THAT(repeat(2'000, 25us, {"sh: locker: not found"}), EndsWith("sh: locker: not found"));
  EXPECT_THAT(repeat(30'000, 10us, {"ERROR in attempt #"}), HasSubstr("ERROR in attempt"));
}

TEST_F(TightLoops, ALoopThatStartsProcessesIsFoundEarlyAndNamedByItsError) {
  starts_processes = true;
  EXPECT_THAT(repeat(300, 2ms, {"Traceback:", "  File a.py", "KeyError: 'URL'"}),
              EndsWith("KeyError: 'URL'"));
  EXPECT_THAT(repeat(100, 500us, {"KeyError: 'URL'"}), EndsWith("KeyError: 'URL'"));
  EXPECT_EQ(repeat(100, 200us, {"rm: cannot remove"}), "");
}

TEST_F(TightLoops, AProgramThatSleepsOrAdvancesOrStopsRepeatingIsNoLoop) {
  EXPECT_EQ(repeat(30'000, 10ms, {"error: not ready"}), "");
  EXPECT_EQ(repeat(30'000, 10us, {"loaded row #"}), "");
  EXPECT_EQ(repeat(10'000, 3us, {"error: skipped a row"}), "");
  on_stderr = false;
  EXPECT_EQ(repeat(30'000, 10us, {"ok"}), "");
}

TEST_F(TightLoops, AProgramThatAsksOthersHasTimeForThemToStart) {
  starts_processes = has_contact = true;
  EXPECT_EQ(repeat(2'000, 2ms, {"Connection refused"}), "");
  EXPECT_THAT(repeat(3'000, 2ms, {"Connection refused"}), EndsWith("Connection refused"));
  is_at_start = false;
  EXPECT_EQ(repeat(30'000, 2ms, {"Connection refused"}), "");
}

class LoopingWorkers : public Workers {};

TEST_F(LoopingWorkers, AMissingCommandEndsTheRunAtTheSameInstantWithOrWithoutATrace) {
  const Outcome outcome = run_script("while :; do (no-such-client); done");
  EXPECT_THAT(outcome.gave_up, HasSubstr("no-such-client"));
  const Outcome traced = run(scenario, {.trace = true});
  EXPECT_EQ(traced.gave_up, outcome.gave_up);
  EXPECT_EQ(traced.digest, outcome.digest);
}

class SlowRuns : public testing::Test {
 protected:
  SlowRuns() {
    watch.real_now = [this] { return real; };
  }

  SlowRunWatch::RealTime real{1h};
  std::vector<std::string> notes;
  SlowRunListener listener{[this](const std::string& note) { notes.push_back(note); }};
  SlowRunWatch watch;
};

TEST_F(SlowRuns, ARunThatHardlyAdvancesShowsItsLastLineOnceAndAgainWhenItIsStopped) {
  for (int second = 0; second < 30; ++second, real += 1s)
    watch.on_line("client-1", "try " + std::to_string(second), WorldTime(second * 1ms));
  watch.on_cut_short(WorldTime(30ms));
  EXPECT_THAT(notes, ElementsAre(HasSubstr("try 10"), HasSubstr("try 29")));
}

TEST_F(SlowRuns, ALongRunThatAdvancesGetsNoNote) {
  for (int second = 0; second < 30; ++second, real += 1s)
    watch.on_line("client-1", "works", WorldTime(second * 1s));
  watch.on_cut_short(WorldTime(30s));
  EXPECT_THAT(notes, IsEmpty());
}

}  // namespace
}  // namespace lockstep::workers
