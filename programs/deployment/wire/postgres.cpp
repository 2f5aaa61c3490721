// https://www.postgresql.org/docs/current/protocol-message-formats.html
#include <fmt/format.h>

#include <deque>
#include <map>
#include <utility>

#include "programs/deployment/sql_text.hpp"
#include "programs/deployment/text.hpp"
#include "programs/deployment/wire/byte_reader.hpp"
#include "programs/deployment/wire/decoder.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::uint64_t ssl_request = 80877103;
constexpr std::uint64_t gss_request = 80877104;
constexpr std::uint64_t null_length = 0xffffffff;

struct PostgresMessage {
  char type = 0;
  std::string body;
};

/// Removes the complete messages from the front of `buffer`.
std::vector<PostgresMessage> take_messages(std::string& buffer) {
  std::vector<PostgresMessage> messages;
  std::string_view rest = buffer;
  while (rest.size() >= 5) {
    const std::uint64_t length = ByteReader(rest.substr(1)).big_endian(4);
    if (length < 4 || rest.size() <= length) break;
    messages.push_back({rest.front(), std::string(rest.substr(5, length - 4))});
    rest.remove_prefix(length + 1);
  }
  buffer.erase(0, buffer.size() - rest.size());
  return messages;
}

/// The values of a DataRow or a Bind. Without their types, a short binary one counts as an integer.
std::vector<std::optional<std::string>> take_values(ByteReader& reader) {
  std::vector<std::optional<std::string>> values;
  for (std::uint64_t count = reader.big_endian(2); count > 0; --count) {
    const std::uint64_t length = reader.big_endian(4);
    if (length == null_length) {
      values.emplace_back();
      continue;
    }
    const std::string_view bytes = reader.take(length);
    if (is_readable(bytes)) {
      values.emplace_back(bytes);
    } else if (bytes.size() <= 8) {
      values.emplace_back(std::to_string(ByteReader(bytes).big_endian(8)));
    } else {
      values.emplace_back(fmt::format(
          "\\x{:02x}", fmt::join(std::vector<unsigned char>(bytes.begin(), bytes.end()), "")));
    }
  }
  return values;
}

std::string row_text(std::string_view body) {
  ByteReader reader(body);
  std::vector<std::string> columns;
  for (const auto& value : take_values(reader)) columns.push_back(value.value_or("NULL"));
  return fmt::format("{}", fmt::join(columns, ", "));
}

std::string error_text(std::string_view body) {
  for (ByteReader reader(body); !reader.rest().empty();) {
    const std::string_view field = reader.c_string();
    if (field.starts_with('M')) return std::string(field.substr(1));
  }
  return "error";
}

/// Puts the parameters of a Bind in place of $1 and so on.
std::string with_parameters(std::string_view sql, ByteReader& bind) {
  bind.take(2 * bind.big_endian(2));  // the format codes
  const auto values = take_values(bind);
  std::string filled;
  for (std::size_t dollar = 0; (dollar = sql.find('$')) != std::string_view::npos;) {
    const std::size_t end = std::min(sql.find_first_not_of("0123456789", dollar + 1), sql.size());
    const auto number =
        number_in<std::size_t>(sql.substr(dollar + 1, end - dollar - 1)).value_or(0);
    const bool is_parameter = number >= 1 && number <= values.size();
    filled += sql.substr(0, is_parameter ? dollar : end);
    if (is_parameter) {
      const std::optional<std::string>& value = values[number - 1];
      filled += value ? sql_literal(*value) : "NULL";
    }
    sql.remove_prefix(end);
  }
  return filled.append(sql);
}

class PostgresDecoder final : public Decoder {
 public:
  explicit PostgresDecoder(bool has_started) : has_started_(has_started) {}

  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    if (!append(to_server_, bytes) || !skip_startup()) return requests;
    for (const PostgresMessage& message : take_messages(to_server_)) {
      for (std::string& statement : statements_in(message)) {
        requests.push_back({std::move(statement)});
        awaited_.push_back(Awaited::result);
      }
      if (message.type == 'Q' || message.type == 'S') awaited_.push_back(Awaited::ready);
    }
    return requests;
  }

  std::vector<WireReply> read_replies(std::string_view bytes) override {
    std::vector<WireReply> replies;
    if (!bytes.empty() && std::exchange(asked_for_encryption_, false)) {
      has_given_up_ = bytes.front() != 'N';
      return replies;
    }
    if (!append(to_client_, bytes)) return replies;
    for (const PostgresMessage& message : take_messages(to_client_)) read_reply(message, replies);
    return replies;
  }

 private:
  enum class Awaited : std::uint8_t { result, ready };

  bool append(std::string& buffer, std::string_view bytes) {
    has_given_up_ |= buffer.size() > largest_wire_message;
    if (!has_given_up_) buffer += bytes;
    return !has_given_up_;
  }

  /// The first messages have no type.
  bool skip_startup() {
    while (!has_started_) {
      ByteReader reader(to_server_);
      const std::uint64_t length = reader.big_endian(4);
      if (length < 8 || to_server_.size() < length) return false;
      const std::uint64_t code = reader.big_endian(4);
      asked_for_encryption_ = code == ssl_request || code == gss_request;
      has_started_ = !asked_for_encryption_;
      to_server_.erase(0, length);
    }
    return true;
  }

  std::vector<std::string> statements_in(const PostgresMessage& message) {
    ByteReader reader(message.body);
    const std::string first(reader.c_string());
    if (message.type == 'Q') return SqlText(first).split(";");
    if (message.type == 'P') prepared_[first] = SqlText(reader.c_string()).text();
    if (message.type == 'B') {
      const std::string name(reader.c_string());
      const auto statement = prepared_.try_emplace(name, "EXECUTE " + name).first;
      portals_[first] = with_parameters(statement->second, reader);
    }
    return message.type == 'E' ? std::vector{portals_[first]} : std::vector<std::string>();
  }

  void read_reply(const PostgresMessage& message, std::vector<WireReply>& replies) {
    const auto answer = [&](WireReply reply) {
      first_row_.reset();
      if (awaited_.empty() || awaited_.front() != Awaited::result) return false;
      awaited_.pop_front();
      replies.push_back(std::move(reply));
      return true;
    };
    if (message.type == 'D' && !first_row_) first_row_ = row_text(message.body);
    if (message.type == 'E') answer({error_text(message.body), true});
    if (message.type == 'C' || message.type == 'I' || message.type == 's') {
      const std::string tag(ByteReader(message.body).c_string());
      const bool is_empty = tag.ends_with(" 0");
      answer({first_row_.value_or(tag == "SELECT 0" ? "(no rows)" : tag), false, is_empty});
    }
    if (message.type != 'Z') return;
    while (answer({"skipped after an error", true})) {
    }
    if (!awaited_.empty()) awaited_.pop_front();
  }

  bool has_started_;
  bool asked_for_encryption_ = false;
  bool has_given_up_ = false;
  std::string to_server_;
  std::string to_client_;
  std::map<std::string, std::string> prepared_;
  std::map<std::string, std::string> portals_;
  std::deque<Awaited> awaited_;
  std::optional<std::string> first_row_;
};

std::vector<std::string> describe_replies(const std::vector<PostgresMessage>& messages) {
  constexpr std::size_t most_parts = 8;
  std::vector<std::string> parts;
  for (const auto& [type, body] : messages) {
    if (type == 'D' && parts.size() < most_parts) parts.push_back("(" + row_text(body) + ")");
    if (type == 'E') parts.push_back("(error) " + error_text(body));
    if (type == 'C') parts.emplace_back(ByteReader(body).c_string());
    if (type == 'R') return {"connected"};
  }
  return parts;
}

}  // namespace

std::unique_ptr<Decoder> make_postgres_decoder() {
  return std::make_unique<PostgresDecoder>(false);
}

std::optional<std::string> describe_postgres(std::string_view bytes) {
  if (bytes.size() >= 8 && ByteReader(bytes).big_endian(4) == bytes.size()) return "connect";
  std::string rest(bytes);
  const std::vector<PostgresMessage> messages = take_messages(rest);
  if (messages.empty() || !rest.empty()) return std::nullopt;
  if (messages.back().type == 'X') return "disconnect";
  std::vector<std::string> parts;
  const bool is_request = has_part("QPB", std::string_view(&messages.front().type, 1));
  if (!is_request) parts = describe_replies(messages);
  for (WireRequest& request : PostgresDecoder(true).read_requests(is_request ? bytes : "")) {
    parts.push_back(std::move(request.front()));
  }
  if (!parts.empty()) return fmt::format("{}", fmt::join(parts, "; "));
  if (messages.front().type != 'P') return "(protocol)";
  ByteReader parse(messages.front().body);
  parse.c_string();
  return "PREPARE " + SqlText(parse.c_string()).text();
}

}  // namespace lockstep::deployment
