// https://www.mongodb.com/docs/manual/reference/command/
#include "formats/protocols/mongodb_commands.hpp"

#include <fmt/core.h>

#include <set>

#include "core/cut.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

/// Documents may all have different fields, and each row has a value for each column.
constexpr std::size_t most_document_columns = 64;

Event::Action action_of_command(const Event& event) {
  using Action = Event::Action;
  if (std::ranges::any_of(event.accesses, &DataAccess::writes)) return Action::write;
  if (!event.accesses.empty()) return Action::read;
  if (event.name == "COMMITTRANSACTION") return Action::commit;
  if (event.name == "ABORTTRANSACTION") return Action::rollback;
  const bool is_setup = is_one_of(event.name, {"PING", "BUILDINFO", "ENDSESSIONS", "KILLCURSORS",
                                               "GETPARAMETER", "CONNECTIONSTATUS", "LOGOUT"});
  return is_setup ? Action::setup : Action::other;
}

bool changes_no_document(const std::string& name) {
  return name.starts_with("LIST") || name.ends_with("STATS") || name.ends_with("STATUS") ||
         is_one_of(name, {"CREATE", "CREATEINDEXES", "DROPINDEXES", "COLLMOD", "EXPLAIN"});
}

void add_scalars(const BsonNode& node, std::vector<Datum>& scalars) {
  if (!node.is_nested()) scalars.push_back(node.scalar);
  for (const BsonNode& child : node.children) add_scalars(child, scalars);
}

/// Options and sessions are left out, as the shell's methods do not show them either.
void add_operands(const BsonNode& statement, Event& event) {
  std::string shape;
  for (const char* key : {"key", "filter", "query", "q", "update", "u", "pipeline", "documents"}) {
    const BsonNode& operand = statement[key];
    if (!operand || (&operand == &statement.front() && !operand.is_nested())) continue;
    event.text += " " + bson_text(operand);
    shape += " " + bson_shape(operand);
    add_scalars(operand, event.parameters);
  }
  for (const std::string flag : {"upsert", "remove"}) {
    if (!is_truthy(statement[flag].scalar)) continue;
    event.text += " " + flag;
    shape += " " + flag;
  }
  if (!event.shape.ends_with(shape)) event.shape += shape;
}

void add_row(const BsonNode& document, EventResult& result) {
  if (result.rows.empty()) result.text = bson_text(document);
  std::vector<std::string>& columns = result.columns;
  for (const BsonNode& member : document.children) {
    if (columns.size() < most_document_columns && std::ranges::count(columns, member.key) == 0)
      columns.push_back(member.key);
  }
  std::vector<Datum>& row = result.rows.emplace_back();
  for (const std::string& column : columns) row.push_back(document[column].value());
}

EventResult result_in(const BsonNode& reply, const std::string& name) {
  EventResult result{.status = EventResult::Status::ok, .text = "ok"};
  const BsonNode& cursor = reply["cursor"];
  if (cursor || name == "FINDANDMODIFY") {
    result.text = "(no documents)";
    for (const BsonNode& one : cursor[name == "GETMORE" ? "nextBatch" : "firstBatch"].children)
      add_row(one, result);
    if (reply["value"].is_nested()) add_row(reply["value"], result);
    for (std::vector<Datum>& row : result.rows) row.resize(result.columns.size());
    result.row_count = cursor ? result.rows.size() : reply["lastErrorObject"]["n"].count();
  } else if (name == "DISTINCT") {
    for (const BsonNode& one : reply["values"].children) result.rows.push_back({one.value()});
    result.text = bson_text(reply["values"]);
    result.row_count = result.rows.size();
  } else if (reply["n"]) {
    result.row_count = reply["n"].count();
    result.text = fmt::format("n: {}", reply["n"].count());
    if (name == "COUNT") result.rows = {{reply["n"].scalar}};
    if (reply["nModified"])
      result.changed_rows = reply["nModified"].count() + reply["upserted"].children.size();
  }
  return result;
}

std::set<std::uint64_t> statements_in(const BsonNode& list) {
  std::set<std::uint64_t> positions;
  for (const BsonNode& one : list.children) positions.insert(one["index"].count());
  return positions;
}

/// A reply counts the matches of a whole batch, so each statement may have had one of them.
void set_effects(Event& event, const BsonNode& reply) {
  const std::set<std::uint64_t> failed = statements_in(reply["writeErrors"]);
  const std::set<std::uint64_t> upserted = statements_in(reply["upserted"]);
  std::uint64_t left = event.result.row_count.value_or(1);
  for (std::size_t i = 0; i < event.accesses.size(); ++i) {
    DataAccess& access = event.accesses[i];
    access.has_effect = left > 0 && !failed.contains(i);
    if (event.name == "INSERT") {
      left -= access.has_effect ? 1 : 0;
    } else if (access.kind == DataAccess::Kind::create) {
      access.has_effect = upserted.contains(i) || reply["lastErrorObject"]["upserted"];
    } else if (event.name == "AGGREGATE" && event.action == Event::Action::write) {
      access.has_effect = true;
    }
  }
}

}  // namespace

bool is_mongodb_handshake(const BsonNode& command) {
  return is_one_of(to_lower(command.front().key),
                   {"hello", "ismaster", "saslstart", "saslcontinue", "authenticate", "getnonce"});
}

Event mongodb_event(const BsonNode& command, WallTime clock) {
  Event event{.protocol = Protocol::mongodb,
              .name = ascii_upper(command.front().key),
              .shape = command.front().key,
              .database = command["$db"].scalar.bytes,
              .clock = clock};
  event.accesses = mongodb_accesses(event.name, command, clock);
  event.action = action_of_command(event);
  event.is_understood = event.action != Event::Action::other || changes_no_document(event.name);
  const Datum& target = (event.name == "GETMORE" ? command["collection"] : command.front()).scalar;
  if (target.type == Datum::Type::string) event.shape += " " + target.bytes;
  event.text = event.shape;
  // Other commands, such as createUser, may have a password.
  if (!event.accesses.empty()) {
    add_operands(command, event);
    for (const BsonNode& one : command[event.name == "DELETE" ? "deletes" : "updates"].children)
      add_operands(one, event);
  }
  event.text = cut(event.text, longest_text);
  return event;
}

void set_mongodb_reply(Event& event, const BsonNode& reply) {
  const bool has_run = is_truthy(reply["ok"].scalar);
  if (has_run) {
    event.result = result_in(reply, event.name);
    set_effects(event, reply);
  }
  const BsonNode& error = !has_run               ? reply
                          : reply["writeErrors"] ? reply["writeErrors"].front()
                                                 : reply["writeConcernError"];
  if (error) {
    event.result.status = EventResult::Status::error;
    event.result.code = error["code"].scalar.bytes;
    event.result.text = error["errmsg"].scalar.bytes;
  }
  event.result.text = cut(event.result.text, longest_text);
}

}  // namespace lockstep::protocols
