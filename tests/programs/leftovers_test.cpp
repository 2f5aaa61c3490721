// A run leaves nothing on the host, however it ends.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "programs/sandbox/machine.hpp"

namespace lockstep::programs {
namespace {

TEST(SharedDirectory, IsRemovedByItsDestructor) {
  std::string path;
  {
    const SharedDirectory folder;
    path = folder.path();
    EXPECT_TRUE(std::filesystem::exists(path));
  }
  EXPECT_FALSE(std::filesystem::exists(path));
}

TEST(SharedDirectory, IsCleanedUpOnlyAfterItsOwnerIsKilled) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const SharedDirectory folder;
    (void)!::write(ends[1], folder.path().data(), folder.path().size());
    for (;;) ::pause();
  }
  std::string path(4096, '\0');
  path.resize(static_cast<std::size_t>(::read(ends[0], path.data(), path.size())));
  SharedDirectory::remove_abandoned();
  EXPECT_TRUE(std::filesystem::exists(path));
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  SharedDirectory::remove_abandoned();
  EXPECT_FALSE(std::filesystem::exists(path));
  ::close(ends[0]);
  ::close(ends[1]);
}

}  // namespace
}  // namespace lockstep::programs
