// The Lua library `struct`, with the sizes and the byte order of x86-64.
#include <limits>

#include "backends/redis/lua_binary.hpp"
#include "backends/redis/script_lua.hpp"

namespace lockstep::redis {
namespace {

constexpr int widest_integer = 32;

/// Goes through the format in the first argument, one option at a time.
class StructFormat {
 public:
  explicit StructFormat(lua_State* lua) : lua_(lua), rest_(luaL_checkstring(lua, 1)) {}

  /// Moves to the next option that stands for data; false at the end.
  bool next() {
    while (*rest_ != '\0') {
      option_ = *rest_++;
      if (read_size()) return true;
      read_setting();
    }
    return false;
  }

  char option() const { return option_; }
  std::size_t size() const { return size_; }
  bool big_endian() const { return big_endian_; }
  bool is_real() const { return option_ == 'f' || option_ == 'd'; }
  bool is_text() const { return option_ == 'c' || option_ == 's'; }

  /// How many bytes must be skipped at `position` before the current option.
  std::size_t padding(std::size_t position) const {
    if (size_ == 0 || option_ == 'c') return 0;
    const std::size_t unit = std::min(size_, alignment_);
    return (unit - (position & (unit - 1))) & (unit - 1);
  }

 private:
  std::size_t read_number(std::size_t fallback) {
    if (*rest_ < '0' || *rest_ > '9') return fallback;
    std::int64_t number = 0;
    while (*rest_ >= '0' && *rest_ <= '9') {
      number = number * 10 + (*rest_++ - '0');
      if (number > std::numeric_limits<int>::max()) luaL_error(lua_, "integral size overflow");
    }
    return static_cast<std::size_t>(number);
  }

  bool read_size() {
    constexpr std::string_view letters = "sxbBhHflLTd";
    constexpr std::size_t sizes[] = {0, 1, 1, 1, 2, 2, 4, 8, 8, 8, 8};
    if (const std::size_t at = letters.find(option_); at != std::string_view::npos) {
      size_ = sizes[at];
      return true;
    }
    if (option_ != 'c' && option_ != 'i' && option_ != 'I') return false;
    size_ = read_number(option_ == 'c' ? 1 : 4);
    if (option_ != 'c' && size_ > widest_integer) {
      luaL_error(lua_, "integral size %d is larger than limit of %d", static_cast<int>(size_),
                 widest_integer);
    }
    return true;
  }

  void read_setting() {
    if (option_ == '<' || option_ == '>') {
      big_endian_ = option_ == '>';
    } else if (option_ == '!') {
      alignment_ = read_number(8);
      if (!std::has_single_bit(alignment_)) {
        luaL_error(lua_, "alignment %d is not a power of 2", static_cast<int>(alignment_));
      }
    } else if (option_ != ' ') {
      luaL_argerror(lua_, 1, lua_pushfstring(lua_, "invalid format option '%c'", option_));
    }
  }

  lua_State* lua_;
  const char* rest_;
  char option_ = ' ';
  std::size_t size_ = 0;
  std::size_t alignment_ = 1;
  bool big_endian_ = false;
};

std::uint64_t integer_bits(lua_Number number) {
  if (number >= 0x1p64) return 0;  // what the conversion gives on x86-64
  if (number >= 0) return static_cast<std::uint64_t>(number);
  return static_cast<std::uint64_t>(truncated(number));
}

int struct_pack(lua_State* lua) {
  StructFormat format(lua);
  lua_pushnil(lua);  // as in Redis, the first missing argument is reported as nil
  std::string& out = running(lua).cleared_scratch();
  for (int argument = 2; format.next();) {
    out.append(format.padding(out.size()), '\0');
    if (format.option() == 'x') {
      out += '\0';
    } else if (format.is_text()) {
      luaL_checkstring(lua, argument);
      const std::string_view text = text_at(lua, argument++);
      luaL_argcheck(lua, text.size() >= format.size(), argument, "string too short");
      out += format.size() == 0 ? text : text.substr(0, format.size());
      if (format.option() == 's') out += '\0';
    } else if (format.is_real()) {
      append_real(out, luaL_checknumber(lua, argument++), format.size(), format.big_endian());
    } else {
      const std::uint64_t bits = integer_bits(luaL_checknumber(lua, argument++));
      append_unsigned(out, bits, format.size(), format.big_endian());
    }
  }
  push_text(lua, out);
  return 1;
}

lua_Number unpacked_number(const StructFormat& format, std::string_view bytes) {
  if (format.is_real()) return real_from(bytes, format.big_endian());
  const bool is_signed = format.option() >= 'a';
  return is_signed ? static_cast<lua_Number>(signed_from(bytes, format.big_endian()))
                   : static_cast<lua_Number>(unsigned_from(bytes, format.big_endian()));
}

int struct_unpack(lua_State* lua) {
  StructFormat format(lua);
  luaL_checkstring(lua, 2);
  const std::string_view data = text_at(lua, 2);
  auto position = static_cast<std::size_t>(luaL_optinteger(lua, 3, 1));
  luaL_argcheck(lua, position > 0, 3, "offset must be 1 or greater");
  --position;
  const int arguments = lua_gettop(lua);
  const auto require = [&](std::size_t size) {
    luaL_argcheck(lua, size <= data.size() && position <= data.size() - size, 2,
                  "data string too short");
  };
  while (format.next()) {
    position += format.padding(position);
    std::size_t size = format.size();
    require(size);
    luaL_checkstack(lua, 2, "too many results");
    if (format.option() == 's') {
      const std::size_t end = data.find('\0', position);
      if (end == std::string_view::npos) return luaL_error(lua, "unfinished string in data");
      push_text(lua, data.substr(position, end - position));
      size = end - position + 1;
    } else if (format.option() == 'c') {
      if (size == 0) {  // the value before it is its size
        if (lua_gettop(lua) == arguments || !lua_isnumber(lua, -1)) {
          return luaL_error(lua, "format 'c0' needs a previous size");
        }
        size = static_cast<std::size_t>(truncated(lua_tonumber(lua, -1)));
        lua_pop(lua, 1);
        require(size);
      }
      push_text(lua, data.substr(position, size));
    } else if (format.option() != 'x') {
      lua_pushnumber(lua, unpacked_number(format, data.substr(position, size)));
    }
    position += size;
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(position + 1));
  return lua_gettop(lua) - arguments;
}

int struct_size(lua_State* lua) {
  std::size_t total = 0;
  for (StructFormat format(lua); format.next();) {
    luaL_argcheck(lua, format.option() != 's', 1, "option 's' has no fixed size");
    luaL_argcheck(lua, format.option() != 'c' || format.size() > 0, 1,
                  "option 'c0' has no fixed size");
    total += format.padding(total) + format.size();
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(total));
  return 1;
}

}  // namespace

void push_struct_library(lua_State* lua, RunningScript& script) {
  lua_newtable(lua);
  add_function(lua, script, {"pack", struct_pack});
  add_function(lua, script, {"unpack", struct_unpack});
  add_function(lua, script, {"size", struct_size});
}

}  // namespace lockstep::redis
