#pragma once
// Judges operations against a model: reads them, searches key by key, and tells what was found.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/by_key.hpp"
#include "checker/core_of.hpp"
#include "checker/model.hpp"
#include "checker/monitors/monitor.hpp"
#include "checker/search.hpp"
#include "checker/stuck.hpp"
#include "checker/symbols.hpp"

namespace lockstep {

/// What a file of checker/models/ writes: a sequential specification, and how operations of a
/// history are read as its inputs.
template <class M>
concept ReadableModel =
    SequentialModel<M> && requires(M& model, const Operation& operation, Symbols& symbols,
                                   const typename M::State& state) {
      /// The error is what was expected instead.
      {
        model.read(operation, symbols)
      } -> std::same_as<tl::expected<typename M::Input, std::string>>;
      /// "held by process 3": completes "the lock (or register) is ...".
      { model.describe(state, symbols) } -> std::same_as<std::string>;
    };

/// The operations on one key, by index.
using Partition = std::pair<std::string, std::vector<std::size_t>>;

/// Those that did not fail, key by key in the order of appearance.
std::vector<Partition> partitions_of(const Operations& operations);

/// "process 3's acquire (op 1109)"; the op is the one that says most: its return, or its call.
std::string describe(const Operation& operation);

/// Explains a violation by the operation that could not be put in order. `state` is the object's
/// after the longest prefix.
void explain_stuck(KeyResult& finding, const Operations& operations, const std::string& state);

/// Where there is a cycle, explains a violation by that instead.
void explain_cycle(KeyResult& finding, const Operations& operations);

/// Explains a violation of a lock with owners by the processes that certainly hold at once, when
/// there are such; otherwise changes nothing. The finding's conflict, if any, is what a monitor saw
/// meet. See checker/holds.hpp.
bool explain_holds(KeyResult& finding, const Operations& operations,
                   std::span<const std::size_t> of_key);

namespace detail {

inline HistoryError unreadable(const Operation& operation, std::string text) {
  const bool at_return = operation.outcome() == OpType::ok;
  return {at_return ? operation.ret : operation.call,
          at_return ? operation.completed->index : operation.invoked->index, std::move(text)};
}

/// The model under these terms.
template <ReadableModel M>
M made(const Terms& terms) {
  if constexpr (std::constructible_from<M, const Terms&>) return M(terms);
  return M{};
}

/// A model with a monitor of its own: exact, or unknown.
template <class M>
concept MonitoredModel =
    requires(const M& model, std::span<const Interval<typename M::Input>> intervals) {
      { model.monitor(intervals, MonitorTerms{}) } -> std::same_as<Monitored>;
    };

/// True for a model whose tokens rise with every grant.
template <class M>
constexpr bool has_tokens = requires { M::tokens_rise; };

template <ReadableModel M>
std::string state_after(M& model, std::span<const Interval<typename M::Input>> intervals,
                        const SearchResult& found, const Symbols& symbols) {
  auto state = model.initial();
  for (const auto i : found.order) {
    auto input = intervals[i].input;
    if constexpr (requires { M::forget(input); }) {
      if (intervals[i].ret >= intervals[found.stuck].ret) M::forget(input);
    }
    model.step(state, input);
  }
  return model.describe(state, symbols);
}

}  // namespace detail

/// Judges intervals by the model's monitor, where it has one, and by the search otherwise, as the
/// terms allow. Says the same of stuck and order as the search alone.
template <ReadableModel M>
SearchResult judge(const M& model, std::span<const Interval<typename M::Input>> intervals,
                   const Terms& terms) {
  if constexpr (detail::MonitoredModel<M>) {
    const MonitorTerms asked{.steps = terms.budget.steps, .witness = terms.witness};
    if (terms.method != Method::search) {
      Monitored found = model.monitor(intervals, asked);
      if (found.status == Status::violated) return stuck_after<M>(model, intervals, found, terms);
      if (found.status == Status::holds || terms.method == Method::monitor) {
        return {.status = found.status, .order = std::move(found.order), .steps = found.steps};
      }
    }
  }
  SearchResult found = search<M>(intervals, terms.budget, model);
  if constexpr (detail::MonitoredModel<M> &&
                requires(typename M::Input input) { M::forget(input); }) {
    // The search used what returns told before they came.
    if (found.status == Status::violated) {
      const Monitored as{
          .status = Status::violated, .place = intervals[found.stuck].ret, .steps = found.steps};
      return stuck_after<M>(model, intervals, as, terms);
    }
  }
  return found;
}

namespace detail {

template <ReadableModel M>
std::vector<std::size_t> core_of(const M& model,
                                 std::span<const Interval<typename M::Input>> intervals,
                                 const SearchResult& found) {
  std::uint64_t left = 2'000'000;  // steps, of all judgements together
  const auto status_of = [&](const std::vector<Interval<typename M::Input>>& some) {
    if constexpr (MonitoredModel<M>) {
      const Monitored monitored = model.monitor(some, {.steps = 100'000, .witness = false});
      if (monitored.status != Status::unknown) return monitored.status;
    }
    const SearchResult judged =
        search<M>(some, {.steps = std::min<std::uint64_t>(left, 100'000)}, model);
    left -= std::min(left, judged.steps);
    return judged.status;
  };
  return CoreOf<M, decltype(status_of)>(intervals, found.stuck, status_of).found(found.conflict);
}

template <ReadableModel M>
class ReadingOf final : public Reading {
 public:
  ReadingOf(const Terms& terms, std::size_t count) : model_(made<M>(terms)) {
    intervals_.reserve(count);
  }
  static std::unique_ptr<Reading> begun(const Terms& terms, std::size_t count) {
    return std::unique_ptr<Reading>(new ReadingOf(terms, count));
  }

  std::optional<std::string> read(const Operation& operation) override {
    auto input = model_.read(operation, symbols_);
    if (!input) return std::move(input.error());
    intervals_.push_back({*input, operation.call, operation.ret});
    return std::nullopt;
  }
  SearchResult judged(const Terms& terms) const override {
    return judge<M>(model_, intervals_, terms);
  }
  std::string state(const SearchResult& found) override {
    return state_after<M>(model_, intervals_, found, symbols_);
  }
  std::vector<std::size_t> core(const SearchResult& found) const override {
    return core_of<M>(model_, intervals_, found);
  }

 private:
  Symbols symbols_;
  M model_;
  std::vector<Interval<typename M::Input>> intervals_;
};

}  // namespace detail

/// Judges the operations against M. With `owned`, M is a lock whose holders have names, and a
/// violation is first explained by who holds at once.
template <ReadableModel M, bool owned = false>
Judged linearizable(const Operations& operations, const Terms& terms) {
  return detail::judged_by_key(
      operations, terms,
      {.begun = detail::ReadingOf<M>::begun, .owned = owned, .has_tokens = detail::has_tokens<M>});
}

template <ReadableModel M>
tl::expected<bool, HistoryError> allows(const Operations& operations,
                                        std::span<const std::size_t> order, const Terms& terms) {
  Symbols symbols;
  M model = detail::made<M>(terms);
  auto state = model.initial();
  for (const auto i : order) {
    const auto input = model.read(operations[i], symbols);
    if (!input) return tl::unexpected(detail::unreadable(operations[i], input.error()));
    if (!model.step(state, *input)) return false;
  }
  return true;
}

}  // namespace lockstep
