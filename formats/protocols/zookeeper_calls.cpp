#include "formats/protocols/zookeeper_calls.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/session_keys.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

using ZnodeKind = ZnodeOperation::Kind;

constexpr int zk_multi = 14;
constexpr int zk_create_with_ttl = 21;
constexpr int zk_multi_read = 22;
constexpr int zk_add_watch = 106;
constexpr int zk_close_session = -11;
constexpr int zk_failed_operation = -1;

constexpr int zk_not_attempted = -2;
constexpr int zk_no_node = -101;
constexpr int zk_node_exists = -110;

struct ZnodeOpcode {
  int number;
  std::string_view name;
  ZnodeKind kind;
  bool returns_stat = false;
};

constexpr ZnodeOpcode znode_opcodes[] = {{1, "create", ZnodeKind::create},
                                         {2, "delete", ZnodeKind::remove},
                                         {3, "exists", ZnodeKind::exists, true},
                                         {4, "getData", ZnodeKind::get, true},
                                         {5, "setData", ZnodeKind::set, true},
                                         {8, "getChildren", ZnodeKind::list},
                                         {12, "getChildren", ZnodeKind::list, true},
                                         {13, "check", ZnodeKind::check},
                                         {15, "create", ZnodeKind::create, true},
                                         {19, "create", ZnodeKind::create, true},
                                         {zk_create_with_ttl, "create", ZnodeKind::create, true}};

/// At most the path of these is read, so the credentials of `auth` and `sasl` reach no event.
struct OtherOpcode {
  int number;
  std::string_view name;
  Event::Action action;
  bool has_path = false;
};

constexpr OtherOpcode other_opcodes[] = {{6, "getACL", Event::Action::read, true},
                                         {7, "setACL", Event::Action::write, true},
                                         {9, "sync", Event::Action::other, true},
                                         {11, "ping", Event::Action::setup},
                                         {zk_multi, "multi", Event::Action::read},
                                         {16, "reconfig", Event::Action::write},
                                         {17, "checkWatches", Event::Action::other, true},
                                         {18, "removeWatches", Event::Action::unsubscribe, true},
                                         {zk_multi_read, "multi", Event::Action::read},
                                         {100, "auth", Event::Action::setup},
                                         {101, "setWatches", Event::Action::setup},
                                         {102, "sasl", Event::Action::setup},
                                         {103, "getEphemerals", Event::Action::read, true},
                                         {104, "getAllChildrenNumber", Event::Action::read, true},
                                         {105, "setWatches", Event::Action::setup},
                                         {zk_add_watch, "addWatch", Event::Action::subscribe, true},
                                         {107, "whoAmI", Event::Action::setup},
                                         {zk_close_session, "closeSession", Event::Action::write}};

const ZnodeOpcode* znode_opcode(int number) {
  const auto* const found = std::ranges::find(znode_opcodes, number, &ZnodeOpcode::number);
  return found == std::end(znode_opcodes) ? nullptr : found;
}

std::string zk_error_name(int error) {
  switch (error) {
    case 0: return "";
    case -4: return "ConnectionLoss";
    case -6: return "Unimplemented";
    case -8: return "BadArguments";
    case zk_no_node: return "NoNode";
    case -102: return "NoAuth";
    case -103: return "BadVersion";
    case -108: return "NoChildrenForEphemerals";
    case zk_node_exists: return "NodeExists";
    case -111: return "NotEmpty";
    case -112: return "SessionExpired";
    case -114: return "InvalidACL";
    case -115: return "AuthFailed";
    case -118: return "SessionMoved";
    case -119: return "NotReadOnly";
    case -121: return "NoWatcher";
    default: return fmt::format("error {}", error);
  }
}

void read_create_mode(JuteReader& body, ZnodeOperation& operation) {
  for (int rules = body.int32(); rules > 0 && body.is_valid(); --rules) {
    body.int32();  // An access rule has permissions, a scheme and an ID.
    body.buffer();
    body.buffer();
  }
  // The mode is no bit mask: 5 and 6 are persistent nodes with a TTL.
  const int mode = body.int32();
  operation.is_ephemeral = mode == 1 || mode == 3;
  operation.is_sequential = mode == 2 || mode == 3 || mode == 6;
}

ZnodeOperation read_znode_request(const ZnodeOpcode& opcode, JuteReader& body, Event& event) {
  using enum ZnodeOperation::Kind;
  ZnodeOperation operation{opcode.kind};
  DataAccess& access = event.accesses.emplace_back();
  access.object = body.buffer();
  if (opcode.kind == create || opcode.kind == set)
    access.values.push_back({.value = string_value(body.buffer())});
  std::string options;
  if (opcode.kind == create) {
    read_create_mode(body, operation);
    if (opcode.number == zk_create_with_ttl) body.int64();
    access.kind = DataAccess::Kind::create;
    access.is_conditional = !operation.is_sequential;
    if (operation.is_ephemeral) options += " ephemeral";
    if (operation.is_sequential) options += " sequential";
  } else if (opcode.kind == remove || opcode.kind == set || opcode.kind == check) {
    const int version = body.int32();
    access.is_conditional = version != -1;
    if (access.is_conditional) options = fmt::format(" if version {}", version);
  } else {
    operation.watches = body.boolean();
    if (operation.watches) options = " watch";
  }
  std::string value;
  if (opcode.kind == set) {
    access.kind = DataAccess::Kind::overwrite;
    value = fmt::format(" \"{}\"", dotted_bytes(access.values.front().value.bytes));
  } else if (opcode.kind == remove) {
    access.kind = DataAccess::Kind::remove;
  }
  append_item(event.text,
              fmt::format("{} {}{}{}", opcode.name, znode_text(access.object), value, options));
  append_item(event.shape, fmt::format("{} {}{}", opcode.name, shape_of_key(access.object),
                                       without_ids(options)));
  return operation;
}

void read_children(JuteReader& body, DataAccess& access, Event& event) {
  std::vector<std::pair<std::string_view, std::string_view>> children;  // after their sequence
  for (int left = body.int32(); left > 0 && body.is_valid(); --left) {
    const std::string_view name = body.buffer();
    children.emplace_back(sequence_of_key(name), name);
  }
  std::ranges::sort(children);
  SessionFact queue{.kind = SessionFact::Kind::listed, .key = access.object};
  for (const auto& [sequence, name] : children) {
    append_item(event.result.text, znode_text(name));
    if (!sequence.empty()) queue.names.emplace_back(name);
  }
  if (children.empty()) append_item(event.result.text, "(none)");
  event.result.row_count = children.size();
  access.has_effect = !children.empty();
  event.facts.push_back(std::move(queue));
}

void read_znode_result(const ZookeeperCall& call, std::size_t index, JuteReader& body,
                       Event& event) {
  const ZnodeOperation& operation = call.operations[index];
  DataAccess& access = event.accesses[index];
  access.has_effect = true;
  if (operation.kind == ZnodeKind::list) return read_children(body, access, event);
  if (operation.watches)
    event.facts.push_back({.kind = SessionFact::Kind::watched, .key = access.object});
  if (operation.kind == ZnodeKind::create) {
    const std::string_view path = body.buffer();
    access.object = path;
    if (operation.is_sequential)
      append_item(event.result.text, znode_text(path.substr(path.rfind('/') + 1)));
    if (operation.is_ephemeral)
      event.facts.push_back({SessionFact::Kind::created, access.object, call.session});
  } else if (operation.kind == ZnodeKind::get) {
    append_item(event.result.text, fmt::format("\"{}\"", dotted_bytes(body.buffer())));
  } else if (operation.kind == ZnodeKind::exists) {
    event.result.text = "yes";
    event.result.row_count = 1;
  }
}

void note_znode_error(const ZookeeperCall& call, std::size_t index, int error, Event& event) {
  const DataAccess& access = event.accesses[index];
  if (error == zk_node_exists && call.operations[index].is_ephemeral)
    event.facts.push_back({SessionFact::Kind::refused, access.object, call.session});
  if (error == zk_no_node && !access.writes())
    event.facts.push_back({.kind = SessionFact::Kind::absent, .key = access.object});
}

/// Returns the opcode, or none at the end of the list.
std::optional<int> read_multi_header(JuteReader& body) {
  const int opcode = body.int32();
  const bool is_done = body.boolean();
  body.int32();
  return is_done || !body.is_valid() ? std::nullopt : std::optional(opcode);
}

/// If a write fails, each operation has an error: 0 before that one, and zk_not_attempted after it.
int read_multi_reply(const ZookeeperCall& call, JuteReader& body, Event& event) {
  constexpr std::size_t stat_size = 68;
  int failure = 0;
  for (std::size_t i = 0; i < call.operations.size(); ++i) {
    const std::optional<int> number = read_multi_header(body);
    if (!number) break;
    if (*number == zk_failed_operation) {
      const int error = body.int32();
      note_znode_error(call, i, error, event);
      if (failure == 0 || failure == zk_not_attempted) failure = error;
      continue;
    }
    read_znode_result(call, i, body, event);
    const ZnodeOpcode* const opcode = znode_opcode(*number);
    if (opcode != nullptr && opcode->returns_stat) body.take(stat_size);
  }
  return call.opcode == zk_multi ? failure : 0;  // Reads fail one by one.
}

}  // namespace

std::string znode_text(std::string_view path) {
  std::string_view sequence = sequence_of_key(path);
  path.remove_suffix(sequence.size());
  std::string text = with_uuids_as("…", dotted_bytes(path));
  if (sequence.starts_with("00")) {
    sequence.remove_prefix(std::min(sequence.find_first_not_of('0'), sequence.size() - 1));
    text += "…";
  }
  return text.append(sequence);
}

Event ZookeeperCall::read_request(JuteReader& body) {
  Event event{.protocol = Protocol::zookeeper, .action = Event::Action::read};
  if (const ZnodeOpcode* const single = znode_opcode(opcode)) {
    event.name = ascii_upper(std::string(single->name));
    operations.push_back(read_znode_request(*single, body, event));
    return event;
  }
  const auto* const other = std::ranges::find(other_opcodes, opcode, &OtherOpcode::number);
  const bool is_known = other != std::end(other_opcodes);
  const std::string name = is_known ? std::string(other->name) : fmt::format("opcode {}", opcode);
  event.is_understood = is_known;
  event.action = is_known ? other->action : Event::Action::other;
  event.name = ascii_upper(name);
  if (opcode == zk_multi || opcode == zk_multi_read) {
    while (const std::optional<int> number = read_multi_header(body)) {
      const ZnodeOpcode* const part = znode_opcode(*number);
      event.is_understood = part != nullptr;
      if (part == nullptr) break;
      operations.push_back(read_znode_request(*part, body, event));
    }
  } else if (opcode == zk_close_session) {
    event.facts.push_back({.kind = SessionFact::Kind::closing, .session = session});
  } else if (is_known && other->has_path) {
    const std::string path(body.buffer());
    event.text = znode_text(path);
    event.shape = shape_of_key(path);
    if (opcode == zk_add_watch) event.facts.push_back({SessionFact::Kind::watched, path});
  }
  const std::string start = event.shape.empty() ? name : name + " ";
  event.text.insert(0, start);
  event.shape.insert(0, start);
  return event;
}

std::string ZookeeperCall::read_reply(int error, JuteReader& body, Event& event) const {
  if (opcode == zk_multi || opcode == zk_multi_read)
    return zk_error_name(error != 0 ? error : read_multi_reply(*this, body, event));
  if (operations.empty()) return zk_error_name(error);
  error == 0 ? read_znode_result(*this, 0, body, event) : note_znode_error(*this, 0, error, event);
  if (error != zk_no_node || operations.front().kind != ZnodeKind::exists)
    return zk_error_name(error);
  // Client libraries return this as an answer, and raise no error.
  event.result.text = "no";
  event.result.row_count = 0;
  return "";
}

}  // namespace lockstep::protocols
