// https://mariadb.com/docs/server/reference/clientserver-protocol/4-server-response-packets
#include "formats/protocols/mysql_reply.hpp"

#include "core/cut.hpp"
#include "formats/protocols/sql_session.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {

void MysqlColumns::add(std::string_view definition) {
  ByteReader reader(definition);
  for (int i = 0; i < 4; ++i) take_mysql_string(reader);  // the catalog, schema and table
  names.emplace_back(take_mysql_string(reader));
  // MariaDB may insert fields before the type, so it is read from the end.
  ByteReader tail(
      definition.substr(definition.size() - std::min<std::size_t>(definition.size(), 6)));
  const std::uint64_t code = tail.little_endian(1);
  types.push_back({code, (tail.little_endian(2) & 32) != 0});
}

bool MysqlReply::read(std::string_view packet) {
  ByteReader reader(packet);
  if (packet.starts_with("\xff\xff\xff") && capabilities_.reports_progress()) return false;
  if (packet.starts_with('\xff')) {
    reader.take(1);
    result = {EventResult::Status::error, std::to_string(reader.little_endian(2))};
    if (reader.rest().starts_with('#')) reader.take(6);  // the SQL state
    result.text = cut(reader.rest(), longest_text);
    return true;
  }
  switch (part_) {
    case Part::header: return read_header(reader);
    case Part::columns:
      columns_.add(packet);
      if (columns_.types.size() == column_count_) part_ = after_columns();
      return false;
    case Part::end_of_columns: {
      part_ = Part::rows;
      const bool has_cursor = (ByteReader(packet).little_endian(5) >> 24 & 64) != 0;
      return has_cursor && read_end(reader);
    }
    case Part::rows: break;
  }
  if (packet.starts_with('\xfe')) return read_end(reader);
  result.rows.push_back(mysql_row(packet, columns_.types, is_binary_));
  return false;
}

MysqlReply::Part MysqlReply::after_columns() const {
  return capabilities_.omits_eof() ? Part::rows : Part::end_of_columns;
}

bool MysqlReply::read_header(ByteReader reader) {
  if (reader.rest().starts_with('\xfb')) return false;  // The client sends a file, and gets OK.
  if (reader.rest().starts_with('\xfe')) return read_end(reader);
  if (reader.rest().starts_with('\0')) {
    read_ok(reader);
    return true;
  }
  column_count_ = take_mysql_length(reader);
  const bool has_columns = !capabilities_.may_omit_columns() || reader.little_endian(1) != 0;
  if (has_columns) columns_ = {};
  part_ = has_columns ? Part::columns : after_columns();
  return false;
}

/// The affected rows are the changed ones, unless the client has asked for the matched ones.
void MysqlReply::read_ok(ByteReader reader) {
  reader.take(1);
  const std::uint64_t affected = take_mysql_length(reader);
  take_mysql_length(reader);  // the last inserted ID
  status_ = reader.little_endian(2);
  reader.take(2);  // the number of warnings
  result.status = EventResult::Status::ok;
  result.row_count = affected;
  result.text = "OK " + std::to_string(affected);
  if (!capabilities_.counts_matched_rows()) result.changed_rows = affected;
  std::string_view message = take_mysql_string(reader);
  while (message.find_first_of("0123456789") != std::string_view::npos) {
    message.remove_prefix(message.find_first_of("0123456789"));
    const std::string_view digits = message.substr(0, message.find_first_not_of("0123456789"));
    counts_.push_back(parse_number<std::uint64_t>(digits).value_or(0));
    message.remove_prefix(digits.size());
  }
}

void MysqlReply::count_rows_of_update() {
  if (counts_.size() != 3) return;
  result.row_count = counts_[0];
  result.changed_rows = counts_[1];
  result.text = "matched " + std::to_string(counts_[0]) + ", changed " + std::to_string(counts_[1]);
}

bool MysqlReply::read_end(ByteReader reader) {
  reader.take(1);
  if (reader.rest().size() == 4) {
    reader.take(2);  // the number of warnings in an EOF packet
  } else {
    take_mysql_length(reader);
    take_mysql_length(reader);
  }
  status_ = reader.little_endian(2);
  result.status = EventResult::Status::ok;
  result.columns = columns_.names;
  result.row_count = result.rows.size();
  result.text = sql_result_text(result, "OK");
  return true;
}

}  // namespace lockstep::protocols
