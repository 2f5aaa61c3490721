#pragma once
// How a node's program starts: afresh, afresh while it is recorded, or from such a recording.
// docs/decisions/0029-started-programs-are-copied.md explains the method.

#include <linux/seccomp.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/digest.hpp"
#include "programs/kernel/thread.hpp"
#include "programs/program.hpp"

namespace lockstep::programs {

class Kernel;
struct Location;

/// The Kernel calls these functions. This base class is the fresh start, which needs none of them.
class Start {
 public:
  Start() = default;
  Start(const Start&) = delete;
  Start& operator=(const Start&) = delete;
  virtual ~Start() = default;

  virtual void attach(Kernel& kernel) { kernel_ = &kernel; }

  /// Whether the program needs the seccomp filter that reports nearly all calls.
  virtual bool reports_all_calls() const { return false; }
  /// Whether the processes are still stand-ins, which have none of the program's memory.
  virtual bool is_replaying() const { return false; }
  /// While replaying, this replaces the listener. There is no call if the run must start over.
  virtual std::optional<seccomp_notif> next_call() { return std::nullopt; }
  /// Sees each call from the listener. Returns true if it has answered the call itself.
  virtual bool on_call(const seccomp_notif& /*call*/) { return false; }
  /// The reply to the thread's call, if its handler need not run.
  virtual std::optional<Reply> known_reply(const Thread& /*thread*/) { return std::nullopt; }
  /// Returns false if the reply must not be sent, because the thread has not really made the call.
  virtual bool before_turn(Thread& /*thread*/, const Reply& /*reply*/) { return true; }
  /// All threads are blocked in calls again.
  virtual void after_turn() {}

  /// Lockstep's accesses to the program's memory.
  virtual std::size_t read(const Thread& thread, std::uint64_t from, void* to, std::size_t size);
  virtual void write(const Thread& thread, std::uint64_t to, const void* from, std::size_t size);

  virtual void on_host_file(const std::string& /*path*/) {}
  /// The program connects or sends to another node, or another node connects to it.
  virtual void on_contact() {}
  /// What follows cannot be replayed, or is no longer part of the start if there is no reason.
  virtual void finish(std::string_view /*reason*/) {}

  /// Notes something that reaches the program from outside, and not through a reply.
  template <class... Parts>
  void note_input(Parts... parts) {
    if (!is_over_) (inputs_.fold(parts), ...);
  }

 protected:
  /// Equal fingerprints of all turns mean that the program has had the same inputs in two runs.
  std::uint64_t fingerprint(const Thread& thread, const Reply& reply) const;
  WorldTime now() const;
  /// Ends this attempt at the run.
  void start_over();

  Kernel* kernel_ = nullptr;
  bool is_over_ = true;  // The program runs by itself, and nothing is recorded.

 private:
  Digest inputs_;
};

struct Machine;

std::unique_ptr<Start> choose_start(Env& env, Run& run, const Machine& machine,
                                    const Program& program, const std::string& exec_args);

}  // namespace lockstep::programs
