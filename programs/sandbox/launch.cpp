#include "programs/sandbox/launch.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <string_view>

#include "programs/descriptor.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/confinement.hpp"

namespace lockstep::programs {
namespace {

void send_to_lockstep(int channel, const SupervisorReply& reply, int descriptor = -1) {
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof(int))] = {};
  iovec data{const_cast<SupervisorReply*>(&reply), sizeof reply};
  mmsghdr one{};
  msghdr& message = one.msg_hdr;
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  if (descriptor >= 0) {
    message.msg_control = space;
    message.msg_controllen = sizeof space;
    cmsghdr* const head = CMSG_FIRSTHDR(&message);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    head->cmsg_len = CMSG_LEN(sizeof(int));
    std::memcpy(CMSG_DATA(head), &descriptor, sizeof descriptor);
  }
  (void)::sendmmsg(channel, &one, 1, MSG_NOSIGNAL | launch_message_flag);
}

void report_failure(int channel, const char* what,
                    SupervisorReply::Kind kind = SupervisorReply::refused) {
  SupervisorReply reply{kind, errno, {}};
  std::strncpy(reply.what, what, sizeof reply.what - 1);
  send_to_lockstep(channel, reply);
}

[[noreturn]] void exit_with_failure(int channel, const char* what) {
  report_failure(channel, what);
  ::_exit(127);
}

// Code that runs in a program's process, before its execve.

void reset_signals() {
  for (int each = 1; each < NSIG; ++each) ::signal(each, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

/// Fills `list` with pointers to `count` consecutive C strings. Returns the address after them.
char* split_strings(char* text, char** list, std::uint32_t count) {
  for (std::uint32_t each = 0; each < count; ++each) {
    list[each] = text;
    text += std::strlen(text) + 1;
  }
  return text;
}

/// Searches PATH as execvp does. Only a process in the container can do that. Returns null, with
/// errno set, if there is no such program.
const char* find_in_path(const char* name, char** environment, std::span<char> found) {
  if (std::strchr(name, '/') != nullptr) return ::access(name, X_OK) == 0 ? name : nullptr;
  const std::string_view file = name;
  std::string_view path;
  for (; *environment != nullptr; ++environment) {
    if (std::string_view(*environment).starts_with("PATH=")) path = *environment + 5;
  }
  while (!path.empty()) {
    const std::string_view directory = path.substr(0, path.find(':'));
    path.remove_prefix(std::min(directory.size() + 1, path.size()));
    if (directory.size() + file.size() + 2 > found.size()) continue;
    char* const slash = std::ranges::copy(directory, found.data()).out;
    *slash = '/';
    *std::ranges::copy(file, slash + 1).out = '\0';
    struct stat status{};
    if (::stat(found.data(), &status) == 0 && S_ISREG(status.st_mode)) return found.data();
  }
  errno = ENOENT;
  return nullptr;
}

/// The C library's wrappers would wait for Lockstep's other threads, which were not forked.
bool become_user(std::uint32_t id) {
  return ::syscall(SYS_setgroups, 0, nullptr) == 0 && ::syscall(SYS_setresgid, id, id, id) == 0 &&
         ::syscall(SYS_setresuid, id, id, id) == 0;
}

[[noreturn]] void exec_program(const SupervisorConfig& config, const sock_fprog& filter,
                               int exec_args, int output, int errors) {
  reset_signals();
  struct stat status{};
  ::fstat(exec_args, &status);
  const auto size = static_cast<std::size_t>(status.st_size);
  char* text =
      static_cast<char*>(::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE, exec_args, 0));
  ExecArgsHeader head;
  std::memcpy(&head, text, sizeof head);
  char** const argv = static_cast<char**>(
      ::mmap(nullptr, (head.argument_count + head.variable_count + 2) * sizeof(char*),
             PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  char** const environment = argv + head.argument_count + 1;
  char* const path = text + sizeof head;
  char* const directory = path + std::strlen(path) + 1;
  text = split_strings(directory + std::strlen(directory) + 1, argv, head.argument_count);
  split_strings(text, environment, head.variable_count);

  if (::chdir(directory) != 0) exit_with_failure(config.channel, directory);
  std::array<char, PATH_MAX> found{};
  const char* const program = config.is_container ? find_in_path(path, environment, found) : path;
  if (program == nullptr) exit_with_failure(config.channel, "it is not in the image");
  const int null_device = ::open("/dev/null", O_RDONLY);
  ::dup2(null_device, 0);
  ::dup2(output, 1);
  ::dup2(errors, 2);
  const int channel = 3;
  if (config.channel != channel) ::dup2(config.channel, channel);
  ::close_range(4, ~0u, 0);           // The program must not inherit the supervisor's descriptors.
  const rlimit files{1024, 524'288};  // systemd's default for services
  ::setrlimit(RLIMIT_NOFILE, &files);
  const rlimit cores{0, 0};
  ::setrlimit(RLIMIT_CORE, &cores);
  if (!drop_capabilities()) exit_with_failure(channel, "capset, to drop capabilities");
  if (head.user != 0 && !become_user(head.user)) exit_with_failure(channel, "setresuid");
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) exit_with_failure(channel, "no_new_privs");
  const long listener =
      ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &filter);
  if (listener < 0) exit_with_failure(channel, "seccomp user notification");
  send_to_lockstep(channel, SupervisorReply{SupervisorReply::listener, 0, {}},
                   static_cast<int>(listener));
  ::close_range(3, ~0u, 0);
  ::execve(program, argv, environment);
  ::_exit(126);
}

// Code that runs in the supervisor.

void write_proc_file(const char* path, const char* text) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  (void)!::write(file, text, std::strlen(text));
  ::close(file);
}

bool attach_shared_directory(const Descriptor& tree) {
  ::mkdir(shared_dir, 0777);
  return attach_mount(tree, shared_dir);
}

bool mount_proc() {
  return ::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0;
}

/// Mounts the node's private file system. Returns null, or the step that failed with errno set.
const char* mount_private_disk(const SupervisorConfig& config, Descriptor& last_pid) {
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    return "mount, for a private disk";
  }
  // Clone the shared directory before it becomes read-only and an overlay covers it.
  const Descriptor shared = clone_mount(config.shared);
  const Descriptor for_mounts = config.is_container ? clone_mount(config.shared) : Descriptor();
  if (!protect_the_machine()) return "mount_setattr, for a private disk";
  // Linux refuses a new /proc if a container masks parts of the old one.
  if (mount_proc()) {
    last_pid = Descriptor(::open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC));
  }
  if (!protect_kernel_settings()) return "mount, to protect /proc/sys";
  if (::mount("tmpfs", staging_dir, "tmpfs", MS_NOSUID | MS_NODEV, config.tmpfs_options) != 0) {
    return "tmpfs, for a private disk";
  }
  if (config.is_container && !attach_shared_directory(for_mounts))
    return "mount, for shared volumes";
  for (const MountStep& step : config.mounts) {
    if (!execute_mount_step(step)) return step.source.c_str();
  }
  (void)::mount("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, config.tmpfs_options);
  return attach_shared_directory(shared) ? nullptr : "mount, for the shared directory";
}

/// Kills all children of the supervisor.
void kill_children() {
  char list[4096] = {};
  const int file = ::open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC);
  const ssize_t size = ::read(file, list, sizeof list - 1);
  ::close(file);
  int number = 0;
  for (ssize_t each = 0; each < size; ++each) {
    if (list[each] == ' ' && number != 0) ::kill(number, SIGKILL);
    number = list[each] == ' ' ? 0 : number * 10 + (list[each] - '0');
  }
}

/// Orphans become the supervisor's children, so this repeats until no child is left.
void end_programs(bool has_pid_namespace) {
  for (;;) {
    if (has_pid_namespace) {
      ::kill(-1, SIGKILL);
    } else {
      kill_children();
    }
    if (::waitpid(-1, nullptr, 0) < 0 && errno == ECHILD) return;
  }
}

/// Acts like fork. If the host refuses a further PID namespace, the supervisor stays PID 1.
long fork_program(const SupervisorConfig& config) {
  const auto fork_with = [](long flags) {
    return ::syscall(SYS_clone, flags | SIGCHLD, nullptr, nullptr, nullptr, nullptr);
  };
  const long child = config.program_is_init ? fork_with(CLONE_NEWPID) : -1;
  if (child != 0) return child > 0 ? child : fork_with(0);
  ::setsid();
  if (mount_proc() && !protect_kernel_settings())
    exit_with_failure(config.channel, "mount, to protect /proc/sys");
  return 0;
}

/// Executes one command from Lockstep. Returns false if Lockstep has closed the channel.
bool execute_command(const SupervisorConfig& config, const Descriptor& last_pid, pid_t& program) {
  constexpr int most = 3;
  alignas(cmsghdr) char space[CMSG_SPACE(most * sizeof(int))] = {};
  SupervisorCommand command;
  iovec data{&command, sizeof command};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space;
  message.msg_controllen = sizeof space;
  if (::recvmsg(config.channel, &message, MSG_CMSG_CLOEXEC) <= 0) return false;
  if (command.kind == SupervisorCommand::end) {
    end_programs(config.has_pid_namespace);
    program = 0;
    send_to_lockstep(config.channel, SupervisorReply{SupervisorReply::all_ended, 0, {}});
    return true;
  }
  if (command.kind == SupervisorCommand::reboot) {
    if (config.has_pid_namespace) ::unshare(CLONE_NEWIPC);
    (void)!::pwrite(last_pid.number(), "1", 1, 0);
    send_to_lockstep(config.channel, SupervisorReply{SupervisorReply::rebooted, 0, {}});
    return true;
  }
  const sock_fprog& filter =
      command.kind == SupervisorCommand::start ? config.filter : config.filter_for_recording;
  int files[most] = {-1, -1, -1};
  const cmsghdr* const head = CMSG_FIRSTHDR(&message);
  if (head) std::memcpy(files, CMSG_DATA(head), sizeof files);
  const long child = fork_program(config);
  if (child == 0) exec_program(config, filter, files[0], files[1], files[2]);
  if (child < 0) report_failure(config.channel, "clone, to start a process");
  program = static_cast<pid_t>(child);
  for (const int file : files) ::close(file);
  return true;
}

}  // namespace

void run_supervisor(SupervisorConfig config) {
  InheritanceGuard::forget_in_child();
  ::setsid();  // Only Lockstep must receive a terminal's Ctrl-C.
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  if (config.has_pid_namespace)
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // This ends the whole namespace.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const int channel = config.channel;
  if (channel > 3) ::close_range(3, static_cast<unsigned>(channel) - 1, 0);
  ::close_range(static_cast<unsigned>(channel) + 1, ~0u, 0);
  (void)::send(channel, "!", 1, MSG_NOSIGNAL);  // Lockstep's InheritanceGuard may end now.
  const int null_device = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int standard = 0; standard < 3; ++standard) ::dup2(null_device, standard);
  if (config.user) {
    write_proc_file("/proc/self/setgroups", "deny");
    write_proc_file("/proc/self/uid_map", config.user);
    write_proc_file("/proc/self/gid_map", config.group);
  }
  ::prctl(PR_SET_NAME, "init");
  // A network namespace hides the host's abstract unix sockets. If it is refused, only the checks
  // in syscalls/unix_sockets.cpp do.
  if (config.has_pid_namespace) ::unshare(CLONE_NEWNET);
  Descriptor last_pid;
  const char* const refused =
      config.has_pid_namespace ? mount_private_disk(config, last_pid) : nullptr;
  if (refused) report_failure(channel, refused, SupervisorReply::no_disk);
  // All programs inherit the personality.
  if (::personality(ADDR_NO_RANDOMIZE) < 0) {
    report_failure(channel, "personality, to disable address randomization");
  }
  send_to_lockstep(channel, SupervisorReply{SupervisorReply::ready, 0, {}});
  pid_t program = 0;
  pollfd either[2] = {{channel, POLLIN, 0}, {::signalfd(-1, &all, SFD_NONBLOCK), POLLIN, 0}};
  for (;;) {
    ::poll(either, 2, -1);
    signalfd_siginfo signals[8];
    (void)!::read(either[1].fd, signals, sizeof signals);
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == program)
        send_to_lockstep(channel, SupervisorReply{SupervisorReply::ended, status, {}});
    }
    if (either[0].revents != 0 && !execute_command(config, last_pid, program)) break;
  }
  end_programs(config.has_pid_namespace);
  ::_exit(0);
}

}  // namespace lockstep::programs
