#include "engine/recorded/request_cases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>

#include "core/without_ids.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/recorded/request_values.hpp"

namespace lockstep {
namespace {

using deployment::RequestValue;
using directed::ReplayedRequest;
using Traits = std::set<std::string>;

constexpr std::size_t most_choices_of_case = 40;

/// The request's values with their secrets, which are only compared.
std::vector<RequestValue> real_values_of(const RecordedRequest& request,
                                         const deployment::Variables& hidden) {
  std::vector<RequestValue> values = deployment::values_of(request);
  std::erase_if(values, [](const RequestValue& one) {
    return one.is_piece || (one.part == RequestValue::Part::header && one.name == "referer");
  });
  for (RequestValue& value : values) {
    if (value.has_placeholder()) value.value = deployment::fill_in(value.value, hidden);
  }
  return values;
}

std::string field_of(const RequestValue& value) {
  return fmt::format("{} {}", static_cast<int>(value.part), without_ids(value.name));
}

std::optional<double> amount_in(const std::string& text) {
  if (text.find_first_not_of("-.0123456789") != std::string::npos) return std::nullopt;
  return deployment::number_in<double>(text);
}

/// A request's values do not include true, false and null.
void add_flags(const RecordedRequest& request, Traits& traits) {
  for (const std::string& term : terms_of_response({{"body", request.body}})) {
    if (kind_of_term(term) == TermKind::literal) traits.insert(term);
  }
}

class CaseSorter {
 public:
  explicit CaseSorter(const ReplayedRecording& recording) : recording_(recording) {
    for (const RecordedRequest& request : recording.requests) {
      values_.push_back(real_values_of(request, recording.hidden));
      for (const RequestValue& value : values_.back()) {
        if (value.part == RequestValue::Part::body || value.part == RequestValue::Part::header)
          entered_.insert(value.value);
      }
    }
  }

  std::string case_of(std::size_t i) const {
    const RecordedRequest& request = recording_.requests[i];
    const ReplayedRequest& replayed = recording_.replayed[i];
    Traits traits;
    for (const auto& [object, statement] : replayed.summary.statements)
      traits.insert(fmt::format("{} {}", without_names(object), statement));
    for (const std::string& object : replayed.changed) traits.insert(without_names(object));
    if (replayed.may_write()) {
      add_fields(i, traits);
      add_effects(i, traits);
    }
    return fmt::format("{} {} {} {} {}\n{}", request.recording, request.name,
                       replayed.summary.status, replayed.may_write(), replayed.jobs,
                       fmt::join(traits, "\n"));
  }

  /// Each step takes the member with the most traits that no earlier choice has.
  std::vector<std::size_t> choices_among(const std::vector<std::size_t>& members) const {
    if (!recording_.replayed[members.front()].may_write()) return readers_among(members);
    std::map<std::size_t, Traits> rest;
    for (const std::size_t i : members) rest[i] = traits_of(i, members.front());
    add_extremes(rest);
    std::vector<std::size_t> choices;
    for (auto best = rest.begin(); !best->second.empty() || choices.empty();) {
      choices.push_back(best->first);
      if (choices.size() == most_choices_of_case) break;
      for (const std::string& known : std::exchange(best->second, {})) {
        for (Traits& traits : std::views::values(rest)) traits.erase(known);
      }
      best = std::ranges::max_element(rest, {}, [](const auto& one) { return one.second.size(); });
    }
    return choices;
  }

 private:
  /// The first, and one that asks for something else, which its thread might mix up with that.
  std::vector<std::size_t> readers_among(const std::vector<std::size_t>& members) const {
    const std::size_t first = members.front();
    const auto other = std::ranges::find_if(members, [&](std::size_t i) {
      return recording_.replayed[i].summary.results() !=
                 recording_.replayed[first].summary.results() &&
             !have_same_values(i, first);
    });
    return other == members.end() ? std::vector{first} : std::vector{first, *other};
  }

  bool have_same_values(std::size_t one, std::size_t other) const {
    const auto sessions_of = [this](std::size_t i) {
      const auto session = recording_.hints.session.find(recording_.requests[i].number);
      return session == recording_.hints.session.end() ? LoadNumbers() : session->second;
    };
    return sessions_of(one) == sessions_of(other) &&
           std::ranges::equal(values_[one], values_[other], {}, &RequestValue::value,
                              &RequestValue::value);
  }

  /// The keys cart:ann and cart:bob are alike if those names were entered.
  std::string without_names(const std::string& key) const {
    deployment::Words parts = deployment::split_at(key, ':');
    for (std::string& part : parts | std::views::drop(1)) {
      if (entered_.contains(part)) part = "?";
    }
    return fmt::to_string(fmt::join(parts, ":"));
  }

  /// A word that reaches no store may select what the code does, as a number's sign may.
  void add_fields(std::size_t i, Traits& traits) const {
    const ReplayedRequest& replayed = recording_.replayed[i];
    const auto is_stored = [&](const std::string& value) {
      const auto has_it = [&](const std::string& text) {
        return deployment::has_part(text, value);
      };
      return std::ranges::any_of(replayed.literals, has_it) ||
             std::ranges::any_of(std::views::keys(replayed.summary.statements), has_it);
    };
    for (const RequestValue& value : values_[i]) {
      if (value.part == RequestValue::Part::path) continue;
      std::string detail;
      if (const std::optional<double> amount = amount_in(value.value)) {
        detail = *amount > 0 ? "" : *amount < 0 ? "negative" : "zero";
      } else if (deployment::is_any_of(value.value, {"true", "false", "on"}) ||
                 (deployment::is_identifier(value.value) && value.name != "user" &&
                  !deployment::may_be_secret(value.name) && !is_stored(value.value))) {
        detail = value.value;
      }
      traits.insert(fmt::format("{}={}", field_of(value), detail));
    }
    add_flags(recording_.requests[i], traits);
  }

  /// Statements of one shape may write a given value, a constant, or a number that they computed.
  void add_effects(std::size_t i, Traits& traits) const {
    for (const auto& [place, value] : recording_.replayed[i].written) {
      const auto given = std::ranges::find(values_[i], value, &RequestValue::value);
      std::string origin = amount_in(value) ? "a number" : "a text";
      if (given != values_[i].end()) {
        origin = "given";
      } else if (deployment::is_identifier(value) && !deployment::is_distinctive(value) &&
                 !entered_.contains(value)) {
        origin = value;
      }
      const auto [object, field] = deployment::split_once(place, ' ');
      traits.insert(fmt::format("{} {} {}", without_names(object),
                                entered_.contains(field) ? "?" : without_ids(field), origin));
    }
  }

  /// Another user or object matters only if both requests met on the same data. Otherwise their
  /// copies on shared objects are equal.
  Traits traits_of(std::size_t i, std::size_t first) const {
    const RecordedRequest& request = recording_.requests[i];
    const std::hash<std::string> hash;
    Traits traits{fmt::format("body {}", hash(request.body))};
    for (const RequestValue& value : values_[i])
      traits.insert(fmt::format("{} {}", field_of(value), hash(value.value)));
    if (i != first && !have_met(recording_.replayed[first], recording_.replayed[i])) return traits;
    for (const ResponseLink& link : request.links)
      traits.insert(fmt::format("link {} {}", link.source, link.selector));
    const auto session = recording_.hints.session.find(request.number);
    if (session != recording_.hints.session.end())
      traits.insert(fmt::format("session {}", fmt::join(session->second, " ")));
    return traits;
  }

  /// Two large amounts exceed a limit that two small ones keep, so the largest counts twice.
  void add_extremes(std::map<std::size_t, Traits>& members) const {
    std::map<std::string, std::map<double, std::size_t>> amounts;  // by field
    for (const std::size_t i : std::views::keys(members)) {
      for (const RequestValue& value : values_[i]) {
        if (const std::optional<double> amount = amount_in(value.value))
          amounts[field_of(value)].try_emplace(*amount, i);
      }
    }
    for (const auto& [field, senders] : amounts) {
      members[senders.begin()->second].insert("least " + field);
      members[senders.rbegin()->second].insert({"most " + field, "most of all " + field});
    }
  }

  const ReplayedRecording& recording_;
  std::vector<std::vector<RequestValue>> values_;  // of each request
  std::set<std::string> entered_;                  // in any request
};

}  // namespace

bool have_met(const ReplayedRequest& one, const ReplayedRequest& other) {
  return !conflicts_of(one.summary.footprint, {other.summary.footprint}).empty();
}

std::vector<RequestCase> cases_of(const ReplayedRecording& recording,
                                  const std::vector<std::size_t>& indices) {
  const CaseSorter sorter(recording);
  std::vector<RequestCase> cases;
  std::map<std::string, std::size_t> numbers;
  for (const std::size_t i : indices) {
    const auto [known, is_new] = numbers.try_emplace(sorter.case_of(i), cases.size());
    if (is_new) cases.emplace_back();
    cases[known->second].members.push_back(i);
  }
  for (RequestCase& one : cases) one.choices = sorter.choices_among(one.members);
  return cases;
}

}  // namespace lockstep
