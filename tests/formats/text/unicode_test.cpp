#include "formats/text/unicode.hpp"

#include <gtest/gtest.h>

#include "formats/text/decoding.hpp"

namespace lockstep {
namespace {

TEST(Unicode, ComposesLettersWithTheirAccents) {
  EXPECT_EQ(compose_accents("Bologoe\u0301"), "Bologo\u00e9");
  EXPECT_EQ(compose_accents("\u0438\u0306"), "\u0439");
  EXPECT_EQ(compose_accents("\u304b\u3099"), "\u304c");
  EXPECT_EQ(compose_accents("\u1112\u1161\u11ab"), "\ud55c");
  EXPECT_EQ(compose_accents("plain \u00e9"), "plain \u00e9");
  EXPECT_EQ(decode_text("cle\u0301\n"), "cl\u00e9\n");
}

TEST(Unicode, FoldingIgnoresCaseAndAccents) {
  EXPECT_EQ(fold_word("Lib\u00e9r\u00e9e"), "liberee");
  EXPECT_EQ(fold_word("\u0417\u0410\u0425\u0412\u0410\u0422"),
            "\u0437\u0430\u0445\u0432\u0430\u0442");
  EXPECT_EQ(fold_word("Time (ms)"), "timems");
  EXPECT_EQ(fold_word("BŁĄD błąd"), "bladblad");
  EXPECT_EQ(fold_word("ALINDI alındı İşlem"), "alindialindiislem");
  EXPECT_EQ(fold_word("プロセス 잠금"), "プロセス잠금");
}

}  // namespace
}  // namespace lockstep
