#pragma once
// Each test creates its own user and its own objects, so no two tests' requests could race. This
// makes copies of requests that use the first object of each kind instead.

#include <map>
#include <string>
#include <vector>

#include "programs/deployment/recorded/recorded_request.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

class SharedObjects {
 public:
  /// Requests of one kind have the same endpoint and take the same branch. `kinds` has one for each
  /// request. The copies follow the recorded requests. No copy gets any of the `hidden` values.
  SharedObjects(RecordedRequests recorded, std::vector<std::string> kinds, Variables hidden = {})
      : requests(std::move(recorded)),
        kinds_(std::move(kinds)),
        hidden_(std::move(hidden)),
        first_copy_(requests.size()) {}

  /// Copies the request and its needs, as far as no copy of their kind exists. Returns its number.
  /// Only a run can show whether the copy works.
  std::size_t add_copy(std::size_t number);
  /// Whether the copy has the recorded request's own user and objects.
  bool is_same_as_recorded(std::size_t copy, std::size_t recorded);
  /// A copy that keeps the request's user and objects.
  std::size_t add_unchanged(std::size_t number) { return add(at(number), ""); }
  /// Copies with other texts in the body, because two requests that add the same item lose nothing.
  /// The first one differs in all its fields.
  std::vector<std::size_t> add_variants(std::size_t number);
  /// Copies that each have another key, token or text, with the likely keys first. One of them may
  /// have an effect after a request whose exact repeat is ignored.
  std::vector<std::size_t> add_rivals(std::size_t number);
  /// A copy that gets this status after the request has succeeded so many times.
  std::size_t add_refusal(std::size_t number, std::size_t successes, int status);

  RecordedRequest& at(std::size_t number) { return requests.at(number - requests.front().number); }

  RecordedRequests requests;

 private:
  /// How the requests of one state become copies.
  struct Mapping {
    std::map<std::size_t, std::size_t> numbers;
    std::map<std::size_t, std::size_t> visitors;
    std::map<std::string, std::string> values;
    std::vector<std::size_t> needs;
  };

  RecordedRequest mapped(RecordedRequest request, const Mapping& mapping) const;
  const RecordedRequest* stand_in_for(const RecordedRequest& request, const Mapping& mapping) const;
  void aim_at_first_object(RecordedRequest& request, const Mapping& mapping);
  std::size_t add_with_new_source(RecordedRequest request, std::size_t source);
  std::size_t add(RecordedRequest request, std::string kind);
  const std::string& kind_of(const RecordedRequest& request) const {
    return kinds_.at(request.number - requests.front().number);
  }

  std::vector<std::string> kinds_;
  Variables hidden_;
  std::map<std::size_t, std::size_t> originals_;      // by the numbers of their copies
  const std::size_t first_copy_;                      // an index
  std::map<std::string, std::string> first_objects_;  // the IDs of prepared data, by their paths
};

}  // namespace lockstep::deployment
