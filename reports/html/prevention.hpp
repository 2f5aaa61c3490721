#pragma once
// How to prevent a violation, as a part of a page: what to change, and which faults it took.

#include <string>

#include "core/outcome.hpp"
#include "reports/html/picture/picture.hpp"

namespace lockstep::reports {

/// HTML, with names as in the picture of that outcome; empty when nothing was violated.
std::string prevention(const Outcome& outcome, const Picture& picture);

}  // namespace lockstep::reports
