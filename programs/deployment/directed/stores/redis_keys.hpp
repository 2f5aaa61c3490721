#pragma once
// The state of one Redis key: how it is read, compared and restored.

#include <span>
#include <string>
#include <vector>

#include "programs/deployment/directed/stores/watched_store.hpp"

namespace lockstep::deployment {

struct KeyName {
  std::string database;
  std::string name;

  auto operator<=>(const KeyName&) const = default;
};

struct ConsumerGroup {
  std::string name;
  std::size_t undelivered = 0;
  Variables pending{};  // the entries that are not acknowledged, each with its consumer

  bool operator==(const ConsumerGroup&) const = default;
};

struct KeyState {
  std::string type = "none";
  std::int64_t ttl_ms = -1;     // when it was read
  std::int64_t expiry_ms = -1;  // since 1970
  Words elements{};             // An entry of a stream counts without its ID, which is a time.
  std::vector<ConsumerGroup> groups{};
  std::string dump{};  // only of a type without a plain command that writes it

  bool has_content_of(const KeyState& other) const;
  bool has_expiry_of(const KeyState& other) const;
  /// Whether it could expire during a batch of experiments. An undo gives such a key its time back.
  bool expires_soon() const;
};

/// The commands that read a key whose `type` and `ttl_ms` are known.
std::vector<Words> reading_commands(const KeyName& key, const KeyState& state);
/// Completes the state from their replies, apart from the groups' pending entries. Returns the IDs
/// of a stream's entries.
Words take_replies(std::span<const Datum> replies, KeyState& state);
/// `reply` is that of XPENDING with a range.
Variables pending_entries(const Datum& reply, const Words& ids, const KeyState& stream);
/// `reply` is that of TIME.
std::int64_t milliseconds_in(const Datum& reply);

/// If the key expires soon, the last command is TIME.
std::vector<Words> restoring_commands(const KeyName& key, const KeyState& state);

/// The items that distinguish `after` from `before`, apart from their expiry.
void add_content_items(const KeyName& key, const KeyState& before, const KeyState& after,
                       DataItems& items);
void add_expiry_items(const KeyName& key, const KeyState& before, const KeyState& after,
                      DataItems& items);

}  // namespace lockstep::deployment
