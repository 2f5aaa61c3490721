#pragma once
// Everything that has a name, in one form for `lockstep list`, completion and the reference.

#include <string>
#include <string_view>
#include <vector>

#include "core/settings.hpp"

namespace lockstep::catalog {

struct Fact {
  std::string_view key;    // in JSON
  std::string_view label;  // in text; empty if only JSON has this fact
  std::string text;
};

struct Entry {
  std::string name;
  std::string summary;
  std::vector<Fact> facts{};
  std::vector<Parameter> parameters{};
  std::string product{};  // only for locks

  /// Whether the name, summary, product, libraries or source mention the word.
  bool matches(std::string_view word) const;
};

struct Topic {
  std::string_view name;
  std::string_view singular;
  std::string_view title;
  std::string_view introduction;
  std::vector<Entry> (*entries)();
};

const std::vector<Topic>& all_topics();
/// Accepts the singular too. Returns null for an unknown name.
const Topic* find_topic(std::string_view name);
/// Returns nothing for an unknown topic.
std::vector<Entry> entries_of(std::string_view topic);

/// Keeps the order of the products' first entries.
std::vector<std::vector<Entry>> group_by_product(const std::vector<Entry>& entries);

/// A setting's meaning and valid values.
std::string describe_setting(const Parameter& parameter);

/// Searches without regard to case.
bool mentions(std::string_view text, std::string_view word);

}  // namespace lockstep::catalog
