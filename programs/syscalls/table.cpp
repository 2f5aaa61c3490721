#include "programs/syscalls/table.hpp"

#include <array>

#include "programs/arch/syscalls.hpp"

namespace lockstep::programs {
namespace {

template <Reply (*answer)(Kernel&, Thread&)>
std::optional<Reply> always(Kernel& kernel, Thread& thread) {
  return answer(kernel, thread);
}

constexpr Syscall table[] = {
#define LOCKSTEP_ROW(name) {SYS_##name, #name, always<calls::name>, nullptr},
    LOCKSTEP_CALLS_AT_ONCE(LOCKSTEP_ROW)
#undef LOCKSTEP_ROW
#define LOCKSTEP_ROW(name) {SYS_##name, #name, calls::name##_now, calls::name},
        LOCKSTEP_CALLS_MOSTLY_READY(LOCKSTEP_ROW)
#undef LOCKSTEP_ROW
#define LOCKSTEP_ROW(name) {SYS_##name, #name, nullptr, calls::name},
            LOCKSTEP_CALLS_THAT_WAIT(LOCKSTEP_ROW)
#undef LOCKSTEP_ROW
#define LOCKSTEP_ROW(name) {SYS_##name, #name, calls::name, nullptr},
                LOCKSTEP_CALLS_THAT_INSPECT_FILES(LOCKSTEP_ROW)
                    LOCKSTEP_CALLS_THAT_CHANGE_FILES(LOCKSTEP_ROW)
#undef LOCKSTEP_ROW
#define LOCKSTEP_ROW(name) {SYS_##name, #name, always<calls::name>, nullptr, true},
                        LOCKSTEP_CALLS_IN_CONTAINERS(LOCKSTEP_ROW)
#undef LOCKSTEP_ROW
};

constexpr int most_numbers = 512;  // Linux's syscall numbers are all lower.

constexpr std::array<const Syscall*, most_numbers> by_number = [] {
  std::array<const Syscall*, most_numbers> all{};
  for (const Syscall& call : table) {
    if (arch::has_syscall(call.number)) all[static_cast<std::size_t>(call.number)] = &call;
  }
  return all;
}();

}  // namespace

std::span<const Syscall> all_syscalls() {
  return table;
}

const Syscall* find_syscall(int number) {
  const auto at = static_cast<std::size_t>(number);
  return at < by_number.size() ? by_number[at] : nullptr;
}

}  // namespace lockstep::programs
