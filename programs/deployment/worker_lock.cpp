#include "programs/deployment/worker_lock.hpp"

#include <algorithm>

#include <memory>

#include "backends/additions.hpp"
#include "backends/redis/locks/entry.hpp"
#include "core/scenario.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/launcher.hpp"
#include "workloads/additions.hpp"

namespace lockstep {
namespace {

std::vector<std::string> service_nodes(const Scenario& scenario) {
  const auto loaded = deployment::deployment_of(scenario);
  return loaded ? deployment::node_names_of((*loaded)->services) : std::vector<std::string>();
}

/// The bound is generous, because each worker has its own retry policy: polling or notification.
Duration liveness_bound(const Settings& settings) {
  return settings.duration("lease") * 6 + 30s;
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
  lock.parameters = {{"lease", Duration(10s),
                      "the program's lease (TTL), which determines the length of generated faults"},
                     {permits_setting,
                      std::int64_t{0},
                      "how many may hold each reported lock at once, or 0 if it is no semaphore",
                      {},
                      from_to(0, most_permits)}};
  lock.real_server_names = service_nodes;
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
