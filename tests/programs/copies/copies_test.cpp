// A copied program must behave exactly like a freshly started one.
#include <cstdlib>
#include <fstream>
#include <set>

#include "tests/programs/copies/replicas.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// `start` runs before the load begins, and `work` after that.
Replicas python_replicas(const std::string& start, const std::string& work) {
  return {{"/usr/bin/python3", "-c", R"(
import fcntl, mmap, os, random, select, signal, socket, threading, time
def connect(): time.sleep(0.1); return socket.create_connection(("echo", 7000))
)" + start + "\ntime.sleep(4)\n" + work}};
}

std::vector<std::string> output_of_copy(const std::string& start, const std::string& work) {
  ReplicaRun copied = python_replicas(start, work).record_and_compare();
  EXPECT_EQ(copied.copies, 2u) << Replicas::obstacle();
  return copied.output["ann"];
}

Replicas::Faults crash_of_ann(Duration at) {
  return [at](sim::World& world) {
    world.call_at(WorldTime(at), [&world] { world.find("ann")->kill(); });
    world.call_at(WorldTime(at + 1s), [&world] { world.find("ann")->start(); });
  };
}

TEST_F(CopiedProgram, KeepsItsFilesPositionsAndLocks) {
  EXPECT_THAT(output_of_copy(R"(
out = open("/tmp/copied", "wb", 0); out.write(b"abcdef"); fcntl.flock(out, fcntl.LOCK_EX)
source = open("/tmp/copied", "rb", 0); source.read(2)
status = os.stat("/tmp/copied"))",
                             R"(
out.write(b"g")
print(source.read(), os.stat("/tmp/copied")[:3] == status[:3])
try: fcntl.flock(source, fcntl.LOCK_EX | fcntl.LOCK_NB)
except BlockingIOError: print("locked"))"),
              ElementsAre("b'cdefg' True", "locked"));
}

TEST_F(CopiedProgram, KeepsItsChildrenPipesAndSharedMemory) {
  EXPECT_THAT(
      output_of_copy(R"(
shared = mmap.mmap(-1, 4096); shared[:2] = b"ab"
os.system("echo started | cat")
r, w = os.pipe(); os.write(w, b"c")
if os.fork() == 0:
  os.close(w); shared[2:4] = open(r, "rb").read(); os._exit(7))",
                     "os.write(w, b'd'); os.close(w); print(os.wait()[1] >> 8, shared[:4])"),
      ElementsAre("started", "7 b'abcd'"));
}

TEST_F(CopiedProgram, KeepsItsSignalHandlersTimersAndPendingSignals) {
  EXPECT_THAT(output_of_copy(R"(
for one in signal.SIGUSR1, signal.SIGALRM: signal.signal(one, lambda n, _: print(n))
signal.setitimer(signal.ITIMER_REAL, 0.5, 3); time.sleep(1)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1]); os.kill(os.getpid(), signal.SIGUSR1))",
                             "signal.pthread_sigmask(signal.SIG_SETMASK, [])"),
              ElementsAre("14", "14", "10"));
}

TEST_F(CopiedProgram, KeepsItsConnectionsAndTheirUnreadBytes) {
  EXPECT_THAT(output_of_copy(R"(
s = connect(); s.send(b"one\n")
events = select.epoll(); events.register(s, select.EPOLLIN | select.EPOLLET)
events.poll(1); s.recv(1))",
                             "print(events.poll(0), s.recv(2))"),
              ElementsAre("[] b'ne'"));
}

TEST_F(CopiedProgram, SharesNoRandomStateWithAReplicaOrARestart) {
  const Replicas replicas =
      python_replicas("early = os.urandom(8).hex()",
                      "print(early, random.random(), os.urandom(8).hex(), sep='\\n')");
  replicas.run(StartMode::may_copy);
  ReplicaRun copied = replicas.compare(crash_of_ann(5s));
  EXPECT_EQ(copied.copies, 2u);
  std::set<std::string> values(copied.output["ann"].begin(), copied.output["ann"].end());
  values.insert(copied.output["bob"].begin(), copied.output["bob"].end());
  EXPECT_EQ(values.size(), 9u);
}

TEST_F(CopiedProgram, ContinuesFromItsFirstConnectionIfTheServerAnswersDifferently) {
  Replicas replicas = python_replicas("word = connect().recv(3)", "print(word)");
  const auto answer_with = [&replicas](const std::string& word) {
    replicas.server = {"/usr/bin/python3", "-c",
                       "import socket\ns = socket.create_server(('', 7000))\n"
                       "while True: s.accept()[0].send(b'" +
                           word + "')"};
  };
  answer_with("one");
  replicas.run(StartMode::may_copy);
  answer_with("two");
  ReplicaRun copied = replicas.compare();
  EXPECT_THAT(copied.output["ann"], ElementsAre("b'two'"));
  EXPECT_EQ(copied.copies, 2u);
  EXPECT_EQ(copied.attempts, 2);
}

TEST_F(CopiedProgram, CanCrashWhileItIsReplayed) {
  const Replicas replicas = python_replicas("open('/tmp/starts', 'a').write('x'); time.sleep(2)",
                                            "print(open('/tmp/starts').read())");
  replicas.run(StartMode::may_copy);
  ReplicaRun copied = replicas.compare(crash_of_ann(1s));
  EXPECT_THAT(copied.output["ann"], ElementsAre("xx"));
  EXPECT_EQ(copied.copies, 1u);
}

TEST_F(CopiedProgram, DoesNotSkipEffectsOnTheSharedDirectory) {
  EXPECT_THAT(output_of_copy("open('/dev/shm/shared/starts', 'a').write('x')",
                             "print(open('/dev/shm/shared/starts').read())"),
              ElementsAre("xx"));
}

TEST_F(CopiedProgram, KeepsWhatItHasWrittenThroughAMapping) {
  EXPECT_THAT(output_of_copy("f = open('/tmp/mapped', 'wb+'); f.truncate(2)\n"
                             "mmap.mmap(f.fileno(), 2)[:] = b'ab'",
                             "print(f.read())"),
              ElementsAre("b'ab'"));
}

TEST_F(CopiedProgram, IsNotUsedAfterAFileThatItHasReadChanges) {
  const std::string library = testing::TempDir() + "library";
  const Replicas replicas = python_replicas("word = open('" + library + "').read()", "print(word)");
  for (const char* word : {"first", "second"}) {
    std::ofstream(library) << word;
    EXPECT_THAT(replicas.run(StartMode::may_copy).output["ann"], ElementsAre(word));
  }
}

TEST_F(CopiedProgram, StartsAfreshAndSaysWhyAfterACallThatCannotBeRepeated) {
  const Replicas replicas =
      python_replicas("import ctypes; ctypes.CDLL(None).shmget(0, 4096, 0o1600)", "print('done')");
  EXPECT_EQ(replicas.record_and_compare().copies, 0u);
  EXPECT_THAT(Replicas::obstacle(), HasSubstr("System V"));
}

TEST_F(CopiedProgram, StartsAfreshIfItExceedsTheMemoryLimit) {
  ::setenv("LOCKSTEP_MAX_COPIES_MB", "20", 1);
  const ReplicaRun copied =
      python_replicas("big = b'x' * (30 << 20)", "print(len(big))").record_and_compare();
  ::unsetenv("LOCKSTEP_MAX_COPIES_MB");
  EXPECT_EQ(copied.copies, 0u);
  EXPECT_EQ(Replicas::obstacle(), copies_exceed_memory);
}

}  // namespace
}  // namespace lockstep::programs
