#pragma once
// Makes the Source that refers to an event of the record.

#include <type_traits>
#include <vector>

#include "core/record.hpp"
#include "core/source.hpp"

namespace lockstep {

template <class Event>
constexpr Source::Of kind_of() {
  if constexpr (std::is_same_v<Event, Belief>) return Source::Of::belief;
  if constexpr (std::is_same_v<Event, ServiceEvent>) return Source::Of::service;
  if constexpr (std::is_same_v<Event, ResourceEvent>) return Source::Of::resource;
  if constexpr (std::is_same_v<Event, FaultSpan>) return Source::Of::fault;
  if constexpr (std::is_same_v<Event, NodeSpan>) return Source::Of::node;
  if constexpr (std::is_same_v<Event, Op>) return Source::Of::op;
  return Source::Of::none;
}

/// Returns an empty Source if `event` is not an element of `all`. Compares addresses.
template <class Event>
Source source_of(const std::vector<Event>& all, const Event& event) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (&all[i] == &event) return {kind_of<Event>(), i};
  }
  return {};
}

}  // namespace lockstep
