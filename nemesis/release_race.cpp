// Makes a client release its lock while a renewal is in flight. The critical section is prolonged
// until the client sends its next command to the lock service, and that command is slowed down.
// Only the timing changes.
//
// A built-in client waits at its step "releasing". A real program cannot wait there, because a
// blocked write would also stop its event loop. It waits for the resource's reply to its write.

#include <memory>
#include <optional>

#include "nemesis/fault_kind.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

/// The renewal is executed first, and its reply is late. By default the renewal itself is late, so
/// a release on another connection overtakes it.
constexpr std::string_view slow_reply = "slow-reply";

class ReleaseRace final : public sim::Interceptor {
 public:
  ReleaseRace(sim::Node& client, bool slows_reply, Finish finish)
      : world_(client.world()),
        client_(client),
        slows_reply_(slows_reply),
        finish_(std::move(finish)) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind,
                 const Frame& frame) override {
    if (kind != sim::SegmentKind::data) return {};
    if (&channel.node(1 - side) == &client_) return on_reply(channel, side, frame);
    if (&channel.node(side) != &client_) return {};
    const sim::World::Roles& roles = world_.roles();
    if (roles.is_server(channel.node(1 - side).id())) return on_command(channel);
    if (roles.is_program_write != nullptr && roles.is_program_write(frame)) {
      write_channel_ = channel.id();
    }
    return {};
  }

  /// Lets the client continue to its release.
  void stop_waiting() {
    if (std::exchange(has_stopped_waiting_, true)) return;
    client_.end_step_delay();
    if (!held_) return;
    const HeldReply held = std::move(*held_);
    held_.reset();
    if (held.channel->half(held.side).attached) {
      held.channel->send(held.side, sim::SegmentKind::data, held.frame);
    }
    held.channel->release();
  }

 private:
  struct HeldReply {
    sim::Channel* channel;  // retained
    int side;
    Frame frame;
  };

  /// Long enough for the resource's reply to arrive, and for the release to make a round trip.
  Duration slowdown() const { return 4 * world_.options().network.latency_max + 5ms; }

  Action on_reply(sim::Channel& channel, int side, const Frame& frame) {
    if (std::erase(slow_channels_, channel.id()) > 0) return {.delay = slowdown()};
    if (channel.id() != write_channel_ || held_ || has_stopped_waiting_) return {};
    channel.retain();
    held_ = {&channel, side, frame};
    return {.drop = true};
  }

  Action on_command(const sim::Channel& channel) {
    if (!has_stopped_waiting_ && (held_ || client_.is_step_delayed())) {
      renewed_at_ = world_.now();
      stop_waiting();
      world_.call_at(world_.now() + 2 * slowdown(), finish_);
    }
    if (renewed_at_ != world_.now()) return {};  // One renewal may go to several servers.
    if (!slows_reply_) return {.delay = slowdown()};
    slow_channels_.push_back(channel.id());
    return {};
  }

  sim::World& world_;
  sim::Node& client_;
  bool slows_reply_;
  Finish finish_;
  std::uint64_t write_channel_ = 0;
  std::optional<HeldReply> held_;
  bool has_stopped_waiting_ = false;
  WorldTime renewed_at_ = never;
  std::vector<std::uint64_t> slow_channels_;  // whose next reply is late
};

/// Always starts at a grant, so that the default time limit ends before the lease does.
Fault draw_release_race(Random& random, const Cluster&, Duration) {
  Fault fault;
  fault.kind = "release-race";
  fault.targets = {"self"};
  fault.when.step = "granted";
  fault.when.occurrence = static_cast<std::uint32_t>(random.between(1, 6));
  if (random.below(2) == 0) fault.detail = slow_reply;
  return fault;
}

Undo inject_release_race(sim::World& world, const Fault& fault,
                         const std::vector<sim::Node*>& targets, const Finish& finish) {
  sim::Node& client = *targets.front();
  const auto race = std::make_shared<ReleaseRace>(client, fault.detail == slow_reply, finish);
  world.interceptors().push_back(race);
  client.delay_step("releasing");  // A real program never waits at a step of that name.
  const bool has_limit = fault.lasts > Duration::zero();
  world.call_at(world.now() + (has_limit ? fault.lasts : world.roles().lease / 10 * 9), finish);
  return [&world, race] {
    std::erase(world.interceptors(), race);
    race->stop_waiting();
  };
}

std::string describe_release_race(const Fault&, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + "'s release was delayed until its next renewal";
}

}  // namespace

FaultKind faults::release_race() {
  return {.name = "release-race",
          .summary = "a client releases its lock while a renewal is in flight",
          .amount = "",
          .details = {"", slow_reply},
          .only_by_name = true,
          .draw = draw_release_race,
          .tell = describe_release_race,
          .inject = inject_release_race};
}

}  // namespace lockstep
