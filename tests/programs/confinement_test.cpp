// A program cannot reach the host, whoever runs Lockstep. The targets are made by these tests.
#include <gmock/gmock.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <filesystem>
#include <fstream>

#include "programs/descriptor.hpp"
#include "tests/programs/container.hpp"
#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class Confinement : public PythonNodes {
 public:
  Confinement() { std::filesystem::create_directory(directory_); }
  ~Confinement() override { std::filesystem::remove_all(directory_); }

 protected:
  const std::string& directory() const { return directory_; }

  /// A name that begins with @ is abstract.
  static Descriptor listen_at(const std::string& name, int type) {
    sockaddr_un address{AF_UNIX, {}};
    name.copy(address.sun_path, sizeof address.sun_path - 1);
    if (name.front() == '@') address.sun_path[0] = '\0';
    Descriptor socket(::socket(AF_UNIX, type | SOCK_CLOEXEC, 0));
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    EXPECT_EQ(::bind(socket.number(), reinterpret_cast<sockaddr*>(&address), size), 0) << name;
    ::listen(socket.number(), 1);
    return socket;
  }

  /// Runs the code in a child process that cannot mount, and returns why the run was inconclusive.
  static std::string run_without_mounts(const std::string& code) {
    return result_in_child([&code] {
      refuse_mounts();
      Cluster cluster;
      add_python(cluster, "python", code);
      cluster.world.run_until(WorldTime(9s));
      return cluster.run.undecided();
    });
  }

 private:
  std::string directory_ = "/tmp/lockstep-confinement-" + std::to_string(::getpid());
};

TEST_F(Confinement, NoUnixSocketOfTheHostIsReached) {
  for (const int type : {SOCK_STREAM, SOCK_DGRAM}) {
    for (const char* kind : {"", "@"}) {
      const std::string name = kind + directory() + "/" + std::to_string(type);
      const Descriptor listener = listen_at(name, type);
      const std::string code =
          "name, kind = '" + name + "'.replace('@', '\\0'), " + std::to_string(type) + R"(
def new(): return socket.socket(socket.AF_UNIX, kind)
def connect(): s = new(); s.connect(name); s.send(b"!")
def bind_first():
    try: name[0] == "\0" and new().bind(name)
    except OSError: pass
    connect()
for way in (connect, lambda: new().sendto(b"!", name), lambda: new().sendmsg([b"!"], [], 0, name),
            bind_first):
    try: way()
    except OSError: pass
print("tried"))";
      EXPECT_THAT(run_python(code), ElementsAre("tried"));
      EXPECT_EQ(run_without_mounts(code), "");
      pollfd events{listener.number(), POLLIN, 0};
      EXPECT_EQ(::poll(&events, 1, 0), 0) << name;
    }
  }
}

TEST_F(Confinement, NoAttributeOfAHostFileChanges) {
  const std::string file = directory() + "/file";
  std::ofstream(file) << "text";
  struct stat before{};
  ::stat(file.c_str(), &before);
  for (const char* call : {"os.chmod(f, 0)", "os.utime(f, (5, 5))", "os.truncate(f, 0)",
                           "os.fchmod(os.open(f, os.O_RDONLY), 0)", "os.chown(f, -1, -1)"}) {
    const std::string code = "f = '" + file + "'; " + call;
    EXPECT_THAT(run_python(code), testing::IsEmpty()) << call;
    EXPECT_THAT(run_without_mounts(code), HasSubstr(file)) << call;
  }
  struct stat after{};
  ::stat(file.c_str(), &after);
  EXPECT_EQ(
      std::tie(after.st_mode, after.st_size, after.st_ctim.tv_sec, after.st_ctim.tv_nsec),
      std::tie(before.st_mode, before.st_size, before.st_ctim.tv_sec, before.st_ctim.tv_nsec));
}

TEST_F(Confinement, AProgramHasNoCapabilityBeyondOwningFilesAndSwitchingUsers) {
  EXPECT_THAT(run_python(R"(
status = dict(line.split(":\t") for line in open("/proc/self/status").read().splitlines())
print([int(status[name], 16) & ~0x1fb for name in ("CapPrm", "CapEff", "CapBnd")]))"),
              ElementsAre("[0, 0, 0]"));
}

TEST_F(Confinement, KernelSettingsAreReadOnlyAndOnlyHarmlessDevicesWork) {
  EXPECT_THAT(run_python(R"(
has = lambda path, flag: bool(os.statvfs(path).f_flag & flag)
print(has("/proc/sys", os.ST_RDONLY), has("/dev", os.ST_NODEV))
print(open("/dev/null", "w").write("text"), open("/dev/zero", "rb").read(1), len(os.openpty())))"),
              ElementsAre("True True", "4 b'\\x00' 2"));
}

TEST_F(Confinement, ANodeHasANetworkNamespaceOfItsOwn) {
  const std::string of_host = std::filesystem::read_symlink("/proc/self/ns/net");
  EXPECT_THAT(run_python("print(os.readlink('/proc/self/ns/net') == '" + of_host + "')"),
              ElementsAre("False"));
}

TEST_F(Confinement, AUuidCanBeMadeWithoutAPrivateDisk) {
  EXPECT_EQ(run_without_mounts("import uuid; uuid.uuid1()"), "");
}

}  // namespace
}  // namespace lockstep::programs
