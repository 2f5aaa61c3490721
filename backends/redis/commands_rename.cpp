// Gives a value another name or another database: RENAME, COPY, MOVE and SWAPDB.
#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

Reply same_object() {
  return Reply::error("ERR source and destination objects are the same");
}

/// Puts the value and the deadline of `original` under `key` in the selected database.
void put_copy(Database& db, const std::string& key, Entry original) {
  if (db.modify(key)) db.remove(key);
  Entry& entry = db.create(key, std::move(original.value));
  db.set_deadline(entry, original.expires_ms);
  db.changed(key, entry);
}

/// Removes the command's first key, which exists, and returns what it held.
Entry take_source(Call& call) {
  Entry entry = *call.db.modify(call.key());
  call.db.remove(call.key());
  return entry;
}

bool exists_in(Call& call, int db, const std::string& key) {
  call.db.select(db);
  const bool exists = call.db.modify(key) != nullptr;
  call.db.select(call.session.db);
  return exists;
}

Reply rename_key(Call& call, bool only_if_absent) {
  const std::string& target = call.word(2);
  if (!call.db.modify(call.key())) return Reply::error("ERR no such key");
  if (only_if_absent && call.db.modify(target)) return Reply::integer(0);
  if (target == call.key()) return Reply::ok();
  put_copy(call.db, target, take_source(call));
  call.db.announce(event_generic, "rename_from", call.key());
  call.db.announce(event_generic, "rename_to", target);
  return only_if_absent ? Reply::integer(1) : Reply::ok();
}

}  // namespace

Reply rename_command(Call& call) {
  return rename_key(call, false);
}
Reply renamenx_command(Call& call) {
  return rename_key(call, true);
}

Reply copy_command(Call& call) {
  const std::string& target = call.word(2);
  int target_db = call.session.db;
  bool replace = false;
  for (std::size_t at = 3; at < call.size(); ++at) {
    if (equal_ignoring_case(call.word(at), "replace")) {
      replace = true;
    } else if (equal_ignoring_case(call.word(at), "db") && at + 1 < call.size()) {
      const auto index = parse_database_index(call.word(++at));
      if (!index) return index.error();
      target_db = *index;
    } else {
      return syntax_error();
    }
  }
  if (target_db == call.session.db && target == call.key()) return same_object();
  const Entry* const source = call.db.read(call.key());
  if (!source || (!replace && exists_in(call, target_db, target))) return Reply::integer(0);
  call.db.select(target_db);
  put_copy(call.db, target, *source);
  call.db.announce(event_generic, "copy_to", target);
  call.db.select(call.session.db);
  return Reply::integer(1);
}

Reply move_command(Call& call) {
  const auto target_db = parse_database_index(call.word(2));
  if (!target_db) return target_db.error();
  if (*target_db == call.session.db) return same_object();
  const std::string& key = call.key();
  if (!call.db.modify(key) || exists_in(call, *target_db, key)) return Reply::integer(0);
  Entry entry = take_source(call);
  call.db.select(*target_db);
  put_copy(call.db, key, std::move(entry));
  call.db.select(call.session.db);
  call.db.announce(event_generic, "move_from", key);
  call.db.select(*target_db);
  call.db.announce(event_generic, "move_to", key);
  call.db.select(call.session.db);
  return Reply::integer(1);
}

Reply swapdb_command(Call& call) {
  for (const std::size_t at : {1U, 2U}) {
    const auto index = parse_integer(call.word(at));
    if (index && *index == static_cast<std::int32_t>(*index)) continue;
    return Reply::error(at == 1 ? "ERR invalid first DB index" : "ERR invalid second DB index");
  }
  const auto first = parse_database_index(call.word(1));
  const auto second = parse_database_index(call.word(2));
  if (!first || !second) return first ? second.error() : first.error();
  call.db.swap_keyspaces(*first, *second);
  return Reply::ok();
}

}  // namespace lockstep::redis
