// The bytes of a connection. Lines that are only "<" or ">" say who sends the bytes after them.
#include "checker/usage/session_entries.hpp"
#include "formats/protocols/conversation.hpp"
#include "tests/fuzz/targets.hpp"

void lockstep::fuzz::connection(std::string_view bytes) {
  protocols::EventList list;
  protocols::Conversation conversation(list);
  for (bool is_reply = false; !bytes.empty();) {
    const std::size_t end = std::min({bytes.find("\n<\n"), bytes.find("\n>\n"), bytes.size()});
    is_reply ? conversation.from_server(bytes.substr(0, end))
             : conversation.from_client(bytes.substr(0, end));
    is_reply = bytes.substr(end).starts_with("\n<\n");
    bytes.remove_prefix(std::min(end + 3, bytes.size()));
  }
  conversation.end();
  for (const Event& event : list.events) {
    ensure(event.committed_by.value_or(event.index) >= event.index, "a commit follows its write");
    ensure(event.transaction.value_or(0) <= event.index,
           "a transaction begins with its first event");
  }
  EventLog log{.events = std::move(list.events), .connections = {ObservedConnection()}};
  for (Event& event : log.events) event.replied = event.answered = event.sent;
  for (const SessionEntry& entry : session_entries(log)) {
    ensure(entry.release == nullptr || entry.release->index >= entry.creation->index,
           "a key is released after its creation");
  }
}
