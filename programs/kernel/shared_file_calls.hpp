#pragma once
// Reports a node's calls on the shared directory, as strace would print them:
// "flock(job.lock, LOCK_UN) = 0". It only observes, so it never changes a run.
//
// Linux executes most of these calls, and Lockstep does not see what they return. Their results are
// derived from the state of the file before and after the call.

#include <optional>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/files/location.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

class SharedFileCalls {
 public:
  /// A call that the program is about to complete.
  struct Call {
    std::string text;    // without the result
    std::string result;  // empty if it is unknown
    /// Set if the call has failed when this entry still exists, or is still missing, afterwards.
    std::optional<Location> entry{};
    const char* error = "";  // the result in that case
    Event event{};           // without its text and result
  };

  explicit SharedFileCalls(Kernel& kernel) : kernel_(kernel) {}

  /// Call this before `thread` waits for the file server.
  void before_call(const Thread& thread);
  /// Call this before `thread` gets the reply to a call on the shared directory.
  void before_reply(const Thread& thread, const Reply& reply);
  /// Call this whenever a thread has run. It reports that call, and any locked file that was
  /// closed.
  void after_turn();

 private:
  /// A program's descriptor of a shared file. close(2) is not intercepted, because that would slow
  /// down every program, so these descriptors are polled.
  struct OpenFile {
    const Process* process = nullptr;
    int number = 0;
    FileId id;
    std::string name;
    bool is_locked = false;
  };

  void track(const Process& process, int number, bool is_locked);
  void report_closed_files();
  void report(Call call) const;

  Kernel& kernel_;
  std::optional<Call> call_;
  const Process* opener_ = nullptr;  // set if `call_` opens a file
  int opened_number_ = 0;
  std::vector<OpenFile> open_files_;
};

}  // namespace lockstep::programs
