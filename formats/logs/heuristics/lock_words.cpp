// Of a message's words and what was done: the lock and its owner.
#include "formats/logs/heuristics/lock_words.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/heuristics/handle_ids.hpp"
#include "formats/logs/heuristics/lease_text.hpp"
#include "formats/logs/heuristics/lock_acts.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// What stands behind "owner=" or "thread:" within one token.
struct Labelled {
  LockWord label;
  std::string_view value;
};

std::optional<Labelled> labelled(std::string_view text) {
  constexpr std::string_view object = "lease/";  // as kubectl tells events
  if (text.starts_with(object) && text.size() > object.size()) {
    return Labelled{LockWord::lock, text.substr(object.size())};
  }
  const std::size_t sign = text.find_first_of(":=");
  if (sign == std::string_view::npos || sign + 1 == text.size()) return std::nullopt;
  const std::string_view name = text.substr(0, sign);
  const std::size_t last = name.find_last_of("._-");
  std::optional<LockWord> part = lock_word(name);
  if (!part && last != std::string_view::npos) part = lock_word(name.substr(last + 1));
  if (!part && name.size() > 4 && name.ends_with("Name"))
    part = lock_word(name.substr(0, name.size() - 4));
  if (!part && name.size() > 3 && name.ends_with("Key")) part = LockWord::of_lock;
  if (!part) return std::nullopt;
  std::string_view value = text.substr(sign + 1);
  while (!value.empty() && (value.front() == '"' || value.front() == '\'')) value.remove_prefix(1);
  if (value.empty()) return std::nullopt;
  return Labelled{*part, value};
}

bool is_number(std::string_view text) {
  return text.find_first_not_of("0123456789.") == std::string_view::npos;
}

/// "lease=10s", "lease=30000" and etcd's "lease=326963a02758b52f" name no lock.
bool tells_a_lease(std::string_view value) {
  constexpr std::size_t shortest_id = 12;
  const bool id = value.size() >= shortest_id &&
                  value.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  return id || is_number(value) || is_length_of_time(value);
}

/// Words that lead to other names, and are one themselves in "lock leader acquired".
bool may_be_a_name(std::string_view word) {
  return is_one_of(word, {"leader", "lock", "worker", "session", "client", "node", "instance",
                          "host", "consumer", "election", "campaign", "section"});
}

/// "ms", "%", "℃": the number before it is an amount.
bool is_unit(std::string_view word) {
  constexpr auto units = std::to_array<std::string_view>(
      {"ms", "us", "ns", "s", "sec", "secs", "seconds", "min", "minutes", "times", "%"});
  return word.starts_with("\xE2\x84") || std::find(units.begin(), units.end(), word) != units.end();
}

/// What programs lock, each by its number. A job or a user would be who locks.
bool is_thing(std::string_view word) {
  constexpr auto things = std::to_array<std::string_view>(
      {"order", "invoice", "account", "item", "product", "payment", "cart", "document", "file",
       "record", "row", "resource", "booking", "ticket", "article", "shipment", "wallet"});
  std::string small(word);
  if (!small.empty() && small[0] >= 'A' && small[0] <= 'Z') {
    small[0] = static_cast<char>(small[0] - 'A' + 'a');
  }
  return std::find(things.begin(), things.end(), small) != things.end();
}

/// What kind of lock it is: "distributed lock", "redis lock".
bool is_kind_of_lock(std::string_view word) {
  constexpr auto kinds = std::to_array<std::string_view>(
      {"advisory", "cache", "cluster",   "consul",     "database",    "db",       "distributed",
       "dynamodb", "etcd",  "exclusive", "fair",       "file",        "global",   "hazelcast",
       "local",    "mongo", "mysql",     "optimistic", "pessimistic", "postgres", "process",
       "read",     "redis", "reentrant", "remote",     "row",         "shared",   "table",
       "update",   "write", "zk",        "zookeeper",  "resource",    "session"});
  return std::find(kinds.begin(), kinds.end(), plain_word(word)) != kinds.end();
}

/// "api-1" and "worker3" are one of several, "Scheduler" is not.
bool is_one_of_many(std::string_view name) {
  const bool letter = std::any_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  });
  return letter && name.find_first_of("0123456789-") != std::string_view::npos;
}

class Names {
 public:
  Names(std::string_view text, const std::vector<LogToken>& tokens, LockEvent& event)
      : text_(text), tokens_(tokens), event_(event) {}

  void find() {
    for (const LogToken& token : tokens_) {
      if (token.part != LockWord::name) continue;
      if (const std::optional<Labelled> one = labelled(token.text)) take(*one);
    }
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      if (is_act(i) || tokens_[i].part == LockWord::lock) {
        if (first_ == tokens_.size()) first_ = i;
      }
    }
    leader();
    subject();
    walk();
    if (event_.key.empty()) thing();
    if (event_.key.empty() && event_.topic.empty()) thing_behind();
    if (!event_.key.empty()) event_.topic.clear();
  }
  /// The owner that the head of the line names gives way to one that the message names.
  void may_replace_owner() { from_head_ = true; }

 private:
  bool is_act(std::size_t i) const {
    const LockWord part = tokens_[i].part;
    return part >= LockWord::takes && part <= LockWord::asks;
  }
  bool plain_name(std::size_t i) const {
    const LogToken& token = tokens_[i];
    if (token.part != LockWord::name) return false;
    return token.quoted || (!labelled(token.text) && !is_length_of_time(token.text) &&
                            !tells_of_the_call(token.text));
  }

  /// "lock leader acquired", "acquired lock session": behind "lock" stands its name, whatever else
  /// that word may mean, where what was done or nothing follows.
  bool is_called_so(std::size_t i) const {
    if (i == 0 || !may_be_a_name(tokens_[i].text)) return false;
    const LogToken& before = tokens_[i - 1];
    if (before.ends || !is_one_of(before.text, {"lock", "Lock", "LOCK", "mutex"})) return false;
    if (i + 1 == tokens_.size() || tokens_[i].ends || tokens_[i].stops) return true;
    const LogToken& next = tokens_[i + 1];
    const bool follows = next.part >= LockWord::takes && next.part <= LockWord::renews;
    return (follows || next.part == LockWord::filler || next.part == LockWord::aside ||
            next.text == "for" || next.text == "by") &&
           !is_one_of(next.text, {"expired", "lost"});
  }

  /// "lease/ctl p-0_1f became leader": whoever stands before that leads.
  void leader() {
    for (std::size_t i = 1; i + 1 < tokens_.size(); ++i) {
      const bool leads = is_one_of(tokens_[i].text, {"became", "stopped"}) &&
                         is_one_of(tokens_[i + 1].text, {"leader", "leading"});
      if (leads && plain_name(i - 1)) owner(tokens_[i - 1].text);
    }
  }

  void take(const Labelled& one) {
    const bool of_lock = one.label == LockWord::of_lock || one.label == LockWord::lock;
    const bool names = one.label != LockWord::lock || !tells_a_lease(one.value);
    if (of_lock && names && event_.key.empty()) event_.key = one.value;
    if (one.label == LockWord::of_owner) owner(one.value);
    if (one.label == LockWord::aside && event_.token == 0) {
      std::from_chars(one.value.data(), one.value.data() + one.value.size(), event_.token);
    }
  }
  void owner(std::string_view name) {
    if (!event_.who.empty() && (!from_head_ || event_.who.starts_with(name))) {
      from_head_ = from_head_ && !event_.who.starts_with(name);
      return;
    }
    event_.who = name;
    from_head_ = false;
  }

  /// Who or what stands before the act and before the lock: "worker-3 acquired ...", "srv1 Job
  /// mail: lock acquired", "import lock acquired".
  void subject() {
    if (first_ == tokens_.size()) return;
    if (first_ == 1 && tokens_[0].text == "a" && is_act(1)) owner("a");  // no article there
    std::size_t begin = first_;
    while (begin > 0 && !tokens_[begin - 1].ends) --begin;
    while (begin < first_ && !plain_name(begin)) ++begin;
    if (begin == first_) return;
    std::size_t last = first_ - 1;  // of the names
    while (last > begin && !plain_name(last)) --last;
    if (begin < last && is_one_of_many(tokens_[begin].text) &&
        !is_number(tokens_[begin + 1].text)) {
      owner(tokens_[begin++].text);
    }
    const bool verb = tokens_[first_].part != LockWord::lock || tokens_[first_].text == "LOCK";
    const bool of_lock = !verb && last + 1 == first_;
    if (begin < last || of_lock) {
      const bool several = is_one_of_many(tokens_[last].text) && begin == last;
      if (several) {
        owner(tokens_[last].text);
      } else if (tokens_[last].stops || (of_lock && begin == last)) {
        if (begin < last || !is_kind_of_lock(tokens_[last].text)) event_.topic = words(begin, last);
      } else if (begin + 1 == last && names_a_thing(tokens_[begin].text)) {  // or what it locks
        owner(words(begin, last));
        event_.thread = event_.who;
      }
      return;
    }
    const LockWord next = tokens_[begin + 1].part;
    const bool leads = begin + 1 == first_ || next == LockWord::filler ||
                       next == LockWord::denies || next == LockWord::fails;
    if (leads) owner(tokens_[begin].text);
  }

  /// "order 17: lock acquired": what the message is about, where that is a thing and not a doer.
  void thing() {
    for (std::size_t i = 0; i + 1 < first_; ++i) {
      if (is_thing(tokens_[i].text) && is_number(tokens_[i + 1].text)) {
        event_.key = words(i, i + 1);
      }
    }
  }

  /// "lock acquired [job=mail]", "Lock acquired. Job: mail"
  void thing_behind() {
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      const std::string_view text = tokens_[i].text;
      const std::size_t sign = text.find_first_of("=:");
      if (tokens_[i].part != LockWord::name || !names_a_thing(text.substr(0, sign))) continue;
      if (sign != std::string_view::npos) {
        event_.topic = text.substr(sign + 1);
      } else if (tokens_[i].stops && i + 1 < tokens_.size() && i > first_) {
        event_.topic = tokens_[i + 1].text;
      }
    }
  }

  /// From the act on: the lock's name, and the owner's behind "by". Of several names the lock's is
  /// the one in quotes, else the one behind the word for it, else the first: "redis lock mail".
  void walk() {
    enum Rank : std::uint8_t { quoted, behind_lock, behind_act, before_lock, none };
    Rank best = event_.key.empty() ? none : quoted;
    bool told = false;  // the act, in a clause that has ended
    bool acted = false;
    for (std::size_t i = first_; i < tokens_.size(); ++i) {
      const LockWord part = tokens_[i].part;
      const bool more = i + 1 < tokens_.size();
      acted = acted || is_act(i);
      if (is_called_so(i)) {
        if (best > behind_lock) event_.key = tokens_[i].text;
        best = std::min(best, behind_lock);
      } else if (part == LockWord::aside) {
        if (more && !is_act(i + 1)) ++i;  // "after 12 ms"
        while (i + 1 < tokens_.size() && is_number(tokens_[i].text)) ++i;
      } else if (more && (plain_name(i + 1) || is_called_a(i + 1)) &&
                 (part == LockWord::of_owner || (i > 0 && is_handed_to(tokens_, i - 1)))) {
        owner(tokens_[++i].text);
      } else if (plain_name(i)) {
        const std::size_t last = last_of_name(i);
        const LockWord before = i == 0 ? LockWord::filler : tokens_[i - 1].part;
        const bool named = before == LockWord::lock || before == LockWord::of_lock;
        const bool leads = last + 1 < tokens_.size() && tokens_[last + 1].part == LockWord::lock &&
                           !tokens_[last].stops && !tokens_[last].ends;
        Rank rank = behind_act;
        if (leads) rank = before_lock;
        if (named) rank = behind_lock;
        if (tokens_[i].quoted) rank = quoted;
        if (leads && last == i && is_kind_of_lock(tokens_[i].text)) rank = none;
        if (told && rank > behind_lock) rank = none;
        if (rank == behind_act && elects()) {
          if (i == 0 || !is_one_of(tokens_[i - 1].text, {"me", "myself"})) owner(tokens_[i].text);
        } else if (rank < best) {
          best = rank;
          event_.key = words(i, last);
        }
        i = last;
      }
      if (!tokens_[std::min(i, tokens_.size() - 1)].ends) continue;
      if (best != none) break;
      told = told || acted;
    }
  }

  /// "acquired by a": no article stands at an end.
  bool is_called_a(std::size_t i) const {
    return tokens_[i].text == "a" && (i + 1 == tokens_.size() || tokens_[i].ends);
  }

  /// "leader elected: api-1" names who leads.
  bool elects() const {
    return std::any_of(tokens_.begin(), tokens_.end(),
                       [](const LogToken& token) { return token.text == "elected"; });
  }

  /// "job 42", "table orders": up to three words, and up to a number.
  std::size_t last_of_name(std::size_t i) const {
    constexpr std::size_t most_words = 3;
    if (tokens_[i].quoted) return i;
    std::size_t last = i;
    while (last + 1 < std::min(tokens_.size(), i + most_words) && !tokens_[last].ends &&
           !tokens_[last].stops && plain_name(last + 1) && !tokens_[last + 1].quoted &&
           !is_number(tokens_[last].text)) {
      const bool amount = is_number(tokens_[last + 1].text) && last + 2 < tokens_.size() &&
                          is_unit(tokens_[last + 2].text);
      if (amount || is_another_field(tokens_[last].text, tokens_[last + 1].text)) break;
      ++last;
    }
    return last;
  }

  /// As they stand in the text.
  std::string_view words(std::size_t first, std::size_t last) const {
    const std::string_view begin = tokens_[first].text;
    const std::string_view end = tokens_[last].text;
    return text_.substr(static_cast<std::size_t>(begin.data() - text_.data()),
                        static_cast<std::size_t>(end.data() - begin.data()) + end.size());
  }

  std::string_view text_;
  const std::vector<LogToken>& tokens_;
  LockEvent& event_;
  std::size_t first_ = tokens_.size();  // the act or the lock, whichever comes first
  bool from_head_ = false;
};

/// "lock", "unlocked", and the name in "lock:orders acquired".
bool speaks_of_locks(const LogToken& token) {
  if (token.part == LockWord::lock) return true;
  if (token.part == LockWord::name) {
    const std::optional<Labelled> one = labelled(token.text);
    return one && one->label == LockWord::lock;
  }
  return token.text.find("ock") != std::string_view::npos ||
         token.text.find("OCK") != std::string_view::npos;
}

/// "read lock", "shared lock": others may have it, too.
bool is_shared(std::span<const LogToken> tokens) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].part != LockWord::lock) continue;
    if (is_one_of(tokens[i].text, {"RLock", "ReadLock", "readLock"})) return true;
    if (i > 0 && is_one_of(tokens[i - 1].text, {"read", "Read", "shared", "Shared", "reader"})) {
      return true;
    }
  }
  return false;
}

/// "user bob account locked after 5 failed logins"
bool is_of_a_login(std::span<const LogToken> tokens) {
  bool account = false;
  bool login = false;
  for (const LogToken& token : tokens) {
    account = account || is_one_of(token.text, {"account", "Account"});
    login =
        login || is_one_of(token.text, {"user", "User", "login", "logins", "password", "admin"});
  }
  return account && login;
}

/// "c.example.RedisLocks", but no clock.
bool is_about_locks(std::string_view logger) {
  const std::size_t at = logger.find("ock");
  if (at == std::string_view::npos || at == 0) return false;
  const bool begins = at == 1 || logger[at - 2] < 'a' || logger[at - 2] > 'z';
  return logger[at - 1] == 'L' || (logger[at - 1] == 'l' && begins);
}

/// "Lock orders acquired [srv-b]"
std::string_view last_in_brackets(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \t\r|") + 1);
  const std::size_t open = text.find_last_of("[(");
  if (open == std::string_view::npos || open == 0 || text[open - 1] != ' ') return {};
  if (!text.ends_with(']') && !text.ends_with(')')) return {};
  const std::string_view name = text.substr(open + 1, text.size() - open - 2);
  const bool plain = name.find_first_of(" =:,") == std::string_view::npos;
  return plain && is_one_of_many(name) && !is_length_of_time(name) ? name : std::string_view();
}

/// Of "permit 1 of 3 of semaphore nightly" the permit is what nobody else may have: takes it out of
/// the tokens and gives " permit 1".
std::string take_permit(std::vector<LogToken>& tokens) {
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

std::optional<LockAct> lock_act_named(std::string_view words) {
  const std::optional<LockAct> act = act_of(tokens_of(words));
  if (act == LockAct::keeps) return std::nullopt;
  return act == LockAct::leaving ? LockAct::lets_go : act;
}

bool may_tell_of_locks(std::string_view line) {
  // Of lock, lease, leader, leadership, mutex, semaphore, latch, acquire and section.
  for (const std::string_view part : {"ock", "quire", "eas", "ead", "OCK", "utex", "ema", "atch",
                                      "ection", "QUIRE", "EAS", "EAD"}) {
    if (line.find(part) != std::string_view::npos) return true;
  }
  // And of those words in other languages.
  for (const std::string_view part :
       {"perr", "errou", "loque", "errojo", "andado", "rava", "locco", "ucchetto", "rendel",
        "lokad", "ilit", "ilid", "локир", "амок", "锁", "鎖", "ロック", "락", "잠금"}) {
    if (line.find(part) != std::string_view::npos) return true;
  }
  return false;
}

bool names_no_act(std::string_view words) {
  const std::vector<LogToken> tokens = tokens_of(words);
  return std::none_of(tokens.begin(), tokens.end(), [](const LogToken& token) {
    return token.part >= LockWord::takes && token.part <= LockWord::asks;
  });
}

bool may_tell_an_end(std::string_view words) {
  const std::vector<LogToken> tokens = tokens_of(words);
  const bool known = std::any_of(tokens.begin(), tokens.end(), [](const LogToken& token) {
    return token.part >= LockWord::takes && token.part <= LockWord::renews;
  });
  return !known && any(tokens, LockWord::lock);
}

std::optional<LockEvent> lock_event_in(const LogRecord& record, bool of_locks) {
  std::vector<LogToken> tokens = tokens_of(record.text);
  drop_what_is_held_meanwhile(tokens);
  const std::string permit = take_permit(tokens);
  const bool about_locks = of_locks || !record.key.empty() || is_about_locks(record.logger) ||
                           std::any_of(tokens.begin(), tokens.end(), speaks_of_locks);
  if (!about_locks || is_of_a_login(tokens)) return std::nullopt;
  std::optional<LockAct> act = act_of(tokens);
  const std::optional<ClockText> later = act ? std::nullopt : release_to_come(record);
  if (later) act = LockAct::lets_go;
  if (!act) return std::nullopt;
  const auto denies = [](const LogToken& token) {
    const std::size_t sign = token.text.find('=');
    return denies_success(token.text.substr(0, sign), token.text.substr(sign + 1));
  };
  const bool failed = record.failed || std::ranges::any_of(tokens, denies);
  LockEvent event{.act = failed && *act == LockAct::takes ? LockAct::refused : *act,
                  .host = record.host,
                  .who = record.who,
                  .key = record.key,
                  .token = record.token,
                  .at = record.at};
  if (const std::optional<ClockText>& time = later ? later : record.time) {
    event.time = WorldTime(Duration(time->ns));
    event.open = time->open;
  }
  if (!record.is_owner) event.thread = record.who;
  if (event.key.empty()) event.key = locked_behind_an_id(tokens);
  Names names(record.text, tokens, event);
  if (!record.who.empty() && !record.is_owner) names.may_replace_owner();
  names.find();
  if (event.who.empty() && event.host.empty()) event.who = last_in_brackets(record.text);
  if (event.who == event.key) event.who.clear();
  event.key = whole_name(event.key, record.key.empty() ? record.text : std::string_view());
  event.shared = is_shared(tokens);
  const std::size_t blank = event.who.find(' ');
  if (event.key.empty() && blank != std::string::npos && is_number(event.who.substr(blank + 1)) &&
      is_thing(event.who.substr(0, blank))) {
    event.key = std::exchange(event.who, {});  // "[order 17] lock acquired" has no thread
  }
  // "account lock acquired" with account_id=701: each account has its own.
  const std::string& called = event.key.empty() ? event.topic : event.key;
  if (record.key.empty() && !record.thing.empty() &&
      record.kind_of_thing == plain_word(called) + "id") {
    event.key = plain_word(called) + " " + record.thing;
  }
  if (event.key.empty()) event.key = record.name;
  if (!event.key.empty()) event.key += permit;
  if (event.key.empty() && !record.thing.empty()) event.topic = record.thing;
  if (!event.key.empty()) event.topic.clear();
  return event;
}

}  // namespace lockstep
