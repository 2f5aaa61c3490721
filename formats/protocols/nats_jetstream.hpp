#pragma once
// What the messages of JetStream and its key-value buckets mean. The sources are ADR-1 (the API),
// ADR-8 (buckets), ADR-31 (direct get) and ADR-43 (TTLs) of
// https://github.com/nats-io/nats-architecture-and-design.
//
// An event's `database` is the bucket. A condition that fails and a key that is missing are
// answers, and not errors: the result is `ok`, and the access has no effect.

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "formats/protocols/decoder.hpp"
#include "formats/protocols/nats_message.hpp"

namespace lockstep::protocols {

/// The requests of one connection.
class JetStreamReader {
 public:
  /// The buckets must outlive this object.
  explicit JetStreamReader(NatsBuckets& buckets) : buckets_(buckets) {}

  /// Nothing if the message is neither for a bucket nor for the API.
  std::optional<Event> read_request(const NatsMessage& message);
  /// Fills in the result of any request, and returns the code of its error, if it has one.
  std::string read_reply(const NatsMessage& reply, Event& request);
  /// Nothing if the message is not for the watcher of a bucket.
  std::optional<Event> read_notification(const NatsMessage& message);

 private:
  Event write_of(const NatsMessage& message, const std::string& bucket, const std::string& key);
  void note_stored(std::uint64_t revision, Event& write);
  void note_refused(const std::string& description, Event& write);
  void note_found(const NatsMessage& entry, Event& read);

  NatsBuckets& buckets_;
  /// The buckets and keys whose last `create` was refused only because of a delete marker.
  std::set<std::pair<std::string, std::string>> unfinished_creates_;
};

/// The headers of a message, which start with "NATS/1.0". Returns false if they do not.
bool read_nats_headers(std::string_view block, NatsMessage& message);

}  // namespace lockstep::protocols
