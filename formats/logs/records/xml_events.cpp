#include "formats/logs/records/xml_events.hpp"

#include <algorithm>
#include <array>
#include <pugixml.hpp>
#include <string>

#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/text/blank_lines.hpp"

namespace lockstep {
namespace {

constexpr auto event_tags = std::to_array<std::string_view>({"<log4j:event", "<Event", "<event"});

/// Returns the event tag that starts at `at`, if any. "<Event xmlns=..." has one, "<Events>" not.
std::string_view tag_at(std::string_view text, std::size_t at) {
  for (const std::string_view tag : event_tags) {
    const std::size_t end = at + tag.size();
    if (text.substr(at).starts_with(tag) && end < text.size() &&
        std::string_view(" >\t\r\n").find(text[end]) != std::string_view::npos) {
      return tag;
    }
  }
  return {};
}

/// Adds the attributes and the text of each element to a record.
struct FieldCollector : pugi::xml_tree_walker {
  RecordFields fields;

  bool for_each(pugi::xml_node& node) override {
    if (node.type() != pugi::node_element) return true;
    std::string_view name = node.name();
    name.remove_prefix(name.find(':') + 1);           // the namespace prefix; npos + 1 is 0
    if (name == "data" && node.attribute("value")) {  // <log4j:data name="lock" value="orders"/>
      fields.take(node.attribute("name").value(), node.attribute("value").value());
      return true;
    }
    for (const pugi::xml_attribute attribute : node.attributes()) {
      const std::string_view key = attribute.name();
      if (key != "name" && key != "Name") {
        fields.take(key == "SystemTime" ? "timestamp" : key, attribute.value());
      } else if (name == "data" || name == "Data") {
        name = attribute.value();  // <Data Name="lock">orders</Data>
      }
    }
    const std::string_view text = node.child_value();
    if (find_non_blank(text) != text.npos) fields.take(name == "Data" ? "message" : name, text);
    return true;
  }
};

LogRecord parse_event(std::string_view event, Place at) {
  // Errors are ignored. For a truncated or malformed event, pugixml keeps the nodes before the
  // error.
  pugi::xml_document document;
  document.load_buffer(event.data(), event.size(), pugi::parse_cdata | pugi::parse_escapes,
                       pugi::encoding_utf8);
  FieldCollector collector;
  document.traverse(collector);
  collector.fields.record().at = at;
  return unwrap_message(std::move(collector.fields.record()));
}

}  // namespace

bool is_xml_event_log(std::string_view text) {
  constexpr std::size_t beginning = 4096;
  const std::size_t first = find_non_blank(text);
  if (first == std::string_view::npos || text[first] != '<') return false;
  text = text.substr(first, beginning);
  for (std::size_t at = 0; at != std::string_view::npos; at = text.find('<', at + 1)) {
    if (!tag_at(text, at).empty()) return true;
  }
  return false;
}

std::optional<XmlEvents::Event> XmlEvents::next() {
  while (at_ < text_.size()) {
    const std::string_view tag = text_[at_] == '<' ? tag_at(text_, at_) : std::string_view();
    if (tag.empty()) {
      if (text_[at_++] != '\n') continue;
      ++line_;
      line_begin_ = at_;
      continue;
    }
    const std::string end = "</" + std::string(tag.substr(1)) + ">";
    const std::size_t close = std::min(text_.find(end, at_), text_.size());
    const std::string_view event = text_.substr(at_, close - at_);
    const Place at{line_, at_ - line_begin_ + 1, at_};
    line_ += static_cast<std::size_t>(std::count(event.begin(), event.end(), '\n'));
    const std::size_t last = event.rfind('\n');
    if (last != std::string_view::npos) line_begin_ = at_ + last + 1;
    at_ = close;
    return Event{parse_event(text_.substr(at.byte, event.size() + end.size()), at), event};
  }
  return std::nullopt;
}

}  // namespace lockstep
