// The machine code of copies/stand_ins.hpp. It uses no stack, because a new thread has another one.
#include <sys/syscall.h>

#include <cstddef>

#include "programs/arch/machine_code.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs::arch {

static_assert(SYS_gettid == 0xba && SYS_rt_sigreturn == 0x0f);
static_assert(mailbox_address == 0x500000000400 && offsetof(Mailbox, arguments) == 8);

StandInCode stand_in_code() {
  using namespace std::string_view_literals;
  return {.bytes =
              "\xb8\xba\x00\x00\x00"                      //  0: mov $SYS_gettid, %eax
              "\x0f\x05"                                  //     syscall
              "\x48\xbb\x00\x04\x00\x00\x00\x50\x00\x00"  //  7: movabs $mailbox_address, %rbx
              "\x48\x8b\x03"                              //     mov (%rbx), %rax
              "\x48\x8b\x7b\x08"                          //     mov 8(%rbx), %rdi
              "\x48\x8b\x73\x10"                          //     mov 16(%rbx), %rsi
              "\x48\x8b\x53\x18"                          //     mov 24(%rbx), %rdx
              "\x4c\x8b\x53\x20"                          //     mov 32(%rbx), %r10
              "\x4c\x8b\x43\x28"                          //     mov 40(%rbx), %r8
              "\x4c\x8b\x4b\x30"                          //     mov 48(%rbx), %r9
              "\x0f\x05"                                  //     syscall
              "\xeb\xd0"                                  //     jmp 0
              "\xc3"                                      // 48: ret
              "\xb8\x0f\x00\x00\x00"                      // 49: mov $SYS_rt_sigreturn, %eax
              "\x0f\x05"sv,                               //     syscall
          .after_wait = 7,
          .signal_handler = 48,
          .signal_return = 49};
}

}  // namespace lockstep::programs::arch
