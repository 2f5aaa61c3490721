#pragma once
// Finds the messages that a picture's focus selects, and describes them.

#include <string>
#include <vector>

#include "core/trace.hpp"
#include "formats/scenario/picture_focus.hpp"

namespace lockstep::reports {

struct MessageArrow {
  std::string from;
  std::string to;
  bool arrives = true;
  bool operator==(const MessageArrow&) const = default;
};

/// The messages that one row shows.
struct MessageRow {
  MessageChoice choice;
  std::size_t entry = 0;  // of the first message: an index into Trace::entries
  std::vector<MessageArrow> arrows{};
};

/// A choice that matches no message has no row.
std::vector<MessageRow> message_rows(const Trace& trace, const PictureFocus& focus);

/// "client-1 sends “DEL lock:a” to redis-1.", followed by the note.
std::string describe_messages(const Trace& trace, const MessageRow& row);

}  // namespace lockstep::reports
