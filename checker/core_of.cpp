// Finds a minimal conflict (a "core"): removes operations as long as the rest is not linearizable.
#include "checker/core_of.hpp"

#include <numeric>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

class ConflictMinimizer {
 public:
  using Indices = std::vector<std::size_t>;

  explicit ConflictMinimizer(const detail::CoreSought& sought)
      : sought_(sought), stuck_index_(index_of(sought.stuck)) {}

  std::optional<Indices> initial_conflict(const Indices& conflict) {
    const std::size_t count = sought_.sources.size();
    if (!sought_.dropped_is_free) {
      Indices small{stuck_index_};
      if (violated(small)) return small;
      for (const auto i : conflict) {
        const std::size_t index = index_of(i);
        if (i != sought_.stuck && index < count && sought_.sources[index] == i) {
          small.push_back(index);
        }
      }
      sort_stably(small);
      if (violated(small)) return small;
    }
    if (count > (sought_.dropped_is_free ? 400 : 4000)) return std::nullopt;
    Indices all(count);
    std::iota(all.begin(), all.end(), std::size_t{0});
    if (!violated(all)) return std::nullopt;
    return all;
  }

  // Removes large chunks first, then single operations, until nothing more can be removed. The
  // guided pass keeps the rest linearizable without the stuck operation. The second pass drops that
  // condition. Returns false if a check was inconclusive.
  bool shrink(Indices& kept) {
    for (const bool guided : {true, false}) {
      for (std::size_t size = kept.size() / 2; size > 1; size /= 2) drop(kept, size, guided);
      while (drop(kept, 1, guided)) {
      }
    }
    return !gave_up_;
  }

 private:
  std::size_t index_of(std::size_t source) const {
    const auto sources = sought_.sources;
    return static_cast<std::size_t>(std::lower_bound(sources.begin(), sources.end(), source) -
                                    sources.begin());
  }

  bool drop(Indices& kept, std::size_t size, bool guided) {
    bool dropped = false;
    for (std::size_t i = 0; i < kept.size();) {
      Indices candidate = kept;
      const auto from = candidate.begin() + static_cast<std::ptrdiff_t>(i);
      candidate.erase(from, from + static_cast<std::ptrdiff_t>(std::min(size, kept.size() - i)));
      if (violated(candidate) && (!guided || is_linearizable_without_stuck(candidate))) {
        kept = std::move(candidate);
        dropped = true;
      } else {
        i += size;
      }
    }
    return dropped;
  }

  bool is_linearizable_without_stuck(const Indices& kept) {
    Indices others = kept;
    return std::erase(others, stuck_index_) == 1 && !violated(others);
  }

  bool violated(const Indices& kept) {
    const Status status = sought_.status_of(kept);
    gave_up_ = gave_up_ || status == Status::unknown;
    return status == Status::violated;
  }

  const detail::CoreSought& sought_;
  std::size_t stuck_index_;
  bool gave_up_ = false;
};

}  // namespace

std::vector<std::size_t> detail::core_found(const CoreSought& sought,
                                            const std::vector<std::size_t>& conflict) {
  ConflictMinimizer minimizer(sought);
  auto kept = minimizer.initial_conflict(conflict);
  if (!kept || !minimizer.shrink(*kept)) return {};
  for (std::size_t& index : *kept) index = sought.sources[index];
  return *kept;
}

}  // namespace lockstep
