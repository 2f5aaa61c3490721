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

struct Goroutine {
  bool is_in_syscall = false;
  std::vector<SourceLine> frames{};
};

/// After the heading "goroutine 1 [select]:", each frame has a line with the function and its
/// arguments, and an indented one with its place (src/runtime/traceback.go).
std::vector<Goroutine> parse_goroutines(const std::string& log) {
  std::vector<Goroutine> goroutines;
  std::string call;
  std::istringstream lines(log);
  for (std::string time, line; std::getline(lines >> time, line);) {
    line.erase(0, line.find_first_not_of(" \t"));
    if (line.starts_with("goroutine "))
      goroutines.push_back({.is_in_syscall = line.find("[syscall") != std::string::npos});
    const std::size_t colon = line.rfind(".go:");
    if (colon == std::string::npos || goroutines.empty()) {
      call = line;
      continue;
    }
    if (call.starts_with("created by ")) continue;
    SourceLine& frame = goroutines.back().frames.emplace_back(
        SourceLine{.file = line.substr(0, colon + 3), .function = call.substr(0, call.rfind('('))});
    std::istringstream(line.substr(colon + 4)) >> frame.line;
  }
  return goroutines;
}

/// Empty if no goroutine is in that function.
std::string file_of(std::string_view function, const std::vector<Goroutine>& goroutines) {
  for (const Goroutine& goroutine : goroutines) {
    const auto frame = std::ranges::find(goroutine.frames, function, &SourceLine::function);
    if (frame != goroutine.frames.end()) return frame->file;
  }
  return "";
}

/// The path up to the version of a downloaded module; empty for any other file.
std::string versioned_module_of(const std::string& file) {
  const std::size_t version = file.find("@v");
  return version == std::string::npos ? "" : file.substr(0, file.find('/', version));
}

/// A program's own code is the module of its `main`. After `go install`, that module is a download
/// like the others. With -trimpath, a path begins with its module or its standard package.
class GoSources {
 public:
  explicit GoSources(const std::vector<Goroutine>& goroutines)
      : main_(file_of("main.main", goroutines)), runtime_(file_of("runtime.main", goroutines)) {}

  void add(SourceLine frame, CallStack& stack) const {
    const bool is_own = is_own_file(frame.file);
    const std::string module = versioned_module_of(frame.file);
    if (!is_own && !module.starts_with('/')) frame.library = module.substr(0, module.find('@'));
    add_outer_frame(std::move(frame), is_own, stack);
  }

 private:
  bool is_own_file(const std::string& file) const {
    const std::string module = versioned_module_of(file);
    if (module != versioned_module_of(main_)) return false;
    if (!module.empty()) return true;
    if (!main_.empty() && !main_.starts_with('/'))
      return file.starts_with(main_.substr(0, main_.find('/') + 1));
    const std::string standard = runtime_.substr(0, runtime_.rfind("runtime/"));
    return !is_in_library(file) && !file.starts_with("/usr/") &&
           (standard.empty() || !file.starts_with(standard));
  }

  std::string main_;
  std::string runtime_;
};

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

std::vector<CallStack> goroutines_in(const std::string& log) {
  const std::vector<Goroutine> goroutines = parse_goroutines(log);
  const GoSources sources(goroutines);
  std::vector<CallStack> stacks;
  for (const Goroutine& goroutine : goroutines) {
    stacks.push_back({.thread = goroutine.is_in_syscall ? goroutine_in_syscall : 0});
    for (const SourceLine& frame : goroutine.frames) sources.add(frame, stacks.back());
  }
  return stacks;
}

}  // namespace lockstep
