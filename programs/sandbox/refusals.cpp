#include "programs/sandbox/refusals.hpp"

#include <algorithm>
#include <cerrno>

#include "programs/arch/syscalls.hpp"

namespace lockstep::programs {
namespace {

constexpr Refusal refusals[] = {
    // Programs fall back to syscalls that Lockstep supports.
    {SYS_io_uring_setup, "io_uring_setup", ENOSYS},
    {SYS_recvmmsg, "recvmmsg", ENOSYS},
    {SYS_io_pgetevents, "io_pgetevents", ENOSYS},
    {SYS_openat2, "openat2", ENOSYS},
    {SYS_execveat, "execveat", ENOSYS},
    {SYS_pidfd_send_signal, "pidfd_send_signal", ENOSYS},
    {SYS_copy_file_range, "copy_file_range", ENOSYS},
    {SYS_splice, "splice", EINVAL},  // Go falls back after this error only.
    {SYS_tee, "tee", EINVAL},
    {SYS_vmsplice, "vmsplice", EINVAL},
    // Programs must not change the host, even if Lockstep runs as root.
    {SYS_clock_settime, "clock_settime", EPERM},
    {SYS_settimeofday, "settimeofday", EPERM},
    {SYS_adjtimex, "adjtimex", EPERM},
    {SYS_clock_adjtime, "clock_adjtime", EPERM},
    {SYS_sethostname, "sethostname", EPERM},
    {SYS_reboot, "reboot", EPERM},
    {SYS_kexec_load, "kexec_load", EPERM},
    {SYS_init_module, "init_module", EPERM},
    {SYS_finit_module, "finit_module", EPERM},
    {SYS_bpf, "bpf", EPERM},
    {SYS_ptrace, "ptrace", EPERM},
    {SYS_perf_event_open, "perf_event_open", EPERM},
    {SYS_add_key, "add_key", EPERM},  // Keyrings belong to the user, not to a namespace.
    {SYS_keyctl, "keyctl", EPERM},
    {SYS_request_key, "request_key", EPERM},
};

}  // namespace

std::span<const Refusal> all_refusals() {
  return refusals;
}

std::optional<Refusal> find_refusal(int number) {
  if (static_cast<std::uint32_t>(number) > last_known_call) return Refusal{number, {}, ENOSYS};
  const auto* const found = std::ranges::find(refusals, number, &Refusal::number);
  return found == std::end(refusals) ? std::nullopt : std::optional(*found);
}

}  // namespace lockstep::programs
