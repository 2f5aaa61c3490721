#pragma once
// Short labels, such as "two holders", that say what is wrong in a moment and how severe it is.

#include <vector>

#include "findings/diagnosis/severity.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

std::vector<Remark> remarks(const Outcome& outcome, const Scene& scene, const Moment& moment);

}  // namespace lockstep::reports
