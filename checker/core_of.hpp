#pragma once
// The reason for a violation: few operations that cannot be ordered, none of which can be spared.

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "checker/model.hpp"
#include "checker/search.hpp"

namespace lockstep {
namespace detail {

/// What the search for a core needs to know. It is the same for every model, and compiled once.
struct CoreSought {
  std::span<const std::size_t> sources;  // of each interval that may be in it, rising
  std::size_t stuck = 0;                 // one of the sources
  bool dropped_is_free = false;
  /// What the intervals at these places of the sources are by themselves.
  std::function<Status(const std::vector<std::size_t>&)> status_of;
};

/// Some of the sources, or none.
std::vector<std::size_t> core_found(const CoreSought& sought,
                                    const std::vector<std::size_t>& conflict);

}  // namespace detail

/// Shrinks a violation to a core: intervals that cannot be ordered by themselves, while without
/// any one of them they can. What "without" means is the model's affair. Of a lock, an operation
/// that is dropped never was; and the core has the operation in it that got stuck, where there is
/// such a core, so that no release is missed that in truth was there. Of a register, a map or a set
/// (M::dropped_is_free), it may have been at any time, or never: a read is not blamed for want of a
/// write.
template <class M, class Judge>
class CoreOf {
 public:
  using Input = typename M::Input;
  using Intervals = std::vector<Interval<Input>>;
  using Indices = std::vector<std::size_t>;

  /// `judge` gives the status of intervals, unknown when that would cost more than a little.
  CoreOf(std::span<const Interval<Input>> intervals, std::size_t stuck, Judge judge)
      : stuck_(stuck), judge_(judge) {
    const std::uint64_t end = intervals[stuck].ret;
    for (std::size_t i = 0; i < intervals.size(); ++i) {
      Interval<Input> one = intervals[i];
      if (one.call > end) continue;
      if (one.ret > end && one.ret != forever) {
        one.ret = forever;
        if constexpr (requires { M::forget(one.input); }) M::forget(one.input);
      }
      sources_.push_back(i);
      intervals_.push_back(one);
    }
  }

  /// In the order of the calls; empty when none was found within what may be spent.
  Indices found(const Indices& conflict) {
    const auto status_of = [this](const Indices& kept) { return judge_(left_of(kept)); };
    return detail::core_found({sources_, stuck_, dropped_is_free, status_of}, conflict);
  }

 private:
  static constexpr bool dropped_is_free = requires { M::dropped_is_free; };

  Intervals left_of(const Indices& kept) const {
    Intervals left;
    if constexpr (dropped_is_free) {
      std::vector<bool> keeps(intervals_.size(), false);
      for (const auto i : kept) keeps[i] = true;
      for (std::size_t i = 0; i < intervals_.size(); ++i) {
        if (!keeps[i]) left.push_back({intervals_[i].input, 0, forever});
      }
    }
    for (const auto i : kept) left.push_back(intervals_[i]);
    return left;
  }

  std::size_t stuck_;
  Judge judge_;
  Indices sources_;
  Intervals intervals_;  // up to the return that got stuck
};

}  // namespace lockstep
