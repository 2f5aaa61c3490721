// Histories that come in pieces: they read as the whole file does.
#include "formats/history/stream.hpp"

#include "formats/history/detect.hpp"
#include "formats/text/code_pages.hpp"
#include "formats/text/decoding.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void stream(std::string_view bytes) {
  if (bytes.empty()) return;
  const std::size_t size = 1 + static_cast<unsigned char>(bytes.front());
  const std::string_view text = bytes.substr(1);
  const std::string plain = decode_text(text).value_or(std::string(text));  // where places are
  // The whole may tell a code page that no piece tells: then letters, and so columns, are others.
  const bool alike = detect_code_page(text).empty();
  const auto goes_on = [&](const FileResult<void>& read) {
    return alike ? read_or_told(read, plain) : read.has_value();
  };
  HistoryStream stream;
  for (std::size_t at = 0; at < text.size(); at += size) {
    if (!goes_on(stream.add(text.substr(at, size)))) return;
  }
  if (!goes_on(stream.end()) || stream.file().history.empty() || !alike) return;
  // Lines of a log above the heading of a table: a stream has to choose before it sees that.
  const FileResult<HistoryFormat> format = detect_history(plain);
  if (format == HistoryFormat::csv && stream.format() != HistoryFormat::csv) return;
  const FileResult<HistoryFile> whole = read_operations(text);
  if (!whole) return;
  ensure(whole->history == stream.file().history, "pieces read as the whole file does");
  ensure(whole->places == stream.file().places, "what is read in pieces has its places");
}

}  // namespace lockstep::fuzz
