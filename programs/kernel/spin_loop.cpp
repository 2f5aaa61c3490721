#include "programs/kernel/spin_loop.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <set>
#include <vector>

#include "core/random.hpp"
#include "programs/arch/machine_code.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/sandbox/traced_thread.hpp"

namespace lockstep::programs {
namespace {

std::string read_bytes(const Thread& thread, std::uint64_t address, std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(thread.read(address, bytes.data(), size));
  return bytes;
}

int byte_at(const std::string& bytes, std::size_t at) {
  return at < bytes.size() ? static_cast<unsigned char>(bytes[at]) : -1;
}

/// The instructions that a thread has executed in single steps.
struct LoopTrace {
  std::vector<arch::Registers> states;  // before each of them
  std::set<std::uint64_t> atomics;      // their addresses
  MemorySample memory;

  bool step(const Thread& thread, TracedThread& traced) {
    constexpr std::size_t longest_code = 16;
    const std::uint64_t at = states.emplace_back(traced.registers()).instruction_pointer();
    const auto accesses = arch::accesses_of(read_bytes(thread, at, longest_code), states.back());
    if (!accesses) return false;
    for (const arch::MemoryAccess& access : *accesses) {
      memory.add(thread, access.address, access.size);
      if (access.is_atomic) atomics.insert(at);
    }
    return traced.step();
  }
};

/// One period of the loop; empty if the state does not repeat.
LoopTrace trace_period(const Thread& thread, TracedThread& traced, std::int64_t steps) {
  // A single step leaves other values in Linux's own fields of the registers than a stop does.
  if (!LoopTrace().step(thread, traced)) return {};
  const std::string vectors = arch::vector_registers(thread.tid);
  for (LoopTrace trace; steps-- > 0 && trace.step(thread, traced);) {
    if (traced.registers() == trace.states.front() && !trace.memory.has_changed(thread) &&
        arch::vector_registers(thread.tid) == vectors) {
      return trace;
    }
  }
  return {};
}

/// Registers that occur only once name the same instant wherever the tracing began. A loop that
/// takes locks holds none before one of its atomic instructions, so those are the places to try.
std::vector<arch::Registers> exits_of(const LoopTrace& period) {
  std::map<arch::Registers, int> counts;
  for (const arch::Registers& state : period.states) ++counts[state];
  std::vector<arch::Registers> all;
  std::vector<arch::Registers> atomic;
  for (const auto& [state, count] : counts) {
    if (count > 1) continue;
    all.push_back(state);
    if (period.atomics.contains(state.instruction_pointer())) atomic.push_back(state);
  }
  return atomic.empty() ? all : atomic;
}

std::shared_ptr<SpinLoop> leave_loop(const Thread& thread, std::int64_t steps) {
  const std::size_t syscall = arch::find_syscall_instruction(arch::vdso_file());
  if (syscall == std::string_view::npos) return nullptr;
  const std::unique_ptr<TracedThread> traced = TracedThread::stop(thread.tid);
  if (!traced || traced->registers().is_in_syscall()) return nullptr;
  LoopTrace period = trace_period(thread, *traced, steps);
  const std::vector<arch::Registers> exits = exits_of(period);
  if (exits.empty()) return nullptr;
  const arch::Registers& exit = exits[mix64(thread.process->spin_instructions) % exits.size()];
  for (auto each = period.states.begin(); *each != exit; ++each) {
    if (!traced->step()) return nullptr;
  }
  thread.process->spin_instructions += period.states.size();
  period.memory.refresh(thread);
  const arch::Registers registers = traced->registers();
  traced->set_registers(registers.with_syscall(SYS_sched_yield, {}).at(vdso_address + syscall));
  return std::make_shared<SpinLoop>(registers, std::move(period.memory), !period.atomics.empty());
}

}  // namespace

void MemorySample::add(const Thread& thread, std::uint64_t address, std::size_t size) {
  const std::string bytes = read_bytes(thread, address, size);
  for (std::size_t i = 0; i < size; ++i) bytes_.try_emplace(address + i, byte_at(bytes, i));
}

void MemorySample::refresh(const Thread& thread) {
  constexpr std::uint64_t block_size = 256;
  std::optional<std::uint64_t> block;
  std::string bytes;
  for (auto& [address, value] : bytes_) {
    const std::uint64_t begin = address - address % block_size;
    if (std::exchange(block, begin) != begin) bytes = read_bytes(thread, begin, block_size);
    value = byte_at(bytes, address - begin);
  }
}

bool MemorySample::has_changed(const Thread& thread) const {
  MemorySample now = *this;
  now.refresh(thread);
  return now.bytes_ != bytes_;
}

void SpinLoop::resume(const Thread& thread, int listener) const {
  const auto traced = TracedThread::stop_after(thread.tid, listener, {thread.call.id, 0, 0, 0});
  if (traced) traced->set_registers(registers_);
}

/// A stop would restart a syscall that Linux is still executing, so the thread must have been seen
/// outside it. The searches become longer and rarer, and cost a few percent of a long computation.
void SpinWatch::check() {
  constexpr Duration time_per_step = 500us;
  constexpr std::int64_t fewest_steps = 24;
  const Duration now = user_time_of(thread_.process->pid);
  if (!first_time_) first_time_ = now;
  const Duration used = now - *first_time_;
  if (used <= next_search_ || thread_.spin_loop) return;
  next_search_ = used * 3 / 2;
  if (would_take_signal(thread_.tid)) return;
  const int effort = thread_.process->spin_instructions > 0 ? 4 : 1;
  thread_.spin_loop = leave_loop(thread_, effort * (fewest_steps + used / time_per_step));
}

}  // namespace lockstep::programs
