#include "formats/logs/records/xml_events.hpp"

#include <algorithm>
#include <array>

#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/text/blank_lines.hpp"
#include "formats/text/clean_name.hpp"

namespace lockstep {
namespace {

constexpr auto event_tags = std::to_array<std::string_view>({"<log4j:event", "<Event", "<event"});

/// An event's tag and its end: "<Event xmlns=...", but not "<Events>".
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

/// As XML writes text: in CDATA, or with entities.
std::string plain_text(std::string_view text) {
  constexpr std::string_view begin = "<![CDATA[";
  const std::size_t from = text.find(begin);
  if (from == std::string_view::npos) return without_tags(text);
  const std::string_view inside = text.substr(from + begin.size());
  return std::string(inside.substr(0, inside.find("]]>")));
}

/// What this tag and its attributes say, and the text up to the next one.
void take_tag(std::string_view tag, std::string_view behind, RecordFields& fields) {
  std::string_view name = tag.substr(0, tag.find_first_of(" \t\r\n/"));
  name.remove_prefix(name.find(':') + 1);  // nothing where there is none
  std::string_view value;                  // of <Data Name="lock">, which names it so
  for (std::size_t at = tag.find('='); at != std::string_view::npos; at = tag.find('=', at + 1)) {
    if (at + 1 >= tag.size() || (tag[at + 1] != '"' && tag[at + 1] != '\'')) continue;
    const std::size_t end = tag.find(tag[at + 1], at + 2);
    if (end == std::string_view::npos) return;
    const std::string_view attribute =
        tag.substr(tag.find_last_of(" \t\r\n", at) + 1, at - tag.find_last_of(" \t\r\n", at) - 1);
    value = tag.substr(at + 2, end - at - 2);
    if (attribute == "SystemTime") {
      fields.take("timestamp", value);
    } else if (attribute == "name" || attribute == "Name") {
      if (name == "data" || name == "Data") name = value;
    } else {
      fields.take(attribute, value);
    }
    at = end;
  }
  if (name == "data") fields.take(name, value);  // <log4j:data name="lock" value="orders"/>
  const std::string text = plain_text(behind);
  if (text.find_first_not_of(" \t\r\n") == std::string::npos) return;
  fields.take(name == "Data" ? "message" : name, text);
}

LogRecord record_of(std::string_view event, Place at) {
  RecordFields fields;
  for (std::size_t open = 0; open < event.size();) {
    const std::size_t close = event.find('>', open);
    if (close == std::string_view::npos) break;
    std::size_t next = close + 1;
    if (event.substr(next).starts_with("<![CDATA[")) next = event.find("]]>", next);
    next = std::min(event.find('<', next), event.size());
    if (event[open + 1] != '/') {
      take_tag(event.substr(open + 1, close - open - 1), event.substr(close + 1, next - close - 1),
               fields);
    }
    open = next;
  }
  fields.record().at = at;
  return read_message(std::move(fields.record()));
}

}  // namespace

bool are_xml_events(std::string_view text) {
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
    return Event{record_of(event, at), event};
  }
  return std::nullopt;
}

}  // namespace lockstep
