// Holds back a real program's next call, or its reply, until one of the program's own timers is
// due. The program runs on meanwhile. This brings about a timeout, a cancellation, or a release
// during a renewal, whatever the program uses its timers for.

#include <algorithm>
#include <memory>
#include <optional>

#include "core/interruptions.hpp"
#include "nemesis/node_trouble.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

using namespace timer_race;  // NOLINT(google-build-using-namespace)

/// An event loop then finds the reply and the expired timer in one iteration.
constexpr Duration just_before = 1us;
/// A program needs a moment to get from its call to its wait.
constexpr Duration first_look = 1ms;
constexpr Duration second_look = search_without_timer - first_look;

class TimerRace final : public sim::Interceptor, public std::enable_shared_from_this<TimerRace> {
 public:
  TimerRace(sim::Node& client, const Fault& fault, WorldTime limit, Finish finish)
      : world_(client.world()),
        client_(client),
        detail_(fault.detail.empty() ? reply_after : fault.detail),
        least_delay_(fault.amount),
        end_without_timer_(world_.now() + least_delay_ + search_without_timer),
        limit_(limit),
        finish_(std::move(finish)) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind, const Frame&) override {
    const bool is_data = kind == sim::SegmentKind::data;
    if (&channel.node(side) != &client_) {
      const bool is_slow = is_data && std::erase(slow_channels_, channel.id()) > 0;
      return {.delay = is_slow ? slowdown() : Duration()};
    }
    has_reacted_ = true;
    if (!is_data) return {};
    if (stage_ == Stage::awaits_call) {
      channel_ = &channel;
      held_side_ = detail_ == call_after || detail_ == call_before ? 1 - side : side;
      channel.hold(held_side_);
      begin();
      return {};
    }
    const bool overtakes = detail_ == overtakes_request || detail_ == overtakes_reply;
    if (stage_ == Stage::timer_is_due && overtakes) {
      overtaken_at_ = world_.now();
      let_go();
      world_.call_at(world_.now() + 2 * slowdown(), finish_);
    }
    if (overtaken_at_ != world_.now()) return {};  // One renewal may go to several servers.
    if (detail_ == overtakes_request) return {.delay = slowdown()};
    slow_channels_.push_back(channel.id());
    return {};
  }

  WorldTime holds_file_call_until(const sim::Node& node, std::uint64_t thread) override {
    if (&node != &client_) return {};
    if (stage_ == Stage::awaits_call) {
      held_thread_ = thread;
      begin();
    }
    has_reacted_ |= thread != held_thread_;
    return thread == held_thread_ && stage_ != Stage::over ? next_step_ : WorldTime{};
  }

  void let_go() {
    stage_ = Stage::over;
    if (channel_ != nullptr) std::exchange(channel_, nullptr)->let_go(held_side_);
  }

 private:
  enum class Stage : std::uint8_t { awaits_call, awaits_timer, timer_is_due, over };

  /// Long enough for the reply that was held back to lead to a release, and for its round trip.
  Duration slowdown() const { return 4 * world_.options().network.latency_max + 5ms; }

  void begin() {
    stage_ = Stage::awaits_timer;
    then(world_.now() + least_delay_ + first_look, &TimerRace::look);
  }

  void then(WorldTime at, void (TimerRace::*step)()) {
    next_step_ = std::min(at, limit_);
    world_.call_at(next_step_, [self = shared_from_this(), step, is_late = at >= limit_] {
      if (self->stage_ != Stage::over) ((*self).*(is_late ? &TimerRace::end : step))();
    });
  }

  std::optional<sim::ProgramTimer> next_timer() const {
    return client_.hooks() == nullptr ? std::nullopt : client_.hooks()->next_timer();
  }

  /// An event loop shows only its earliest timer, so the later ones are found one by one.
  void look() {
    stage_ = Stage::awaits_timer;
    const std::optional<sim::ProgramTimer> timer = next_timer();
    if (!timer || timer->at >= limit_) {
      if (std::exchange(has_looked_in_vain_, true)) return end();
      // The plan recognizes a race without a timer by its exact length.
      const bool is_first_search = end_without_timer_ - world_.now() > second_look - first_look;
      return then(is_first_search ? end_without_timer_ : world_.now() + second_look,
                  &TimerRace::look);
    }
    has_looked_in_vain_ = false;
    // The program may cancel the timer meanwhile, so it is looked up again.
    if (timer->at - just_before > world_.now())
      return then(timer->at - just_before, &TimerRace::look);
    if (detail_ == reply_before || detail_ == call_before) return end();
    stage_ = Stage::timer_is_due;
    has_reacted_ = timer->is_of_program;
    then(timer->at + time_to_react, &TimerRace::after_timer);
  }

  /// The timers of a runtime, such as those of a garbage collector, have no visible effect.
  void after_timer() { has_reacted_ ? end() : look(); }

  void end() {
    let_go();
    finish_();
  }

  sim::World& world_;
  sim::Node& client_;
  std::string detail_;
  Duration least_delay_;
  WorldTime end_without_timer_;
  WorldTime limit_;
  Finish finish_;
  Stage stage_ = Stage::awaits_call;
  sim::Channel* channel_ = nullptr;
  int held_side_ = 0;
  std::uint64_t held_thread_ = 0;
  WorldTime next_step_{};
  bool has_looked_in_vain_ = false;
  bool has_reacted_ = false;
  WorldTime overtaken_at_ = never;
  std::vector<std::uint64_t> slow_channels_;  // whose next reply is late
};

Fault draw_timer_race(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("timer-race", random, cluster.clients, within);
  const std::vector<std::string_view> details = faults::timer_race().details;
  fault.detail = details[random.below(details.size())];
  return fault;
}

Undo inject_timer_race(sim::World& world, const Fault& fault,
                       const std::vector<sim::Node*>& targets, const Finish& finish) {
  const WorldTime limit =
      world.now() + (fault.lasts > Duration::zero() ? fault.lasts : world.roles().lease / 10 * 9);
  const auto race = std::make_shared<TimerRace>(*targets.front(), fault, limit, finish);
  world.interceptors().push_back(race);
  world.call_at(limit, finish);
  return [&world, race] {
    std::erase(world.interceptors(), race);
    race->let_go();
  };
}

std::string describe_timer_race(const Fault& fault, const std::vector<sim::Node*>& targets) {
  const std::string& detail = fault.detail;
  const bool holds_call = detail == call_after || detail == call_before;
  const std::string held = (holds_call ? "" : "the reply to ") + call_of(fault, targets);
  if (detail == overtakes_request || detail == overtakes_reply)
    return held + " was delayed until a timer in that client had sent another request";
  const bool is_before = detail == call_before || detail == reply_before;
  return held + " was delayed until just " + (is_before ? "before" : "after") +
         " a timeout or another timer in that client";
}

}  // namespace

FaultKind faults::timer_race() {
  return {.name = "timer-race",
          .summary = "a real program's next call or its reply waits for one of its own timers",
          .amount = "the timers within this many nanoseconds after the call are skipped",
          .details = {reply_after, reply_before, call_after, call_before, overtakes_request,
                      overtakes_reply},
          .only_by_name = true,
          .draw = draw_timer_race,
          .tell = describe_timer_race,
          .inject = inject_timer_race,
          .needs_program = true};
}

}  // namespace lockstep
