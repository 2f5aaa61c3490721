// Files that say what the machine is, who its neighbours are, or what else differs between runs.
#include <sys/mman.h>
#include <unistd.h>

#include "programs/calls/folders.hpp"
#include "programs/kernel.hpp"
#include "programs/names.hpp"

namespace lockstep::programs::calls {
namespace {

std::string hosts_text(Kernel& kernel) {
  return hosts_file(kernel.shared().hosts());
}

/// The machine's own may ask its daemons.
std::string name_services(Kernel&) {
  return "passwd: files\ngroup: files\nhosts: files dns\nservices: files\nprotocols: files\n";
}

std::string resolver(Kernel&) {
  return "nameserver 127.0.0.53\n";
}

std::string own_name(Kernel& kernel) {
  return kernel.env().name() + "\n";
}

/// As /proc/sys/kernel/random/uuid gives a new one each time.
std::string uuid(Kernel& kernel) {
  if (Start* const start = kernel.start()) start->is_repeatable = false;
  const std::string first = kernel.env().random().token() + "0";
  const std::string second = kernel.env().random().token() + "0";
  return first.substr(0, 8) + "-" + first.substr(8, 4) + "-4" + first.substr(12, 3) + "-8" +
         second.substr(0, 3) + "-" + second.substr(3, 12) + "\n";
}

struct Made {
  std::string_view path;
  std::string (*content)(Kernel& kernel);
};
constexpr Made made[] = {
    {"/etc/hosts", hosts_text},
    {"/etc/nsswitch.conf", name_services},
    {"/etc/resolv.conf", resolver},
    {"/etc/hostname", own_name},
    {"/proc/sys/kernel/hostname", own_name},
    {"/proc/sys/kernel/random/uuid", uuid},
    {"/sys/devices/system/cpu/online", [](Kernel&) -> std::string { return "0\n"; }},
    {"/proc/loadavg", [](Kernel&) -> std::string { return "0.00 0.00 0.00 1/1 2\n"; }},
};

/// libuuid keeps a counter from one run to the next; memory and processor time are the machine's.
constexpr std::string_view hidden[] = {"/var/lib/libuuid/clock.txt", "/proc/1/stat",
                                       "/proc/self/stat"};

Reply give_made(Kernel& kernel, Thread& thread, std::uint64_t path_at) {
  const std::string path = thread.text(path_at, 64);
  if (const std::optional<Reply> refused = refuse_open(kernel, thread, path)) return *refused;
  for (const std::string_view each : hidden) {
    if (path == each) return failed(ENOENT);
  }
  for (const Made& each : made) {
    if (path != each.path) continue;
    const std::string content = each.content(kernel);
    const Descriptor file(::memfd_create("file", MFD_CLOEXEC));
    (void)!::write(file.number(), content.data(), content.size());
    ::lseek(file.number(), 0, SEEK_SET);
    return {kernel.give(thread, file, true)};
  }
  return by_kernel;
}

}  // namespace

Reply open(Kernel& kernel, Thread& thread) {
  return give_made(kernel, thread, thread.argument(0));
}

Reply openat(Kernel& kernel, Thread& thread) {
  return give_made(kernel, thread, thread.argument(1));
}

/// POSIX's message queues outlive programs, and nothing tells whether there are any.
Reply mq_open(Kernel& kernel, Thread&) {
  kernel.keep_no_machine();
  return by_kernel;
}

}  // namespace lockstep::programs::calls
