// The calls of etcd's gRPC API. A connection with any other call over HTTP/2 is not decoded.
#include <fmt/core.h>

#include <algorithm>
#include <deque>
#include <map>

#include "core/session_keys.hpp"
#include "formats/proto/etcd.pb.h"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/etcd_keys.hpp"
#include "formats/protocols/grpc.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

namespace api = proto::etcd;

/// One request, and what its reply means.
class EtcdCall {
 public:
  explicit EtcdCall(std::string method) : method_(std::move(method)) {}

  /// False once a message could not be parsed.
  bool is_valid() const { return is_valid_; }

  Event read_request(const std::string& bytes) {
    Event event{.protocol = Protocol::etcd, .name = ascii_upper(method_)};
    event.text = event.shape = method_;
    if (read_operation(bytes)) {
      describe_etcd_operation(operation_, event);
    } else if (is_about_lease()) {
      describe_lease(parse<api::Lease>(bytes).number(), event);
    } else if (is_one_of(method_, {"Lock", "Campaign"})) {
      const auto claim = parse<api::Claim>(bytes);
      lease_ = claim.lease();
      describe_access(DataAccess::Kind::create, claim.name(), event);
    } else if (is_one_of(method_, {"Proclaim", "Resign"})) {
      describe_access(method_ == "Resign" ? DataAccess::Kind::remove : DataAccess::Kind::overwrite,
                      parse<api::LeaderCall>(bytes).leader().key(), event);
    } else if (is_one_of(method_, {"Unlock", "Leader", "Observe"})) {
      describe_access(method_ == "Unlock" ? DataAccess::Kind::remove : DataAccess::Kind::read,
                      parse<api::Keys>(bytes).key(), event);
    } else if (method_ == "Watch") {
      const api::Keys keys = parse<api::Watch>(bytes).create();
      event.action = Event::Action::subscribe;
      describe_key(keys.key() + (keys.end().empty() ? "" : "*"), event);
      if (keys.end().empty()) event.facts.push_back({SessionFact::Kind::watched, keys.key()});
    } else if (is_one_of(method_, {"Authenticate", "Status", "MemberList"})) {
      event.action = Event::Action::setup;
    } else {
      event.is_understood = is_one_of(method_, {"Compact", "LeaseLeases", "Alarm"});
    }
    return event;
  }

  void read_reply(const std::string& bytes, Event& event) {
    if (operation_.kind_case() != api::Operation::KIND_NOT_SET) {
      api::OperationReply reply;
      if (operation_.has_get()) *reply.mutable_get() = parse<api::Entries>(bytes);
      if (operation_.has_remove()) *reply.mutable_remove() = parse<api::Deleted>(bytes);
      if (operation_.has_txn()) *reply.mutable_txn() = parse<api::TxnReply>(bytes);
      if (is_valid_) apply_etcd_reply(operation_, reply, event);
      return;
    }
    for (DataAccess& access : event.accesses) access.has_effect = true;
    if (is_about_lease() && method_ != "LeaseRevoke") {
      read_lease(parse<api::LeaseReply>(bytes), event);
    } else if (is_one_of(method_, {"Lock", "Campaign"})) {
      std::string& key = event.accesses.front().object;
      key = method_ == "Lock" ? parse<api::Owner>(bytes).key()
                              : parse<api::CampaignReply>(bytes).leader().key();
      event.result.text = dotted_bytes(key);
      if (method_ == "Lock") event.facts.push_back({SessionFact::Kind::locked, key, lease_});
    } else if (is_one_of(method_, {"Leader", "Observe"})) {
      const auto leader = parse<api::Entries>(bytes);
      if (leader.entries_size() > 0) event.result.text = dotted_bytes(leader.entries(0).value());
    }
  }

 private:
  template <class Message>
  Message parse(const std::string& bytes) {
    Message message;
    is_valid_ &= message.ParseFromString(bytes);
    return message;
  }

  bool is_about_lease() const {
    return is_one_of(method_, {"LeaseGrant", "LeaseKeepAlive", "LeaseRevoke", "LeaseTimeToLive"});
  }

  bool read_operation(const std::string& bytes) {
    if (method_ == "Range") *operation_.mutable_get() = parse<api::Get>(bytes);
    if (method_ == "Put") *operation_.mutable_put() = parse<api::Put>(bytes);
    if (method_ == "DeleteRange") *operation_.mutable_remove() = parse<api::Keys>(bytes);
    if (method_ == "Txn") *operation_.mutable_txn() = parse<api::Txn>(bytes);
    return operation_.kind_case() != api::Operation::KIND_NOT_SET;
  }

  void describe_key(const std::string& key, Event& event) const {
    event.text = to_lower(method_) + " " + dotted_bytes(key);
    event.shape = to_lower(method_) + " " + shape_of_key(key);
  }

  void describe_access(DataAccess::Kind kind, const std::string& key, Event& event) const {
    describe_key(key, event);
    event.action = Event::Action::read;
    event.accesses.push_back({.kind = kind, .object = key, .is_conditional = true});
  }

  void describe_lease(std::int64_t number, Event& event) const {
    event.shape = "lease " + to_lower(method_.substr(std::string_view("Lease").size()));
    event.text = method_ == "LeaseGrant" ? fmt::format("{} {} s", event.shape, number)
                                         : fmt::format("{} {:x}", event.shape, number);
    event.action = method_ == "LeaseKeepAlive"    ? Event::Action::setup
                   : method_ == "LeaseTimeToLive" ? Event::Action::read
                                                  : Event::Action::write;
    if (method_ == "LeaseRevoke")
      event.facts.push_back({.kind = SessionFact::Kind::closing, .session = number});
  }

  void read_lease(const api::LeaseReply& lease, Event& event) const {
    constexpr std::int64_t longest_ttl = 1'000'000'000;  // A longer one could overflow a time.
    // The remaining time is rounded down, and it is -1 for an expired lease.
    const bool renews = method_ != "LeaseTimeToLive";
    const bool is_alive = lease.ttl() >= (renews ? 1 : 0);
    event.result.text = !is_alive                 ? "expired"
                        : method_ == "LeaseGrant" ? fmt::format("{:x}", lease.id())
                                                  : fmt::format("{} s", lease.ttl());
    if (!is_alive || !renews) return;
    event.facts.push_back({.kind = SessionFact::Kind::renewed,
                           .session = lease.id(),
                           .ttl = std::chrono::seconds(std::min(lease.ttl(), longest_ttl))});
  }

  std::string method_;
  api::Operation operation_;
  std::int64_t lease_ = 0;
  bool is_valid_ = true;
};

class EtcdDecoder final : public Decoder {
 public:
  explicit EtcdDecoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override {
    std::string_view rest = buffer;
    if (!has_preface_) {
      if (!rest.starts_with(http2_preface)) return http2_preface.starts_with(rest);
      rest.remove_prefix(http2_preface.size());
      has_preface_ = true;
    }
    std::vector<GrpcPart> parts;
    if (!requests_.read(rest, parts) ||
        !std::ranges::all_of(parts, [this](const GrpcPart& one) { return read_request(one); }))
      return false;
    buffer = rest;
    return true;
  }

  bool read_replies(std::string_view& buffer) override {
    std::vector<GrpcPart> parts;
    return replies_.read(buffer, parts) &&
           std::ranges::all_of(parts, [this](const GrpcPart& one) { return read_reply(one); });
  }

 private:
  /// A stream of watches or keep-alives has many requests, which the server answers in order.
  struct Stream {
    std::string method;
    std::deque<std::pair<EtcdCall, Event*>> open{};
  };

  bool open_stream(std::uint32_t number, const std::string& path) {
    const std::string package = path.substr(0, path.find('.'));
    if (!is_one_of(package, {"/etcdserverpb", "/v3lockpb", "/v3electionpb"}))
      return path.starts_with("/grpc.health.");
    return streams_.emplace(number, Stream{dotted_bytes(path.substr(path.rfind('/') + 1))}).second;
  }

  bool read_request(const GrpcPart& part) {
    if (part.kind == GrpcPart::Kind::method) return open_stream(part.stream, part.bytes);
    const auto found = streams_.find(part.stream);
    if (found == streams_.end()) return true;
    Stream& stream = found->second;
    if (part.kind == GrpcPart::Kind::status) {
      streams_.erase(found);  // The client has given up, and will ignore any reply.
      return true;
    }
    // Canceling a watch or asking for its progress changes nothing.
    api::Watch watch;
    if (stream.method == "Watch" && watch.ParseFromString(part.bytes) && !watch.has_create())
      return true;
    EtcdCall call(stream.method);
    Event event = call.read_request(part.bytes);
    if (!call.is_valid()) return false;
    stream.open.emplace_back(std::move(call), &begin_call(sink_, std::move(event)));
    return true;
  }

  bool read_reply(const GrpcPart& part) {
    const auto found = streams_.find(part.stream);
    if (found == streams_.end()) return true;
    Stream& stream = found->second;
    if (part.kind != GrpcPart::Kind::message) {
      for (const auto& [call, event] : stream.open) {
        event->result.text = dotted_bytes(part.bytes);
        finish_call(sink_, *event, part.error.empty() ? "Canceled" : part.error);
      }
      streams_.erase(found);
      return true;
    }
    if (stream.method == "Watch") return read_changes(stream, part.bytes);
    if (stream.open.empty()) return stream.method != "Observe" || read_new_leader(part.bytes);
    auto& [call, event] = stream.open.front();
    call.read_reply(part.bytes, *event);
    if (!call.is_valid()) return false;
    finish_call(sink_, *event);
    stream.open.pop_front();
    return true;
  }

  bool read_changes(Stream& stream, const std::string& bytes) {
    api::WatchReply reply;
    if (!reply.ParseFromString(bytes)) return false;
    if (reply.created() && !stream.open.empty()) {
      finish_call(sink_, *stream.open.front().second, reply.canceled() ? "Canceled" : "");
      stream.open.pop_front();
    }
    for (const api::Change& change : reply.changes()) {
      const std::string& key = change.entry().key();
      add_notification(sink_, Protocol::etcd, key, dotted_bytes(key),
                       change.is_deletion() ? "was deleted" : "has changed", change.is_deletion());
    }
    return true;
  }

  bool read_new_leader(const std::string& bytes) {
    api::Entries reply;
    if (!reply.ParseFromString(bytes)) return false;
    for (const api::Entry& one : reply.entries())
      add_notification(sink_, Protocol::etcd, one.key(), dotted_bytes(one.key()), "leads", false);
    return true;
  }

  EventSink& sink_;
  GrpcReader requests_;
  GrpcReader replies_;
  std::map<std::uint32_t, Stream> streams_;
  bool has_preface_ = false;
};

}  // namespace

Match is_http2_preface(std::string_view bytes) {
  if (bytes.starts_with(http2_preface)) return Match::yes;
  return http2_preface.starts_with(bytes) ? Match::too_early : Match::no;
}

/// A server need not wait for the client before it sends its settings, which have six bytes each.
Match is_http2_settings(std::string_view bytes) {
  std::string header("\0\0\0\4\0\0\0\0\0", 9);
  if (bytes.size() > 2 && static_cast<unsigned char>(bytes[2]) % 6 == 0) header[2] = bytes[2];
  if (bytes.starts_with(header)) return Match::yes;
  return header.starts_with(bytes) ? Match::too_early : Match::no;
}

std::unique_ptr<Decoder> make_etcd_decoder(EventSink& sink) {
  return std::make_unique<EtcdDecoder>(sink);
}

}  // namespace lockstep::protocols
