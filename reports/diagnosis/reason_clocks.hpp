#pragma once
// Which fault of a clock can have made two holds meet. One that comes to less than what has to be
// explained, or of a clock that had no say in it, did not.

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// The clocks of a holder and of those who judged its lease, from `since`, when the lease was
/// granted or last renewed, until it ended. Each answer is null where no clock explains so much.
class ReasonClocks {
 public:
  ReasonClocks(const Outcome& outcome, const Incident& incident, WorldTime since);

  /// The lease ended so much too early, because who measured it has a fast clock.
  const FaultSpan* ran_fast(Duration missing) const;
  /// The same, because the server's clock was set ahead meanwhile.
  const FaultSpan* set_ahead(Duration missing) const;
  /// The same, because who judged it by a time that the holder had written has another time.
  const FaultSpan* set_apart(Duration missing) const;

  /// The holder believed for so much too long, because its clock ran slower than the judge's.
  const FaultSpan* ran_apart(Duration overrun) const;
  /// The same, because the clock that its own deadline is on was set back under the hold.
  const FaultSpan* set_back(Duration overrun) const;

 private:
  Duration gained(const std::string& node, WorldTime until) const;
  Duration ahead(const std::string& node, WorldTime at) const;
  const FaultSpan* greatest(std::string_view kind, const std::string& node) const;
  std::int64_t amount_of(const FaultSpan& fault) const;
  bool was_ignored(const ServiceEvent& event) const;

  const Outcome& outcome_;
  const Record& record_;
  WorldTime since_;
  WorldTime ended_;
  std::string holder_;
  std::vector<std::string>
      judges_;  // the server, the clients that may have found it over, the other servers
};

}  // namespace lockstep::reports
