#include "formats/text/code_pages.hpp"

#include <iconv.h>
#include <uchardet/uchardet.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <utility>

#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"

namespace lockstep {
namespace {

using UchardetAnswer = std::pair<std::string_view, std::string_view>;  // and its name for iconv

/// uchardet gives most of its other answers for Windows-1252, and "José" would become "Josť". Files
/// come from Windows, and iconv's SHIFT_JIS has a yen sign in place of the backslash.
constexpr auto trusted_answers = std::to_array<UchardetAnswer>({
    {"BIG5", "BIG5"},
    {"EUC-JP", "EUC-JP"},
    {"GB18030", "GB18030"},
    {"IBM866", "CP866"},
    {"ISO-8859-7", "CP1253"},
    {"ISO-8859-9", "CP1254"},
    {"KOI8-R", "KOI8-R"},
    {"MAC-CYRILLIC", "CP1251"},
    {"SHIFT_JIS", "CP932"},
    {"UHC", "CP949"},
    {"WINDOWS-1250", "CP1250"},
    {"WINDOWS-1251", "CP1251"},
    {"WINDOWS-1253", "CP1253"},
});

/// Tolerates a few invalid bytes, because a log can have characters that were cut in half.
bool is_mostly_utf8(std::string_view bytes) {
  std::ptrdiff_t balance = 0;
  for (std::size_t i = 0; i < bytes.size();) {
    const std::size_t length = utf8_sequence_length(bytes, i);
    if (length != 1) balance += length == 0 ? -1 : 1;
    i += std::max<std::size_t>(length, 1);
  }
  return balance >= 0;
}

}  // namespace

std::string detect_code_page(std::string_view bytes) {
  constexpr std::size_t sample_bytes = 65536;
  if (is_ascii(bytes)) return {};
  const auto* first = std::ranges::find_if(bytes, [](unsigned char byte) { return byte >= 0x80; });
  const auto offset = static_cast<std::size_t>(first - bytes.begin());
  bytes = bytes.substr(offset - std::min(offset, sample_bytes / 2), sample_bytes);
  if (is_mostly_utf8(bytes)) return {};
  const std::unique_ptr<uchardet, void (*)(uchardet_t)> detector(uchardet_new(), uchardet_delete);
  uchardet_handle_data(detector.get(), bytes.data(), bytes.size());
  uchardet_data_end(detector.get());
  const auto* trusted = std::ranges::find(trusted_answers, uchardet_get_charset(detector.get()),
                                          &UchardetAnswer::first);
  if (trusted == trusted_answers.end()) return {};
  const std::string name(trusted->second);
  return from_code_page(bytes, name) == from_code_page(bytes, "CP1252") ? "" : name;
}

std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name) {
  const iconv_t converter = ::iconv_open("UTF-8", name.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
  const std::size_t unit = name.starts_with("UTF-16") ? 2 : 1;
  std::string text;
  text.reserve(bytes.size() + bytes.size() / 2);
  std::array<char, 65536> buffer;
  char* from = const_cast<char*>(bytes.data());  // iconv does not modify its input
  std::size_t left = bytes.size();
  while (left >= unit) {
    char* to = buffer.data();
    std::size_t room = buffer.size();
    const std::size_t done = ::iconv(converter, &from, &left, &to, &room);
    const int error = errno;
    text.append(buffer.data(), buffer.size() - room);
    if (done != static_cast<std::size_t>(-1) || error == E2BIG || left < unit) continue;
    append_code_point(text, 0xFFFD);
    from += unit;
    left -= unit;
  }
  ::iconv_close(converter);
  return text;
}

}  // namespace lockstep
