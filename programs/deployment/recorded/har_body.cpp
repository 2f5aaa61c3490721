#include "programs/deployment/recorded/har_body.hpp"

#include <fmt/format.h>
#include <iconv.h>

#include "formats/history/detect.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/base64.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/recorded/har_file.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// "utf-8" for the name "charset" in "text/csv; charset=utf-8".
std::string parameter_of_type(const std::string& type, const std::string& name) {
  const std::size_t at = protocols::to_lower(type).find(name + "=");
  if (at == std::string::npos) return "";
  return std::string(stripped(split_once(type.substr(at + name.size() + 1), ';').first, "\" "));
}

std::string body_of_fields(const HarJson& fields, const std::string& type) {
  const std::string boundary = parameter_of_type(type, "boundary");
  std::string body;
  for (const HarJson& field : fields) {
    const std::string name = text_of(field, "name");
    const std::string value = text_of(field, "value");
    const std::string file = text_of(field, "fileName");
    body += boundary.empty()
                ? fmt::format("{}{}={}", body.empty() ? "" : "&", percent_encoded(name),
                              percent_encoded(value))
                : fmt::format("--{}\r\nContent-Disposition: form-data; name=\"{}\"{}\r\n\r\n{}\r\n",
                              boundary, name,
                              file.empty() ? "" : fmt::format("; filename=\"{}\"", file), value);
  }
  return boundary.empty() || body.empty() ? body : fmt::format("{}--{}--\r\n", body, boundary);
}

/// Returns nothing if the character set lacks a character of the text.
std::optional<std::string> in_character_set(std::string text, const std::string& name) {
  const iconv_t converter = ::iconv_open(name.c_str(), "UTF-8");
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
  std::string bytes(4 * (text.size() + 1), '\0');
  char* from = text.data();
  char* to = bytes.data();
  std::size_t left = text.size();
  std::size_t room = bytes.size();
  const bool is_exact = ::iconv(converter, &from, &left, &to, &room) == 0;
  ::iconv_close(converter);
  return is_exact ? std::optional(bytes.substr(0, bytes.size() - room)) : std::nullopt;
}

/// Tools write -1 or 0 for a bodySize that they do not know, and count it in different ways.
std::optional<std::size_t> declared_size(const HarJson& request, const Variables& headers) {
  if (const std::string* const length = value_in(headers, "content-length"))
    return number_in<std::size_t>(*length);
  const HarJson& size = member_of(request, "bodySize");
  return size.is_number_unsigned() && size > 0 ? std::optional(size.get<std::size_t>())
                                               : std::nullopt;
}

/// No text has the controls U+0080 to U+009F, so they are bytes that were read as Latin-1.
bool has_high_controls(std::string_view text) {
  return std::ranges::adjacent_find(text, [](char first, char second) {
           return first == '\xc2' && static_cast<unsigned char>(second) < 0xa0;
         }) != text.end();
}

/// mitmproxy decodes a body with the character set of its type, or else as Latin-1. Other tools
/// assume UTF-8. The size, or a successful decompression, tells which of these it was.
std::string bytes_of_text(const std::string& text, const std::string& type,
                          const Variables& headers, std::optional<std::size_t> size) {
  const bool is_compressed = value_in(headers, "content-encoding") != nullptr;
  if (is_compressed) size.reset();
  if (std::optional<std::string> plain = decompressed_body(headers, text)) return *plain;
  if (size == text.size()) return text;
  const std::string declared = parameter_of_type(type, "charset");
  const std::optional<std::string> as_declared =
      declared.empty() ? std::nullopt : in_character_set(text, declared);
  const std::optional<std::string> as_latin_1 = in_character_set(text, "ISO-8859-1");
  if (std::optional<std::string> plain = decompressed_body(headers, as_latin_1.value_or("")))
    return *plain;
  if (as_declared && (!size || size == as_declared->size())) return *as_declared;
  const bool is_latin_1 = as_latin_1 && (has_high_controls(text) || size == as_latin_1->size());
  return is_latin_1 && !has_part(type, "json") ? *as_latin_1 : text;
}

}  // namespace

/// Playwright can keep each content in a file beside the HAR file.
std::string content_of(const HarJson& content, const std::filesystem::path& directory) {
  const std::string text = text_of(content, "text");
  const std::filesystem::path file =
      directory / std::filesystem::path(text_of(content, "_file")).filename();
  std::error_code absent;
  if (text.empty() && std::filesystem::file_size(file, absent) <= largest_har_file)
    return read_file(file).value_or("");
  return text_of(content, "encoding") == "base64" ? from_base64(text) : text;
}

HarBody body_of_request(const HarJson& request, const Variables& headers,
                        const std::filesystem::path& directory) {
  const HarJson& post = member_of(request, "postData");
  const std::string* const header = value_in(headers, "content-type");
  const std::string type = header == nullptr ? "" : *header;
  const std::optional<std::size_t> size = declared_size(request, headers);
  const std::string text = content_of(post, directory);
  const bool is_multipart = type.starts_with("multipart/");
  if (text.empty()) {
    const std::string body = body_of_fields(member_of(post, "params"), type);
    // Playwright leaves out the text of this type, and a missing file has no text either.
    const bool is_left_out =
        text_of(post, "mimeType") == "application/octet-stream" || !text_of(post, "_file").empty();
    if (body.empty()) return {.is_complete = size ? size == 0U : !is_left_out};
    return {body, !is_multipart || !has_part(body, "; filename=") || body.size() >= size};
  }
  std::string bytes = bytes_of_text(text, type, headers, size);
  const bool is_compressed = value_in(headers, "content-encoding") != nullptr;
  // A tool that assumes UTF-8 writes U+FFFD for other bytes.
  const bool is_mangled = has_part(text, "\xef\xbf\xbd") && size != bytes.size() &&
                          text == text_of(post, "text") && text == bytes;
  const bool is_short = !is_compressed && bytes.size() < size;
  // Valid JSON of another size was edited, as people do to remove a password.
  const bool is_complete = (!is_mangled && !is_short) || HarJson::accept(bytes);
  return {std::move(bytes), is_complete};
}

}  // namespace lockstep::deployment
