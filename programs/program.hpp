#pragma once
// Runs ordinary programs of this machine, unmodified, as the processes of simulated nodes. What
// such a program waits for is awaited on its node's Env: so a pause, a crash, a jump of the clock
// or a cut link strikes it as it strikes simulated clients. This header is all that the rest of
// Lockstep needs.
//
//     programs::Run run;  // before the World, which it outlives
//     sim::World world(options);
//     run.on_line = [&](const programs::Line& line) { ... };
//     const sim::Node& redis = world.add("redis", serve_redis);
//     run.add_host({"redis", redis.id(), redis_codec});
//     world.add("client-1", [&](Env& env) -> Task<void> {
//       const auto ended = co_await programs::run_program(env, run, worker);
//       if (!ended) world.stop();  // run.undecided() says why nothing can be said
//     });

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/env.hpp"
#include "programs/files/host_files.hpp"

namespace lockstep::programs {

/// What to start, and where. What it writes is seen by its own node alone, in this run alone: a
/// crash keeps it, and a loss of power what was synced.
struct Program {
  std::vector<std::string> words;        // the command: a path, or a name to be found in PATH
  std::vector<std::string> environment;  // "NAME=value"; it gets no other
  std::string folder;                    // its working directory; empty: ours
};

/// How it ended: by itself with a status, or by a signal.
struct Ending {
  int status = 0;
  int signal = 0;  // 0: none
  std::string describe() const;
};

/// A line that a program wrote to its standard output or error, without its end.
struct Line {
  Env& env;  // whose program it is
  bool is_error = false;
  std::string text;
  int pid = 0;  // of the writer, as the node sees it; 0 if it is unknown
};

/// Between the bytes of a real program and the typed messages of a simulated peer.
class Codec {
 public:
  virtual ~Codec() = default;
  /// Takes one whole message off the front of what the program has sent; none when it isn't whole.
  virtual Frame take(std::string& bytes) = 0;
  virtual std::string bytes_of(const Frame& frame) = 0;
  /// Identifies the thread that wrote the bytes of the next `take`.
  virtual void set_sender(std::uint64_t /*thread*/) {}
  /// Whether the peer closes the connection after those bytes.
  virtual bool is_over() const { return false; }
};

/// A node as programs know it: they find it under its name, and under an address that it is given.
struct Host {
  std::string name;
  NodeId node{};
  /// Of a simulated server: one for each connection to it. None: it runs a real program too.
  std::function<std::unique_ptr<Codec>(Env& client)> codec{};
};

/// What a program may use before the run is called undecided, so that none harms the machine.
struct Limits {
  std::size_t processes = 256;     // of one node, at the same time
  std::size_t calls = 10'000'000;  // that one node's programs make, of those that come to us
  std::size_t output = 64 << 20;   // bytes written to standard output and error
  std::size_t disk = 1 << 30;      // bytes in a node's own folders, which are in memory
  int spinning_seconds = 20;       // of processor time without a syscall
};

/// A folder that all nodes of a run have in common, as over NFS. It outlives their crashes.
constexpr const char* shared_folder = "/dev/shm/shared";

/// What a node's running program and its children are doing.
struct Activity {
  /// The real CPU time that they have used, less the simulated time that they were charged. It
  /// differs between runs of one seed.
  Duration cpu_time{};
  bool waits_for_file_lock = false;
  /// There are several threads, and each waits without a timeout for a mutex or the like.
  bool threads_wait_for_each_other = false;
  WorldTime last_shared_file_call{};
};

class Machines;

/// Whether a program may be forked from a process that an earlier run has started. That is faster,
/// but it hides whatever differs between two starts.
enum class StartMode : std::uint8_t { may_copy, fresh };

/// What the real programs of one World share.
class Run {
 public:
  Run();
  ~Run();
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  Limits limits;
  StartMode start_mode = StartMode::may_copy;  // Set it before the first program starts.
  /// Told of each line before the program that wrote it goes on: what is scheduled for now strikes
  /// it there. Not to be changed once the World runs.
  std::function<void(const Line&)> on_line;
  /// Called when a process other than a node's first one has ended.
  std::function<void(Env& env, int pid)> on_child_ended;

  /// How bytes that programs send each other are told in the World's trace. None: as they are.
  std::function<std::string(std::string_view)> words_for;

  /// Called with a description of each syscall that Lockstep answers. If LOCKSTEP_SYSCALL_LOG names
  /// a directory, it writes a file there for each run, to compare when runs of one seed differ.
  std::function<void(Env& env, const std::string& call)> on_call;

  /// Programs that start, or look up a name, from now on know it.
  void add_host(Host host) { hosts_.push_back(std::move(host)); }
  const std::vector<Host>& hosts() const { return hosts_; }

  /// Why nothing can be said about this run: a program did what isn't covered, or ran wild. Names
  /// the node, the program and the call. Empty: all that happened was understood.
  const std::string& undecided() const { return undecided_; }
  void give_up(std::string why) {
    if (undecided_.empty()) undecided_ = std::move(why);
  }

  /// All zeros if no program runs on the node.
  Activity activity_of(NodeId node) const;

  /// What the programs have used of the host.
  HostFiles& host_files() { return host_files_; }
  const HostFiles& host_files() const { return host_files_; }

  /// For run_program.
  Machines& machines();

 private:
  std::unique_ptr<Machines> machines_;
  std::vector<Host> hosts_;
  std::string undecided_;
  HostFiles host_files_;
};

/// The main coroutine of a node that runs `program`. Returns how it ended, after all that it
/// started was ended too; an error when it can't be started or the run became undecided. Destroying
/// it, as a crash does, kills them all.
Task<Result<Ending>> run_program(Env& env, Run& run, Program program);

/// How that is permitted where a container's own rules refuse it. Docker's default profile has no
/// pidfd_getfd, namespaces and personality without capabilities, and its AppArmor profile no mount:
/// profiles/seccomp/default.json and profiles/apparmor/template.go of github.com/moby/moby. Ubuntu
/// gives user namespaces no capabilities:
/// https://ubuntu.com/blog/ubuntu-23-10-restricted-unprivileged-user-namespaces
constexpr const char* in_containers =
    "in a container, by docker run --security-opt seccomp=unconfined --security-opt "
    "apparmor=unconfined; in a chroot, by mount --bind of its root onto itself; on Ubuntu, by "
    "sysctl kernel.apparmor_restrict_unprivileged_userns=0";

/// Whether this machine allows any of this: an error names the permission that is missing.
Result<void> check_host_support();
/// What programs can do without, though runs of one seed may then differ, and what it would be for:
/// "personality, for the same addresses in each run: Operation not permitted". Empty: nothing.
std::string missing_here();

}  // namespace lockstep::programs
