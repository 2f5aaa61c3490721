// The Lua library `cmsgpack`: MessagePack (https://msgpack.org) without binary and extension types.
#include <cmath>

#include "backends/redis/lua_binary.hpp"
#include "backends/redis/script_lua.hpp"

namespace lockstep::redis {
namespace {

constexpr int deepest_table = 16;  // a table below this depth is packed as nil

// The first byte of a value. Types of several sizes follow each other, the smallest first.
enum PackTag : std::uint8_t {
  tag_short_map = 0x80,
  tag_short_array = 0x90,
  tag_short_string = 0xa0,
  tag_nil = 0xc0,
  tag_false = 0xc2,
  tag_true = 0xc3,
  tag_real32 = 0xca,
  tag_real64 = 0xcb,
  tag_unsigned8 = 0xcc,
  tag_signed8 = 0xd0,
  tag_string8 = 0xd9,
  tag_array16 = 0xdc,
  tag_map16 = 0xde,
  tag_short_negative = 0xe0,
};

class Packer {
 public:
  Packer(lua_State* lua, std::string& out) : lua_(lua), out_(out) {}

  /// Appends the value at the top and pops it.
  void pack_top(int depth) {
    const int type = lua_type(lua_, -1);
    if (type == LUA_TSTRING) {
      const std::string_view text = text_at(lua_, -1);
      if (text.size() < 32) {
        put(tag_short_string + text.size());
      } else {
        put_sized(tag_string8, 1, text.size(), text.size());
      }
      out_ += text;
    } else if (type == LUA_TNUMBER) {
      pack_number(lua_tonumber(lua_, -1));
    } else if (type == LUA_TBOOLEAN) {
      put(lua_toboolean(lua_, -1) != 0 ? tag_true : tag_false);
    } else if (type == LUA_TTABLE && depth < deepest_table) {
      pack_table(depth + 1);
    } else {
      put(tag_nil);
    }
    lua_pop(lua_, 1);
  }

 private:
  void put(std::uint64_t byte) { out_ += static_cast<char>(byte); }

  /// Uses the first type from `tag` on whose bytes can hold `magnitude`. That one has `size` bytes.
  void put_sized(std::uint64_t tag, std::size_t size, std::uint64_t magnitude,
                 std::uint64_t value) {
    for (; size < 8 && magnitude >> 8 * size != 0; size *= 2) ++tag;
    put(tag);
    append_unsigned(out_, value, size, true);
  }

  void pack_number(lua_Number number) {
    const std::int64_t whole = truncated(number);
    const auto bits = static_cast<std::uint64_t>(whole);
    if (static_cast<lua_Number>(whole) != number) {
      const bool fits_single = static_cast<SingleFloat>(number) == number;
      put(fits_single ? tag_real32 : tag_real64);
      append_real(out_, number, fits_single ? 4 : 8, true);
    } else if (whole >= -32 && whole <= 127) {
      put(bits);
    } else if (whole > 0) {
      put_sized(tag_unsigned8, 1, bits, bits);
    } else {
      put_sized(tag_signed8, 1, ~bits << 1, bits);  // one more bit for the sign
    }
  }

  void pack_table(int depth) {
    luaL_checkstack(lua_, 3, "in cmsgpack.pack");
    std::size_t count = 0;
    lua_Number highest = 0;
    bool is_array = true;
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) {
      const lua_Number key = lua_type(lua_, -2) == LUA_TNUMBER ? lua_tonumber(lua_, -2) : 0;
      is_array &= key >= 1 && std::floor(key) == key;
      highest = std::max(highest, key);
      ++count;
    }
    is_array &= highest == static_cast<lua_Number>(count);
    if (count < 16) {
      put((is_array ? tag_short_array : tag_short_map) + count);
    } else {
      put_sized(is_array ? tag_array16 : tag_map16, 2, count, count);
    }
    if (is_array) {
      for (std::size_t i = 1; i <= count; ++i) {
        lua_rawgeti(lua_, -1, static_cast<int>(i));
        pack_top(depth);
      }
      return;
    }
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0;) {
      lua_pushvalue(lua_, -2);
      pack_top(depth);
      pack_top(depth);
    }
  }

  lua_State* lua_;
  std::string& out_;
};

class Unpacker {
 public:
  Unpacker(lua_State* lua, std::string_view bytes) : lua_(lua), rest_(bytes) {}

  std::size_t left() const { return rest_.size(); }

  void push_next() {
    luaL_checkstack(lua_, 1,
                    "too many return values at once; use unpack_one or unpack_limit instead.");
    const auto tag = static_cast<unsigned char>(take(1).front());
    if (tag < tag_short_map || tag >= tag_short_negative) {
      lua_pushinteger(lua_, static_cast<signed char>(tag));
    } else if (tag < tag_short_string) {
      push_table(tag < tag_short_array, tag & 0x0f);
    } else if (tag < tag_nil) {
      push_text(lua_, take(tag & 0x1f));
    } else if (tag == tag_nil) {
      lua_pushnil(lua_);
    } else if (tag == tag_false || tag == tag_true) {
      lua_pushboolean(lua_, tag == tag_true);
    } else if (tag == tag_real32 || tag == tag_real64) {
      lua_pushnumber(lua_, real_from(take(tag == tag_real32 ? 4 : 8), true));
    } else if (tag >= tag_unsigned8 && tag < tag_signed8) {
      // As in Redis, a number from 2^63 on becomes negative.
      const auto value = static_cast<std::int64_t>(take_unsigned(1 << (tag - tag_unsigned8)));
      lua_pushnumber(lua_, static_cast<lua_Number>(value));
    } else if (tag >= tag_signed8 && tag < tag_signed8 + 4) {
      const std::int64_t value = signed_from(take(1U << (tag - tag_signed8)), true);
      lua_pushnumber(lua_, static_cast<lua_Number>(value));
    } else if (tag >= tag_string8 && tag < tag_array16) {
      push_text(lua_, take(take_unsigned(1 << (tag - tag_string8))));
    } else if (tag >= tag_array16) {
      push_table(tag >= tag_map16, take_unsigned(tag % 2 == 0 ? 2 : 4));
    } else {
      luaL_error(lua_, "Bad data format in input.");
    }
  }

 private:
  std::string_view take(std::uint64_t size) {
    if (size > rest_.size()) luaL_error(lua_, "Missing bytes in input.");
    const std::string_view bytes = rest_.substr(0, static_cast<std::size_t>(size));
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  std::uint64_t take_unsigned(int size) {
    return unsigned_from(take(static_cast<std::uint64_t>(size)), true);
  }

  void push_table(bool is_map, std::uint64_t count) {
    lua_newtable(lua_);
    for (std::uint64_t i = 1; i <= count; ++i) {
      if (is_map) {
        push_next();
      } else {
        luaL_checkstack(lua_, 1, "in cmsgpack.unpack");
        lua_pushnumber(lua_, static_cast<lua_Number>(i));
      }
      push_next();
      lua_settable(lua_, -3);
    }
  }

  lua_State* lua_;
  std::string_view rest_;
};

int msgpack_pack(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count == 0) return luaL_argerror(lua, 0, "MessagePack pack needs input.");
  std::string& out = running(lua).cleared_scratch();
  for (int i = 1; i <= count; ++i) {
    lua_pushvalue(lua, i);
    Packer(lua, out).pack_top(0);
  }
  push_text(lua, out);
  return 1;
}

/// With a limit or an offset, the first result is the offset of the next value, or -1 at the end.
int unpack_values(lua_State* lua, lua_Integer limit, lua_Integer offset) {
  luaL_checkstring(lua, 1);
  lua_settop(lua, 1);
  const std::string_view bytes = text_at(lua, 1);
  if (offset < 0 || limit < 0) {
    return luaL_error(lua, "Invalid request to unpack with offset of %d and limit of %d.",
                      static_cast<int>(offset), static_cast<int>(bytes.size()));
  }
  if (offset > std::ssize(bytes)) {
    return luaL_error(lua, "Start offset %d greater than input length %d.",
                      static_cast<int>(offset), static_cast<int>(bytes.size()));
  }
  const bool all = limit == 0 && offset == 0;
  Unpacker unpacker(lua, bytes.substr(static_cast<std::size_t>(offset)));
  for (; unpacker.left() > 0 && (all || limit > 0); --limit) unpacker.push_next();
  if (!all) {
    luaL_checkstack(lua, 1, "in cmsgpack.unpack");
    const auto next = static_cast<lua_Integer>(bytes.size() - unpacker.left());
    lua_pushinteger(lua, unpacker.left() == 0 ? -1 : next);
    lua_insert(lua, 2);
  }
  return lua_gettop(lua) - 1;
}

int msgpack_unpack(lua_State* lua) {
  return unpack_values(lua, 0, 0);
}

int msgpack_unpack_one(lua_State* lua) {
  return unpack_values(lua, 1, luaL_optinteger(lua, 2, 0));
}

int msgpack_unpack_limit(lua_State* lua) {
  const lua_Integer limit = luaL_checkinteger(lua, 2);
  return unpack_values(lua, limit, luaL_optinteger(lua, 3, 0));
}

}  // namespace

void push_cmsgpack_library(lua_State* lua, RunningScript& script) {
  lua_newtable(lua);
  add_function(lua, script, {"pack", msgpack_pack});
  add_function(lua, script, {"unpack", msgpack_unpack});
  add_function(lua, script, {"unpack_one", msgpack_unpack_one});
  add_function(lua, script, {"unpack_limit", msgpack_unpack_limit});
  set_field(lua, "_NAME", "cmsgpack");
  set_field(lua, "_VERSION", "lua-cmsgpack 0.4.0");
}

}  // namespace lockstep::redis
