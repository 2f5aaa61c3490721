#pragma once
// A child process that runs scenarios with a plugin's code, one after the other.

#include <sys/types.h>

#include <optional>
#include <string>

#include "harness/contained.hpp"
#include "harness/isolation/packet.hpp"

namespace lockstep {

/// The process dies with this object, or with the thread that has made it.
class ChildProcess {
 public:
  /// The bounds of CPU time, memory and output hold for all of its runs together.
  explicit ChildProcess(const Bounds& bounds) : bounds_(bounds) {}
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ~ChildProcess();

  /// The first call starts the process. It makes a run twice if that is its first one, or if the
  /// run has changed a plugin's variables. If it dies, the outcome says why.
  Outcome run(const ChildRequest& request);

  bool can_go_on(const Bounds& bounds) const { return can_go_on_ && bounds == bounds_; }
  bool was_out_of_time() const { return was_out_of_time_; }

 private:
  void start(const ChildRequest& first);
  int wait_for_end();

  Bounds bounds_;
  pid_t id_ = -1;
  int socket_ = -1;
  int output_ = -1;  // what it has printed
  bool can_go_on_ = false;
  bool was_out_of_time_ = false;
};

}  // namespace lockstep
