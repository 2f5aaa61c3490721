#pragma once
// What real programs have mapped besides their own: the time page, and the vDSO that reads it.

#include "core/result.hpp"
#include "programs/descriptor.hpp"

namespace lockstep::programs {

/// A new file that holds the time page and, behind it, the vDSO as a loader would lay it out.
Result<Descriptor> make_page_file();
/// Its length in bytes.
extern const std::size_t page_file_size;

}  // namespace lockstep::programs
