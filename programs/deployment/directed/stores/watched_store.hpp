#pragma once
// A store whose changes can be read and undone. Its history is a list of phases, such as requests.

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/unit_log.hpp"
#include "programs/deployment/services/store_connection.hpp"

namespace lockstep::deployment {

using DataItems = std::vector<DataItem>;
using Requests = std::vector<const Event*>;

/// What one phase has done to the stores.
struct PhaseChanges {
  DataItems items{};                  // that it removed and added, apart from Redis keys
  std::set<std::string> keys{};       // the Redis keys that it changed, without their IDs
  std::set<std::string> unwatched{};  // tables and keys with a change that no item shows
  /// Tables and keys whose content the earlier phases do not explain. Either a write went unseen,
  /// or an undo has failed.
  std::set<std::string> unexplained{};
  bool is_lasting = false;  // It cannot be undone, as after CREATE TABLE.
};

/// An audit compares a store's content with the changes that were noted and undone.
enum class Audit : std::uint8_t { none, if_cheap, required };

/// The application must be idle during each call, apart from `set_gate`.
class WatchedStore {
 public:
  virtual ~WatchedStore() = default;

  /// If the store `will_undo`, its audits also read the content of large tables.
  virtual Task<Result<void>> begin(Env& env, SqlSchema& schema, bool will_undo) = 0;
  /// The next `end_phase` completes the audit.
  virtual Task<Result<void>> begin_audit(Env& env, Audit audit) = 0;
  /// Adds to `phase`. `requests` are those that the application has sent to the store in it.
  virtual Task<Result<void>> end_phase(Env& env, Requests requests, PhaseChanges& phase) = 0;
  /// The items of the keys that have changed after the first phases. The order of a list is no sum
  /// of its changes in each phase.
  virtual DataItems keys_changed_after(std::size_t /*phases*/) const { return {}; }
  /// Restores the state after the first phases.
  virtual Task<Result<void>> keep_first_phases(Env& env, std::size_t count) = 0;
  /// Advances each generator of IDs by another multiple of `skip`. See Order::counters.
  virtual Task<Result<void>> skip_ids(Env& env, std::size_t skip, Words counters) = 0;
  /// While the gate is closed, the first statement that changes a row waits before it commits.
  virtual Task<Result<void>> set_gate(Env& env, bool is_closed) = 0;
};

/// Watches the one database in `service.access`.
std::unique_ptr<WatchedStore> watch_postgres(NodeGroup service, ToolRunner& tools);
/// These two watch all databases of the server.
std::unique_ptr<WatchedStore> watch_mysql(NodeGroup service, ToolRunner& tools);
std::unique_ptr<WatchedStore> watch_redis(NodeGroup service, ToolRunner& tools);

}  // namespace lockstep::deployment
