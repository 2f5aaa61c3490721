// A connection to a store whose API is HTTP, in the form of connection.cpp. The second call fails,
// and the locks are read from all of them.
#include "formats/protocols/conversation.hpp"
#include "programs/events/stored_locks.hpp"
#include "tests/fuzz/targets.hpp"

void lockstep::fuzz::http_stores(std::string_view bytes) {
  protocols::EventList list;
  list.now = WallTime(1'800'000'000s);
  protocols::Conversation conversation(list);
  const Event* failed = nullptr;
  for (bool is_reply = false; !bytes.empty();) {
    const std::size_t end = std::min({bytes.find("\n<\n"), bytes.find("\n>\n"), bytes.size()});
    is_reply ? conversation.from_server(bytes.substr(0, end))
             : conversation.from_client(bytes.substr(0, end));
    ensure(failed != nullptr || !conversation.take_altered_replies(),
           "replies change only after a failure");
    if (failed == nullptr && list.events.size() > 1 && conversation.fail_call(list.events.back()))
      failed = &list.events.back();
    is_reply = bytes.substr(end).starts_with("\n<\n");
    bytes.remove_prefix(std::min(end + 3, bytes.size()));
  }
  conversation.end();
  events::StoredLocks locks;
  for (Event& event : list.events) {
    event.client = event.index % 3 == 0 ? "app-1" : "app-2";
    event.sent = event.replied = WorldTime(static_cast<std::int64_t>(event.index) * 1s);
    for (const DataAccess& access : event.accesses)
      ensure(access.key_fields <= access.where.size(), "the key is a part of `where`");
    if (is_http_store(event.protocol)) locks.learn(event);
  }
  for (Event& event : list.events) {
    if (is_http_store(event.protocol)) locks.add_locks(event);
    for (const LockOperation& lock : event.locks)
      ensure(!is_http_store(event.protocol) || lock.lease >= 0s, "no lease is negative");
  }
}
