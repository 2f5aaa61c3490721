#pragma once
// Builds the bytes of ZooKeeper and etcd, for tests. It does not use the decoder's own schema.

#include <cstdint>
#include <string>
#include <vector>

#include "tests/formats/protocols/messages.hpp"

namespace lockstep::wire {
namespace jute {

inline std::string int32(int number) {
  return big_endian(static_cast<std::uint32_t>(number), 4);
}
inline std::string sized(const std::string& bytes) {
  return big_endian(bytes.size(), 4) + bytes;
}
inline std::string connect(std::uint64_t session = 0) {
  return sized(std::string(12, '\0') + int32(4000) + big_endian(session, 8) +
               sized("sixteen byte key") + '\0');
}
inline std::string session(std::uint64_t id, int timeout = 4000) {
  return sized(int32(0) + int32(timeout) + big_endian(id, 8) + sized("sixteen byte key"));
}
inline std::string request(int opcode, const std::string& body = "", int xid = 1) {
  return sized(int32(xid) + int32(opcode) + body);
}
inline std::string reply(const std::string& body = "", int error = 0, int xid = 1) {
  return sized(int32(xid) + big_endian(9, 8) + int32(error) + body);
}
inline std::string node(const std::string& path, int mode) {
  return sized(path) + int32(-1) + int32(1) + int32(31) + sized("world") + sized("anyone") +
         int32(mode);
}
inline std::string children(const std::vector<std::string>& names) {
  std::string bytes = big_endian(names.size(), 4);
  for (const std::string& name : names) bytes += sized(name);
  return bytes;
}
inline std::string deleted(const std::string& path) {
  return reply(int32(2) + int32(3) + sized(path), 0, -1);
}
inline std::string part(int opcode, bool is_last = false) {
  return int32(opcode) + static_cast<char>(is_last) + int32(-1);
}

}  // namespace jute

namespace grpc {

inline std::string varint(std::size_t number) {
  return number < 128 ? big_endian(number, 1) : big_endian(number | 128, 1) + varint(number >> 7);
}
inline std::string number(std::size_t tag, std::size_t value) {
  return varint(tag << 3) + varint(value);
}
inline std::string field(std::size_t tag, const std::string& bytes) {
  return varint(tag << 3 | 2) + varint(bytes.size()) + bytes;
}
inline std::string frame(char type, char flags, unsigned stream, const std::string& payload) {
  return big_endian(payload.size(), 3) + type + flags + big_endian(stream, 4) + payload;
}
inline std::string settings() {
  return frame(4, 0, 0, "");
}
inline std::string preface() {
  return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + settings();
}
/// The receiver adds it to its table, in which the newest header is "\xbe".
inline std::string header(const std::string& name, const std::string& value) {
  return "@" + varint(name.size()) + name + varint(value.size()) + value;
}
inline std::string message(unsigned stream, const std::string& bytes) {
  return frame(0, 0, stream, big_endian(bytes.size(), 5) + bytes);
}
inline std::string call(unsigned stream, const std::string& path, const std::string& bytes) {
  return frame(1, 4, stream, header(":path", path)) + message(stream, bytes);
}
inline std::string put_if_absent(const std::string& key, std::size_t lease) {
  return field(1, number(2, 1) + field(3, key)) +
         field(2, field(2, field(1, key) + number(3, lease)));
}
inline std::string was_put(std::size_t revision) {
  return field(1, number(3, revision)) + number(2, 1) + field(3, field(2, ""));
}

}  // namespace grpc
}  // namespace lockstep::wire
