#include "engine/sweep/sweep_job.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <mutex>

#include "backends/backend.hpp"
#include "core/sorting.hpp"
#include "engine/sweep/campaign_rows.hpp"
#include "engine/sweep/progress_line.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/status/run_report.hpp"
#include "harness/campaign/missing.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/search/strategies/strategy.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration rarest_commit = 500ms;
constexpr Duration status_interval = 100ms;

/// The sweep, with all that is to be asked after each run.
class Work {
 public:
  Work(const SweepJob& job, JobObserver& observer)
      : job_(job),
        observer_(observer),
        seeker_(strategy().begin(job.options)),
        rater_(job.options.base) {}
  Work(const Work&) = delete;
  Work& operator=(const Work&) = delete;
  ~Work() { observer_.watch(nullptr); }

  CampaignResult<FinishedSweep> all_at_once() {
    SweepOptions sweeping = options();
    sweeping.first_seed = job_.options.base.seed + job_.shard.index;
    sweeping.stride = job_.shard.count;
    sweeping.runs = runs_of(job_.shard, job_.runs);
    sweeping.done = [&](const RunDone& run) { add_failure(failures_, noted_failure(run)); };
    announce("");
    watch({sweeping.runs, 0, job_.budget});
    sweeping.enough = [&](const SweepResult& so_far) {
      update_status(so_far);
      return end(so_far);
    };
    return finished(sweep(*seeker_, strategy().learns, sweeping));
  }

  CampaignResult<FinishedSweep> into_a_file() {
    auto file =
        CampaignFile::take_up(job_.campaign, campaign_head(job_.options, job_.strategy, job_.runs));
    if (!file) return tl::unexpected(file.error());
    const auto missing = Missing::in(*file, job_.shard, job_.runs);
    if (!missing) return tl::unexpected(missing.error());
    const std::uint64_t ours = runs_of(job_.shard, job_.runs);
    const auto before = file->count_runs();
    if (!before) return tl::unexpected(before.error());
    announce(fmt::format("; {} of them are already in {}", grouped(ours - missing->size()),
                         job_.campaign));
    const auto seed_at = [&](std::uint64_t n) { return job_.options.base.seed + missing->at(n); };
    SweepOptions sweeping = options();
    sweeping.first_seed = 0;
    sweeping.runs = missing->size();
    sweeping.done = [&](const RunDone& run) { put(*file, run); };
    watch({ours, ours - missing->size(), job_.budget});
    sweeping.enough = [&](const SweepResult& so_far) {
      if (is_committed_ && !trouble_) update_status(so_far);  // It counts only what is on the disk.
      return trouble_ || end(so_far);
    };
    const SweepResult swept =
        sweep([&](std::uint64_t n) { return seeker_->next(seed_at(n)); }, sweeping);
    commit(*file);
    if (trouble_) return tl::unexpected(*trouble_);
    auto whole = result_of(*file);
    if (!whole) return tl::unexpected(whole.error());
    whole->interrupted = swept.interrupted;
    whole->long_holds = swept.long_holds;  // the file does not keep these three
    whole->takeovers = swept.takeovers;
    whole->shared_holds = swept.shared_holds;
    if (*before == 0) whole->uncontended_runs = swept.uncontended_runs;
    for (auto& [name, count] : whole->properties) {
      count.why_not_tested = count_of(swept, name).why_not_tested;
    }
    auto failures = file->failures();
    if (!failures) return tl::unexpected(failures.error());
    failures_ = std::move(*failures);
    for (const auto& [name, count] : whole->properties) {
      if (count.first_seed) keep(*whole, *count.first_seed);
      if (count.first_broken_seed) keep(*whole, *count.first_broken_seed);
    }
    if (whole->first_program_error_seed) keep(*whole, *whole->first_program_error_seed);
    FinishedSweep done = finished(std::move(*whole));
    done.earlier = *before;
    // The file may hold more than this shard.
    if (done.result.runs > ours) done.shard = Shard{};
    return done;
  }

 private:
  const Strategy& strategy() const { return *find_strategy(job_.strategy); }

  SweepOptions options() {
    SweepOptions sweeping;
    sweeping.workers = job_.workers;
    sweeping.note = [this](const Outcome& outcome) { return rated_pattern(outcome); };
    sweeping.bounds = job_.bounds;
    sweeping.count_states = observer_.wants_progress();
    sweeping.interrupted = &observer_.interrupted();
    if (uses_default_faults(job_.options)) sweeping.met = default_fault_affected_hold;
    return sweeping;
  }

  /// Several threads call this at once.
  std::string rated_pattern(const Outcome& outcome) {
    if (!outcome.failure.empty() || !outcome.diverged.empty()) return pattern_note(outcome, "");
    return pattern_note(outcome, rating_label(rater_.rate(outcome).symptom));
  }

  FailureRow noted_failure(const RunDone& run) {
    FailureRow failure = failure_of(run);
    has_finding_ |= rating_of(failure) && !is_harmless(failure);
    return failure;
  }

  void announce(const std::string& more) {
    if (!job_.announces_seeds) return;
    const std::uint64_t first = job_.options.base.seed;
    std::string text;
    text += job_.runs >= without_end ? fmt::format("seeds from {}", first)
            : job_.runs == 1         ? fmt::format("seed {}", first)
                                     : fmt::format("seeds {} to {}", first, first + job_.runs - 1);
    if (job_.shard.count > 1) {
      text += fmt::format(", shard {} of {} ({})", job_.shard.index + 1, job_.shard.count,
                          job_.shard.source);
    }
    observer_.announce(text + more);
  }

  void watch(const ProgressGoal& goal) {
    goal_ = goal;
    status_ = progress_line({}, goal_, {});
    observer_.watch([this] {
      const std::lock_guard lock(status_mutex_);
      return status_;
    });
  }

  void update_status(const SweepResult& so_far) {
    const Clock::time_point now = Clock::now();
    if (now - shown_ < status_interval) return;
    shown_ = now;
    const std::lock_guard lock(status_mutex_);
    status_ = progress_line(so_far, goal_, now - begin_);
  }

  bool has_failed(const SweepResult& so_far) const {
    if (job_.required.empty()) return has_finding_;
    return std::ranges::any_of(job_.required, [&](const std::string& property) {
      return count_of(so_far, property).violated > 0;
    });
  }

  bool end(const SweepResult& so_far) const {
    if (job_.budget) {
      const Duration left = *job_.budget - (Clock::now() - begin_);
      if (left <= Duration::zero()) return true;
      if (left <= *job_.budget / 4 && job_.will_shrink && first_violating_seed(so_far)) return true;
    }
    return never_starts(so_far) || (job_.stop_at_first && has_failed(so_far));
  }

  /// A worker that lacks a module fails alike in each of a thousand runs, which takes hours.
  bool never_starts(const SweepResult& so_far) const {
    constexpr std::uint64_t runs_to_tell = 3;
    return so_far.runs >= runs_to_tell && so_far.given_up == so_far.runs && so_far.holds == 0 &&
           find_backend(job_.options.base.lock)->guests != nullptr;
  }

  void put(CampaignFile& file, const RunDone& run) {
    if (trouble_) return;
    if (const auto added = add_run(file, run, noted_failure(run)); !added) trouble_ = added.error();
    // Who is killed loses a fifth of its work at most, and half a second.
    const Duration since = Clock::now() - committed_;
    is_committed_ = since >= std::min<Duration>(rarest_commit, (committed_ - begin_) / 4 + 1ms);
    if (is_committed_) commit(file);
  }

  void commit(CampaignFile& file) {
    committed_ = Clock::now();
    if (trouble_) return;
    if (const auto done = file.commit(); !done) trouble_ = done.error();
  }

  void keep(SweepResult& result, std::uint64_t seed) {
    const auto at = std::find_if(result.kept.begin(), result.kept.end(),
                                 [&](const Scenario& known) { return known.seed >= seed; });
    if (at != result.kept.end() && at->seed == seed) return;
    result.kept.insert(at, seeker_->next(seed));
  }

  FinishedSweep finished(SweepResult result) {
    by_weight(failures_);
    FinishedSweep done;
    done.options = job_.options;
    done.strategy = job_.strategy;
    done.shard = job_.shard;
    done.required = job_.required;
    done.bounds = job_.bounds;
    done.planned = runs_of(job_.shard, job_.runs);
    done.result = std::move(result);
    done.wall = Clock::now() - begin_;
    done.failures = std::move(failures_);
    return done;
  }

  const SweepJob& job_;
  JobObserver& observer_;
  std::unique_ptr<Seeker> seeker_;
  assess::RunRater rater_;
  bool has_finding_ = false;  // a bug or a risk
  Clock::time_point begin_ = Clock::now();
  Clock::time_point committed_ = begin_;
  bool is_committed_ = false;  // the last run
  ProgressGoal goal_{};
  Clock::time_point shown_{};
  std::mutex status_mutex_;
  std::string status_;
  std::optional<CampaignError> trouble_{};
  std::vector<FailureRow> failures_{};
};

}  // namespace

void by_weight(std::vector<FailureRow>& failures) {
  const auto weight = [](const FailureRow& one) {
    const bool counts = one.promised || one.property.empty();  // without one, a bug ended the run
    return std::pair(counts, one.runs);
  };
  sort_stably(failures, [&](const FailureRow& one, const FailureRow& other) {
    return weight(one) > weight(other);
  });
}

CampaignResult<FinishedSweep> carry_out(const SweepJob& job, JobObserver& observer) {
  Work work(job, observer);
  return job.campaign.empty() ? work.all_at_once() : work.into_a_file();
}

std::optional<std::uint64_t> first_violating_seed(const SweepResult& result) {
  std::optional<std::uint64_t> lowest;
  for (const auto& [name, count] : result.properties) {
    if (count.first_seed && (!lowest || *count.first_seed < *lowest)) lowest = count.first_seed;
  }
  return lowest;
}

}  // namespace lockstep
