#pragma once
// Reports the events that are inconsistent or that leave a hold open to doubt, and the patterns
// that would settle them.

#include <map>
#include <set>
#include <string>

#include "formats/logs/holds/holders.hpp"
#include "formats/logs/holds/pattern_report.hpp"

namespace lockstep {

class Doubts {
 public:
  Doubts(LogEvents& log, PatternReport& advice) : log_(log), advice_(advice) {}

  void acquired_twice(const Holder& holder, const MarkedLine& line);
  /// The line releases or uses a lock, and no line acquired it.
  void acquisition_is_missing(const Holder& holder, const MarkedLine& line);
  /// The hold has no release line, and is certain until `end`.
  void release_is_missing(const Holder& holder, const LineMark& end, bool lease_ended);
  void renewed_by_another(const Holder& holder, const MarkedLine& line);
  /// The owner stopped waiting at this line, and no line says that it acquired the lock or gave up.
  void may_have_proceeded(const Holder& holder, const LineMark& mark);
  void never_acquired(const LockState& lock);

  /// Compares a hold that begins with the open holds of locks that may be the same lock, and with
  /// the newest open hold of its own lock.
  void on_begin(Holder& holder);
  /// Compares a hold that a line ends with the holds that it overlaps.
  void on_release(const Holder& holder, std::uint16_t qualifier);
  void on_end(Holder& holder, const LineMark& end, bool is_inferred);
  /// The holder's host wrote a line about a lock that no pattern explains.
  static void on_unexplained(Holder& holder, const LineKind& kind);

 private:
  /// Whether a doubt is the first of its sort about this lock, so that it is worth a sentence.
  bool is_first(const char* sort, const LockState& lock);
  void inconsistent(const LineKind& kind, const std::string& why);
  void suggest_release(const Holder& holder);
  void check_same_lock(const Holder& holder, const Holder& other);
  void check_scope(const Holder& holder, const Holder& other);
  void check_copy(Holder& holder, const LineMark& end, bool is_inferred);
  std::string time_of(const LineMark& mark) const;
  std::string place_of(const LineMark& mark) const;
  bool reports_others(const LineKind& kind);

  LogEvents& log_;
  PatternReport& advice_;
  Holders unnamed_;
  Holders named_;
  Holders vague_;
  std::set<std::pair<std::string, const LockState*>> reported_;
  std::map<const LineKind*, bool> relays_;
  std::set<const EventPattern*> within_holds_;
};

}  // namespace lockstep
