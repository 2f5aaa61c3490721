#include "programs/net/resolver.hpp"

#include <algorithm>
#include <optional>

#include "programs/net/address.hpp"

namespace lockstep::programs {
namespace {

// RFC 1035, 4.1.1 and 3.2.2; RFC 3596 for IPv6.
constexpr std::size_t header_size = 12;
constexpr std::uint32_t type_a = 1;
constexpr std::uint32_t type_aaaa = 28;
constexpr char no_such_name = 3;

std::uint32_t two_bytes(const std::string& text, std::size_t at) {
  return static_cast<std::uint32_t>(static_cast<unsigned char>(text[at]) << 8 |
                                    static_cast<unsigned char>(text[at + 1]));
}

struct Question {
  std::string name;
  std::uint32_t type = 0;
  std::size_t end = 0;  // the offset in the query at which the question ends
};

std::optional<Question> question_of(const std::string& query) {
  Question question;
  std::size_t at = header_size;
  while (at < query.size() && query[at] != 0) {
    const auto size = static_cast<unsigned char>(query[at]);
    if (size > 63 || at + 1 + size >= query.size()) return std::nullopt;
    if (!question.name.empty()) question.name += '.';
    question.name += query.substr(at + 1, size);
    at += 1u + size;
  }
  if (at + 5 > query.size()) return std::nullopt;
  question.type = two_bytes(query, at + 1);
  question.end = at + 5;
  for (char& letter : question.name) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return question;
}

/// Returns nullopt if no node has that name.
std::optional<std::uint32_t> find_ip(const std::string& name, const std::vector<Host>& hosts) {
  if (name == "localhost") return loopback_ip;
  for (const Host& host : hosts) {
    if (host.name == name) return ip_of(host.node);
  }
  return std::nullopt;
}

}  // namespace

std::string hosts_file(const std::vector<Host>& hosts) {
  std::string text = "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n";
  for (const Host& host : hosts) text += format_ip(ip_of(host.node)) + " " + host.name + "\n";
  return text;
}

std::string answer_dns(const std::string& query, const std::vector<Host>& hosts) {
  if (query.size() < header_size || two_bytes(query, 4) != 1) return "";
  const std::optional<Question> question = question_of(query);
  if (!question) return "";
  const std::optional<std::uint32_t> ip = find_ip(question->name, hosts);
  std::string data;
  if (ip && question->type == type_a) {
    for (int shift = 24; shift >= 0; shift -= 8) data += static_cast<char>(*ip >> shift & 255);
  }
  if (ip == loopback_ip && question->type == type_aaaa) data = std::string(15, '\0') + '\1';
  std::string reply = query.substr(0, question->end);
  reply[2] = static_cast<char>(reply[2] | '\x84');  // flags: authoritative response
  reply[3] = static_cast<char>('\x80' | (ip ? 0 : no_such_name));
  reply.replace(6, 6, std::string(6, '\0'));  // Zero the three record counts.
  if (data.empty()) return reply;
  reply[7] = 1;
  reply += {'\xc0', static_cast<char>(header_size)};  // a pointer to the question's name
  reply += query.substr(question->end - 4, 4);        // the question's type and class
  reply += std::string("\0\0\0\x3c\0", 5);            // a TTL of 60 s, and the length's high byte
  reply += static_cast<char>(data.size());
  return reply + data;
}

}  // namespace lockstep::programs
