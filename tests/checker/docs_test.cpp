// The manual defines every property, and lists every model.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "checker/model.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

std::string page(const std::string& path) {
  std::ifstream in(LOCKSTEP_SOURCE_DIR + path);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

TEST(Docs, DescribeEveryProperty) {
  const std::string text = page("/docs/verdicts.md");
  for (const Property& property : all_properties()) {
    const std::string name = "`" + std::string(property.name) + "`";
    EXPECT_NE(text.find(name), std::string::npos) << name;
  }
}

TEST(Docs, ListEveryModelWithItsSummary) {
  std::string text = page("/docs/reference/properties.md");
  std::erase(text, '`');  // The page formats names and flags as code.
  for (const Model& model : all_models()) {
    const std::string row =
        "| " + std::string(model.name) + " | " + std::string(model.summary) + " |";
    EXPECT_NE(text.find(row), std::string::npos) << row;
  }
}

}  // namespace
}  // namespace lockstep
