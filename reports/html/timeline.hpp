#pragma once
// The page of one run: what came of it in a sentence, the picture, what would have prevented it,
// and all details for those who ask.

#include <string>

#include "core/outcome.hpp"
#include "reports/html/run_summary.hpp"

namespace lockstep::reports {

/// One self-contained file of HTML. The report "timeline" is the same without a background.
std::string timeline_page(const Outcome& outcome, const Background& background);

/// The script of the chart to scale, for pages that have its parts (timeline/page.html).
std::string chart_script();

}  // namespace lockstep::reports
