#pragma once
// Draws a run as an HTML sequence diagram that needs no script. Time runs down, with one row for
// each moment and one lane for each client, lock and resource. The styles are in picture.css. Like
// an SVG chart, the diagram is built in C++ and inserted into templates as raw markup, so the code
// in this directory must escape all text itself.

#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

class Picture {
 public:
  /// `outcome` must outlive the picture.
  explicit Picture(const Outcome& outcome, const PictureFocus& focus = {});

  /// True if there is nothing to draw, because no client held a lock or waited for one.
  bool empty() const;
  /// Returns an ordered list whose rows have the ids PREFIX1, PREFIX2 and so on.
  std::string html(std::string_view prefix = "moment-") const;
  /// Escapes `text` and shows each client name in the color of its lane.
  std::string named(std::string_view text) const;

 private:
  std::string row_text(std::size_t index) const;

  const Outcome& outcome_;
  Scene scene_;
};

}  // namespace lockstep::reports
