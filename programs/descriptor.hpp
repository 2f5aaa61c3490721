#pragma once
// An owning wrapper for a file descriptor, and errors made from errno.

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <mutex>
#include <string>
#include <utility>

#include "core/result.hpp"

namespace lockstep::programs {

class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int number) : number_(number) {}  // A negative number means none.
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() { close(); }

  explicit operator bool() const { return number_ >= 0; }
  int number() const { return number_; }
  int release() { return std::exchange(number_, -1); }
  bool is_read_only() const { return (::fcntl(number_, F_GETFL) & O_ACCMODE) == O_RDONLY; }
  Descriptor duplicate() const { return Descriptor(::fcntl(number_, F_DUPFD_CLOEXEC, 0)); }
  /// Waits for any InheritanceGuard, so that no child of another thread keeps the file open.
  void close();

 private:
  int number_ = -1;
};

/// A new process inherits the descriptors of all threads. While it has them, a socket that a
/// program of another run closes stays open, so that run would see the end of the connection too
/// late. A guard must exist from before the clone until the child has closed what it inherited. Its
/// own thread must not close a Descriptor in that time.
class InheritanceGuard {
 public:
  InheritanceGuard();
  ~InheritanceGuard();
  InheritanceGuard(const InheritanceGuard&) = delete;
  InheritanceGuard& operator=(const InheritanceGuard&) = delete;

  /// The child must call this first, because nothing ends its copy of the guard.
  static void forget_in_child();

 private:
  std::lock_guard<std::mutex> lock_;
};

/// Returns an error whose text is `what`, a colon and strerror(errno).
inline tl::unexpected<Error> fail_with_errno(const std::string& what) {
  return fail(ErrorCode::unsupported, what + ": " + std::strerror(errno));
}

}  // namespace lockstep::programs
