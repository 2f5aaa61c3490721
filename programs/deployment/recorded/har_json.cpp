#include "programs/deployment/recorded/har_json.hpp"

#include <algorithm>
#include <charconv>

#include "formats/syntax/json_depth.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/gzip.hpp"
#include "formats/text/unicode.hpp"
#include "programs/deployment/recorded/har_file.hpp"

namespace lockstep::deployment {
namespace {

/// While the file is parsed, this private character plus its value stands for a byte above 127.
constexpr char32_t private_bytes = 0xf700;

/// The UTF-16 unit of the escape at this place, or 0.
unsigned unit_at(const std::string& json, std::size_t at) {
  unsigned unit = 0;
  if (at + 6 <= json.size() && json.compare(at, 2, "\\u") == 0)
    std::from_chars(json.data() + at + 2, json.data() + at + 6, unit, 16);
  return unit;
}

/// RFC 8259 allows a surrogate without its partner (section 8.2), but the parser does not. Python
/// writes U+DC80 to U+DCFF for bytes that are not UTF-8 (PEP 383), and a browser sends U+FFFD for
/// any other. Returns whether the text has such bytes. It keeps its length, so error offsets hold.
bool replace_lone_surrogates(std::string& json) {
  bool has_bytes = false;
  for (std::size_t at = json.find('\\'); at != std::string::npos; at = json.find('\\', at + 2)) {
    const unsigned unit = unit_at(json, at);
    if (unit >> 10U == 0x36 && unit_at(json, at + 6) >> 10U == 0x37) {
      at += 6;
    } else if (unit >= 0xdc80 && unit <= 0xdcff) {
      json.replace(at + 2, 2, "f7");
      has_bytes = true;
    } else if (unit >= 0xd800 && unit <= 0xdfff) {
      json.replace(at + 2, 4, "fffd");
    }
  }
  return has_bytes;
}

void restore_bytes(HarJson& json) {
  if (json.is_structured()) std::ranges::for_each(json, restore_bytes);
  if (!json.is_string() || json.get_ref<std::string&>().find('\xef') == std::string::npos) return;
  std::string bytes;
  for (std::string_view rest = json.get_ref<std::string&>(); !rest.empty();) {
    const char32_t character = pop_code_point(rest);
    if (character >= private_bytes + 0x80 && character <= private_bytes + 0xff) {
      bytes += static_cast<char>(character - private_bytes);
    } else {
      append_code_point(bytes, character);
    }
  }
  json = std::move(bytes);
}

}  // namespace

FileResult<HarJson> parse_har(std::string text) {
  FileResult<std::string> bytes = is_gzip(text) ? gunzip(text, largest_har_file) : std::move(text);
  if (!bytes) return misread(whole_file, bytes.error().text);
  if (bytes->starts_with("PK\x03\x04"))
    return misread(whole_file, "it is a ZIP archive", "unpack it, and name the .har file in it");
  if (bytes->size() < 2 || !bytes->starts_with('{') || (*bytes)[1] == '\0')
    bytes = decode_text(*bytes).value_or(*bytes);
  const bool has_bytes = replace_lone_surrogates(*bytes);
  try {
    HarJson json = HarJson::parse(without_deep_json(*bytes));
    if (has_bytes) restore_bytes(json);
    return json;
  } catch (const HarJson::parse_error& error) {
    const std::string_view before = std::string_view(*bytes).substr(0, error.byte);
    if (error.byte > bytes->size())
      return misread(whole_file, bytes->empty() ? "it is empty" : "it ends too early",
                     export_advice);
    return misread({static_cast<std::size_t>(std::ranges::count(before, '\n')) + 1,
                    before.size() - (before.rfind('\n') + 1)},
                   "it is not valid JSON", export_advice);
  } catch (const HarJson::exception&) {
    return misread(whole_file, "it has a number that is out of range", export_advice);
  }
}

const HarJson& member_of(const HarJson& object, const char* name) {
  static const HarJson none;
  return object.is_object() && object.contains(name) ? object.at(name) : none;
}

std::string text_of(const HarJson& object, const char* name) {
  const HarJson& value = member_of(object, name);
  return value.is_string() ? value.get<std::string>() : "";
}

}  // namespace lockstep::deployment
