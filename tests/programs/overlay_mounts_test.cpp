// What a program writes stays in its node, whatever is mounted on the machine and whoever runs it;
// and where it can't, the run says so and the machine stays as it was.
#include <gmock/gmock.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/xattr.h>

#include <filesystem>
#include <fstream>

#include "tests/programs/container.hpp"
#include "tests/programs/stage.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

/// What a shell says in a node, then why the run is undecided, if it is.
std::string said_by_shell(const std::string& script) {
  Stage stage;
  stage.add("shell", {"/bin/sh", "-c", script});
  stage.world.run_until(WorldTime(10s));
  std::string all;
  for (const std::string& line : stage.said["shell"]) all += line + "\n";
  return all + stage.run.undecided();
}

/// From now on this process is somebody who isn't root, with mounts of its own that it may change.
bool leave_the_machines_mounts() {
  const std::string user = "1000 " + std::to_string(::getuid()) + " 1";
  const std::string group = "1000 " + std::to_string(::getgid()) + " 1";
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream("/proc/self/uid_map") << user;
  std::ofstream("/proc/self/gid_map") << group;
  return ::getuid() == 1000;
}

void give_up_capabilities() {
  __user_cap_header_struct head{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct none[2] = {};
  ::syscall(SYS_capset, &head, none);
}

class OwnFolders : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_A_DISK();
    home_ = "/tmp/own folders,of:test " + std::to_string(::getpid());
    ASSERT_TRUE(fs::create_directory(home_));
  }
  void TearDown() override {
    std::error_code never_made;
    fs::remove_all(home_, never_made);
  }

  /// The shell works in a volume, as of a container, which has another one in it. Afterwards come
  /// the files that the machine has there. Empty: this machine allows no such volumes.
  std::string said_in_a_volume(const std::string& script, bool is_ordinary) const {
    return told_by_a_child([&]() -> std::string {
      if (!leave_the_machines_mounts()) return {};
      if (::mount("volume", home().c_str(), "tmpfs", 0, nullptr) != 0) return {};
      fs::current_path(home());
      for (const char* folder : {"packages", "sources/old"}) fs::create_directories(folder);
      ::mount("volume", "packages", "tmpfs", 0, nullptr);
      std::ofstream("packages/a") << "package\n";
      std::ofstream("sources/b") << "source\n";
      std::ofstream("c") << "file\n";
      fs::create_symlink("c", "d");
      if (is_ordinary) give_up_capabilities();
      const std::string said = said_by_shell(script);
      const auto files = std::distance(fs::recursive_directory_iterator("."), {});
      return said + missing_here() + std::to_string(files) + " files";
    });
  }

  /// The shell works on a machine that refuses every mount.
  std::string said_without_a_disk(const std::string& script) const {
    return told_by_a_child([&] {
      fs::current_path(home());
      refuse_mounts();
      return said_by_shell(script);
    });
  }

  const fs::path& home() const { return home_; }

 private:
  fs::path home_;
};

TEST_F(OwnFolders, ShowWhatIsMountedInThemAndKeepWhatIsWrittenThere) {
  for (const bool is_ordinary : {false, true}) {
    const std::string said = said_in_a_volume(
        "cat packages/a sources/b c d; for at in . packages sources; do echo $at >$at/new; done;"
        "cat new packages/new sources/new; rm packages/a; ls packages; echo more >>c; cat c",
        is_ordinary);
    if (said.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount";
    EXPECT_EQ(said, "package\nsource\nfile\nfile\n.\npackages\nsources\nnew\nfile\nmore\n7 files")
        << is_ordinary;
  }
}

TEST_F(OwnFolders, LetAnOrdinaryUserMakeAgainWhatWasRemoved) {
  if (::setxattr("/dev/shm", "user.probe", "", 0, XATTR_REPLACE) != 0 && errno == ENOTSUP) {
    GTEST_SKIP() << "needs a tmpfs with users' attributes: Linux 6.6";
  }
  const std::string said = said_in_a_volume("cd sources; rmdir old; mkdir old && echo made", true);
  if (said.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount";
  EXPECT_EQ(said, "made\n7 files");
}

TEST_F(OwnFolders, AreAllThatAProgramCanChange) {
  // Of the folders that are no node's own, one that a test may change.
  const std::string said = told_by_a_child([]() -> std::string {
    if (!leave_the_machines_mounts() || ::mount("data", "/mnt", "tmpfs", 0, nullptr) != 0)
      return {};
    const std::string all = said_by_shell("mkdir /mnt/folder; echo >/mnt/file; echo goes on");
    return all + (fs::is_empty("/mnt") ? "" : " and the machine has it");
  });
  if (said.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount, and /mnt";
  EXPECT_THAT(said, HasSubstr("writes to /mnt/file, which is not on its node's own disk"));
  EXPECT_THAT(said, testing::Not(testing::ContainsRegex("goes on|the machine has it")));
}

TEST_F(OwnFolders, OfOthersAreWrittenByAnOrdinaryUserWhoMay) {
  if (::getuid() != 0) GTEST_SKIP() << "needs root, to make folders of others";
  fs::permissions(home(), fs::perms::all);
  fs::create_directories(home() / "roots/for-all");
  fs::permissions(home() / "roots/for-all", fs::perms::all);
  const std::string said = told_by_a_child([this]() -> std::string {
    constexpr int nobody = 65'534;
    fs::current_path(home());
    if (::setgid(nobody) != 0 || ::setuid(nobody) != 0) return {};
    ::prctl(PR_SET_DUMPABLE, 1);  // as after an exec
    ::unsetenv("TMPDIR");
    if (!missing_here().empty()) return {};
    return said_by_shell("echo written >roots/for-all/log; cat roots/for-all/log") + "end";
  });
  if (said.empty()) GTEST_SKIP() << "needs user namespaces for an ordinary user";
  EXPECT_EQ(said, "written\nend");
  EXPECT_TRUE(fs::is_empty(home() / "roots/for-all"));
}

TEST_F(OwnFolders, AreNotNeededByAProgramThatOnlyReads) {
  EXPECT_EQ(said_without_a_disk("cat /etc/hostname 2>/dev/null"), "shell\n");
}

TEST_F(OwnFolders, ThatTheMachineRefusesLeaveARunThatWritesUndecided) {
  std::ofstream(home() / "old") << "kept";
  for (const char* script :
       {"echo >old", "mkdir old-too", "mv old new", "rm old", "ln -s a old2"}) {
    const std::string said = said_without_a_disk(script);
    EXPECT_THAT(said, HasSubstr("writes to old")) << script;
    EXPECT_THAT(said, HasSubstr("no disk of their own here (mount")) << script;
    EXPECT_THAT(said, HasSubstr("it is permitted")) << script;
  }
  EXPECT_EQ(std::distance(fs::directory_iterator(home()), {}), 1);
  EXPECT_EQ(fs::file_size(home() / "old"), 4);
}

}  // namespace
}  // namespace lockstep::programs
