#pragma once
// Runs unmodified Linux programs as the processes of simulated nodes. Every wait of such a program
// is awaited on its node's Env. So pauses, crashes, clock jumps and network partitions affect it as
// they affect simulated clients. The rest of Lockstep needs only this header.
//
//     programs::Run run;  // It must outlive the World.
//     sim::World world(options);
//     run.on_line = [&](const programs::Line& line) { ... };
//     const sim::Node& redis = world.add("redis", serve_redis);
//     run.add_host({"redis", redis.id(), redis_codec});
//     world.add("client-1", [&](Env& env) -> Task<void> {
//       const auto ended = co_await programs::run_program(env, run, worker);
//       if (!ended) world.stop();  // run.undecided() has the reason.
//     });

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/call_failure.hpp"
#include "core/events.hpp"
#include "core/inspection.hpp"
#include "core/run_attempt.hpp"
#include "env/env.hpp"
#include "programs/container.hpp"
#include "programs/files/host_files.hpp"

namespace lockstep::programs {

/// A program to start. The files that it writes are visible only to its node and only in this run.
/// They survive a crash, and what was synced survives a power loss.
struct Program {
  std::vector<std::string> argv;         // The first word is a path, or a name to find in PATH.
  std::vector<std::string> environment;  // "NAME=value"; nothing else is inherited
  std::string working_directory;         // If empty, Lockstep's own is used.
  /// A directory of the host that the node sees as `data_dir`. Only its first program decides.
  std::string data{};
  bool is_unprivileged = false;  // Run it as `unprivileged_id` if Lockstep runs as root.
  /// If it is set, all paths are in the container. A node gets a new disk when this changes.
  std::optional<Container> container{};
  bool has_linux_aio = true;         // Without it, io_setup fails with ENOSYS.
  bool may_be_copied = false;        // see StartMode
  bool has_fixed_directory = false;  // run_program sets it (sandbox/fixed_directory.hpp).
};

constexpr const char* data_dir = "/var/tmp/lockstep-data";
constexpr unsigned unprivileged_id = 65534;  // the user and group nobody

/// How a program ended: with an exit code, or by a signal.
struct ExitStatus {
  int status = 0;
  int signal = 0;  // 0 if it was not killed
  /// A call that Lockstep refused just before a failure, such as "bpf with EPERM"; else empty.
  std::string refused_call{};
  std::string describe() const;
};

/// A line that a program wrote to its standard output or error, without the newline.
struct Line {
  Env& env;  // the node that runs the program
  bool is_error = false;
  std::string text;
  int pid = 0;  // the writer's PID in the node; 0 if it is unknown
};

/// Translates between the bytes of a real program and the typed messages of a simulated peer.
class Codec {
 public:
  virtual ~Codec() = default;
  /// Removes one message from the front of `bytes`. The frame is empty if none is complete yet.
  virtual Frame take(std::string& bytes) = 0;
  virtual std::string bytes_of(const Frame& frame) = 0;
  /// Identifies the thread that wrote the bytes of the next `take`.
  virtual void set_sender(std::uint64_t /*thread*/) {}
  /// Whether the peer closes the connection after the last result of `bytes_of`.
  virtual bool is_over() const { return false; }
};

/// Sees the bytes at one end of a connection. It is destroyed with the socket.
class Tap {
 public:
  virtual ~Tap() = default;
  /// With Run::previews_calls, a thread is about to write these bytes. Returns true to make it
  /// yield first, so that a fault which is scheduled for now comes before the write.
  virtual bool before_send(std::string_view /*bytes*/) { return false; }
  /// While this is true, what the program writes stays in the socket.
  virtual bool delays_bytes() { return false; }
  /// Returns the text that the trace shows for these bytes. A fault may change them, unless the
  /// peer is simulated.
  virtual std::string sent(std::string& bytes, const ThreadId& thread) = 0;
  /// The bytes are in the socket's buffer. None mean that the peer will send no more.
  virtual void received(std::string_view bytes) = 0;
  /// A thread takes bytes from that buffer.
  virtual void read_by(const ThreadId& thread) = 0;
};

struct ConnectionEnd {
  NodeId peer{};
  Ports ports{};  // as the client sees them
  bool is_server = false;
  bool is_unix = false;  // a unix socket within one node, which has no ports
};

/// Connections to this port of localhost reach `node`, unless a local program listens on it.
struct Forward {
  std::uint16_t port = 0;
  NodeId node{};
  /// So do connections to a unix socket with one of these file names, unless it exists.
  std::vector<std::string> sockets{};
};

/// A node that programs can reach, by its name or by the IP address that it is given.
struct Host {
  std::string name;
  NodeId node{};
  /// Creates a codec for each connection to a simulated server. Empty if the node runs a program.
  std::function<std::unique_ptr<Codec>(Env& client)> codec{};
};

/// Resource limits that protect the host. A program that exceeds one makes the run UNKNOWN, except
/// that a full disk only fails the write.
struct Limits {
  std::size_t processes = 256;     // per node, at the same time
  std::size_t calls = 10'000'000;  // intercepted syscalls per node
  std::size_t output = 64 << 20;   // bytes written to standard output and error
  std::size_t disk = 1 << 30;      // bytes in a node's private directories, which are in memory
  int spinning_seconds = 20;       // CPU time without a syscall
};

/// A directory that all nodes of a run share, as with NFS. It survives their crashes.
constexpr const char* shared_dir = "/dev/shm/shared";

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
class PathResolver;

/// Whether a program may be copied from an earlier run (copies/start.hpp). That is faster,
/// but it hides whatever differs between two starts.
enum class StartMode : std::uint8_t { may_copy, fresh };

/// The state that all real programs of one World share.
class Run {
 public:
  Run();
  ~Run();
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  Limits limits;
  RunAttempt* attempt = nullptr;               // Without it, the run cannot start over.
  StartMode start_mode = StartMode::may_copy;  // Set it before the first program starts.
  /// Called for each line before its writer continues, so a fault that is scheduled for the current
  /// time occurs at exactly that point. It must not be changed once the World runs.
  std::function<void(const Line&)> on_line;
  /// Called when a process other than a node's first one has ended.
  std::function<void(Env& env, int pid)> on_child_ended;
  /// Called when the first process has ended outside a container, with the PIDs of the others. If
  /// it returns true, the program lasts until those have ended too.
  std::function<bool(Env& env, const std::vector<int>& orphans)> keeps_orphans;
  /// Called after each call on the shared directory, and before the program's next one. Set it
  /// before the first program starts.
  std::function<void(Env& env, Event call)> on_shared_file_call;
  /// Called before each such call, which has no result yet. The program then yields.
  std::function<void(Env& env, const Event& call)> before_shared_file_call;
  bool previews_calls = false;    // see Tap::before_send
  bool may_dump_threads = false;  // once, when the stack of a JVM or a Go program is read
  /// Called before a sync of a node's own file. The program then yields.
  std::function<void(Env& env)> before_sync;
  /// Called for each step of a SQLite transaction (core/sqlite_event.hpp).
  std::function<void(Env& env, Event step)> on_sqlite_call;
  /// Called before such a step. If it returns a function, the thread yields, and then waits while
  /// that function returns true.
  std::function<std::function<bool()>(Env& env, const Event& step)> before_sqlite_call;
  /// Called when a fault makes a write or a sync fail.
  std::function<void()> on_disk_error = [] {};
  /// Whether the node's threads may now be stalled after a read (kernel/scheduler.hpp).
  std::function<bool(const Env& env)> preempts;
  /// `on_line` may set this. The line's writer then waits while it returns true.
  std::function<bool()> holds_back_writer;
  /// Called while a thread is in a call that sends bytes or uses the shared directory.
  std::function<void(Env& env, const ThreadId& thread, const std::function<CallStack()>& stack)>
      before_request;
  /// See sim::KernelHooks::fail_next_call.
  std::function<void(Env& env, CallFailure failure, const std::function<void()>& done)>
      on_call_failure;
  /// Called for each segment or datagram that a program sends.
  std::function<void(NodeId from, NodeId to)> on_message;
  /// Called for each datagram, besides `on_message`.
  std::function<void(NodeId from, NodeId to)> on_datagram;

  /// Called when a program connects, and when a connection to a program arrives. It may return
  /// null.
  std::function<std::unique_ptr<Tap>(Env& env, const ConnectionEnd& end)> tap;
  /// Whether a unix socket within a node gets taps, by its first bytes.
  std::function<bool(const Env& env, std::string_view bytes, bool is_from_server)> is_local_store;
  /// A server's private key in PEM format, with which taps see through TLS. Empty if it is unknown.
  std::function<std::string(NodeId server)> tls_key_of;
  std::vector<Forward> forwards;
  /// Connections from these nodes also reach a program that listens only on localhost, as those of
  /// a reverse proxy on its machine do.
  std::vector<NodeId> proxies;

  /// Called with a description of each syscall that Lockstep answers. If LOCKSTEP_SYSCALL_LOG names
  /// a directory, it writes a file there for each run, to compare when runs of one seed differ.
  std::function<void(Env& env, const std::string& call)> on_call;

  /// The host is visible to programs that start or resolve a name after this call.
  void add_host(Host host) { hosts_.push_back(std::move(host)); }
  const std::vector<Host>& hosts() const { return hosts_; }

  /// Why the run is inconclusive: a program did something unsupported, or exceeded a limit. The
  /// text names the node, the program and the call. Empty if nothing of the kind happened.
  const std::string& undecided() const { return undecided_; }
  /// Whether that is because a thread computed for too long without a syscall.
  bool has_spinning_thread() const { return has_spinning_thread_; }
  void give_up(std::string why, bool is_spinning = false) {
    if (!undecided_.empty()) return;
    undecided_ = std::move(why);
    has_spinning_thread_ = is_spinning;
  }

  /// If there is a load, the start of the programs lasts until it begins.
  bool awaits_load = false;
  void on_load_begins();

  /// All zeros if no program runs on the node.
  Activity activity_of(NodeId node) const;

  /// A path under which Lockstep can read the node's `data_dir`; empty if it has no private disk.
  std::string data_of(NodeId node) const;
  /// The files as the node sees them; null if no program has run on it. Do not keep the pointer.
  PathResolver* files_of(NodeId node) const;

  /// The node's processes and files, without its name.
  FrozenNode state_of(NodeId node) const;
  /// The stacks of the node's threads. A JVM or a Go program is made to print them instead.
  std::vector<CallStack> stacks_of(NodeId node);
  /// Stops the node's processes in a way that lets a debugger attach. They cannot run again.
  void stop_for_debugger(NodeId node);

  /// The host's files that the programs have used.
  HostFiles& host_files() { return host_files_; }
  const HostFiles& host_files() const { return host_files_; }

  /// Only run_program needs this.
  Machines& machines();

 private:
  std::unique_ptr<Machines> machines_;
  std::vector<Host> hosts_;
  std::string undecided_;
  bool has_spinning_thread_ = false;
  HostFiles host_files_;
};

/// The main coroutine of a node that runs `program`. When the program ends, it kills all remaining
/// child processes and returns the exit status. It returns an error if the program cannot start or
/// the run becomes inconclusive. Destroying the coroutine, as a crash does, kills all the
/// processes.
Task<Result<ExitStatus>> run_program(Env& env, Run& run, Program program);

/// Lets simulated code talk to a real program on a connection. No bytes mean the end of the stream.
/// `text` is for the trace.
Frame frame_of_bytes(std::string bytes, std::string text);
/// Null if the frame is not from a real program.
const std::string* bytes_in(const Frame& frame);

/// How to grant the permissions that real programs need. Without capabilities, Docker's default
/// profile refuses pidfd_getfd, namespaces and personality, and its AppArmor profile refuses mount:
/// profiles/seccomp/default.json and profiles/apparmor/template.go of github.com/moby/moby. Ubuntu
/// gives user namespaces no capabilities:
/// https://ubuntu.com/blog/ubuntu-23-10-restricted-unprivileged-user-namespaces
constexpr const char* container_permission_help =
    "run `lockstep doctor` for the settings in Docker, on Ubuntu or in a chroot";

/// Checks that real programs can run here. An error names the missing permission, or says that the
/// CPU architecture is not supported.
Result<void> check_host_support();
/// An optional feature that this host refuses, and its purpose; empty if there is none. Without it,
/// runs of one seed may differ. For example: "personality, for the same addresses in each run:
/// Operation not permitted".
std::string missing_host_feature();

}  // namespace lockstep::programs
