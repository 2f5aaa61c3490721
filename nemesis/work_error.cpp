// A server that a real program uses for its work is briefly unavailable. A reset is the one error
// that every protocol has and that no client library can take for a result.

#include <memory>

#include "nemesis/node_trouble.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

/// Many libraries repeat a call at once if a pooled connection was broken.
constexpr Duration time_of_retries = 50ms;

class RefusedCalls final : public sim::Interceptor {
 public:
  RefusedCalls(const sim::Node& client, Finish finish)
      : client_(client), finish_(std::move(finish)) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind, const Frame&) override {
    if (kind != sim::SegmentKind::data || side != 0 || &channel.node(0) != &client_) return {};
    if (server_ == nullptr) {
      server_ = &channel.node(1);
      channel.world().call_at(channel.world().now() + time_of_retries, finish_);
    }
    if (&channel.node(1) != server_) return {};
    channel.end_both_sides(sim::SegmentKind::reset);
    return {.drop = true};
  }

 private:
  const sim::Node& client_;
  const sim::Node* server_ = nullptr;
  Finish finish_;
};

Fault draw_work_error(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("work-error", random, cluster.clients, within);
}

Undo inject_work_error(sim::World& world, const Fault&, const std::vector<sim::Node*>& targets,
                       const Finish& finish) {
  const auto calls = std::make_shared<RefusedCalls>(*targets.front(), finish);
  world.interceptors().push_back(calls);
  return [&world, calls] { std::erase(world.interceptors(), calls); };
}

std::string describe_work_error(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return call_of(fault, targets) + " failed with a connection error";
}

}  // namespace

FaultKind faults::work_error() {
  return {.name = "work-error",
          .summary = "a real program's next call and its immediate retries fail without an effect",
          .amount = "",
          .only_by_name = true,
          .draw = draw_work_error,
          .tell = describe_work_error,
          .inject = inject_work_error,
          .needs_program = true};
}

}  // namespace lockstep
