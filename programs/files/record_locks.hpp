#pragma once
// The record locks of fcntl(2) that belong to a process: who is in the way, and who is deadlocked.

#include <fcntl.h>

#include <functional>
#include <vector>

#include "programs/files/location.hpp"

namespace lockstep::programs {

/// The process whose lock keeps process `pid` from getting `wanted`. It is 0 if there is none, and
/// -1 if that lock belongs to an open file description.
int find_lock_holder(const Location& file, struct flock wanted, int pid);

/// The processes of a run that wait in F_SETLKW.
class RecordLockWaits {
 public:
  /// Registers a wait for as long as it exists.
  class Wait {
   public:
    Wait(RecordLockWaits& all, int pid, std::function<int()> holder);
    ~Wait() { std::erase(all_.waits_, this); }
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

    /// Whether the holder waits for this process, directly or through others.
    bool closes_cycle() const;

   private:
    RecordLockWaits& all_;
    int pid_;
    std::function<int()> holder_;
  };

 private:
  std::vector<const Wait*> waits_;
};

}  // namespace lockstep::programs
