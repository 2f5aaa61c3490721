#include "formats/protocols/bson_tree.hpp"

#include <bson/bson.h>
#include <fmt/format.h>

#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr int deepest_document = 200;  // the server's limit

const BsonNode& missing_member() {
  static const BsonNode node;
  return node;
}

Datum hex_value(const std::uint8_t* bytes, std::size_t size) {
  return string_value(to_hex({reinterpret_cast<const char*>(bytes), size}));
}

Datum scalar_at(bson_iter_t& member) {
  const bson_value_t* const found = bson_iter_value(&member);
  if (found == nullptr) return {};
  const auto& value = found->value;
  switch (found->value_type) {
    case BSON_TYPE_UTF8: return string_value({value.v_utf8.str, value.v_utf8.len});
    case BSON_TYPE_REGEX: return string_value(value.v_regex.regex);
    case BSON_TYPE_BOOL: return boolean_value(value.v_bool);
    case BSON_TYPE_INT32: return number_value(std::to_string(value.v_int32));
    case BSON_TYPE_INT64: return number_value(std::to_string(value.v_int64));
    case BSON_TYPE_DATE_TIME: return number_value(std::to_string(value.v_datetime));
    case BSON_TYPE_DOUBLE: return number_value(fmt::format("{}", value.v_double));
    case BSON_TYPE_OID: return hex_value(value.v_oid.bytes, sizeof value.v_oid.bytes);
    case BSON_TYPE_BINARY: return hex_value(value.v_binary.data, value.v_binary.data_len);
    case BSON_TYPE_TIMESTAMP:
      return string_value(
          fmt::format("{}:{}", value.v_timestamp.timestamp, value.v_timestamp.increment));
    case BSON_TYPE_DECIMAL128: {
      char digits[BSON_DECIMAL128_STRING];
      bson_decimal128_to_string(&value.v_decimal128, digits);
      return number_value(digits);
    }
    default: return {};
  }
}

bool read_members(bson_iter_t& member, BsonNode& parent, int depth) {
  using Kind = BsonNode::Kind;
  while (bson_iter_next(&member)) {
    const bson_type_t type = bson_iter_type(&member);
    BsonNode& node = parent.children.emplace_back();
    node.key = bson_iter_key(&member);
    if (type != BSON_TYPE_DOCUMENT && type != BSON_TYPE_ARRAY) {
      node.kind = type == BSON_TYPE_REGEX ? Kind::pattern : Kind::scalar;
      node.scalar = scalar_at(member);
      continue;
    }
    node.kind = type == BSON_TYPE_ARRAY ? Kind::array : Kind::document;
    bson_iter_t inner;
    // libbson aborts if it iterates over a document without even a length.
    if (depth == deepest_document || !bson_iter_recurse(&member, &inner) || inner.len < 5 ||
        !read_members(inner, node, depth + 1))
      return false;
  }
  return member.err_off == 0;
}

std::string joined_members(const BsonNode& node, std::string (*show)(const BsonNode&)) {
  const bool is_array = node.kind == BsonNode::Kind::array;
  std::vector<std::string> parts;
  for (const BsonNode& child : node.children)
    parts.push_back(is_array ? show(child) : child.key + ": " + show(child));
  if (show == bson_shape) parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
  return fmt::format("{}{}{}", is_array ? '[' : '{', fmt::join(parts, ", "), is_array ? ']' : '}');
}

}  // namespace

const BsonNode& BsonNode::operator[](std::string_view name) const {
  const auto found = std::ranges::find(children, name, &BsonNode::key);
  return found == children.end() ? missing_member() : *found;
}

const BsonNode& BsonNode::front() const {
  return children.empty() ? missing_member() : children.front();
}

std::uint64_t BsonNode::count() const {
  return parse_number<std::uint64_t>(scalar.bytes).value_or(0);
}

Datum BsonNode::value() const {
  return is_nested() ? string_value(bson_text(*this)) : scalar;
}

std::optional<BsonNode> parse_bson(std::string_view bytes) {
  bson_t document;
  bson_iter_t member;
  BsonNode root{BsonNode::Kind::document};
  const auto* const data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (bytes.empty() || !bson_init_static(&document, data, bytes.size()) ||
      !bson_iter_init(&member, &document) || !read_members(member, root, 0))
    return std::nullopt;
  return root;
}

std::string bson_text(const BsonNode& node) {
  if (node.is_nested()) return joined_members(node, bson_text);
  if (node.kind == BsonNode::Kind::pattern) return '/' + node.scalar.bytes + '/';
  if (node.scalar.type == Datum::Type::string) return '"' + node.scalar.bytes + '"';
  if (node.scalar.type == Datum::Type::number) return node.scalar.bytes;
  return to_lower(sql_literal(node.scalar));
}

std::string bson_shape(const BsonNode& node) {
  const bool has_structure = node.kind == BsonNode::Kind::document ||
                             std::ranges::any_of(node.children, &BsonNode::is_nested);
  return has_structure ? joined_members(node, bson_shape) : "?";
}

}  // namespace lockstep::protocols
