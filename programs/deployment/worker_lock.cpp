#include "programs/deployment/worker_lock.hpp"

#include <algorithm>

#include <memory>

#include "backends/additions.hpp"
#include "backends/redis/locks/entry.hpp"
#include "core/program_settings.hpp"
#include "core/rival_settings.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/launcher.hpp"
#include "programs/workers/start_date.hpp"
#include "workloads/additions.hpp"

namespace lockstep {
namespace {

std::vector<std::string> service_nodes(const Settings& settings) {
  const auto loaded = deployment::deployment_of(settings);
  return loaded ? deployment::node_names_of((*loaded)->services) : std::vector<std::string>();
}

/// The bound is generous, because each worker has its own retry policy: polling or notification.
Duration liveness_bound(const Settings& settings) {
  return settings.duration("lease") * 6 + 30s + duration_or_zero(settings, period_setting) * 4;
}

/// A test learns these from its runs without faults.
std::vector<Parameter> parameters_of_rivals() {
  return {{turns_setting,
           std::string(turns::unknown),
           "how often the lock is acquired: repeated, kept by a leader, once, or unknown",
           {turns::unknown, turns::repeated, turns::kept, turns::once}},
          {rival_interval_setting, Duration(0s),
           "start a program that has ended again after at most this time, or never if it is 0"},
          {period_setting, Duration(0s), "how long a scheduled program leaves a free lock alone"},
          {attempts_setting, std::string(), "hashes of the requests that ask for each lock"}};
}

}  // namespace

void add_worker_lock() {
  // find_backend() would close the table, to which plugins have yet to add their locks.
  if (std::ranges::count(unlisted_backends(), worker_lock, &Backend::name) > 0) return;
  Backend lock;
  lock.name = worker_lock;
  lock.summary = "your own program, with the lock library that it uses";
  lock.source = "docs/workers.md";
  lock.claims.knows_owners = false;
  lock.claims.service_told = false;
  lock.claims.includes_clients = true;
  lock.parameters = {{"command", std::string(), "the command that each client runs"},
                     {"service", std::string("redis"),
                      "redis, redis:5, none, or the name or command of a real server"},
                     {"directory", std::string(),
                      "the directory in which the programs run, if it is not the current one"},
                     {"lease", Duration(10s),
                      "the program's lease (TTL), which determines the length of generated faults"},
                     {"start_date", std::string(workers::default_start_date),
                      "the date on the programs' clocks when a run starts, or now"},
                     {all_waiters_setting, false,
                      "after the faults, check each waiting client for starvation, and not only "
                      "those that have waited for half of the run"},
                     {permits_setting,
                      std::int64_t{0},
                      "how many may hold each reported lock at once, or 0 if it is no semaphore",
                      {},
                      from_to(0, most_permits)}};
  std::ranges::move(parameters_of_rivals(), std::back_inserter(lock.parameters));
  lock.server_names = service_nodes;
  lock.interpret = redis::interpret_any_key;  // locks::LockKeys finds out which keys are locks.
  lock.liveness_bound = liveness_bound;
  lock.guests = []() -> std::unique_ptr<Guests> {
    return std::make_unique<deployment::Launcher>();
  };
  unlisted_backends().push_back(std::move(lock));

  Workload work;
  work.name = worker_lock;
  work.summary = "the program's own work";
  work.parameters = common_workload_parameters();
  work.uses_resource = true;
  unlisted_workloads().push_back(std::move(work));
}

}  // namespace lockstep
