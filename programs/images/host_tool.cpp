#include "programs/images/host_tool.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>

#include "programs/descriptor.hpp"

namespace lockstep::programs {
namespace {

std::uint64_t bytes_written_by(pid_t pid) {
  std::ifstream counters(fmt::format("/proc/{}/io", pid));
  std::uint64_t count = 0;
  for (std::string name; counters >> name >> count;) {
    if (name == "wchar:") return count;
  }
  return 0;
}

std::string text_in(const Descriptor& file) {
  std::ostringstream text;
  text << std::ifstream(fmt::format("/proc/self/fd/{}", file.number())).rdbuf();
  return text.str();
}

std::string unescaped_on_one_line(const std::string& text) {
  std::string line;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escaped = text[i] == '\\' && i + 1 < text.size();
    if (is_escaped) ++i;
    const bool is_space = is_escaped && (text[i] == 'n' || text[i] == 't' || text[i] == 'r');
    if (!is_space || !line.ends_with(' ')) line += is_space ? ' ' : text[i];
  }
  if (line.ends_with(' ')) line.pop_back();
  return line;
}

/// Tools that are written in Go often log `level=fatal msg="text"`.
std::string last_message_in(std::string text) {
  text.erase(text.find_last_not_of(" \n") + 1);
  text.erase(0, text.rfind('\n') + 1);
  text.erase(text.begin(), std::ranges::find_if(text, [](char c) { return c > ' ' && c < 127; }));
  const std::size_t message = text.find(" msg=\"");
  if (message == std::string::npos || !text.ends_with('"')) return text;
  return unescaped_on_one_line(text.substr(message + 6, text.size() - message - 7));
}

std::vector<std::string> environment_with(const std::string& assignment) {
  const std::string name = assignment.substr(0, assignment.find('=') + 1);
  std::vector<std::string> variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    if (name.empty() || !std::string_view(*variable).starts_with(name))
      variables.emplace_back(*variable);
  }
  if (!name.empty()) variables.push_back(assignment);
  return variables;
}

std::vector<char*> null_terminated_list(std::vector<std::string>& words) {
  std::vector<char*> list(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) list[i] = words[i].data();
  return list;
}

/// Returns -1 if the tool cannot be started. posix_spawn could not tie its life to Lockstep's.
pid_t start_tool(std::vector<std::string> words, std::vector<std::string> variables, int output,
                 int errors) {
  const std::vector<char*> argv = null_terminated_list(words);
  const std::vector<char*> envp = null_terminated_list(variables);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return -1;
  const Descriptor failure(ends[0]);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::dup2(output, 1);
    ::dup2(errors, 2);
    ::dup2(::open("/dev/null", O_RDONLY), 0);
    if (::getppid() == parent) ::execvpe(argv[0], argv.data(), envp.data());
    (void)!::write(ends[1], "!", 1);
    ::_exit(127);
  }
  ::close(ends[1]);
  char mark = 0;
  while (::read(failure.number(), &mark, 1) < 0 && errno == EINTR) {
  }
  if (mark == 0) return pid;
  ::waitpid(pid, nullptr, 0);
  return -1;
}

}  // namespace

Result<std::string> run_host_tool(const std::vector<std::string>& words, std::uint64_t most_written,
                                  const std::string& output_file, const std::string& assignment) {
  const Descriptor output(
      output_file.empty()
          ? ::memfd_create("output", MFD_CLOEXEC)
          : ::open(output_file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!output) return fail(ErrorCode::refused, std::strerror(errno));
  const Descriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  const pid_t pid =
      start_tool(words, environment_with(assignment), output.number(), errors.number());
  if (pid < 0) return fail(ErrorCode::unsupported, words.front() + " is not installed");

  constexpr int poll_interval_ms = 20;
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  bool is_too_large = false;
  int status = 0;
  for (pollfd ended{process.number(), POLLIN, 0}; ::waitpid(pid, &status, WNOHANG) == 0;) {
    ::poll(&ended, 1, poll_interval_ms);
    // Rootless Podman leaves the writing to a child process.
    const auto size = static_cast<std::uint64_t>(::lseek(output.number(), 0, SEEK_CUR));
    is_too_large = is_too_large || std::max(size, bytes_written_by(pid)) > most_written;
    if (is_too_large) ::kill(pid, SIGKILL);
  }
  if (is_too_large) return fail(ErrorCode::invalid);
  if (status != 0) return fail(ErrorCode::refused, last_message_in(text_in(errors)));
  return output_file.empty() ? text_in(output) : "";
}

}  // namespace lockstep::programs
