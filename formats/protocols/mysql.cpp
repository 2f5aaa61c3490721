// https://mariadb.com/docs/server/reference/clientserver-protocol
// https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html
#include <deque>
#include <map>
#include <utility>

#include "core/cut.hpp"
#include "formats/protocols/mysql_reply.hpp"
#include "formats/protocols/sql_session.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

enum class MysqlCommand : std::uint8_t {
  sleep = 0x00,
  quit = 0x01,
  init_db = 0x02,
  query = 0x03,
  ping = 0x0e,
  prepare = 0x16,
  execute = 0x17,
  send_long_data = 0x18,
  close = 0x19,
  reset_statement = 0x1a,
  set_option = 0x1b,
  fetch = 0x1c,
  reset_connection = 0x1f,
  bulk_execute = 0xfa
};

constexpr std::uint64_t continued_packet = 0xffffff;
/// An SSLRequest is the beginning of a login. The whole login follows inside TLS.
constexpr std::size_t ssl_request_size = 32;
/// The header of a TLS record that nobody has decrypted reads as a greater length.
constexpr std::uint64_t longest_login = 0xffff;
/// MariaDB's ID for the statement that was prepared last, whose reply may not have come yet.
constexpr std::uint64_t last_prepared = 0xffffffff;
constexpr std::string_view deadlock_error = "1213";

class MysqlDecoder final : public Decoder {
 public:
  explicit MysqlDecoder(EventSink& sink) : sink_(sink), session_(sink, Protocol::mysql) {}

  bool read_requests(std::string_view& buffer) override {
    return read_packets(buffer, &MysqlDecoder::read_request);
  }
  bool read_replies(std::string_view& buffer) override {
    return read_packets(buffer, &MysqlDecoder::read_reply);
  }

 private:
  enum class Phase : std::uint8_t { greeting, login, authentication, commands };

  struct Prepared {
    SharedStatement statement{};
    std::vector<MysqlType> parameter_types{};  // A client may send them only once.
    std::map<std::size_t, std::string> long_data{};
    MysqlColumns columns{};
    std::optional<SqlSession::Request> cursor{};  // the execution whose rows a fetch returns
  };
  struct Awaited {
    MysqlCommand command{};
    std::shared_ptr<Prepared> prepared = std::make_shared<Prepared>();
    std::deque<SqlSession::Request> requests{};
  };
  /// The reply that opens a cursor has no rows, so it does not say whether a lock was granted.
  struct OpenedCursor {
    std::shared_ptr<Prepared> prepared{};
    std::unique_ptr<MysqlReply> reply{};
  };

  bool read_packets(std::string_view& buffer, bool (MysqlDecoder::*read)(bool, std::string_view)) {
    while (buffer.size() >= 4) {
      const std::uint64_t length = ByteReader(buffer).little_endian(3);
      if (length == continued_packet) return false;
      if (phase_ == Phase::login && length > longest_login) return false;
      if (buffer.size() - 4 < length) break;
      if (!(this->*read)(buffer[3] == 0, buffer.substr(4, length))) return false;
      buffer.remove_prefix(length + 4);
    }
    return true;
  }

  void read_greeting(ByteReader reader) {
    reader.take(1);
    reader.c_string();  // the version
    reader.take(13);
    capabilities_.bits = reader.little_endian(2);
    reader.take(3);
    capabilities_.bits |= reader.little_endian(2) << 16;
    reader.take(7);
    if (!capabilities_.is_mysql()) capabilities_.bits |= reader.little_endian(4) << 32;
  }

  bool read_login(ByteReader reader) {
    const std::uint64_t bits = reader.little_endian(4);
    reader.take(24);
    capabilities_.bits &= bits | reader.little_endian(4) << 32;
    reader.c_string();  // the user
    take_mysql_string(reader);
    if (capabilities_.connects_with_database()) {
      session_.set_database(std::string(reader.c_string()));
    }
    sink_.mention("connect");
    phase_ = Phase::authentication;
    return !capabilities_.is_opaque();
  }

  bool read_request(bool is_first_packet, std::string_view packet) {
    ByteReader reader(packet);
    if (phase_ == Phase::login) return packet.size() == ssl_request_size || read_login(reader);
    if (!is_first_packet) return true;
    Awaited awaited{static_cast<MysqlCommand>(reader.little_endian(1))};
    switch (awaited.command) {
      case MysqlCommand::quit: sink_.mention("disconnect"); return true;
      case MysqlCommand::close: prepared_.erase(reader.little_endian(4)); return true;
      case MysqlCommand::send_long_data: {
        const std::shared_ptr<Prepared> statement = prepared(reader.little_endian(4));
        std::string& data = statement->long_data[reader.little_endian(2)];
        data += reader.rest();
        return true;
      }
      case MysqlCommand::query:
        // The client sends the number of attributes, and the number of their sets.
        if (capabilities_.has_query_attributes() && reader.big_endian(2) != 1) return false;
        request_text(awaited, reader.rest());
        break;
      case MysqlCommand::init_db:
        request_text(awaited, "USE `" + std::string(reader.rest()) + "`");
        break;
      case MysqlCommand::reset_connection: request_text(awaited, "RESET CONNECTION"); break;
      case MysqlCommand::prepare:
        awaited.prepared->statement =
            std::make_shared<const SqlStatement>(std::string(reader.rest()), Protocol::mysql);
        prepared_[last_prepared] = awaited.prepared;
        sink_.mention(
            cut("PREPARE " + sql_text(awaited.prepared->statement->tokens()), longest_text));
        break;
      case MysqlCommand::execute:
      case MysqlCommand::bulk_execute: request_execution(awaited, reader); break;
      case MysqlCommand::fetch: awaited.prepared = prepared(reader.little_endian(4)); break;
      case MysqlCommand::ping:
      case MysqlCommand::reset_statement:
      case MysqlCommand::set_option: break;
      default: return false;
    }
    awaited_.push_back(std::move(awaited));
    return true;
  }

  std::shared_ptr<Prepared> prepared(std::uint64_t id) const {
    const auto found = prepared_.find(id);
    if (found != prepared_.end()) return found->second;
    return std::make_shared<Prepared>(
        Prepared{std::make_shared<const SqlStatement>("EXECUTE", Protocol::mysql)});
  }

  void request_text(Awaited& awaited, std::string_view sql) {
    for (SharedStatement& statement : parse_statements(sql, Protocol::mysql)) {
      awaited.requests.push_back(session_.request(std::move(statement)));
    }
  }

  /// Of a bulk execution, which has one result for all rows, the event has the first row.
  void request_execution(Awaited& awaited, ByteReader& reader) {
    awaited.prepared = prepared(reader.little_endian(4));
    Prepared& statement = *awaited.prepared;
    const bool is_bulk = awaited.command == MysqlCommand::bulk_execute;
    const bool has_names = !is_bulk && capabilities_.has_query_attributes();
    const std::uint64_t flags = reader.little_endian(is_bulk ? 2 : 5);
    std::size_t count = statement.statement->parameter_count();
    if (has_names && count > 0) count = std::min(take_mysql_length(reader), reader.rest().size());
    const std::string_view nulls = reader.take(is_bulk ? 0 : (count + 7) / 8);
    statement.parameter_types.resize(count);
    if (is_bulk ? (flags & 128) != 0 : reader.little_endian(1) == 1) {
      for (MysqlType& type : statement.parameter_types) {
        const std::uint64_t bits = reader.little_endian(2);
        type = {bits & 0xff, (bits & 0x8000) != 0};
        if (has_names) take_mysql_string(reader);
      }
    }
    std::vector<Datum> parameters(count);
    for (std::size_t i = 0; i < count; ++i) {
      if (const auto data = statement.long_data.extract(i)) {
        parameters[i] = string_value(data.mapped());
      } else if (is_bulk ? reader.little_endian(1) == 0 : !has_bit(nulls, i)) {
        parameters[i] = take_mysql_binary(reader, statement.parameter_types[i]);
      }
    }
    awaited.requests.push_back(session_.request(statement.statement, std::move(parameters)));
  }

  bool read_reply(bool, std::string_view packet) {
    if (phase_ == Phase::greeting) {
      read_greeting(ByteReader(packet));
      phase_ = Phase::login;
    } else if (phase_ != Phase::commands) {
      if (!packet.starts_with('\0')) return true;
      sink_.mention("connected");
      phase_ = Phase::commands;
    } else if (!awaited_.empty()) {
      Awaited& awaited = awaited_.front();
      const bool is_definition = awaited.command == MysqlCommand::prepare &&
                                 (definitions_ > 0 || packet.starts_with('\0'));
      if (is_definition ? read_definition(awaited, packet) : read_result(awaited, packet)) {
        awaited_.pop_front();
      }
    }
    return true;
  }

  /// Reads a packet of the reply to a prepare. Returns true after the last one.
  bool read_definition(const Awaited& awaited, std::string_view packet) {
    const std::uint64_t eof = capabilities_.omits_eof() ? 0 : 1;
    if (definitions_ == 0) {
      ByteReader reader(packet.substr(1));
      prepared_[reader.little_endian(4)] = awaited.prepared;
      const std::uint64_t columns = reader.little_endian(2);
      const std::uint64_t parameters = reader.little_endian(2);
      column_definitions_ = columns == 0 ? 0 : columns + eof;
      definitions_ = column_definitions_ + (parameters == 0 ? 0 : parameters + eof);
    } else if (definitions_-- <= column_definitions_ && definitions_ >= eof) {
      awaited.prepared->columns.add(packet);
    }
    return definitions_ == 0;
  }

  /// Returns true after the last packet of the command's last result.
  bool read_result(Awaited& awaited, std::string_view packet) {
    if (!reply_) {
      reply_ = std::make_unique<MysqlReply>(capabilities_, awaited.prepared->columns,
                                            awaited.command != MysqlCommand::query,
                                            awaited.command == MysqlCommand::fetch);
    }
    if (!reply_->read(packet)) return false;
    std::unique_ptr<MysqlReply> reply = std::move(reply_);
    const bool is_fetch = awaited.command == MysqlCommand::fetch;
    // The next reply completes an execution that opened a cursor. It usually has the first rows.
    if (const OpenedCursor opened = std::exchange(opened_, {}); opened.reply) {
      const bool is_first_fetch = is_fetch && opened.prepared == awaited.prepared;
      if (auto& cursor = opened.prepared->cursor)
        answer(*cursor, is_first_fetch ? *reply : *opened.reply, false);
      if (is_first_fetch) return true;
    }
    if (auto& cursor = awaited.prepared->cursor; is_fetch && cursor) {
      session_.fetched(*cursor, std::move(reply->result));
      return true;
    }
    if (awaited.command == MysqlCommand::execute) awaited.prepared->cursor.reset();
    if (awaited.command == MysqlCommand::execute && reply->has_cursor() &&
        !reply->has_more_results() && !reply->result.columns.empty() &&
        reply->result.rows.empty() && !awaited.requests.empty()) {
      awaited.prepared->cursor = awaited.requests.front();
      opened_ = {awaited.prepared, std::move(reply)};
      return true;
    }
    if (awaited.command == MysqlCommand::prepare) {
      awaited.requests.push_back(session_.request(awaited.prepared->statement));
    }
    // A stored procedure sends its result sets first, and then its own result.
    const bool is_inner = reply->has_more_results() && !reply->result.columns.empty() &&
                          !awaited.requests.empty() && awaited.requests[0].event->name == "CALL";
    if (!awaited.requests.empty() && !is_inner) {
      answer(awaited.requests.front(), *reply, awaited.command == MysqlCommand::reset_connection);
      awaited.requests.pop_front();
    }
    if (reply->has_more_results()) return false;
    for (const SqlSession::Request& request : awaited.requests) {
      session_.reply(request, {EventResult::Status::skipped, "", "skipped after an error"});
    }
    return true;
  }

  /// An error has no status flags. It undoes only its own statement, unless it is a deadlock.
  void answer(const SqlSession::Request& request, MysqlReply& reply, bool resets) {
    Event& event = *request.event;
    if (event.name == "UPDATE") reply.count_rows_of_update();
    const bool rolls_back = resets || reply.result.code == deadlock_error;
    if (rolls_back || reply.result.is_ok()) is_in_transaction_ = reply.is_in_transaction();
    session_.reply(request, std::move(reply.result));
    if (resets) {
      event.locks.push_back({LockOperation::Kind::release_all, LockOperation::Scope::session});
    }
    if (rolls_back) session_.roll_back(resets);
    if (!is_in_transaction_) session_.no_transaction();
  }

  EventSink& sink_;
  SqlSession session_;
  Phase phase_ = Phase::greeting;
  MysqlCapabilities capabilities_;
  bool is_in_transaction_ = false;
  std::map<std::uint64_t, std::shared_ptr<Prepared>> prepared_;
  std::deque<Awaited> awaited_;
  std::unique_ptr<MysqlReply> reply_;
  OpenedCursor opened_;
  std::uint64_t definitions_ = 0;  // the packets that are left of the reply to a prepare
  std::uint64_t column_definitions_ = 0;
};

}  // namespace

Match is_mysql_greeting(std::string_view bytes) {
  if (bytes.size() < 6) return Match::too_early;
  const bool has_version = bytes[5] >= '0' && bytes[5] <= '9';
  return bytes.substr(2, 3) == std::string_view("\0\0\x0a", 3) && has_version ? Match::yes
                                                                              : Match::no;
}

std::unique_ptr<Decoder> make_mysql_decoder(EventSink& sink) {
  return std::make_unique<MysqlDecoder>(sink);
}

}  // namespace lockstep::protocols
