#pragma once
// Everything that is going to happen, in one total order: time first, then who asked first.

#include <cassert>
#include <cstdint>
#include <vector>

#include "core/time.hpp"

namespace lockstep::sim {

/// A priority queue of things to fire. A 4-ary heap of 16-byte entries; what to call stands in
/// slots beside it, so that an entry can be taken out again (timers mostly are).
///
/// What fires mostly schedules something that is soon. So the first entry stays where it is once it
/// is spent, and the next new one takes its place: one short way down, for two through all levels.
class Agenda {
 public:
  using Fire = void (*)(void* who);
  using Slot = std::uint32_t;
  static constexpr Slot none = 0xffffffffu;

  struct Due {
    WorldTime at;
    void* who;
    Fire fire;
    std::uint64_t identity;  // what is folded into the digest: kind and number, never an address
  };

  /// Schedules `fire(who)`. The slot is valid until it fires or is removed.
  Slot add(WorldTime at, void* who, Fire fire, std::uint64_t identity);
  void remove(Slot slot);

  bool empty() const { return size() == 0; }
  WorldTime next() const { return WorldTime(Duration(heap_[spent_ ? least_child(0) : 0].at)); }
  /// Takes out the first. Needs a non-empty agenda.
  Due pop();
  std::size_t size() const { return heap_.size() - (spent_ ? 1 : 0); }

  /// All that `fire` is scheduled for, in the order in which it would happen.
  std::vector<void*> scheduled_for(Fire fire) const;

 private:
  struct Entry {
    std::int64_t at;
    std::uint64_t order;  // sequence number << 24 | slot
    friend bool operator<(const Entry& a, const Entry& b) { return a.as_one() < b.as_one(); }
    /// Is compared without a branch, which would be guessed wrongly half of the time.
    __int128 as_one() const { return static_cast<__int128>(at) << 64 | order; }
  };
  struct Place {
    void* who;
    Fire fire;
    std::uint64_t identity;
  };
  static constexpr std::uint64_t slot_mask = 0xffffffu;

  static Slot slot_of(const Entry& entry) { return static_cast<Slot>(entry.order & slot_mask); }
  void put(std::size_t at, Entry entry) {
    heap_[at] = entry;
    position_[slot_of(entry)] = static_cast<std::uint32_t>(at);
  }
  /// Of an entry that has any.
  std::size_t least_child(std::size_t at) const {
    const std::size_t first = at * 4 + 1;
    if (first + 3 < heap_.size()) {
      const Entry* const child = &heap_[first];
      const std::size_t left = child[1] < child[0] ? 1 : 0;
      const std::size_t right = child[3] < child[2] ? 3 : 2;
      return first + (child[right] < child[left] ? right : left);
    }
    std::size_t least = first;
    for (std::size_t other = first + 1; other < heap_.size(); ++other) {
      if (heap_[other] < heap_[least]) least = other;
    }
    return least;
  }
  void sift_up(std::size_t at, Entry entry);
  void sift_down(std::size_t at, Entry entry);
  void take_out(std::size_t at);

  std::vector<Entry> heap_;
  std::vector<std::uint32_t> position_;  // of each slot in the heap
  std::vector<Place> places_;
  std::vector<Slot> free_;
  std::uint64_t sequence_ = 0;
  bool spent_ = false;  // the first entry has been popped, and its slot is not free yet
};

}  // namespace lockstep::sim
