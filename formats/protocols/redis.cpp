// RESP2 and RESP3: https://redis.io/docs/latest/develop/reference/protocol-spec/
#include <deque>
#include <utility>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr int deepest_reply = 64;
constexpr std::string_view resp_types = "+-:$*_#,(!=%|~>";

/// Takes values from the front of a buffer.
class RespParser {
 public:
  explicit RespParser(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }
  bool is_malformed() const { return is_malformed_; }

  /// Returns nothing if the value is incomplete or malformed.
  std::optional<Datum> take(int depth = 0) {
    if (rest_.empty()) return std::nullopt;
    const char type = rest_.front();
    is_malformed_ = depth > deepest_reply || resp_types.find(type) == std::string_view::npos;
    const std::size_t end = rest_.find("\r\n");
    if (is_malformed_ || end == std::string_view::npos) return std::nullopt;
    const std::string line(rest_.substr(1, end - 1));
    rest_.remove_prefix(end + 2);
    if (type == '+') return Datum{Datum::Type::status, line};
    if (type == '-') return Datum{Datum::Type::error, line};
    if (type == ':' || type == ',' || type == '(') return number_value(line);
    if (type == '#') return boolean_value(line == "t");
    if (type == '_' || line == "-1") return Datum();
    const std::size_t length = parse_number<std::size_t>(line).value_or(largest_message + 1);
    is_malformed_ = length > largest_message;
    if (is_malformed_) return std::nullopt;
    if (type == '$' || type == '=' || type == '!') return take_bytes(type, length);
    Datum list{Datum::Type::list};
    for (std::size_t i = 0; i < (type == '%' || type == '|' ? 2 * length : length); ++i) {
      std::optional<Datum> item = take(depth + 1);
      if (!item) return std::nullopt;
      list.items.push_back(std::move(*item));
    }
    return type == '|' ? take(depth + 1) : list;  // Attributes precede the real value.
  }

 private:
  std::optional<Datum> take_bytes(char type, std::size_t length) {
    if (rest_.size() < length + 2) return std::nullopt;
    Datum value{type == '!' ? Datum::Type::error : Datum::Type::string,
                std::string(rest_.substr(0, length))};
    rest_.remove_prefix(length + 2);
    return value;
  }

  std::string_view rest_;
  bool is_malformed_ = false;
};

RedisWords inline_words(std::string_view line) {
  RedisWords words(1);
  for (const char c : line) {
    if (c != ' ' && c != '\r') {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

bool is_about_subscription(const Event& event) {
  return event.action == Event::Action::subscribe || event.action == Event::Action::unsubscribe;
}

class RedisDecoder final : public Decoder {
 public:
  explicit RedisDecoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override {
    while (!buffer.empty()) {
      RedisWords words;
      if (buffer.front() == '*') {
        RespParser parser(buffer);
        std::optional<Datum> array = parser.take();
        if (!array) return !parser.is_malformed();
        for (Datum& word : array->items) words.push_back(std::move(word.bytes));
        buffer = parser.rest();
      } else {
        const std::size_t end = buffer.find('\n');
        if (end == std::string_view::npos) return true;
        if (buffer.substr(0, end).find_first_of("\"'") != std::string_view::npos) return false;
        words = inline_words(buffer.substr(0, end));
        buffer.remove_prefix(end + 1);
      }
      if (!words.empty() && !request(words)) return false;
    }
    return true;
  }

  bool read_replies(std::string_view& buffer) override {
    while (!buffer.empty()) {
      RespParser parser(buffer);
      const std::optional<Datum> value = parser.take();
      if (!value) return !parser.is_malformed();
      if (is_reply(*value, buffer.front() == '>')) reply(*value);
      buffer = parser.rest();
    }
    return true;
  }

 private:
  /// Returns false if requests and replies no longer come in pairs after this command.
  bool request(const RedisWords& words) {
    Event event = redis_event(words, sink_.clock());
    event.database = database_;
    unanswered_.push_back(&sink_.add(std::move(event)));
    const std::string& name = unanswered_.back()->name;
    const bool mutes = name == "CLIENT" && words.size() > 1 && to_lower(words[1]) == "reply";
    return !mutes && !is_one_of(name, {"MONITOR", "PSYNC", "SYNC"});
  }

  /// A subscriber also gets messages, and one confirmation for each channel.
  bool is_reply(const Datum& value, bool is_push) {
    if (unanswered_.empty()) return false;
    const bool subscribes = is_about_subscription(*unanswered_.front());
    if (!is_push && !is_subscribed_ && !subscribes) return true;
    const std::string kind = value.items.empty() ? "" : value.items.front().bytes;
    if (!kind.ends_with("subscribe")) return !is_push && !kind.ends_with("message");
    is_subscribed_ = !is_push && is_truthy(value.items.back());
    return kind == to_lower(unanswered_.front()->name);
  }

  void reply(const Datum& value) {
    Event& event = *unanswered_.front();
    unanswered_.pop_front();
    event.transaction = multi_.value_or(event.index);
    if (multi_ && value.type == Datum::Type::status && value.bytes == "QUEUED") {
      return queued_.push_back(&event);
    }
    if (event.action == Event::Action::begin && value.type != Datum::Type::error) {
      multi_ = event.index;
    }
    if (event.action == Event::Action::commit || event.action == Event::Action::rollback) {
      end_multi(event, value);
    }
    executed(event, value, event.index);
  }

  /// The reply to EXEC has those of the queued commands. It is nil if a watched key has changed.
  void end_multi(Event& end, const Datum& value) {
    const std::vector<Event*> queued = std::exchange(queued_, {});
    multi_.reset();
    if (value.type != Datum::Type::list) end.action = Event::Action::rollback;
    for (std::size_t i = 0; i < queued.size(); ++i) {
      if (i < value.items.size()) {
        executed(*queued[i], value.items[i], end.index);
      } else {
        queued[i]->result = {.status = EventResult::Status::skipped, .text = "aborted"};
        sink_.complete(*queued[i]);
      }
    }
  }

  void executed(Event& event, const Datum& value, std::size_t commit) {
    event.database = database_;  // A SELECT may have been in the same pipeline.
    set_redis_reply(event, value);
    const std::optional<std::vector<ScriptCall>> calls = sink_.observe(event);
    if (!event.script.empty()) set_script_calls(event, calls);
    if (event.result.is_ok()) {
      event.committed_by = commit;
      if (event.name == "RESET") database_.clear();
      if (event.name == "SELECT" && !event.parameters.empty()) {
        database_ = event.parameters[0].bytes == "0" ? "" : event.parameters[0].bytes;
      }
    }
    sink_.complete(event);
  }

  EventSink& sink_;
  std::string database_;
  std::deque<Event*> unanswered_;
  std::optional<std::size_t> multi_;
  std::vector<Event*> queued_;
  bool is_subscribed_ = false;  // in RESP2, where messages look like replies
};

}  // namespace

Match is_redis_request(std::string_view bytes) {
  const std::size_t end = bytes.find('\n');
  if (bytes.starts_with('*')) return Match::yes;
  if (end == std::string_view::npos) return Match::no;
  const RedisWords words = inline_words(bytes.substr(0, end));
  return !words.empty() && is_redis_command(words.front()) ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_redis_decoder(EventSink& sink) {
  return std::make_unique<RedisDecoder>(sink);
}

}  // namespace lockstep::protocols
