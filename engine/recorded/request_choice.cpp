#include "engine/recorded/request_choice.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <ranges>

#include "core/cancellation.hpp"
#include "engine/recorded/need_hints.hpp"
#include "engine/recorded/raced_copies.hpp"
#include "engine/recorded/replay_check.hpp"
#include "engine/recorded/request_names.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "programs/deployment/services/unused_database.hpp"

namespace lockstep {
namespace {

using directed::ReplayedRequest;
using RequestIndices = std::vector<std::size_t>;

/// The number of requests of each case that are raced. They represent the others.
constexpr std::size_t least_choices_of_case = 2;
/// All cases together get so many more, so that a short visit has all its requests raced.
constexpr std::size_t most_further_choices = 32;
/// If no state is found for so many requests of a case, the case is not tested.
constexpr std::size_t most_searches_for_case = 4;
/// A client may have waited for work that goes on after a response.
constexpr Duration patient_late_work = 1s;

/// Hundreds of static files need only one.
std::string skip_pattern_of(const RecordedRequest& request, const ReplayedRequest& replayed) {
  const std::size_t slash = request.name.find('/', request.name.find('/') + 1);
  const bool is_file = request.is_safe() && !replayed.uses_store() && slash != std::string::npos &&
                       request.name.find('.', request.name.rfind('/')) != std::string::npos;
  return is_file ? request.name.substr(0, slash) + "/*" : request.name;
}

class RequestChoice {
 public:
  RequestChoice(const RecordedRequests& all, const deployment::Deployment& deployment,
                directed::Replay& replay, TestProgress& progress, RecordingNotes so_far)
      : notes(std::move(so_far)),
        recording_{.requests = all, .hidden = deployment.hidden_values},
        deployment_(deployment),
        replay_(replay),
        progress_(progress) {}

  /// Returns false if the requests could not be replayed.
  bool find_states() {
    send_all();
    if (replayed_.empty()) return false;
    if (const deployment::NodeGroup* const database = deployment::sql_service_of(deployment_);
        database != nullptr && replay_.ignores_sql_servers) {
      replay_.obstacle = deployment::never_connected_to(*database);
      return false;
    }
    name_requests(all_, replayed_);
    for (std::size_t i = 0; i < all_.size(); ++i)
      all_[i].changes.assign(replayed_[i].changed.begin(), replayed_[i].changed.end());
    recording_.hints = need_hints_of(all_, replayed_, replay_.history);
    note_differences();
    cases_ = cases_to_race();
    search_cases();
    for (std::size_t k = 0; k < cases_.size(); ++k) note_case(cases_[k], !chosen_[k].empty());
    obstruct_untested();
    return true;
  }

  RecordedRequests choose() {
    std::vector<RequestIndices> chosen;
    for (const bool has_succeeded : {true, false}) {
      std::ranges::copy_if(chosen_, std::back_inserter(chosen), [&](const RequestIndices& one) {
        return !one.empty() && replayed_[one.front()].summary.has_succeeded == has_succeeded &&
               (has_succeeded || replayed_[one.front()].may_write() ||
                is_refused_for_state(all_[one.front()]));
      });
    }
    const TestProgress::Phase phase(
        progress_, "moving " + counted(chosen.size(), "case") + " to shared objects");
    return raced_copies(recording_, chosen, replay_, [this](const auto& some) { use(some); });
  }

  RecordingNotes notes;
  bool lacks_state = false;  // of a request that writes

 private:
  void use(const RecordedRequests& requests) {
    std::map<std::size_t, std::string> groups;
    for (const RecordedRequest& one : requests)
      groups[one.number] = one.is_http() ? one.group : deployment_.loads[one.recording - 1].group;
    replay_.use(requests, std::move(groups));
  }

  bool is_of_visit(const RecordedRequest& request) const {
    return deployment_.loads[request.recording - 1].source->tests.empty();
  }

  bool is_skipped(const RecordedRequest& request) const {
    const auto matches = [&](const std::string& pattern) {
      return pattern == request.name ||
             ::fnmatch(pattern.c_str(), request.name.c_str(), FNM_NOESCAPE) == 0;
    };
    return std::ranges::any_of(deployment_.loads[request.recording - 1].source->skipped, matches);
  }

  LoadNumbers first_numbers(std::size_t count) const {
    LoadNumbers numbers;
    for (std::size_t i = 0; i < count; ++i) numbers.push_back(all_[i].number);
    return numbers;
  }

  /// A response that differs may only have random words, which a second replay shows.
  void send_and_compare() {
    replayed_ = replay_.send_all(first_numbers(all_.size()));
    differences_ = differences_of(all_, replayed_);
    std::size_t count = 0;
    for (std::size_t i = 0; i < differences_.size(); ++i) {
      if (differences_[i].kind == ReplayDifference::Kind::response) count = i + 1;
    }
    if (count == 0) return;
    replay_.find_varying_terms(first_numbers(count), replayed_);
    differences_ = differences_of(all_, replayed_);
  }

  /// Late work cannot matter to a page that uses no store.
  void send_all() {
    use(all_);
    send_and_compare();
    std::map<ReplayDifference::Kind, std::size_t> firsts;
    for (std::size_t i = 0; i < differences_.size(); ++i) {
      if (differences_[i] && (replayed_[i].uses_store() || !all_[i].is_safe()))
        firsts.try_emplace(differences_[i].kind, i);
    }
    firsts.erase(ReplayDifference::Kind::unrecorded);
    if (firsts.empty() || replay_.late_work > 0s) return;
    replay_.late_work = patient_late_work;
    const std::size_t count = std::ranges::max(std::views::values(firsts)) + 1;
    const std::vector<ReplayDifference> patient =
        differences_of(all_, replay_.send_all(first_numbers(count)));
    replay_.obstacle.clear();
    const auto is_gone = [&](std::size_t i) { return i < patient.size() && !patient[i]; };
    if (std::ranges::none_of(std::views::values(firsts), is_gone)) {
      replay_.late_work = 0s;
      return;
    }
    use(all_);
    send_and_compare();
  }

  void note_differences() {
    constexpr std::size_t most_named = 5;
    deployment::Words named;
    std::size_t count = 0;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (!differences_[i] || differences_[i].kind == ReplayDifference::Kind::unrecorded ||
          is_skipped(all_[i]))
        continue;
      // The response to a visit may repeat its secrets.
      const std::string evidence =
          is_of_visit(all_[i]) ? "" : evidence_of(differences_[i], all_[i], replayed_[i]);
      if (++count <= most_named)
        named.push_back(fmt::format("request {} ({}) got {}{}", all_[i].position, all_[i].name,
                                    differences_[i].text, evidence.empty() ? "" : ", " + evidence));
    }
    if (named.empty()) return;
    notes.warnings.push_back(fmt::format(
        "{} of the recording had another result in the replay: {}{}", counted(count, "request"),
        fmt::join(named, "; "), count > named.size() ? "; and more" : ""));
  }

  LedgerKey key_of(std::size_t i) const { return ledger_key_of(all_[i], deployment_); }

  void note_untested(std::size_t i, Gap obstacle) {
    untested_.emplace_back(i, std::move(obstacle));
    notes.unreplayed.insert(all_[i].name);
    add_endpoint(notes.endpoints, all_[i].name, EndpointStatus::not_replayed);
  }

  /// The requests with one obstacle share a list of patterns that skip them.
  void obstruct_untested() {
    constexpr std::size_t most_patterns = 12;
    std::map<std::string, deployment::Words> patterns;  // by the obstacle's text
    for (const auto& [i, obstacle] : untested_) {
      deployment::Words& known = patterns[obstacle.text];
      if (known.size() < most_patterns)
        deployment::add_once(known, json_quoted(skip_pattern_of(all_[i], replayed_[i])));
    }
    for (auto& [i, obstacle] : untested_) {
      obstacle.remedy += fmt::format(" To leave such requests out, add {} to the load's `skip`.",
                                     fmt::join(patterns.at(obstacle.text), ", "));
      notes.ledger.obstruct(key_of(i), std::move(obstacle));
    }
  }

  void note_reader(std::size_t i) {
    notes.ledger.settle(key_of(i), LedgerStatus::held);
    add_endpoint(
        notes.endpoints, all_[i].name,
        replayed_[i].summary.has_succeeded ? EndpointStatus::only_reads : EndpointStatus::refused);
  }

  /// A refusal is usually what the recording was meant to show, but a crash is not, and neither is
  /// the refusal that made a test fail.
  bool is_failure(std::size_t i) const {
    return all_[i].status >= 500 ||
           (!all_[i].is_safe() && notes.failed_tests.contains(all_[i].recording));
  }

  /// Notes the result of each other request.
  std::vector<RequestCase> cases_to_race() {
    std::set<std::string> working;  // endpoints
    std::set<std::string> writing;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (replayed_[i].summary.has_succeeded) working.insert(all_[i].name);
      if (replayed_[i].summary.has_succeeded && replayed_[i].may_write())
        writing.insert(all_[i].name);
    }
    RequestIndices alike;
    RequestIndices unlike;  // They are raced too, but they stand for no other request.
    RequestIndices without_store;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const RecordedRequest& request = all_[i];
      const ReplayedRequest& replayed = replayed_[i];
      if (!request.is_http()) continue;
      if (is_skipped(request)) {
        notes.ledger.settle(key_of(i), LedgerStatus::excused);
        add_endpoint(notes.endpoints, request.name, EndpointStatus::skipped);
      } else if (differences_[i]) {
        note_untested(i, obstacle_of(differences_[i], request, is_of_visit(request)));
        if (replayed.summary.has_succeeded && replayed.uses_store()) unlike.push_back(i);
      } else if (replayed.summary.has_succeeded) {
        (replayed.uses_store() || !request.is_safe() ? alike : without_store).push_back(i);
      } else if (is_failure(i) && !working.contains(request.name)) {
        untested_.emplace_back(
            i, Gap{GapKind::untested_request, "no request to the same endpoint succeeded",
                   "Make one succeed, and record again."});
        add_endpoint(notes.endpoints, request.name, EndpointStatus::refused);
      } else if (replayed.may_write() || (writing.contains(request.name) && replayed.uses_store() &&
                                          request.status < 500)) {
        alike.push_back(i);
      } else {
        note_reader(i);
      }
    }
    sort_requests_without_store(without_store, alike);
    std::vector<RequestCase> cases = cases_of(recording_, alike);
    if (!unlike.empty()) std::ranges::move(cases_of(recording_, unlike), std::back_inserter(cases));
    return cases;
  }

  /// Most are static files, which need no experiment of their own. But a request may also begin its
  /// work after its response.
  void sort_requests_without_store(const RequestIndices& indices, RequestIndices& to_race) {
    std::set<std::string> endpoints;
    LoadNumbers numbers;
    for (const std::size_t i : indices) {
      if (endpoints.insert(all_[i].name).second) numbers.push_back(all_[i].number);
    }
    if (!numbers.empty() && replay_.leads_to_change(numbers, recording_.hints)) {
      to_race.insert(to_race.end(), indices.begin(), indices.end());
      std::ranges::sort(to_race);
      return;
    }
    for (const std::size_t i : indices) note_reader(i);
  }

  bool find_state(std::size_t i) {
    if (CancellationScope::is_cancelled()) return false;
    const TestProgress::Phase phase(
        progress_, fmt::format("finding what request {} of {} needs", i + 1, all_.size()));
    const auto state = replay_.smallest_state(all_[i].number, replayed_[i], recording_.hints);
    if (state) all_[i].needs = *state;
    return state.has_value();
  }

  /// The first requests of all cases come before any further one.
  void search_cases() {
    chosen_.resize(cases_.size());
    std::vector<std::size_t> failures(cases_.size());
    const auto search = [&](std::size_t k, std::size_t i) {
      if (failures[k] == most_searches_for_case) return;
      if (find_state(i)) return chosen_[k].push_back(i);
      ++failures[k];
    };
    std::size_t further = 0;
    for (std::size_t rank = 0; rank < least_choices_of_case + most_further_choices; ++rank) {
      for (std::size_t k = 0; k < cases_.size(); ++k) {
        if (rank >= cases_[k].choices.size()) continue;
        if (chosen_[k].size() < least_choices_of_case || further++ < most_further_choices)
          search(k, cases_[k].choices[rank]);
      }
    }
    for (std::size_t k = 0; k < cases_.size(); ++k) {
      for (const std::size_t i : cases_[k].members) {
        if (chosen_[k].empty() && replayed_[i].may_write() &&
            std::ranges::count(cases_[k].choices, i) == 0)
          search(k, i);
      }
    }
  }

  void note_case(const RequestCase& one, bool is_chosen) {
    for (const std::size_t i : one.members) {
      const ReplayedRequest& replayed = replayed_[i];
      const bool has_succeeded = replayed.summary.has_succeeded;
      if (is_chosen && has_succeeded)
        add_endpoint(notes.endpoints, all_[i].name, EndpointStatus::not_raced);
      if (differences_[i]) continue;
      if (!replayed.may_write()) {
        note_reader(i);
      } else if (is_chosen) {
        notes.ledger.expect(key_of(i));
        notes.awaited.push_back(
            {key_of(i), all_[i].name, has_succeeded, !replayed.summary.changes.empty()});
        add_endpoint(notes.endpoints, all_[i].name, EndpointStatus::refused);
      } else {
        lacks_state = true;
        note_untested(
            i, {GapKind::untested_request,
                "the same writes did not occur again after the requests that came before",
                "They may depend on the time or on chance, so write a [[load]] that makes them."});
      }
    }
  }

  /// A refusal matters if it needs more than a success does, as that of the last place does.
  bool is_refused_for_state(const RecordedRequest& request) const {
    const auto needs_less = [&](std::size_t i) {
      return all_[i].name == request.name && replayed_[i].summary.has_succeeded &&
             replayed_[i].may_write() && all_[i].needs.size() < request.needs.size();
    };
    return std::ranges::any_of(
        chosen_, [&](const RequestIndices& one) { return std::ranges::any_of(one, needs_less); });
  }

  ReplayedRecording recording_;
  RecordedRequests& all_ = recording_.requests;
  std::vector<ReplayedRequest>& replayed_ = recording_.replayed;
  const deployment::Deployment& deployment_;
  directed::Replay& replay_;
  TestProgress& progress_;
  std::vector<ReplayDifference> differences_;  // one for each of `all_`
  std::vector<std::pair<std::size_t, Gap>> untested_;
  std::vector<RequestCase> cases_;
  std::vector<RequestIndices> chosen_;  // of each case, the requests whose state is known
};

}  // namespace

LedgerKey ledger_key_of(const RecordedRequest& request, const deployment::Deployment& deployment) {
  bool has_several = false;
  for (std::size_t i = 0; i < deployment.loads.size() && !deployment.loads[i].recorded; ++i)
    has_several |= deployment.loads[i].source && i + 1 != request.recording;
  return {LedgerKey::Kind::request,
          fmt::format("{} (request {}{})", request.name, request.position,
                      has_several ? fmt::format(" of load {}", request.recording) : "")};
}

void note_unreplayed(const RecordedRequests& all, const deployment::Deployment& deployment,
                     RecordingNotes& notes) {
  for (const RecordedRequest& request : all) {
    if (request.is_http())
      notes.ledger.obstruct(ledger_key_of(request, deployment),
                            {GapKind::untested_request, "the replay did not run to its end",
                             "Fix the other problems that this report names, and test again."});
  }
}

RecordedRequests chosen_requests(const RecordedRequests& all,
                                 const deployment::Deployment& deployment, directed::Replay& replay,
                                 TestProgress& progress, RecordingNotes& notes) {
  auto choice = std::make_unique<RequestChoice>(all, deployment, replay, progress, notes);
  bool is_replayed = choice->find_states();
  // The late work of one request looks like a write of the next one, which that never repeats.
  if (choice->lacks_state && replay.late_work == 0s && !CancellationScope::is_cancelled()) {
    replay.late_work = patient_late_work;
    choice = std::make_unique<RequestChoice>(all, deployment, replay, progress, notes);
    is_replayed = choice->find_states();
  }
  if (!is_replayed) {
    note_unreplayed(all, deployment, notes);
    return {};
  }
  notes = std::move(choice->notes);
  return choice->choose();
}

}  // namespace lockstep
