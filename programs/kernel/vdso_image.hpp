#pragma once
// The file that Lockstep maps into every real program: the time page, and the vDSO that reads it.

#include "core/result.hpp"
#include "programs/descriptor.hpp"

namespace lockstep::programs {

/// Creates a memory file with the time page, followed by the vDSO as a loader would lay it out.
Result<Descriptor> make_page_file();
/// The size of that file in bytes.
extern const std::size_t page_file_size;

}  // namespace lockstep::programs
