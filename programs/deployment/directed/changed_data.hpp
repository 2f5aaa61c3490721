#pragma once
// Reads what the units of an order have changed in all services, and undoes it.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "programs/deployment/directed/stores/watched_store.hpp"
#include "programs/deployment/invariants/probe_runner.hpp"

namespace lockstep::deployment {

/// It has connections, so it must live in a coroutine of the node that uses it.
class ChangedData {
 public:
  ChangedData(const Deployment& deployment, ToolRunner& tools, ProbeRunner& probes,
              const EventLog& log, HttpStubs& stubs);

  /// Also ends the first phase, which is empty.
  Task<Result<void>> begin(Env& env, bool will_undo);
  /// Its items are the rows and the calls to stubs since the phase before.
  Task<Result<PhaseChanges>> end_phase(Env& env, Audit audit);
  DataItems keys_changed_after(std::size_t phases) const;
  std::size_t phases() const { return calls_.size(); }
  Task<Result<void>> keep_first_phases(Env& env, std::size_t count);
  Task<Result<void>> skip_ids(Env& env, Order order);
  Task<Result<void>> set_gate(Env& env, bool is_closed);
  /// All documents of the MongoDB collections that were changed.
  Task<Result<DataItems>> read_documents(Env& env);

  /// Whether a phase since the last `accept_state` has changed something that cannot be undone.
  bool has_lasting_change() const { return has_lasting_change_; }
  void accept_state();
  /// See PhaseChanges::unexplained. It covers all audits so far.
  const std::set<std::string>& unexplained() const { return unexplained_; }
  /// Sets UnitLog::is_read, UnitLog::unwatched and UnitLog::schema.
  void describe(UnitLog& log) const;

 private:
  struct Store {
    std::string service;
    std::string database;  // empty if it has all those of its service
    std::unique_ptr<WatchedStore> watched;
    Requests requests{};  // of this phase
  };

  void note_request(const Event& event);
  void add_calls_to_stubs(DataItems& items);

  const Deployment& deployment_;
  ProbeRunner& probes_;
  const EventLog& log_;
  HttpStubs& stubs_;
  std::vector<Store> stores_;
  std::shared_ptr<SqlSchema> schema_ = std::make_shared<SqlSchema>();
  std::size_t next_event_ = 0;
  Requests unanswered_;                                    // They may take effect in a later phase.
  std::vector<std::map<std::string, std::size_t>> calls_;  // to each stub, after each phase
  std::set<Words> collections_;                            // each with its service and database
  std::set<std::string> unwatched_;
  std::set<std::string> unexplained_;
  bool has_lasting_change_ = false;
};

}  // namespace lockstep::deployment
