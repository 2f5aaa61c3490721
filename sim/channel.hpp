#pragma once
// A simulated TCP connection: two directed streams of segments, and the state that the two kernels
// keep of it.

#include <cstdint>
#include <memory>

#include "env/env.hpp"
#include "sim/agenda.hpp"
#include "sim/ring.hpp"

namespace lockstep::sim {

class KeepAlive;
class Link;
class Node;
class TcpTimeouts;
class World;
struct TcpOptions;

/// What travels on a stream. Each is one segment: in order, once, late if need be.
enum class SegmentKind : std::uint8_t { open, opened, data, finish, reset };

/// How the peer's kernel answers a keepalive probe: not at all; that the connection lives; that it
/// knows of none, for its process let go of it or it has booted since.
enum class ProbeAnswer : std::uint8_t { none, alive, reset };

/// Shared by the two sockets and by segments under way; freed when none of them is left. Side 0
/// is the one that connected.
class Channel {
 public:
  Channel(World& world, Node& client, Node& server, Ports ports = {});
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  struct Segment {
    WorldTime sent{};
    WorldTime arrives{};
    Frame frame{};
    SegmentKind kind{};
    std::uint32_t cause = 0;  // its send in the trace
  };

  /// The stream that `side` receives from, and the receiving kernel's state.
  struct Half {
    Channel* channel = nullptr;
    Link* link = nullptr;
    Node* receiver = nullptr;
    int side = 0;
    Ring<Segment> wire;  // under way, in order; those beyond a cut arrive at `never`
    Agenda::Slot slot = Agenda::none;
    WorldTime last_arrival{};
    bool stalled = false;
    int holds = 0;  // see Channel::hold
    // the receiver's kernel
    Ring<Frame> inbox;
    Waiter* reader = nullptr;
    bool attached = false;  // an application holds the socket (or it waits to be accepted)
    bool established = false;
    bool ended = false;                     // a FIN or reset has arrived
    bool reset = false;                     // and it was a reset
    bool unanswered = false;                // segments arrived while the node was without power
    std::uint64_t incarnation = 0;          // of the receiver, when its end was opened
    std::unique_ptr<KeepAlive> probes;      // none: the kernel does not probe its peer
    std::unique_ptr<TcpTimeouts> timeouts;  // only the sockets of real programs have them
    bool timed_out = false;                 // this kernel gave up and has forgotten the connection
  };

  World& world() { return world_; }
  /// Unique in the world, and never 0.
  std::uint64_t id() const { return id_; }
  Ports ports() const { return ports_; }
  Node& node(int side) { return *halves_[side].receiver; }
  Half& half(int side) { return halves_[side]; }

  /// Sends a segment from `side` to the other.
  void send(int side, SegmentKind kind, Frame frame);
  /// The link towards `side` was mended: what waited for it goes on its way.
  void resume(int side);
  /// Nothing more arrives at `side` until `let_go`, which delivers at once what has become due.
  void hold(int side);
  void let_go(int side);
  /// The application on `side` let go of its socket; `last` tells the peer, unless its machine lost
  /// power and does so `silently`.
  void detach(int side, bool silently, SegmentKind last = SegmentKind::finish);
  /// The kernel on `side` probes the other's (Connection::keep_alive).
  void keep_alive(int side, Duration idle);
  /// What a probe from `side` brings.
  ProbeAnswer probe(int side);
  /// The kernel on `side` has heard that the connection is over.
  void end(int side);
  /// The kernel on `side` gives the connection up, and would tell the peer if it could.
  void abandon(int side);
  /// A timer of TcpTimeouts has expired on `side`. Unlike after `abandon`, an unreachable peer
  /// learns nothing until it sends again.
  void time_out(int side);
  /// A node without power is back: peers that wrote to it in vain are told with a reset.
  void answer_after_boot(int side);
  /// Both sides get `last`, a reset or a FIN, after the segments that are in flight, and nothing
  /// more.
  void end_both_sides(SegmentKind last);
  /// Whether the frame was sent to `side` and has not arrived yet.
  bool is_in_flight(int side, const Frame& frame);

  void retain() { ++references_; }
  void release();

 private:
  friend class World;
  static void fire(void* half);
  void arm(Half& half);
  void arrive(Half& half, Segment segment);
  void wake_reader(Half& half);
  void retry_open();

  World& world_;
  std::uint64_t id_;
  Ports ports_;
  int references_ = 0;
  int open_retries_ = 0;
  bool is_severed_ = false;  // by end_both_sides
  Half halves_[2];
  Channel* previous_ = nullptr;  // the world's list of live channels
  Channel* next_ = nullptr;
};

/// One end of a channel, as the application holds it.
class Socket final : public Connection {
 public:
  Socket(Channel& channel, int side);
  ~Socket() override;

  Result<void> send(Frame frame) override;
  NodeId peer() const override;
  void keep_alive(Duration idle) override { channel_.keep_alive(side_, idle); }
  Ports ports() const override { return channel_.ports(); }
  void close_by_reset() override { last_ = SegmentKind::reset; }
  bool was_reset() const override { return channel_.half(side_).reset; }
  bool established() const { return channel_.half(side_).established; }
  bool ended() const { return channel_.half(side_).ended; }
  /// Starts or changes the keepalive and retransmission timers of this end.
  void set_tcp_options(const TcpOptions& options);
  bool has_timed_out() const { return channel_.half(side_).timed_out; }

  bool readable() const override;
  void park(Waiter& waiter, const std::optional<Deadline>& until) override;
  Result<Frame> take() override;

 private:
  Channel& channel_;
  int side_;
  SegmentKind last_ = SegmentKind::finish;
};

}  // namespace lockstep::sim
