#include "programs/images/host_tool.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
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

/// Tools that are written in Go often log `level=fatal msg="text"`.
std::string last_message_in(std::string text) {
  text.erase(text.find_last_not_of(" \n") + 1);
  text.erase(0, text.rfind('\n') + 1);
  text.erase(text.begin(), std::ranges::find_if(text, [](char c) { return c > ' ' && c < 127; }));
  const std::size_t message = text.find(" msg=\"");
  if (message == std::string::npos || !text.ends_with('"')) return text;
  text = text.substr(message + 6, text.size() - message - 7);
  std::erase(text, '\\');
  return text;
}

}  // namespace

Result<std::string> run_host_tool(const std::vector<std::string>& words,
                                  std::uint64_t most_written) {
  const Descriptor output(::memfd_create("output", MFD_CLOEXEC));
  const Descriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  std::vector<std::string> owned = words;
  std::vector<char*> argv(owned.size() + 1);
  for (std::size_t i = 0; i < owned.size(); ++i) argv[i] = owned[i].data();
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&files, output.number(), 1);
  ::posix_spawn_file_actions_adddup2(&files, errors.number(), 2);
  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, argv[0], &files, nullptr, argv.data(), environ);
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return fail(ErrorCode::unsupported, words.front() + " is not installed");

  constexpr int poll_interval_ms = 20;
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  bool is_too_large = false;
  int status = 0;
  for (pollfd ended{process.number(), POLLIN, 0}; ::waitpid(pid, &status, WNOHANG) == 0;) {
    ::poll(&ended, 1, poll_interval_ms);
    is_too_large = is_too_large || bytes_written_by(pid) > most_written;
    if (is_too_large) ::kill(pid, SIGKILL);
  }
  if (is_too_large) return fail(ErrorCode::invalid);
  if (status != 0) return fail(ErrorCode::refused, last_message_in(text_in(errors)));
  return text_in(output);
}

}  // namespace lockstep::programs
