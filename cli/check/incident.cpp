#include "cli/check/incident.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <fstream>

#include "checker/holds.hpp"
#include "core/sorting.hpp"
#include "formats/logs/lock_event.hpp"
#include "formats/time/timestamp.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_other_overlaps = 5;
constexpr std::size_t max_quoted_width = 140;

/// Formats times as the files write them. Shows the date only if the history spans several days.
class TimeFormatter {
 public:
  explicit TimeFormatter(const CheckCase& checked)
      : timed_(has_timestamps(checked)),
        dated_(checked.file().utc_offset_minutes.has_value()),
        utc_offset_minutes_(checked.file().utc_offset_minutes.value_or(0)) {
    if (!dated_) return;
    if (checked.running) {
      one_day_ = day_of(checked.running->first) == day_of(checked.running->last);
      return;
    }
    const History& history = checked.file().history;
    if (history.empty()) return;
    const auto [first, last] = std::minmax_element(
        history.begin(), history.end(), [](const Op& a, const Op& b) { return a.time < b.time; });
    one_day_ = day_of(first->time) == day_of(last->time);
  }

  static bool has_timestamps(const CheckCase& checked) {
    if (const auto& all = checked.running) {
      return all->first != WorldTime{} || all->last != WorldTime{};
    }
    return std::any_of(checked.file().history.begin(), checked.file().history.end(),
                       [](const Op& op) { return op.time != WorldTime{}; });
  }

  bool are_known() const { return timed_; }

  std::string operator()(WorldTime at) const {
    if (!dated_) return length(at - WorldTime{});
    const std::string text = format_timestamp(nanos(at), utc_offset_minutes_);
    const bool no_day = text.starts_with("1970-01-0");  // the files have only times of day
    if (one_day_ || no_day) return text.substr(text.find(' ') + 1);
    return text.starts_with("197") ? text.substr(5) : text;  // the files have no year
  }

  /// "0.7 s", "12 ms"
  static std::string length(Duration length) {
    if (length < 100ms) return brief(length);
    const auto ms = std::chrono::round<std::chrono::milliseconds>(length);
    return fmt::format("{} s", static_cast<double>(ms.count()) / 1000);
  }

 private:
  std::string day_of(WorldTime at) const {
    return format_timestamp(nanos(at), utc_offset_minutes_).substr(0, 10);
  }

  bool timed_;
  bool dated_;
  int utc_offset_minutes_;
  bool one_day_ = false;
};

std::string lock_label(const std::string& key) {
  return key.empty() ? "the lock" : printable(key);
}

bool is_inferred_release(const Operation& release) {
  return release.invoked->error == unlogged_release;
}

/// Returns the source line at `at`. Reads it from disk if the file's content was not kept.
std::string source_line(const SourceFile& source, const Place& at) {
  std::string line;
  if (source.content.empty()) {
    std::ifstream file(source.path, std::ios::binary);
    file.seekg(static_cast<std::streamoff>(at.byte));
    std::getline(file, line);
  } else if (at.byte < source.content.size()) {
    line = source.content.substr(at.byte, source.content.find('\n', at.byte) - at.byte);
  }
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

bool has_second_resolution(const CheckCase& checked) {
  const History& history = checked.file().history;
  const auto is_timed = [](const Op& op) { return op.time != WorldTime{}; };
  return !checked.discarded.has_fractions && std::ranges::any_of(history, is_timed) &&
         std::ranges::none_of(history, [](const Op& op) { return has_fraction(op.time); });
}

/// Whether another host acquired the lock at the same timestamp at which it was released. A
/// handover counts only if there are several writers, because one writer's lines are in order.
bool has_same_instant_handover(const LoggedIncident& incident) {
  const Holdings& all = incident.holdings;
  if (!all.overlaps.empty()) {
    return std::ranges::all_of(all.overlaps, [](const Overlap& one) {
      return one.ended && one.length() == Duration::zero();
    });
  }
  return incident.checked.recorded.writers > 1 && all.closest &&
         all.closest->gap == Duration::zero();
}

class IncidentPrinter {
 public:
  IncidentPrinter(const LoggedIncident& incident, std::ostream& out)
      : incident_(incident), times_(incident.checked), out_(out) {}

  void print() {
    std::vector<Overlap> overlaps = incident_.holdings.overlaps;
    if (overlaps.empty()) {
      print_no_overlap();
      return;
    }
    sort_stably(overlaps,
                [](const Overlap& a, const Overlap& b) { return a.length() > b.length(); });
    if (const std::vector<std::string> open = incident_.ambiguities(); !open.empty()) {
      print_ambiguities(open);
      out_ << "according to the files, ";
    } else if (!incident_.decided() && incident_.skew == 0ns) {
      out_
          << "too close to tell: both events have the same timestamp. By the order of the lines,\n";
    } else if (!incident_.decided()) {
      out_ << fmt::format("too close to tell: clocks may be {} apart. By the timestamps,\n",
                          TimeFormatter::length(incident_.skew.value_or(0ns)));
    }
    out_ << describe_overlap(overlaps.front()) << "\n";
    print_evidence(overlaps.front());
    if (overlaps.size() == 1) return;
    out_ << fmt::format("  this is the longest of {} overlaps\n",
                        grouped(overlaps.size() + incident_.holdings.unlisted));
    for (std::size_t i = 1; i < std::min(overlaps.size(), max_other_overlaps + 1); ++i) {
      out_ << "  " << describe_overlap(overlaps[i]) << "\n";
    }
  }

 private:
  std::string owner(std::size_t operation) const {
    return printable(owner_of(incident_.operations[operation]));
  }

  std::string describe_overlap(const Overlap& one) const {
    std::string text = fmt::format("{} and {} both held {}", owner(one.earlier), owner(one.later),
                                   lock_label(one.key));
    if (times_.are_known()) text += describe_span(one);
    if (one.key.empty() && incident_.checked.recorded.of_locks) {
      text += "; no line names the lock, so a single lock is assumed";
    }
    return text;
  }

  /// " from 10:15:02.300 to 10:15:03.000 (0.7 s)"
  std::string describe_span(const Overlap& one) const {
    if (!one.ended) return fmt::format(" from {} to the end of the log", times_(one.from));
    const bool inferred = is_inferred_release(incident_.operations[*one.ended]);
    if (!inferred || one.length() > 0ns) {
      return fmt::format(" from {} to {} ({}{})", times_(one.from), times_(one.to),
                         TimeFormatter::length(one.length()), inferred ? " at least" : "");
    }
    const bool known = one.other && !is_inferred_release(incident_.operations[*one.other]);
    const std::string other =
        known ? fmt::format("{} released it at {}, but ", owner(*one.other),
                            times_(incident_.operations[*one.other].invoked->time))
              : std::string();
    return fmt::format(" at {}; {}no line says when {} released it", times_(one.from), other,
                       owner(*one.ended));
  }

  void print_evidence(const Overlap& one) {
    print_event(*incident_.operations[one.earlier].completed, "acquired it");
    print_event(*incident_.operations[one.later].completed, "acquired it");
    if (!one.ended) return;
    const Operation& end = incident_.operations[*one.ended];
    if (!is_inferred_release(end)) {
      print_event(*end.invoked, "released it");
    } else if (one.length() > 0ns) {
      print_event(*end.invoked, "was last seen holding it and logged no release");
    }
  }

  /// Prints the time, owner and action of an event, and quotes its source line.
  void print_event(const Op& op, std::string_view what) {
    const HistoryFile& file = incident_.checked.file();
    const Place at = file.places[static_cast<std::size_t>(&op - file.history.data())];
    const SourceFile& source = incident_.checked.recorded.sources[at.file];
    const std::string who = op.owner.empty() ? fmt::format("process {}", op.process) : op.owner;
    const std::string when = times_.are_known() ? times_(op.time) + "  " : std::string();
    out_ << fmt::format("  {}{} {}, {}:{}\n", when, printable(who), what, printable(source.path),
                        to_text(at));
    if (at.line == 0) return;
    const std::string text = source_line(source, at);
    if (text.size() < 3) return;  // only the opening brace of an object
    const bool cut = text.size() > max_quoted_width;
    out_ << fmt::format("      {}{}\n", printable(text.substr(0, max_quoted_width)),
                        cut ? "..." : "");
  }

  /// Prints why the files cannot answer the question.
  void print_ambiguities(const std::vector<std::string>& reasons) {
    out_ << "cannot determine whether two clients held a lock at once\n";
    for (const std::string& reason : reasons) out_ << "  " << printable(reason) << "\n";
  }

  void print_no_overlap() {
    if (!incident_.checked.file().ambiguities.empty()) {
      print_ambiguities(incident_.checked.file().ambiguities);
      return;
    }
    const Holdings& all = incident_.holdings;
    const std::optional<Handover>& closest = all.closest;
    const std::string near =
        !closest ? std::string()
                 : fmt::format("{} released {} at {}, {} before {} acquired it",
                               owner(closest->release), lock_label(closest->key),
                               times_(incident_.operations[closest->release].invoked->time),
                               TimeFormatter::length(closest->gap), owner(closest->acquire));
    if (!incident_.decided()) {
      const Duration skew = incident_.skew.value_or(0ns);
      const std::string why = skew == 0ns
                                  ? "both events have the same timestamp"
                                  : "clocks may be " + TimeFormatter::length(skew) + " apart";
      out_ << fmt::format("too close to tell: {}, and\n  {}\n", why, near);
      return;
    }
    out_ << fmt::format("no two clients held a lock at once: {} of {}\n",
                        counted(all.holds + incident_.checked.discarded.holds, "acquisition"),
                        counted(all.locks + incident_.checked.discarded.locks, "lock"));
    if (closest && times_.are_known()) out_ << fmt::format("  closest handover: {}\n", near);
  }

  const LoggedIncident& incident_;
  TimeFormatter times_;
  std::ostream& out_;
};

}  // namespace

std::vector<std::string> LoggedIncident::ambiguities() const {
  const HistoryFile& file = checked.file();
  const bool shared = checked.model.name.ends_with("semaphore");
  const auto file_of = [&](std::size_t operation) {
    const Op* const op = operations[operation].completed;
    return file.places[static_cast<std::size_t>(op - file.history.data())].file;
  };
  std::vector<std::string> why;
  for (const Unsettled& part : file.unsettled) {
    if (part.everything) why.push_back(part.why);
  }
  if (!why.empty()) return why;
  for (const Overlap& one : holdings.overlaps) {
    const std::size_t earlier = file_of(one.earlier);
    const std::size_t later = file_of(one.later);
    const auto open =
        std::find_if(file.unsettled.begin(), file.unsettled.end(), [&](const Unsettled& part) {
          if (!part.file) return !shared && part.key == one.key;
          return earlier != later && (part.file == earlier || part.file == later);
        });
    if (open == file.unsettled.end()) return {};
    if (std::find(why.begin(), why.end(), open->why) == why.end()) why.push_back(open->why);
  }
  return why;
}

void LoggedIncident::settle_skew() {
  if (const auto& clocks = checked.recorded.clocks; clocks && (skew || clocks->differ)) {
    skew = std::min(skew.value_or(clocks->most), clocks->most);
  }
  if (!skew && has_same_instant_handover(*this) && has_second_resolution(checked)) {
    skew = Duration::zero();
  }
}

bool LoggedIncident::decided() const {
  if (holdings.overlaps.empty() && !checked.file().ambiguities.empty()) return false;
  if (!ambiguities().empty()) return false;
  return !skew || decided_within(holdings, operations, *skew, checked.same_clock());
}

bool is_incident(const CheckCase& checked) {
  const bool dated = checked.file().utc_offset_minutes.has_value();
  const bool only_locks =
      std::all_of(checked.file().history.begin(), checked.file().history.end(), [](const Op& op) {
        return op.process == nemesis_process || op.f == "acquire" || op.f == "release";
      });
  return only_locks && (dated || checked.recorded.of_locks ||
                        (checked.request.model.empty() && TimeFormatter::has_timestamps(checked)));
}

void print_incident(const LoggedIncident& incident, std::ostream& out) {
  IncidentPrinter(incident, out).print();
}

void write_overlaps(JsonWriter& json, const LoggedIncident& incident) {
  json.key("overlaps").array();
  for (const Overlap& one : incident.holdings.overlaps) {
    const auto place = [&](const Op& op) {
      const HistoryFile& file = incident.checked.file();
      return incident.checked.where(
          file.places[static_cast<std::size_t>(&op - file.history.data())]);
    };
    json.object().field("key", one.key);
    json.field("earlier", owner_of(incident.operations[one.earlier]));
    json.field("earlier_at", place(*incident.operations[one.earlier].completed));
    json.field("later", owner_of(incident.operations[one.later]));
    json.field("later_at", place(*incident.operations[one.later].completed));
    json.field("from_ns", nanos(one.from)).field("to_ns", nanos(one.to)).end();
  }
  json.end();
}

}  // namespace lockstep
