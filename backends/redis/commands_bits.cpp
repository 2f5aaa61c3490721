// Strings as arrays of bits and of packed integers. Bit 0 is the highest bit of the first byte.
#include <algorithm>

#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

using WideInteger = __int128;

enum class FieldAction : std::uint8_t { get, set, add };

struct FieldOperation {
  FieldAction action = FieldAction::get;
  bool is_signed = false;
  std::int64_t width = 1;
  std::int64_t offset = 0;
  std::int64_t operand = 0;
  std::string overflow = "wrap";
};

Reply bad_offset() {
  return Reply::error("ERR bit offset is not an integer or out of range");
}

/// `unit` is the size in bits of one step of the offset.
std::optional<std::int64_t> parse_bit_offset(std::string_view text, std::int64_t unit = 1) {
  const auto offset = parse_integer(text);
  if (!offset || *offset < 0 || *offset > (longest_string * 8 - 1) / unit) return std::nullopt;
  return *offset * unit;
}

/// Bits beyond the end are 0.
bool bit_at(const std::string& bytes, std::int64_t offset) {
  const auto place = static_cast<std::size_t>(offset / 8);
  return place < bytes.size() && (bytes[place] & (0x80 >> offset % 8)) != 0;
}

WideInteger field_value(const std::string& bytes, const FieldOperation& field) {
  WideInteger value = field.is_signed && bit_at(bytes, field.offset) ? -1 : 0;
  for (std::int64_t i = 0; i < field.width; ++i)
    value = value * 2 + bit_at(bytes, field.offset + i);
  return value;
}

/// Stores the lowest bits of `value`.
void set_field_value(std::string& bytes, const FieldOperation& field, WideInteger value) {
  for (std::int64_t at = field.offset + field.width - 1; at >= field.offset; --at, value >>= 1) {
    if (bit_at(bytes, at) == ((value & 1) != 0)) continue;
    char& byte = bytes[static_cast<std::size_t>(at / 8)];
    byte = static_cast<char>(byte ^ (0x80 >> at % 8));
  }
}

/// Carries out one operation, and sets `changed` if the field has another value afterwards.
Reply apply_to_field(std::string& bytes, const FieldOperation& field, bool& changed) {
  const WideInteger old = field_value(bytes, field);
  if (field.action == FieldAction::get) return Reply::integer(static_cast<std::int64_t>(old));
  WideInteger value = field.operand;
  if (field.action == FieldAction::add) {
    value += old;
  } else if (!field.is_signed) {
    value = static_cast<std::uint64_t>(field.operand);
  }
  const WideInteger highest = (WideInteger{1} << (field.width - field.is_signed)) - 1;
  const WideInteger saturated =
      std::clamp<WideInteger>(value, field.is_signed ? ~highest : 0, highest);
  if (field.overflow == "fail" && saturated != value) return Reply::nil();
  set_field_value(bytes, field, field.overflow == "sat" ? saturated : value);
  value = field_value(bytes, field);
  changed |= value != old;
  return Reply::integer(static_cast<std::int64_t>(field.action == FieldAction::set ? old : value));
}

/// One reply for each operation, or an error.
Reply apply_to_key(Call& call, const std::vector<FieldOperation>& operations) {
  std::size_t needed = 0;
  for (const FieldOperation& field : operations) {
    if (field.action == FieldAction::get) continue;
    needed = std::max(needed, static_cast<std::size_t>((field.offset + field.width + 7) / 8));
  }
  const auto found = needed > 0 ? modify_or_create<std::string>(call) : read_as<std::string>(call);
  if (found.wrong()) return wrong_type();
  std::string none;
  std::string& bytes = found.value ? *found.value : none;
  bool changed = bytes.size() < needed;
  if (changed) bytes.resize(needed);
  std::vector<Reply> replies;
  for (const FieldOperation& field : operations)
    replies.push_back(apply_to_field(bytes, field, changed));
  if (changed) {
    call.db.changed(call.key(), *found.entry);
    call.db.announce(event_string, "setbit", call.key());
  }
  return Reply::array(std::move(replies));
}

Reply apply_to_one_bit(Call& call, const FieldOperation& bit) {
  Reply reply = apply_to_key(call, {bit});
  return reply.is_error() ? reply : reply.elements.front();
}

/// Reads the type, the offset and any operand from word `at` on.
std::optional<Reply> parse_field(const Call& call, std::size_t at, FieldOperation& field) {
  const std::string_view type = call.word(at);
  field.is_signed = type.starts_with('i');
  field.width =
      field.is_signed || type.starts_with('u') ? parse_integer(type.substr(1)).value_or(0) : 0;
  if (field.width < 1 || field.width > (field.is_signed ? 64 : 63)) {
    return Reply::error(
        "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but "
        "i64 is.");
  }
  const std::string_view place = call.word(at + 1);
  const auto offset = place.starts_with('#') ? parse_bit_offset(place.substr(1), field.width)
                                             : parse_bit_offset(place);
  if (!offset) return bad_offset();
  field.offset = *offset;
  if (field.action == FieldAction::get) return std::nullopt;
  const auto operand = parse_integer(call.word(at + 2));
  if (!operand) return not_an_integer();
  field.operand = *operand;
  return std::nullopt;
}

}  // namespace

Reply getbit_command(Call& call) {
  const auto offset = parse_bit_offset(call.word(2));
  return offset ? apply_to_one_bit(call, {.offset = *offset}) : bad_offset();
}

Reply setbit_command(Call& call) {
  const auto offset = parse_bit_offset(call.word(2));
  if (!offset) return bad_offset();
  const std::string& bit = call.word(3);
  if (bit != "0" && bit != "1") return Reply::error("ERR bit is not an integer or out of range");
  return apply_to_one_bit(call,
                          {.action = FieldAction::set, .offset = *offset, .operand = bit == "1"});
}

Reply bitfield_command(Call& call) {
  std::vector<FieldOperation> operations;
  FieldOperation field;  // OVERFLOW applies to all operations after it
  for (std::size_t at = 2; at < call.size();) {
    const std::string name = lowercase(call.word(at++));
    const std::size_t left = call.size() - at;
    if (name == "overflow" && left >= 1) {
      field.overflow = lowercase(call.word(at++));
      if (field.overflow == "wrap" || field.overflow == "sat" || field.overflow == "fail") continue;
      return Reply::error("ERR Invalid OVERFLOW type specified");
    }
    if (name == "get" && left >= 2) {
      field.action = FieldAction::get;
    } else if ((name == "set" || name == "incrby") && left >= 3) {
      field.action = name == "set" ? FieldAction::set : FieldAction::add;
    } else {
      return syntax_error();
    }
    if (auto refusal = parse_field(call, at, field)) return *std::move(refusal);
    if (field.action != FieldAction::get && equal_ignoring_case(call.word(0), "bitfield_ro")) {
      return Reply::error("ERR BITFIELD_RO only supports the GET subcommand");
    }
    at += field.action == FieldAction::get ? 2 : 3;
    operations.push_back(field);
  }
  return apply_to_key(call, operations);
}

}  // namespace lockstep::redis
