// What a run leaves on the machine: nothing, however it ends.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "programs/sandbox/machine.hpp"

namespace lockstep::programs {
namespace {

TEST(SharedFolder, IsGoneWithItsRun) {
  std::string path;
  {
    const SharedFolder folder;
    path = folder.path();
    EXPECT_TRUE(std::filesystem::exists(path));
  }
  EXPECT_FALSE(std::filesystem::exists(path));
}

TEST(SharedFolder, OfAKilledRunIsRemovedByAnotherButNoneThatIsInUse) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const SharedFolder folder;
    (void)!::write(ends[1], folder.path().data(), folder.path().size());
    for (;;) ::pause();
  }
  std::string path(4096, '\0');
  path.resize(static_cast<std::size_t>(::read(ends[0], path.data(), path.size())));
  SharedFolder::remove_abandoned();
  EXPECT_TRUE(std::filesystem::exists(path));
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  SharedFolder::remove_abandoned();
  EXPECT_FALSE(std::filesystem::exists(path));
  ::close(ends[0]);
  ::close(ends[1]);
}

}  // namespace
}  // namespace lockstep::programs
