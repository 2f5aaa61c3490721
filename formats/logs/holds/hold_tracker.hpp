#pragma once
// Pairs each owner's acquisitions with its releases, in one pass over the events of all logs.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/holds/doubts.hpp"
#include "formats/logs/log_options.hpp"

namespace lockstep {

class HoldTracker {
 public:
  /// The names in the log must be resolved.
  HoldTracker(LogEvents& log, const LogOptions& options);

  /// Takes the events in the order of their final times.
  void add(const StoredEvent& event);
  /// Completes LogEvents::report.
  OmittedCounts finish();

 private:
  Holder& holder_of(const LineKind& kind, OwnerState& owner);
  Holder* find_subject(Holder& named, const MarkedLine& line);
  void apply(Holder& holder, const MarkedLine& line, const StoredEvent& event);
  void on_request(Holder& holder, const MarkedLine& line);
  void on_acquire(Holder& holder, const MarkedLine& line, const StoredEvent& event);
  void on_release(Holder& holder, const MarkedLine& line, std::uint16_t qualifier);
  void begin_hold(Holder& holder, const MarkedLine& line);
  void end_hold(Holder& holder, const LineMark& end, bool is_inferred = false);
  void end_unreleased(Holder& holder, bool was_superseded);
  void confirm(Holder& holder, const LineMark& mark);
  void add_hint(Holder& holder, const MarkedLine& line);
  void keep_if_closest(Holder& holder);
  void mark_overlaps(Holder& holder, const LineMark& end);
  std::int64_t process_of(Holder& holder);

  LogEvents& log_;
  const LogOptions& options_;
  PatternReport report_;
  Doubts doubts_{log_, report_};
  HoldHistory history_{options_.keep_all_holds};
  std::map<std::string, HostState> hosts_;
  std::map<std::pair<std::string, std::string>, OwnerState> owners_;
  std::map<std::string, LockState> locks_;
  std::map<std::pair<std::string, std::string>, Holder> holders_;  // by owner and lock
  std::vector<std::pair<OwnerState*, Holder*>> subjects_;          // by kind of line
  std::uint64_t order_ = 0;
  Duration closest_ = Duration::max();
  bool has_overlap_ = false;
};

}  // namespace lockstep
