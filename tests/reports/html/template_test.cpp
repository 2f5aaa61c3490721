#include "reports/html/template.hpp"

#include <gtest/gtest.h>

#include <stdexcept>

namespace lockstep::reports {
namespace {

TEST(Template, EscapesTextUnlessTheTagIsRaw) {
  EXPECT_EQ(render_template("{{a}} {{{a}}}", {{"a", "<\"&>"}}), "&lt;&quot;&amp;&gt; <\"&>");
}

TEST(Template, DoesNotExpandTagsInValues) {
  EXPECT_EQ(render_template("{{a}}{{{a}}}", {{"a", "{{b}}"}, {"b", "x"}}), "{{b}}{{b}}");
}

TEST(Template, SkipsSectionsForFalseEmptyTextAndEmptyLists) {
  const auto render = [](const TemplateField& field) {
    return render_template("{{#a}}\nyes\n{{/a}}\n{{^a}}\nno\n{{/a}}\n", {field});
  };
  EXPECT_EQ(render({"a", false}), "no\n");
  EXPECT_EQ(render({"a", ""}), "no\n");
  EXPECT_EQ(render({"a", std::vector<std::string>()}), "no\n");
  EXPECT_EQ(render({"a", true}), "yes\n");
  EXPECT_EQ(render({"a", "text"}), "yes\n");
  EXPECT_EQ(render({"a", 0}), "yes\n");
}

TEST(Template, RepeatsASectionForEachItem) {
  const std::vector<TemplateData> rows = {{{"n", 1}}, {{"n", 2}}};
  EXPECT_EQ(render_template("{{#rows}}{{n}}{{unit}} {{/rows}}", {{"rows", rows}, {"unit", "s"}}),
            "1s 2s ");
  const std::vector<std::string> names = {"a", "<"};
  EXPECT_EQ(render_template("{{#names}}[{{.}}]{{/names}}", {{"names", names}}), "[a][&lt;]");
}

TEST(Template, RejectsUndefinedNamesAndUnclosedSections) {
  EXPECT_THROW(render_template("{{typo}}", {{"a", "x"}}), std::logic_error);
  EXPECT_THROW(render_template("{{#a}}", {{"a", "x"}}), std::logic_error);
}

}  // namespace
}  // namespace lockstep::reports
