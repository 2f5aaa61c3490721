// The Lua library `cjson` with Redis's default settings. A general JSON library cannot stand in for
// it: cjson passes invalid UTF-8 through, reads "inf" and hexadecimal numbers, and scripts see the
// texts of its errors.
#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "backends/redis/script_lua.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

constexpr int deepest_json = 1000;
// The characters that have a short escape, and the letters of those escapes.
constexpr std::string_view escaped_characters = "\"\\/\b\t\n\f\r";
constexpr std::string_view escape_letters = "\"\\/btnfr";

class JsonWriter {
 public:
  JsonWriter(lua_State* lua, std::string& out) : lua_(lua), out_(out) {}

  /// Appends the value at the top.
  void write_value(int depth) {
    const int type = lua_type(lua_, -1);
    if (type == LUA_TSTRING) {
      write_string(-1);
    } else if (type == LUA_TNUMBER) {
      write_number(-1);
    } else if (type == LUA_TBOOLEAN) {
      out_ += lua_toboolean(lua_, -1) != 0 ? "true" : "false";
    } else if (type == LUA_TTABLE) {
      write_table(depth + 1);
    } else if (type == LUA_TNIL || type == LUA_TLIGHTUSERDATA) {
      out_ += "null";
    } else {
      fail(-1, "type not supported");
    }
  }

 private:
  void fail(int index, const char* why) {
    luaL_error(lua_, "Cannot serialise %s: %s", luaL_typename(lua_, index), why);
  }

  void write_string(int index) {
    constexpr std::string_view digits = "0123456789abcdef";
    out_ += '"';
    for (const char c : text_at(lua_, index)) {
      const auto byte = static_cast<unsigned char>(c);
      if (const std::size_t at = escaped_characters.find(c); at != std::string_view::npos) {
        out_.append({'\\', escape_letters[at]});
      } else if (byte < 0x20 || byte == 0x7f) {
        out_.append({'\\', 'u', '0', '0', digits[byte >> 4], digits[byte & 15]});
      } else {
        out_ += c;
      }
    }
    out_ += '"';
  }

  void write_number(int index) {
    constexpr int precision = 14;
    const lua_Number number = lua_tonumber(lua_, index);
    if (!std::isfinite(number)) fail(index, "must not be NaN or Inf");
    char digits[32];
    out_.append(
        digits,
        std::to_chars(digits, std::end(digits), number, std::chars_format::general, precision).ptr);
  }

  /// The highest index of the table at the top, or 0 if it must be written as an object.
  int array_length() {
    lua_Number highest = 0;
    lua_Number count = 0;
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) {
      const lua_Number key = lua_type(lua_, -2) == LUA_TNUMBER ? lua_tonumber(lua_, -2) : 0;
      if (key < 1 || std::floor(key) != key) {
        lua_pop(lua_, 2);
        return 0;
      }
      highest = std::max(highest, key);
      ++count;
    }
    if (highest > 2 * count && highest > 10) fail(-1, "excessively sparse array");
    return static_cast<int>(highest);
  }

  void write_table(int depth) {
    if (depth > deepest_json || lua_checkstack(lua_, 3) == 0) {
      luaL_error(lua_, "Cannot serialise, excessive nesting (%d)", depth);
    }
    const int length = array_length();
    if (length == 0) return write_object(depth);
    for (int i = 1; i <= length; ++i) {
      out_ += i == 1 ? '[' : ',';
      lua_rawgeti(lua_, -1, i);
      write_value(depth);
      lua_pop(lua_, 1);
    }
    out_ += ']';
  }

  void write_object(int depth) {
    out_ += '{';
    const std::size_t start = out_.size();
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) {
      if (out_.size() > start) out_ += ',';
      if (lua_type(lua_, -2) == LUA_TSTRING) {
        write_string(-2);
      } else if (lua_type(lua_, -2) == LUA_TNUMBER) {
        out_ += '"';
        write_number(-2);
        out_ += '"';
      } else {
        fail(-2, "table key must be a number or string");
      }
      out_ += ':';
      write_value(depth);
    }
    out_ += '}';
  }

  lua_State* lua_;
  std::string& out_;
};

/// Reads a text that ends with a NUL byte, one token ahead.
class JsonReader {
 public:
  JsonReader(lua_State* lua, const char* text, std::string& scratch)
      : lua_(lua), text_(text), at_(text), string_(scratch) {}

  void push_document() {
    advance();
    push_value(0);
    advance();
    expect("T_END", "the end");
  }

 private:
  void expect(std::string_view token, const char* wanted) {
    if (token == token_) return;
    push_text(lua_, token_);
    luaL_error(lua_, "Expected %s but found %s at character %d", wanted, lua_tostring(lua_, -1),
               static_cast<int>(token_start_ - text_ + 1));
  }

  void push_value(int depth) {
    if (token_ == "T_NUMBER") {
      lua_pushnumber(lua_, number_);
    } else if (token_ == "T_BOOLEAN") {
      lua_pushboolean(lua_, *token_start_ == 't');
    } else if (token_ == "T_NULL") {
      lua_pushlightuserdata(lua_, nullptr);
    } else if (token_ == "T_OBJ_BEGIN" || token_ == "T_ARR_BEGIN") {
      push_table(token_ == "T_OBJ_BEGIN", depth + 1);
    } else {
      expect("T_STRING", "value");
      push_text(lua_, string_);
    }
  }

  void push_table(bool is_object, int depth) {
    if (depth > deepest_json || lua_checkstack(lua_, 5) == 0) {
      luaL_error(lua_, "Found too many nested data structures (%d) at character %d", depth,
                 static_cast<int>(at_ - text_));
    }
    const std::string_view end = is_object ? "T_OBJ_END" : "T_ARR_END";
    lua_newtable(lua_);
    advance();
    if (token_ == end) return;
    for (int index = 1;; ++index) {
      if (is_object) {
        expect("T_STRING", "object key string");
        push_text(lua_, string_);
        advance();
        expect("T_COLON", "colon");
        advance();
      } else {
        lua_pushinteger(lua_, index);
      }
      push_value(depth);
      lua_rawset(lua_, -3);
      advance();
      if (token_ == end) return;
      expect("T_COMMA", is_object ? "comma or object end" : "comma or array end");
      advance();
    }
  }

  /// True when the text continues with `word`.
  bool continues_with(std::string_view word, bool any_case = false) const {
    for (std::size_t i = 0; i < word.size(); ++i) {
      if ((any_case ? lowercase(at_[i]) : at_[i]) != word[i]) return false;
    }
    return true;
  }

  void advance() {
    using Fixed = std::pair<std::string_view, std::string_view>;
    static constexpr std::array<Fixed, 9> fixed_tokens = {{{"{", "T_OBJ_BEGIN"},
                                                           {"}", "T_OBJ_END"},
                                                           {"[", "T_ARR_BEGIN"},
                                                           {"]", "T_ARR_END"},
                                                           {",", "T_COMMA"},
                                                           {":", "T_COLON"},
                                                           {"true", "T_BOOLEAN"},
                                                           {"false", "T_BOOLEAN"},
                                                           {"null", "T_NULL"}}};
    while (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r') ++at_;
    token_start_ = at_;
    for (const auto& [spelling, name] : fixed_tokens) {
      if (!continues_with(spelling)) continue;
      at_ += spelling.size();
      token_ = name;
      return;
    }
    if (*at_ == '"') {
      token_ = read_string();
      if (token_ != "T_STRING") token_start_ = at_;
    } else if (*at_ == '-' || *at_ == '+' || (*at_ >= '0' && *at_ <= '9') ||
               continues_with("inf", true) || continues_with("nan", true)) {
      char* end = nullptr;
      number_ = std::strtod(at_, &end);
      token_ = end == at_ ? "invalid number" : "T_NUMBER";
      at_ = end;
    } else {
      token_ = *at_ == '\0' ? "T_END" : "invalid token";
    }
  }

  std::string_view read_string() {
    string_.clear();
    for (++at_; *at_ != '"';) {
      if (*at_ == '\0') return "unexpected end of string";
      if (*at_ != '\\') {
        string_ += *at_++;
      } else if (at_[1] == 'u') {
        if (!read_unicode_escape()) return "invalid unicode escape code";
      } else {
        const std::size_t letter = escape_letters.find(at_[1]);
        if (letter == std::string_view::npos) return "invalid escape code";
        string_ += escaped_characters[letter];
        at_ += 2;
      }
    }
    ++at_;
    return "T_STRING";
  }

  /// The number in the escape "\uABCD" at `escape`, or -1.
  static int code_unit(const char* escape) {
    if (escape[0] != '\\' || escape[1] != 'u') return -1;
    int unit = 0;
    for (int i = 2; i < 6; ++i) {
      const std::size_t digit = std::string_view("0123456789abcdef").find(lowercase(escape[i]));
      if (digit == std::string_view::npos) return -1;
      unit = unit * 16 + static_cast<int>(digit);
    }
    return unit;
  }

  bool read_unicode_escape() {
    int code = code_unit(at_);
    if (code < 0 || (code & 0xfc00) == 0xdc00) return false;
    if ((code & 0xfc00) == 0xd800) {  // the first half of a surrogate pair
      const int low = code_unit(at_ + 6);
      if (low < 0 || (low & 0xfc00) != 0xdc00) return false;
      code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
      at_ += 6;
    }
    at_ += 6;
    constexpr std::array<int, 4> utf8_leads = {0x00, 0xc0, 0xe0, 0xf0};
    int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    string_ += static_cast<char>(utf8_leads[static_cast<std::size_t>(more)] | code >> 6 * more);
    while (more-- > 0) string_ += static_cast<char>(0x80 | (code >> 6 * more & 0x3f));
    return true;
  }

  lua_State* lua_;
  const char* text_;
  const char* at_;
  std::string_view token_;  // its name in cjson's errors, or what is wrong with it
  const char* token_start_ = nullptr;
  std::string& string_;
  lua_Number number_ = 0;
};

int json_encode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  std::string& out = running(lua).cleared_scratch();
  JsonWriter(lua, out).write_value(0);
  push_text(lua, out);
  return 1;
}

int json_decode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  std::size_t size = 0;
  const char* const text = luaL_checklstring(lua, 1, &size);
  if (size >= 2 && (text[0] == '\0' || text[1] == '\0')) {
    return luaL_error(lua, "JSON parser does not support UTF-16 or UTF-32");
  }
  JsonReader(lua, text, running(lua).scratch).push_document();
  return 1;
}

}  // namespace

void push_cjson_library(lua_State* lua, RunningScript& script) {
  lua_newtable(lua);
  add_function(lua, script, {"encode", json_encode});
  add_function(lua, script, {"decode", json_decode});
  // These change settings for all later scripts, and servers share one interpreter here.
  for (const char* name :
       {"encode_sparse_array", "encode_max_depth", "decode_max_depth", "encode_number_precision",
        "encode_keep_buffer", "encode_invalid_numbers", "decode_invalid_numbers", "new"}) {
    add_unsupported_function(lua, script, "cjson", name);
  }
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
  set_field(lua, "_NAME", "cjson");
  set_field(lua, "_VERSION", "2.1.0");
}

}  // namespace lockstep::redis
