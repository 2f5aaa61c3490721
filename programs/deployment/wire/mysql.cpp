// https://mariadb.com/docs/server/reference/clientserver-protocol
#include <fmt/format.h>

#include <bit>
#include <map>
#include <utility>

#include "programs/deployment/sql_text.hpp"
#include "programs/deployment/wire/byte_reader.hpp"
#include "programs/deployment/wire/decoder.hpp"

namespace lockstep::deployment {
namespace {

constexpr char com_quit = 0x01;
constexpr char com_query = 0x03;
constexpr char com_stmt_prepare = 0x16;
constexpr char com_stmt_execute = 0x17;
constexpr std::uint64_t client_compress = 1 << 5;
constexpr std::uint64_t client_ssl = 1 << 11;
constexpr std::uint64_t client_deprecate_eof = 1 << 24;

struct MysqlPacket {
  std::uint64_t sequence = 0;
  std::string body;
};

/// Removes the complete packets from the front of `buffer`.
std::vector<MysqlPacket> take_packets(std::string& buffer) {
  std::vector<MysqlPacket> packets;
  std::string_view rest = buffer;
  while (rest.size() >= 4) {
    ByteReader reader(rest);
    const std::uint64_t length = reader.little_endian(3);
    const std::uint64_t sequence = reader.little_endian(1);
    if (reader.rest().size() < length) break;
    packets.push_back({sequence, std::string(reader.take(length))});
    rest = reader.rest();
  }
  buffer.erase(0, buffer.size() - rest.size());
  return packets;
}

std::uint64_t take_length(ByteReader& reader) {
  const std::uint64_t first = reader.little_endian(1);
  if (first < 0xfc) return first;
  return reader.little_endian(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

/// A value of the binary protocol. Dates and times have a length, as texts do.
std::string take_binary_value(ByteReader& reader, std::uint64_t type) {
  static const std::map<std::uint64_t, std::size_t> integer_sizes{{1, 1}, {2, 2}, {3, 4},
                                                                  {8, 8}, {9, 4}, {13, 2}};
  if (const auto size = integer_sizes.find(type); size != integer_sizes.end()) {
    return std::to_string(static_cast<std::int64_t>(reader.little_endian(size->second)));
  }
  if (type == 4) {
    return fmt::format("{}",
                       std::bit_cast<float>(static_cast<std::uint32_t>(reader.little_endian(4))));
  }
  if (type == 5) return fmt::format("{}", std::bit_cast<double>(reader.little_endian(8)));
  const std::string_view bytes = reader.take(take_length(reader));
  return is_readable(bytes) ? std::string(bytes) : "(binary)";
}

bool is_null(std::string_view bitmap, std::size_t bit) {
  return bit / 8 < bitmap.size() && (bitmap[bit / 8] >> (bit % 8) & 1) != 0;
}

std::string text_row(std::string_view body) {
  std::vector<std::string> columns;
  for (ByteReader reader(body); !reader.rest().empty();) {
    const bool has_no_value = reader.rest().starts_with('\xfb');
    const std::uint64_t length = take_length(reader);
    columns.emplace_back(has_no_value ? "NULL" : reader.take(length));
  }
  return fmt::format("{}", fmt::join(columns, ", "));
}

std::string binary_row(std::string_view body, const std::vector<std::uint64_t>& types) {
  ByteReader reader(body.substr(1));
  const std::string_view nulls = reader.take((types.size() + 9) / 8);
  std::vector<std::string> columns;
  for (std::size_t i = 0; i < types.size(); ++i) {
    columns.push_back(is_null(nulls, i + 2) ? "NULL" : take_binary_value(reader, types[i]));
  }
  return fmt::format("{}", fmt::join(columns, ", "));
}

/// Reads the packets of one reply, up to its first row.
class ReplyReader {
 public:
  ReplyReader(bool is_binary, bool has_eof_after_columns)
      : is_binary_(is_binary), skips_eof_(has_eof_after_columns) {}

  std::optional<WireReply> read(std::string_view body) {
    ByteReader reader(body);
    const std::uint64_t header = reader.little_endian(1);
    if (header == 0xff) {
      reader.take(8);  // the code and the SQL state
      return WireReply{std::string(reader.rest()), true};
    }
    if (std::exchange(is_first_, false)) {
      if (header != 0) return std::nullopt;
      const std::uint64_t rows = take_length(reader);
      return WireReply{fmt::format("OK {}", rows), false, rows == 0};
    }
    if (body.starts_with("\003def") && body.size() > 12) {
      types_.push_back(static_cast<unsigned char>(body[body.size() - 6]));
      return std::nullopt;
    }
    if (header != 0xfe) return WireReply{is_binary_ ? binary_row(body, types_) : text_row(body)};
    if (std::exchange(skips_eof_, false)) return std::nullopt;
    return WireReply{"(no rows)", false, true};
  }

 private:
  bool is_binary_;
  bool skips_eof_;
  bool is_first_ = true;
  std::vector<std::uint64_t> types_;
};

class MysqlDecoder final : public Decoder {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    if (has_given_up_) return requests;
    to_server_ += bytes;
    for (const auto& [sequence, body] : take_packets(to_server_)) {
      if (!std::exchange(has_started_, true)) {
        capabilities_ = ByteReader(body).little_endian(4);
        has_given_up_ = (capabilities_ & (client_ssl | client_compress)) != 0;
      }
      if (has_given_up_ || sequence != 0 || body.empty()) continue;
      const std::string_view content = std::string_view(body).substr(1);
      if (body[0] == com_stmt_prepare) preparing_ = SqlText(content).text();
      if (body[0] != com_query && body[0] != com_stmt_execute) continue;
      requests.push_back({body[0] == com_query ? SqlText(content).text() : executed(content)});
      reply_.emplace(body[0] == com_stmt_execute, (capabilities_ & client_deprecate_eof) == 0);
    }
    return requests;
  }

  std::vector<WireReply> read_replies(std::string_view bytes) override {
    std::vector<WireReply> replies;
    if (has_given_up_) return replies;
    to_client_ += bytes;
    for (const auto& [sequence, body] : take_packets(to_client_)) {
      if (sequence == 1 && !preparing_.empty()) {
        const std::string sql = std::exchange(preparing_, {});
        if (body.starts_with('\0')) prepared_[ByteReader(body.substr(1)).little_endian(4)] = {sql};
        continue;
      }
      if (!reply_ || body.empty()) continue;
      if (std::optional<WireReply> reply = reply_->read(body)) {
        replies.push_back(std::move(*reply));
        reply_.reset();
      }
    }
    return replies;
  }

 private:
  struct Prepared {
    std::string sql;
    std::vector<std::uint64_t> types{};  // A client may send them only once.
  };

  std::string executed(std::string_view content) {
    ByteReader reader(content);
    const auto found = prepared_.find(reader.little_endian(4));
    if (found == prepared_.end()) return "EXECUTE";
    auto& [sql, types] = found->second;
    const SqlText text(sql);
    std::vector<std::size_t> marks;
    for (std::size_t at = text.find("?"); at != SqlText::nowhere; at = text.find("?", at + 1)) {
      marks.push_back(at);
    }
    reader.take(5);  // flags and the iteration count
    const std::string_view nulls = reader.take((marks.size() + 7) / 8);
    types.resize(marks.size());
    if (reader.little_endian(1) == 1) {
      for (std::uint64_t& type : types) type = reader.little_endian(2) & 0xff;
    }
    std::string filled;
    std::size_t copied = 0;
    for (std::size_t i = 0; i < marks.size(); ++i) {
      filled += sql.substr(copied, marks[i] - copied);
      filled += is_null(nulls, i) ? "NULL" : sql_literal(take_binary_value(reader, types[i]));
      copied = marks[i] + 1;
    }
    return filled + sql.substr(copied);
  }

  bool has_started_ = false;
  bool has_given_up_ = false;
  std::uint64_t capabilities_ = 0;
  std::string to_server_;
  std::string to_client_;
  std::string preparing_;
  std::map<std::uint64_t, Prepared> prepared_;
  std::optional<ReplyReader> reply_;
};

}  // namespace

std::unique_ptr<Decoder> make_mysql_decoder() {
  return std::make_unique<MysqlDecoder>();
}

std::optional<std::string> describe_mysql(std::string_view bytes) {
  std::string rest(bytes);
  const std::vector<MysqlPacket> packets = take_packets(rest);
  if (packets.empty() || !rest.empty() || packets.front().body.empty()) return std::nullopt;
  const auto& [sequence, body] = packets.front();
  if (sequence == 0 && body[0] == com_query) return SqlText(body.substr(1)).text();
  if (sequence == 0 && body[0] == com_stmt_prepare)
    return "PREPARE " + SqlText(body.substr(1)).text();
  if (sequence == 0 && body[0] == com_stmt_execute) return "EXECUTE";
  if (sequence == 0 && body[0] == com_quit) return "disconnect";
  // Only a result with rows has packets after the one that ends the columns.
  const auto is_eof = [](const MysqlPacket& packet) { return packet.body.starts_with('\xfe'); };
  ReplyReader reader(false, std::ranges::count_if(packets, is_eof) > 1);
  for (const MysqlPacket& packet : packets) {
    const std::optional<WireReply> reply = sequence == 1 ? reader.read(packet.body) : std::nullopt;
    if (reply && is_readable(reply->text)) return (reply->is_error ? "(error) " : "") + reply->text;
  }
  return "(protocol)";
}

}  // namespace lockstep::deployment
