#pragma once
// Finds the earlier response that a value of a request came from.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/recorded/request_values.hpp"

namespace lockstep::deployment {

class ResponseValues {
 public:
  /// It keeps only the `wanted` values, which are those of all requests.
  ResponseValues(const Exchanges& exchanges, std::set<std::string, std::less<>> wanted)
      : exchanges_(exchanges), wanted_(std::move(wanted)) {}

  /// Call it for each exchange in turn. A response that repeats a value of its own request is not
  /// where that value comes from.
  void add(std::size_t index, const std::vector<RequestValue>& sent);
  /// Its source counts the exchanges from 1. A short value, such as 7, is linked only if its names
  /// in both places say that it identifies the same kind of thing.
  std::optional<ResponseLink> link_for(const RequestValue& value, const std::string& target) const;

 private:
  struct Occurrence {
    std::size_t index = 0;
    std::string selector{};  // empty for a token in a text
    std::size_t offset = 0;
    std::string key{};    // "feed_id"
    std::string owner{};  // what has that key: "feeds"
  };
  class Reader;

  std::string selector_of(const Occurrence& found, const RequestValue& value) const;

  const Exchanges& exchanges_;
  std::set<std::string, std::less<>> wanted_;
  std::set<std::string, std::less<>> chosen_by_client_;
  std::map<std::string, std::vector<Occurrence>, std::less<>> occurrences_;
};

}  // namespace lockstep::deployment
