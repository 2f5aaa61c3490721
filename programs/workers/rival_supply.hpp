#pragma once
// Decides when a program that has ended starts again, as cron or an autoscaler would start it. A
// start costs CPU time, so it comes only when a rival can matter.

#include <map>
#include <optional>

#include "core/record.hpp"
#include "core/scenario.hpp"
#include "env/env.hpp"

namespace lockstep::workers {

class RivalSupply {
 public:
  /// A node whose program has ended must ask this often.
  static constexpr Duration tick = 20ms;

  /// Both must outlive this object.
  RivalSupply(const Scenario& scenario, const Record& record);

  /// False if the scenario asks for no rivals, and once the run needs no more of them.
  bool is_open() const;
  /// Whether the node starts its program now. The one that has been idle for longest comes first.
  bool may_start(NodeId node, WorldTime now);

 private:
  struct IdleNode {
    WorldTime since{};
    WorldTime last_asked{};
  };

  bool has_new_occasion(WorldTime now) const;

  const Scenario& scenario_;
  const Record& record_;
  Duration interval_;
  std::map<NodeId, IdleNode> idle_;
  WorldTime last_occasion_{};
  std::int64_t starts_left_ = 0;  // of that occasion
};

}  // namespace lockstep::workers
