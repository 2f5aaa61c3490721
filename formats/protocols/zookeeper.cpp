// A client's connection to ZooKeeper: its packets, its session, and which reply answers which call.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "formats/protocols/coordination.hpp"
#include "formats/protocols/zookeeper_calls.hpp"

namespace lockstep::protocols {
namespace {

class ZookeeperDecoder final : public Decoder {
 public:
  explicit ZookeeperDecoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override {
    return read_packets(buffer, &ZookeeperDecoder::read_request);
  }
  bool read_replies(std::string_view& buffer) override {
    return read_packets(buffer, &ZookeeperDecoder::read_reply);
  }

 private:
  struct OpenCall {
    ZookeeperCall call;
    Event* event;
  };

  bool read_packets(std::string_view& buffer, bool (ZookeeperDecoder::*read)(JuteReader&)) {
    while (buffer.size() >= 4) {
      const std::uint64_t size = ByteReader(buffer).big_endian(4);
      if (buffer.size() - 4 < size) break;
      JuteReader packet(buffer.substr(4, size));
      if (!(this->*read)(packet)) return false;
      buffer.remove_prefix(4 + size);
    }
    return true;
  }

  bool read_request(JuteReader& packet) {
    if (connect_ == nullptr) return read_connect(packet);
    const int xid = packet.int32();
    ZookeeperCall call{packet.int32(), session_};
    Event event = call.read_request(packet);
    if (!packet.is_valid()) return false;
    open_.emplace(xid, OpenCall{std::move(call), &begin_call(sink_, std::move(event))});
    return true;
  }

  bool read_connect(JuteReader& packet) {
    packet.take(16);  // the version, the last transaction seen, and the timeout that it asks for
    session_ = packet.int64();
    const std::string text = session_ == 0 ? "connect" : fmt::format("resume session {:x}", id());
    connect_ = &begin_call(sink_, {.protocol = Protocol::zookeeper,
                                   .action = Event::Action::setup,
                                   .name = "CONNECT",
                                   .shape = "connect",
                                   .text = text});
    return true;
  }

  bool read_session(JuteReader& packet) {
    packet.int32();
    const int timeout = packet.int32();
    session_ = packet.int64();
    if (!packet.is_valid()) return false;
    timeout_ = std::chrono::milliseconds(timeout);
    if (timeout > 0) connect_->result.text = fmt::format("session {:x} of {} ms", id(), timeout);
    finish(*connect_, timeout > 0 ? "" : "SessionExpired");
    return true;
  }

  bool read_reply(JuteReader& packet) {
    constexpr int notification_xid = -1;
    if (connect_ == nullptr) return false;
    if (connect_->result.status == EventResult::Status::pending) return read_session(packet);
    const int xid = packet.int32();
    packet.int64();
    const int error = packet.int32();
    if (xid == notification_xid) return read_notification(packet);
    const auto oldest = open_.lower_bound(xid);
    if (!packet.is_valid() || oldest == open_.end() || oldest->first != xid) return false;
    auto& [call, event] = oldest->second;
    call.session = session_;  // A client may send calls before it has its session.
    const std::string failure = call.read_reply(error, packet, *event);
    if (!packet.is_valid()) return false;
    finish(*event, failure);
    open_.erase(oldest);
    return true;
  }

  bool read_notification(JuteReader& packet) {
    constexpr std::string_view changes[] = {"was created", "was deleted", "has changed",
                                            "has other children"};
    const int type = packet.int32();
    packet.int32();
    const std::string path(packet.buffer());
    if (packet.is_valid() && type >= 1 && type <= std::ssize(changes)) {
      add_notification(sink_, Protocol::zookeeper, path, znode_text(path), changes[type - 1],
                       type == 2);
    }
    return packet.is_valid();
  }

  /// Any request renews the session.
  void finish(Event& event, const std::string& error) {
    if (error.empty()) event.facts.push_back({SessionFact::Kind::renewed, "", session_, timeout_});
    finish_call(sink_, event, error);
  }

  std::uint64_t id() const { return static_cast<std::uint64_t>(session_); }

  EventSink& sink_;
  Event* connect_ = nullptr;
  std::int64_t session_ = 0;
  Duration timeout_{};
  std::multimap<int, OpenCall> open_;  // by xid, which all pings share
};

}  // namespace

/// The request has no magic number, but the version 0, and a password whose length fits its own.
Match is_zookeeper_connect(std::string_view bytes) {
  constexpr int fixed_size = 28;
  if (bytes.substr(0, 3).find_first_not_of('\0') != std::string_view::npos) return Match::no;
  if (bytes.size() < 8) return Match::too_early;
  JuteReader packet(bytes);
  const int rest = packet.int32() - fixed_size;
  if (packet.int32() != 0 || rest < 0) return Match::no;
  packet.take(20);
  // The server ignores the password of a new session, so it may have any length.
  const int password = std::max(packet.int32(), 0);
  if (!packet.is_valid()) return Match::too_early;
  // Since 3.4, one more byte says whether a read-only server will do.
  return password == rest || password == rest - 1 ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_zookeeper_decoder(EventSink& sink) {
  return std::make_unique<ZookeeperDecoder>(sink);
}

}  // namespace lockstep::protocols
