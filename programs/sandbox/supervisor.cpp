#include "programs/sandbox/supervisor.hpp"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "programs/kernel/thread.hpp"
#include "programs/sandbox/launch.hpp"
#include "programs/sandbox/seccomp_filter.hpp"

namespace lockstep::programs {
namespace {

struct Heard {
  SupervisorReply word;
  Descriptor descriptor;
};

/// The next word of the keeper or of its program.
Result<Heard> hear(int channel) {
  Heard heard;
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof(int))] = {};
  iovec data{&heard.word, sizeof heard.word};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space;
  message.msg_controllen = sizeof space;
  ssize_t got = 0;
  while ((got = ::recvmsg(channel, &message, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
  }
  if (got <= 0) return fail(ErrorCode::unsupported, "its keeper was killed");
  if (const cmsghdr* head = CMSG_FIRSTHDR(&message)) {
    int number = -1;
    std::memcpy(&number, CMSG_DATA(head), sizeof number);
    heard.descriptor = Descriptor(number);
  }
  return heard;
}

std::string words_of(const SupervisorReply& refused) {
  return std::string(refused.what) + ": " + std::strerror(refused.value);
}

/// As execvp looks for it, in the program's own PATH.
Result<std::string> find_program(const Program& program) {
  if (program.words.empty()) return fail(ErrorCode::invalid, "no program is named");
  const std::string& name = program.words.front();
  if (name.find('/') != std::string::npos) return name;
  std::string path = "/usr/local/bin:/usr/bin:/bin";
  for (const std::string& each : program.environment) {
    if (each.starts_with("PATH=")) path = each.substr(5);
  }
  for (std::size_t at = 0; at <= path.size();) {
    const std::size_t end = std::min(path.find(':', at), path.size());
    std::string place = path.substr(at, end - at) + "/" + name;
    if (::access(place.c_str(), X_OK) == 0) return place;
    at = end + 1;
  }
  return fail(ErrorCode::invalid, "there is no program " + name + " in " + path);
}

/// Lockstep has a descriptor for each socket of a program, and for each file with unsynced changes.
void raise_descriptor_limit() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
}

std::string own_folder() {
  char path[4096] = "/";
  return ::getcwd(path, sizeof path) ? path : "/";
}

}  // namespace

Result<std::string> serialize_exec_args(const Program& program) {
  const Result<std::string> path = find_program(program);
  if (!path) return fail(path.error());
  const ExecArgsHeader head{static_cast<std::uint32_t>(program.words.size()),
                            static_cast<std::uint32_t>(program.environment.size())};
  std::string text(reinterpret_cast<const char*>(&head), sizeof head);
  const auto add = [&text](const std::string& word) {
    text += word.c_str() + std::string(1, '\0');
  };
  add(*path);
  add(program.folder.empty() ? own_folder() : program.folder);
  for (const std::string& word : program.words) add(word);
  for (const std::string& word : program.environment) add(word);
  return text;
}

Result<std::unique_ptr<Supervisor>> Supervisor::boot(std::size_t disk, const std::string& shared) {
  raise_descriptor_limit();
  std::vector<sock_filter> filter = make_filter();
  const std::vector<Mounting> folders = plan_overlay_mounts(own_folder());
  int channel[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0) {
    return fail_of_system("a socket");
  }
  const Descriptor far_end(channel[1]);
  std::unique_ptr<Supervisor> supervisor(new Supervisor);
  supervisor->channel_ = Descriptor(channel[0]);
  Boot boot;
  boot.filter = {static_cast<unsigned short>(filter.size()), filter.data()};
  boot.channel = channel[1];
  boot.folders = folders;
  const std::string memory = "size=" + std::to_string(disk) + ",mode=1777";
  boot.memory = memory.c_str();
  boot.shared = shared.c_str();
  const std::string user = std::to_string(::getuid()) + " " + std::to_string(::getuid()) + " 1";
  const std::string group = std::to_string(::getgid()) + " " + std::to_string(::getgid()) + " 1";
  boot.group = group.c_str();
  // System V shared memory is its own, too: what a killed PostgreSQL leaves would change the next
  // run.
  constexpr unsigned long own = CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNS;
  for (const unsigned long flags : {own, own | CLONE_NEWUSER, 0ul}) {
    boot.numbers = flags != 0;
    boot.user = (flags & CLONE_NEWUSER) != 0 ? user.c_str() : nullptr;
    if (flags == 0) {
      supervisor->why_no_disk_ = "namespaces, for process numbers and a disk of its own";
      supervisor->lacks_ = supervisor->why_no_disk_;
    }
    int pidfd = -1;
    const long made =
        ::syscall(SYS_clone, flags | CLONE_PIDFD | SIGCHLD, nullptr, &pidfd, nullptr, nullptr);
    if (made == 0) keep(boot);
    if (made < 0) continue;
    supervisor->pid_ = static_cast<int>(made);
    supervisor->pidfd_ = Descriptor(pidfd);
    break;
  }
  if (!supervisor->pidfd_) return fail_of_system("a process");
  for (;;) {
    const Result<Heard> heard = hear(channel[0]);
    if (!heard) return fail(heard.error());
    if (heard->word.kind == SupervisorReply::ready) return supervisor;
    if (supervisor->lacks_.empty()) supervisor->lacks_ = words_of(heard->word);
    const bool is_of_disk =
        heard->word.kind == SupervisorReply::no_disk && supervisor->why_no_disk_.empty();
    if (is_of_disk) supervisor->why_no_disk_ = words_of(heard->word);
  }
}

Result<void> Supervisor::start(const std::string& exec_args) {
  int output[2];
  int errors[2];
  if (::pipe2(output, O_CLOEXEC) != 0) return fail_of_system("a pipe");
  ends_ = std::make_shared<Ends>();
  ends_->output = Descriptor(output[0]);
  const Descriptor far_output(output[1]);
  if (::pipe2(errors, O_CLOEXEC) != 0) return fail_of_system("a pipe");
  ends_->errors = Descriptor(errors[0]);
  const Descriptor far_errors(errors[1]);
  for (const int end : {output[0], errors[0]}) ::fcntl(end, F_SETFL, O_NONBLOCK);

  const Descriptor text(::memfd_create("program", MFD_CLOEXEC));
  (void)!::write(text.number(), exec_args.data(), exec_args.size());
  const int files[3] = {text.number(), output[1], errors[1]};
  const SupervisorCommand order{SupervisorCommand::start};
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof files)] = {};
  iovec data{const_cast<SupervisorCommand*>(&order), sizeof order};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space;
  message.msg_controllen = sizeof space;
  cmsghdr* const head = CMSG_FIRSTHDR(&message);
  head->cmsg_level = SOL_SOCKET;
  head->cmsg_type = SCM_RIGHTS;
  head->cmsg_len = CMSG_LEN(sizeof files);
  std::memcpy(CMSG_DATA(head), files, sizeof files);
  if (::sendmsg(channel_.number(), &message, MSG_NOSIGNAL) < 0) return fail_of_system("its keeper");
  runs_ = true;
  Result<Heard> heard = hear(channel_.number());
  if (!heard) return fail(heard.error());
  if (heard->word.kind != SupervisorReply::listener) {
    return fail(ErrorCode::unsupported, words_of(heard->word));
  }
  ends_->listener = std::move(heard->descriptor);
  return {};
}

void Supervisor::end_programs() {
  if (!std::exchange(runs_, false)) return;
  is_as_new_ = order(SupervisorCommand{SupervisorCommand::end, fork_server_ ? fork_server_pid : 0},
                     SupervisorReply::all_ended);
  ends_.reset();
}

bool Supervisor::order(const SupervisorCommand& what, int answer) const {
  (void)::send(channel_.number(), &what, sizeof what, MSG_NOSIGNAL);
  for (;;) {
    const Result<Heard> heard = hear(channel_.number());
    if (!heard) return false;
    if (heard->word.kind == answer) return heard->word.value != 0;
  }
}

void Supervisor::keep_start(seccomp_notif& call, Start start) {
  const int pid = static_cast<int>(call.pid);
  if (!lacks_.empty() || !start.is_repeatable || !is_copied_whole(pid)) return;
  std::vector<PrngStatePatch> drawn;
  for (const Drawn& each : start.drawn) {
    const std::optional<PrngStatePatch> known = PrngStatePatch::find(pid, each);
    if (!known) return;
    drawn.push_back(*known);
  }
  if (own_number_of(pid) != first_number) return;
  if (!order({SupervisorCommand::count, fork_server_pid}, SupervisorReply::counted)) return;
  fork_server_ = ForkServer::take(ends_->listener.number(), call);
  (void)order({SupervisorCommand::count, first_number + 1}, SupervisorReply::counted);
  if (!fork_server_) return;
  fork_server_->drawn = std::move(drawn);
  start_ = std::move(start);
  fork_server_ends_ = ends_;
}

bool Supervisor::restore() {
  if (!fork_server_ || !is_as_new_ || has_traces_) return false;
  ends_ = fork_server_ends_;
  return order({SupervisorCommand::count, first_number}, SupervisorReply::counted);
}

void Supervisor::reboot() {
  if (restore()) return;
  has_traces_ = true;
  (void)order({SupervisorCommand::reboot, first_number}, SupervisorReply::counted);
}

bool Supervisor::start_copy(Random& random) {
  runs_ = true;
  char left[4096];
  for (const int pipe : {output(), errors()}) {
    while (::read(pipe, left, sizeof left) > 0) {
    }
  }
  return fork_server_->copy(random);
}

Supervisor::~Supervisor() {
  if (!pidfd_) return;
  fork_server_.reset();
  channel_.close();  // it ends when nobody is there to give orders
  siginfo_t ended{};
  while (::waitid(P_PIDFD, static_cast<id_t>(pidfd_.number()), &ended, WEXITED) != 0 &&
         errno == EINTR) {
  }
}

Ending Supervisor::ending() const {
  const Result<Heard> heard = hear(channel_.number());
  if (!heard || heard->word.kind != SupervisorReply::ended) return {0, SIGKILL};
  const int status = heard->word.value;
  if (WIFSIGNALED(status)) return {0, WTERMSIG(status)};
  return {WEXITSTATUS(status), 0};
}

}  // namespace lockstep::programs
