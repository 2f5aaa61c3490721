// The formats are those of proc(5).
#include "programs/files/proc_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <sstream>
#include <vector>

#include "programs/kernel/kernel.hpp"
#include "programs/net/socket_tables.hpp"

namespace lockstep::programs {
namespace {

constexpr Duration clock_tick = 10ms;

// Memory use depends on the host, so every process reports the same figures.
constexpr std::int64_t virtual_kib = 256 << 10;
constexpr std::int64_t resident_kib = 32 << 10;

/// Splits "/proc/self/task/3/stat" into the process, the thread and the file name.
struct ProcessPath {
  int pid = 0;  // 0: the path does not belong to a process
  int tid = 0;
  std::string file;
};

int take_number(std::string_view& path) {
  int number = 0;
  const char* const end = std::from_chars(path.begin(), path.end(), number).ptr;
  path.remove_prefix(static_cast<std::size_t>(end - path.begin()));
  return number;
}

bool take_prefix(std::string_view& path, std::string_view prefix) {
  if (!path.starts_with(prefix)) return false;
  path.remove_prefix(prefix.size());
  return true;
}

ProcessPath split_process_path(std::string_view path, const Thread* reader) {
  ProcessPath parts;
  if (!take_prefix(path, "/proc/")) return parts;
  const bool is_own_thread = reader != nullptr && take_prefix(path, "thread-self");
  const bool is_own = is_own_thread || (reader != nullptr && take_prefix(path, "self"));
  parts.pid = is_own ? reader->process->node_pid : take_number(path);
  if (is_own_thread) parts.tid = node_pid_of(reader->tid);
  if (take_prefix(path, "/task/")) parts.tid = take_number(path);
  if (take_prefix(path, "/")) parts.file = path;
  return parts;
}

std::string read_real(Kernel& kernel, const std::string& path) {
  const Descriptor file = kernel.files().paths().open(path, O_RDONLY);
  std::string text;
  char bytes[4096];
  for (ssize_t got = 0; (got = ::read(file.number(), bytes, sizeof bytes)) > 0;) {
    text.append(bytes, static_cast<std::size_t>(got));
  }
  return text;
}

/// The host sees every thread asleep in a seccomp notification.
std::string_view state_of(const Process* process, const Thread& reader) {
  if (process == reader.process) return "R (running)";
  if (process != nullptr && process->exited) return "Z (zombie)";
  return process != nullptr && process->is_stopped ? "T (stopped)" : "S (sleeping)";
}

std::string process_stat(Kernel& kernel, const Thread& reader, const Process* process,
                         const std::string& real) {
  const std::size_t after_name = real.rfind(')') + 1;
  std::istringstream rest(real.substr(after_name));
  std::vector<std::string> fields(std::istream_iterator<std::string>(rest), {});
  const auto set = [&fields](std::size_t number, const auto& value) {
    if (number - 3 < fields.size()) fields[number - 3] = fmt::to_string(value);
  };
  set(3, state_of(process, reader).front());
  for (std::size_t counter = 10; counter <= 17; ++counter) set(counter, 0);
  const Duration started = process ? process->started.time_since_epoch() : Duration::zero();
  set(22, (Clocks::uptime + started) / clock_tick);
  set(23, virtual_kib * 1024);
  set(24, resident_kib / 4);
  for (const std::size_t host_detail : {9u, 29u, 30u, 35u, 39u, 42u}) set(host_detail, 0);
  if (process != nullptr) {
    set(14, kernel.clocks().read(CLOCK_PROCESS_CPUTIME_ID) / clock_tick);
  } else {  // Process 1 is a fork of Lockstep, whose addresses are random.
    for (const std::size_t at : {26u, 27u, 28u, 45u, 46u, 47u, 48u, 49u, 50u, 51u}) set(at, 0);
  }
  return fmt::format("{} {}\n", real.substr(0, after_name), fmt::join(fields, " "));
}

std::string process_status(const Thread& reader, const Process* process, const std::string& real) {
  std::istringstream lines(real);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    const std::string name = line.substr(0, line.find(':'));
    std::string value;
    if (name == "State") value = state_of(process, reader);
    if (line.ends_with(" kB")) value = "       0 kB";
    if (name == "VmPeak" || name == "VmSize") value = fmt::format("{:8} kB", virtual_kib);
    if (name == "VmHWM" || name == "VmRSS" || name == "RssAnon") {
      value = fmt::format("{:8} kB", resident_kib);
    }
    if (name.ends_with("ctxt_switches") || name == "Cpus_allowed_list") value = "0";
    if (name == "Cpus_allowed") value = "1";
    if (name == "SigQ") value = "0/32768";
    text += value.empty() ? line + "\n" : fmt::format("{}:\t{}\n", name, value);
  }
  return text;
}

/// The real table has mount IDs and paths that differ between runs, and the host's control groups.
std::string mount_table(bool is_mountinfo) {
  constexpr std::pair<const char*, const char*> mounts[] = {
      {"/", "ext4"},     {"/proc", "proc"},     {"/sys", "sysfs"},   {"/dev", "devtmpfs"},
      {"/run", "tmpfs"}, {"/dev/shm", "tmpfs"}, {shared_dir, "nfs4"}};
  std::string text;
  int id = 0;
  for (const auto& [place, type] : mounts) {
    text += is_mountinfo ? fmt::format("{0} 1 0:{0} / {1} rw - {2} {2} rw\n", ++id, place, type)
                         : fmt::format("{1} {0} {1} rw 0 0\n", place, type);
  }
  return text;
}

std::optional<std::string> process_file(Kernel& kernel, const Thread& reader,
                                        const ProcessPath& path) {
  if (path.file.starts_with("net/")) return proc_net_file(kernel.network(), path.file.substr(4));
  if (path.pid == 1 && path.file == "cmdline" && kernel.find_process(1) == nullptr)
    return std::string("init") + '\0';
  if (path.file == "statm")
    return fmt::format("{} {} 0 0 0 0 0\n", virtual_kib / 4, resident_kib / 4);
  if (path.file == "schedstat") return "0 0 0\n";
  if (path.file == "cgroup") return "0::/\n";
  if (path.file == "mountinfo" || path.file == "mounts")
    return mount_table(path.file == "mountinfo");
  if (path.file != "stat" && path.file != "status") return std::nullopt;
  const std::string task = path.tid == 0 ? "" : fmt::format("/task/{}", path.tid);
  const Process* const process = kernel.find_process(path.pid);
  // In a container that masks parts of /proc, a node cannot mount its own and sees the host's.
  const int pid = process && !kernel.has_own_proc() ? process->pid : path.pid;
  const std::string real = read_real(kernel, fmt::format("/proc/{}{}/{}", pid, task, path.file));
  if (real.empty()) return std::nullopt;
  if (path.file == "stat") return process_stat(kernel, reader, process, real);
  return process_status(reader, process, real);
}

std::string system_stat(Kernel& kernel) {
  const Duration up = kernel.clocks().read(CLOCK_MONOTONIC);
  const Duration busy = kernel.clocks().read(CLOCK_PROCESS_CPUTIME_ID);
  const std::string ticks =
      fmt::format("{} 0 0 {} 0 0 0 0 0 0", busy / clock_tick, (up - busy) / clock_tick);
  return fmt::format(
      "cpu  {0}\ncpu0 {0}\nintr 0\nctxt 0\nbtime {1}\nprocesses {2}\nprocs_running 1\n"
      "procs_blocked 0\nsoftirq 0\n",
      ticks, (kernel.clocks().read(CLOCK_REALTIME) - up) / 1s, kernel.processes().size() + 1);
}

/// Agrees with sysinfo(2), which syscalls/machine.cpp answers.
std::string memory_info() {
  std::string text =
      "MemTotal:        8388608 kB\nMemFree:         6291456 kB\nMemAvailable:    6291456 kB\n";
  for (const char* name : {"Buffers:", "Cached:", "SwapCached:", "Active:", "Inactive:",
                           "SwapTotal:", "SwapFree:", "Dirty:", "Shmem:", "SReclaimable:"}) {
    text += fmt::format("{:<16}{:>8} kB\n", name, 0);
  }
  return text + "Hugepagesize:       2048 kB\n";
}

/// The host's first processor, without the lines that change over time.
std::string processor_info(Kernel& kernel) {
  std::istringstream lines(read_real(kernel, "/proc/cpuinfo"));
  std::string text;
  for (std::string line; std::getline(lines, line) && !line.empty();) {
    // Programs take the rate of the cycle counter from either line.
    static_assert(cycles_per_nanosecond == 2);
    const std::size_t rate = line.starts_with("model name") ? line.find('@') : std::string::npos;
    if (rate != std::string::npos) line.replace(rate, line.size(), "@ 2.00GHz");
    text += line.starts_with("cpu MHz") ? "cpu MHz\t\t: 2000.000\n" : line + "\n";
  }
  return text + "\n";
}

}  // namespace

std::optional<std::string> simulated_proc_file(Kernel& kernel, const Thread& reader,
                                               const std::string& path) {
  if (const ProcessPath parts = split_process_path(path, &reader); parts.pid != 0) {
    return process_file(kernel, reader, parts);
  }
  if (path.starts_with("/proc/net/")) return proc_net_file(kernel.network(), path.substr(10));
  if (path == "/proc/mounts") return mount_table(false);
  if (path == "/proc/stat") return system_stat(kernel);
  if (path == "/proc/meminfo") return memory_info();
  if (path == "/proc/cpuinfo") return processor_info(kernel);
  if (path == "/proc/loadavg") return "0.00 0.00 0.00 1/1 2\n";
  if (path != "/proc/uptime") return std::nullopt;
  const std::int64_t ticks = kernel.clocks().read(CLOCK_MONOTONIC) / clock_tick;
  return fmt::format("{0}.{1:02} {0}.{1:02}\n", ticks / 100, ticks % 100);
}

bool is_hidden_process(Kernel& kernel, const std::string& path) {
  const int pid = split_process_path(path, nullptr).pid;
  if (pid <= 1 || kernel.find_process(pid) != nullptr) return false;
  return std::ranges::none_of(kernel.threads(), [pid](const auto& thread) {
    return !thread->exited && node_pid_of(thread->tid) == pid;
  });
}

}  // namespace lockstep::programs
