#pragma once
// Judges a history key by key and tells what was found: the part of `linearizable` that is the same
// for every model, and so is compiled once.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/model.hpp"

namespace lockstep::detail {

/// The operations on one key as a model reads them. Indices count what was read.
class Reading {
 public:
  Reading() = default;
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;
  virtual ~Reading() = default;

  /// Adds an operation, or says what was expected instead.
  virtual std::optional<std::string> read(const Operation& operation) = 0;
  virtual SearchResult judged(const Terms& terms) const = 0;
  /// Of a violation: what the object is after the longest prefix, in words.
  virtual std::string state(const SearchResult& found) = 0;
  virtual std::vector<std::size_t> core(const SearchResult& found) const = 0;
};

struct ReadableKind {
  /// A reading with room for so many operations.
  std::unique_ptr<Reading> (*begun)(const Terms& terms, std::size_t count) = nullptr;
  bool owned = false;       // a lock whose holders have names
  bool has_tokens = false;  // which rise with every grant
};

Judged judged_by_key(const Operations& operations, const Terms& terms, const ReadableKind& kind);

}  // namespace lockstep::detail
