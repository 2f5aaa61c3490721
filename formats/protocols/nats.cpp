// The client protocol of NATS: https://docs.nats.io/reference/reference-protocols/nats-protocol
// A request is a message with a subject for its reply, and the first message to that subject is its
// result. nats_jetstream.hpp says what the requests to JetStream mean.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <vector>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/failed_calls.hpp"
#include "formats/protocols/nats_jetstream.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

struct NatsFrame {
  std::string verb{};                // in upper case
  std::vector<std::string> words{};  // the rest of its first line
  NatsMessage message{};
};

bool carries_message(const std::string& verb) {
  return is_one_of(verb, {"PUB", "HPUB", "MSG", "HMSG"});
}

std::vector<std::string> words_of_frame(std::string_view line) {
  std::vector<std::string> words;
  for (std::size_t at = line.find_first_not_of(" \t\r"); at != std::string_view::npos;) {
    const std::size_t end = line.find_first_of(" \t\r", at);
    words.emplace_back(line.substr(at, end - at));
    at = line.find_first_not_of(" \t\r", end);
  }
  return words;
}

/// Removes the first frame from the buffer, if the result is `yes`.
Match take_nats_frame(std::string_view& buffer, NatsFrame& frame) {
  // A handshake of TLS may have no line break.
  if (buffer.front() < '+' || buffer.front() > 'z') return Match::no;
  const std::size_t end = buffer.find('\n');
  if (end == std::string_view::npos) return Match::too_early;
  std::vector<std::string>& words = frame.words = words_of_frame(buffer.substr(0, end));
  frame.verb = ascii_upper(words.front());
  words.erase(words.begin());
  std::string_view rest = buffer.substr(end + 1);
  if (carries_message(frame.verb)) {
    // The words are the subject, a delivery's subscription, an optional subject, and the sizes.
    const bool has_headers = frame.verb.front() == 'H';
    const std::size_t reply_to = frame.verb.ends_with("MSG") ? 2 : 1;
    const std::size_t fewest = reply_to + (has_headers ? 2 : 1);
    if (words.size() != fewest && words.size() != fewest + 1) return Match::no;
    const auto size = parse_number<std::size_t>(words.back());
    const auto headers = parse_number<std::size_t>(has_headers ? words[words.size() - 2] : "0");
    if (!size || !headers || *headers > *size || *size > largest_message) return Match::no;
    if (rest.size() < *size + 2) return Match::too_early;
    frame.message = {.subject = words.front(),
                     .reply_to = words.size() > fewest ? words[reply_to] : "",
                     .payload = std::string(rest.substr(*headers, *size - *headers))};
    if (rest.substr(*size, 2) != "\r\n" ||
        (*headers > 0 && !read_nats_headers(rest.substr(0, *headers), frame.message)))
      return Match::no;
    rest.remove_prefix(*size + 2);
  }
  buffer = rest;
  return Match::yes;
}

bool is_inbox(std::string_view subject) {
  return subject.starts_with("_INBOX");
}

/// The subjects of inboxes and acknowledgments differ for each message.
std::string shown_subject(const std::string& subject) {
  if (is_inbox(subject)) return "_INBOX";
  return subject.starts_with("$JS.ACK.") ? "$JS.ACK" : dotted_bytes(subject);
}

Event subject_event(Event::Action action, const std::string& name, const NatsMessage& message) {
  const std::string text = to_lower(name) + " " + shown_subject(message.subject);
  const std::string& content = message.status.empty() ? message.payload : message.status;
  return {.protocol = Protocol::nats,
          .action = action,
          .name = name,
          .parameters = {string_value(message.payload)},
          .shape = without_ids(text),
          .text = content.empty() ? text : text + " " + dotted_bytes(content)};
}

class NatsDecoder final : public Decoder {
 public:
  explicit NatsDecoder(EventSink& sink) : sink_(sink), jetstream_(sink.nats_buckets()) {}

  bool read_requests(std::string_view& buffer) override {
    return read_frames(buffer, &NatsDecoder::read_from_client);
  }
  bool read_replies(std::string_view& buffer) override {
    return read_frames(buffer, &NatsDecoder::read_from_server);
  }

 private:
  bool read_frames(std::string_view& buffer, bool (NatsDecoder::*read)(const NatsFrame&)) {
    while (!buffer.empty()) {
      NatsFrame frame;
      std::string_view rest = buffer;
      const Match match = take_nats_frame(rest, frame);
      if (match == Match::too_early) return true;
      if (match == Match::no || !(this->*read)(frame)) return false;
      buffer = rest;
    }
    return true;
  }

  bool read_from_client(const NatsFrame& frame) {
    if (frame.verb.ends_with("PUB") && carries_message(frame.verb)) {
      publish(frame.message);
    } else if (frame.verb == "SUB" && frame.words.size() >= 2) {
      subscriptions_[frame.words.back()] = frame.words.front();
      note_subscription(Event::Action::subscribe, "SUBSCRIBE", frame.words.front());
    } else if (frame.verb == "UNSUB" && !frame.words.empty()) {
      // With a count, the subscription lasts for that many further messages.
      const auto known = subscriptions_.extract(frame.words.front());
      if (known && frame.words.size() == 1)
        note_subscription(Event::Action::unsubscribe, "UNSUBSCRIBE", known.mapped());
    } else if (is_one_of(frame.verb, {"CONNECT", "PING", "PONG"})) {
      sink_.mention(frame.verb);  // The options of CONNECT may have a password.
    } else {
      return false;
    }
    return true;
  }

  bool read_from_server(const NatsFrame& frame) {
    if (frame.verb.ends_with("MSG") && carries_message(frame.verb)) {
      deliver(frame.message);
    } else if (frame.verb == "-ERR") {
      std::string text = "receives the error";
      for (const std::string& word : frame.words) append_item(text, dotted_bytes(word), " ");
      receive({.protocol = Protocol::nats, .name = "ERROR", .shape = "error", .text = text});
    } else if (is_one_of(frame.verb, {"INFO", "PING", "PONG", "+OK"})) {
      sink_.mention(frame.verb);
    } else {
      return false;
    }
    return true;
  }

  void note_subscription(Event::Action action, const std::string& name, std::string subject) {
    if (is_inbox(subject)) return sink_.mention(to_lower(name) + " _INBOX");
    finish_unanswered(begin_call(sink_, subject_event(action, name, {std::move(subject)})));
  }

  void publish(const NatsMessage& message) {
    if (message.subject.starts_with("$JS.FC.")) return sink_.mention("flow control");
    const bool is_request = !message.reply_to.empty();
    std::optional<Event> event = jetstream_.read_request(message);
    if (!event)
      event = subject_event(Event::Action::write, is_request ? "REQUEST" : "PUBLISH", message);
    Event& call = begin_call(sink_, std::move(*event));
    // The messages that a consumer pulls arrive under their own subjects.
    if (!is_request || call.name == "JS.CONSUMER.MSG.NEXT") return finish_unanswered(call);
    requests_[message.reply_to] = &call;
  }

  void finish_unanswered(Event& event) {
    event.result.text = "sent";
    finish_call(sink_, event);
  }

  void deliver(const NatsMessage& message) {
    if (const auto request = requests_.extract(message.subject)) {
      Event& event = *request.mapped();
      return finish_call(sink_, event, jetstream_.read_reply(message, event));
    }
    if (message.status.starts_with("100")) return sink_.mention("heartbeat");
    std::optional<Event> event = jetstream_.read_notification(message);
    receive(event ? std::move(*event) : subject_event({}, "RECEIVES", message));
  }

  void receive(Event event) {
    event.action = Event::Action::received;
    event.text = cut(event.text, longest_text);
    event.result.status = EventResult::Status::ok;
    sink_.complete(sink_.add(std::move(event)));
  }

  EventSink& sink_;
  JetStreamReader jetstream_;
  std::map<std::string, Event*> requests_;            // by the subject of the reply
  std::map<std::string, std::string> subscriptions_;  // the subject of each ID
};

}  // namespace

Match is_nats_greeting(std::string_view bytes) {
  constexpr std::string_view greeting = "INFO {";
  if (bytes.starts_with(greeting)) return Match::yes;
  return greeting.starts_with(bytes) ? Match::too_early : Match::no;
}

std::unique_ptr<Decoder> make_nats_decoder(EventSink& sink) {
  return std::make_unique<NatsDecoder>(sink);
}

bool spoil_nats_request(std::string& bytes) {
  for (std::string_view rest = bytes; !rest.empty();) {
    const std::size_t begin = bytes.size() - rest.size();
    NatsFrame frame;
    if (take_nats_frame(rest, frame) != Match::yes) return false;
    if (frame.message.reply_to.empty()) continue;
    // No subject of JetStream starts like this, and a usual one does not either.
    bytes[bytes.find_first_not_of(" \t", begin + frame.verb.size())] = '~';
    return true;
  }
  return false;
}

}  // namespace lockstep::protocols
