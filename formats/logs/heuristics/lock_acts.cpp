#include "formats/logs/heuristics/lock_acts.hpp"

#include <algorithm>

namespace lockstep {

bool is_handover(std::span<const LogToken> tokens, std::size_t i) {
  return i + 1 < tokens.size() && tokens[i + 1].text == "to" &&
         is_one_of(tokens[i].text, {"given", "handed", "passed", "granted", "assigned"});
}

namespace {

/// Matches "is locked by a" and "new leader elected: a", which describe what another owner did. "is
/// now locked" does not match, because it reports a change.
bool describes_state(std::span<const LogToken> tokens) {
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    const std::string_view before = tokens[i - 1].text;
    const std::string_view text = tokens[i].text;
    if (before == "is" && (text == "locked" || text == "taken" || text == "claimed")) return true;
    if ((before == "new" || before == "New") && text == "leader") return true;
  }
  return false;
}

/// "now holding orders" is an acquisition, and "no longer holding orders" is a release.
std::optional<LockAct> holding_change(std::span<const LogToken> tokens) {
  const auto holds = std::ranges::find_if(tokens, [](const LogToken& token) {
    return token.text == "holding" || token.text == "holds" || token.text == "owns";
  });
  for (auto token = tokens.begin(); token != holds && holds != tokens.end(); ++token) {
    if (token->text == "now" || token->text == "Now") return LockAct::acquired;
    if (token->text == "longer") return LockAct::released;
  }
  return std::nullopt;
}

/// Matches "returned the lock" and "lock orders returned", but not "tryLock returned true".
bool is_returned_or_expired(std::span<const LogToken> tokens) {
  bool lock = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    lock = lock || (tokens[i].kind == LockWord::lock && tokens[i].text != "LOCK");
    if (tokens[i].kind == LockWord::acquire) return false;
    const bool out =
        i > 0 && tokens[i].text == "out" && is_one_of(tokens[i - 1].text, {"ran", "runs"});
    if (out && lock) return true;  // "the lease ran out"
    if (!is_one_of(tokens[i].text, {"returned", "Returned"})) continue;
    if (i + 1 == tokens.size()) return lock;
    const LogToken& next = tokens[i + 1];
    if (next.kind == LockWord::lock || next.text == "the") return true;
    const bool is_return_value =
        is_one_of(next.text, {"true", "ok", "OK", "null", "nil", "success"}) ||
        next.text.find_first_not_of("-0123456789") == std::string_view::npos;
    return lock && !is_return_value;
  }
  return false;
}

/// Matches "will be released when the batches are done", "would have acquired" and "once the lock
/// is released".
bool is_future_or_conditional(std::span<const LogToken> tokens) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const LockWord kind = tokens[i].kind;
    if (kind == LockWord::acquired || kind == LockWord::released || kind == LockWord::releasing) {
      return false;
    }
    if (tokens[i].quoted) continue;
    const std::string_view text = tokens[i].text;
    if (is_one_of(text, {"will", "would", "must",   "should", "shall",   "may",   "might",  "can",
                         "when", "once",  "if",     "unless", "whether", "until", "before", "When",
                         "Once", "If",    "Unless", "Until",  "Before",  "Will",  "Would"})) {
      return true;
    }
    std::size_t next = i + 1;
    while (next < tokens.size() && tokens[next].kind == LockWord::filler) ++next;
    const bool able = i > 0 && is_one_of(tokens[i - 1].text, {"able", "managed", "succeeded"});
    if (text == "to" && !able && next < tokens.size() && tokens[next].kind >= LockWord::acquired &&
        tokens[next].kind <= LockWord::release) {
      return true;  // "about to acquire", "to be released at noon"
    }
    const bool before_lock = next < tokens.size() && tokens[next].kind == LockWord::lock;
    if (before_lock && (text == "after" || text == "After")) return true;
  }
  return false;
}

/// "acquired after 3 failed attempts" and "released because of an error" are not failures.
bool reports_failure(std::span<const LogToken> tokens) {
  bool done = false;
  for (const LogToken& token : tokens) {
    if (token.kind == LockWord::failure || token.kind == LockWord::negation) return true;
    if (token.kind == LockWord::acquired || token.kind == LockWord::released) done = true;
    if (done && is_one_of(token.text,
                          {"after", "because", "due", "despite", "following", "with", "without"})) {
      return false;
    }
  }
  return false;
}

/// In "orders is taken, trying again in 5 s", the second clause shows that the attempt failed.
bool continues_without_lock(std::span<const LogToken> taken, std::span<const LogToken> rest) {
  const auto has = [](std::span<const LogToken> tokens,
                      std::initializer_list<std::string_view> has_kind) {
    return std::ranges::any_of(tokens, [&](const LogToken& token) {
      return std::ranges::find(has_kind, token.text) != has_kind.end();
    });
  };
  if (has(rest, {"skipping", "skipped"})) return true;
  return has(taken, {"locked", "taken", "claimed"}) &&
         has(rest, {"retry", "retrying", "trying", "backing", "waiting"});
}

std::optional<LockAct> classify_clause(std::span<const LogToken> tokens) {
  const auto first = [&](std::initializer_list<LockWord> kinds) {
    return std::ranges::find_if(tokens, [&](const LogToken& token) {
      return std::ranges::find(kinds, token.kind) != kinds.end();
    });
  };
  if (const std::optional<LockAct> news = holding_change(tokens)) return news;
  const bool fails = reports_failure(tokens);
  const auto verb = first({LockWord::acquired, LockWord::released, LockWord::releasing});
  const bool handed =
      verb != tokens.end() && is_handover(tokens, static_cast<std::size_t>(verb - tokens.begin()));
  const bool is_release = verb != tokens.end() && verb->kind != LockWord::acquired && !handed;
  if (has_kind(tokens, LockWord::renewal))
    return fails ? std::optional(LockAct::released) : std::nullopt;
  if (fails) {
    if (verb != tokens.end() && verb->text == "lost") return LockAct::released;
    const bool about_release = is_release || has_kind(tokens, LockWord::release);
    const bool about_acquire =
        verb != tokens.end() ||
        first({LockWord::acquire, LockWord::trying, LockWord::waiting}) != tokens.end() ||
        has_kind(tokens, LockWord::contention);
    if (about_release) return LockAct::release_failed;
    if (!about_acquire) return std::nullopt;
    return LockAct::refused;
  }
  if (has_kind(tokens, LockWord::contention) && !is_release) return LockAct::refused;
  if (describes_state(tokens)) return LockAct::refused;
  if (is_returned_or_expired(tokens)) return LockAct::released;
  const auto waits = first({LockWord::waiting});
  if (waits < verb) return LockAct::requested;  // "waiting for orders to be released"
  const bool is_statement = verb != tokens.end() || !has_kind(tokens, LockWord::trying);
  if (is_statement && is_future_or_conditional(tokens)) return std::nullopt;
  if (verb != tokens.end()) {
    const bool in_progress = verb != tokens.begin() && (verb - 1)->text == "being";
    if (in_progress)
      return is_release ? LockAct::releasing : LockAct::requested;  // "is being obtained"
    const bool tried = first({LockWord::trying, LockWord::acquire}) != tokens.end();
    if (verb->text == "gave" && (tried || waits != tokens.end())) return LockAct::refused;
    const auto asked = first({LockWord::trying});
    if (asked < verb && !is_release && asked->kind == LockWord::trying) return LockAct::requested;
    if (verb->kind == LockWord::releasing) return LockAct::releasing;
    return is_release ? LockAct::released : LockAct::acquired;
  }
  if (has_kind(tokens, LockWord::trying)) {  // an attempt to release is not yet a release
    return has_kind(tokens, LockWord::release) ? std::nullopt : std::optional(LockAct::requested);
  }
  // A bare verb counts as the operation: "acquire orders", "UNLOCK orders", "lock.release".
  for (const LogToken& token : tokens) {
    if (token.kind == LockWord::acquire) return LockAct::acquired;
    if (token.kind == LockWord::release) return LockAct::released;
  }
  const bool starts_with_lock = !tokens.empty() && tokens.front().kind == LockWord::lock &&
                                tokens.size() < 3 &&
                                (tokens.front().text == "lock" || tokens.front().text == "LOCK");
  const bool command = tokens.size() == 3 && tokens[1].text == "LOCK" &&  // "api-1 LOCK orders"
                       tokens[0].kind == LockWord::name && tokens[2].kind == LockWord::name;
  if (command) return LockAct::acquired;
  return starts_with_lock ? std::optional(LockAct::acquired) : std::nullopt;
}

}  // namespace

void drop_while_holding_clause(std::vector<LogToken>& tokens) {
  for (std::size_t i = 1; i + 1 < tokens.size(); ++i) {
    if (!is_one_of(tokens[i].text, {"while", "still"}) || tokens[i + 1].text != "holding") continue;
    tokens.resize(i);
  }
}

std::optional<LockAct> classify_message(std::span<const LogToken> tokens) {
  bool skips = false;  // "skipping orders, locked by api-1"
  for (std::size_t begin = 0; begin < tokens.size();) {
    std::size_t end = begin;
    while (end < tokens.size() && !tokens[end].ends_clause) ++end;
    end = std::min(end + 1, tokens.size());
    const std::span<const LogToken> clause = tokens.subspan(begin, end - begin);
    if (const auto act = classify_clause(clause)) {
      const bool not_acquired =
          *act == LockAct::acquired && continues_without_lock(clause, tokens.subspan(end));
      return not_acquired || (skips && *act == LockAct::acquired) ? LockAct::refused : *act;
    }
    skips = skips || std::ranges::any_of(clause, [](const LogToken& token) {
              return is_one_of(token.text, {"skipping", "Skipping", "skipped", "Skipped", "skip"});
            });
    begin = end;
  }
  return std::nullopt;
}

}  // namespace lockstep
