#include "formats/text/gzip.hpp"

#include <fmt/core.h>

#include <boost/iostreams/device/array.hpp>
#include <boost/iostreams/device/back_inserter.hpp>
#include <boost/iostreams/filter/gzip.hpp>
#include <boost/iostreams/stream_buffer.hpp>

namespace lockstep {

bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1f\x8b");
}

FileResult<std::string> gunzip(std::string_view bytes, std::size_t most) try {
  boost::iostreams::stream_buffer<boost::iostreams::array_source> source(bytes.data(),
                                                                         bytes.size());
  boost::iostreams::gzip_decompressor filter;
  std::string content;
  std::string piece(65536, '\0');
  while (content.size() <= most) {
    const std::streamsize size = filter.read(source, piece.data(), std::ssize(piece));
    if (size < 0) return content;
    content.append(piece, 0, static_cast<std::size_t>(size));
  }
  return misread(whole_file, fmt::format("the decompressed file is larger than the limit of {} MiB",
                                         most >> 20));
} catch (const boost::iostreams::gzip_error&) {
  return misread(whole_file, "the compressed file is truncated or damaged");
}

std::string gzipped(std::string_view content) {
  // A page of a million events gets 1.3% smaller than at 6. From 8 on, it takes twice the time.
  constexpr int level = 7;
  std::string bytes;
  auto sink = boost::iostreams::back_inserter(bytes);
  boost::iostreams::gzip_compressor filter(level);
  filter.write(sink, content.data(), static_cast<std::streamsize>(content.size()));
  filter.close(sink, std::ios::out);
  return bytes;
}

}  // namespace lockstep
