#include "formats/protocols/failed_calls.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "formats/protocols/byte_reader.hpp"

namespace lockstep::protocols {
namespace {

using namespace std::string_literals;

constexpr char mysql_query = 0x03;
constexpr char mysql_execute = 0x17;
constexpr char mysql_error = static_cast<char>(0xff);

struct WireMessage {
  std::size_t at = 0;
  std::size_t size = 0;
  char type = 0;
};

/// The messages of these types. There are none if the bytes end in the middle of a message.
std::vector<WireMessage> messages_of(Protocol protocol, std::string_view bytes,
                                     std::string_view types) {
  std::vector<WireMessage> found;
  for (std::size_t at = 0; at < bytes.size();) {
    if (bytes.size() - at < 5) return {};
    const bool is_mysql = protocol == Protocol::mysql;
    const std::size_t size = is_mysql ? ByteReader(bytes.substr(at)).little_endian(3) + 4
                                      : ByteReader(bytes.substr(at + 1)).big_endian(4) + 1;
    if (size > bytes.size() - at) return {};
    const char type = bytes[is_mysql ? at + 4 : at];
    if (types.find(type) != std::string_view::npos) found.push_back({at, size, type});
    at += size;
  }
  return found;
}

/// The bodies that are made here have fewer than 250 bytes.
std::string postgres_message(char type, const std::string& body) {
  return type + "\0\0\0"s + static_cast<char>(body.size() + 4) + body;
}

std::string mysql_packet(char sequence, const std::string& body) {
  return static_cast<char>(body.size()) + "\0\0"s + sequence + body;
}

}  // namespace

bool spoil_statement(Protocol protocol, std::size_t skipped, std::string& request) {
  const bool is_mysql = protocol == Protocol::mysql;
  const std::vector<WireMessage> statements =
      messages_of(protocol, request, is_mysql ? std::string{mysql_query, mysql_execute} : "QE");
  if (statements.empty()) return false;
  const WireMessage& chosen = statements[std::min(skipped, statements.size() - 1)];
  // Each is a syntax error, or names a portal that does not exist.
  const std::string spoiled = is_mysql             ? mysql_packet(0, mysql_query + "lockstep"s)
                              : chosen.type == 'Q' ? postgres_message('Q', "lockstep\0"s)
                                                   : postgres_message('E', "lockstep\0\0\0\0\0"s);
  request.replace(chosen.at, chosen.size, spoiled);
  return true;
}

// The codes are from appendix A of PostgreSQL's manual. MySQL's ER_LOCK_WAIT_TIMEOUT (1205) and
// ER_QUERY_INTERRUPTED (1317) roll back only the statement, as a syntax error does.
bool replace_sql_error(Protocol protocol, CallFailure failure, std::string& reply) {
  const bool is_mysql = protocol == Protocol::mysql;
  const bool is_timeout = failure == CallFailure::sql_timeout;
  const std::vector<WireMessage> errors =
      messages_of(protocol, reply, is_mysql ? std::string{mysql_error} : "E");
  if (errors.empty()) return false;
  const WireMessage& error = errors.front();
  std::string replacement;
  if (is_mysql) {
    const std::string body =
        is_timeout ? "\x25\x05#70100Query execution was interrupted"
                   : "\xb5\x04#HY000Lock wait timeout exceeded; try restarting transaction";
    replacement = mysql_packet(reply[error.at + 3], mysql_error + body);
  } else {
    const std::string fields = is_timeout ? "C57014\0Mcanceling statement due to statement timeout"s
                                          : "C40P01\0Mdeadlock detected"s;
    replacement = postgres_message('E', "SERROR\0VERROR\0"s + fields + "\0\0"s);
  }
  reply.replace(error.at, error.size, replacement);
  return true;
}

std::string gateway_timeout_response() {
  return "HTTP/1.1 504 Gateway Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
}

}  // namespace lockstep::protocols
