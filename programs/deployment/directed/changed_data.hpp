#pragma once
// Reads what a directed run has changed. Triggers note the changed rows and the events name the
// changed keys, so no table is scanned.

#include <map>
#include <string>
#include <vector>

#include "core/unit_log.hpp"
#include "programs/deployment/invariants/probe_runner.hpp"
#include "programs/deployment/load/load_generator.hpp"

namespace lockstep::deployment {

class ChangedData {
 public:
  ChangedData(const Deployment& deployment, ProbeRunner& probes, const LoadGenerator& load,
              const EventLog& log, const HttpStubs& stubs)
      : deployment_(deployment), probes_(probes), load_(load), log_(log), stubs_(stubs) {}

  Task<Result<void>> begin(Env& env, std::size_t skipped_ids);
  /// The rows, the keys, the calls to stubs, and the responses.
  Task<Result<std::vector<DataItem>>> read(Env& env);
  /// See UnitLog::is_read.
  std::map<std::string, bool> read_services() const;

 private:
  std::vector<Probe> sql_databases() const;
  std::vector<Probe> queries_for_keys() const;

  const Deployment& deployment_;
  ProbeRunner& probes_;
  const LoadGenerator& load_;
  const EventLog& log_;
  const HttpStubs& stubs_;
};

}  // namespace lockstep::deployment
