#include "engine/recorded/replay_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "core/cut.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/unicode.hpp"
#include "programs/deployment/recorded/request_values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

using directed::ReplayedRequest;
using directed::ResponseRole;
using DifferenceKind = ReplayDifference::Kind;

/// A refusal that becomes a success hides the limit that the recording had reached, unless it was
/// an outage or only read.
bool has_recorded_status(const RecordedRequest& request, const directed::UnitSummary& summary) {
  if (request.status < 400) return summary.has_succeeded;
  const bool was_outage = request.status >= 500 || request.status == 429;
  return summary.status == std::to_string(request.status) ||
         (summary.has_succeeded && (was_outage || request.is_safe()));
}

std::string other_status_text(const RecordedRequest& request, const std::string& status) {
  if (status == std::to_string(request.status)) return "another redirect";
  const std::string got = status.empty() ? "no response" : status;
  return request.status == 0 ? got : fmt::format("{} instead of {}", got, request.status);
}

bool has_response(const ReplayedRequest& replayed, const RecordedRequest& request) {
  const ResponseRole role = request.is_safe()             ? ResponseRole::page
                            : replayed.has_changed_data() ? ResponseRole::after_change
                                                          : ResponseRole::without_change;
  return directed::is_like_recorded(replayed.response,
                                    {request.response->begin(), request.response->end()}, role);
}

/// A recording has the type of a download or a page even if it lacks the content.
bool has_type_of_error(const RecordedRequest& request, const ReplayedRequest& replayed) {
  if (request.media_type.empty()) return false;
  const std::string type = ascii_upper(replayed.media_type);
  return std::ranges::any_of(std::array{"HTML", "JSON", "TEXT/PLAIN"}, [&](const char* part) {
    return deployment::has_part(type, part) &&
           !deployment::has_part(ascii_upper(request.media_type), part);
  });
}

/// The distinct successful responses to each GET request.
using RecordedPages = std::map<std::string, std::vector<const RecordedRequest*>>;

RecordedPages recorded_pages_of(const RecordedRequests& requests) {
  constexpr std::size_t most_pages_of_target = 8;
  RecordedPages pages;
  for (const RecordedRequest& request : requests) {
    if (request.method != "GET" || request.status >= 400 || !request.response) continue;
    std::vector<const RecordedRequest*>& known = pages[request.target];
    const auto is_same = [&](const auto* other) { return other->response == request.response; };
    if (known.size() < most_pages_of_target && std::ranges::none_of(known, is_same))
      known.push_back(&request);
  }
  return pages;
}

ReplayDifference difference_of(const RecordedRequest& request, const ReplayedRequest& replayed,
                               const RecordedPages& pages) {
  const std::string& status = replayed.summary.status;
  if (!request.is_http() && !replayed.summary.has_succeeded)
    return {DifferenceKind::status, "the error \"" + cut(replayed.error, 120) + '"'};
  if (!has_recorded_status(request, replayed.summary))
    return {DifferenceKind::status, other_status_text(request, status)};
  const bool is_other_outcome = request.status >= 400 && status != std::to_string(request.status);
  // A proxy may have written the page of an error.
  const bool may_be_of_proxy =
      request.status >= 500 || (request.status >= 400 && request.is_safe());
  if (!request.is_http() || is_other_outcome || may_be_of_proxy) return {};
  if (!request.response) {
    if (request.status != 0 && has_type_of_error(request, replayed))
      return {DifferenceKind::status, "another type of content with the same status"};
    const bool may_hide_error = !request.is_safe() && request.status < 400 &&
                                !replayed.has_changed_data() && !replayed.response.terms.empty();
    if (!may_hide_error) return {};
    return {DifferenceKind::unrecorded, "a response that the recording lacks, and changed nothing"};
  }
  if (has_response(replayed, request)) return {};
  // A client that polls gets the same responses in a replay, but not at the same polls.
  const auto polls = pages.find(request.target);
  if (request.method == "GET" && polls != pages.end() &&
      std::ranges::any_of(polls->second,
                          [&](const auto* other) { return has_response(replayed, *other); }))
    return {};
  return {DifferenceKind::response,
          request.status / 100 == 3 ? "another redirect" : "another response with the same status"};
}

/// The fields whose values look like tokens, and are sent as they were recorded. A name that could
/// be a secret itself is left out.
deployment::Words unrenewed_tokens_of(const RecordedRequest& request) {
  using Part = deployment::RequestValue::Part;
  constexpr std::size_t shortest_token = 20;
  deployment::Words names;
  for (const deployment::RequestValue& value : deployment::values_of(request)) {
    const bool is_url = deployment::has_part(value.value, "://");
    if (value.part != Part::path && !value.has_placeholder() && !is_url &&
        value.value.size() >= shortest_token && deployment::is_distinctive(value.value) &&
        !value.name.empty() && !deployment::is_distinctive(value.name))
      deployment::add_once(names, "`" + value.name + "`");
  }
  return names;
}

}  // namespace

std::vector<ReplayDifference> differences_of(const RecordedRequests& requests,
                                             const std::vector<ReplayedRequest>& replayed) {
  const RecordedPages pages = recorded_pages_of(requests);
  std::vector<ReplayDifference> differences;
  for (std::size_t i = 0; i < replayed.size(); ++i)
    differences.push_back(difference_of(requests[i], replayed[i], pages));
  return differences;
}

std::string evidence_of(const ReplayDifference& difference, const RecordedRequest& request,
                        const ReplayedRequest& replayed) {
  constexpr std::size_t longest_quote = 100;
  if (difference.kind == DifferenceKind::status) {
    // A page would show only its head.
    const bool is_readable = !replayed.error.empty() && !deployment::has_part(replayed.error, "</");
    return request.is_http() && is_readable
               ? "saying " + json_quoted(cut(replayed.error, longest_quote))
               : "";
  }
  if (!request.response) return "";
  const ResponseTerms recorded(request.response->begin(), request.response->end());
  const auto only_in = [&](const ResponseTerms& one, const ResponseTerms& other) {
    deployment::Words terms;
    std::ranges::copy_if(one, std::back_inserter(terms), [&](const std::string& term) {
      return kind_of_term(term) != TermKind::token && !other.contains(term) &&
             !replayed.response.varying.contains(term);
    });
    return cut(fmt::to_string(fmt::join(terms, " ")), longest_quote);
  };
  const std::string added = only_in(replayed.response.terms, recorded);
  return added.empty()
             ? "without the words " + json_quoted(only_in(recorded, replayed.response.terms))
             : "with the new words " + json_quoted(added);
}

Gap obstacle_of(const ReplayDifference& difference, const RecordedRequest& request,
                bool is_of_visit) {
  std::string advice =
      !is_of_visit
          ? "If the test has a mock or a setting of its own, give the application the same."
      : difference.kind == DifferenceKind::unrecorded
          ? "Record until every response has arrived, and export with the content."
          : "Record from the prepared data, begin before the login, and export with the cookies "
            "and the content. The load's `headers` can replace an expired token.";
  const deployment::Words tokens = unrenewed_tokens_of(request);
  if (difference.kind != DifferenceKind::unrecorded && !tokens.empty()) {
    advice.insert(0,
                  fmt::format("Lockstep found {} in no earlier response, so it was not renewed. ",
                              fmt::join(tokens, " or ")));
  }
  return {GapKind::untested_request, "the replay got " + difference.text, advice};
}

}  // namespace lockstep
