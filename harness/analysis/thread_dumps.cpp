#include "harness/analysis/thread_dumps.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "core/packages.hpp"

namespace lockstep {
namespace {

/// "org/redisson/" for the method "org.redisson.RedissonLock.lock".
std::string directory_of_method(const std::string& method) {
  std::string package = method.substr(0, method.rfind('.'));
  package.erase(package.rfind('.') + 1);
  std::ranges::replace(package, '.', '/');
  return package;
}

/// `text` is "a.B.c(B.java:12)". The JDK's frames have their module before the file, and so has no
/// class on the class path.
void add_jvm_frame(const std::string& text, const std::vector<std::string>& sources,
                   CallStack& stack) {
  std::istringstream parts(text);
  std::string method;
  SourceLine frame;
  if (!(std::getline(std::getline(parts, method, '('), frame.file, ':') >> frame.line)) return;
  const bool is_standard = frame.file.starts_with("java.") || frame.file.starts_with("jdk.");
  const std::string directory = directory_of_method(method);
  frame.file = directory + frame.file.substr(frame.file.rfind('/') + 1);
  frame.function = is_standard ? method : method.substr(method.rfind('.') + 1);
  const auto source = std::ranges::find_if(
      sources, [&](const std::string& one) { return one.ends_with("/" + frame.file); });
  const bool is_own = source != sources.end();
  if (is_own) frame.file = *source;
  // The domain stands for the library, because a dump does not name the archives.
  if (!is_own && !is_standard)
    frame.library = method.substr(0, method.find('.', method.find('.') + 1));
  add_outer_frame(std::move(frame), is_own, stack);
}

}  // namespace

/// A thread's heading has "nid=0x1f" or "nid=31".
std::vector<CallStack> threads_of_jvm(const std::string& log,
                                      const std::vector<std::string>& sources) {
  std::vector<CallStack> threads;
  std::istringstream lines(log);
  for (std::string line; std::getline(lines, line);) {
    if (const std::size_t id = line.find(" nid="); id != std::string::npos) {
      std::istringstream(line.substr(id + 5)) >> std::setbase(0) >> threads.emplace_back().thread;
    } else if (const std::size_t at = line.find("at ");
               at != std::string::npos && !threads.empty()) {
      add_jvm_frame(line.substr(at + 3), sources, threads.back());
    }
  }
  return threads;
}

/// After the heading "goroutine 1 [select]:", each frame has a line with the function and its
/// arguments, and an indented one with its place (src/runtime/traceback.go).
std::vector<CallStack> goroutines_in(const std::string& log) {
  std::vector<CallStack> goroutines;
  std::string call;
  std::istringstream lines(log);
  for (std::string time, line; std::getline(lines >> time, line);) {
    line.erase(0, line.find_first_not_of(" \t"));
    if (line.starts_with("goroutine ")) {
      const bool is_in_syscall = line.find("[syscall") != std::string::npos;
      goroutines.push_back({.thread = is_in_syscall ? goroutine_in_syscall : 0});
    }
    const std::size_t colon = line.rfind(".go:");
    if (colon == std::string::npos || goroutines.empty()) {
      call = line;
      continue;
    }
    if (call.starts_with("created by ")) continue;
    SourceLine frame{.file = line.substr(0, colon + 3),
                     .function = call.substr(0, call.rfind('('))};
    std::istringstream(line.substr(colon + 4)) >> frame.line;
    const bool is_own = !is_in_library(frame.file) && !frame.file.starts_with("/usr/");
    add_outer_frame(std::move(frame), is_own, goroutines.back());
  }
  return goroutines;
}

}  // namespace lockstep
