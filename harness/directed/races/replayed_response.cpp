#include "harness/directed/races/replayed_response.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

namespace lockstep::directed {
namespace {

int number_of_term(std::string_view term) {
  const std::string_view digits = value_of_term(term);
  int number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

std::optional<int> number_named(std::string_view name, const ResponseTerms& terms) {
  const std::string prefix = std::string(name) + "=";
  for (auto one = terms.lower_bound(prefix); one != terms.end() && one->starts_with(prefix);
       ++one) {
    if (kind_of_term(*one) == TermKind::number) return number_of_term(*one);
  }
  return std::nullopt;
}

/// An ID is positive and comes from a store, although MySQL's new IDs are in no row.
bool is_other_result_code(const std::string& term, const ReplayedResponse& now,
                          const ResponseTerms& expected, ResponseRole role) {
  const std::optional<int> before = number_named(name_of_term(term), expected);
  if (!before || role == ResponseRole::page) return false;
  const int number = number_of_term(term);
  const bool are_positive = number > 0 && *before > 0;
  const bool is_stored = now.stored.contains(term);
  if (role == ResponseRole::without_change) return !is_stored || !are_positive;
  const bool is_status_of_error = *before == 200 && number >= 400 && number < 600;
  return !is_stored && (!are_positive || is_status_of_error);
}

bool is_word_term(const std::string& term) {
  return kind_of_term(term) == TermKind::word;
}

/// `data` has the terms that may differ because the data does.
bool has_new_term(const ReplayedResponse& now, const ResponseTerms& expected,
                  const ResponseTerms& data, ResponseRole role) {
  return std::ranges::any_of(now.terms, [&](const std::string& term) {
    if (expected.contains(term) || now.varying.contains(term)) return false;
    const TermKind kind = kind_of_term(term);
    if (kind == TermKind::number) return is_other_result_code(term, now, expected, role);
    // The flag of a field that is new itself counts only if that field's name does.
    if (kind == TermKind::literal) return expected.contains(name_of_term(term));
    return kind == TermKind::word && !data.contains(term);
  });
}

}  // namespace

bool is_like_recorded(const ReplayedResponse& now, const ResponseTerms& recorded,
                      ResponseRole role) {
  if (has_new_term(now, recorded, now.prepared, role)) return false;
  // Other data or a random word has taken the place of some words.
  const auto is_new_word = [&](const std::string& term) {
    return is_word_term(term) && !recorded.contains(term);
  };
  if (std::ranges::any_of(now.terms, is_new_word)) return true;
  // A random token may lack a digit by chance, and then it looks like a word.
  std::set<std::size_t> random_lengths;
  for (const std::string& term : now.varying) random_lengths.insert(term.size());
  const auto lost = std::ranges::count_if(recorded, [&](const std::string& term) {
    return is_word_term(term) && !now.terms.contains(term) && !random_lengths.contains(term.size());
  });
  // The prepared data may have fewer items than that of the recording.
  return lost == 0 || (role != ResponseRole::without_change &&
                       2 * lost < std::ranges::count_if(recorded, is_word_term));
}

bool says_nothing_new(const ReplayedResponse& now, const ReplayedResponse& earlier) {
  return std::ranges::any_of(earlier.varying, is_word_term) ||
         !has_new_term(now, earlier.terms, now.stored, ResponseRole::after_change);
}

}  // namespace lockstep::directed
