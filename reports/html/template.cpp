#include "reports/html/template.hpp"

#include <kainjow/mustache.hpp>

#include <algorithm>
#include <stdexcept>

#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

namespace mustache = kainjow::mustache;

/// The library treats empty text as true. Mapping it to false lets a section test for it.
mustache::data to_mustache(const std::string& text) {
  return text.empty() ? mustache::data(false) : mustache::data(text);
}

mustache::data to_mustache(bool condition) {
  return {condition};
}

mustache::data to_mustache(const TemplateData& fields);

template <class Item>
mustache::data to_mustache(const std::vector<Item>& items) {
  mustache::data list(mustache::data::type::list);
  for (const Item& item : items) list.push_back(to_mustache(item));
  return list;
}

mustache::data to_mustache(const TemplateData& fields) {
  mustache::data object;
  for (const TemplateField& field : fields) {
    object[field.name] =
        std::visit([](const auto& value) { return to_mustache(value); }, field.value);
  }
  return object;
}

/// Rejects unknown names, which Mustache would silently render as nothing.
class StrictContext : public mustache::context<std::string> {
 public:
  explicit StrictContext(const mustache::data* root) : context(root) {}

  const mustache::data* get(const std::string& name) const override {
    const mustache::data* value = context::get(name);
    if (value == nullptr) throw std::logic_error("a template uses the undefined name " + name);
    return value;
  }
};

/// Removes the line break after a section tag that is alone on its line, as the Mustache
/// specification requires. The library leaves an empty line if it skips the section.
std::string join_section_lines(std::string_view source) {
  std::string joined;
  while (!source.empty()) {
    const std::string_view line =
        source.substr(0, std::min(source.find('\n'), source.size() - 1) + 1);
    const bool is_section =
        line.starts_with("{{#") || line.starts_with("{{^") || line.starts_with("{{/");
    const bool alone = is_section && line.ends_with("}}\n") && line.rfind("{{") == 0;
    joined += alone ? line.substr(0, line.size() - 1) : line;
    source.remove_prefix(line.size());
  }
  return joined;
}

}  // namespace

std::string render_template(std::string_view source, const TemplateData& data) {
  mustache::mustache parsed(join_section_lines(source));
  if (!parsed.is_valid()) throw std::logic_error("malformed template: " + parsed.error_message());
  parsed.set_custom_escape([](const std::string& text) { return escaped(text); });
  const mustache::data root = to_mustache(data);
  StrictContext context(&root);
  return parsed.render(context);
}

std::string render_page(std::string_view source, std::string_view title, PagePolicy may,
                        const TemplateData& data) {
  const TemplateData head = {{"title", title},
                             {"allow_scripts", may != PagePolicy::nothing},
                             {"allow_frames", may == PagePolicy::run_scripts_and_frame_pages},
                             {"style", embedded::page_css}};
  return render_template(embedded::page_begin_html, head) + render_template(source, data);
}

}  // namespace lockstep::reports
