#pragma once
// Stores the events of logs and merges them by time. Full blocks go to a temporary file, so memory
// does not grow with the logs, whatever order their lines are in.

#include <cstdint>
#include <cstdio>
#include <functional>
#include <memory>
#include <tuple>
#include <vector>

#include "core/time.hpp"

namespace lockstep {

struct StoredEvent {
  WorldTime time{};
  std::uint64_t byte = 0;
  std::uint64_t token = 0;
  std::uint32_t kind = 0;  // index in LogEvents::kinds
  std::uint32_t line = 0;
  std::uint32_t column = 0;
  std::uint32_t lease_ms = 0;
  std::int16_t day_first_days = 0;  // to add for these other readings of an ambiguous date
  std::int16_t year_first_days = 0;
  std::uint16_t qualifier = 0;      // a hash of Guess::qualifier, or 0
  bool after_clock_change = false;  // daylight saving time has ended earlier in the log
};

class EventSpool {
 public:
  /// Orders events with equal times. Events with equal keys keep their order.
  using Tie = std::tuple<WorldTime, std::size_t, std::int64_t>;
  using TieKey = std::function<Tie(const StoredEvent&)>;

  explicit EventSpool(std::size_t block_size = std::size_t{1} << 17) : block_size_(block_size) {}

  void add(const StoredEvent& event);
  /// Visits the events in the order in which they were added.
  void for_each(const std::function<void(const StoredEvent&)>& visit);
  /// Replaces each event's time by `final_time`, and then visits the events by time.
  void merge(const std::function<WorldTime(const StoredEvent&)>& final_time, const TieKey& tie_key,
             const std::function<void(const StoredEvent&)>& visit);

 private:
  struct Block {
    std::vector<StoredEvent> events{};  // empty if the block is in the file
    std::size_t size = 0;
  };

  void store(std::size_t block);
  void load(std::size_t block, std::size_t from, std::size_t count, std::vector<StoredEvent>& to);

  std::size_t block_size_;
  std::vector<Block> blocks_;
  std::shared_ptr<std::FILE> file_;
};

}  // namespace lockstep
