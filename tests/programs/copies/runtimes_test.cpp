// Each program starts threads and a child, and opens a connection. After the moment of its copy, it
// collects garbage, and its threads print random numbers and the time.
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "tests/programs/copies/replicas.hpp"
#include "tests/support/sample.hpp"

namespace lockstep::programs {
namespace {

class CopiedRuntime : public CopiedProgram {
 protected:
  /// `build` and `command` are shell commands, which run beside the source.
  static void check(const std::string& file, const std::string& source, const std::string& build,
                    const std::string& command) {
    const std::string tool = build.substr(0, build.find(' '));
    if (!std::filesystem::exists("/usr/bin/" + tool)) GTEST_SKIP() << "needs Debian's " << tool;
    const std::string directory = testing::TempDir() + "copied-" + tool;
    std::filesystem::create_directories(directory);
    std::ofstream(directory + "/" + file) << source;
    const std::string enter = "cd '" + directory + "' && ";
    ASSERT_EQ(std::system((enter + "env -u GOROOT /usr/bin/" + build).c_str()), 0);
    const std::uint64_t seeds = tests::sample_of(1, 20);
    for (Replicas replicas{{"sh", "-c", enter + command}}; replicas.seed <= seeds;
         ++replicas.seed) {
      ReplicaRun copied = replicas.record_and_compare();
      EXPECT_EQ(copied.copies, 2u) << Replicas::obstacle();
      EXPECT_THAT(copied.output["ann"], testing::Contains(testing::StartsWith("drew")).Times(3));
      EXPECT_NE(copied.output["ann"], copied.output["bob"]);
    }
  }
};

TEST_F(CopiedRuntime, PythonHasTheDigestOfAFreshStart) {
  check("subject.py", R"(
import gc, os, random, socket, subprocess, threading, time
def work():
  time.sleep(4); gc.collect()
  line = f"drew {random.random()} {time.time_ns()}\n".encode()
  connection.send(line); child.stdin.write(line)
child = subprocess.Popen("cat", stdin=subprocess.PIPE, bufsize=0)
for _ in range(3): threading.Thread(target=work).start()
time.sleep(0.1)
connection = socket.create_connection(("echo", 7000))
time.sleep(5))",
        "python3 -V", "python3 subject.py");
}

TEST_F(CopiedRuntime, NodeJsHasTheDigestOfAFreshStart) {
  check("subject.js", R"(
const child = require("child_process").spawn("cat", {stdio: ["pipe", 1, 2]});
setTimeout(() => {
  const connection = require("net").connect(7000, "echo");
  require("crypto").pbkdf2("", "", 10, 8, "sha256", () => {});
  for (let i = 0; i < 3; ++i) setTimeout(() => require("crypto").randomBytes(4, (_, bytes) => {
    gc();
    const line = `drew ${Math.random()} ${bytes.toString("hex")} ${process.hrtime.bigint()}\n`;
    connection.write(line); child.stdin.write(line);
  }), 4000);
}, 100);)",
        "node -v", "node --expose-gc subject.js");
}

TEST_F(CopiedRuntime, RubyHasTheDigestOfAFreshStart) {
  check("subject.rb", R"(
require "socket"
child = IO.popen("cat", "w")
sleep 0.1
connection = TCPSocket.new("echo", 7000)
3.times do
  Thread.new do
    sleep 4; GC.start
    line = "drew #{rand} #{Time.now.to_f}\n"
    connection.write(line); child.write(line)
  end
end
sleep 5)",
        "ruby -v", "ruby subject.rb");
}

TEST_F(CopiedRuntime, GoHasTheDigestOfAFreshStart) {
  check("subject.go", R"(package main
import ("crypto/rand"; "fmt"; "io"; "net"; "os"; "os/exec"; "runtime"; "time")
func main() {
  child := exec.Command("cat"); child.Stdout = os.Stdout
  pipe, _ := child.StdinPipe(); child.Start()
  time.Sleep(100 * time.Millisecond)
  connection, _ := net.Dial("tcp", "echo:7000")
  for i := 0; i < 3; i++ {
    go func() {
      var drawn [8]byte
      time.Sleep(4 * time.Second); runtime.GC(); rand.Read(drawn[:4])
      fmt.Fprintln(io.MultiWriter(connection, pipe), "drew", drawn[:8], time.Now().UnixNano())
    }()
  }
  time.Sleep(5 * time.Second)
})",
        "go build subject.go", "./subject");
}

TEST_F(CopiedRuntime, SLOW_TheJvmHasTheDigestOfAFreshStart) {
  check("Subject.java", R"(
public class Subject {
  public static void main(String[] arguments) throws Exception {
    var child = new ProcessBuilder("cat").redirectOutput(ProcessBuilder.Redirect.INHERIT).start();
    Thread.sleep(100);
    var connection = new java.net.Socket("echo", 7000);
    var pool = java.util.concurrent.Executors.newFixedThreadPool(3);
    for (int i = 0; i < 3; ++i) pool.submit(() -> {
      Thread.sleep(4000); System.gc();
      var line = ("drew " + java.util.UUID.randomUUID() + System.nanoTime() + "\n").getBytes();
      connection.getOutputStream().write(line);
      child.getOutputStream().write(line); child.getOutputStream().flush();
      return null;
    });
  }
})",
        "javac Subject.java", "java Subject");
}

}  // namespace
}  // namespace lockstep::programs
