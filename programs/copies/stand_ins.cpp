#include "programs/copies/stand_ins.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "programs/arch/machine_code.hpp"
#include "programs/arch/syscalls.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/kernel/hardware_emulation.hpp"
#include "programs/kernel/vdso_image.hpp"
#include "programs/sandbox/exec.hpp"

namespace lockstep::programs {
namespace {

bool is_waiting_call(const seccomp_notif& call) {
  return call.data.instruction_pointer == stand_in_entry() + arch::stand_in_code().after_wait;
}

}  // namespace

std::uint64_t stand_in_entry() {
  return time_page_address + page_file_size - arch::stand_in_code().bytes.size();
}

StandIns::StandIns(int listener, Clocks& clocks) : listener_(listener), mailbox_(clocks.mailbox()) {
  const std::string_view code = arch::stand_in_code().bytes;
  (void)!::pwrite(clocks.page_file().number(), code.data(), code.size(),
                  static_cast<off_t>(stand_in_entry() - time_page_address));
}

const seccomp_notif* StandIns::next_call_of(int thread) {
  while (!blocked_.contains(thread)) {
    const std::optional<seccomp_notif> call = receive_call(listener_);
    if (!call) return nullptr;
    const auto [known, is_new] = node_tids_.try_emplace(static_cast<int>(call->pid));
    if (is_new) known->second = node_pid_of(known->first);
    blocked_[known->second] = *call;
  }
  return &blocked_[thread];
}

const seccomp_notif* StandIns::waiting_call(int thread) {
  const seccomp_notif* const call = next_call_of(thread);
  return call != nullptr && is_waiting_call(*call) ? call : nullptr;
}

/// The thread must be waiting. Returns its next intercepted call.
const seccomp_notif* StandIns::send(int thread, int number,
                                    const arch::SyscallArguments& arguments) {
  mailbox_.number = number;
  std::ranges::copy(arguments, mailbox_.arguments);
  send_reply(listener_, {blocked_.extract(thread).mapped().id, 0, 0, 0});
  return next_call_of(thread);
}

bool StandIns::place_inputs(const RecordedCall& call, int tid, arch::SyscallArguments& arguments) {
  const bool is_for_signals = call.number == SYS_rt_sigaction || call.number == SYS_rt_sigprocmask;
  if (!is_for_signals || call.inputs.empty()) return write_chunks(tid, call.inputs);
  SignalAction input;
  call.inputs.front().bytes.copy(reinterpret_cast<char*>(&input), sizeof input);
  if (call.number == SYS_rt_sigaction && input.has_handler()) {
    input.handler = stand_in_entry() + arch::stand_in_code().signal_handler;
    input.restorer = stand_in_entry() + arch::stand_in_code().signal_return;
  }
  std::memcpy(mailbox_.structure, &input, sizeof input);
  arguments[1] = mailbox_structure_address;
  return true;
}

bool StandIns::make(const RecordedCall& call) {
  const seccomp_notif* next = waiting_call(call.thread);
  arch::SyscallArguments arguments = call.arguments;
  if (next == nullptr || !place_inputs(call, static_cast<int>(next->pid), arguments)) return false;
  next = send(call.thread, call.number, arguments);
  if (next == nullptr || is_waiting_call(*next)) return next != nullptr;
  const seccomp_notif reported = blocked_.extract(call.thread).mapped();
  if (maps_library(reported)) {
    emulate_hardware_in_library(listener_, reported);
  } else {
    send_reply(listener_, {reported.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE});
  }
  return waiting_call(call.thread) != nullptr;
}

const seccomp_notif* StandIns::begin(const RecordedCall& call) {
  if (waiting_call(call.thread) == nullptr) return nullptr;
  const seccomp_notif* const begun = send(call.thread, call.number, call.arguments);
  return begun != nullptr && !is_waiting_call(*begun) ? begun : nullptr;
}

void StandIns::before_reply(int thread, bool ends_thread) {
  mailbox_.number = SYS_getpid;
  if (ends_thread) node_tids_.clear();  // Linux may give their IDs to other threads.
  blocked_.erase(thread);
}

}  // namespace lockstep::programs
