// Lines of four fields, which become a well-formed request to NATS and its reply: the subject, the
// request's headers, the reply's headers, and a payload for both. The target `connection` covers
// the frames.
#include <fmt/core.h>

#include <sstream>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/failed_calls.hpp"
#include "tests/fuzz/targets.hpp"

namespace {

/// A semicolon in `headers` ends a line.
std::string nats_frame(const std::string& head, const std::string& headers,
                       const std::string& payload) {
  std::string block = "NATS/1.0";
  for (const char c : headers + ";;") block += c == ';' ? "\r\n" : std::string(1, c);
  return fmt::format("{} {} {}\r\n{}{}\r\n", head, block.size(), block.size() + payload.size(),
                     block, payload);
}

}  // namespace

void lockstep::fuzz::nats(std::string_view bytes) {
  protocols::EventList list;
  protocols::Conversation conversation(list);
  conversation.from_server("INFO {}\r\n");
  std::istringstream lines{std::string(bytes)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream stream(line);
    std::string fields[4];
    for (std::string& field : fields) std::getline(stream, field, '|');
    std::string& subject = fields[0];
    std::erase_if(subject, [](char c) { return c == ' ' || c == '\t' || c == '\r'; });
    if (subject.empty()) continue;
    std::string request = nats_frame("HPUB " + subject + " _INBOX.r", fields[1], fields[3]);
    conversation.from_client(request);
    conversation.from_server(nats_frame("HMSG _INBOX.r 1", fields[2], fields[3]));
    conversation.from_server(nats_frame("HMSG $KV.a.b 1 " + subject, fields[2], fields[3]));
    ensure(protocols::spoil_nats_request(request), "each request can be made to fail");
  }
  ensure(conversation.is_readable(), "no content makes well-formed frames unreadable");
  for (const Event& event : list.events) {
    ensure(event.result.status != EventResult::Status::pending, "each reply finds its request");
    for (const LockOperation& lock : event.locks)
      ensure(!lock.succeeded || event.result.is_ok(), "a failed request changes no lock");
  }
}
