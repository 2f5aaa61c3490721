#pragma once
// Lets a budget or Ctrl-C end the runs of a thread, however deeply they are nested.

#include <functional>
#include <utility>

namespace lockstep {

/// While it lives, each run on this thread gives up soon after `should_stop` returns true. The
/// outcome of such a run depends on real time, so the caller must discard it.
class CancellationScope {
 public:
  explicit CancellationScope(std::function<bool()> should_stop)
      : should_stop_(std::move(should_stop)), outer_(std::exchange(current(), this)) {}
  CancellationScope(const CancellationScope&) = delete;
  CancellationScope& operator=(const CancellationScope&) = delete;
  ~CancellationScope() { current() = outer_; }

  static bool is_active() { return current() != nullptr; }
  static bool is_cancelled() {
    const CancellationScope* const scope = current();
    return scope != nullptr && scope->should_stop_ && scope->should_stop_();
  }
  /// Lets another thread stop with this one. It is empty outside of a scope.
  static std::function<bool()> of_this_thread() {
    return is_active() ? current()->should_stop_ : nullptr;
  }

 private:
  static const CancellationScope*& current() {
    // house: this can only end a run, and the caller discards the outcome of such a run
    thread_local const CancellationScope* scope = nullptr;
    return scope;
  }

  std::function<bool()> should_stop_;
  const CancellationScope* outer_;
};

}  // namespace lockstep
