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

TEST(Unicode, DetectsLegacyEncodings) {
  EXPECT_EQ(decode_text("\xD2\xE8\xE3\xE8 \xD1\xE5\xE3\xE0\xEB\xE0\n"), "Тиги Сегала\n");
  EXPECT_EQ(decode_text("\xC2\xCC\xCF\xCB\xC9\xD2\xCF\xD7\xCB\xC1 \xD0\xCF\xCC\xD5\xDE\xC5\xCE\xC1 "
                        "\xC4\xCC\xD1 \xDA\xC1\xCB\xC1\xDA\xC1 \xD3\xC5\xD2\xD7\xC5\xD2\xCF\xCD\n"),
            "блокировка получена для заказа сервером\n");
  EXPECT_EQ(decode_text("\x83\x8D\x83\x62\x83\x4E\n"), "ロック\n");
  EXPECT_EQ(decode_text("\xBB\xF1\xB3\xCC\n"), "获程\n");
  EXPECT_EQ(decode_text("\xBB\xF1\xB3\xCC\n", "CP1252"), "»ñ³Ì\n");
}

}  // namespace
}  // namespace lockstep
