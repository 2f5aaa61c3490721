#pragma once
// The HTML page for one run: a summary, the picture, the fixes that would have prevented the
// violation, and a zoomable chart with all details.

#include <string>

#include "core/outcome.hpp"
#include "reports/html/run_summary.hpp"

namespace lockstep::reports {

/// Returns a self-contained HTML file. The "timeline" report calls this with an empty background.
std::string timeline_page(const Outcome& outcome, const Background& background);

/// The contents of timeline/page.html, which simulated runs and recordings share.
struct TimelineContent {
  std::string title{};
  std::string header_html{};
  std::string picture_html{};  // empty if there is nothing to draw
  std::string prevention_html{};
  std::string text_report{};
  std::string data{};         // from timeline_data(), which is safe inside a <script> element
  bool is_recording = false;  // a recording has no scenario to download or replay
};
std::string render_timeline(const TimelineContent& content);

}  // namespace lockstep::reports
