#pragma once
// What the files of the script engine share: values across the border between Lua and C++, and
// the sandbox. Lua's errors are longjmps: no frame that may raise one holds an object with a
// destructor.

#include <cstdint>
#include <lua.hpp>

#include "backends/redis/script.hpp"

namespace lockstep::redis {

/// The script that is running, as the functions it calls see it (their first upvalue).
struct RunningScript {
  ScriptHost* host = nullptr;
  Words words;                 // of the command being made
  std::vector<Words> calls;    // the first commands that it has made
  std::vector<Reply> replies;  // to these, and already to the next ones where they are known
  Reply last_reply;            // to a command beyond those
  bool repeatable = true;      // it made no other commands and drew no random numbers
  std::int64_t serials = 0;    // objects that tostring has named so far
  bool resp3 = false;          // it called redis.setresp(3)
  std::vector<Script>* registered = nullptr;  // the functions of the library being loaded
  std::string scratch;                        // a buffer that survives Lua's errors

  std::string& cleared_scratch() {
    scratch.clear();
    return scratch;
  }
  /// Reports a missing feature to the host.
  void unsupported(const char* what) {
    repeatable = false;
    host->unsupported(what);
  }

  /// Carries out the command whose words are there, unless its reply is known.
  const Reply& make_call();
};

inline RunningScript& running(lua_State* lua) {
  return *static_cast<RunningScript*>(lua_touserdata(lua, lua_upvalueindex(1)));
}

// script_values.cpp

void push_text(lua_State* lua, std::string_view text);
/// The string or number at `index`.
std::string_view text_at(lua_State* lua, int index);
/// Sets a field of the table at the top.
void set_field(lua_State* lua, const char* name, std::string_view text);
/// Without its fraction. Beyond the range of 64 bits it is the smallest integer, as on x86-64.
std::int64_t truncated(lua_Number number);

/// Pushes a reply as Redis shows it to a script: nil is false, a status {ok=}, an error {err=}.
/// In RESP3 nil is nil, and the other types are tables such as {map=}.
void push_reply(lua_State* lua, const Reply& reply, bool resp3);
/// Pushes {err = text}.
void push_error(lua_State* lua, std::string_view text);
/// Raises {err = text}.
int raise_error(lua_State* lua, std::string_view text);
/// Reads the value at the top as the reply of a script: numbers are cut to integers, true is 1,
/// false is nil, tables end at their first nil.
Reply reply_from(lua_State* lua, RunningScript& script);
/// Takes the argument at `index` of redis.call; false when it is neither string nor number.
bool argument_from(lua_State* lua, int index, std::string& out);
/// Line breaks would end a status or an error on the wire: they become spaces.
std::string one_line(std::string_view text);

// script_redis.cpp

/// Pushes the table `redis` with all its functions.
void push_redis_library(lua_State* lua, RunningScript& script);

// script_sandbox.cpp

/// Fills a new state with the libraries a script may use, all of them read-only.
void open_sandbox(lua_State* lua, RunningScript& script);
/// Makes a fresh start for the next script, with no memory of earlier ones.
void reset_sandbox(lua_State* lua, RunningScript& script);
/// Pushes a table of strings.
void push_list(lua_State* lua, std::span<const std::string> list);
/// Pops two lists into the globals KEYS and ARGV.
void set_keys_and_arguments(lua_State* lua);
/// Pops a table and pushes its read-only proxy.
void protect(lua_State* lua);
/// The __index of tables in which a missing name is an error.
int raise_unknown_global(lua_State* lua);
/// Adds a function to the table at the top. It may call `running`.
void add_function(lua_State* lua, RunningScript& script, luaL_Reg function);
/// Adds a function that Redis has and this engine lacks to the table at the top.
void add_unsupported_function(lua_State* lua, RunningScript& script, const char* library,
                              const char* name);
/// Reports a missing feature to the host, and raises an error.
int raise_unsupported(lua_State* lua, const char* what);
/// True when the value at `index` is one of the sandbox's read-only tables.
bool is_protected(lua_State* lua, int index);

// lua_cjson.cpp, lua_cmsgpack.cpp, lua_struct.cpp, lua_bit.cpp

void push_cjson_library(lua_State* lua, RunningScript& script);
void push_cmsgpack_library(lua_State* lua, RunningScript& script);
void push_struct_library(lua_State* lua, RunningScript& script);
void push_bit_library(lua_State* lua, RunningScript& script);

// lua_functions.cpp

/// Pushes the only globals that a library sees while it is loaded.
void push_loading_globals(lua_State* lua, RunningScript& script);

// script_random.cpp

/// Replaces math.random and math.randomseed in the table at the top by Redis's own.
void replace_random(lua_State* lua, RunningScript& script);

}  // namespace lockstep::redis
