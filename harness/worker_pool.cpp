#include "harness/worker_pool.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

namespace lockstep {

WorkerPool::WorkerPool(unsigned workers)
    : workers_(workers > 0 ? workers : std::max(1U, std::thread::hardware_concurrency())),
      barrier_(workers_) {
  for (unsigned i = 1; i < workers_; ++i) {
    try {
      threads_.emplace_back([this] {
        for (barrier_.arrive_and_wait(); task_ != nullptr; barrier_.arrive_and_wait()) work();
      });
    } catch (const std::system_error&) {
      barrier_.arrive_and_drop();  // the system has no more threads, so the others do its share
    }
  }
}

WorkerPool::~WorkerPool() {
  task_ = nullptr;
  barrier_.arrive_and_wait();
}

void WorkerPool::for_each(std::size_t count, const std::function<void(std::size_t)>& task) {
  task_ = &task;
  count_ = count;
  next_ = 0;
  barrier_.arrive_and_wait();
  work();
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
}

void WorkerPool::work() {
  try {
    for (std::size_t i = next_++; i < count_; i = next_++) (*task_)(i);
  } catch (...) {
    next_ = count_;
    const std::lock_guard lock(mutex_);
    error_ = std::current_exception();
  }
  barrier_.arrive_and_wait();
}

}  // namespace lockstep
