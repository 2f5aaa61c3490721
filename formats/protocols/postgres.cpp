// https://www.postgresql.org/docs/current/protocol-flow.html
// https://www.postgresql.org/docs/current/protocol-message-formats.html
#include <deque>
#include <map>
#include <utility>

#include "core/cut.hpp"
#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/postgres_values.hpp"
#include "formats/protocols/sql_session.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::uint64_t cancel_request = 80877102;
constexpr std::uint64_t ssl_request = 80877103;
constexpr std::uint64_t gss_request = 80877104;
constexpr std::uint64_t longest_startup = 10'004;  // MAX_STARTUP_PACKET_LENGTH, and the length

using Numbers = std::vector<std::uint64_t>;

Numbers take_numbers(ByteReader& reader, std::size_t size) {
  Numbers numbers(std::min<std::size_t>(reader.big_endian(2), reader.rest().size()));
  for (std::uint64_t& number : numbers) number = reader.big_endian(size);
  return numbers;
}

/// The values of a Bind or a DataRow. A single format applies to all of them.
std::vector<Datum> take_values(ByteReader& reader, const Numbers& types, const Numbers& formats) {
  std::vector<Datum> values(std::min<std::size_t>(reader.big_endian(2), reader.rest().size()));
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::int64_t size = reader.signed_big_endian(4);
    if (size < 0) continue;
    const bool is_binary = !formats.empty() && formats[std::min(i, formats.size() - 1)] == 1;
    values[i] = postgres_value(reader.take(static_cast<std::size_t>(size)),
                               i < types.size() ? types[i] : 0, is_binary);
  }
  return values;
}

EventResult error_response(ByteReader reader) {
  EventResult error{EventResult::Status::error};
  while (!reader.rest().empty()) {
    const std::string_view field = reader.c_string();
    if (field.starts_with('C')) error.code = field.substr(1);
    if (field.starts_with('M')) error.text = cut(field.substr(1), longest_text);
  }
  return error;
}

class PostgresDecoder final : public Decoder {
 public:
  explicit PostgresDecoder(EventSink& sink) : sink_(sink), session_(sink, Protocol::postgres) {}

  bool read_requests(std::string_view& buffer) override {
    while (!has_started_) {
      ByteReader reader(buffer);
      const std::uint64_t length = reader.big_endian(4);
      if (length > longest_startup) return false;  // It is a TLS record that nobody has decrypted.
      if (buffer.size() < std::max<std::uint64_t>(length, 8)) return true;
      if (length < 8) return false;
      read_startup(ByteReader(reader.take(length - 4)));
      buffer = reader.rest();
    }
    return read_messages(buffer, &PostgresDecoder::read_request);
  }

  bool read_replies(std::string_view& buffer) override {
    if (std::exchange(asked_for_encryption_, false)) {
      if (!buffer.starts_with('N') && !buffer.starts_with('S')) return false;
      buffer.remove_prefix(1);
    }
    return read_messages(buffer, &PostgresDecoder::read_reply);
  }

 private:
  /// The types and the columns are learned from the server's descriptions. A client asks for those
  /// only once for each statement.
  struct Prepared {
    SharedStatement statement{};
    Numbers parameter_types{};
    std::vector<std::string> columns{};
    Numbers column_types{};
  };
  struct Portal {
    std::shared_ptr<Prepared> prepared = std::make_shared<Prepared>();
    std::vector<Datum> parameters{};
    Numbers formats{};
    std::shared_ptr<SqlSession::Request> request{};  // set by its first Execute
  };
  /// A message of the client that the server has not finished answering. Each statement of a simple
  /// query counts as an Execute, and its end as a Sync.
  struct Awaited {
    char type = 0;
    Portal portal{};
    bool is_simple = false;
    bool is_continuation = false;  // a later Execute of a portal, which fetches more rows
  };

  bool read_messages(std::string_view& buffer, void (PostgresDecoder::*read)(char, ByteReader)) {
    while (buffer.size() >= 5) {
      const std::uint64_t length = ByteReader(buffer.substr(1)).big_endian(4);
      if (length < 4) return false;
      if (buffer.size() <= length) break;
      (this->*read)(buffer.front(), ByteReader(buffer.substr(5, length - 4)));
      buffer.remove_prefix(length + 1);
    }
    return true;
  }

  void read_startup(ByteReader reader) {
    const std::uint64_t code = reader.big_endian(4);
    asked_for_encryption_ = code == ssl_request || code == gss_request;
    has_started_ = !asked_for_encryption_;
    sink_.mention(code == cancel_request ? "cancel" : "connect");
    std::map<std::string_view, std::string_view> settings;
    while (!reader.rest().empty()) {
      const std::string_view name = reader.c_string();
      settings[name] = reader.c_string();
      session_.note_setting(name == "options" ? settings[name] : name);
    }
    session_.set_database(
        std::string(settings[settings["database"].empty() ? "user" : "database"]));
  }

  void read_request(char type, ByteReader reader) {
    if (type == 'X') sink_.mention("disconnect");
    if (type == 'Q') read_query(reader.c_string());
    if (type == 'P') read_parse(reader);
    if (type == 'B') read_bind(reader);
    if (type == 'E') read_execute(std::string(reader.c_string()));
    if (type == 'D') {
      const bool is_portal = reader.take(1) == "P";
      const std::string name(reader.c_string());
      awaited_.push_back({type, {is_portal ? portals_[name].prepared : prepared(name)}});
    }
    if (type == 'C') awaited_.push_back({type});
    // The server ignores a Sync while it receives the data of COPY.
    if (type == 'c' || type == 'f') is_copying_ = false;
    if ((type == 'S' && !is_copying_) || type == 'F') awaited_.push_back({'S'});
  }

  void read_query(std::string_view sql) {
    for (SharedStatement& statement : parse_statements(sql, Protocol::postgres)) {
      auto request = std::make_shared<SqlSession::Request>(session_.request(std::move(statement)));
      awaited_.push_back({'E', {.request = std::move(request)}, true});
    }
    awaited_.push_back({'S'});
  }

  void read_parse(ByteReader& reader) {
    std::shared_ptr<Prepared>& entry = prepared_[std::string(reader.c_string())];
    entry = std::make_shared<Prepared>();
    entry->statement =
        std::make_shared<const SqlStatement>(std::string(reader.c_string()), Protocol::postgres);
    entry->parameter_types = take_numbers(reader, 4);
    awaited_.push_back({'P', {entry}});
    sink_.mention(cut("PREPARE " + sql_text(entry->statement->tokens()), longest_text));
  }

  std::shared_ptr<Prepared> prepared(const std::string& name) {
    std::shared_ptr<Prepared>& entry = prepared_[name];
    if (!entry) {  // The SQL command PREPARE may have made it.
      entry = std::make_shared<Prepared>(
          Prepared{std::make_shared<const SqlStatement>("EXECUTE " + name, Protocol::postgres)});
    }
    return entry;
  }

  void read_bind(ByteReader& reader) {
    Portal& portal = portals_[std::string(reader.c_string())];
    portal = {prepared(std::string(reader.c_string()))};
    const Numbers formats = take_numbers(reader, 2);
    portal.parameters = take_values(reader, portal.prepared->parameter_types, formats);
    portal.formats = take_numbers(reader, 2);
    awaited_.push_back({'B'});
  }

  void read_execute(const std::string& name) {
    Portal& portal = portals_[name];
    const bool is_continuation = portal.request != nullptr;
    const SharedStatement& statement = portal.prepared->statement;
    if (!is_continuation && statement && !statement->tokens().empty()) {
      portal.request = std::make_shared<SqlSession::Request>(
          session_.request(statement, std::move(portal.parameters)));
    }
    awaited_.push_back({'E', portal, false, is_continuation});
  }

  void read_reply(char type, ByteReader reader) {
    if (type == 'R' && reader.big_endian(4) == 0) sink_.mention("connected");
    if (type == 'E') return read_error(error_response(reader));
    if (type == 'Z') return read_ready(reader.take(1) == "I");
    if (awaited_.empty() || awaited_.front().type == 'S') return;
    const Awaited& awaited = awaited_.front();
    Prepared& described = *awaited.portal.prepared;
    if (type == 't') described.parameter_types = take_numbers(reader, 4);
    if (type == 'T') read_columns(reader, described);
    if (type == 'D') {
      result_.rows.push_back(take_values(reader, described.column_types, awaited.portal.formats));
    }
    if (type == 'G' && !awaited.is_simple) {
      is_copying_ = true;
      if (awaited_.size() > 1 && awaited_[1].type == 'S') awaited_.erase(awaited_.begin() + 1);
    }
    const bool is_result = type == 'C' || type == 'I' || type == 's';
    if (is_result) read_result(type == 'C' ? std::string(reader.c_string()) : std::string());
    const bool is_description = awaited_.front().type == 'D' && (type == 'T' || type == 'n');
    if (is_result || is_description || type == '1' || type == '2' || type == '3') {
      awaited_.pop_front();
    }
  }

  static void read_columns(ByteReader& reader, Prepared& described) {
    described.columns.clear();
    described.column_types.clear();
    for (reader.take(2); !reader.rest().empty(); reader.take(8)) {
      described.columns.emplace_back(reader.c_string());
      reader.take(6);  // the table and the column's number in it
      described.column_types.push_back(reader.big_endian(4));
    }
  }

  /// `tag` is empty if the portal has more rows.
  void read_result(const std::string& tag) {
    const Awaited& awaited = awaited_.front();
    EventResult result = std::exchange(result_, {});
    if (!awaited.portal.request) return;
    result.status = EventResult::Status::ok;
    result.columns = awaited.portal.prepared->columns;
    for (std::vector<Datum>& row : result.rows) {
      row.resize(std::max(row.size(), result.columns.size()));
    }
    result.row_count = tag.empty() ? result.rows.size()
                                   : parse_number<std::uint64_t>(tag.substr(tag.rfind(' ') + 1));
    result.text = sql_result_text(result, tag);
    if (!awaited.is_continuation) return session_.reply(*awaited.portal.request, std::move(result));
    session_.fetched(*awaited.portal.request, std::move(result));
  }

  /// The error belongs to the statement that was being prepared or executed. The server skips all
  /// others before the next Sync.
  void read_error(EventResult error) {
    result_ = {};
    is_copying_ = false;
    SharedStatement unprepared;
    bool is_reported = false;
    for (; !awaited_.empty() && awaited_.front().type != 'S'; awaited_.pop_front()) {
      const Awaited& awaited = awaited_.front();
      if (awaited.type == 'P' && !unprepared) unprepared = awaited.portal.prepared->statement;
      if (awaited.is_continuation && !std::exchange(is_reported, true)) {
        session_.fetched(*awaited.portal.request, error);
      }
      if (!awaited.portal.request || awaited.is_continuation) continue;
      session_.reply(*awaited.portal.request,
                     std::exchange(is_reported, true)
                         ? EventResult{EventResult::Status::skipped, "", "skipped after an error"}
                         : error);
    }
    if (is_reported) return;
    if (unprepared) return session_.reply(session_.request(unprepared), std::move(error));
    sink_.mention("(error) " + error.text);
    if (!awaited_.empty()) session_.fail_last(std::move(error));
  }

  void read_ready(bool is_idle) {
    for (bool is_sync = false; !is_sync && !awaited_.empty(); awaited_.pop_front()) {
      const Awaited& awaited = awaited_.front();
      is_sync = awaited.type == 'S';
      if (!awaited.portal.request || awaited.is_continuation) continue;
      session_.reply(*awaited.portal.request,
                     {EventResult::Status::skipped, "", "skipped after an error"});
    }
    if (is_idle) session_.no_transaction();
  }

  EventSink& sink_;
  SqlSession session_;
  bool has_started_ = false;
  bool asked_for_encryption_ = false;
  bool is_copying_ = false;
  std::map<std::string, std::shared_ptr<Prepared>> prepared_;
  std::map<std::string, Portal> portals_;
  std::deque<Awaited> awaited_;
  EventResult result_;
};

}  // namespace

Match is_postgres_startup(std::string_view bytes) {
  if (!bytes.starts_with('\0')) return Match::no;
  if (bytes.size() < 8) return Match::too_early;
  const std::uint64_t code = ByteReader(bytes.substr(4)).big_endian(4);
  const bool is_version_3 = code >> 16 == 3 && (code & 0xffff) < 10;
  return is_version_3 || (code >= cancel_request && code <= gss_request) ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_postgres_decoder(EventSink& sink) {
  return std::make_unique<PostgresDecoder>(sink);
}

}  // namespace lockstep::protocols
