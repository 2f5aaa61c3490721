// https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/
#include <map>
#include <utility>

#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/mongodb_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::size_t mongodb_header_size = 16;
constexpr std::uint64_t op_reply = 1;
constexpr std::uint64_t op_query = 2004;
constexpr std::uint64_t op_msg = 2013;
constexpr std::uint64_t checksum_present = 1;
constexpr std::uint64_t more_to_come = 2;

struct MongodbMessage {
  std::uint64_t id = 0;
  std::uint64_t response_to = 0;
  bool expects_reply = true;
  BsonNode body{};
};

/// Documents and sections start with their own size.
std::string_view take_sized(ByteReader& reader) {
  return reader.take(ByteReader(reader.rest()).little_endian(4));
}

/// A sequence of documents becomes an array of the body, to which it is equivalent.
std::optional<BsonNode> read_sections(ByteReader reader) {
  std::optional<BsonNode> body;
  std::vector<BsonNode> sequences;
  while (!reader.rest().empty()) {
    const std::uint64_t kind = reader.little_endian(1);
    if (kind > 1) return std::nullopt;
    if (kind == 0) {
      body = parse_bson(take_sized(reader));
      if (!body) return std::nullopt;
      continue;
    }
    ByteReader section(take_sized(reader));
    section.take(4);
    sequences.push_back({BsonNode::Kind::array, std::string(section.c_string())});
    while (!section.rest().empty()) {
      std::optional<BsonNode> document = parse_bson(take_sized(section));
      if (!document) return std::nullopt;
      sequences.back().children.push_back(std::move(*document));
    }
  }
  if (body) std::ranges::move(sequences, std::back_inserter(body->children));
  return body;
}

/// Current servers accept the older opcodes only for the handshake.
std::optional<MongodbMessage> parse_mongodb_message(ByteReader reader) {
  reader.take(4);
  MongodbMessage message{reader.little_endian(4), reader.little_endian(4)};
  const std::uint64_t opcode = reader.little_endian(4);
  const std::uint64_t flags = reader.little_endian(4);
  std::optional<BsonNode> body;
  if (opcode == op_msg) {
    message.expects_reply = (flags & more_to_come) == 0;
    const std::size_t checksum = (flags & checksum_present) != 0 ? 4 : 0;
    body = read_sections(ByteReader(reader.take(reader.rest().size() - checksum)));
  } else if (opcode == op_reply || (opcode == op_query && reader.c_string().ends_with(".$cmd"))) {
    reader.take(opcode == op_reply ? 16 : 8);
    body = parse_bson(take_sized(reader));
  }
  if (!body) return std::nullopt;
  message.body = (*body)["$query"] ? BsonNode((*body)["$query"]) : std::move(*body);
  return message;
}

class MongodbDecoder final : public Decoder {
 public:
  explicit MongodbDecoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override { return read_messages(buffer, false); }
  bool read_replies(std::string_view& buffer) override { return read_messages(buffer, true); }

 private:
  struct Awaited {
    Event* event = nullptr;
    std::vector<Event*>* related = nullptr;  // its transaction, or its attempts
    bool is_in_transaction = false;
  };

  bool read_messages(std::string_view& buffer, bool are_replies) {
    while (buffer.size() >= mongodb_header_size) {
      const std::uint64_t size = ByteReader(buffer).little_endian(4);
      if (buffer.size() < size) break;
      const auto message = parse_mongodb_message(ByteReader(buffer.substr(0, size)));
      if (!message) return false;
      are_replies ? reply(*message) : request(*message);
      buffer.remove_prefix(size);
    }
    return true;
  }

  void request(const MongodbMessage& message) {
    const BsonNode& command = message.body;
    if (is_mongodb_handshake(command)) return sink_.mention(command.front().key);
    Event& event = sink_.add(mongodb_event(command, sink_.clock()));
    event.transaction = event.index;
    event.is_observed = message.expects_reply;
    Awaited awaited{&event};
    if (command["txnNumber"]) {
      awaited.related =
          &sink_.transactions()[bson_text(command["lsid"]) + command["txnNumber"].scalar.bytes];
      awaited.related->push_back(&event);
      awaited.is_in_transaction = static_cast<bool>(command["autocommit"]);
    }
    if (awaited.is_in_transaction) {
      event.transaction = awaited.related->front()->index;
      event.isolation = Isolation::repeatable_read;  // as PostgreSQL calls snapshot isolation
    }
    if (message.expects_reply) awaited_[message.id] = awaited;
  }

  void reply(const MongodbMessage& message) {
    const auto entry = awaited_.extract(message.response_to);
    if (!entry) return;
    const Awaited& awaited = entry.mapped();
    Event& event = *awaited.event;
    set_mongodb_reply(event, message.body);
    const bool has_run = is_truthy(message.body["ok"].scalar);
    if (has_run && !awaited.is_in_transaction) {
      event.committed_by = event.index;
      if (awaited.related != nullptr) count_effect_once(event, *awaited.related);
    } else if (has_run && event.action == Event::Action::commit) {
      for (Event* const one : *awaited.related) {
        if (!one->committed_by && one->index <= event.index) one->committed_by = event.index;
      }
    }
    sink_.complete(event);
  }

  /// The server answers the repetition of a retryable write with the first result. The effect goes
  /// to the last attempt, from which the client learns that it has a lease, for example.
  static void count_effect_once(const Event& event, const std::vector<Event*>& attempts) {
    bool is_counted = false;
    for (auto one = attempts.rbegin(); one != attempts.rend(); ++one) {
      if (!(*one)->committed_by || (*one)->name != event.name) continue;
      for (DataAccess& access : (*one)->accesses) access.has_effect &= !is_counted;
      is_counted = true;
    }
  }

  EventSink& sink_;
  std::map<std::uint64_t, Awaited> awaited_;
};

}  // namespace

Match is_mongodb_request(std::string_view bytes) {
  ByteReader reader(bytes);
  const std::uint64_t size = reader.little_endian(4);
  if (bytes.size() < 4 || size <= mongodb_header_size || size >= largest_message) return Match::no;
  if (bytes.size() < mongodb_header_size) return size <= 0xffff ? Match::too_early : Match::no;
  reader.take(8);
  const std::uint64_t opcode = reader.little_endian(4);
  return opcode == op_msg || opcode == op_query ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_mongodb_decoder(EventSink& sink) {
  return std::make_unique<MongodbDecoder>(sink);
}

}  // namespace lockstep::protocols
