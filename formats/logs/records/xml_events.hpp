#pragma once
// Logs as XML: Log4j's XMLLayout (logging.apache.org/log4j/1.x/apidocs/org/apache/log4j/xml), and
// events of Windows as its Event Viewer and wevtutil save them.

#include <cstddef>
#include <optional>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

bool are_xml_events(std::string_view text);

class XmlEvents {
 public:
  struct Event {
    LogRecord record;
    std::string_view text;
  };

  explicit XmlEvents(std::string_view text) : text_(text) {}

  /// The next event, or nothing behind the last.
  std::optional<Event> next();

 private:
  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t line_begin_ = 0;
};

}  // namespace lockstep
