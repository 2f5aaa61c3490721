#pragma once
// A BSON document (https://bsonspec.org/spec.html) as a tree. libbson reads the bytes.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// Looking up a missing member gives an empty node.
struct BsonNode {
  enum class Kind : std::uint8_t { missing, scalar, pattern, document, array };

  Kind kind = Kind::missing;
  std::string key{};
  Datum scalar{};  // An ObjectId or binary data is in hex, and a date is in milliseconds.
  std::vector<BsonNode> children{};

  explicit operator bool() const { return kind != Kind::missing; }
  bool is_nested() const { return kind == Kind::document || kind == Kind::array; }
  const BsonNode& operator[](std::string_view name) const;
  const BsonNode& front() const;
  /// Zero if it is no natural number.
  std::uint64_t count() const;
  /// A document or an array becomes its text.
  Datum value() const;
};

/// Returns nothing if the document is malformed or too deep.
std::optional<BsonNode> parse_bson(std::string_view bytes);

/// `{_id: 1, tags: ["a", "b"]}`.
std::string bson_text(const BsonNode& node);
/// `{_id: ?, tags: ?}`. The length of an array does not count.
std::string bson_shape(const BsonNode& node);

}  // namespace lockstep::protocols
