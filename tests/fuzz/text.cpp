// Text of any encoding: it becomes UTF-8, also where the code page is named.
#include "formats/text/clean_name.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void text(std::string_view bytes) {
  for (const char* code_page : {"", "CP932", "GBK", "KOI8-R"}) {
    const std::optional<std::string> plain = readable_text(bytes, code_page);
    if (plain) ensure(valid_utf8(*plain) == *plain, "what was read is UTF-8");
  }
  ensure(compose_accents(compose_accents(bytes)) == compose_accents(bytes),
         "letters are put together once");
  plain_word(bytes);
  std::string copy;
  ensure(bare_name(bytes, copy).size() <= bytes.size(), "a name only loses what is around it");
}

}  // namespace lockstep::fuzz
