#pragma once
// The names of ZooKeeper's nodes and etcd's keys.

#include <algorithm>
#include <string>
#include <string_view>

#include "core/without_ids.hpp"

namespace lockstep {

/// "/job" for "/job/n-1", and empty for a key without a slash.
inline std::string parent_of_key(std::string_view key) {
  const std::size_t slash = key.rfind('/');
  if (slash == std::string_view::npos) return "";
  return std::string(key.substr(0, std::max<std::size_t>(slash, 1)));
}

/// The ten digits that ZooKeeper appends to a sequential node; empty if the key has none.
inline std::string_view sequence_of_key(std::string_view key) {
  constexpr std::size_t digits = 10;
  if (key.size() < digits) return {};
  key.remove_prefix(key.size() - digits);
  return key.find_first_not_of("0123456789") == std::string_view::npos ? key : "";
}

/// A part of a UUID may have no digit, so without_ids alone would keep it.
inline std::string with_uuids_as(std::string_view mark, std::string_view key) {
  constexpr std::size_t shortest_uuid = 32;
  std::string rest;
  while (!key.empty()) {
    const std::string_view run =
        key.substr(0, std::max<std::size_t>(key.find_first_not_of("0123456789abcdef-"), 1));
    rest += run.size() >= shortest_uuid ? mark : run;
    key.remove_prefix(run.size());
  }
  return rest;
}

/// Equal for keys that differ only in their IDs.
inline std::string shape_of_key(std::string_view key) {
  return without_ids(with_uuids_as("?", key));
}

}  // namespace lockstep
