#pragma once
// Predicts when the kernel will kill this process because the machine or container is full.

namespace lockstep {

/// True if this process uses at least 64 MiB and could grow by less than 5%. `root` is the
/// directory that contains proc/ and sys/, with a trailing slash. It does not allocate, so it is
/// safe to call while another thread forks.
bool is_memory_nearly_exhausted(const char* root);

}  // namespace lockstep
