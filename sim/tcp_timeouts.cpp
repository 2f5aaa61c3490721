#include "sim/tcp_timeouts.hpp"

#include <algorithm>

#include "sim/channel.hpp"
#include "sim/node.hpp"
#include "sim/world.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t tcp_timer_kind = std::uint64_t{0xb5} << 56;
constexpr Duration shortest_backoff = 200ms;  // TCP_RTO_MIN
constexpr Duration longest_backoff = 120s;    // TCP_RTO_MAX
/// What tcp_retries2 = 15 amounts to (Documentation/networking/ip-sysctl.rst).
constexpr Duration default_retransmission_limit = 924'600ms;

}  // namespace

TcpTimeouts::TcpTimeouts(Channel& channel, int side)
    : channel_(channel), side_(side), heard_at_(now()) {}

TcpTimeouts::~TcpTimeouts() {
  if (slot_ != Agenda::none) channel_.world().agenda().remove(slot_);
}

void TcpTimeouts::configure(const TcpOptions& options) {
  options_ = options;
  schedule_next();
}

/// Channels send no ACKs. A segment counts as acknowledged at once if the path works in both
/// directions, so a healthy connection needs no timer for each segment.
void TcpTimeouts::on_sent(WorldTime arrives) {
  const bool is_prompt = arrives - channel_.world().now() < shortest_backoff;
  if (is_prompt && channel_.probe(side_) != ProbeAnswer::none) return on_received();
  on_lost();
}

void TcpTimeouts::on_lost() {
  if (unacknowledged_since_) return;
  unacknowledged_since_ = now();
  unacknowledged_sent_ = channel_.world().now();
  backoff_ = shortest_backoff;
  schedule_next();
}

void TcpTimeouts::on_received() {
  heard_at_ = now();
  unanswered_probes_ = 0;
  if (!unacknowledged_since_ || !is_acknowledged()) return;
  unacknowledged_since_.reset();
  schedule_next();
}

bool TcpTimeouts::is_acknowledged() const {
  Ring<Channel::Segment>& wire = channel_.half(1 - side_).wire;
  const bool is_in_transit = !wire.empty() && wire.front().sent <= unacknowledged_sent_;
  return !is_in_transit && channel_.probe(side_) != ProbeAnswer::none;
}

void TcpTimeouts::fire(void* timeouts) {
  TcpTimeouts& self = *static_cast<TcpTimeouts*>(timeouts);
  self.slot_ = Agenda::none;
  self.channel_.world().set_cause(0);
  if (self.channel_.half(self.side_).ended) return;
  if (self.unacknowledged_since_) return self.check_retransmission(*self.unacknowledged_since_);
  self.check_keepalive();
}

// Ending the connection can destroy this object, so the next two functions do that last.

void TcpTimeouts::check_retransmission(Duration since) {
  if (is_acknowledged()) return on_received();
  if (now() - since >= retransmission_limit()) return channel_.time_out(side_);
  backoff_ = std::min(backoff_ * 2, longest_backoff);
  schedule_next();
}

/// Follows tcp_keepalive_timer in net/ipv4/tcp_timer.c.
void TcpTimeouts::check_keepalive() {
  const Duration idle = now() - heard_at_;
  if (idle < options_.keepalive_idle) return schedule_next();
  const bool has_expired = options_.user_timeout > 0s
                               ? idle >= options_.user_timeout && unanswered_probes_ > 0
                               : unanswered_probes_ >= options_.probe_count;
  if (has_expired) return channel_.time_out(side_);
  const ProbeAnswer answer = channel_.probe(side_);
  Channel::Half& own = channel_.half(side_);
  // A peer that has just closed the connection still answers while its FIN is in transit.
  if (answer == ProbeAnswer::reset && own.wire.empty()) {
    own.reset = true;
    return channel_.end(side_);
  }
  probed_at_ = now();
  ++unanswered_probes_;
  if (answer != ProbeAnswer::none) on_received();
  schedule_next();
}

void TcpTimeouts::schedule_next() {
  World& world = channel_.world();
  if (slot_ != Agenda::none) world.agenda().remove(std::exchange(slot_, Agenda::none));
  if (!unacknowledged_since_ && !options_.keepalive) return;
  Duration due = heard_at_ + options_.keepalive_idle;
  if (unanswered_probes_ > 0) due = probed_at_ + options_.probe_interval;
  if (unacknowledged_since_) {
    due = std::min(now() + backoff_, *unacknowledged_since_ + retransmission_limit());
  }
  const Node& node = channel_.node(side_);
  const WorldTime at = std::max(world.now(), node.clock(ClockKind::steady).when(due.count()));
  slot_ = world.agenda().add(at, this, &TcpTimeouts::fire, tcp_timer_kind | index_of(node.id()));
}

Duration TcpTimeouts::retransmission_limit() const {
  return options_.user_timeout > 0s ? options_.user_timeout : default_retransmission_limit;
}

Duration TcpTimeouts::now() const {
  return channel_.node(side_).steady_now().time_since_epoch();
}

}  // namespace lockstep::sim
