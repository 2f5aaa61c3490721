#include "cli/check/in_parts.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>

#include "checker/holds.hpp"
#include "checker/linearizable.hpp"
#include "cli/check/streaming.hpp"
#include "formats/history/parts.hpp"

namespace lockstep {
namespace {

bool same_process(const Operation& a, const Operation& b) {
  return a.process() == b.process();
}

/// A part without a violation. The output needs only its counts.
struct CleanPart {
  HistoryFile file;
  std::size_t operations = 0;
  Holdings holdings{};
};

class PartChecker {
 public:
  PartChecker(const Model& model, const Terms& terms, const RecordingOptions& recording)
      : model_(model), terms_(terms), recording_(recording) {}

  /// Returns false if the history must be read as a whole instead.
  bool add(HistoryFile part) {
    if (!normalize_recording(part, recording_) || !check_calls(part)) return false;
    const auto operations = operations_of(part.history);
    if (!operations) return false;
    const Judged judged = model_.check(*operations, terms_);
    if (!judged) return false;
    Holdings holdings = holdings_of(*operations, same_process);
    if (judged->status != Status::holds || !holdings.overlaps.empty()) {
      discard_last();
      keep(std::move(part));
      last_holds_.clear();
      return true;
    }
    remember_closest(part, *operations, holdings);
    discard_last();
    last_ = CleanPart{std::move(part), operations->size(), std::move(holdings)};
    return true;
  }

  /// Returns the events that were kept, and counts the discarded ones in `discarded`.
  HistoryFile take_remaining(DiscardedCounts& discarded) {
    if (kept_.history.empty() && last_) {
      keep(std::move(last_->file));
      // The last part already contains the other events of the closest handover.
      closest_.resize(std::min(closest_.size(), closest_before_last_));
      closest_places_.resize(closest_.size());
    } else {
      discard_last();
      closest_.clear();
      closest_places_.clear();
    }
    discarded = discarded_;
    discarded.events -= closest_.size();
    discarded.operations -= closest_.size() / 2;
    discarded.holds -= closest_.size() / 4;
    kept_.history.insert(kept_.history.begin(), closest_.begin(), closest_.end());
    kept_.places.insert(kept_.places.begin(), closest_places_.begin(), closest_places_.end());
    std::set<std::int64_t> processes;
    std::set<std::string> locks;
    for (std::size_t i = 0; i < kept_.history.size(); ++i) {
      Op& op = kept_.history[i];
      op.index = static_cast<std::int64_t>(i);
      processes.insert(op.process);
      locks.insert(op.key);
    }
    for (const std::int64_t process : processes) processes_.erase(process);
    for (const std::string& lock : locks) locks_.erase(lock);
    discarded.processes = processes_.size();
    discarded.locks = locks_.size();
    return std::move(kept_);
  }

 private:
  void keep(HistoryFile part) {
    kept_.history.insert(kept_.history.end(), std::make_move_iterator(part.history.begin()),
                         std::make_move_iterator(part.history.end()));
    kept_.places.insert(kept_.places.end(), part.places.begin(), part.places.end());
    for (std::string& note : part.notes) add_note(kept_, std::move(note));
    if (!kept_.utc_offset_minutes) kept_.utc_offset_minutes = part.utc_offset_minutes;
  }

  void discard_last() {
    if (!last_) return;
    discarded_.events += last_->file.history.size();
    discarded_.operations += last_->operations;
    discarded_.holds += last_->holdings.holds;
    for (const Op& op : last_->file.history) {
      discarded_.has_fractions |= has_fraction(op.time);
      processes_.insert(op.process);
      locks_.insert(op.key);
    }
    last_.reset();
  }

  /// The four events of a hold: the call and the return of its acquire and of its release.
  struct HoldEvents {
    History events{};
    std::vector<Place> places{};

    std::int64_t process() const { return events.front().process; }
  };

  static HoldEvents hold_events(const HistoryFile& part, const Operations& operations,
                                std::size_t acquire, std::size_t release) {
    HoldEvents hold;
    for (const Operation& one : {operations[acquire], operations[release]}) {
      for (const std::uint64_t event : {one.call, one.ret}) {
        hold.events.push_back(part.history[event]);
        hold.places.push_back(part.places[event]);
      }
    }
    return hold;
  }

  /// Tracks the closest handover, because the output reports it. Its two holds may be in one part,
  /// or at the end of one part and the start of the next.
  void remember_closest(const HistoryFile& part, const Operations& operations,
                        const Holdings& holdings) {
    closest_before_last_ = closest_.size();
    for (const auto& [key, indices] : partitions_of(operations)) {
      std::vector<CertainHold> holds = certain_holds(operations, indices);
      std::erase_if(holds, [](const CertainHold& hold) { return !hold.release; });
      for (std::size_t i = 0; i < holds.size(); ++i) {
        const bool within =
            i > 0 && holdings.closest && holds[i].acquire == holdings.closest->acquire;
        if (i > 0 && !within) continue;
        const auto before = last_holds_.find(key);
        if (i == 0 && before == last_holds_.end()) continue;
        const HoldEvents first = within ? hold_events(part, operations, holds[i - 1].acquire,
                                                      holds[i - 1].release.value_or(0))
                                        : before->second;
        const HoldEvents second =
            hold_events(part, operations, holds[i].acquire, holds[i].release.value_or(0));
        if (record_if_closest(first, second)) {
          closest_before_last_ = within ? 0 : first.events.size();
        }
      }
      if (holds.empty() || last_holds_.size() > max_tracked_locks) continue;
      last_holds_[key] =
          hold_events(part, operations, holds.back().acquire, holds.back().release.value_or(0));
    }
  }

  /// Records the two holds and returns true if their handover is the closest so far.
  bool record_if_closest(const HoldEvents& first, const HoldEvents& second) {
    const Duration gap = second.events[1].time - first.events[2].time;
    if (first.process() == second.process() || (gap_ && *gap_ <= gap)) return false;
    gap_ = gap;
    closest_ = first.events;
    closest_places_ = first.places;
    closest_.insert(closest_.end(), second.events.begin(), second.events.end());
    closest_places_.insert(closest_places_.end(), second.places.begin(), second.places.end());
    return true;
  }

  static constexpr std::size_t max_tracked_locks = 100'000;

  const Model& model_;
  const Terms& terms_;
  const RecordingOptions& recording_;
  HistoryFile kept_;
  std::optional<CleanPart> last_;  // kept so that the output has a part to describe
  DiscardedCounts discarded_;
  std::unordered_set<std::int64_t> processes_;
  std::unordered_set<std::string> locks_;
  std::map<std::string, HoldEvents> last_holds_;  // each lock's last hold in earlier parts
  std::optional<Duration> gap_;
  History closest_;                      // the events of the closest handover
  std::size_t closest_before_last_ = 0;  // how many of those are from parts before last_
  std::vector<Place> closest_places_;
};

/// Only lines or rows in plain UTF-8 can be split.
bool can_be_split(const CheckRequest& request, std::uintmax_t min_size) {
  const std::optional<PlainHistory> plain = plain_history(request, min_size);
  return plain && (plain->format == HistoryFormat::jsonl || plain->format == HistoryFormat::csv ||
                   HistoryParts::is_array_of_lines(plain->beginning));
}

}  // namespace

std::optional<CheckCase> check_in_parts(const CheckRequest& request, const Model* model,
                                        const Terms& terms, std::uintmax_t min_size) {
  if (model == nullptr) model = find_model("owner-mutex");
  const bool parts_are_independent = model->name == "owner-mutex" || model->name == "mutex";
  const Checked<std::optional<std::int64_t>> unit = time_unit_of(request);
  if (!parts_are_independent || !unit || !can_be_split(request, min_size)) return std::nullopt;
  const RecordingOptions recording{.unit = *unit};
  PartChecker checker(*model, terms, recording);
  HistoryParts parts(request.files.front());
  while (true) {
    FileResult<std::optional<HistoryFile>> read = parts.next();
    if (!read) return std::nullopt;
    std::optional<HistoryFile> part = std::move(*read);
    if (!part) break;
    if (!checker.add(std::move(*part))) return std::nullopt;
  }
  CheckCase checked{request, *model, {}, {}, {}};
  checked.recorded.file = checker.take_remaining(checked.discarded);
  if (checked.recorded.file.history.empty()) return std::nullopt;
  checked.recorded.sources.push_back(
      {request.files.front(), {}, std::string(name_of(parts.format()))});
  return checked;
}

}  // namespace lockstep
