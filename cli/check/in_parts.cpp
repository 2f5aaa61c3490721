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

/// A part of which nothing is to be told but how much it was.
struct Fine {
  HistoryFile file;
  std::size_t operations = 0;
  Holdings holdings{};
};

class PartsJudge {
 public:
  PartsJudge(const Model& model, const Terms& terms, const RecordingTerms& recording)
      : model_(model), terms_(terms), recording_(recording) {}

  /// False where the history must be read as a whole.
  bool judge(HistoryFile part) {
    if (!settle(part, recording_) || !check_calls(part)) return false;
    const auto operations = operations_of(part.history);
    if (!operations) return false;
    const Judged judged = model_.check(*operations, terms_);
    if (!judged) return false;
    Holdings holdings = holdings_of(*operations, same_process);
    if (judged->status != Status::holds || !holdings.overlaps.empty()) {
      let_go();
      keep(std::move(part));
      ended_.clear();
      return true;
    }
    remember_closest(part, *operations, holdings);
    let_go();
    last_ = Fine{std::move(part), operations->size(), std::move(holdings)};
    return true;
  }

  /// What is left, and how much was let go of.
  HistoryFile rest(Passed& passed) {
    if (rest_.history.empty() && last_) {
      keep(std::move(last_->file));
      closest_.resize(std::min(closest_.size(), not_in_last_));  // the rest it has itself
      closest_at_.resize(closest_.size());
    } else {
      let_go();
      closest_.clear();
      closest_at_.clear();
    }
    passed = passed_;
    passed.events -= closest_.size();
    passed.operations -= closest_.size() / 2;
    passed.holds -= closest_.size() / 4;
    rest_.history.insert(rest_.history.begin(), closest_.begin(), closest_.end());
    rest_.places.insert(rest_.places.begin(), closest_at_.begin(), closest_at_.end());
    std::set<std::int64_t> processes;
    std::set<std::string> locks;
    for (std::size_t i = 0; i < rest_.history.size(); ++i) {
      Op& op = rest_.history[i];
      op.index = static_cast<std::int64_t>(i);
      processes.insert(op.process);
      locks.insert(op.key);
    }
    for (const std::int64_t process : processes) processes_.erase(process);
    for (const std::string& lock : locks) locks_.erase(lock);
    passed.processes = processes_.size();
    passed.locks = locks_.size();
    return std::move(rest_);
  }

 private:
  void keep(HistoryFile part) {
    rest_.history.insert(rest_.history.end(), std::make_move_iterator(part.history.begin()),
                         std::make_move_iterator(part.history.end()));
    rest_.places.insert(rest_.places.end(), part.places.begin(), part.places.end());
    for (std::string& note : part.notes) add_note(rest_, std::move(note));
    if (!rest_.east) rest_.east = part.east;
  }

  void let_go() {
    if (!last_) return;
    passed_.events += last_->file.history.size();
    passed_.operations += last_->operations;
    passed_.holds += last_->holdings.holds;
    for (const Op& op : last_->file.history) {
      processes_.insert(op.process);
      locks_.insert(op.key);
    }
    last_.reset();
  }

  /// The events of a hold: acquire and release, each called and returned.
  struct WholeHold {
    History events{};
    std::vector<Place> places{};

    std::int64_t process() const { return events.front().process; }
  };

  static WholeHold whole(const HistoryFile& part, const Operations& operations, std::size_t acquire,
                         std::size_t release) {
    WholeHold hold;
    for (const Operation& one : {operations[acquire], operations[release]}) {
      for (const std::uint64_t event : {one.call, one.ret}) {
        hold.events.push_back(part.history[event]);
        hold.places.push_back(part.places[event]);
      }
    }
    return hold;
  }

  /// The two holds that came nearest to each other are told, wherever they were: within a part, or
  /// one at the end of it and the other in the next.
  void remember_closest(const HistoryFile& part, const Operations& operations,
                        const Holdings& holdings) {
    not_in_last_ = closest_.size();
    for (const auto& [key, indices] : partitions_of(operations)) {
      std::vector<CertainHold> holds = certain_holds(operations, indices);
      std::erase_if(holds, [](const CertainHold& hold) { return !hold.release; });
      for (std::size_t i = 0; i < holds.size(); ++i) {
        const bool within =
            i > 0 && holdings.closest && holds[i].acquire == holdings.closest->acquire;
        if (i > 0 && !within) continue;
        const auto before = ended_.find(key);
        if (i == 0 && before == ended_.end()) continue;
        const WholeHold first =
            within ? whole(part, operations, holds[i - 1].acquire, holds[i - 1].release.value_or(0))
                   : before->second;
        const WholeHold second =
            whole(part, operations, holds[i].acquire, holds[i].release.value_or(0));
        if (compare(first, second)) not_in_last_ = within ? 0 : first.events.size();
      }
      if (holds.empty() || ended_.size() > most_locks) continue;
      ended_[key] = whole(part, operations, holds.back().acquire, holds.back().release.value_or(0));
    }
  }

  /// True where these two are nearer to each other than all before.
  bool compare(const WholeHold& first, const WholeHold& second) {
    const Duration gap = second.events[1].time - first.events[2].time;
    if (first.process() == second.process() || (gap_ && *gap_ <= gap)) return false;
    gap_ = gap;
    closest_ = first.events;
    closest_at_ = first.places;
    closest_.insert(closest_.end(), second.events.begin(), second.events.end());
    closest_at_.insert(closest_at_.end(), second.places.begin(), second.places.end());
    return true;
  }

  static constexpr std::size_t most_locks = 100'000;

  const Model& model_;
  const Terms& terms_;
  const RecordingTerms& recording_;
  HistoryFile rest_;
  std::optional<Fine> last_;  // a part stays, so that there is one to tell of
  Passed passed_;
  std::unordered_set<std::int64_t> processes_;
  std::unordered_set<std::string> locks_;
  std::map<std::string, WholeHold> ended_;  // of each lock the last hold of the part before
  std::optional<Duration> gap_;
  History closest_;              // the events of both holds
  std::size_t not_in_last_ = 0;  // so many of them are of parts before last_
  std::vector<Place> closest_at_;
};

/// Lines or rows in plain UTF-8.
bool can_be_parted(const CheckRequest& request, std::uintmax_t least) {
  const std::optional<PlainHistory> plain = plain_history(request, least);
  return plain && (plain->format == HistoryFormat::jsonl || plain->format == HistoryFormat::csv ||
                   HistoryParts::can_be_lines(plain->beginning));
}

}  // namespace

std::optional<CheckCase> check_in_parts(const CheckRequest& request, const Model* model,
                                        const Terms& terms, std::uintmax_t least) {
  if (model == nullptr) model = find_model("owner-mutex");
  const bool starts_anew = model->name == "owner-mutex" || model->name == "mutex";
  const Checked<std::optional<std::int64_t>> unit = time_unit_of(request);
  if (!starts_anew || !unit || !can_be_parted(request, least)) return std::nullopt;
  const RecordingTerms recording{.unit = *unit};
  PartsJudge judge(*model, terms, recording);
  HistoryParts parts(request.files.front());
  while (true) {
    FileResult<std::optional<HistoryFile>> read = parts.next();
    if (!read) return std::nullopt;
    std::optional<HistoryFile> part = std::move(*read);
    if (!part) break;
    if (!judge.judge(std::move(*part))) return std::nullopt;
  }
  CheckCase checked{request, *model, {}, {}, {}};
  checked.recorded.file = judge.rest(checked.passed);
  if (checked.recorded.file.history.empty()) return std::nullopt;
  checked.recorded.sources.push_back(
      {request.files.front(), {}, std::string(name_of(parts.format()))});
  return checked;
}

}  // namespace lockstep
