#include "programs/kernel/async_io.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/sync.hpp"

namespace lockstep::programs {
namespace {

// In Linux, an ID is the address of a ring of events, and libaio reads that memory. The second half
// of the time page is all zeros, which tells it to use the syscall instead.
constexpr std::uint64_t first_context_id = time_page_address + time_page_size / 2;
constexpr std::uint64_t size_of_ring_header = 32;
constexpr std::uint64_t last_context_id = time_page_address + time_page_size - size_of_ring_header;
static_assert(sizeof(TimePage) <= time_page_size / 2);

void complete(AioContext& context, const AioOperation& operation) {
  context.completed.push_back(operation.event);
  // A write to a counter that is at its maximum would block.
  pollfd counter{operation.eventfd.number(), POLLOUT, 0};
  if (!operation.eventfd || ::poll(&counter, 1, 0) <= 0) return;
  const std::uint64_t one = 1;
  (void)!::write(counter.fd, &one, sizeof one);
}

}  // namespace

AioContext* AsyncIo::open(const Process& process, std::size_t capacity) {
  contexts_.remove_if([](const AioContext& each) { return each.is_closed && each.in_flight == 0; });
  for (std::uint64_t id = first_context_id; id <= last_context_id; id += alignof(std::uint32_t)) {
    if (find(process, id) != nullptr || is_busy(process, id)) continue;
    contexts_.push_back({.process = &process, .id = id, .capacity = capacity});
    return &contexts_.back();
  }
  return nullptr;
}

AioContext* AsyncIo::find(const Process& process, std::uint64_t id) {
  const auto found = std::ranges::find_if(contexts_, [&](const AioContext& each) {
    return each.process == &process && each.id == id && !each.is_closed;
  });
  return found == contexts_.end() ? nullptr : &*found;
}

bool AsyncIo::is_busy(const Process& process, std::uint64_t id) const {
  return std::ranges::any_of(contexts_, [&](const AioContext& each) {
    return each.process == &process && each.id == id && each.in_flight > 0;
  });
}

void AsyncIo::close_all_of(const Process& process) {
  for (AioContext& context : contexts_) context.is_closed |= context.process == &process;
}

void AsyncIo::start(AioContext& context, AioOperation operation) {
  if (!operation.waits_for_disk) {
    complete(context, operation);
    return kernel_.may_wake_others();
  }
  std::erase_if(context.tasks, [](const Task<void>& task) { return task.frame().done(); });
  ++context.in_flight;
  context.tasks.push_back(complete_later(context, std::move(operation)));
  context.tasks.back().frame().resume();
}

Task<void> AsyncIo::complete_later(AioContext& context, AioOperation operation) {
  // The frame outlives the operation, and a parameter would keep the program's files open.
  AioOperation own = std::move(operation);
  co_await await_disk(kernel_);
  if (own.syncs && sync_fails(kernel_, own.file)) {
    own.event.res = -EIO;
  } else if (own.syncs) {
    kernel_.files().sync(own.file, kernel_.env().steady_now());
  }
  complete(context, own);
  --context.in_flight;
  kernel_.wake_ready_threads();
}

}  // namespace lockstep::programs
