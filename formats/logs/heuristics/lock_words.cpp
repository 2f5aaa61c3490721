// Finds the names of the lock and its owner in a message. lock_acts.cpp finds the operation.
#include "formats/logs/heuristics/lock_words.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/heuristics/handle_ids.hpp"
#include "formats/logs/heuristics/lock_acts.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// A token of the form "owner=a" or "thread:7".
struct LabeledValue {
  LockWord label;
  std::string_view value;
};

std::optional<LabeledValue> split_label(std::string_view text) {
  constexpr std::string_view object = "lease/";  // as in kubectl's events
  if (text.starts_with(object) && text.size() > object.size()) {
    return LabeledValue{LockWord::lock, text.substr(object.size())};
  }
  const std::size_t separator = text.find_first_of(":=");
  if (separator == std::string_view::npos || separator + 1 == text.size()) return std::nullopt;
  const std::string_view name = text.substr(0, separator);
  const std::size_t last = name.find_last_of("._-");
  std::optional<LockWord> kind = classify_word(name);
  if (!kind && last != std::string_view::npos) kind = classify_word(name.substr(last + 1));
  if (!kind && name.size() > 4 && name.ends_with("Name"))
    kind = classify_word(name.substr(0, name.size() - 4));
  if (!kind && name.size() > 3 && name.ends_with("Key")) kind = LockWord::lock_label;
  if (!kind) return std::nullopt;
  std::string_view value = text.substr(separator + 1);
  while (!value.empty() && (value.front() == '"' || value.front() == '\'')) value.remove_prefix(1);
  if (value.empty()) return std::nullopt;
  return LabeledValue{*kind, value};
}

bool is_number(std::string_view text) {
  return text.find_first_not_of("0123456789.") == std::string_view::npos;
}

/// The values in "lease=10s", "lease=30000" and etcd's "lease=326963a02758b52f" are not lock names.
bool is_lease_value(std::string_view value) {
  constexpr std::size_t min_id_size = 12;
  const bool id = value.size() >= min_id_size &&
                  value.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  return id || is_number(value) || is_duration_text(value);
}

/// These keywords can also be a lock's name, as in "lock leader acquired".
bool may_be_a_name(std::string_view word) {
  return is_one_of(word, {"leader", "lock", "worker", "session", "client", "node", "instance",
                          "host", "consumer", "election", "campaign", "section"});
}

/// A number before a unit, such as "ms", "%" or "℃", is a quantity and not part of a name.
bool is_unit(std::string_view word) {
  return word.starts_with("\xE2\x84") ||
         is_one_of(word, {"ms", "us", "ns", "s", "sec", "secs", "seconds", "min", "minutes",
                          "times", "%"});
}

/// Entities that programs lock by number. Jobs and users are excluded, because they are usually
/// owners.
bool is_lockable_entity(std::string_view word) {
  constexpr auto entities = std::to_array<std::string_view>(
      {"order", "invoice", "account", "item", "product", "payment", "cart", "document", "file",
       "record", "row", "resource", "booking", "ticket", "article", "shipment", "wallet"});
  std::string lower(word);
  if (!lower.empty() && lower[0] >= 'A' && lower[0] <= 'Z') {
    lower[0] = static_cast<char>(lower[0] - 'A' + 'a');
  }
  return std::ranges::find(entities, lower) != entities.end();
}

/// Adjectives that describe a lock and do not name it: "distributed lock", "redis lock".
bool is_lock_type(std::string_view word) {
  return is_one_of(
      fold_word(word),
      {"advisory", "cache", "cluster",   "consul",     "database",    "db",       "distributed",
       "dynamodb", "etcd",  "exclusive", "fair",       "file",        "global",   "hazelcast",
       "local",    "mongo", "mysql",     "optimistic", "pessimistic", "postgres", "process",
       "read",     "redis", "reentrant", "remote",     "row",         "shared",   "table",
       "update",   "write", "zk",        "zookeeper",  "resource",    "session"});
}

/// "api-1" and "worker3" look like one of several instances, but "Scheduler" does not.
bool is_instance_name(std::string_view name) {
  const bool letter = std::ranges::any_of(
      name, [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); });
  return letter && name.find_first_of("0123456789-") != std::string_view::npos;
}

/// Fills in an event's lock, owner and topic from the tokens of its message.
class NameFinder {
 public:
  NameFinder(std::string_view text, const std::vector<LogToken>& tokens, LockEvent& event)
      : text_(text), tokens_(tokens), event_(event) {}

  void find() {
    for (const LogToken& token : tokens_) {
      if (token.kind != LockWord::name) continue;
      if (const std::optional<LabeledValue> one = split_label(token.text)) apply_label(*one);
    }
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      if (is_verb(i) || tokens_[i].kind == LockWord::lock) {
        if (anchor_ == tokens_.size()) anchor_ = i;
      }
    }
    find_leader();
    find_subject();
    find_names_after_verb();
    if (event_.key.empty()) find_numbered_entity();
    if (event_.key.empty() && event_.topic.empty()) find_labeled_entity();
    if (!event_.key.empty()) event_.topic.clear();
  }
  /// Lets an owner in the message replace the one that came from the line's prefix.
  void mark_owner_from_prefix() { owner_from_prefix_ = true; }

 private:
  bool is_verb(std::size_t i) const {
    const LockWord kind = tokens_[i].kind;
    return kind >= LockWord::acquired && kind <= LockWord::trying;
  }
  bool is_plain_name(std::size_t i) const {
    const LogToken& token = tokens_[i];
    if (token.kind != LockWord::name) return false;
    return token.quoted || (!split_label(token.text) && !is_duration_text(token.text) &&
                            !is_per_call_field(token.text));
  }

  /// A keyword after "lock" is the lock's name if a verb or nothing follows it: "lock leader
  /// acquired", "acquired lock session".
  bool is_keyword_used_as_name(std::size_t i) const {
    if (i == 0 || !may_be_a_name(tokens_[i].text)) return false;
    const LogToken& before = tokens_[i - 1];
    if (before.ends_clause || !is_one_of(before.text, {"lock", "Lock", "LOCK", "mutex"}))
      return false;
    if (i + 1 == tokens_.size() || tokens_[i].ends_clause || tokens_[i].ends_name) return true;
    const LogToken& next = tokens_[i + 1];
    const bool follows = next.kind >= LockWord::acquired && next.kind <= LockWord::renewal;
    return (follows || next.kind == LockWord::filler || next.kind == LockWord::qualifier ||
            next.text == "for" || next.text == "by") &&
           !is_one_of(next.text, {"expired", "lost"});
  }

  /// In "lease/ctl p-0_1f became leader", the word before the verb is the owner.
  void find_leader() {
    for (std::size_t i = 1; i + 1 < tokens_.size(); ++i) {
      const bool leads = is_one_of(tokens_[i].text, {"became", "stopped"}) &&
                         is_one_of(tokens_[i + 1].text, {"leader", "leading"});
      if (leads && is_plain_name(i - 1)) set_owner(tokens_[i - 1].text);
    }
  }

  void apply_label(const LabeledValue& one) {
    const bool is_lock_name = one.label == LockWord::lock_label || one.label == LockWord::lock;
    const bool names = one.label != LockWord::lock || !is_lease_value(one.value);
    if (is_lock_name && names && event_.key.empty()) event_.key = one.value;
    if (one.label == LockWord::owner_label) set_owner(one.value);
    if (one.label == LockWord::qualifier && event_.token == 0) {
      std::from_chars(one.value.data(), one.value.data() + one.value.size(), event_.token);
    }
  }
  void set_owner(std::string_view name) {
    if (!event_.who.empty() && (!owner_from_prefix_ || event_.who.starts_with(name))) {
      owner_from_prefix_ = owner_from_prefix_ && !event_.who.starts_with(name);
      return;
    }
    event_.who = name;
    owner_from_prefix_ = false;
  }

  /// Interprets the words before the verb and the word "lock" as an owner or a topic: "worker-3
  /// acquired ...", "srv1 Job mail: lock acquired", "import lock acquired".
  void find_subject() {
    if (anchor_ == tokens_.size()) return;
    // a name, not an article
    if (anchor_ == 1 && tokens_[0].text == "a" && is_verb(1)) set_owner("a");
    std::size_t begin = anchor_;
    while (begin > 0 && !tokens_[begin - 1].ends_clause) --begin;
    while (begin < anchor_ && !is_plain_name(begin)) ++begin;
    if (begin == anchor_) return;
    std::size_t last = anchor_ - 1;  // the last name token
    while (last > begin && !is_plain_name(last)) --last;
    if (begin < last && is_instance_name(tokens_[begin].text) &&
        !is_number(tokens_[begin + 1].text)) {
      set_owner(tokens_[begin++].text);
    }
    const bool verb = tokens_[anchor_].kind != LockWord::lock || tokens_[anchor_].text == "LOCK";
    const bool is_lock_name = !verb && last + 1 == anchor_;
    if (begin < last || is_lock_name) {
      const bool is_instance = is_instance_name(tokens_[last].text) && begin == last;
      if (is_instance) {
        set_owner(tokens_[last].text);
      } else if (tokens_[last].ends_name || (is_lock_name && begin == last)) {
        if (begin < last || !is_lock_type(tokens_[last].text))
          event_.topic = source_text(begin, last);
        // The words may name either the owner or the locked entity.
      } else if (begin + 1 == last && is_entity_name(tokens_[begin].text)) {
        set_owner(source_text(begin, last));
        event_.thread = event_.who;
      }
      return;
    }
    const LockWord next = tokens_[begin + 1].kind;
    const bool leads = begin + 1 == anchor_ || next == LockWord::filler ||
                       next == LockWord::negation || next == LockWord::failure;
    if (leads) set_owner(tokens_[begin].text);
  }

  /// In "order 17: lock acquired", the subject is the lock because an order cannot be an owner.
  void find_numbered_entity() {
    for (std::size_t i = 0; i + 1 < anchor_; ++i) {
      if (is_lockable_entity(tokens_[i].text) && is_number(tokens_[i + 1].text)) {
        event_.key = source_text(i, i + 1);
      }
    }
  }

  /// Finds the topic in "lock acquired [job=mail]" and "Lock acquired. Job: mail".
  void find_labeled_entity() {
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      const std::string_view text = tokens_[i].text;
      const std::size_t separator = text.find_first_of("=:");
      if (tokens_[i].kind != LockWord::name || !is_entity_name(text.substr(0, separator))) continue;
      if (separator != std::string_view::npos) {
        event_.topic = text.substr(separator + 1);
      } else if (tokens_[i].ends_name && i + 1 < tokens_.size() && i > anchor_) {
        event_.topic = tokens_[i + 1].text;
      }
    }
  }

  /// Scans from the anchor for the lock's name, and for the owner after "by". A quoted name is
  /// preferred, then a name after the word "lock", then the first name: "redis lock mail".
  void find_names_after_verb() {
    enum Rank : std::uint8_t { quoted, after_lock, after_verb, before_lock, none };
    Rank best = event_.key.empty() ? none : quoted;
    bool past_verb_clause = false;  // the clause with the verb has ended
    bool saw_verb = false;
    for (std::size_t i = anchor_; i < tokens_.size(); ++i) {
      const LockWord kind = tokens_[i].kind;
      const bool more = i + 1 < tokens_.size();
      saw_verb = saw_verb || is_verb(i);
      if (is_keyword_used_as_name(i)) {
        if (best > after_lock) event_.key = tokens_[i].text;
        best = std::min(best, after_lock);
      } else if (kind == LockWord::qualifier) {
        if (more && !is_verb(i + 1)) ++i;  // "after 12 ms"
        i = last_token_of_time(i);
        while (i + 1 < tokens_.size() && is_number(tokens_[i].text)) ++i;
      } else if (more && (is_plain_name(i + 1) || is_owner_named_a(i + 1)) &&
                 (kind == LockWord::owner_label || (i > 0 && is_handover(tokens_, i - 1)))) {
        // In "by instance ID 'a'", the name is the quoted part.
        if (i + 2 < tokens_.size() && is_one_of(tokens_[i + 1].text, {"ID", "id", "Id"}) &&
            is_plain_name(i + 2))
          ++i;
        set_owner(tokens_[++i].text);
      } else if (is_plain_name(i)) {
        const std::size_t last = last_token_of_name(i);
        const LockWord before = i == 0 ? LockWord::filler : tokens_[i - 1].kind;
        const bool named = before == LockWord::lock || before == LockWord::lock_label;
        const bool leads = last + 1 < tokens_.size() && tokens_[last + 1].kind == LockWord::lock &&
                           !tokens_[last].ends_name && !tokens_[last].ends_clause;
        Rank rank = after_verb;
        if (leads) rank = before_lock;
        if (named) rank = after_lock;
        if (tokens_[i].quoted) rank = quoted;
        if (leads && last == i && is_lock_type(tokens_[i].text)) rank = none;
        if (past_verb_clause && rank > after_lock) rank = none;
        if (rank == after_verb && is_election()) {
          if (i == 0 || !is_one_of(tokens_[i - 1].text, {"me", "myself"}))
            set_owner(tokens_[i].text);
        } else if (rank < best) {
          best = rank;
          event_.key = source_text(i, last);
        }
        i = last;
      }
      if (!tokens_[std::min(i, tokens_.size() - 1)].ends_clause) continue;
      if (best != none) break;
      past_verb_clause = past_verb_clause || saw_verb;
    }
  }

  /// No word of "Fri Dec 04 12:41:10 UTC 2026" is a name.
  std::size_t last_token_of_time(std::size_t i) const {
    const std::string_view rest =
        text_.substr(static_cast<std::size_t>(tokens_[i].text.data() - text_.data()));
    const std::optional<Timestamp> time = parse_timestamp(rest);
    while (time && i + 1 < tokens_.size() &&
           tokens_[i + 1].text.data() < rest.data() + time->length)
      ++i;
    return i;
  }

  /// In "acquired by a", the "a" is a name because an article cannot end a clause.
  bool is_owner_named_a(std::size_t i) const {
    return tokens_[i].text == "a" && (i + 1 == tokens_.size() || tokens_[i].ends_clause);
  }

  /// In "leader elected: api-1", the name is the owner's.
  bool is_election() const {
    return std::ranges::any_of(tokens_,
                               [](const LogToken& token) { return token.text == "elected"; });
  }

  /// A name has up to three words and ends at a number: "job 42", "table orders".
  std::size_t last_token_of_name(std::size_t i) const {
    constexpr std::size_t max_words = 3;
    if (tokens_[i].quoted) return i;
    std::size_t last = i;
    while (last + 1 < std::min(tokens_.size(), i + max_words) && !tokens_[last].ends_clause &&
           !tokens_[last].ends_name && is_plain_name(last + 1) && !tokens_[last + 1].quoted &&
           !is_number(tokens_[last].text)) {
      const bool amount = is_number(tokens_[last + 1].text) && last + 2 < tokens_.size() &&
                          is_unit(tokens_[last + 2].text);
      if (amount || is_unrelated_field(tokens_[last].text, tokens_[last + 1].text)) break;
      ++last;
    }
    return last;
  }

  /// Returns the original text of a range of tokens.
  std::string_view source_text(std::size_t first, std::size_t last) const {
    const std::string_view begin = tokens_[first].text;
    const std::string_view end = tokens_[last].text;
    return text_.substr(static_cast<std::size_t>(begin.data() - text_.data()),
                        static_cast<std::size_t>(end.data() - begin.data()) + end.size());
  }

  std::string_view text_;
  const std::vector<LogToken>& tokens_;
  LockEvent& event_;
  std::size_t anchor_ = tokens_.size();  // the first verb or word for "lock"
  bool owner_from_prefix_ = false;
};

/// Matches "lock", "unlocked", and the first token of "lock:orders acquired".
bool mentions_lock(const LogToken& token) {
  if (token.kind == LockWord::lock) return true;
  if (token.kind == LockWord::name) {
    const std::optional<LabeledValue> one = split_label(token.text);
    return one && one->label == LockWord::lock;
  }
  return token.text.find("ock") != std::string_view::npos ||
         token.text.find("OCK") != std::string_view::npos;
}

/// Matches "read lock" and "shared lock", which may have several holders.
bool is_shared(std::span<const LogToken> tokens) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].kind != LockWord::lock) continue;
    if (is_one_of(tokens[i].text, {"RLock", "ReadLock", "readLock"})) return true;
    if (i > 0 && is_one_of(tokens[i - 1].text, {"read", "Read", "shared", "Shared", "reader"})) {
      return true;
    }
  }
  return false;
}

/// Matches "c.example.RedisLocks", but not "clock".
bool is_lock_logger(std::string_view logger) {
  const std::size_t at = logger.find("ock");
  if (at == std::string_view::npos || at == 0) return false;
  const bool begins = at == 1 || logger[at - 2] < 'a' || logger[at - 2] > 'z';
  return logger[at - 1] == 'L' || (logger[at - 1] == 'l' && begins);
}

/// Returns "srv-b" for "Lock orders acquired [srv-b]".
std::string_view trailing_bracketed_name(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \t\r|") + 1);
  const std::size_t open = text.find_last_of("[(");
  if (open == std::string_view::npos || open == 0 || text[open - 1] != ' ') return {};
  if (!text.ends_with(']') && !text.ends_with(')')) return {};
  const std::string_view name = text.substr(open + 1, text.size() - open - 2);
  const bool plain = name.find_first_of(" =:,") == std::string_view::npos;
  return plain && is_instance_name(name) && !is_duration_text(name) ? name : std::string_view();
}

/// In "permit 1 of 3 of semaphore nightly", the permit is the exclusive resource. Removes its
/// tokens and returns " permit 1" as a suffix for the lock's name.
std::string extract_permit(std::vector<LogToken>& tokens) {
  for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
    if (!is_one_of(tokens[i].text, {"permit", "Permit", "slot", "Slot"})) continue;
    if (!is_number(tokens[i + 1].text)) continue;
    const bool of_several = i + 3 < tokens.size() && is_number(tokens[i + 3].text) &&
                            (tokens[i + 2].text == "of" || tokens[i + 2].text == "out");
    std::string permit = " permit " + std::string(tokens[i + 1].text);
    const auto begin = tokens.begin() + static_cast<std::ptrdiff_t>(i);
    tokens.erase(begin, begin + (of_several ? 4 : 2));
    return permit;
  }
  return {};
}

}  // namespace

std::optional<LockAct> parse_lock_act(std::string_view words) {
  const std::optional<LockAct> act = classify_message(tokenize_message(words));
  if (act == LockAct::release_failed) return std::nullopt;
  return act == LockAct::releasing ? LockAct::released : act;
}

bool may_mention_locks(std::string_view line) {
  // Fragments of lock, lease, leader, leadership, mutex, semaphore, latch, acquire and section.
  for (const std::string_view part : {"ock", "quire", "eas", "ead", "OCK", "utex", "ema", "atch",
                                      "ection", "QUIRE", "EAS", "EAD"}) {
    if (line.find(part) != std::string_view::npos) return true;
  }
  // Fragments of the same words in other languages.
  for (const std::string_view part :
       {"perr", "errou", "loque", "errojo", "andado", "rava", "locco", "ucchetto", "rendel",
        "lokad", "ilit", "ilid", "локир", "амок", "锁", "鎖", "ロック", "락", "잠금"}) {
    if (line.find(part) != std::string_view::npos) return true;
  }
  return false;
}

bool has_no_lock_verb(std::string_view words) {
  const std::vector<LogToken> tokens = tokenize_message(words);
  return std::ranges::none_of(tokens, [](const LogToken& token) {
    return token.kind >= LockWord::acquired && token.kind <= LockWord::trying;
  });
}

std::optional<LockEvent> parse_lock_event(const LogRecord& record, bool assume_lock) {
  std::vector<LogToken> tokens = tokenize_message(record.text);
  drop_while_holding_clause(tokens);
  extract_permit(tokens);
  const bool about_locks = assume_lock || !record.key.empty() || is_lock_logger(record.logger) ||
                           std::ranges::any_of(tokens, mentions_lock);
  const std::optional<LockAct> act = about_locks ? classify_message(tokens) : std::nullopt;
  if (!act) return std::nullopt;
  const auto reports_failure = [](const LogToken& token) {
    const std::size_t separator = token.text.find('=');
    return denies_success(token.text.substr(0, separator), token.text.substr(separator + 1));
  };
  const bool failed = record.failed || std::ranges::any_of(tokens, reports_failure);
  return event_with_names(record, failed && *act == LockAct::acquired ? LockAct::refused : *act);
}

LockEvent event_with_names(const LogRecord& record, LockAct act) {
  std::vector<LogToken> tokens = tokenize_message(record.text);
  drop_while_holding_clause(tokens);
  const std::string permit = extract_permit(tokens);
  LockEvent event{.act = act,
                  .host = record.host,
                  .who = record.who,
                  .key = record.key,
                  .process = record.process,
                  .token = record.token,
                  .at = record.at};
  if (!record.is_owner) event.thread = record.who;
  if (event.key.empty()) event.key = resource_after_id(tokens);
  NameFinder names(record.text, tokens, event);
  if (!record.who.empty() && !record.is_owner) names.mark_owner_from_prefix();
  names.find();
  if (event.who.empty() && event.host.empty()) event.who = trailing_bracketed_name(record.text);
  if (event.who == event.key) event.who.clear();
  event.key = full_lock_name(event.key, record.key.empty() ? record.text : std::string_view());
  event.shared = is_shared(tokens);
  const std::size_t blank = event.who.find(' ');
  if (event.key.empty() && blank != std::string::npos && is_number(event.who.substr(blank + 1)) &&
      is_lockable_entity(event.who.substr(0, blank))) {
    // in "[order 17] lock acquired", this is not a thread
    event.key = std::exchange(event.who, {});
  }
  // "account lock acquired" with account_id=701 means one lock per account.
  const std::string& subject_name = event.key.empty() ? event.topic : event.key;
  if (record.key.empty() && !record.entity.empty() &&
      record.entity_field == fold_word(subject_name) + "id") {
    event.key = fold_word(subject_name) + " " + record.entity;
  }
  if (event.key.empty()) event.key = record.name;
  if (!event.key.empty()) event.key += permit;
  if (event.key.empty() && !record.entity.empty()) event.topic = record.entity;
  if (!event.key.empty()) event.topic.clear();
  return event;
}

}  // namespace lockstep
