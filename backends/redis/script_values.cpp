// Values across the border between Lua and the server.
#include <cstdio>

#include "backends/redis/script_lua.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

/// Fetches a field of the table at the top without asking its metatable.
int raw_field(lua_State* lua, const char* name) {
  lua_pushstring(lua, name);
  lua_rawget(lua, -2);
  return lua_type(lua, -1);
}

/// Reads {format=, string=} at the top; false when it lacks one of them.
bool verbatim_table(lua_State* lua, RunningScript& script, Reply& reply) {
  const bool has_format = raw_field(lua, "format") == LUA_TSTRING;
  const bool is_text = has_format && text_at(lua, -1) == "txt";
  lua_pop(lua, 1);
  const bool whole = raw_field(lua, "string") == LUA_TSTRING && has_format;
  if (whole) {
    if (!is_text) script.unsupported("a verbatim_string whose format is not txt");
    reply = Reply::bulk(std::string(text_at(lua, -1))).in_form(Reply::Form::verbatim);
  }
  lua_pop(lua, 1);
  return whole;
}

/// {err=}, {ok=}, {double=} and the like stand for one value. Leaves the stack as it was.
bool special_table(lua_State* lua, RunningScript& script, Reply& reply) {
  bool special = true;
  if (raw_field(lua, "err") == LUA_TSTRING) {
    reply = Reply::error(one_line(text_at(lua, -1)));
  } else if (lua_pop(lua, 1), raw_field(lua, "ok") == LUA_TSTRING) {
    reply = Reply::status(one_line(text_at(lua, -1)));
  } else if (lua_pop(lua, 1), raw_field(lua, "double") == LUA_TNUMBER) {
    reply = Reply::bulk(format_score(lua_tonumber(lua, -1))).in_form(Reply::Form::real);
  } else if (lua_pop(lua, 1), raw_field(lua, "big_number") == LUA_TSTRING) {
    reply = Reply::bulk(one_line(text_at(lua, -1))).in_form(Reply::Form::big_number);
  } else {
    lua_pop(lua, 1);
    special = raw_field(lua, "verbatim_string") == LUA_TTABLE && verbatim_table(lua, script, reply);
  }
  lua_pop(lua, 1);
  return special;
}

/// {map={key=value}} and {set={member=true}} become flat arrays in RESP2.
bool flat_table(lua_State* lua, RunningScript& script, Reply& reply) {
  for (const char* kind : {"map", "set"}) {
    if (raw_field(lua, kind) == LUA_TTABLE) {
      reply.form = kind[0] == 'm' ? Reply::Form::map : Reply::Form::set;
      lua_pushnil(lua);
      while (lua_next(lua, -2) != 0) {
        if (kind[0] == 'm') {
          lua_pushvalue(lua, -2);
          reply.elements.push_back(reply_from(lua, script));
          lua_pop(lua, 1);
          reply.elements.push_back(reply_from(lua, script));
          lua_pop(lua, 1);
        } else {
          lua_pop(lua, 1);
          lua_pushvalue(lua, -1);
          reply.elements.push_back(reply_from(lua, script));
          lua_pop(lua, 1);
        }
      }
      lua_pop(lua, 1);
      return true;
    }
    lua_pop(lua, 1);
  }
  return false;
}

Reply table_reply(lua_State* lua, RunningScript& script) {
  if (lua_checkstack(lua, 8) == 0) return Reply::error("ERR reached lua stack limit");
  Reply reply = Reply::array({});
  if (special_table(lua, script, reply) || flat_table(lua, script, reply)) return reply;
  for (int i = 1;; ++i) {
    lua_rawgeti(lua, -1, i);
    if (lua_isnil(lua, -1)) break;
    reply.elements.push_back(reply_from(lua, script));
    lua_pop(lua, 1);
  }
  lua_pop(lua, 1);
  return reply;
}

/// Pushes a reply that has a type of RESP3 as a table with one field, which names the type.
void push_typed_reply(lua_State* lua, const Reply& reply) {
  lua_newtable(lua);
  if (reply.form == Reply::Form::real) {
    lua_pushnumber(lua, parse_score(reply.text).value_or(0));
    lua_setfield(lua, -2, "double");
    return;
  }
  lua_newtable(lua);
  if (reply.form == Reply::Form::verbatim) {
    set_field(lua, "string", reply.text);
    set_field(lua, "format", "txt");
    lua_setfield(lua, -2, "verbatim_string");
    return;
  }
  const bool is_map = reply.form == Reply::Form::map;
  for (std::size_t i = 0; i < reply.elements.size(); ++i) {
    push_reply(lua, reply.elements[i], true);
    if (is_map) {
      push_reply(lua, reply.elements[++i], true);
    } else {
      lua_pushboolean(lua, 1);
    }
    lua_rawset(lua, -3);
  }
  lua_setfield(lua, -2, is_map ? "map" : "set");
}

}  // namespace

void push_text(lua_State* lua, std::string_view text) {
  lua_pushlstring(lua, text.data(), text.size());
}

void set_field(lua_State* lua, const char* name, std::string_view text) {
  push_text(lua, text);
  lua_setfield(lua, -2, name);
}

std::string_view text_at(lua_State* lua, int index) {
  std::size_t size = 0;
  const char* const text = lua_tolstring(lua, index, &size);
  return {text, size};
}

std::int64_t truncated(lua_Number number) {
  constexpr lua_Number limit = 9223372036854775808.0;
  return number >= -limit && number < limit ? static_cast<std::int64_t>(number) : INT64_MIN;
}

std::string one_line(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c == '\r' || c == '\n') c = ' ';
  }
  return out;
}

void push_error(lua_State* lua, std::string_view text) {
  lua_createtable(lua, 0, 2);
  set_field(lua, "err", text);
}

int raise_error(lua_State* lua, std::string_view text) {
  push_error(lua, text);
  return lua_error(lua);
}

void push_reply(lua_State* lua, const Reply& reply, bool resp3) {
  luaL_checkstack(lua, 4, "too many nested replies");
  if (resp3 && reply.is_nil()) return lua_pushnil(lua);
  if (resp3 && reply.form != Reply::Form::plain) return push_typed_reply(lua, reply);
  switch (reply.kind) {
    case Reply::Kind::nil:
    case Reply::Kind::nil_array: lua_pushboolean(lua, 0); return;
    case Reply::Kind::integer: lua_pushnumber(lua, static_cast<lua_Number>(reply.number)); return;
    case Reply::Kind::bulk: push_text(lua, reply.text); return;
    case Reply::Kind::status:
      lua_createtable(lua, 0, 1);
      set_field(lua, "ok", reply.text);
      return;
    case Reply::Kind::error: push_error(lua, reply.text); return;
    case Reply::Kind::array:
      lua_createtable(lua, static_cast<int>(reply.elements.size()), 0);
      int place = 0;
      for (const Reply& element : reply.elements) {
        push_reply(lua, element, resp3);
        lua_rawseti(lua, -2, ++place);
      }
      return;
  }
}

Reply reply_from(lua_State* lua, RunningScript& script) {
  switch (lua_type(lua, -1)) {
    case LUA_TSTRING: return Reply::bulk(std::string(text_at(lua, -1)));
    case LUA_TNUMBER: return Reply::integer(truncated(lua_tonumber(lua, -1)));
    case LUA_TBOOLEAN:
      if (script.resp3) return Reply::integer(lua_toboolean(lua, -1)).in_form(Reply::Form::boolean);
      return lua_toboolean(lua, -1) != 0 ? Reply::integer(1) : Reply::nil();
    case LUA_TTABLE: return table_reply(lua, script);
    default: return Reply::nil();
  }
}

bool argument_from(lua_State* lua, int index, std::string& out) {
  switch (lua_type(lua, index)) {
    case LUA_TSTRING: out = text_at(lua, index); return true;
    case LUA_TNUMBER: out = format_score(lua_tonumber(lua, index)); return true;
    default: return false;
  }
}

}  // namespace lockstep::redis
