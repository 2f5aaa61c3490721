// Tests finding the error line in a failed program's output, and truncating text.
#include "formats/text/last_words.hpp"

#include <gtest/gtest.h>

#include "core/cut.hpp"

namespace lockstep {
namespace {

TEST(LastWords, RecognizesErrorLinesOfSeveralLanguages) {
  for (const char* line :
       {"redis.exceptions.LockNotOwnedError: Cannot release a lock that's no longer owned",
        "LockError: Unable to fully release the lock on resource \"job\".",
        "panic: runtime error: invalid memory address or nil pointer dereference",
        "Exception in thread \"main\" java.net.ConnectException: Connection refused"}) {
    EXPECT_TRUE(names_an_error(line)) << line;
  }
}

TEST(LastWords, IgnoresStackFramesAndVersionLines) {
  for (const char* line : {"", "Node.js v20.20.2", "    at Error (node:internal)",
                           "\tat Worker.main(Worker.java:12)", "goroutine 1 [running]:"}) {
    EXPECT_FALSE(names_an_error(line)) << line;
  }
}

TEST(Cut, NeverSplitsAUtf8Character) {
  EXPECT_EQ(cut("short", 5), "short");
  EXPECT_EQ(cut("longer", 5), "longe…");
  EXPECT_EQ(cut("aä", 2), "a…");
}

}  // namespace
}  // namespace lockstep
