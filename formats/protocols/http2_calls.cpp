// The calls of a store over HTTP/2, and the choice between those and etcd's gRPC.
#include <algorithm>
#include <map>
#include <utility>

#include "formats/protocols/decoder.hpp"
#include "formats/protocols/http2.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

using FrameKind = Http2Frame::Kind;

WholeHttpMessage head_of(const HttpHeaders& headers) {
  WholeHttpMessage head{std::string(value_of(headers, ":method").value_or("")),
                        std::string(value_of(headers, ":path").value_or("")),
                        parse_number<int>(value_of(headers, ":status").value_or("")).value_or(0),
                        headers};
  if (const auto host = value_of(headers, ":authority")) head.headers.emplace_back("host", *host);
  return head;
}

class StreamsOfStore final : public Decoder {
 public:
  StreamsOfStore(EventSink& sink, const StoreApi& api) : sink_(sink), api_(api) {}

  std::optional<Protocol> store() const override { return api_.protocol; }

  bool read_requests(std::string_view& buffer) override {
    if (!std::exchange(has_preface_, true)) buffer.remove_prefix(http2_preface.size());
    while (const std::optional<Http2Frame> frame = requests_.take(buffer)) {
      if (frame->kind == FrameKind::malformed) return false;
      if (frame->kind == FrameKind::headers && value_of(frame->headers, ":path"))
        calls_.try_emplace(frame->stream, sink_, api_, head_of(frame->headers));
      const auto call = calls_.find(frame->stream);
      if (call == calls_.end()) continue;
      call->second.add_to_request(frame->data, frame->ends_stream);
      // The client has given up. It ignores any reply, but one may show that the call took effect.
      if (frame->kind == FrameKind::reset && call->second.is_answered()) calls_.erase(call);
    }
    return true;
  }

  bool read_replies(std::string_view& buffer) override {
    while (const std::optional<Http2Frame> frame = replies_.take(buffer)) {
      if (frame->kind == FrameKind::malformed) return false;
      if (altered_) pass_on(*frame);
      if (const auto call = calls_.find(frame->stream); call != calls_.end()) {
        read_reply(*frame, call->second);
        if (frame->ends_stream || frame->kind == FrameKind::reset) calls_.erase(call);
      }
    }
    return true;
  }

  bool fail_call(const Event& event, std::size_t unread) override {
    const auto call =
        std::ranges::find(calls_, &event, [](const auto& one) { return one.second.event(); });
    if (call == calls_.end()) return false;
    call->second.fail();
    failed_streams_.push_back(call->first);
    if (altered_) return true;
    altered_.emplace();
    already_passed_ = unread;
    is_block_begun_ = replies_.is_within_headers();
    return true;
  }

  std::optional<std::string> take_altered_replies() override {
    return altered_ ? std::exchange(altered_, "") : std::nullopt;
  }

 private:
  void read_reply(const Http2Frame& frame, StoreCall& call) {
    const bool was_answered = call.is_answered();
    if (frame.kind == FrameKind::reset) {
      call.abort();
    } else {
      WholeHttpMessage head = head_of(frame.headers);
      if (head.status >= 200) call.begin_reply(std::move(head));
      call.add_to_reply(frame.data, frame.ends_stream);
    }
    if (was_answered || !call.is_answered() || !call.is_failed() || !altered_) return;
    WholeHttpMessage error = api_.error();
    error.headers.emplace(error.headers.begin(), ":status", std::to_string(error.status));
    *altered_ += http2_headers(frame.stream, error.headers, false) +
                 http2_last_data(frame.stream, error.body);
  }

  /// The client misses the headers of a failed call, so later ones cannot refer to its table.
  void pass_on(const Http2Frame& frame) {
    if (already_passed_ > 0 || is_block_begun_) {
      const std::size_t passed = std::min(already_passed_, frame.bytes.size());
      *altered_ += frame.bytes.substr(passed);
      already_passed_ -= passed;
      is_block_begun_ = replies_.is_within_headers();
      return;
    }
    // A frame of another kind may let the client send the rest of its request.
    const bool is_withheld =
        frame.kind != FrameKind::other && std::ranges::count(failed_streams_, frame.stream) > 0;
    if (is_withheld || frame.kind == FrameKind::some_headers) return;
    *altered_ += frame.kind == FrameKind::headers
                     ? http2_headers(frame.stream, frame.headers, frame.ends_stream)
                     : std::string(frame.bytes);
  }

  EventSink& sink_;
  const StoreApi& api_;
  Http2Reader requests_;
  Http2Reader replies_;
  std::map<std::uint32_t, StoreCall> calls_;
  bool has_preface_ = false;
  std::optional<std::string> altered_;
  std::vector<std::uint32_t> failed_streams_;
  std::size_t already_passed_ = 0;  // bytes that the client got before the first failure
  bool is_block_begun_ = false;     // before that failure
};

/// Leaves all bytes in their buffers until the first request shows who must decode them.
class Http2Decoder final : public Decoder {
 public:
  explicit Http2Decoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override {
    if (!chosen_ && !choose(buffer)) return false;
    return !chosen_ || chosen_->read_requests(buffer);
  }
  bool read_replies(std::string_view& buffer) override {
    return !chosen_ || chosen_->read_replies(buffer);
  }
  std::optional<Protocol> store() const override {
    return chosen_ ? chosen_->store() : std::nullopt;
  }
  bool fail_call(const Event& event, std::size_t unread) override {
    return chosen_ && chosen_->fail_call(event, unread);
  }
  std::optional<std::string> take_altered_replies() override {
    return chosen_ ? chosen_->take_altered_replies() : std::nullopt;
  }

 private:
  bool choose(std::string_view bytes) {
    if (!bytes.starts_with(http2_preface)) return http2_preface.starts_with(bytes);
    bytes.remove_prefix(http2_preface.size() + examined_);
    while (const std::optional<Http2Frame> frame = first_frames_.take(bytes)) {
      if (frame->kind == FrameKind::malformed) return false;
      examined_ += frame->bytes.size();
      if (frame->kind != FrameKind::headers) continue;
      const StoreApi* const api = store_api_of(head_of(frame->headers), sink_, nullptr);
      chosen_ =
          api != nullptr ? std::make_unique<StreamsOfStore>(sink_, *api) : make_etcd_decoder(sink_);
      break;
    }
    return true;
  }

  EventSink& sink_;
  Http2Reader first_frames_;
  std::size_t examined_ = 0;
  std::unique_ptr<Decoder> chosen_;
};

}  // namespace

std::unique_ptr<Decoder> make_http2_decoder(EventSink& sink) {
  return std::make_unique<Http2Decoder>(sink);
}

}  // namespace lockstep::protocols
