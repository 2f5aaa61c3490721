#pragma once
// Turns the bytes of one TCP connection into events. It recognizes the protocol by the first bytes.
// Bytes that it cannot decode become `sent` and `received` events.

#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "formats/protocols/decoder.hpp"

namespace lockstep::protocols {

/// A connection with a larger message is not decoded any further.
constexpr std::size_t largest_message = 16 << 20;

class Conversation {
 public:
  /// The sink must outlive this object.
  explicit Conversation(EventSink& sink) : sink_(sink) {}

  void from_client(std::string_view bytes) { read(bytes, false); }
  void from_server(std::string_view bytes) { read(bytes, true); }
  /// The server will send no more.
  void end();

  /// See Decoder.
  bool fail_call(const Event& call) {
    return decoder_ && decoder_->fail_call(call, replies_.size());
  }
  std::optional<std::string> take_altered_replies() {
    return decoder_ ? decoder_->take_altered_replies() : std::nullopt;
  }

  Protocol protocol() const { return protocol_; }
  bool is_readable() const { return is_readable_; }

 private:
  void read(std::string_view bytes, bool is_from_server);
  void recognize(bool is_from_server);
  void add_undecoded(std::string& buffer, Event::Action action);

  EventSink& sink_;
  std::unique_ptr<Decoder> decoder_;
  Protocol protocol_ = Protocol::unknown;
  bool is_readable_ = true;
  std::string requests_;
  std::string replies_;
};

/// A sink that only keeps the events.
struct EventList : EventSink {
  WallTime clock() const override { return now; }
  bool wants(Protocol protocol) const override { return has_store || !is_http_store(protocol); }
  Event& add(Event event) override {
    event.index = events.size();
    return events.emplace_back(std::move(event));
  }
  void complete(Event&) override {}

  WallTime now{};
  bool has_store = true;  // If not, every request over HTTP is a plain one.
  std::deque<Event> events;
};

}  // namespace lockstep::protocols
