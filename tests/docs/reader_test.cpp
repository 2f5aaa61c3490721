#include "tests/docs/reader.hpp"

#include <gtest/gtest.h>

namespace lockstep::pages {
namespace {

TEST(Reader, TypesSmallerNumbersOfRuns) {
  EXPECT_EQ(smaller("lockstep sweep x --runs 1000000 -q"), "lockstep sweep x --runs 200 -q");
  EXPECT_EQ(smaller("lockstep sweep x --runs 60"), "lockstep sweep x --runs 60");
  EXPECT_EQ(smaller("lockstep run x"), "lockstep run x");
}

TEST(Reader, LeavesOtherMachinesAlone) {
  EXPECT_TRUE(is_for_another_machine("sudo apt install ./lockstep.deb"));
  EXPECT_TRUE(is_for_another_machine("jobid=$(sbatch --parsable night.sh)"));
  EXPECT_FALSE(is_for_another_machine("lockstep run digits  # after git clone"));
}

TEST(Reader, KnowsTheWordsOfTheProgramAndOfDev) {
  EXPECT_EQ(unknown_words("lockstep sweep LOCK --faults a,b --runs=3"), "");
  EXPECT_EQ(unknown_words("lockstep sweep redlock --fault a"), "lockstep sweep has no --fault");
  EXPECT_EQ(unknown_words("lockstep swap a b"), "there is no verb swap");
  EXPECT_EQ(unknown_to_dev("./dev test --real  # --nothing"), "");
  EXPECT_EQ(unknown_to_dev("./dev tests"), "./dev has no tests");
}

TEST(Reader, GoesOnWhereACommandWent) {
  Reader reader(std::filesystem::path(testing::TempDir()) / "lockstep-reader", "");
  EXPECT_EQ(reader.types("mkdir there && cd there").code, 0);
  reader.writes("file", {"a", "b"});
  EXPECT_EQ(reader.types("cat ../there/file").text, "a\nb\n");
  EXPECT_EQ(reader.types("exit 7").code, 7);
}

}  // namespace
}  // namespace lockstep::pages
