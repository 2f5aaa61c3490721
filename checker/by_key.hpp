#pragma once
// Checks a history key by key and builds the findings. This part of `linearizable` does not depend
// on the model, so it is compiled only once.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/model.hpp"

namespace lockstep::detail {

/// The operations on one key, as parsed by a model. Indices refer to the order of `read` calls.
class Reading {
 public:
  Reading() = default;
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;
  virtual ~Reading() = default;

  /// Adds an operation. If the model cannot parse it, returns a description of what was expected.
  virtual std::optional<std::string> read(const Operation& operation) = 0;
  virtual SearchResult judged(const Terms& terms) const = 0;
  /// For a violation: describes the object's state after the longest linearizable prefix.
  virtual std::string state(const SearchResult& found) = 0;
  virtual std::vector<std::size_t> core(const SearchResult& found) const = 0;
};

struct ReadableKind {
  /// Creates an empty Reading with capacity for `count` operations.
  std::unique_ptr<Reading> (*begun)(const Terms& terms, std::size_t count) = nullptr;
  bool owned = false;       // the model is a lock with named owners
  bool has_tokens = false;  // each grant has a higher fencing token
};

Judged judged_by_key(const Operations& operations, const Terms& terms, const ReadableKind& kind);

}  // namespace lockstep::detail
