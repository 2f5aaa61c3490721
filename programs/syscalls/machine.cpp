// Syscalls that describe the machine or return random bytes. Results are the same for each seed's
// runs, whatever the host's hardware.
#include <sched.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cerrno>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {

Reply write_random_bytes(Kernel& kernel, const Thread& thread, std::uint64_t at,
                         std::uint64_t size) {
  std::string bytes(std::min<std::uint64_t>(size, 1 << 20), '\0');
  Random& random = kernel.startup().random_of(*thread.process);
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  thread.write(at, bytes.data(), bytes.size());
  return {std::ssize(bytes)};
}

namespace calls {

Reply getrandom(Kernel& kernel, Thread& thread) {
  return write_random_bytes(kernel, thread, thread.argument(0), thread.argument(1));
}

/// Each node has its own host name, because libraries use it in owner IDs.
Reply uname(Kernel& kernel, Thread& thread) {
  utsname names{};
  ::uname(&names);
  std::fill(std::begin(names.nodename), std::end(names.nodename), '\0');
  kernel.env().name().copy(names.nodename, sizeof names.nodename - 1);
  thread.poke(thread.argument(0), names);
  return {};
}

Reply sysinfo(Kernel& kernel, Thread& thread) {
  struct sysinfo machine{};
  machine.uptime = kernel.clocks().read(CLOCK_MONOTONIC) / 1s;
  machine.totalram = 8ull << 30;
  machine.freeram = 6ull << 30;
  machine.procs = 1;
  machine.mem_unit = 1;
  thread.poke(thread.argument(0), machine);
  return {};
}

Reply getcpu(Kernel&, Thread& thread) {
  thread.poke(thread.argument(0), 0u);
  thread.poke(thread.argument(1), 0u);
  return {};
}

Reply sched_getaffinity(Kernel&, Thread& thread) {
  const std::uint64_t first_alone = 1;
  if (thread.argument(1) < sizeof first_alone) return failed(EINVAL);
  thread.poke(thread.argument(2), first_alone);
  return {sizeof first_alone};
}

}  // namespace calls
}  // namespace lockstep::programs
