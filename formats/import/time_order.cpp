#include "formats/import/time_order.hpp"

#include <algorithm>
#include <map>
#include <numeric>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

/// Reorders the events from index `first` on. `order` lists their old indexes in the new order.
void reorder(HistoryFile& file, const std::vector<std::size_t>& order, std::size_t first) {
  History history;
  std::vector<Place> places;
  history.reserve(order.size());
  places.reserve(order.size());
  for (const std::size_t i : order) {
    history.push_back(std::move(file.history[i]));
    places.push_back(file.places[i]);
  }
  const auto at = static_cast<std::ptrdiff_t>(first);
  std::move(history.begin(), history.end(), file.history.begin() + at);
  std::copy(places.begin(), places.end(), file.places.begin() + at);
}

bool newest_first(const History& history) {
  std::size_t falls = 0;
  std::size_t rises = 0;
  for (std::size_t i = 1; i < history.size(); ++i) {
    if (history[i].time < history[i - 1].time) ++falls;
    if (history[i].time > history[i - 1].time) ++rises;
  }
  return rises == 0 && falls > 0;
}

/// Reorders the events in [begin, end), which all have the same time.
void make_concurrent(HistoryFile& file, std::size_t begin, std::size_t end) {
  struct Span {
    std::size_t first;
    std::size_t last;
  };
  std::map<std::int64_t, Span> processes;
  for (std::size_t i = begin; i < end; ++i) {
    processes.try_emplace(file.history[i].process, Span{i, i}).first->second.last = i;
  }
  if (processes.size() < 2) return;
  const auto rank = [&](std::size_t i) {
    const Span span = processes.at(file.history[i].process);
    const bool call = file.history[i].type == OpType::invoke;
    if (call && i == span.first) return std::pair(0, i);
    if (!call && i == span.last) return std::pair(2, i);
    return std::pair(1, span.first);
  };
  std::vector<std::size_t> order(end - begin);
  std::iota(order.begin(), order.end(), begin);
  std::vector<std::pair<int, std::size_t>> ranks;
  for (const std::size_t i : order) ranks.push_back(rank(i));
  sort_stably(order,
              [&](std::size_t a, std::size_t b) { return ranks[a - begin] < ranks[b - begin]; });
  reorder(file, order, begin);
}

}  // namespace

TimeOrder time_order_of(const History& history) {
  TimeOrder order{std::vector<std::size_t>(history.size()), newest_first(history)};
  std::iota(order.events.begin(), order.events.end(), 0);
  if (order.reversed) std::reverse(order.events.begin(), order.events.end());
  std::vector<WorldTime> times;  // an event without a time gets that of the previous event
  for (const Op& op : history) {
    times.push_back(op.time == WorldTime{} && !times.empty() ? times.back() : op.time);
  }
  sort_stably(order.events, [&](std::size_t a, std::size_t b) { return times[a] < times[b]; });
  return order;
}

bool order_by_time(HistoryFile& file) {
  const TimeOrder order = time_order_of(file.history);
  reorder(file, order.events, 0);
  return order.reversed;
}

void loosen_ties(HistoryFile& file) {
  for (std::size_t begin = 0; begin < file.history.size();) {
    std::size_t end = begin + 1;
    const WorldTime time = file.history[begin].time;
    while (end < file.history.size() && file.history[end].time == time) ++end;
    if (time != WorldTime{} && end - begin > 1) make_concurrent(file, begin, end);
    begin = end;
  }
}

}  // namespace lockstep
