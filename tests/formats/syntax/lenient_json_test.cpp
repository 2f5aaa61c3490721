#include "formats/syntax/lenient_json.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(LenientJson, ReadsAPrintedPythonDictionary) {
  EXPECT_EQ(read_lenient_json(R"({'lock': "it's", 'ok': True, 'ttl': None, 'ratio': nan,})", {})
                ->canonical(),
            R"({"lock":"it's","ok":true,"ratio":null,"ttl":null})");
}

TEST(LenientJson, AnErrorRefersToTheOriginalText) {
  EXPECT_EQ(to_text(read_lenient_json("{\"a\": 1, b: }", {4, 1, 50}).error().at), "4:10");
}

}  // namespace
}  // namespace lockstep
