#pragma once
// The bodies of ZooKeeper's requests and replies. Its repository defines them in zookeeper.jute,
// and their numbers in ZooDefs.java.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"
#include "formats/protocols/byte_reader.hpp"

namespace lockstep::protocols {

/// Reads the records of jute, ZooKeeper's serialization format.
class JuteReader {
 public:
  explicit JuteReader(std::string_view bytes) : reader_(bytes) {}

  /// False once a field has reached past the end.
  bool is_valid() const { return is_valid_; }
  std::string_view take(std::size_t size) {
    is_valid_ &= size <= reader_.rest().size();
    return reader_.take(size);
  }
  bool boolean() { return ByteReader(take(1)).big_endian(1) != 0; }
  int int32() { return static_cast<int>(ByteReader(take(4)).signed_big_endian(4)); }
  std::int64_t int64() { return ByteReader(take(8)).signed_big_endian(8); }
  /// A null buffer has the length -1.
  std::string_view buffer() { return take(static_cast<std::size_t>(std::max(int32(), 0))); }

 private:
  ByteReader reader_;
  bool is_valid_ = true;
};

/// One operation on a node. A `multi` has several, each with one of its event's accesses.
struct ZnodeOperation {
  enum class Kind : std::uint8_t { create, remove, exists, get, set, list, check };

  Kind kind{};
  bool is_ephemeral = false;
  bool is_sequential = false;
  bool watches = false;
};

struct ZookeeperCall {
  int opcode = 0;
  std::int64_t session = 0;
  std::vector<ZnodeOperation> operations{};

  Event read_request(JuteReader& body);
  /// `error` is from the reply's header. Returns the name of the call's error, or nothing.
  std::string read_reply(int error, JuteReader& body, Event& event) const;
};

/// A path without its UUIDs and the zeros of its sequence number, such as "/job/n-…7".
std::string znode_text(std::string_view path);

}  // namespace lockstep::protocols
