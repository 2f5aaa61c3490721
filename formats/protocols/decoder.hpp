#pragma once
// What the decoder of one protocol implements. conversation.cpp chooses it by the first bytes.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// A command that a Redis script called.
struct ScriptCall {
  std::vector<std::string> words;
  Datum reply;
};

/// The events of each transaction that has an ID, in order.
using Transactions = std::map<std::string, std::vector<Event*>>;

/// What the replies have shown about a key-value bucket of NATS.
struct NatsBucket {
  Duration ttl{};                     // zero if it keeps values forever
  std::set<std::uint64_t> markers{};  // the revisions that are deletions
  std::set<std::string> keys{};       // whose last write has stored a value
};
using NatsBuckets = std::map<std::string, NatsBucket>;

/// Stores the events of one connection.
class EventSink {
 public:
  virtual ~EventSink() = default;
  /// The client's wall clock.
  virtual WallTime clock() const = 0;
  /// If not, the bytes of that protocol stay undecoded.
  virtual bool wants(Protocol /*protocol*/) const { return true; }
  /// Adds a request, and sets its index. The reference stays valid as long as the sink.
  virtual Event& add(Event event) = 0;
  /// The event has its result.
  virtual void complete(Event& event) = 0;
  /// Describes a message that is no event, such as a login, for the trace.
  virtual void mention(const std::string& /*text*/) {}
  /// Called for each Redis command that the server has executed, before `complete`. For a script,
  /// it returns the commands that the script called, if they are known.
  virtual std::optional<std::vector<ScriptCall>> observe(const Event& /*command*/) { return {}; }
  /// A transaction of MongoDB may use any connection, so the sinks of one client can share these.
  virtual Transactions& transactions() { return transactions_; }
  /// One connection does not see all of this, so the sinks of one store can share it.
  virtual NatsBuckets& nats_buckets() { return nats_buckets_; }

 private:
  Transactions transactions_;
  NatsBuckets nats_buckets_;
};

/// Bytes may be split anywhere. A decoder takes whole messages from the front of the buffer, and
/// returns false if it meets encryption or anything else that it cannot follow.
class Decoder {
 public:
  virtual ~Decoder() = default;
  virtual bool read_requests(std::string_view& buffer) = 0;
  virtual bool read_replies(std::string_view& buffer) = 0;
  /// The server will send no more.
  virtual void end() {}
  /// Set once a request has shown which store speaks HTTP here.
  virtual std::optional<Protocol> store() const { return std::nullopt; }
  /// Withholds the reply to a store's call, and gives the client the store's error in its place.
  /// The client already has the `unread` bytes in the buffer of replies.
  virtual bool fail_call(const Event& /*call*/, std::size_t /*unread*/) { return false; }
  /// After `fail_call`, what the client gets in place of the bytes that the server has just sent.
  virtual std::optional<std::string> take_altered_replies() { return std::nullopt; }
};

/// Whether the first bytes of a connection are those of a protocol.
enum class Match : std::uint8_t { no, too_early, yes };

Match is_redis_request(std::string_view bytes);
Match is_postgres_startup(std::string_view bytes);
Match is_mysql_greeting(std::string_view bytes);
Match is_mongodb_request(std::string_view bytes);
Match is_http_request(std::string_view bytes);
Match is_zookeeper_connect(std::string_view bytes);
Match is_nats_greeting(std::string_view bytes);
Match is_http2_preface(std::string_view bytes);
Match is_http2_settings(std::string_view bytes);

std::unique_ptr<Decoder> make_redis_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_postgres_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_mysql_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_mongodb_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_http_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_http2_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_zookeeper_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_nats_decoder(EventSink& sink);
std::unique_ptr<Decoder> make_etcd_decoder(EventSink& sink);

}  // namespace lockstep::protocols
