// A program's writes stay in its node, for any user and any mounts on the host. If the host does
// not allow that, the run is inconclusive and the host stays unchanged.
#include <gmock/gmock.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/xattr.h>

#include <filesystem>
#include <fstream>

#include "tests/programs/cluster.hpp"
#include "tests/programs/container.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

/// The script's output in a node, followed by the reason if the run is inconclusive.
std::string shell_output(const std::string& script) {
  Cluster cluster;
  cluster.add("shell", {"/bin/sh", "-c", script});
  cluster.world.run_until(WorldTime(10s));
  std::string all;
  for (const std::string& line : cluster.output["shell"]) all += line + "\n";
  return all + cluster.run.undecided();
}

/// Makes this process a non-root user in a new mount namespace, in which it may mount.
bool enter_mount_namespace() {
  const std::string user = "1000 " + std::to_string(::getuid()) + " 1";
  const std::string group = "1000 " + std::to_string(::getgid()) + " 1";
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream("/proc/self/uid_map") << user;
  std::ofstream("/proc/self/gid_map") << group;
  return ::getuid() == 1000;
}

void clear_capabilities() {
  __user_cap_header_struct head{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct none[2] = {};
  ::syscall(SYS_capset, &head, none);
}

class PrivateDisk : public testing::Test {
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

  /// Runs the script in a volume that contains a second volume, as in a container. Appends the
  /// number of files that the host then has there. Empty if this host does not allow such mounts.
  std::string output_in_volume(const std::string& script, bool is_ordinary) const {
    return result_in_child([&]() -> std::string {
      if (!enter_mount_namespace()) return {};
      if (::mount("volume", home().c_str(), "tmpfs", 0, nullptr) != 0) return {};
      fs::current_path(home());
      for (const char* folder : {"packages", "sources/old"}) fs::create_directories(folder);
      ::mount("volume", "packages", "tmpfs", 0, nullptr);
      std::ofstream("packages/a") << "package\n";
      std::ofstream("sources/b") << "source\n";
      std::ofstream("c") << "file\n";
      fs::create_symlink("c", "d");
      if (is_ordinary) clear_capabilities();
      const std::string output = shell_output(script);
      const auto files = std::distance(fs::recursive_directory_iterator("."), {});
      return output + missing_host_feature() + std::to_string(files) + " files";
    });
  }

  /// Runs the script on a host that refuses every mount.
  std::string output_without_disk(const std::string& script) const {
    return result_in_child([&] {
      fs::current_path(home());
      refuse_mounts();
      return shell_output(script);
    });
  }

  const fs::path& home() const { return home_; }

 private:
  fs::path home_;
};

TEST_F(PrivateDisk, ShowsNestedMountsAndKeepsWritesPrivate) {
  for (const bool is_ordinary : {false, true}) {
    const std::string output = output_in_volume(
        "cat packages/a sources/b c d; for at in . packages sources; do echo $at >$at/new; done;"
        "cat new packages/new sources/new; rm packages/a; ls packages; echo more >>c; cat c",
        is_ordinary);
    if (output.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount";
    EXPECT_EQ(output, "package\nsource\nfile\nfile\n.\npackages\nsources\nnew\nfile\nmore\n7 files")
        << is_ordinary;
  }
}

TEST_F(PrivateDisk, LetsAnOrdinaryUserRecreateADirectory) {
  if (::setxattr("/dev/shm", "user.probe", "", 0, XATTR_REPLACE) != 0 && errno == ENOTSUP) {
    GTEST_SKIP() << "needs a tmpfs with users' attributes: Linux 6.6";
  }
  const std::string output =
      output_in_volume("cd sources; rmdir old; mkdir old && echo made", true);
  if (output.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount";
  EXPECT_EQ(output, "made\n7 files");
}

TEST_F(PrivateDisk, IsAllThatAProgramCanChange) {
  // /mnt has no overlay, and the test can mount a writable file system there.
  const std::string output = result_in_child([]() -> std::string {
    if (!enter_mount_namespace() || ::mount("data", "/mnt", "tmpfs", 0, nullptr) != 0) return {};
    Cluster cluster;
    cluster.add("shell", {"/bin/sh", "-c", "mkdir /mnt/new 2>&-; echo >/mnt/file; echo continues"});
    cluster.world.run_until(WorldTime(10s));
    return std::to_string(cluster.output["shell"].size()) + " lines, " +
           std::to_string(std::distance(fs::directory_iterator("/mnt"), {})) + " files, " +
           cluster.run.undecided();
  });
  if (output.empty()) GTEST_SKIP() << "needs user namespaces in which it may mount, and /mnt";
  EXPECT_THAT(output, testing::StartsWith("0 lines, 0 files, "));
  EXPECT_THAT(output, HasSubstr("/mnt/file"));
}

TEST_F(PrivateDisk, IncludesWritableDirectoriesOfOtherUsers) {
  if (::getuid() != 0) GTEST_SKIP() << "needs root, to make folders of others";
  fs::permissions(home(), fs::perms::all);
  fs::create_directories(home() / "roots/for-all");
  fs::permissions(home() / "roots/for-all", fs::perms::all);
  const std::string output = result_in_child([this]() -> std::string {
    constexpr int nobody = 65'534;
    fs::current_path(home());
    if (::setgid(nobody) != 0 || ::setuid(nobody) != 0) return {};
    ::prctl(PR_SET_DUMPABLE, 1);  // setuid cleared this flag, and an execve would set it again.
    ::unsetenv("TMPDIR");
    if (!missing_host_feature().empty()) return {};
    return shell_output("echo written >roots/for-all/log; cat roots/for-all/log") + "end";
  });
  if (output.empty()) GTEST_SKIP() << "needs user namespaces for an ordinary user";
  EXPECT_EQ(output, "written\nend");
  EXPECT_TRUE(fs::is_empty(home() / "roots/for-all"));
}

TEST_F(PrivateDisk, IsNotNeededByAProgramThatOnlyReads) {
  EXPECT_EQ(output_without_disk("cat /etc/hostname 2>/dev/null"), "shell\n");
}

TEST_F(PrivateDisk, IsRequiredForAConclusiveRunThatWrites) {
  std::ofstream(home() / "old") << "kept";
  for (const char* script :
       {"echo >old", "mkdir old-too", "mv old new", "rm old", "ln -s a old2"}) {
    const std::string output = output_without_disk(script);
    EXPECT_THAT(output, HasSubstr(" old")) << script;
    EXPECT_THAT(output, HasSubstr(container_permission_help)) << script;
  }
  expect_golden("programs/write_without_disk", output_without_disk("echo >old") + "\n");
  EXPECT_EQ(std::distance(fs::directory_iterator(home()), {}), 1);
  EXPECT_EQ(fs::file_size(home() / "old"), 4);
}

}  // namespace
}  // namespace lockstep::programs
