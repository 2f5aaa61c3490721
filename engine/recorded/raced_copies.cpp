#include "engine/recorded/raced_copies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <span>

#include "core/cancellation.hpp"
#include "programs/deployment/recorded/shared_objects.hpp"

namespace lockstep {
namespace {

/// As something that others need, one request can stand in for another of its kind.
std::vector<std::string> kinds_of(const ReplayedRecording& recording) {
  std::vector<std::string> kinds;
  for (std::size_t i = 0; i < recording.requests.size(); ++i) {
    const directed::UnitSummary& summary = recording.replayed[i].summary;
    kinds.push_back(fmt::format("{} {} {} {}", recording.requests[i].recording,
                                recording.requests[i].name, summary.status,
                                fmt::join(summary.writes, "\n")));
  }
  return kinds;
}

struct CopiedCase {
  std::vector<std::size_t> originals{};  // indices
  LoadNumbers copies{};                  // one for each of them
  LoadNumbers variants{};                // of the first copy
  LoadNumbers raced{};
  LoadNumbers rivals{};  // of the first raced one, if its repeat has no effect
};

class CopyChoice {
 public:
  CopyChoice(const ReplayedRecording& recording, directed::Replay& replay)
      : shared(recording.requests, kinds_of(recording), recording.hidden),
        recording_(recording),
        replay_(replay),
        kinds_(kinds_of(recording)) {}

  CopiedCase copy(const std::vector<std::size_t>& originals) {
    CopiedCase copied{originals};
    for (const std::size_t i : originals)
      copied.copies.push_back(shared.add_copy(recording_.requests[i].number));
    if (is_writer(copied) && varied_.insert(kinds_[originals.front()]).second)
      copied.variants = shared.add_variants(copied.copies.front());
    return copied;
  }

  void try_copies(CopiedCase& copied) {
    for (std::size_t k = 0; k < copied.originals.size(); ++k) add_member(copied, k);
    if (!is_writer(copied)) return;
    const directed::ReplayedRequest& first = recording_.replayed[copied.originals.front()];
    const auto has_other_body = [&](std::size_t number) {
      return shared.at(number).body != shared.at(copied.raced.front()).body;
    };
    if (std::ranges::none_of(copied.raced, has_other_body)) {
      const auto variant = std::ranges::find_if(copied.variants, [&](std::size_t number) {
        return likeness(number, first) >= directed::Likeness::same_changes;
      });
      if (variant != copied.variants.end()) copied.raced.push_back(*variant);
    }
    const std::size_t number = copied.raced.front();
    const directed::RepeatResults repeats = replay_.repeats_of(shared.at(number).needs, number);
    if (repeats.limit)
      refusals.push_back(shared.add_refusal(number, repeats.limit->first, repeats.limit->second));
    if (!repeats.have_effect && !rival_among(std::span(copied.raced).subspan(1), copied))
      copied.rivals = shared.add_rivals(number);
  }

  /// The first of them that has its full effect after the case's first request.
  std::optional<std::size_t> rival_among(std::span<const std::size_t> numbers,
                                         const CopiedCase& copied) {
    const std::size_t first = copied.raced.front();
    for (const std::size_t number : numbers) {
      if (CancellationScope::is_cancelled()) break;
      LoadNumbers state;
      std::ranges::set_union(shared.at(first).needs, shared.at(number).needs,
                             std::back_inserter(state));
      state.push_back(first);
      if (replay_.has_effect_after(state, number, recording_.replayed[copied.originals.front()],
                                   {first}))
        return number;
    }
    return std::nullopt;
  }

  deployment::SharedObjects shared;
  LoadNumbers refusals;
  /// The plan overlaps each request of a case with the first one, so that should be a copy. These
  /// later copies take the place of the recorded requests.
  std::map<std::size_t, std::size_t> unchanged;

 private:
  bool is_writer(const CopiedCase& copied) const {
    const directed::ReplayedRequest& first = recording_.replayed[copied.originals.front()];
    return first.summary.has_succeeded && first.has_changed_data();
  }

  directed::Likeness likeness(std::size_t number, const directed::ReplayedRequest& recorded) {
    const LoadNumbers needs = shared.at(number).needs;
    LoadNumbers wanted = needs;
    std::erase_if(wanted, [&](std::size_t need) { return shared.at(need).status >= 400; });
    return replay_.likeness(needs, number, recorded, wanted);
  }

  /// A request is also raced as it was recorded, unless its copy does all that it did.
  void add_member(CopiedCase& copied, std::size_t k) {
    const std::size_t i = copied.originals[k];
    const std::size_t first = first_of_kind_.try_emplace(kinds_[i], i).first->second;
    const directed::ReplayedRequest& replayed = recording_.replayed[i];
    const std::size_t original = recording_.requests[i].number;
    const std::size_t copy = copied.copies[k];
    if (shared.is_same_as_recorded(copy, original)) return add_raced(copy, copied);
    const directed::Likeness found = likeness(copy, replayed);
    if (found >= directed::Likeness::same_changes) add_raced(copy, copied);
    // Two users who met on the same data may pass a lock that each user has.
    const bool has_met_first = first != i && have_met(recording_.replayed[first], replayed);
    if (found < directed::Likeness::same_response || has_met_first) {
      unchanged[original] = shared.add_unchanged(original);
      add_raced(original, copied);
    }
  }

  static void add_raced(std::size_t number, CopiedCase& copied) {
    if (std::ranges::count(copied.raced, number) == 0) copied.raced.push_back(number);
  }

  const ReplayedRecording& recording_;
  directed::Replay& replay_;
  std::vector<std::string> kinds_;
  std::set<std::string> varied_;  // kinds
  std::map<std::string, std::size_t> first_of_kind_;
};

RecordedRequests with_their_needs(const std::set<std::size_t>& raced,
                                  deployment::SharedObjects& shared) {
  std::set<std::size_t> kept = raced;
  for (const std::size_t number : raced)
    kept.insert(shared.at(number).needs.begin(), shared.at(number).needs.end());
  RecordedRequests requests;
  for (const std::size_t number : kept) {
    requests.push_back(shared.at(number));
    requests.back().is_raced = raced.contains(number);
  }
  return deployment::renumbered(std::move(requests), shared.requests.front().number);
}

}  // namespace

RecordedRequests raced_copies(const ReplayedRecording& recording,
                              const std::vector<std::vector<std::size_t>>& chosen,
                              directed::Replay& replay,
                              const std::function<void(const RecordedRequests&)>& use) {
  CopyChoice choice(recording, replay);
  std::vector<CopiedCase> cases;
  for (const std::vector<std::size_t>& originals : chosen) cases.push_back(choice.copy(originals));
  use(choice.shared.requests);
  for (CopiedCase& one : cases) {
    if (!CancellationScope::is_cancelled()) choice.try_copies(one);
  }
  if (std::ranges::any_of(cases, [](const CopiedCase& one) { return !one.rivals.empty(); }))
    use(choice.shared.requests);
  std::set<std::size_t> raced(choice.refusals.begin(), choice.refusals.end());
  for (const CopiedCase& one : cases) {
    for (const std::size_t number : one.raced)
      raced.insert(choice.unchanged.contains(number) ? choice.unchanged.at(number) : number);
    if (one.rivals.empty()) continue;
    if (const auto rival = choice.rival_among(one.rivals, one)) raced.insert(*rival);
  }
  return with_their_needs(raced, choice.shared);
}

}  // namespace lockstep
