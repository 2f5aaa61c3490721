#include "programs/kernel/output.hpp"

#include <sys/stat.h>
#include <unistd.h>

namespace lockstep::programs {
namespace {

constexpr std::size_t longest_line = 1 << 20;  // A longer line is reported in parts.

struct stat status_of_pipe(int file) {
  struct stat status{};
  ::fstat(file, &status);
  return status;
}

}  // namespace

Output::Output(Env& env, Run& run, const Supervisor& supervisor, RefusalLog& refusals)
    : env_(env),
      run_(run),
      refusals_(refusals),
      pipes_{supervisor.output(), supervisor.errors()},
      device_(status_of_pipe(pipes_[0]).st_dev),
      inodes_{status_of_pipe(pipes_[0]).st_ino, status_of_pipe(pipes_[1]).st_ino} {}

Output::Stream Output::stream_of(const Location& file) const {
  // Standard output and error are anonymous pipes. A FIFO's inode belongs to another file system.
  if (!file.is(S_IFIFO) || file.id().device != device_) return none;
  const std::uint64_t inode = file.id().inode;
  if (inode == inodes_[standard]) return standard;
  return inode == inodes_[error] ? error : none;
}

std::size_t Output::take(Stream stream, std::string_view text, int pid) {
  const std::size_t end = text.find('\n');
  const std::size_t size = end == std::string_view::npos ? text.size() : end + 1;
  total_ += size;
  std::string& line = lines_[stream];
  line += text.substr(0, end);
  if (end != std::string_view::npos || line.size() > longest_line) report_line(stream, pid);
  return size;
}

void Output::report_line(Stream stream, int pid) {
  const Line line{env_, stream == error, std::exchange(lines_[stream], {}), pid};
  refusals_.on_line(line.text, env_.steady_now());
  if (run_.on_line) run_.on_line(line);
}

void Output::drain() {
  for (const Stream stream : {standard, error}) {
    char bytes[4096];
    for (ssize_t got = 0; (got = ::read(pipes_[stream], bytes, sizeof bytes)) > 0;) {
      std::string_view text(bytes, static_cast<std::size_t>(got));
      while (!text.empty()) text.remove_prefix(take(stream, text));
    }
  }
}

void Output::finish() {
  drain();
  for (const Stream stream : {standard, error}) {
    if (!lines_[stream].empty()) report_line(stream);
  }
}

}  // namespace lockstep::programs
