#pragma once
// Builds the bytes of each protocol, for tests.

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::wire {

inline std::string big_endian(std::uint64_t number, int size) {
  std::string bytes;
  while (size-- > 0) bytes += static_cast<char>(number >> (8 * size));
  return bytes;
}

inline std::string resp(const std::vector<std::string>& words) {
  std::string bytes = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& word : words) {
    bytes += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  }
  return bytes;
}

namespace pg {

constexpr int boolean = 16;
constexpr int bigint = 20;
constexpr int text = 25;

inline std::string message(char type, const std::string& body = "") {
  return type + big_endian(body.size() + 4, 4) + body;
}

inline std::string startup(const std::string& database = "app") {
  const std::string body = big_endian(3 << 16, 4) + "database" + '\0' + database + '\0' + '\0';
  return big_endian(body.size() + 4, 4) + body;
}

inline std::string values(const std::vector<std::string>& all) {
  std::string bytes = big_endian(all.size(), 2);
  for (const std::string& one : all) bytes += big_endian(one.size(), 4) + one;
  return bytes;
}

inline std::string query(const std::string& sql) {
  return message('Q', sql + '\0');
}

inline std::string parse(const std::string& name, const std::string& sql) {
  return message('P', name + '\0' + sql + '\0' + big_endian(0, 2));
}

/// Binds and executes the unnamed portal.
inline std::string execute(const std::string& name, const std::vector<std::string>& parameters,
                           bool is_binary = false, bool describes = true) {
  const std::string formats = big_endian(1, 2) + big_endian(is_binary ? 1 : 0, 2);
  return message('B', '\0' + name + '\0' + formats + values(parameters) + formats) +
         (describes ? message('D', std::string("P") + '\0') : "") +
         message('E', std::string(5, '\0'));
}

inline std::string columns(const std::vector<std::pair<std::string, int>>& all) {
  std::string body = big_endian(all.size(), 2);
  for (const auto& [name, type] : all) {
    body += name + std::string(7, '\0') + big_endian(static_cast<std::uint64_t>(type), 4) +
            std::string(8, '\0');
  }
  return message('T', body);
}

inline std::string row(const std::vector<std::string>& all) {
  return message('D', values(all));
}

inline std::string done(const std::string& tag) {
  return message('C', tag + '\0');
}

/// The result of a query with one value.
inline std::string value(const std::string& bytes, int type, const std::string& name = "c") {
  return columns({{name, type}}) + row({bytes}) + done("SELECT 1");
}

inline std::string error(const std::string& code) {
  return message('E', 'C' + code + '\0' + "Mfailed" + '\0' + '\0');
}

inline std::string ready(char status = 'I') {
  return message('Z', std::string(1, status));
}

}  // namespace pg
}  // namespace lockstep::wire
