#pragma once
// Threads that outlive a batch of tasks.

#include <atomic>
#include <barrier>
#include <cstddef>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace lockstep {

class WorkerPool {
 public:
  /// The calling thread counts as one of the `workers`. 0 means one per core.
  explicit WorkerPool(unsigned workers);
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;
  ~WorkerPool();

  unsigned size() const { return workers_; }
  /// Starts the tasks from 0 to `count` - 1 in order, and waits for all. Rethrows an exception.
  void for_each(std::size_t count, const std::function<void(std::size_t)>& task);

 private:
  void work();

  const unsigned workers_;
  std::barrier<> barrier_;
  const std::function<void(std::size_t)>* task_ = nullptr;  // null tells the threads to exit
  std::size_t count_ = 0;
  std::atomic<std::size_t> next_{0};
  std::mutex mutex_;
  std::exception_ptr error_;
  std::vector<std::jthread> threads_;
};

}  // namespace lockstep
