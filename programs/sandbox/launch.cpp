#include "programs/sandbox/launch.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/msg.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstring>

#include "programs/descriptor.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/confinement.hpp"

namespace lockstep::programs {
namespace {

void tell(int channel, const SupervisorReply& word, int descriptor = -1) {
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof(int))] = {};
  iovec data{const_cast<SupervisorReply*>(&word), sizeof word};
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

void complain(int channel, const char* what,
              SupervisorReply::Kind kind = SupervisorReply::refused) {
  SupervisorReply word{kind, errno, {}};
  std::strncpy(word.what, what, sizeof word.what - 1);
  tell(channel, word);
}

[[noreturn]] void refuse(int channel, const char* what) {
  complain(channel, what);
  ::_exit(127);
}

// A program

void forget_signals() {
  for (int each = 1; each < NSIG; ++each) ::signal(each, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

/// Fills a list for execve from strings that follow each other, and returns what comes after them.
char* spread(char* text, char** list, std::uint32_t count) {
  for (std::uint32_t each = 0; each < count; ++each) {
    list[each] = text;
    text += std::strlen(text) + 1;
  }
  return text;
}

[[noreturn]] void become(const Boot& boot, int exec_args, int output, int errors) {
  forget_signals();
  struct stat status{};
  ::fstat(exec_args, &status);
  const auto size = static_cast<std::size_t>(status.st_size);
  char* text =
      static_cast<char*>(::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE, exec_args, 0));
  ExecArgsHeader head;
  std::memcpy(&head, text, sizeof head);
  char** const words =
      static_cast<char**>(::mmap(nullptr, (head.words + head.environment + 2) * sizeof(char*),
                                 PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  char** const environment = words + head.words + 1;
  char* const path = text + sizeof head;
  char* const folder = path + std::strlen(path) + 1;
  text = spread(folder + std::strlen(folder) + 1, words, head.words);
  spread(text, environment, head.environment);

  if (::chdir(folder) != 0) refuse(boot.channel, folder);
  const int nothing = ::open("/dev/null", O_RDONLY);
  ::dup2(nothing, 0);
  ::dup2(output, 1);
  ::dup2(errors, 2);
  const int channel = 3;
  if (boot.channel != channel) ::dup2(boot.channel, channel);
  ::close_range(4, ~0u, 0);           // what we have open is not for the program
  const rlimit files{1024, 524'288};  // as systemd starts services
  ::setrlimit(RLIMIT_NOFILE, &files);
  const rlimit cores{0, 0};
  ::setrlimit(RLIMIT_CORE, &cores);
  if (!drop_capabilities()) refuse(channel, "capset, to drop capabilities");
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) refuse(channel, "no_new_privs");
  const long listener = ::syscall(
      SYS_seccomp, SECCOMP_SET_MODE_FILTER,
      SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &boot.filter);
  if (listener < 0) refuse(channel, "seccomp user notification");
  tell(channel, SupervisorReply{SupervisorReply::listener, 0, {}}, static_cast<int>(listener));
  ::close_range(3, ~0u, 0);
  ::execve(path, words, environment);
  ::_exit(126);
}

// The keeper

void put(const char* path, const char* text) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  (void)!::write(file, text, std::strlen(text));
  ::close(file);
}

/// Its own view of the machine's disk. Returns what was refused, with errno; null: nothing.
const char* mount_own(const Boot& boot, Descriptor& last_pid) {
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    return "mount, for a disk of its own";
  }
  // Before it is protected, and covered by an overlay.
  const Descriptor shared(::open_tree(AT_FDCWD, boot.shared, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC));
  if (!protect_the_machine()) return "mount_setattr, for a disk of its own";
  (void)::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  last_pid = Descriptor(::open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC));
  if (!protect_kernel_settings()) return "a mount, to protect /proc/sys";
  if (::mount("tmpfs", staging_dir, "tmpfs", MS_NOSUID | MS_NODEV, boot.memory) != 0) {
    return "tmpfs, for a disk of its own";
  }
  for (const Mounting& step : boot.folders) {
    if (!carry_out(step)) return step.real.c_str();
  }
  (void)::mount("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, boot.memory);
  ::mkdir(shared_folder, 0777);
  if (::move_mount(shared.number(), "", AT_FDCWD, shared_folder, MOVE_MOUNT_F_EMPTY_PATH) != 0) {
    return "a mount, for a folder that all nodes share";
  }
  return nullptr;
}

/// Kills the keeper's children but for one; false when there are none.
bool kill_children(pid_t spared) {
  char list[4096] = {};
  const int file = ::open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC);
  const ssize_t size = ::read(file, list, sizeof list - 1);
  ::close(file);
  int number = 0;
  bool any = false;
  for (ssize_t each = 0; each < size; ++each) {
    if (list[each] == ' ' && number != spared) {
      ::kill(number, SIGKILL);
      any = true;
    }
    number = list[each] == ' ' ? 0 : number * 10 + (list[each] - '0');
  }
  return any;
}

/// Orphans become the keeper's children, so there are more as long as there are any.
void end_programs(bool numbers, pid_t spared) {
  for (;;) {
    if (numbers && spared == 0) {
      ::kill(-1, SIGKILL);
    } else if (!kill_children(spared) && spared != 0) {
      return;
    }
    if (::waitpid(-1, nullptr, 0) < 0 && errno == ECHILD) return;
  }
}

/// What programs leave on a machine: its disk, and what System V has for processes.
struct Leftovers {
  std::uint64_t blocks[2] = {};  // free ones, of the folders' file system and of /dev/shm
  std::uint64_t files[2] = {};
  int shared[3] = {};

  bool operator==(const Leftovers&) const = default;
};

Leftovers look_around(const Boot& boot) {
  Leftovers now;
  const char* const own = boot.folders.empty() ? "/dev/shm" : boot.folders.back().real.c_str();
  const char* const places[2] = {own, "/dev/shm"};
  for (int each = 0; each < 2; ++each) {
    struct statfs status{};
    ::statfs(places[each], &status);
    now.blocks[each] = status.f_bfree;
    now.files[each] = status.f_ffree;
  }
  shm_info memory{};
  ::shmctl(0, SHM_INFO, reinterpret_cast<shmid_ds*>(&memory));
  seminfo semaphores{};
  ::semctl(0, 0, SEM_INFO, &semaphores);
  msginfo queues{};
  ::msgctl(0, MSG_INFO, reinterpret_cast<msqid_ds*>(&queues));
  now.shared[0] = memory.used_ids;
  now.shared[1] = semaphores.semusz;
  now.shared[2] = queues.msgpool;
  return now;
}

void count_from(int number, const Descriptor& last_pid) {
  char text[16];
  const char* const end = std::to_chars(text, text + sizeof text, number - 1).ptr;
  (void)!::pwrite(last_pid.number(), text, static_cast<std::size_t>(end - text), 0);
}

/// False when Lockstep has ended.
bool obey(const Boot& boot, const Leftovers& at_first, const Descriptor& last_pid, pid_t& program) {
  constexpr int most = 3;
  alignas(cmsghdr) char space[CMSG_SPACE(most * sizeof(int))] = {};
  SupervisorCommand order;
  iovec data{&order, sizeof order};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space;
  message.msg_controllen = sizeof space;
  if (::recvmsg(boot.channel, &message, MSG_CMSG_CLOEXEC) <= 0) return false;
  if (order.kind == SupervisorCommand::end) {
    end_programs(boot.numbers, order.value);
    program = 0;
    tell(boot.channel,
         SupervisorReply{SupervisorReply::all_ended, look_around(boot) == at_first, {}});
    return true;
  }
  if (order.kind == SupervisorCommand::reboot && boot.numbers) ::unshare(CLONE_NEWIPC);
  if (order.kind == SupervisorCommand::count || order.kind == SupervisorCommand::reboot) {
    count_from(order.value, last_pid);
    if (order.value == first_number) program = first_number;
    tell(boot.channel,
         SupervisorReply{SupervisorReply::counted, look_around(boot) == at_first, {}});
    return true;
  }
  int files[most] = {-1, -1, -1};
  const cmsghdr* const head = CMSG_FIRSTHDR(&message);
  if (head) std::memcpy(files, CMSG_DATA(head), sizeof files);
  const long made = ::syscall(SYS_clone, SIGCHLD, nullptr, nullptr, nullptr, nullptr);
  if (made == 0) become(boot, files[0], files[1], files[2]);
  if (made < 0) complain(boot.channel, "a process");
  program = static_cast<pid_t>(made);
  for (const int file : files) ::close(file);
  return true;
}

}  // namespace

void keep(Boot boot) {
  ::setsid();  // a terminal's Ctrl-C is for us to answer
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  if (boot.numbers) ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // its end is that of its namespace
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const int channel = boot.channel;
  if (channel > 3) ::close_range(3, static_cast<unsigned>(channel) - 1, 0);
  ::close_range(static_cast<unsigned>(channel) + 1, ~0u, 0);
  const int nothing = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int standard = 0; standard < 3; ++standard) ::dup2(nothing, standard);
  if (boot.user) {  // there it stays who it was
    put("/proc/self/setgroups", "deny");
    put("/proc/self/uid_map", boot.user);
    put("/proc/self/gid_map", boot.group);
  }
  ::prctl(PR_SET_NAME, "init");
  // A network namespace hides the host's abstract unix sockets. If it is refused, only the checks
  // in calls/unix_sockets.cpp do.
  if (boot.numbers) ::unshare(CLONE_NEWNET);
  Descriptor last_pid;
  const char* const refused = boot.numbers ? mount_own(boot, last_pid) : nullptr;
  if (refused) complain(channel, refused, SupervisorReply::no_disk);
  // Its programs inherit that.
  if (::personality(ADDR_NO_RANDOMIZE) < 0) {
    complain(channel, "personality, for the same addresses in each run");
  }
  tell(channel, SupervisorReply{SupervisorReply::ready, 0, {}});
  const Leftovers at_first = look_around(boot);
  pid_t program = 0;
  pollfd either[2] = {{channel, POLLIN, 0}, {::signalfd(-1, &all, SFD_NONBLOCK), POLLIN, 0}};
  for (;;) {
    ::poll(either, 2, -1);
    signalfd_siginfo signals[8];
    (void)!::read(either[1].fd, signals, sizeof signals);
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == program) tell(channel, SupervisorReply{SupervisorReply::ended, status, {}});
    }
    if (either[0].revents != 0 && !obey(boot, at_first, last_pid, program)) break;
  }
  end_programs(boot.numbers, 0);
  ::_exit(0);
}

}  // namespace lockstep::programs
