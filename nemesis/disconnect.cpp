// The callers of an application close their connections, as a browser does when its user leaves the
// page. Many frameworks then cancel the handler.

#include <memory>

#include "core/point.hpp"
#include "nemesis/node_trouble.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

/// The handler's current call takes this much longer, so that the cancellation finds it waiting.
constexpr Duration time_to_cancel = 5ms;

class SlowCalls final : public sim::Interceptor {
 public:
  explicit SlowCalls(const sim::Node& client) : client_(client) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind, const Frame&) override {
    const bool is_reply = kind == sim::SegmentKind::data && side == 1;
    return {.delay = is_reply && &channel.node(0) == &client_ ? time_to_cancel : Duration()};
  }

 private:
  const sim::Node& client_;
};

Fault draw_disconnect(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("disconnect", random, cluster.clients, within);
}

Undo inject_disconnect(sim::World& world, const Fault&, const std::vector<sim::Node*>& targets,
                       const Finish& finish) {
  const sim::Node& replica = *targets.front();
  for (sim::Channel* channel : world.channels_to(replica)) {
    if (group_of_node(channel->node(0).name()) != group_of_node(replica.name()))
      channel->end_both_sides(sim::SegmentKind::finish);
  }
  const auto calls = std::make_shared<SlowCalls>(replica);
  world.interceptors().push_back(calls);
  world.call_at(world.now() + time_to_cancel, finish);
  return [&world, calls] { std::erase(world.interceptors(), calls); };
}

std::string describe_disconnect(const Fault&, const std::vector<sim::Node*>& targets) {
  return "the callers of " + names_of(targets) + " disconnected";
}

}  // namespace

FaultKind faults::disconnect() {
  return {.name = "disconnect",
          .summary = "the callers of a real program close their connections to it",
          .amount = "",
          .only_by_name = true,
          .draw = draw_disconnect,
          .tell = describe_disconnect,
          .inject = inject_disconnect,
          .needs_program = true};
}

}  // namespace lockstep
