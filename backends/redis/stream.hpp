#pragma once
// The value of a stream key: entries in the order of their IDs. Consumer groups are not modeled.

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::redis {

struct StreamId {
  std::uint64_t ms = 0;
  std::uint64_t sequence = 0;

  std::string text() const { return std::to_string(ms) + "-" + std::to_string(sequence); }
  auto operator<=>(const StreamId&) const = default;
};

struct StreamEntry {
  StreamId id;
  std::vector<std::string> fields;  // names and values in turn
  bool operator==(const StreamEntry&) const = default;
};

/// Unlike other collections, a stream still exists when it has no entries.
struct Stream {
  std::vector<StreamEntry> entries;
  StreamId last_id;  // the highest ID ever added
  bool operator==(const Stream&) const = default;
};

}  // namespace lockstep::redis
