#include "harness/isolation/child_process.hpp"

#include <fmt/core.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <mutex>
#include <new>
#include <utility>

#include "core/sanitized.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/isolation/plugin_variables.hpp"

namespace lockstep {
namespace {

constexpr std::uint64_t most_output = std::uint64_t{64} << 20;  // bytes that the code may print

/// It is held from creating a child's socket until the parent has closed the child's end, which
/// another child could otherwise inherit and keep open.
///
/// The first call runs a short simulation to initialize the function-local statics. A child would
/// wait forever for a static that another thread was initializing at the time of the fork.
std::mutex& fork_mutex() {
  static std::mutex mutex;
  static const std::string warm_up = [] {
    ChildRequest request;
    request.scenario.duration = 1s;
    fill_defaults(request.scenario);
    const ChildReply reply{run(request.scenario)};
    unpack_request(packed(request));
    return packed(reply) + difference_between_runs(request.scenario, reply.outcome, default_events);
  }();
  return mutex;
}

std::uint64_t mapped_bytes() {
  std::uint64_t pages = 0;
  if (std::FILE* file = std::fopen("/proc/self/statm", "r")) {
    unsigned long long first = 0;
    if (std::fscanf(file, "%llu", &first) == 1) pages = first;
    std::fclose(file);
  }
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

/// It sets the hard limit too, so that the limit cannot be raised again.
void set_resource_limit(int resource, std::uint64_t value) {
  rlimit limits{};
  limits.rlim_cur = value;
  limits.rlim_max = value;
  setrlimit(static_cast<__rlimit_resource>(resource), &limits);
}

std::uint64_t seconds_of(const Bounds& bounds) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(bounds.processor).count();
  return static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 1));
}

void bind_child(const Bounds& bounds, int words) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  set_resource_limit(RLIMIT_CORE, 0);
  set_resource_limit(RLIMIT_CPU, seconds_of(bounds));
  set_resource_limit(RLIMIT_FSIZE, most_output);
  std::signal(SIGXFSZ, SIG_DFL);  // the command ignores it
  // What the code prints would come twice, and from many runs at once: only last words are kept.
  dup2(words, STDOUT_FILENO);
  dup2(words, STDERR_FILENO);
}

/// A packet begins with its length.
std::string with_length(const std::string& bytes) {
  const std::uint64_t length = bytes.size();
  return std::string(reinterpret_cast<const char*>(&length), sizeof(length)) + bytes;
}

void send_all(int socket, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
}

/// Returns nothing if the other end was closed, or with errno EAGAIN after the socket's timeout.
std::optional<std::string> receive_packet(int socket) {
  std::string bytes;
  std::array<char, 65536> buffer;
  std::uint64_t length = 0;
  while (bytes.size() < sizeof(length) || bytes.size() - sizeof(length) < length) {
    errno = 0;
    const ssize_t got = recv(socket, buffer.data(), buffer.size(), 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return std::nullopt;
    bytes.append(buffer.data(), static_cast<std::size_t>(got));
    if (bytes.size() >= sizeof(length)) std::memcpy(&length, bytes.data(), sizeof(length));
  }
  bytes.erase(0, sizeof(length));
  return bytes;
}

/// What the child says when its memory is used up: made while there still is some.
struct {
  int out = -1;
  std::string told;
  std::size_t enough = 0;  // bytes: with less than this to be had, the memory is used up
} last_will;

Outcome out_of_memory(const Bounds& bounds) {
  Outcome outcome;
  outcome.gave_up = fmt::format("gave up after {} MiB of memory", bounds.memory >> 20);
  return outcome;
}

void end_without_memory() {
  send_all(last_will.out, last_will.told);
  _exit(0);
}

/// Not every allocator throws: some abort, or give null to code that does not look.
void end_by(int signal) {
  const int how = PROT_READ | PROT_WRITE;
  const int what = MAP_PRIVATE | MAP_ANONYMOUS;
  if (mmap(nullptr, last_will.enough, how, what, -1, 0) == MAP_FAILED) end_without_memory();
  raise(signal);  // the handler was for once
}

[[maybe_unused]] void watch_memory(const Bounds& bounds, int out) {
  last_will = {out, with_length(packed(ChildReply{out_of_memory(bounds)})), bounds.memory / 8};
  std::set_new_handler(end_without_memory);
  struct sigaction action{};
  action.sa_handler = end_by;
  action.sa_flags = static_cast<int>(SA_RESETHAND) | SA_NODEFER;
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS}) sigaction(signal, &action, nullptr);
  set_resource_limit(RLIMIT_AS, mapped_bytes() + bounds.memory);
}

/// A static that is initialized at its first use changes the variables only once.
ChildReply reply_to(const ChildRequest& request, const Bounds& bounds, bool is_first) {
  RunOptions options = request.options;
  options.trace = false;
  options.event_limit = event_limit_of(bounds);
  const std::optional<std::string> before = variables_of_plugins();
  ChildReply reply{run(request.scenario, options)};
  Outcome& outcome = reply.outcome;
  if (outcome.failure == std::bad_alloc().what()) return {out_of_memory(bounds)};
  const std::optional<std::string> settled = variables_of_plugins();
  if (!is_first && settled == before) {
    reply.can_go_on = outcome.failure.empty();
  } else if (!options.reseed) {
    outcome.diverged = difference_between_runs(request.scenario, outcome, options.event_limit);
    reply.can_go_on = outcome.failure.empty() && outcome.diverged.empty() && settled &&
                      settled == variables_of_plugins();
  }
  return reply;
}

[[noreturn]] void be_the_child(const ChildRequest& first, const Bounds& bounds, int socket,
                               int words) {
  bind_child(bounds, words);
#if !LOCKSTEP_SANITIZED  // sanitizers map terabytes
  watch_memory(bounds, socket);
#endif
  send_all(socket, with_length(packed(reply_to(first, bounds, true))));
  while (const std::optional<std::string> bytes = receive_packet(socket))
    send_all(socket, with_length(packed(reply_to(unpack_request(*bytes).value(), bounds, false))));
  _exit(0);
}

/// The last line that the child printed, for a person: what an assertion had to say.
std::string last_words(int words) {
  std::string text(2048, '\0');
  const off_t length = lseek(words, 0, SEEK_END);
  const off_t from = std::max<off_t>(length - static_cast<off_t>(text.size()), 0);
  const ssize_t got = pread(words, text.data(), text.size(), from);
  text.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  while (!text.empty() && text.back() == '\n') text.pop_back();
  text.erase(0, text.rfind('\n') + 1);
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < ' ') c = ' ';
  }
  return text;
}

bool is_out_of_time(int signal) {
  return signal == SIGXCPU || signal == SIGKILL;
}

/// What became of a child that told nothing, or not all.
void explain_death(Outcome& outcome, int status, bool late, const Bounds& bounds, int words) {
  const bool signalled = WIFSIGNALED(status);
  if (late) {
    outcome.gave_up = fmt::format(
        "gave up after {} of wall-clock time: the code sleeps or waits outside the simulation",
        to_text(bounds.patience));
  } else if (signalled && is_out_of_time(WTERMSIG(status))) {
    outcome.gave_up = fmt::format(
        "gave up after {} s of CPU time: a function does not return, so simulated time cannot "
        "advance",
        seconds_of(bounds));
  } else if (signalled && WTERMSIG(status) == SIGXFSZ) {
    outcome.gave_up = fmt::format("gave up after {} MiB of printed text", most_output >> 20);
  } else if (signalled) {
    outcome.failure =
        fmt::format("the run's process was killed by a signal: {}", strsignal(WTERMSIG(status)));
  } else {
    outcome.failure = fmt::format("the run's process ended with exit({})", WEXITSTATUS(status));
  }
  const std::string words_said = last_words(words);
  if (!words_said.empty() && !outcome.failure.empty()) outcome.failure += ": " + words_said;
}

}  // namespace

ChildProcess::~ChildProcess() {
  if (id_ > 0) {
    kill(id_, SIGKILL);
    wait_for_end();
  }
  if (socket_ >= 0) close(socket_);
  if (output_ >= 0) close(output_);
}

void ChildProcess::start(const ChildRequest& first) {
  const std::lock_guard guard(fork_mutex());
  std::array<int, 2> ends{-1, -1};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  socket_ = ends[0];
  const std::int64_t micros = std::max<std::int64_t>(bounds_.patience / 1us, 1);
  const timeval patience{micros / 1'000'000, micros % 1'000'000};
  setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
  output_ = memfd_create("lockstep-last-words", MFD_CLOEXEC);
  id_ = fork();
  if (id_ == 0) be_the_child(first, bounds_, ends[1], output_);
  close(ends[1]);
}

int ChildProcess::wait_for_end() {
  int status = 0;
  while (waitpid(id_, &status, 0) < 0 && errno == EINTR) {
  }
  id_ = -1;
  return status;
}

Outcome ChildProcess::run(const ChildRequest& request) {
  if (std::exchange(can_go_on_, false)) {
    send_all(socket_, with_length(packed(request)));
  } else {
    start(request);
  }
  Outcome outcome;
  if (id_ < 0) {
    outcome.failure = "could not start a process for the run";
    return outcome;
  }
  const std::optional<std::string> bytes = receive_packet(socket_);
  const bool is_late = !bytes && errno == EAGAIN;
  if (std::optional<ChildReply> reply = bytes ? unpack_reply(*bytes) : std::nullopt) {
    can_go_on_ = reply->can_go_on;
    return std::move(reply->outcome);
  }
  if (is_late || bytes) kill(id_, SIGKILL);
  const int status = wait_for_end();
  explain_death(outcome, status, is_late, bounds_, output_);
  was_out_of_time_ = is_late || (WIFSIGNALED(status) && is_out_of_time(WTERMSIG(status)));
  return outcome;
}

}  // namespace lockstep
