#include "formats/logs/heuristics/doubtful_words.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "formats/logs/heuristics/lock_acts.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

using Words = std::initializer_list<std::string_view>;
using Clause = std::span<const LogToken>;

bool is_spelled(const LogToken& token, Words words) {
  return !token.quoted && is_one_of(fold_word(token.text), words);
}

bool has_any(Clause tokens, Words words) {
  return std::ranges::any_of(tokens, [&](const LogToken& one) { return is_spelled(one, words); });
}

std::vector<Clause> split_clauses(Clause tokens) {
  std::vector<Clause> clauses;
  for (std::size_t begin = 0, end = 0; end < tokens.size(); ++end) {
    if (!tokens[end].ends_clause && end + 1 < tokens.size()) continue;
    clauses.push_back(tokens.subspan(begin, end + 1 - begin));
    begin = end + 1;
  }
  return clauses;
}

bool is_operation_verb(const LogToken& token) {
  return token.kind >= LockWord::acquired && token.kind <= LockWord::releasing;
}

bool is_denial(const LogToken& token) {
  return token.kind == LockWord::negation || token.kind == LockWord::failure;
}

/// Compares the clauses of a message with the words of the pattern that matched it.
class NegationFinder {
 public:
  NegationFinder(std::string_view pattern, const LockEvent& matched)
      : literals_(tokenize_message(pattern)),
        matched_(matched),
        captures_act_(pattern.find("{act}") != std::string_view::npos),
        expects_failure_(std::ranges::any_of(literals_, is_denial)) {}

  bool is_matched(const LogToken& token) const {
    return (token.kind != LockWord::filler && is_literal(token)) ||
           (captures_act_ && is_operation_verb(token));
  }

  bool negates(Clause clause) const {
    const auto last = std::find_if(clause.rbegin(), clause.rend(),
                                   [&](const auto& one) { return is_matched(one); });
    const auto matched_size = static_cast<std::size_t>(clause.rend() - last);
    for (std::size_t i = 0; i < clause.size(); ++i) {
      const LogToken& token = clause[i];
      if (is_literal(token) || is_name(token)) continue;
      // What follows is a circumstance: "acquired x after 2 failed attempts".
      if (i >= matched_size && is_spelled(token, {"after", "because", "due", "despite", "with"})) {
        return false;
      }
      if (i < matched_size ? qualifies_verb(token) : denies_result(token)) return true;
    }
    return false;
  }

 private:
  bool is_literal(const LogToken& token) const {
    return std::ranges::find(literals_, token.text, &LogToken::text) != literals_.end();
  }

  bool is_name(const LogToken& token) const {
    return token.quoted || token.text == matched_.key || token.text == matched_.who ||
           token.text == matched_.host;
  }

  /// A word before the end of the match: "not", "failed to", "would have", "another worker".
  bool qualifies_verb(const LogToken& token) const {
    if (token.kind == LockWord::negation) return true;
    if (token.kind == LockWord::failure) return !expects_failure_;
    if (token.kind == LockWord::contention) return matched_.act == LockAct::acquired;
    return token.kind == LockWord::waiting || token.kind == LockWord::trying ||
           is_spelled(token, {"will", "would", "should", "must", "may", "might", "if", "unless",
                              "until", "once", "when", "nobody", "neither", "nor", "without"});
  }

  /// A word after the match: "failed", "success=false", "by another worker".
  bool denies_result(const LogToken& token) const {
    if (expects_failure_) return false;
    const std::size_t sign = token.text.find('=');
    return is_denial(token) ||
           (sign != std::string_view::npos &&
            denies_success(token.text.substr(0, sign), token.text.substr(sign + 1))) ||
           is_spelled(token, {"another", "someone", "somebody", "elsewhere"});
  }

  std::vector<LogToken> literals_;
  const LockEvent& matched_;
  bool captures_act_;
  bool expects_failure_;  // the pattern itself reports a failure: "release: failed to renew"
};

bool is_going_on(const LogToken& token) {
  if (token.quoted || token.kind != LockWord::name) return false;
  const std::string word = fold_word(token.text);
  return word.starts_with("proceed") || word.starts_with("continu") ||
         is_one_of(word, {"ahead", "carrying", "fortfahren", "weiter"});
}

bool has_concession(Clause tokens) {
  return has_any(tokens, {"anyway", "anyways", "anyhow", "regardless", "nevertheless",
                          "nonetheless", "unprotected", "trotzdem"});
}

/// Matches "continuing to wait", "proceeding with the next job" and "continuing as a follower".
bool stays_outside(Clause clause) {
  return has_kind(clause, LockWord::waiting) || has_kind(clause, LockWord::trying) ||
         has_kind(clause, LockWord::negation) ||
         has_any(clause, {"next", "follower", "standby", "retry", "poll"});
}

}  // namespace

bool may_negate_pattern(std::string_view message, std::string_view pattern,
                        const LockEvent& matched) {
  const std::vector<LogToken> tokens = tokenize_message(message);
  const NegationFinder finder(pattern, matched);
  const auto is_matched = [&](const LogToken& token) { return finder.is_matched(token); };
  // The pattern may have matched the line's prefix.
  if (std::ranges::none_of(tokens, is_matched)) return finder.negates(tokens);
  return std::ranges::any_of(split_clauses(tokens), [&](Clause clause) {
    return std::ranges::any_of(clause, is_matched) && finder.negates(clause);
  });
}

bool fails_only_by_a_name(std::span<const LogToken> tokens) {
  std::vector<LogToken> renamed(tokens.begin(), tokens.end());
  bool has_completed_verb = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const LockWord before = i == 0 ? LockWord::owner_label : tokens[i - 1].kind;
    const bool may_be_name = before == LockWord::owner_label || before == LockWord::lock_label ||
                             before == LockWord::lock;
    const bool is_noun =
        is_spelled(tokens[i], {"error", "errors", "exception", "failure", "timeout", "busy"});
    if (may_be_name && is_noun) renamed[i].kind = LockWord::name;
    has_completed_verb |=
        tokens[i].kind == LockWord::acquired || tokens[i].kind == LockWord::released;
  }
  const std::optional<LockAct> act = classify_message(renamed);
  return has_completed_verb && act != classify_message(tokens) &&
         (act == LockAct::acquired || act == LockAct::released);
}

bool may_proceed_without_lock(std::span<const LogToken> tokens) {
  if (has_concession(tokens)) return true;
  bool has_waited = false;
  for (const Clause clause : split_clauses(tokens)) {
    for (std::size_t i = 0; i < clause.size(); ++i) {
      const Clause rest = clause.subspan(i + 1);
      const bool is_negated = has_kind(clause.first(i), LockWord::negation) &&
                              !has_kind(clause.first(i), LockWord::lock);
      const bool lacks_lock = is_spelled(clause[i], {"without"}) &&
                              (has_kind(rest, LockWord::lock) || has_any(rest, {"it", "locking"}));
      const bool overrides =
          is_spelled(clause[i],
                     {"ignoring", "forcing", "bypassing", "overriding", "stealing", "breaking",
                      "falling", "fallback", "running", "executing", "starting"}) &&
          i == 0 && clause.data() != tokens.data();
      const bool goes_on = (overrides || is_going_on(clause[i])) && !stays_outside(rest);
      if (!is_negated && (lacks_lock || goes_on)) return true;
    }
    // After a wait, anything but more waiting or a failure may be the start of the work.
    const bool is_explained = stays_outside(clause) || has_kind(clause, LockWord::failure) ||
                              has_kind(clause, LockWord::contention) ||
                              has_any(clause, {"giving", "gave", "aborting", "exiting"});
    if (has_waited && !is_explained) return true;
    has_waited |= reports_past_wait(clause);
  }
  return false;
}

bool proceeds_regardless(std::span<const LogToken> tokens) {
  return has_concession(tokens) ||
         (std::ranges::any_of(tokens, is_going_on) &&
          (has_kind(tokens, LockWord::failure) || has_any(tokens, {"waited", "without"})));
}

bool reports_past_wait(std::span<const LogToken> tokens) {
  return has_any(tokens, {"waited"});
}

}  // namespace lockstep
