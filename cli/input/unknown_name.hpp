#pragma once
// Errors for a name that Lockstep does not know.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"

namespace lockstep {

/// Suggests the nearest name. Otherwise lists the names, or refers to `lockstep list TOPIC` if
/// there are many.
std::string advice_for_name(const std::string& typed, const std::vector<std::string>& known,
                            const std::string& topic);

/// Also knows the names that other commands use.
std::string advice_for_fault(const std::string& typed);

/// Users often type a product or a library, so this error lists the locks that match `typed`.
tl::unexpected<Complaint> unknown_lock(std::string what, const std::string& typed,
                                       const std::vector<std::string>& known);

}  // namespace lockstep
