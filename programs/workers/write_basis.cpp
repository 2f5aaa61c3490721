#include "programs/workers/write_basis.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace lockstep::workers {
namespace {

using Accesses = std::span<const ObservedAccess>;

/// With fewer writes, a common increment may be a coincidence.
constexpr std::size_t writes_that_show_an_increment = 4;
constexpr std::size_t most_increments_tried = 8;

/// Unsigned, so that extreme values wrap around.
std::uint64_t difference(std::int64_t to, std::int64_t from) {
  return static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
}

/// Two writes that name the same version are two updates if that version was also read twice.
std::vector<StaleWrite> stale_by_if_match(Accesses accesses) {
  std::vector<StaleWrite> stale;
  std::map<std::uint64_t, std::vector<std::size_t>> reads;  // by version
  std::map<std::uint64_t, std::size_t> writes;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const ObservedAccess& access = accesses[i];
    if (!access.write) reads[access.version].push_back(i);
    if (!access.if_match || !access.applied) continue;
    const std::size_t earlier = writes[*access.if_match]++;
    const std::vector<std::size_t>& sources = reads[*access.if_match];
    if (earlier > 0 && earlier < sources.size()) stale.push_back({i, sources[earlier]});
  }
  return stale;
}

/// Whether each write directly follows a read, and adds the same increment to it.
bool newest_read_explains_each_write(Accesses accesses) {
  std::set<std::uint64_t> increments;
  const auto first_read = std::ranges::find(accesses, false, &ObservedAccess::write);
  for (auto i = static_cast<std::size_t>(first_read - accesses.begin()); i < accesses.size(); ++i) {
    if (!accesses[i].write) continue;
    if (accesses[i - 1].write) return false;
    increments.insert(difference(accesses[i].value, accesses[i - 1].value));
  }
  return increments.size() == 1;
}

/// Whether the write directly follows a read in its own hold, while its thread last read in
/// another.
bool has_changed_thread(Accesses accesses, std::size_t write, std::size_t read_of_thread) {
  const std::uint64_t hold = accesses[write].hold;
  const ObservedAccess& before = accesses[write - 1];
  return hold != 0 && !before.write && before.hold == hold && accesses[read_of_thread].hold != hold;
}

/// The writes that overwrote another thread's, if several threads write and each write directly
/// follows a read by its own thread. Other programs may pass values between threads, and Go moves
/// a goroutine from one thread to another.
std::vector<StaleWrite> stale_by_thread(Accesses accesses) {
  if (newest_read_explains_each_write(accesses)) return {};
  std::vector<StaleWrite> stale;
  std::map<std::uint64_t, std::size_t> unused_reads;  // by thread
  std::optional<std::size_t> last_write;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const ObservedAccess& access = accesses[i];
    if (!access.write) {
      unused_reads[access.thread] = i;
      continue;
    }
    const bool sets_initial_value = unused_reads.empty() && !last_write;
    const auto read = unused_reads.extract(access.thread);
    if (!read && !sets_initial_value) return {};
    if (read && has_changed_thread(accesses, i, read.mapped())) return {};
    if (!read || !access.applied) continue;
    if (last_write && *last_write > read.mapped()) stale.push_back({i, read.mapped()});
    last_write = i;
  }
  return stale;
}

/// The theory that each write adds the same increment to a read of its own.
class ConstantIncrement {
 public:
  ConstantIncrement(Accesses accesses, std::uint64_t increment)
      : accesses_(accesses), used_(accesses.size(), false) {
    std::map<std::uint64_t, std::vector<std::size_t>> unused;  // by the value they would lead to
    for (std::size_t i = 0; i < accesses.size(); ++i) {
      const auto value = static_cast<std::uint64_t>(accesses[i].value);
      if (!accesses[i].write) {
        unused[value + increment].push_back(i);
        continue;
      }
      if (unused.empty()) continue;  // it sets an initial value
      std::vector<std::size_t>& reads = unused[value];
      fits_ = !reads.empty();
      if (!fits_) return;
      // The newest read is the one that accuses least.
      updates_.push_back({reads.back(), i});
      used_[reads.back()] = true;
      reads.pop_back();
    }
  }

  bool fits() const { return fits_; }

  std::vector<StaleWrite> stale_writes() const {
    std::vector<StaleWrite> stale;
    const Update* previous = nullptr;
    for (const Update& update : updates_) {
      if (!accesses_[update.write].applied) continue;
      if (const auto found = check(update, previous)) stale.push_back(*found);
      previous = &update;
    }
    return stale;
  }

 private:
  struct Update {
    std::size_t read = 0;
    std::size_t write = 0;
  };

  std::optional<StaleWrite> check(const Update& update, const Update* previous) const {
    const ObservedAccess& read = accesses_[update.read];
    const ObservedAccess& write = accesses_[update.write];
    const bool spans_a_write = previous != nullptr && previous->write > update.read;
    const bool shares_a_version =
        spans_a_write && accesses_[previous->read].version >= read.version;
    if (read.version >= write.version && !shares_a_version) return std::nullopt;
    const StaleWrite certain{update.write, update.read};
    const StaleWrite unclear{update.write};
    const ObservedAccess* newer = nullptr;
    for (std::size_t i = spans_a_write ? previous->write : update.read; i < update.write; ++i) {
      if (accesses_[i].write || accesses_[i].version <= read.version) continue;
      // The newer read belongs to another update, so the two updates interleave.
      if (used_[i]) return certain;
      newer = &accesses_[i];
    }
    if (newer != nullptr) {
      const bool telling =
          newer->value == write.value || updates_.size() >= writes_that_show_an_increment;
      return telling ? std::optional(unclear) : std::nullopt;
    }
    if (!spans_a_write) return std::nullopt;
    // One thread that reads twice and repeats its write does so in order, and in one hold.
    const bool concurrent = read.concurrent || write.concurrent;
    return concurrent || accesses_[previous->write].hold != write.hold ? certain : unclear;
  }

  Accesses accesses_;
  std::vector<Update> updates_;
  std::vector<bool> used_;
  bool fits_ = true;
};

/// The increments that would explain the first write that follows a read, newest read first.
std::vector<std::uint64_t> possible_increments(Accesses accesses) {
  std::vector<std::uint64_t> increments;
  const auto first_read = std::ranges::find(accesses, false, &ObservedAccess::write);
  const auto write = std::ranges::find(first_read, accesses.end(), true, &ObservedAccess::write);
  if (write == accesses.end()) return increments;
  for (auto read = write; read != first_read && increments.size() < most_increments_tried;) {
    const std::uint64_t increment = difference(write->value, (--read)->value);
    if (std::ranges::count(increments, increment) == 0) increments.push_back(increment);
  }
  return increments;
}

/// Without a common increment, only the order shows something: two writes in a row, for which there
/// were two reads.
std::vector<StaleWrite> unclear_by_order(Accesses accesses) {
  std::vector<StaleWrite> unclear;
  std::int64_t spare_reads = 0;
  std::map<std::uint64_t, std::int64_t> spare_in_hold;
  const auto first_read = std::ranges::find(accesses, false, &ObservedAccess::write);
  for (auto i = static_cast<std::size_t>(first_read - accesses.begin()); i < accesses.size(); ++i) {
    const ObservedAccess& access = accesses[i];
    spare_reads += access.write ? -1 : 1;
    const std::int64_t spare_here = spare_in_hold[access.hold] += access.write ? -1 : 1;
    // This program writes more than once after a read, so writes in a row mean nothing.
    if (spare_reads < 0) return {};
    if (!access.write || !access.applied) continue;
    const ObservedAccess& before = accesses[i - 1];
    if (!before.write || !before.applied) continue;
    const std::uint64_t step = difference(access.value, before.value);
    const bool counts_on = step != 0 && step == difference(before.value, accesses[i - 2].value);
    if (counts_on && !access.concurrent) continue;
    if (spare_reads == 0 || spare_here >= 0) unclear.push_back({i});
  }
  return unclear;
}

}  // namespace

std::vector<std::size_t> find_blind_writes(std::span<const ObservedAccess> accesses) {
  std::vector<std::size_t> blind;
  std::set<std::uint64_t> increments;
  std::set<std::uint64_t> holds_with_a_read;
  bool has_read = false;
  bool skips_reading = false;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const ObservedAccess& access = accesses[i];
    if (!access.write) {
      has_read = true;
      if (access.hold != 0) holds_with_a_read.insert(access.hold);
      continue;
    }
    if (access.if_match || holds_with_a_read.contains(access.hold)) continue;
    blind.push_back(i);
    if (!has_read) continue;
    const ObservedAccess& before = accesses[i - 1];
    increments.insert(difference(access.value, before.value));
    skips_reading = skips_reading || (before.write && before.hold != access.hold);
  }
  if (!has_read || (skips_reading && increments.size() > 1)) return blind;
  return {};
}

std::vector<StaleWrite> find_stale_writes(std::span<const ObservedAccess> accesses) {
  const auto names_a_version = [](const ObservedAccess& one) { return one.if_match.has_value(); };
  if (std::ranges::any_of(accesses, names_a_version)) return stale_by_if_match(accesses);
  if (std::vector<StaleWrite> stale = stale_by_thread(accesses); !stale.empty()) return stale;
  std::optional<std::vector<StaleWrite>> fewest;
  for (const std::uint64_t increment : possible_increments(accesses)) {
    const ConstantIncrement theory(accesses, increment);
    if (!theory.fits()) continue;
    std::vector<StaleWrite> stale = theory.stale_writes();
    if (!fewest || stale.size() < fewest->size()) fewest = std::move(stale);
  }
  return fewest ? std::move(*fewest) : unclear_by_order(accesses);
}

}  // namespace lockstep::workers
