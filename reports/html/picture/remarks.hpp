#pragma once
// What is wrong with a moment of a run, in two words, and how grave that is.

#include <vector>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

std::vector<Remark> remarks(const Outcome& outcome, const Scene& scene, const Moment& moment);

}  // namespace lockstep::reports
