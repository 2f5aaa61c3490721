#include "programs/files/system_files.hpp"

#include <unistd.h>

#include <fstream>
#include <sstream>

#include "programs/files/proc_files.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/net/resolver.hpp"

namespace lockstep::programs {
namespace {

std::string hosts_text(Kernel& kernel) {
  return hosts_file(kernel.shared_run().hosts());
}

/// The host's file may send lookups to its daemons.
std::string name_services(Kernel&) {
  return "passwd: files\ngroup: files\nhosts: files dns\nservices: files\nprotocols: files\n";
}

std::string only_cpu(Kernel&) {
  return "0\n";
}

std::string own_name(Kernel& kernel) {
  return kernel.env().name() + "\n";
}

std::string uuid_from(Random& random) {
  const std::string first = random.token() + "0";
  const std::string second = random.token() + "0";
  return first.substr(0, 8) + "-" + first.substr(8, 4) + "-4" + first.substr(12, 3) + "-8" +
         second.substr(0, 3) + "-" + second.substr(3, 12) + "\n";
}

std::string new_uuid(Kernel& kernel) {
  return uuid_from(kernel.env().random());
}

/// Lock files often name their owner by this and a PID, so it differs between nodes and boots.
std::string boot_id(Kernel& kernel) {
  const SteadyTime previous_boot_ended = kernel.node().lost_power_at().value_or(SteadyTime());
  Random random(static_cast<std::uint64_t>(nanos(previous_boot_ended)), kernel.env().name());
  return uuid_from(random);
}

/// Containers often run under a user ID that has no entry, and then initdb refuses to start.
/// Returns nothing if the host's file has one.
const std::optional<std::string>& passwd_with_own_user() {
  static const std::optional<std::string> text = []() -> std::optional<std::string> {
    std::ostringstream users;
    users << std::ifstream("/etc/passwd").rdbuf();
    const std::string id = std::to_string(::getuid());
    if (users.view().find(":x:" + id + ":") != std::string_view::npos) return std::nullopt;
    return users.str() + "user:x:" + id + ":" + std::to_string(::getgid()) + "::/tmp:/bin/sh\n";
  }();
  return text;
}

struct SystemFile {
  std::string_view path;
  std::string (*content)(Kernel& kernel);
};
constexpr SystemFile system_files[] = {
    {"/etc/hosts", hosts_text},
    {"/etc/nsswitch.conf", name_services},
    {"/etc/resolv.conf", [](Kernel&) -> std::string { return "nameserver 127.0.0.53\n"; }},
    {"/etc/hostname", own_name},
    {"/proc/sys/kernel/hostname", own_name},
    {"/proc/sys/kernel/random/uuid", new_uuid},
    {"/proc/sys/kernel/random/boot_id", boot_id},
    {"/sys/devices/system/cpu/online", only_cpu},
    {"/sys/devices/system/cpu/possible", only_cpu},
    {"/sys/devices/system/cpu/present", only_cpu},
};

}  // namespace

std::optional<std::string> simulated_system_file(Kernel& kernel, const Thread& reader,
                                                 const std::string& path) {
  if (kernel.is_container() && kernel.files().written_paths().contains(path)) return std::nullopt;
  for (const SystemFile& file : system_files) {
    if (path == file.path) return file.content(kernel);
  }
  if (path == "/etc/passwd" && !kernel.is_container()) return passwd_with_own_user();
  return path.starts_with("/proc/") ? simulated_proc_file(kernel, reader, path) : std::nullopt;
}

void before_system_file_change(Kernel& kernel, const Thread& writer, const std::string& path) {
  if (!kernel.is_container() || !path.starts_with("/etc/")) return;
  const std::optional<std::string> content = simulated_system_file(kernel, writer, path);
  if (!content) return;
  Location file = kernel.files().paths().locate(path, false);
  if (file.storage != Storage::disk) return;
  if (!file.is(S_IFREG)) ::unlinkat(file.base.number(), file.name.c_str(), 0);
  const Descriptor real(::openat(file.base.number(), file.name.c_str(),
                                 O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644));
  if (::write(real.number(), content->data(), content->size()) < 0) return;
  file.refresh();
  // The file was always there for the program, so a power loss must not remove it.
  FileTimes::Times& times = kernel.files().before_attribute_change(file, kernel.now());
  times.accessed = times.born = times.changed;
  kernel.files().before_rewrite(file, kernel.now());
}

bool is_hidden_file(Kernel& kernel, const std::string& path) {
  // libuuid keeps a counter from one run to the next. Control groups show the host's memory use.
  return path == "/var/lib/libuuid/clock.txt" || path.starts_with("/sys/fs/cgroup/") ||
         is_hidden_process(kernel, path);
}

}  // namespace lockstep::programs
