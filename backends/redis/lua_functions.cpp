// What the code of a function library sees while FUNCTION LOAD runs it.
#include <algorithm>

#include "backends/redis/script_lua.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

/// Reads the list of flags at the top into `function`; false when one is unknown.
bool read_function_flags(lua_State* lua, Script& function) {
  if (!lua_istable(lua, -1)) return false;
  for (int i = 1; i <= static_cast<int>(lua_objlen(lua, -1)); ++i) {
    lua_rawgeti(lua, -1, i);
    const bool known = lua_isstring(lua, -1) && set_script_flag(function, lua_tostring(lua, -1));
    lua_pop(lua, 1);
    if (!known) return false;
  }
  return true;
}

/// Turns {function_name=, callback=, flags=, description=} into the positional arguments.
bool read_named_arguments(lua_State* lua, Script& function) {
  if (!lua_istable(lua, 1)) return false;
  for (lua_pushnil(lua); lua_next(lua, 1) != 0; lua_pop(lua, 1)) {
    const std::string_view key = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : "";
    const bool valid = key == "function_name" || key == "callback" ||
                       (key == "description" && lua_isstring(lua, -1)) ||
                       (key == "flags" && read_function_flags(lua, function));
    if (!valid) return false;
  }
  lua_getfield(lua, 1, "function_name");
  lua_getfield(lua, 1, "callback");
  lua_remove(lua, 1);
  return true;
}

int register_function(lua_State* lua) {
  std::vector<Script>* const registered = running(lua).registered;
  if (!registered) {
    return raise_error(lua,
                       "ERR redis.register_function can only be called on FUNCTION LOAD command");
  }
  Script& function = registered->emplace_back();
  const bool positional = lua_gettop(lua) != 1 || read_named_arguments(lua, function);
  if (!positional || lua_gettop(lua) != 2 || !lua_isstring(lua, 1) || !lua_isfunction(lua, 2) ||
      !is_function_name(lua_tostring(lua, 1))) {
    return raise_unsupported(lua, "redis.register_function with invalid arguments");
  }
  for (const Script& other : *registered) {
    if (!equal_ignoring_case(other.sha, lua_tostring(lua, 1))) continue;
    registered->pop_back();
    return raise_error(lua, "ERR Function already exists in the library");
  }
  function.sha = lua_tostring(lua, 1);
  function.is_function = function.declares_flags = true;
  function.reference = luaL_ref(lua, LUA_REGISTRYINDEX);
  return 0;
}

/// Pushes an empty table in which a missing name is an error.
void push_strict_table(lua_State* lua) {
  lua_newtable(lua);
  lua_newtable(lua);
  lua_pushcfunction(lua, raise_unknown_global);
  lua_setfield(lua, -2, "__index");
  lua_setmetatable(lua, -2);
}

}  // namespace

bool is_function_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (lowercase(c) >= 'a' && lowercase(c) <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
}

void push_loading_globals(lua_State* lua, RunningScript& script) {
  push_strict_table(lua);
  push_strict_table(lua);
  lua_getglobal(lua, "redis");
  for (const char* name : {"log", "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING",
                           "REDIS_VERSION", "REDIS_VERSION_NUM"}) {
    lua_getfield(lua, -1, name);
    lua_setfield(lua, -3, name);
  }
  lua_pop(lua, 1);
  add_function(lua, script, {"register_function", register_function});
  protect(lua);
  lua_setfield(lua, -2, "redis");
}

}  // namespace lockstep::redis
