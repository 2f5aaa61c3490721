#include "engine/test/test_progress.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "harness/run_count.hpp"

namespace lockstep {
namespace {

/// The CPU time of a process and of all its descendants, living or not. In proc(5), these are the
/// fields 14 to 17 of `stat`.
Duration cpu_time_of_tree(const std::string& pid) {
  const std::filesystem::path process = "/proc/" + pid;
  std::string text;
  std::getline(std::ifstream(process / "stat"), text);
  std::istringstream fields(text.substr(std::min(text.rfind(')'), text.size())));
  std::string skipped;
  for (int field = 2; field < 14; ++field) fields >> skipped;
  Duration total{};
  std::int64_t ticks = 0;
  for (int field = 14; field <= 17 && fields >> ticks; ++field) {
    total += Duration(1s) * ticks / ::sysconf(_SC_CLK_TCK);
  }
  std::error_code gone;
  for (std::filesystem::directory_iterator task(process / "task", gone), end; !gone && task != end;
       task.increment(gone)) {
    std::ifstream children(task->path() / "children");
    for (std::string child; children >> child;) total += cpu_time_of_tree(child);
  }
  return total;
}

}  // namespace

TestProgress::TestProgress(JobObserver& observer, Duration limit)
    : observer_(observer),
      limit_(limit),
      cpu_before_(cpu_time_of_tree("self")),
      runs_before_(finished_runs()) {
  observer_.watch([this] { return line(); });
}

TestProgress::~TestProgress() {
  observer_.watch(nullptr);
}

TestProgress::Phase::Phase(TestProgress& progress, std::string name) : progress_(progress) {
  const std::lock_guard lock(progress_.mutex_);
  if (progress_.phases_.empty()) progress_.search_paused_ = Clock::now();
  name_ = progress_.phases_.insert(progress_.phases_.end(), std::move(name));
}

TestProgress::Phase::~Phase() {
  const std::lock_guard lock(progress_.mutex_);
  progress_.phases_.erase(name_);
  if (!progress_.phases_.empty()) return;
  // The time in which the search made no progress says nothing about its speed.
  const Duration lost = Clock::now() - std::max(progress_.search_paused_, progress_.work_grew_);
  progress_.round_began_ += lost;
  progress_.work_grew_ += lost;
}

void TestProgress::note(const assess::Symptom& symptom) {
  const std::lock_guard lock(mutex_);
  if (found_.contains({symptom.kind, symptom.id})) return;
  const Duration elapsed = Clock::now() - begin_;
  found_[{symptom.kind, symptom.id}] = {elapsed, cpu_time_of_tree("self") - cpu_before_};
  if (symptom.kind == FindingKind::bug && !first_bug_) first_bug_ = elapsed;
}

void TestProgress::update(const assess::SearchProgress& progress,
                          const std::optional<assess::Symptom>& symptom) {
  std::unique_lock lock(mutex_);
  const Clock::time_point now = Clock::now();
  if (progress.is_new_round) last_round_ = now - std::exchange(round_began_, now);
  if (progress.is_new_round || progress.work_done != search_.work_done) work_grew_ = now;
  search_ = progress;
  if (symptom) note(*symptom);
  if (progress.work_planned > 0) estimate_ = now - begin_ + time_needed();
  if (!symptom || symptom->property != assess::program_error_property ||
      progress.program_error.empty() || std::exchange(has_shown_error_, true))
    return;
  lock.unlock();
  announce("note: a program failed: " + progress.program_error);
}

void TestProgress::update(const directed::RaceProgress& progress) {
  const std::lock_guard lock(mutex_);
  if (races_.planned == 0) races_began_ = Clock::now();
  races_ = progress;
}

std::pair<Duration, Duration> TestProgress::note_race(FindingKind kind,
                                                      const std::string& requests) {
  note({kind, requests, ""});
  return time_to({kind, requests, ""});
}

std::string TestProgress::time_left_text(Duration needed) const {
  const Duration left = std::max<Duration>(limit_ - (Clock::now() - begin_), 0s);
  if (needed <= left) return fmt::format("about {} left", format_wait(needed));
  return fmt::format("at most {} left of about {} needed", format_wait(left), format_wait(needed));
}

Duration TestProgress::time_needed() const {
  // The observation counts as four short runs, so its weight falls as the trials end.
  const auto done = static_cast<std::int64_t>(search_.work_done);
  const Duration per_work = (last_round_ + (work_grew_ - round_began_)) / (done + 4);
  return per_work *
         std::max<std::int64_t>(static_cast<std::int64_t>(search_.work_planned) - done, 0);
}

std::string TestProgress::line() const {
  const std::lock_guard lock(mutex_);
  const auto count = [this](FindingKind kind) {
    const auto found =
        std::ranges::count_if(found_, [kind](const auto& one) { return one.first.first == kind; });
    return counted(static_cast<std::uint64_t>(found), name_of(kind));
  };
  // A plugin runs in child processes, so only the search knows those runs.
  const std::uint64_t runs = std::max(finished_runs() - runs_before_, search_.runs);
  std::string text = fmt::format("{}, {}, {}", counted(runs, "run"), count(FindingKind::bug),
                                 count(FindingKind::risk));
  if (races_.planned > 0) {
    text += fmt::format(", {} of {}", grouped(races_.tested_races),
                        counted(races_.planned_races, "overlap"));
    if (races_.done == 0) return text;
    const Duration each = (Clock::now() - races_began_) / races_.done;
    return text + ", " +
           time_left_text(each * static_cast<std::int64_t>(races_.planned - races_.done));
  }
  if (!phases_.empty()) return text + ", " + phases_.back();
  if (search_.work_planned == 0)
    return text + (runs == 0 ? ", preparing and observing" : ", observing");
  if (!search_.fault.empty()) text += fmt::format(", testing {}", search_.fault);
  return text + ", " + time_left_text(time_needed());
}

std::pair<Duration, Duration> TestProgress::time_to(const assess::Symptom& symptom) const {
  const std::lock_guard lock(mutex_);
  return found_.at({symptom.kind, symptom.id});
}

}  // namespace lockstep
