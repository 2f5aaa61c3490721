#include "cli/sweep/sweep_request.hpp"

#include <fmt/core.h>

#include <filesystem>

#include "cli/input/required.hpp"
#include "cli/input/scenario_source.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"
#include "harness/plug_in.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/search/strategies/strategy.hpp"

namespace lockstep {
namespace {

constexpr std::uint64_t usual_runs = 1000;

Checked<void> check_campaign(const SweepJob& job) {
  if (job.campaign.empty()) {
    if (!job.resume) return {};
    return wrong_usage("there is no campaign to resume", "--resume", "add --campaign FILE");
  }
  if (find_strategy(job.strategy)->learns) {
    return wrong_usage(
        "this strategy learns from earlier runs, so its campaign cannot be resumed or sharded",
        "--strategy " + job.strategy, "use --strategy adversary, swarm or random with --campaign");
  }
  std::error_code absent;
  if (!job.resume && std::filesystem::exists(job.campaign, absent)) {
    return wrong_usage("this file already exists", "--campaign " + job.campaign,
                       "add --resume to continue it, or choose another file");
  }
  return {};
}

Checked<void> check_strategy(const std::string& name) {
  if (name.empty() || find_strategy(name) != nullptr) return {};
  std::vector<std::string> known;
  for (const Strategy& strategy : all_strategies()) known.emplace_back(strategy.name);
  const std::string near = did_you_mean(name, known);
  return wrong_usage(fmt::format("there is no strategy \"{}\"", name), "--strategy " + name,
                     near.empty() ? "run 'lockstep list strategies'" : near);
}

/// The targeted faults of swarm were made for the built-in servers.
std::string usual_strategy(const SweepRequest& request, const DrawOptions& options) {
  const bool has_default_faults =
      request.scenario.faults == std::vector{std::string(default_faults_name)};
  const bool is_own =
      uses_real_programs(options.base) || has_own_servers(*find_backend(options.base.lock));
  return has_default_faults && is_own && !request.scenario.fault_every ? "adversary" : "swarm";
}

}  // namespace

Checked<SweepJob> job_of(const SweepRequest& request, const Terminal& terminal) {
  if (const Checked<void> ok = check_strategy(request.strategy); !ok) return complain(ok.error());
  Checked<DrawOptions> options = drawing(request.scenario);
  if (!options) return complain(options.error());
  options->swarm = true;
  SweepJob job;
  job.strategy = request.strategy.empty() ? usual_strategy(request, *options) : request.strategy;
  // The other strategies aim faults themselves.
  if (job.strategy != "swarm" && job.strategy != "adversary" && uses_default_faults(*options))
    options->faults = fallback_faults(options->base);
  job.options = std::move(*options);
  job.runs = request.runs.value_or(request.budget ? without_end : usual_runs);
  job.workers = static_cast<unsigned>(request.workers);
  const auto required = required_properties(request.required);
  if (!required) return complain(required.error());
  job.required = *required;
  job.stop_at_first = request.stop_at_first;
  job.bounds = bounds_of(request.scenario);
  job.resume = request.resume;
  job.will_shrink = request.shrink && !request.output.empty();
  if (request.budget) {
    const Checked<Duration> budget = length_of_time("--budget", *request.budget);
    if (!budget) return complain(budget.error());
    job.budget = *budget;
  }
  const auto shard = choose_shard(request.shard, terminal.environment);
  if (!shard) {
    return wrong_usage(shard.error(),
                       request.shard.empty() ? std::string() : "--shard " + request.shard);
  }
  job.shard = *shard;
  job.campaign = with_shard(request.campaign, job.shard);
  job.announces_seeds = request.verbose || job.shard.count > 1 || !job.campaign.empty();
  if (const Checked<void> ok = check_campaign(job); !ok) return complain(ok.error());
  return job;
}

Complaint complaint_of(const CampaignError& error, const std::string& path,
                       const std::string& retry) {
  const bool runs_differ = error.kind == CampaignError::Kind::diverged;
  return {runs_differ ? ExitCode::diverged : ExitCode::bad_file,
          printable(error.what),
          path,
          {},
          error.needs_room ? error.advice + ", then " + retry : error.advice};
}

}  // namespace lockstep
