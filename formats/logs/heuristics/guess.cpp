#include "formats/logs/heuristics/guess.hpp"

#include <algorithm>
#include <span>

#include "formats/logs/heuristics/doubtful_words.hpp"
#include "formats/logs/heuristics/lease_text.hpp"
#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/line_pattern.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

using Tokens = std::span<const LogToken>;
constexpr char key_mark = '\1';
constexpr char who_mark = '\2';

bool is_word(const LogToken& token, std::initializer_list<std::string_view> words) {
  return !token.quoted && is_one_of(fold_word(token.text), words);
}

bool has_word(Tokens tokens, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(tokens, [&](const LogToken& one) { return is_word(one, words); });
}

/// Some words of the class `lock` have other meanings too often to demand an explanation.
bool is_about_locks(Tokens tokens) {
  return std::ranges::any_of(tokens, [](const LogToken& token) {
    const std::size_t call = token.text.find_first_of("(=:");
    if (call != std::string_view::npos)
      return classify_word(token.text.substr(0, call)) == LockWord::lock;
    if (token.kind != LockWord::lock) return is_word(token, {"locked", "unlocked", "unlocking"});
    return !is_word(token, {"section", "lead", "leading", "campaign", "latch", "election"});
  });
}

bool is_verb(const LogToken& token) {
  return token.kind >= LockWord::acquired && token.kind <= LockWord::releasing;
}

/// "started lock service" and "removed 3 files, lock is old" report no operation. A verb with so
/// many meanings counts only if the lock is its subject or object.
bool is_clear(Tokens tokens, const LogRecord& record) {
  const auto verb = std::ranges::find_if(tokens, is_verb);
  if (verb == tokens.end()) return true;
  const auto is_name = [](const LogToken& token) { return token.kind == LockWord::name; };
  if (is_word(*verb, {"elected"})) {  // "b elected leader a" is a follower's line
    if (tokens.end() - verb <= 2) return true;
    return !is_word(verb[2], {"is"}) &&
           (std::none_of(tokens.begin(), verb, is_name) || !is_name(verb[2]));
  }
  if (is_word(*verb, {"started", "stopped"})) {
    return verb + 1 != tokens.end() && is_word(verb[1], {"leading"});
  }
  if (!is_word(*verb,
               {"entered", "entering", "enter",    "left",     "leaving", "leave",   "exited",
                "exiting", "exit",     "dropped",  "dropping", "drop",    "removed", "cleared",
                "get",     "free",     "promoted", "demoted",  "became",  "become",  "expired"})) {
    return true;
  }
  if (has_word(tokens,
               {"service", "manager", "election", "elector", "selector", "provider", "watcher",
                "monitor", "factory", "registry", "loop", "listener", "candidate"})) {
    return false;
  }
  for (auto token = tokens.begin(); token != tokens.end(); ++token) {
    const bool is_near = token > verb ? std::count_if(verb, token, is_name) < 2 : verb - token <= 4;
    if (token->kind == LockWord::lock && is_near) return true;
  }
  return record.names_lock;
}

/// Matches "Starting LedgerApplication v2" and "server started", but not "starting import".
bool mentions_startup(Tokens tokens) {
  const auto is_program = [](const LogToken& token) {
    const auto ends = {"Application", "App", "Server", "Service", "Worker", "Daemon", "Main"};
    return is_word(token, {"application", "app", "server", "service", "daemon", "program", "up",
                           "instance"}) ||
           std::ranges::any_of(ends, [&](const char* end) { return token.text.ends_with(end); });
  };
  if (!tokens.empty() && is_word(tokens.front(), {"booting", "boot"})) return true;
  for (std::size_t i = 0; i < std::min<std::size_t>(tokens.size(), 6); ++i) {
    if (tokens[i].text.find("tart") == std::string_view::npos) continue;
    return i > 0 ? is_program(tokens[i - 1]) : tokens.size() > 1 && is_program(tokens[1]);
  }
  return false;
}

/// Matches journald's "Suppressed 342 messages from orders.service" and rsyslog's "imuxsock lost 97
/// messages from pid 812 due to rate-limiting".
bool mentions_missing_lines(std::string_view text) {
  return text.find(" messages from ") != std::string_view::npos &&
         (text.find("uppressed ") != std::string_view::npos ||
          text.find("lost ") != std::string_view::npos ||
          text.find("dropped ") != std::string_view::npos);
}

/// The event of a line that is not about locks. Its first word may name the writer: "worker-3 is
/// still busy", "host=a is still busy".
LockEvent context_event(const LogRecord& record, Tokens tokens) {
  LockEvent event{
      .act = LockAct::other, .host = record.host, .thread = record.who, .process = record.process};
  if (mentions_startup(tokens)) event.act = LockAct::restarted;
  if (mentions_missing_lines(record.text)) event.act = LockAct::lines_missing;
  if (!tokens.empty()) event.who = tokens.front().text.substr(tokens.front().text.find('=') + 1);
  return event;
}

/// Replaces the first occurrence of `name` that is not part of a longer word.
void replace_name(std::string& text, std::string_view name, char mark) {
  const auto is_in_word = [&](std::size_t at) {
    return at < text.size() && (is_word_char(text[at]) || (text[at] >= '0' && text[at] <= '9'));
  };
  if (name.empty()) return;
  for (std::size_t at = text.find(name); at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    if (is_in_word(at - 1) || is_in_word(at + name.size())) continue;
    std::string marks(1, mark);  // one for each word of a lock's name, unless it is in quotes
    const bool is_enclosed =
        at > 0 && std::string_view("\"'`([{<").find(text[at - 1]) != std::string_view::npos;
    for (const char c : mark == key_mark && !is_enclosed ? name : "")
      marks += c == ' ' ? std::string{' ', mark} : "";
    text.replace(at, name.size(), marks);
    return;
  }
}

}  // namespace

std::string pattern_of(std::string_view message, std::string_view key, std::string_view who) {
  constexpr std::size_t longest = 200;

  std::string text(message.substr(0, message.find_first_of("\r\n\1\2")));
  text.resize(std::min<std::size_t>(text.size(), 1000));
  replace_name(text, key, key_mark);
  replace_name(text, who, who_mark);
  std::string pattern;
  for (std::size_t at = text.find_first_not_of(" \t"), end = 0; at < text.size();
       at = text.find_first_not_of(" \t", end)) {
    end = std::min(text.find_first_of(" \t", at), text.size());
    const std::string_view word = std::string_view(text).substr(at, end - at);
    if (pattern.ends_with(':') && (word == "0" || word == "1")) {  // a result
      pattern.append(" ").append(word);
      continue;
    }
    const bool varies = has_digit(word) && word.find_first_of("\1\2") == std::string_view::npos;
    if (pattern.size() + (varies ? 0 : word.size()) > longest) break;
    if (varies && pattern.ends_with(".*")) continue;
    pattern += pattern.empty() ? "" : " ";
    if (varies) pattern += ".*";
    for (const char c : varies ? std::string_view() : word) {
      if (c >= '0' && c <= '9' && pattern.ends_with("{number}")) continue;
      if (c == '{' || c == '*' || c == '\\') pattern += '\\';
      pattern += c == key_mark          ? "{key}"
                 : c == who_mark        ? "{who}"
                 : c >= '0' && c <= '9' ? "{number}"
                                        : std::string(1, c);
    }
  }
  return pattern;
}

namespace {

/// An unknown verb looks like a name, so only names that are likely enough are left out.
std::string pattern_of_unknown(const LogRecord& record, Tokens tokens,
                               const std::set<std::string, std::less<>>& owners) {
  const LockEvent names = event_with_names(record, LockAct::unknown);
  const auto plain_words = std::ranges::count_if(tokens, [](const LogToken& token) {
    return token.kind != LockWord::lock && token.kind != LockWord::filler && !has_digit(token.text);
  });
  std::string_view key = names.key;
  if (record.text.find(names.key + '\'') == std::string_view::npos &&
      record.text.find(names.key + '"') == std::string_view::npos) {
    key = key.substr(0, key.find(' '));
  }
  const bool is_election = has_word(tokens, {"leader", "leadership"});
  const auto is_quoted = [&](const LogToken& token) { return token.quoted && token.text == key; };
  if ((plain_words < 2 || is_election) && !has_digit(key) &&
      std::ranges::none_of(tokens, is_quoted))
    key = {};
  std::string_view who = has_digit(names.who) ? names.who : std::string_view();
  for (const LogToken& token : tokens) {
    if (who.empty() && owners.contains(token.text)) who = token.text;
  }
  return pattern_of(record.text, key == who ? "" : key, who == record.who ? "" : who);
}

/// The act of a line about a lock that reports no operation.
LockAct act_without_operation(const LogRecord& record, Tokens tokens) {
  if (has_kind(tokens, LockWord::renewal)) return LockAct::renewed;
  if (record.text.find("will be released at ") != std::string_view::npos &&
      find_end_time(record.text)) {
    return LockAct::released;
  }
  // The verb is about the future, or about something else: "closed it while holding the lock".
  const bool is_explained = std::ranges::any_of(tokens, is_verb) ||
                            record.text.find("while holding") != std::string_view::npos;
  return is_explained || !is_about_locks(tokens) ? LockAct::mentioned : LockAct::unknown;
}

/// Matches "acquired lock orders (previous holder timed out)".
bool fails_only_in_a_remark(std::string_view text) {
  const std::size_t remark = text.find(" (");
  return remark != std::string_view::npos &&
         parse_lock_act(text.substr(0, remark)) == LockAct::acquired;
}

/// What an unknown line probably means. It is only proposed to the user.
LockAct likely_act(const LogRecord& record, Tokens tokens) {
  if (has_word(tokens, {"longer", "anymore"})) return LockAct::dropped;
  const bool claims =
      has_word(tokens, {"now", "am", "ours", "mine", "own", "owns", "forcing", "stole"});
  if (proceeds_regardless(tokens)) return LockAct::acquired;
  const bool is_take =
      claims && !has_kind(tokens, LockWord::negation) && !has_word(tokens, {"follower"});
  return is_take || fails_only_in_a_remark(record.text) ? LockAct::acquired : LockAct::ignored;
}

/// Returns the "customer 17" of "lock import for customer 17", and the like.
std::string_view qualifier_of(std::string_view text, Tokens tokens, const LockEvent& event) {
  const std::size_t key = event.key.empty() ? std::string_view::npos : text.find(event.key);
  if (key == std::string_view::npos) return {};
  const char* begin = nullptr;
  const char* end = nullptr;
  for (const LogToken& token : tokens) {
    if (token.text.data() < text.data() + key + event.key.size()) continue;
    if (is_verb(token) || token.kind == LockWord::filler || is_word(token, {"for", "in", "of"}))
      continue;
    // The rest names the holder, or is a property of the hold: "for web-1", "with token 7".
    const bool is_instance = is_word_char(token.text.front()) && has_digit(token.text);
    if (token.kind != LockWord::name || token.text.find_first_of("=:") != std::string_view::npos ||
        token.text == event.who || is_instance || is_duration_text(token.text))
      break;
    if (begin == nullptr) begin = token.text.data();
    end = token.text.data() + token.text.size();
    if (token.ends_clause || token.ends_name || has_digit(token.text)) break;
  }
  return {begin, end};
}

/// Matches "user bob account locked after 5 failed logins".
bool is_account_lockout(Tokens tokens) {
  return !has_kind(tokens, LockWord::lock) && has_word(tokens, {"account", "user"}) &&
         has_word(tokens, {"login", "logins", "password", "admin", "attempts"});
}

Guess guess_context(const LogRecord& record, Tokens tokens) {
  Guess guess{context_event(record, tokens)};
  guess.proceeds = guess.event.act == LockAct::other && proceeds_regardless(tokens);
  if (guess.proceeds) guess.event.act = LockAct::mentioned;
  return guess;
}

/// Returns the operation that the line may report, although it seems to leave the holder unchanged.
std::optional<LockAct> hidden_act(LockAct act, Tokens tokens) {
  if (act == LockAct::release_failed && fails_only_by_a_name(tokens)) return LockAct::released;
  if (act != LockAct::requested && act != LockAct::refused) return std::nullopt;
  const bool may_hold = fails_only_by_a_name(tokens) || may_proceed_without_lock(tokens);
  return may_hold ? std::optional(LockAct::acquired) : std::nullopt;
}

}  // namespace

Guess guess_line(const LogRecord& record, const std::set<std::string, std::less<>>& owners,
                 bool assume_lock) {
  const std::vector<LogToken> tokens = tokenize_message(record.text);
  const bool may_be_about_locks = assume_lock || !record.key.empty() ||
                                  may_mention_locks(record.text) ||
                                  may_mention_locks(record.logger);
  const std::optional<LockEvent> event =
      may_be_about_locks ? parse_lock_event(record, assume_lock) : std::nullopt;
  const bool mentions_lock = may_be_about_locks && (record.names_lock || is_about_locks(tokens));
  const bool changes_holder =
      event && (event->act == LockAct::acquired || event->act == LockAct::released ||
                event->act == LockAct::releasing);
  const bool is_unclear = changes_holder && !assume_lock && !is_clear(tokens, record);
  if ((!event || is_unclear) && !mentions_lock) return guess_context(record, tokens);
  Guess guess{event ? *event : event_with_names(record, act_without_operation(record, tokens))};
  if (is_unclear) guess.event.act = is_about_locks(tokens) ? LockAct::unknown : LockAct::mentioned;
  if (guess.event.act == LockAct::refused && fails_only_in_a_remark(record.text))
    guess.event.act = LockAct::unknown;
  const std::optional<LockAct> hidden = hidden_act(guess.event.act, tokens);
  if (hidden) guess.event.act = LockAct::unknown;
  if (is_account_lockout(tokens)) guess.event.act = LockAct::mentioned;
  const std::string_view who =
      guess.event.who == record.who ? "" : std::string_view(guess.event.who);
  guess.pattern = guess.event.act == LockAct::unknown
                      ? pattern_of_unknown(record, tokens, owners)
                      : pattern_of(record.text, guess.event.key, who);
  guess.leadership = has_word(tokens, {"leader", "leadership", "leading"}) && !record.names_lock;
  const auto verb = std::ranges::find_if(tokens, is_verb);
  guess.tentative = verb != tokens.end() && verb->kind == LockWord::acquire;
  if (guess.event.act == LockAct::unknown)
    guess.likely = hidden.value_or(likely_act(record, tokens));
  guess.ends_wait = guess.event.act == LockAct::requested && reports_past_wait(tokens);
  if (changes_holder && record.key.empty())
    guess.qualifier = qualifier_of(record.text, tokens, guess.event);
  return guess;
}

}  // namespace lockstep
