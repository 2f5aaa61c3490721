// When the operations of Linux AIO complete, and what a power loss keeps of them. The calls
// themselves are compared with Linux in conformance/aio.py.
#include <gmock/gmock.h>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;

class LinuxAio : public PythonNodes {
 protected:
  /// The code has a `context`, and a durable `file` that starts with "old".
  static std::string with_file(const std::string& code) {
    return "import sys; sys.path.append('" LOCKSTEP_SOURCE_DIR R"(/tests/programs/conformance')
from aio import *
os.makedirs('/tmp/aio-data', exist_ok=True); os.chdir('/tmp/aio-data')
if os.path.exists('file'): print(os.read(create(), 3).decode()); sys.exit()
context, file = setup(), create()
os.write(file, b'old'.ljust(4096)); os.fsync(file)
def new(file, **more): return block(PWRITE, file, page(b'new'), 4096, **more)
)" + code;
  }

  /// The file's text after a fault that comes as soon as the code has ended.
  static std::string text_after(const std::string& code, bool loses_power = true) {
    Cluster cluster;
    sim::Node& node =
        add_python(cluster, "node", with_file(code + "\nprint('done'); time.sleep(99)"));
    std::string text;
    cluster.run.on_line = [&](const Line& line) {
      if (line.text != "done") return void(text += line.text);
      cluster.world.call_at(cluster.world.now(),
                            [&] { loses_power ? node.power_off() : node.kill(); });
      cluster.world.call_at(cluster.world.now() + 1s, [&] { node.start(); });
    };
    cluster.world.run_until(WorldTime(20s));
    EXPECT_EQ(cluster.run.undecided(), "");
    return text;
  }
};

TEST_F(LinuxAio, ACompletedWriteSurvivesAPowerLossOnlyIfItWasSynchronized) {
  const std::pair<const char*, const char*> ways[] = {
      {"complete(context, new(file))", "old"},
      {"complete(context, new(file, flags=os.RWF_DSYNC))", "new"},
      {"complete(context, new(file, flags=os.RWF_SYNC | os.RWF_NOWAIT))", "new"},
      {"complete(context, new(create(os.O_DSYNC)))", "new"},
      {"complete(context, new(file)); complete(context, block(FDSYNC, file))", "new"}};
  for (const auto& [way, kept] : ways) EXPECT_EQ(text_after(way), kept) << way;
}

TEST_F(LinuxAio, DirectIoIsNotDurableByItself) {
  const std::string direct = "complete(context, new(create(os.O_DIRECT)))";
  const std::string text = text_after(direct);
  if (text.find("Invalid argument") != std::string::npos) {
    GTEST_SKIP() << "needs a tmpfs with O_DIRECT, which Linux has since 6.6";
  }
  EXPECT_EQ(text, "old");
  EXPECT_EQ(text_after("complete(context, new(create(os.O_DIRECT | os.O_DSYNC)))"), "new");
}

TEST_F(LinuxAio, AWriteInFlightSurvivesACrashButNotAPowerLoss) {
  const std::string in_flight = "submit(context, new(file, flags=os.RWF_DSYNC))";
  EXPECT_EQ(text_after(in_flight), "old");
  EXPECT_EQ(text_after(in_flight, false), "new");
}

TEST_F(LinuxAio, ASynchronizedWriteCompletesLaterAndAtTheSameTimeForOneSeed) {
  const std::string code = with_file(R"(
print(submit(context, new(file, flags=os.RWF_DSYNC)), events(context, 0), events(context, 1))
print(time.monotonic_ns()))");
  const std::vector<std::string> lines = run_python(code);
  EXPECT_THAT(lines, ElementsAre("1 [] [(0, 4096)]", testing::_));
  EXPECT_EQ(run_python(code), lines);
  EXPECT_NE(run_python(code, 2), lines);
}

TEST_F(LinuxAio, AWriteThatMustNotWaitCannotGrowTheFile) {
  EXPECT_THAT(run_python(with_file(R"(
print(complete(context, new(file, offset=4096, flags=os.RWF_NOWAIT)), os.fstat(file).st_size))")),
              ElementsAre("(1, [(0, -11)]) 4096"));
}

TEST_F(LinuxAio, AFullContextAcceptsMoreOnceItsEventsAreRead) {
  EXPECT_THAT(run_python(with_file(R"(
write = new(file)
while (result := submit(context, write)) == 1: pass
print(result, len(events(context, 1, 1)), submit(context, write)))")),
              ElementsAre("EAGAIN 1 1"));
}

TEST_F(LinuxAio, DestroyingAContextEndsTheWaitOfAnotherThread) {
  EXPECT_THAT(run_python(with_file(R"(
threading.Timer(1, io, ['destroy', context]).start()
print(events(context, 1), now()))")),
              ElementsAre("EINVAL 1"));
}

TEST_F(LinuxAio, AProgramWithoutItGetsEnosys) {
  Cluster cluster;
  const Program program{.argv = {"/usr/bin/python3", "-Bc", with_file("")},
                        .environment = {},
                        .working_directory = {},
                        .has_linux_aio = false};
  std::string refused;
  // NOLINTNEXTLINE(cppcoreguidelines-avoid-capturing-lambda-coroutines): the node owns the lambda
  cluster.world.add("node", [&](Env& env) -> Task<void> {
    const Result<ExitStatus> ending = co_await run_program(env, cluster.run, program);
    if (ending) refused = ending->refused_call;
  });
  cluster.world.run_until(WorldTime(5s));
  EXPECT_EQ(refused, "io_setup with ENOSYS");
}

}  // namespace
}  // namespace lockstep::programs
