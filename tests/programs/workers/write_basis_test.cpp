#include "programs/workers/write_basis.hpp"

#include <gtest/gtest.h>

#include <sstream>
#include <string>

namespace lockstep::workers {
namespace {

/// Plays reads ("r"), writes ("w5"), writes of another process ("x5") and new holds ("|"). After
/// "t2", thread 2 sends the requests. Returns "lost", "unclear" or "fine".
std::string outcome_of(const std::string& setup) {
  std::vector<ObservedAccess> accesses;
  ObservedAccess stored{.hold = 1};
  std::uint64_t seen = 0;
  std::istringstream words(setup);
  for (std::string word; words >> word;) {
    if (word == "|") {
      ++stored.hold;
      continue;
    }
    if (word[0] == 't') {
      stored.thread = std::stoull(word.substr(1));
      continue;
    }
    if (word != "r") stored.value = std::stoll(word.substr(1));
    if (word == "r") accesses.push_back(stored);
    if (word[0] == 'w') {
      accesses.push_back({true, stored.value, seen, stored.hold});
      accesses.back().thread = stored.thread;
    }
    if (word != "r") ++stored.version;
    if (word[0] != 'x') seen = stored.version;
  }
  std::string outcome = "fine";
  for (const StaleWrite& stale : find_stale_writes(accesses)) {
    if (stale.read) return "lost";
    outcome = "unclear";
  }
  return outcome;
}

TEST(WriteBasis, AccusesNoSingleThread) {
  for (const char* setup :
       {"r w1 | r w2", "r r w1 | r r w2", "r w1 w1 | r w2 w2", "r w1 w2 | r w3 w4",
        "r w-1 w1 | r w-1 w2", "r r w1 w2 | r r w3 w4", "r w1 w1 r | r w2 w2 r", "r r w1 w1 w2",
        "w0 r w1 r | r w2 r", "r x1 | r w2", "r r w7 | r r w9 | r r w16", "r w0 | r w0",
        "r r w1 | r r w0 | r r w1", "r r w1 | r r w2 | w0"}) {
    EXPECT_EQ(outcome_of(setup), "fine") << setup;
  }
}

TEST(WriteBasis, AccusesNoTaskThatMovesBetweenThreads) {
  for (const char* setup : {"t1 r t2 r | r w1 r t1 w2", "t1 r t2 r w1 r t1 w2",
                            "t1 r t2 r | r w7 r t1 w9", "t1 r r | t2 r w1 | r r t1 w2"}) {
    EXPECT_EQ(outcome_of(setup), "fine") << setup;
  }
}

TEST(WriteBasis, FindsThreadsThatOverwriteEachOtherWithDifferentIncrements) {
  for (const char* setup : {"t1 r t2 r w5 t1 w7", "t1 r | t2 r w5 t1 w7", "t1 r t2 r w5 r t1 w7"})
    EXPECT_EQ(outcome_of(setup), "lost") << setup;
}

TEST(WriteBasis, FindsUpdatesThatInterleave) {
  for (const char* setup : {"r r w1 | r w1 w2", "r r w1 | w1", "r r w-5 r w-5 r w-10 w-10",
                            "r x1 r w1 w2", "r r r w1 r w1 w1 w2"}) {
    EXPECT_EQ(outcome_of(setup), "lost") << setup;
  }
}

TEST(WriteBasis, LeavesOpenWhatARaceAndOneThreadCanBothProduce) {
  for (const char* setup : {"r r w1 w1", "r r w5 w7", "r r w1 r w1", "r r w5 | r w7 w10"}) {
    EXPECT_EQ(outcome_of(setup), "unclear") << setup;
  }
}

}  // namespace
}  // namespace lockstep::workers
