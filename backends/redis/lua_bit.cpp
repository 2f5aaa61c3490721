// The Lua library `bit` (https://bitop.luajit.org/api.html): operations on 32-bit integers.
#include <algorithm>
#include <bit>
#include <functional>

#include "backends/redis/script_lua.hpp"

namespace lockstep::redis {
namespace {

/// The argument, rounded to an integer, modulo 2^32.
std::uint32_t bits_at(lua_State* lua, int index) {
  // Adding this moves the integer part into the lowest bits of the mantissa.
  constexpr lua_Number shift = 0x1p52 + 0x1p51;
  return static_cast<std::uint32_t>(
      std::bit_cast<std::uint64_t>(luaL_checknumber(lua, index) + shift));
}

int push_bits(lua_State* lua, std::uint32_t bits) {
  lua_pushnumber(lua, static_cast<std::int32_t>(bits));
  return 1;
}

template <class Operation>
int fold_bits(lua_State* lua) {
  std::uint32_t bits = bits_at(lua, 1);
  for (int i = lua_gettop(lua); i > 1; --i) bits = Operation()(bits, bits_at(lua, i));
  return push_bits(lua, bits);
}

enum class Shift : std::uint8_t { left, right, signed_right, rotate_left, rotate_right };

template <Shift Kind>
int shift_bits(lua_State* lua) {
  const std::uint32_t bits = bits_at(lua, 1);
  const auto by = static_cast<int>(bits_at(lua, 2) & 31);
  if (Kind == Shift::left) return push_bits(lua, bits << by);
  if (Kind == Shift::right) return push_bits(lua, bits >> by);
  if (Kind == Shift::signed_right) {
    return push_bits(lua, static_cast<std::uint32_t>(static_cast<std::int32_t>(bits) >> by));
  }
  return push_bits(lua, std::rotl(bits, Kind == Shift::rotate_left ? by : -by));
}

int bit_tobit(lua_State* lua) {
  return push_bits(lua, bits_at(lua, 1));
}

int bit_bnot(lua_State* lua) {
  return push_bits(lua, ~bits_at(lua, 1));
}

int bit_bswap(lua_State* lua) {
  return push_bits(lua, __builtin_bswap32(bits_at(lua, 1)));
}

/// A negative width asks for capital letters.
int bit_tohex(lua_State* lua) {
  std::uint32_t bits = bits_at(lua, 1);
  const int asked =
      lua_isnone(lua, 2) ? 8 : std::clamp(static_cast<std::int32_t>(bits_at(lua, 2)), -8, 8);
  const std::string_view digits = asked < 0 ? "0123456789ABCDEF" : "0123456789abcdef";
  const auto width = static_cast<std::size_t>(asked < 0 ? -asked : asked);
  char text[8];
  for (std::size_t i = width; i > 0; --i, bits >>= 4) text[i - 1] = digits[bits & 15];
  lua_pushlstring(lua, text, width);
  return 1;
}

constexpr luaL_Reg bit_functions[] = {{"tobit", bit_tobit},
                                      {"tohex", bit_tohex},
                                      {"bnot", bit_bnot},
                                      {"bswap", bit_bswap},
                                      {"band", fold_bits<std::bit_and<>>},
                                      {"bor", fold_bits<std::bit_or<>>},
                                      {"bxor", fold_bits<std::bit_xor<>>},
                                      {"lshift", shift_bits<Shift::left>},
                                      {"rshift", shift_bits<Shift::right>},
                                      {"arshift", shift_bits<Shift::signed_right>},
                                      {"rol", shift_bits<Shift::rotate_left>},
                                      {"ror", shift_bits<Shift::rotate_right>}};

}  // namespace

void push_bit_library(lua_State* lua, RunningScript& script) {
  lua_newtable(lua);
  for (const luaL_Reg& function : bit_functions) add_function(lua, script, function);
}

}  // namespace lockstep::redis
