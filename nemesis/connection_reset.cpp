// A proxy or load balancer resets or closes a connection after it has forwarded a command. The
// server executes the command, and the client cannot know whether it did.

#include <memory>

#include "core/point.hpp"
#include "nemesis/node_trouble.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

/// Libraries often handle the end of a stream in other code than ECONNRESET.
constexpr std::string_view orderly_close_detail = "close";

class ReplyReset final : public sim::Interceptor {
 public:
  ReplyReset(const sim::Node& client, bool takes_any_peer, sim::SegmentKind last, Finish finish)
      : client_(client), takes_any_peer_(takes_any_peer), last_(last), finish_(std::move(finish)) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind,
                 const Frame& frame) override {
    if (is_done_) return {};
    const bool is_data = kind == sim::SegmentKind::data;
    const bool is_from_client = &channel.node(side) == &client_;
    if (channel_ == 0) {
      const sim::Node& receiver = channel.node(1 - side);
      const bool is_to_server = channel.world().roles().is_server(receiver.id());
      is_to_peer_ = !takes_any_peer_ && !is_to_server && &receiver != &client_ &&
                    group_of_node(receiver.name()) == group_of_node(client_.name());
      if (!is_data || !is_from_client || !(is_to_server || is_to_peer_ || takes_any_peer_))
        return {};
      channel_ = channel.id();
      command_ = frame;
      return {};
    }
    if (channel.id() != channel_) return {};
    // If the connection is closed before the reply, the fault waits for another command.
    if (!is_data) channel_ = 0;
    // What the server sends before the command arrives is the reply to an earlier one.
    // A peer may never reply on this connection, so there the next message is lost instead.
    const int receiving_side = is_from_client ? 1 - side : side;
    if (!is_data || (is_from_client && !is_to_peer_) ||
        channel.is_in_flight(receiving_side, command_))
      return {};
    is_done_ = true;
    channel.end_both_sides(last_);
    finish_();
    return {.drop = true};
  }

 private:
  const sim::Node& client_;
  bool takes_any_peer_;  // At a point, the next command is known, and may go to another program.
  sim::SegmentKind last_;
  Finish finish_;
  std::uint64_t channel_ = 0;  // on which the command was sent; 0 until then
  Frame command_;
  bool is_to_peer_ = false;
  bool is_done_ = false;
};

Fault draw_connection_reset(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("connection-reset", random, cluster.clients, within);
}

Undo inject_connection_reset(sim::World& world, const Fault& fault,
                             const std::vector<sim::Node*>& targets, const Finish& finish) {
  const sim::SegmentKind last =
      fault.detail == orderly_close_detail ? sim::SegmentKind::finish : sim::SegmentKind::reset;
  const auto reset =
      std::make_shared<ReplyReset>(*targets.front(), is_point(fault.when.step), last, finish);
  world.interceptors().push_back(reset);
  return [&world, reset] { std::erase(world.interceptors(), reset); };
}

std::string describe_connection_reset(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + "'s connection was " +
         (fault.detail == orderly_close_detail ? "closed" : "reset") +
         " after its next command was executed";
}

}  // namespace

FaultKind faults::connection_reset() {
  return {.name = "connection-reset",
          .summary = "a client's next command is executed, but a TCP reset replaces the reply",
          .amount = "",
          .details = {"", orderly_close_detail},
          .only_by_name = true,
          .draw = draw_connection_reset,
          .tell = describe_connection_reset,
          .inject = inject_connection_reset};
}

}  // namespace lockstep
