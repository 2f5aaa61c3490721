#pragma once
// What a command is: a line in the table of commands.cpp and a function in commands_*.cpp.

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "backends/redis/database.hpp"
#include "backends/redis/reply.hpp"
#include "backends/redis/session.hpp"

namespace lockstep::redis {

/// The version whose replies the simulated server gives.
inline constexpr std::string_view redis_version = "7.0.15";
/// In bytes (proto-max-bulk-len).
inline constexpr std::int64_t longest_string = std::int64_t{512} << 20;

/// One command being carried out.
struct Call {
  Database& db;
  Session& session;
  const Words& words;

  const std::string& key() const { return words[1]; }
  const std::string& word(std::size_t at) const { return words[at]; }
  std::size_t size() const { return words.size(); }
};

/// What else the server must know about a command.
enum CommandFlag : unsigned {
  writes = 1u << 0,           // changes keys
  grows = 1u << 1,            // may need memory: refused when there is none
  unscripted = 1u << 2,       // not allowed in scripts
  immediate = 1u << 3,        // runs at once inside MULTI instead of being queued
  for_subscribers = 1u << 4,  // allowed while subscribed
  container = 1u << 5,        // its first argument names the real command
  logs_itself = 1u << 6,      // what it calls is logged, not the command
  before_auth = 1u << 7,      // allowed before the client has given the password
  publishes = 1u << 8,        // refused in read-only scripts, although it changes no key
};

struct Command {
  std::string_view name;  // lower case; "container|subcommand"
  Reply (*run)(Call&);
  int arity;  // words including the name; negative: at least that many
  unsigned flags;

  bool has(CommandFlag flag) const { return (flags & flag) != 0; }
  bool takes(std::size_t words) const {
    return arity >= 0 ? words == static_cast<std::size_t>(arity)
                      : words >= static_cast<std::size_t>(-arity);
  }
};

/// The command these words name, whatever their case; null when there is none.
const Command* find_command(const Words& words);
/// How many commands the table has, without subcommands.
std::size_t implemented_command_count();

// Answers that many commands share.

inline Reply wrong_type() {
  return Reply::error("WRONGTYPE Operation against a key holding the wrong kind of value");
}
inline Reply syntax_error() {
  return Reply::error("ERR syntax error");
}
inline Reply not_an_integer() {
  return Reply::error("ERR value is not an integer or out of range");
}
inline Reply not_a_valid_float() {
  return Reply::error("ERR value is not a valid float");
}
inline Reply not_positive() {
  return Reply::error("ERR value is out of range, must be positive");
}
inline Reply wrong_arity(std::string_view name) {
  return Reply::error("ERR wrong number of arguments for '" + std::string(name) + "' command");
}

inline Reply subcommand_syntax_error(const Call& call) {
  return Reply::error("ERR unknown subcommand or wrong number of arguments for '" + call.word(1) +
                      "'. Try " + uppercase(call.word(0)) + " HELP.");
}

inline Reply count_reply(std::size_t count) {
  return Reply::integer(static_cast<std::int64_t>(count));
}
inline Reply score_reply(Score score) {
  return Reply::bulk(format_score(score)).in_form(Reply::Form::real);
}
/// Text for people, as INFO returns it.
inline Reply text_reply(std::string text) {
  return Reply::bulk(std::move(text)).in_form(Reply::Form::verbatim);
}
/// Members of a sorted set, and on request their scores.
Reply scored_reply(const Call& call, const std::vector<SortedSet::Member>& members,
                   bool with_scores);
/// An array of bulk strings.
Reply strings_reply(const std::vector<std::string>& strings);
/// A list of pairs, given as one flat list. That is how RESP2 sends it; RESP3 nests the pairs.
Reply pairs_reply(std::vector<Reply> flat, bool nested);

/// A key looked up as one type: absent, of that type, or of another.
template <class T>
struct Found {
  Entry* entry = nullptr;
  T* value = nullptr;
  bool absent() const { return entry == nullptr; }
  bool wrong() const { return entry != nullptr && value == nullptr; }
};

template <class T>
Found<T> as(Entry* entry) {
  return {entry, entry ? std::get_if<T>(&entry->value) : nullptr};
}
template <class T>
Found<T> read_as(Call& call) {
  return as<T>(call.db.read(call.key()));
}
template <class T>
Found<T> modify_as(Call& call) {
  return as<T>(call.db.modify(call.key()));
}
/// As modify_as, and makes an empty value where there is none.
template <class T>
Found<T> modify_or_create(Call& call, const std::string& key) {
  Entry* const entry = call.db.modify(key);
  return as<T>(entry ? entry : &call.db.create(key, Value(T())));
}
template <class T>
Found<T> modify_or_create(Call& call) {
  return modify_or_create<T>(call, call.key());
}

/// Ends a change of a collection: announces it, and removes the key once empty.
template <class T>
void finish_change(Call& call, const std::string& key, Found<T>& found, Event kind,
                   std::string_view event) {
  call.db.announce(kind, event, key);
  if (!found.value->empty()) {
    call.db.changed(key, *found.entry);
    return;
  }
  call.db.remove(key);
  call.db.announce(event_generic, "del", key);
}
template <class T>
void finish_change(Call& call, Found<T>& found, Event kind, std::string_view event) {
  finish_change(call, call.key(), found, kind, event);
}

/// Replaces the command's first key by the `size` members of `result`, as the STORE commands do.
Reply store_result(Call& call, Value result, std::size_t size, Event kind, std::string_view event);

tl::expected<int, Reply> parse_database_index(const std::string& text);
/// The timeout of a blocking command in milliseconds; 0: none.
tl::expected<std::int64_t, Reply> parse_timeout(const std::string& seconds);
/// The sum that INCRBYFLOAT and HINCRBYFLOAT store.
tl::expected<std::string, Reply> add_floats(WideFloat value, WideFloat increment);

/// Asks the server to hold the reply back until one of the keys holds a `type`, or for `ms` at
/// most (blocking.hpp). Inside a transaction or a script it does nothing.
void block(Call& call, std::string_view type, std::vector<Session::Wait> waits, std::int64_t ms);

/// True when the command ends before word `at`, or with SYNC or ASYNC in that place.
bool is_flush_mode(const Call& call, std::size_t at);

}  // namespace lockstep::redis
