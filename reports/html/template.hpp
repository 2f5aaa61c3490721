#pragma once
// Renders the Mustache templates (the *.html files below this directory). Only template.cpp
// includes the Mustache library. Code that the playground compiles must not include this header.
//
//   {{name}}                  inserts text, escaped for element content and "quoted" attributes
//   {{{name}}}                inserts raw markup; never use it for text that comes from a user
//   {{#name}}...{{/name}}     repeats for each list item, or renders once for true or nonempty text
//   {{^name}}...{{/name}}     renders for false, empty text or an empty list
//   {{! comment }}            renders nothing; also used to break a line without adding a space

#include <concepts>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "reports/html/html.hpp"

namespace lockstep::reports {

struct TemplateField;
using TemplateData = std::vector<TemplateField>;

/// A named value. Inside a section over a list of strings, `{{.}}` is the current item.
struct TemplateField {
  TemplateField(std::string_view key, std::string text) : name(key), value(std::move(text)) {}
  TemplateField(std::string_view key, std::string_view text)
      : name(key), value(std::string(text)) {}
  TemplateField(std::string_view key, const char* text) : name(key), value(std::string(text)) {}
  TemplateField(std::string_view key, bool condition) : name(key), value(condition) {}
  template <std::integral Number>
  TemplateField(std::string_view key, Number number) : name(key), value(std::to_string(number)) {}
  TemplateField(std::string_view key, std::vector<std::string> texts)
      : name(key), value(std::move(texts)) {}
  TemplateField(std::string_view key, std::vector<TemplateData> items)
      : name(key), value(std::move(items)) {}

  std::string name;
  std::variant<std::string, bool, std::vector<std::string>, std::vector<TemplateData>> value;
};

/// Values are never parsed as templates. Throws std::logic_error if the template is malformed or
/// uses a name that `data` does not define.
std::string render_template(std::string_view source, const TemplateData& data);

/// Renders the shared head (page_begin.html) and then `source`. `title` is plain text. The head
/// forbids external resources.
std::string render_page(std::string_view source, std::string_view title, PagePolicy may,
                        const TemplateData& data);

}  // namespace lockstep::reports
