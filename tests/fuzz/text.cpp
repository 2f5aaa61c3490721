// Text in any encoding, detected or named, is decoded to valid UTF-8.
#include "formats/text/clean_name.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void text(std::string_view bytes) {
  for (const char* code_page : {"", "CP932", "GBK", "KOI8-R"}) {
    const std::optional<std::string> plain = decode_text(bytes, code_page);
    if (plain) ensure(valid_utf8(*plain) == *plain, "the result is UTF-8");
  }
  ensure(compose_accents(compose_accents(bytes)) == compose_accents(bytes),
         "composition is idempotent");
  fold_word(bytes);
  std::string copy;
  ensure(clean_name(bytes, copy).size() <= bytes.size(), "cleaning never makes a name longer");
}

}  // namespace lockstep::fuzz
