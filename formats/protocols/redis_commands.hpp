#pragma once
// What each Redis command does to its keys. This is the only such table: the decoder of connections
// and the reader of MONITOR output both use it.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/protocols/decoder.hpp"

namespace lockstep::protocols {

using RedisWords = std::vector<std::string>;

/// The names of all commands in the table, in upper case.
std::vector<std::string_view> redis_command_names();
bool is_redis_command(std::string_view name);

/// The event of a command that has no reply yet. `words` must not be empty. For a script, the
/// accesses are reads of its declared keys.
Event redis_event(const RedisWords& words, WallTime clock);
/// The words that `redis_event` got, with the name in upper case.
RedisWords redis_words(const Event& command);
/// The arguments of a script that follow its keys.
std::vector<std::string> script_arguments(const Event& script);

/// Sets the result, and what follows from it.
void set_redis_reply(Event& command, const Datum& reply);
/// Replaces a script's accesses with those of the commands that it called. If those are unknown,
/// the script counts as a write to its declared keys.
void set_script_calls(Event& script, const std::optional<std::vector<ScriptCall>>& calls);

}  // namespace lockstep::protocols
