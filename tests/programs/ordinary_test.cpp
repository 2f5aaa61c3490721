// Common operations of programs behave as documented, in simulated time.
#include <gmock/gmock.h>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using Lines = std::vector<std::string>;

struct Feature {
  std::string name;
  std::string python;
  Lines prints;
};

// NOLINTNEXTLINE(readability-function-size): a table
const std::vector<Feature>& features() {
  static const std::vector<Feature> all = {
      {"Threads",
       R"(
lock = threading.Lock()
def work(name):
    with lock:
        time.sleep(1)
        print(name, now())
threads = [threading.Thread(target=work, args=[n]) for n in "abc"]
for t in threads: t.start()
for t in threads: t.join()
print("all", now()))",
       {"a 1", "b 2", "c 3", "all 3"}},
      {"Subprocesses",
       R"(
much = b"x" * 1_000_000
print(subprocess.run(["cat"], input=much, capture_output=True).stdout == much)
slow = subprocess.Popen(["sleep", "100"])
try: slow.wait(2)
except subprocess.TimeoutExpired: print("waited", now())
slow.kill()
print(slow.wait(), now()))",
       {"True", "waited 2", "-9 2"}},
      {"Signals",
       R"(
signal.signal(signal.SIGALRM, lambda *_: print("rings", now()))
signal.alarm(3)
time.sleep(5)
signal.setitimer(signal.ITIMER_REAL, 1, 1)
signal.pause()
signal.pause()
print(round(signal.getitimer(signal.ITIMER_REAL)[0])))",
       {"rings 3", "rings 6", "rings 7", "1"}},
      {"AwaitedSignals",
       R"(
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
threading.Timer(2, lambda: os.kill(os.getpid(), signal.SIGUSR1)).start()
print(signal.sigwait([signal.SIGUSR1]).name, now())
print(signal.sigtimedwait([signal.SIGUSR1], 3), now()))",
       {"SIGUSR1 2", "None 5"}},
      {"Interfaces",
       R"(
import struct
print(socket.if_nameindex())
kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
def dump(what): kernel.send(struct.pack("IHHIIi", 20, what, 0x301, 7, 0, 0))
dump(22)  # RTM_GETADDR
size = kernel.recv_into(bytearray(1), 1, socket.MSG_PEEK | socket.MSG_TRUNC)
lo, eth0, done = (kernel.recv(999) for _ in range(3))
own = socket.inet_aton(socket.gethostbyname(socket.gethostname()))
print(size == len(lo), socket.inet_ntoa(lo[28:32]), eth0[28:32] == own)
dump(26)  # RTM_GETROUTE
print(os.strerror(-struct.unpack_from("i", kernel.recv(999), 16)[0])))",
       {"[(1, 'lo'), (2, 'eth0')]", "True 127.0.0.1 True", "Operation not supported"}},
      {"Waiting",
       R"(
a, b = socket.socketpair()
print(select.select([a], [], [], 1.5), now())
poll = select.epoll()
poll.register(a, select.EPOLLIN)
threading.Timer(2, lambda: b.send(b"!")).start()
print(len(poll.poll(10)), a.recv(9), now())
a.settimeout(1)
try: a.recv(9)
except TimeoutError: print("nothing", now()))",
       {"([], [], []) 1", "1 b'!' 3", "nothing 4"}},
      {"Datagrams",
       R"(
for family, host in (socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1"):
    a, b = (socket.socket(family, socket.SOCK_DGRAM) for _ in "ab")
    a.bind((host, 0))
    b.sendto(b"ping", a.getsockname())
    text, sender = a.recvfrom(100)
    print(text, sender[0], sender[1] == b.getsockname()[1]))",
       {"b'ping' 127.0.0.1 True", "b'ping' ::1 True"}},
      {"StreamsOfIPv6",
       R"(
door = socket.create_server(("::1", 7000), family=socket.AF_INET6)
client = socket.create_connection(("localhost", 7000))
server, peer = door.accept()
client.sendall(b"hello")
client.shutdown(socket.SHUT_WR)
print(server.recv(100), server.recv(100), peer[0]))",
       {"b'hello' b'' ::1"}},
      {"Resets",
       R"(
door = socket.create_server(("127.0.0.1", 7000))
client = socket.create_connection(("localhost", 7000))
server, _ = door.accept()
client.sendall(b"unread")
time.sleep(1)
server.close()
time.sleep(1)
try: client.recv(100)
except ConnectionResetError: print("reset")
door.close()
try: socket.create_connection(("localhost", 7000))
except ConnectionRefusedError: print("refused"))",
       {"reset", "refused"}},
      {"NumbersOfDescriptors",
       R"(
first = socket.socket()
number = first.fileno()
first.close()
print(socket.socket().fileno() == number, number < 10))",
       {"True True"}},
      {"LocksOnFiles",
       R"(
import fcntl
for lock in fcntl.flock, fcntl.lockf:
    with open("a-lock", "w") as file:
        lock(file, fcntl.LOCK_EX)
        if os.fork() == 0:
            with open("a-lock", "w") as other:
                lock(other, fcntl.LOCK_EX)
                print("child has it", now(), flush=True)
                os._exit(0)
        time.sleep(2)
        print("gives it back", now(), flush=True)
        lock(file, fcntl.LOCK_UN)
    os.wait())",
       {"gives it back 2", "child has it 2", "gives it back 4", "child has it 4"}},
      {"ExecFromAThread",
       R"(
threading.Thread(target=lambda: os.execv("/bin/echo", ["echo", "another program"])).start()
time.sleep(5))",
       {"another program"}},
      {"TheMachine",
       R"(
print(socket.gethostname(), os.getpid(), os.cpu_count(), socket.gethostbyname("python"))
print(open("/etc/hostname").read().strip(), socket.gethostbyname("localhost"))
try: socket.gethostbyname("elsewhere.example")
except socket.gaierror as e: print(e.strerror))",
       {"python 2 1 10.0.0.1", "python 127.0.0.1", "Name or service not known"}},
  };
  return all;
}

class Ordinary : public testing::TestWithParam<Feature> {};

TEST_P(Ordinary, FeatureWorks) {
  LOCKSTEP_NEEDS_PYTHON();
  EXPECT_EQ(run_python(GetParam().python), GetParam().prints);
}

INSTANTIATE_TEST_SUITE_P(Each, Ordinary, testing::ValuesIn(features()),
                         [](const auto& each) { return each.param.name; });

TEST(Randomness, DependsOnlyOnTheSeed) {
  LOCKSTEP_NEEDS_PYTHON();
  const std::string draws = R"(
import random, uuid
print(os.urandom(8).hex(), random.random(), uuid.uuid4(), uuid.uuid1(), hash("text"), id(object()))
print(open("/dev/urandom", "rb").read(8).hex(), open("/proc/sys/kernel/random/uuid").read()))";
  const Lines first = run_python(draws, 7);
  EXPECT_THAT(first, testing::SizeIs(testing::Ge(2u)));
  EXPECT_EQ(run_python(draws, 7), first);
  EXPECT_NE(run_python(draws, 8), first);
}

}  // namespace
}  // namespace lockstep::programs
