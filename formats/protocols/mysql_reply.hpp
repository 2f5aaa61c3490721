#pragma once
// Reads the packets of one result of MySQL or MariaDB: OK, an error, or a result set.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "formats/protocols/mysql_values.hpp"

namespace lockstep::protocols {

/// The capabilities that the client and the server both have. MariaDB's own are above bit 31.
struct MysqlCapabilities {
  std::uint64_t bits = 0;

  bool has(unsigned bit) const { return (bits >> bit & 1) != 0; }
  bool is_mysql() const { return has(0); }
  bool counts_matched_rows() const { return has(1); }
  bool connects_with_database() const { return has(3); }
  bool is_opaque() const { return has(5) || has(26); }  // zlib or zstd
  bool omits_eof() const { return has(24); }
  bool has_query_attributes() const { return has(27); }
  bool reports_progress() const { return has(32); }
  bool may_omit_columns() const { return has(25) || has(36); }
};

struct MysqlColumns {
  std::vector<std::string> names{};
  std::vector<MysqlType> types{};

  void add(std::string_view definition);
};

class MysqlReply {
 public:
  /// `columns` keeps the definitions between executions, because MariaDB sends them only once.
  /// The reply to a fetch from a cursor has only rows.
  MysqlReply(MysqlCapabilities capabilities, MysqlColumns& columns, bool is_binary, bool is_fetch)
      : capabilities_(capabilities),
        columns_(columns),
        is_binary_(is_binary),
        part_(is_fetch ? Part::rows : Part::header) {}

  /// Returns true after the last packet.
  bool read(std::string_view packet);
  /// After an UPDATE, the server's message has both counts, whatever the client has asked for:
  /// "Rows matched: 1  Changed: 0  Warnings: 0". Its words depend on the server's language.
  void count_rows_of_update();

  EventResult result;
  bool is_in_transaction() const { return (status_ & 1) != 0; }
  bool has_more_results() const { return (status_ & 8) != 0; }
  bool has_cursor() const { return (status_ & 64) != 0; }

 private:
  enum class Part : std::uint8_t { header, columns, end_of_columns, rows };

  bool read_header(ByteReader reader);
  void read_ok(ByteReader reader);
  bool read_end(ByteReader reader);
  Part after_columns() const;

  MysqlCapabilities capabilities_;
  MysqlColumns& columns_;
  bool is_binary_;
  Part part_;
  std::uint64_t column_count_ = 0;
  std::uint64_t status_ = 0;
  std::vector<std::uint64_t> counts_;  // the numbers in the message of an OK packet
};

}  // namespace lockstep::protocols
