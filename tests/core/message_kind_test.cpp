#include "core/message_kind.hpp"

#include <gtest/gtest.h>

#include <string>

namespace lockstep {
namespace {

TEST(MessageKind, IgnoresNumbersAndIds) {
  EXPECT_EQ(kind_of_message("PREPARE 17 client-2"), "PREPARE");
  EXPECT_EQ(kind_of_message("YES 0878b7f18504d7b 38"), kind_of_message("YES deadbeefcafe 4"));
  EXPECT_EQ(kind_of_message("12 13"), "numbers");
}

TEST(MessageKind, KeepsOnlyTheKeysOfWords) {
  EXPECT_EQ(kind_of_message(R"({"type": "vote", "term": 7})"), "type vote");
  EXPECT_EQ(kind_of_message("term=7 op=append"), "op append");
}

TEST(MessageKind, TellsAConsentFromARefusal) {
  EXPECT_NE(kind_of_message(R"({"op": "reply", "ok": true})"),
            kind_of_message(R"({"op": "reply", "ok": false})"));
}

TEST(MessageKind, OfABinaryMessageIsItsFirstByte) {
  EXPECT_EQ(kind_of_message(std::string("\x82\0\0\x07", 4)), "0x82");
}

TEST(MessageKind, OfAWriteIsThatOfItsFirstLineOrOfWhatFollowsItsLength) {
  using namespace std::string_view_literals;
  EXPECT_EQ(first_message_of("vote 7\nping 8\n"), "vote 7");
  EXPECT_EQ(first_message_of("\0\0\0\6vote 7"sv), "vote 7");
  EXPECT_EQ(first_message_of("\6\0\0\0vote 7"sv), "vote 7");
  EXPECT_EQ(first_message_of("\0\6vote 7"sv), "vote 7");
}

}  // namespace
}  // namespace lockstep
