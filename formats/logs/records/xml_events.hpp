#pragma once
// Reads XML logs: Log4j's XMLLayout (logging.apache.org/log4j/1.x/apidocs/org/apache/log4j/xml),
// and Windows events as Event Viewer and wevtutil export them.

#include <cstddef>
#include <optional>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// True if the text starts with a tag, and an event starts in its first 4 KiB.
bool is_xml_event_log(std::string_view text);

/// Parses each event separately, because these logs often have no root element or are truncated.
class XmlEvents {
 public:
  struct Event {
    LogRecord record;
    std::string_view text;
  };

  explicit XmlEvents(std::string_view text) : text_(text) {}

  /// Returns the next event, or nothing at the end.
  std::optional<Event> next();

 private:
  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t line_begin_ = 0;
};

}  // namespace lockstep
