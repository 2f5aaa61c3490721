#include "formats/logs/heuristics/lock_acts.hpp"

#include <algorithm>

namespace lockstep {

bool is_handed_to(std::span<const LogToken> tokens, std::size_t i) {
  return i + 1 < tokens.size() && tokens[i + 1].text == "to" &&
         is_one_of(tokens[i].text, {"given", "handed", "passed", "granted", "assigned"});
}

namespace {

/// "is locked by a" and "new leader elected: a": how things are, which somebody else has done. "is
/// now locked" is news.
bool tells_a_state(std::span<const LogToken> tokens) {
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    const std::string_view before = tokens[i - 1].text;
    const std::string_view text = tokens[i].text;
    if (before == "is" && (text == "locked" || text == "taken" || text == "claimed")) return true;
    if ((before == "new" || before == "New") && text == "leader") return true;
  }
  return false;
}

/// "now holding orders", and "no longer holding" it: how things are since just now.
std::optional<LockAct> news_of_holding(std::span<const LogToken> tokens) {
  const auto holds = std::find_if(tokens.begin(), tokens.end(), [](const LogToken& token) {
    return token.text == "holding" || token.text == "holds" || token.text == "owns";
  });
  for (auto token = tokens.begin(); token != holds && holds != tokens.end(); ++token) {
    if (token->text == "now" || token->text == "Now") return LockAct::takes;
    if (token->text == "longer") return LockAct::lets_go;
  }
  return std::nullopt;
}

/// "returned the lock" and "lock orders returned", but not "tryLock returned true".
bool gives_back(std::span<const LogToken> tokens) {
  bool lock = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    lock = lock || (tokens[i].part == LockWord::lock && tokens[i].text != "LOCK");
    if (tokens[i].part == LockWord::take) return false;
    const bool out =
        i > 0 && tokens[i].text == "out" && is_one_of(tokens[i - 1].text, {"ran", "runs"});
    if (out && lock) return true;  // "the lease ran out"
    if (!is_one_of(tokens[i].text, {"returned", "Returned"})) continue;
    if (i + 1 == tokens.size()) return lock;
    const LogToken& next = tokens[i + 1];
    if (next.part == LockWord::lock || next.text == "the") return true;
    const bool answer = is_one_of(next.text, {"true", "ok", "OK", "null", "nil", "success"}) ||
                        next.text.find_first_not_of("-0123456789") == std::string_view::npos;
    return lock && !answer;
  }
  return false;
}

/// "will be released when the batches are done", "would have acquired", "once the lock is
/// released": what is still to come, or may be.
bool is_to_come(std::span<const LogToken> tokens) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const LockWord part = tokens[i].part;
    if (part == LockWord::takes || part == LockWord::lets_go || part == LockWord::leaving) {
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
    while (next < tokens.size() && tokens[next].part == LockWord::filler) ++next;
    const bool able = i > 0 && is_one_of(tokens[i - 1].text, {"able", "managed", "succeeded"});
    if (text == "to" && !able && next < tokens.size() && tokens[next].part >= LockWord::takes &&
        tokens[next].part <= LockWord::let_go) {
      return true;  // "about to acquire", "to be released at noon"
    }
    const bool of_lock = next < tokens.size() && tokens[next].part == LockWord::lock;
    if (of_lock && (text == "after" || text == "After")) return true;
  }
  return false;
}

/// Did it fail? "acquired after 3 failed attempts" and "released because of an error" did not.
bool tells_failure(std::span<const LogToken> tokens) {
  bool done = false;
  for (const LogToken& token : tokens) {
    if (token.part == LockWord::fails || token.part == LockWord::denies) return true;
    if (token.part == LockWord::takes || token.part == LockWord::lets_go) done = true;
    if (done && is_one_of(token.text,
                          {"after", "because", "due", "despite", "following", "with", "without"})) {
      return false;
    }
  }
  return false;
}

/// "orders is taken, trying again in 5 s": who goes on so has not got it.
bool goes_on_without(std::span<const LogToken> taken, std::span<const LogToken> rest) {
  const auto has = [](std::span<const LogToken> tokens,
                      std::initializer_list<std::string_view> any) {
    return std::any_of(tokens.begin(), tokens.end(), [&](const LogToken& token) {
      return std::find(any.begin(), any.end(), token.text) != any.end();
    });
  };
  if (has(rest, {"skipping", "skipped"})) return true;
  return has(taken, {"locked", "taken", "claimed"}) &&
         has(rest, {"retry", "retrying", "trying", "backing", "waiting"});
}

std::optional<LockAct> act_in_clause(std::span<const LogToken> tokens) {
  const auto first = [&](std::initializer_list<LockWord> parts) {
    return std::find_if(tokens.begin(), tokens.end(), [&](const LogToken& token) {
      return std::find(parts.begin(), parts.end(), token.part) != parts.end();
    });
  };
  if (const std::optional<LockAct> news = news_of_holding(tokens)) return news;
  const bool fails = tells_failure(tokens);
  const auto done = first({LockWord::takes, LockWord::lets_go, LockWord::leaving});
  const bool handed =
      done != tokens.end() && is_handed_to(tokens, static_cast<std::size_t>(done - tokens.begin()));
  const bool lets_go = done != tokens.end() && done->part != LockWord::takes && !handed;
  if (any(tokens, LockWord::renews)) return fails ? std::optional(LockAct::lets_go) : std::nullopt;
  if (fails) {
    if (done != tokens.end() && done->text == "lost") return LockAct::lets_go;
    const bool of_release = lets_go || any(tokens, LockWord::let_go);
    const bool of_take = done != tokens.end() ||
                         first({LockWord::take, LockWord::asks, LockWord::waits}) != tokens.end() ||
                         any(tokens, LockWord::already);
    if (of_release) return LockAct::keeps;
    if (!of_take) return std::nullopt;
    return LockAct::refused;
  }
  if (any(tokens, LockWord::already) && !lets_go) return LockAct::refused;
  if (tells_a_state(tokens)) return LockAct::refused;
  if (gives_back(tokens)) return LockAct::lets_go;
  const auto waits = first({LockWord::waits});
  if (waits < done) return LockAct::asks;  // "waiting for orders to be released"
  const bool is_told = done != tokens.end() || !any(tokens, LockWord::asks);
  if (is_told && is_to_come(tokens)) return std::nullopt;
  if (done != tokens.end()) {
    const bool goes_on = done != tokens.begin() && (done - 1)->text == "being";
    if (goes_on) return lets_go ? LockAct::leaving : LockAct::asks;  // "is being obtained"
    const bool tried = first({LockWord::asks, LockWord::take}) != tokens.end();
    if (done->text == "gave" && (tried || waits != tokens.end())) return LockAct::refused;
    const auto asked = first({LockWord::asks});
    if (asked < done && !lets_go && asked->part == LockWord::asks) return LockAct::asks;
    if (done->part == LockWord::leaving) return LockAct::leaving;
    return lets_go ? LockAct::lets_go : LockAct::takes;
  }
  if (any(tokens, LockWord::asks)) {  // who tries to release has not yet
    return any(tokens, LockWord::let_go) ? std::nullopt : std::optional(LockAct::asks);
  }
  // A verb alone is an act where it leads: "acquire orders", "UNLOCK orders", "lock.release".
  for (const LogToken& token : tokens) {
    if (token.part == LockWord::take) return LockAct::takes;
    if (token.part == LockWord::let_go) return LockAct::lets_go;
  }
  const bool leads = !tokens.empty() && tokens.front().part == LockWord::lock &&
                     tokens.size() < 3 &&
                     (tokens.front().text == "lock" || tokens.front().text == "LOCK");
  const bool command = tokens.size() == 3 && tokens[1].text == "LOCK" &&  // "api-1 LOCK orders"
                       tokens[0].part == LockWord::name && tokens[2].part == LockWord::name;
  if (command) return LockAct::takes;
  return leads ? std::optional(LockAct::takes) : std::nullopt;
}

}  // namespace

void drop_what_is_held_meanwhile(std::vector<LogToken>& tokens) {
  for (std::size_t i = 1; i + 1 < tokens.size(); ++i) {
    if (!is_one_of(tokens[i].text, {"while", "still"}) || tokens[i + 1].text != "holding") continue;
    tokens.resize(i);
  }
}

std::optional<LockAct> act_of(std::span<const LogToken> tokens) {
  bool skips = false;  // "skipping orders, locked by api-1"
  for (std::size_t begin = 0; begin < tokens.size();) {
    std::size_t end = begin;
    while (end < tokens.size() && !tokens[end].ends) ++end;
    end = std::min(end + 1, tokens.size());
    const std::span<const LogToken> clause = tokens.subspan(begin, end - begin);
    if (const auto act = act_in_clause(clause)) {
      const bool without = *act == LockAct::takes && goes_on_without(clause, tokens.subspan(end));
      return without || (skips && *act == LockAct::takes) ? LockAct::refused : *act;
    }
    skips = skips || std::any_of(clause.begin(), clause.end(), [](const LogToken& token) {
              return is_one_of(token.text, {"skipping", "Skipping", "skipped", "Skipped", "skip"});
            });
    begin = end;
  }
  return std::nullopt;
}

}  // namespace lockstep
