#include "programs/descriptor.hpp"

#include <atomic>

namespace lockstep::programs {
namespace {

std::mutex inheritance_mutex;
std::atomic<bool> is_child_inheriting = false;

}  // namespace

void Descriptor::close() {
  if (number_ < 0) return;
  ::close(release());
  if (is_child_inheriting) const std::lock_guard wait(inheritance_mutex);
}

InheritanceGuard::InheritanceGuard() : lock_(inheritance_mutex) {
  is_child_inheriting = true;
}

InheritanceGuard::~InheritanceGuard() {
  is_child_inheriting = false;
}

void InheritanceGuard::forget_in_child() {
  is_child_inheriting = false;
}

}  // namespace lockstep::programs
