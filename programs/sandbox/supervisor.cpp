#include "programs/sandbox/supervisor.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "programs/arch/arch.hpp"
#include "programs/sandbox/fixed_directory.hpp"
#include "programs/sandbox/launch.hpp"
#include "programs/sandbox/open_files.hpp"
#include "programs/sandbox/seccomp_filter.hpp"

// It is null unless ThreadSanitizer is linked, where it ignores the thread's reads too.
// NOLINTNEXTLINE(readability-identifier-naming): the sanitizer defines it
extern "C" [[gnu::weak]] void AnnotateIgnoreWritesBegin(const char* file, int line);

namespace lockstep::programs {
namespace {

struct Received {
  SupervisorReply reply;
  Descriptor descriptor;
};

/// Receives the next message from the supervisor or from a process that it has just forked.
Result<Received> receive_reply(int channel) {
  Received received;
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof(int))] = {};
  iovec data{&received.reply, sizeof received.reply};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space;
  message.msg_controllen = sizeof space;
  ssize_t got = 0;
  while ((got = ::recvmsg(channel, &message, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
  }
  if (got <= 0) return fail(ErrorCode::unsupported, "its supervisor process was killed");
  if (const cmsghdr* head = CMSG_FIRSTHDR(&message)) {
    int number = -1;
    std::memcpy(&number, CMSG_DATA(head), sizeof number);
    received.descriptor = Descriptor(number);
  }
  return received;
}

std::string describe_refusal(const SupervisorReply& refused) {
  return std::string(refused.what) + ": " + std::strerror(refused.value);
}

/// Searches the program's own PATH, as execvp does.
Result<std::string> find_program(const Program& program) {
  if (program.argv.empty()) return fail(ErrorCode::invalid, "the command is empty");
  const std::string& name = program.argv.front();
  if (name.find('/') != std::string::npos || program.container) return name;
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
  return fail(ErrorCode::invalid, name + " was not found in " + path);
}

}  // namespace

std::string working_directory_of(const Program& program) {
  if (!program.working_directory.empty()) return program.working_directory;
  char path[4096] = "/";
  return ::getcwd(path, sizeof path) ? path : "/";
}

Result<std::string> serialize_exec_args(const Program& program) {
  const Result<std::string> path = find_program(program);
  if (!path) return fail(path.error());
  const bool changes_user = program.is_unprivileged && !program.container && ::getuid() == 0;
  const ExecArgsHeader head{static_cast<std::uint32_t>(program.argv.size()),
                            static_cast<std::uint32_t>(program.environment.size()),
                            changes_user ? unprivileged_id : 0};
  std::string text(reinterpret_cast<const char*>(&head), sizeof head);
  const auto add = [&text](const std::string& word) {
    text += word.c_str() + std::string(1, '\0');
  };
  add(*path);
  add(program.has_fixed_directory ? fixed_directory : working_directory_of(program));
  for (const std::string& word : program.argv) add(word);
  for (const std::string& word : program.environment) add(word);
  return text;
}

namespace {

/// ThreadSanitizer does not notice a raw clone. In the child, it would report races with the
/// parent's threads, and wait forever for a lock that one of them held.
void run_supervisor_unwatched(const SupervisorConfig& config) {
  if (AnnotateIgnoreWritesBegin != nullptr) AnnotateIgnoreWritesBegin(__FILE__, __LINE__);
  run_supervisor(config);
}

std::vector<MountStep> mounts_for(const Program& first) {
  if (first.container) return plan_container_mounts(first);
  const std::string directory = working_directory_of(first);
  std::vector<MountStep> mounts = plan_overlay_mounts(directory, first.data);
  if (first.has_fixed_directory)
    mounts.push_back(plan_second_path(std::filesystem::absolute(directory), fixed_directory));
  return mounts;
}

/// The supervisor sends one byte when it has closed the inherited descriptors, unless it dies.
void wait_until_descriptors_are_closed(int channel, int pidfd) {
  pollfd either[2] = {{channel, POLLIN, 0}, {pidfd, POLLIN, 0}};
  while (::poll(either, 2, -1) < 0 && errno == EINTR) {
  }
  char byte = 0;
  (void)::recv(channel, &byte, 1, MSG_DONTWAIT);
}

}  // namespace

Result<std::unique_ptr<Supervisor>> Supervisor::boot(std::size_t disk, const std::string& shared,
                                                     const Program& first) {
  if (const auto supported = arch::check_support(); !supported) return fail(supported.error());
  if (const Result<void> room = check_open_files(); !room) return fail(room.error());
  const bool is_container = first.container.has_value();
  std::vector<sock_filter> filter = make_seccomp_filter(is_container, false);
  std::vector<sock_filter> recording = make_seccomp_filter(is_container, true);
  const std::vector<MountStep> mounts = mounts_for(first);
  int channel[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0) {
    return fail_with_errno("cannot create a socket");
  }
  const Descriptor far_end(channel[1]);
  std::unique_ptr<Supervisor> supervisor(new Supervisor);
  supervisor->channel_ = Descriptor(channel[0]);
  SupervisorConfig config;
  config.filter = {static_cast<unsigned short>(filter.size()), filter.data()};
  config.filter_for_recording = {static_cast<unsigned short>(recording.size()), recording.data()};
  config.channel = channel[1];
  config.mounts = mounts;
  const std::string tmpfs_options = "size=" + std::to_string(disk) + ",mode=1777";
  config.tmpfs_options = tmpfs_options.c_str();
  config.shared = shared.c_str();
  config.is_container = is_container;
  config.program_is_init = first.container && !first.container->has_init;
  // In a container, every user is root in reality, and syscalls/users.cpp simulates the others.
  const auto mapping = [is_container](unsigned id) {
    return std::to_string(is_container ? 0 : id) + " " + std::to_string(id) + " 1";
  };
  const std::string user = mapping(::getuid());
  const std::string group = mapping(::getgid());
  config.group = group.c_str();
  // A private IPC namespace keeps the System V shared memory of a killed PostgreSQL, for example,
  // from changing the next run.
  constexpr unsigned long own = CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNS;
  for (const unsigned long flags : {own, own | CLONE_NEWUSER, 0ul}) {
    config.has_pid_namespace = flags != 0;
    config.user = (flags & CLONE_NEWUSER) != 0 ? user.c_str() : nullptr;
    if (flags == 0) {
      supervisor->why_no_disk_ = "namespaces, for private PIDs and a private disk";
      supervisor->missing_feature_ = supervisor->why_no_disk_;
    }
    int pidfd = -1;
    const InheritanceGuard guard;
    const long made =
        ::syscall(SYS_clone, flags | CLONE_PIDFD | SIGCHLD, nullptr, &pidfd, nullptr, nullptr);
    if (made == 0) run_supervisor_unwatched(config);
    if (made < 0) continue;
    wait_until_descriptors_are_closed(channel[0], pidfd);
    supervisor->pid_ = static_cast<int>(made);
    supervisor->pidfd_ = Descriptor(pidfd);
    break;
  }
  if (!supervisor->pidfd_) return fail_with_errno("cannot create a process");
  for (;;) {
    const Result<Received> received = receive_reply(channel[0]);
    if (!received) return fail(received.error());
    if (received->reply.kind == SupervisorReply::ready) {
      if (!is_container || supervisor->why_no_disk_.empty()) return supervisor;
      return fail(ErrorCode::unsupported,
                  "its image cannot be mounted: " + supervisor->why_no_disk_);
    }
    if (supervisor->missing_feature_.empty())
      supervisor->missing_feature_ = describe_refusal(received->reply);
    const bool is_about_disk =
        received->reply.kind == SupervisorReply::no_disk && supervisor->why_no_disk_.empty();
    if (is_about_disk) supervisor->why_no_disk_ = describe_refusal(received->reply);
  }
}

Result<void> Supervisor::start(const std::string& exec_args, bool reports_all_calls) {
  int output[2];
  int errors[2];
  if (::pipe2(output, O_CLOEXEC) != 0) return fail_with_errno("cannot create a pipe");
  channels_ = std::make_unique<Channels>();
  channels_->output = Descriptor(output[0]);
  const Descriptor far_output(output[1]);
  if (::pipe2(errors, O_CLOEXEC) != 0) return fail_with_errno("cannot create a pipe");
  channels_->errors = Descriptor(errors[0]);
  const Descriptor far_errors(errors[1]);
  for (const int end : {output[0], errors[0]}) ::fcntl(end, F_SETFL, O_NONBLOCK);

  const Descriptor text(::memfd_create("program", MFD_CLOEXEC));
  (void)!::write(text.number(), exec_args.data(), exec_args.size());
  const int files[3] = {text.number(), output[1], errors[1]};
  const SupervisorCommand command{reports_all_calls ? SupervisorCommand::start_recorded
                                                    : SupervisorCommand::start};
  alignas(cmsghdr) char space[CMSG_SPACE(sizeof files)] = {};
  iovec data{const_cast<SupervisorCommand*>(&command), sizeof command};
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
  if (::sendmsg(channel_.number(), &message, MSG_NOSIGNAL) < 0)
    return fail_with_errno("cannot reach its supervisor process");
  is_running_ = true;
  Result<Received> received = receive_reply(channel_.number());
  if (!received) return fail(received.error());
  if (received->reply.kind != SupervisorReply::listener) {
    return fail(ErrorCode::unsupported, describe_refusal(received->reply));
  }
  channels_->listener = std::move(received->descriptor);
  return {};
}

void Supervisor::end_programs() {
  if (!std::exchange(is_running_, false)) return;
  send_command({SupervisorCommand::end}, SupervisorReply::all_ended);
  channels_.reset();
}

void Supervisor::send_command(const SupervisorCommand& what, int reply_kind) const {
  (void)::send(channel_.number(), &what, sizeof what, MSG_NOSIGNAL);
  for (;;) {
    const Result<Received> received = receive_reply(channel_.number());
    if (!received || received->reply.kind == reply_kind) return;
  }
}

void Supervisor::reboot() {
  send_command({SupervisorCommand::reboot}, SupervisorReply::rebooted);
}

Supervisor::~Supervisor() {
  if (!pidfd_) return;
  channel_.close();  // The supervisor exits when its channel closes.
  siginfo_t ended{};
  while (::waitid(P_PIDFD, static_cast<id_t>(pidfd_.number()), &ended, WEXITED) != 0 &&
         errno == EINTR) {
  }
}

ExitStatus Supervisor::exit_status() const {
  const Result<Received> received = receive_reply(channel_.number());
  if (!received || received->reply.kind != SupervisorReply::ended) return {0, SIGKILL};
  const int status = received->reply.value;
  if (WIFSIGNALED(status)) return {0, WTERMSIG(status)};
  return {WEXITSTATUS(status), 0};
}

}  // namespace lockstep::programs
