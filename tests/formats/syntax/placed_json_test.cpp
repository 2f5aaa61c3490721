#include "formats/syntax/placed_json.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

std::string place_of(std::string_view text, std::string_view key) {
  const auto read = read_placed_json(text);
  return read ? to_text(read->find(key)->at) : "error at " + to_text(read.error().at);
}

TEST(PlacedJson, KnowsWhereEachValueBegins) {
  const std::string_view text =
      "{\n  \"a\": 12,\n  \"b\" : \"x\\\"y\\\\\", \"c\":true,\n  \"d\": [1, {}], \"e\": -1.5e3}";
  EXPECT_EQ(place_of(text, "a"), "2:8");
  EXPECT_EQ(place_of(text, "b"), "3:9");
  EXPECT_EQ(place_of(text, "c"), "3:23");
  EXPECT_EQ(place_of(text, "d"), "4:8");
  EXPECT_EQ(place_of(text, "e"), "4:22");
  EXPECT_EQ(read_placed_json(text)->find("b")->text, "x\"y\\");
  EXPECT_EQ(read_placed_json(text)->find("d")->items.size(), 2u);
}

TEST(PlacedJson, PlacesContinueFromTheStartInTheFile) {
  const PlacedJson json = read_placed_json("{\"a\": 1,\n \"b\": 2}", {7, 3, 100}).value();
  EXPECT_EQ(to_text(json["a"].at), "7:9");
  EXPECT_EQ(to_text(json["b"].at), "8:7");
  EXPECT_EQ(json["b"].at.byte, 115u);
}

TEST(PlacedJson, ErrorsHaveAPlace) {
  EXPECT_EQ(place_of("{\"a\": 1,\n oops}", "a"), "error at 2:2");
  EXPECT_EQ(place_of("{\"a\": 1x}", "a"), "error at 1:7");
  EXPECT_EQ(place_of("{\"a\": 1} {}", "a"), "error at 1:10");
  EXPECT_EQ(place_of("", "a"), "error at 1:1");
}

TEST(PlacedJson, RefusesEveryTruncatedText) {
  const std::string text = R"({"a": [1, {"b": "c\"}"}, []], "d": {"e": null}})";
  for (std::size_t size = 0; size < text.size(); ++size)
    EXPECT_FALSE(read_placed_json(text.substr(0, size))) << size;
}

TEST(PlacedJson, ReadsWhatLoggersWrite) {
  const PlacedJson json =
      read_placed_json(R"({"trace": 170141183460469231731687303715884105727, "lock": "a",
                           "ratio": NaN, "limit": -Infinity, "lock": "b"})")
          .value();
  EXPECT_EQ(json["trace"].text, "170141183460469231731687303715884105727");
  EXPECT_EQ(json["lock"].text, "b");
  EXPECT_EQ(json.find("ratio")->kind, PlacedJson::Kind::null);
  EXPECT_EQ(json.find("limit")->kind, PlacedJson::Kind::null);
}

TEST(PlacedJson, EqualValuesHaveOneCanonicalText) {
  for (const char* text : {R"({"b": [1.50, 1e3], "a": "\u0041", "c": true})",
                           R"({"a": "A", "c": true, "b": [15e-1, 1000.0]})"})
    EXPECT_EQ(read_placed_json(text)->canonical(), R"({"a":"A","b":[1.5,1000.0],"c":true})");
}

TEST(PlacedJson, DeepNestingDoesNotOverflowTheStack) {
  const std::string deep = std::string(200'000, '[') + std::string(200'000, ']');
  EXPECT_EQ(read_placed_json("{\"a\": " + deep + ", \"b\": 2}").value()["b"].whole, 2);
  EXPECT_FALSE(read_placed_json(deep.substr(0, 300'000)));
}

}  // namespace
}  // namespace lockstep
