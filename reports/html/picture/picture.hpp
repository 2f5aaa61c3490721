#pragma once
// A run as a picture that needs no script: time runs down, each moment is a row, and beside its
// sentence stand those who witnessed it: clients, the lock service, the data. `picture_css` of
// reports_embedded.hpp is its style.

#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

class Picture {
 public:
  /// The outcome must outlive it.
  explicit Picture(const Outcome& outcome);

  /// Nobody ever held a lock or waited for one: there is nothing to draw.
  bool empty() const;
  /// An ordered list, whose rows have the ids PREFIX1, PREFIX2 and so on.
  std::string html(std::string_view prefix = "moment-") const;
  /// Text as HTML, with the names of the clients in the colours of their lanes.
  std::string named(std::string_view text) const;

 private:
  std::string say(std::size_t index) const;

  const Outcome& outcome_;
  Scene scene_;
};

}  // namespace lockstep::reports
