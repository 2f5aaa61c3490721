#include "cli/assess/recorded/request_choice.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <ranges>

#include "cli/assess/recorded/need_hints.hpp"
#include "cli/assess/recorded/request_names.hpp"
#include "core/cancellation.hpp"
#include "core/without_ids.hpp"
#include "programs/deployment/recorded/request_values.hpp"
#include "programs/deployment/recorded/shared_objects.hpp"
#include "programs/deployment/text.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

using deployment::RecordedRequest;
using deployment::RecordedRequests;
using directed::ReplayedRequest;
using reports::EndpointStatus;

constexpr std::size_t most_requests_of_branch = 2;
constexpr std::size_t most_branches_of_endpoint = 6;
/// A branch whose state cannot be found is tried with a few further requests.
constexpr std::size_t most_searches_for_branch = 4;
/// A client may have waited for work that goes on after a response.
constexpr Duration patient_late_work = 1s;

bool is_as_recorded(const RecordedRequest& request, const ReplayedRequest& replayed) {
  return request.status >= 400 ? replayed.summary.status == std::to_string(request.status)
                               : replayed.summary.has_succeeded;
}

class RequestChoice {
 public:
  RequestChoice(RecordedRequests all, const deployment::Deployment& deployment,
                directed::Replay& replay, TestProgress& progress, RecordingNotes& notes)
      : all_(std::move(all)),
        deployment_(deployment),
        replay_(replay),
        progress_(progress),
        notes_(notes) {}

  RecordedRequests choose() {
    send_all();
    if (replayed_.empty()) return {};
    sort_requests();
    note_differences();
    find_states();
    note_lost_branches();
    deployment::SharedObjects shared(all_, kinds_);
    const std::set<std::size_t> raced = choose_copies(shared);
    std::set<std::size_t> kept = raced;
    for (const std::size_t number : raced)
      kept.insert(shared.at(number).needs.begin(), shared.at(number).needs.end());
    RecordedRequests chosen;
    for (const std::size_t number : kept) {
      chosen.push_back(shared.at(number));
      chosen.back().is_raced = raced.contains(number);
    }
    return deployment::renumbered(std::move(chosen), all_.front().number);
  }

 private:
  void use(const RecordedRequests& requests) {
    std::map<std::size_t, std::string> groups;
    for (const RecordedRequest& one : requests)
      groups[one.number] = one.is_http() ? one.group : deployment_.loads[one.recording - 1].group;
    replay_.use(deployment::recorded_text({requests}), std::move(groups));
  }

  /// The indices of the requests that had another result than in the recording.
  std::vector<std::size_t> differences_in(const std::vector<ReplayedRequest>& replayed) const {
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < replayed.size(); ++i) {
      if (!is_as_recorded(all_[i], replayed[i])) indices.push_back(i);
    }
    return indices;
  }

  void send_all() {
    use(all_);
    directed::LoadNumbers numbers;
    std::ranges::transform(all_, std::back_inserter(numbers), &RecordedRequest::number);
    replayed_ = replay_.send_all(numbers);
    const std::vector<std::size_t> differences = differences_in(replayed_);
    if (differences.empty()) return;
    replay_.late_work = patient_late_work;
    directed::LoadNumbers beginning = numbers;
    beginning.resize(differences.front() + 1);
    if (differences_in(replay_.send_all(beginning)).empty()) {
      replayed_ = replay_.send_all(numbers);
    } else {
      replay_.late_work = 0s;
    }
  }

  void sort_requests() {
    name_requests(all_, replayed_);
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const directed::UnitSummary& summary = replayed_[i].summary;
      all_[i].changes.assign(replayed_[i].changed.begin(), replayed_[i].changed.end());
      kinds_.push_back(fmt::format("{} {} {} {}", all_[i].recording, all_[i].name, summary.status,
                                   fmt::join(summary.writes, "\n")));
      std::set<std::string> fields;
      for (const deployment::RequestValue& value : deployment::values_of(all_[i])) {
        if (is_writer(i) && value.part == deployment::RequestValue::Part::body && !value.is_piece)
          fields.insert(without_ids(value.name));
      }
      branches_.push_back(fmt::format("{} {}", kinds_.back(), fmt::join(fields, " ")));
    }
  }

  const deployment::RecordingSource& source_of(const RecordedRequest& request) const {
    return *deployment_.loads[request.recording - 1].source;
  }

  void note_differences() {
    constexpr std::size_t most_named = 5;
    deployment::Words named;
    const std::vector<std::size_t> differences = differences_in(replayed_);
    for (const std::size_t i : differences | std::views::take(most_named)) {
      const std::string recorded = std::to_string(all_[i].status);
      const std::string& status = replayed_[i].summary.status;
      named.push_back(fmt::format(
          "request {} ({}) got {}", all_[i].position, all_[i].name,
          status == recorded ? "another redirect"
                             : fmt::format("{} instead of {}",
                                           status.empty() ? "no response" : status, recorded)));
    }
    if (named.empty()) return;
    const std::size_t count = differences.size();
    notes_.warnings.push_back(
        fmt::format("{} of the recording had another result in the replay: {}{}",
                    reports::counted(count, "request"), fmt::join(named, "; "),
                    count > named.size() ? "; and more" : ""));
  }

  /// Nothing if the request may be raced.
  std::optional<EndpointStatus> reason_against(std::size_t i) const {
    const RecordedRequest& request = all_[i];
    const auto matches = [&](const std::string& pattern) {
      return ::fnmatch(pattern.c_str(), request.name.c_str(), FNM_NOESCAPE) == 0;
    };
    if (std::ranges::any_of(source_of(request).skipped, matches)) return EndpointStatus::skipped;
    if (!is_as_recorded(request, replayed_[i]))
      return request.status < 400 ? EndpointStatus::not_replayed : EndpointStatus::refused;
    if (replayed_[i].empties_table &&
        std::ranges::count(all_, request.name, &RecordedRequest::name) > 1)
      return EndpointStatus::resets;
    if (request.status >= 400) return EndpointStatus::refused;
    return std::nullopt;
  }

  bool is_writer(std::size_t i) const {
    return all_[i].status < 400 && !all_[i].is_safe() && !replayed_[i].changed.empty();
  }

  /// A refusal matters if it needs more than a success does, as that of the last place does.
  bool is_refused_for_state(const RecordedRequest& request) const {
    return std::ranges::any_of(originals_, [&](std::size_t i) {
      return all_[i].name == request.name && is_writer(i) &&
             all_[i].needs.size() < request.needs.size();
    });
  }

  void find_states() {
    const directed::NeedHints hints = need_hints_of(all_, replayed_);
    std::map<std::string, std::set<std::string>> branches;  // by endpoint
    std::map<std::string, std::set<std::string>> bodies;    // by branch
    std::map<std::string, std::size_t> searches;
    for (std::size_t i = 0; i < all_.size() && !CancellationScope::is_cancelled(); ++i) {
      RecordedRequest& request = all_[i];
      if (!request.is_http()) continue;
      const std::optional<EndpointStatus> reason = reason_against(i);
      reports::add_endpoint(notes_.endpoints, request.name,
                            reason.value_or(EndpointStatus::not_replayed));
      const bool is_refusal = reason == EndpointStatus::refused && request.status < 500 &&
                              !request.is_safe() && is_as_recorded(request, replayed_[i]);
      std::set<std::string>& known = branches[request.name + (is_refusal ? " refused" : "")];
      std::set<std::string>& sent = bodies[branches_[i]];
      if ((reason && !is_refusal) || sent.contains(request.body) ||
          sent.size() == (is_writer(i) ? most_requests_of_branch : 1) ||
          (known.size() == most_branches_of_endpoint && !known.contains(branches_[i])) ||
          ++searches[branches_[i]] > most_searches_for_branch)
        continue;
      const TestProgress::Phase phase(
          progress_, fmt::format("finding what request {} of {} needs", i + 1, all_.size()));
      const auto state = replay_.smallest_state(request.number, replayed_[i].summary, hints);
      if (!state) continue;
      request.needs = *state;
      known.insert(branches_[i]);
      sent.insert(request.body);
      originals_.push_back(i);
      if (!reason) reports::add_endpoint(notes_.endpoints, request.name, EndpointStatus::not_raced);
    }
    const std::vector<std::size_t> found = originals_;
    originals_.clear();
    std::ranges::copy_if(found, std::back_inserter(originals_),
                         [&](std::size_t i) { return all_[i].status < 400; });
    for (const std::size_t i : found) {
      if (all_[i].status >= 400 && is_refused_for_state(all_[i])) originals_.push_back(i);
    }
  }

  /// Without this, an endpoint would count as raced although most of what it does was not.
  void note_lost_branches() {
    std::set<std::string> known;
    for (const std::size_t i : originals_) known.insert(branches_[i]);
    std::map<std::string, std::size_t> lost;  // by endpoint
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const std::optional<EndpointStatus> reason = reason_against(i);
      const bool matters =
          reason ? reason == EndpointStatus::not_replayed && !all_[i].is_safe() : is_writer(i);
      if (all_[i].is_http() && matters && notes_.endpoints.contains(all_[i].name) &&
          notes_.endpoints.at(all_[i].name) == EndpointStatus::not_raced &&
          known.insert(branches_[i]).second)
        ++lost[all_[i].name];
    }
    for (const auto& [name, count] : lost)
      notes_.gaps.push_back(
          {GapKind::not_tested,
           fmt::format("{} of {}", reports::counted(count, "further case"), name)});
  }

  /// Returns the numbers of those that are raced. A request whose copy does not work stays as it
  /// is.
  std::set<std::size_t> choose_copies(deployment::SharedObjects& shared) {
    std::map<std::size_t, std::size_t> copies;  // by the index of the original
    std::map<std::size_t, std::vector<std::size_t>> variants;
    std::set<std::string> varied;
    for (const std::size_t i : originals_) {
      copies[i] = shared.add_copy(all_[i].number);
      if (is_writer(i) && varied.insert(kinds_[i]).second)
        variants[i] = shared.add_variants(copies[i]);
    }
    const TestProgress::Phase phase(
        progress_,
        "moving " + reports::counted(originals_.size(), "request") + " to shared objects");
    use(shared.requests);
    std::map<std::string, std::set<std::size_t>> raced;  // by branch
    std::set<std::size_t> all;
    const auto works = [&](std::size_t number, std::size_t i) {
      return replay_.is_alike(shared.at(number).needs, number, replayed_[i].summary);
    };
    for (const std::size_t i : originals_) {
      const std::size_t number = works(copies[i], i) ? copies[i] : all_[i].number;
      const bool is_first = raced[branches_[i]].empty();
      if (is_first || number == copies[i]) raced[branches_[i]].insert(number);
      if (const auto limit = is_first && is_writer(i)
                                 ? replay_.limit_of(shared.at(number).needs, number)
                                 : std::nullopt)
        all.insert(shared.add_refusal(number, limit->first, limit->second));
    }
    for (const auto& [i, numbers] : variants) {
      if (raced[branches_[i]].size() > 1) continue;
      const auto variant =
          std::ranges::find_if(numbers, [&](std::size_t one) { return works(one, i); });
      if (variant != numbers.end()) raced[branches_[i]].insert(*variant);
    }
    for (auto& [kind, numbers] : raced) all.merge(numbers);
    return all;
  }

  RecordedRequests all_;
  const deployment::Deployment& deployment_;
  directed::Replay& replay_;
  TestProgress& progress_;
  RecordingNotes& notes_;
  std::vector<ReplayedRequest> replayed_;  // one for each of `all_`, as the next two are
  std::vector<std::string> kinds_;         // One request can stand in for another of its kind.
  std::vector<std::string> branches_;      // A further field may lead to a further check.
  std::vector<std::size_t> originals_;     // the indices of the chosen requests
};

}  // namespace

RecordedRequests chosen_requests(RecordedRequests all, const deployment::Deployment& deployment,
                                 directed::Replay& replay, TestProgress& progress,
                                 RecordingNotes& notes) {
  return RequestChoice(std::move(all), deployment, replay, progress, notes).choose();
}

}  // namespace lockstep
