#pragma once
// The contexts of Linux AIO (io_setup(2)), and the completion of their operations in simulated
// time. Linux never sees a context, because its own completions would come in real time.

#include <linux/aio_abi.h>

#include <cstdint>
#include <deque>
#include <list>
#include <vector>

#include "env/task.hpp"
#include "programs/files/location.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

/// An operation whose data has been read or written, but which the program must still wait for.
struct AioOperation {
  io_event event{};
  Location file;
  Descriptor eventfd{};         // counts the completion; empty without IOCB_FLAG_RESFD
  bool waits_for_disk = false;  // otherwise it is complete when io_submit returns
  bool syncs = false;           // The file is durable once the operation is complete.
};

struct AioContext {
  const Process* process = nullptr;
  std::uint64_t id = 0;
  std::size_t capacity = 0;
  std::size_t in_flight = 0;
  std::deque<io_event> completed{};
  bool is_closed = false;
  std::vector<Task<void>> tasks{};
};

class AsyncIo {
 public:
  explicit AsyncIo(Kernel& kernel) : kernel_(kernel) {}

  void disable() { is_disabled_ = true; }
  bool is_disabled() const { return is_disabled_; }

  /// Null if the process has too many contexts.
  AioContext* open(const Process& process, std::size_t capacity);
  /// Null if the process has no open context with that ID.
  AioContext* find(const Process& process, std::uint64_t id);
  /// Whether a context, which may be closed, has operations in flight.
  bool is_busy(const Process& process, std::uint64_t id) const;
  /// For exit and execve. As in Linux, the operations in flight still complete.
  void close_all_of(const Process& process);

  void start(AioContext& context, AioOperation operation);

 private:
  Task<void> complete_later(AioContext& context, AioOperation operation);

  Kernel& kernel_;
  std::list<AioContext> contexts_;
  bool is_disabled_ = false;
};

}  // namespace lockstep::programs
