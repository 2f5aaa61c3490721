#include "programs/deployment/load/content_coding.hpp"

#include <brotli/decode.h>
#include <brotli/encode.h>
#include <zlib.h>
#include <zstd.h>

#include <memory>

#include "formats/text/gzip.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t largest_decompressed_body = 64 << 20;
constexpr int quick_compression = 3;

/// In the order in which the sender has applied them.
Words codings_in(const Variables& headers) {
  Words codings;
  for (const auto& [name, value] : headers) {
    if (in_upper_case(name) != "CONTENT-ENCODING") continue;
    for (const std::string& coding : split_at(in_upper_case(value), ','))
      codings.emplace_back(stripped(coding) == "X-GZIP" ? "GZIP" : stripped(coding));
  }
  std::erase(codings, "IDENTITY");
  return codings;
}

/// `convert` gets the input, the output, and the output's room, which it changes to the used size.
template <class Convert>
std::optional<std::string> converted(const std::string& body, std::size_t room, Convert convert) {
  // The memory is not initialized, so only the used pages cost anything.
  const auto output = std::make_unique_for_overwrite<std::uint8_t[]>(room);
  if (!convert(reinterpret_cast<const std::uint8_t*>(body.data()), output.get(), room))
    return std::nullopt;
  return std::string(output.get(), output.get() + room);
}

std::optional<std::string> without_coding(const std::string& coding, const std::string& body) {
  if (coding == "GZIP") {
    FileResult<std::string> plain = gunzip(body, largest_decompressed_body);
    return plain ? std::optional(std::move(*plain)) : std::nullopt;
  }
  return converted(body, largest_decompressed_body, [&](auto* in, auto* out, std::size_t& size) {
    if (coding == "DEFLATE") return ::uncompress(out, &size, in, body.size()) == Z_OK;
    if (coding == "BR")
      return BrotliDecoderDecompress(body.size(), in, &size, out) == BROTLI_DECODER_RESULT_SUCCESS;
    return coding == "ZSTD" &&
           ZSTD_isError(size = ZSTD_decompress(out, size, in, body.size())) == 0;
  });
}

std::optional<std::string> with_coding(const std::string& coding, const std::string& body) {
  if (coding == "GZIP") return gzipped(body);
  constexpr std::size_t room_for_frame = 1024;
  const std::size_t room = 2 * body.size() + room_for_frame;
  return converted(body, room, [&](auto* in, auto* out, std::size_t& size) {
    if (coding == "DEFLATE") return ::compress(out, &size, in, body.size()) == Z_OK;
    if (coding == "BR") {
      return BrotliEncoderCompress(quick_compression, BROTLI_DEFAULT_WINDOW, BROTLI_DEFAULT_MODE,
                                   body.size(), in, &size, out) == BROTLI_TRUE;
    }
    return coding == "ZSTD" &&
           ZSTD_isError(size = ZSTD_compress(out, size, in, body.size(), quick_compression)) == 0;
  });
}

}  // namespace

std::optional<std::string> decompressed_body(const Variables& headers, const std::string& body) {
  Words codings = codings_in(headers);
  if (codings.empty() || body.empty()) return std::nullopt;
  std::optional<std::string> plain = body;
  for (; plain && !codings.empty(); codings.pop_back())
    plain = without_coding(codings.back(), *plain);
  return plain;
}

void decompress_body(protocols::WholeHttpMessage& message) {
  if (std::optional<std::string> plain = decompressed_body(message.headers, message.body))
    message.body = std::move(*plain);
}

std::string compressed_body(const Variables& headers, std::string body) {
  if (body.empty() || decompressed_body(headers, body)) return body;
  for (const std::string& coding : codings_in(headers))
    body = with_coding(coding, body).value_or(body);
  return body;
}

}  // namespace lockstep::deployment
