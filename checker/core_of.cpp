// Finds a core by dropping intervals for as long as the rest cannot be ordered.
#include "checker/core_of.hpp"

#include <numeric>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

class Dropping {
 public:
  using Indices = std::vector<std::size_t>;

  explicit Dropping(const detail::CoreSought& sought)
      : sought_(sought), place_of_stuck_(place_of(sought.stuck)) {}

  std::optional<Indices> beginning_with(const Indices& conflict) {
    const std::size_t count = sought_.sources.size();
    if (!sought_.dropped_is_free) {
      Indices small{place_of_stuck_};
      if (violated(small)) return small;
      for (const auto i : conflict) {
        const std::size_t place = place_of(i);
        if (i != sought_.stuck && place < count && sought_.sources[place] == i) {
          small.push_back(place);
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

  // Drops what can be dropped: halves first, then one by one until nothing more can go. First so
  // that the rest could be ordered but for what got stuck; if more can go then, without that.
  bool shrink(Indices& kept) {
    for (const bool guided : {true, false}) {
      for (std::size_t size = kept.size() / 2; size > 1; size /= 2) drop(kept, size, guided);
      while (drop(kept, 1, guided)) {
      }
    }
    return !gave_up_;
  }

 private:
  std::size_t place_of(std::size_t source) const {
    const auto sources = sought_.sources;
    return static_cast<std::size_t>(std::lower_bound(sources.begin(), sources.end(), source) -
                                    sources.begin());
  }

  bool drop(Indices& kept, std::size_t size, bool guided) {
    bool dropped = false;
    for (std::size_t i = 0; i < kept.size();) {
      Indices less = kept;
      const auto from = less.begin() + static_cast<std::ptrdiff_t>(i);
      less.erase(from, from + static_cast<std::ptrdiff_t>(std::min(size, kept.size() - i)));
      if (violated(less) && (!guided || only_stuck_is_too_much(less))) {
        kept = std::move(less);
        dropped = true;
      } else {
        i += size;
      }
    }
    return dropped;
  }

  bool only_stuck_is_too_much(const Indices& kept) {
    Indices others = kept;
    return std::erase(others, place_of_stuck_) == 1 && !violated(others);
  }

  bool violated(const Indices& kept) {
    const Status status = sought_.status_of(kept);
    gave_up_ = gave_up_ || status == Status::unknown;
    return status == Status::violated;
  }

  const detail::CoreSought& sought_;
  std::size_t place_of_stuck_;
  bool gave_up_ = false;
};

}  // namespace

std::vector<std::size_t> detail::core_found(const CoreSought& sought,
                                            const std::vector<std::size_t>& conflict) {
  Dropping dropping(sought);
  auto kept = dropping.beginning_with(conflict);
  if (!kept || !dropping.shrink(*kept)) return {};
  for (std::size_t& place : *kept) place = sought.sources[place];
  return *kept;
}

}  // namespace lockstep
