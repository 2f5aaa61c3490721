#include "formats/syntax/flat_object.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(FlatObject, ReturnsFieldsInOrderWithTheirKinds) {
  std::vector<FlatField> fields;
  ASSERT_TRUE(
      read_flat_object(R"( {"z": -12, "y": "a b", "x": true, "w": null, "v": 7} )", fields));
  std::string text;
  for (const FlatField& field : fields)
    text.append(field.name).append("=").append(field.value) += ";";
  EXPECT_EQ(text, "z=-12;y=a b;x=true;w=null;v=7;");
  EXPECT_EQ(fields[0].number, -12);
  EXPECT_EQ(fields[1].kind, FlatField::Kind::text);
  EXPECT_EQ(fields[2].kind, FlatField::Kind::boolean);
  EXPECT_EQ(fields[3].kind, FlatField::Kind::null);
}

TEST(FlatObject, RejectsEverythingElse) {
  std::vector<FlatField> fields;
  for (const std::string_view text :
       {"", "{}", "[1]", R"({"a":1)", R"({"a":1} x)", R"({"a":1,"a":2})", R"({"a":[1]})",
        R"({"a":1.5})", R"({"a":01})", R"({"a":"\n"})", R"({"a":"é"})",
        R"({"a":1000000000000000000})"}) {
    EXPECT_FALSE(read_flat_object(text, fields)) << text;
  }
}

}  // namespace
}  // namespace lockstep
