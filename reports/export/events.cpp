// The report "events": what real programs did, with one JSON object on each line. docs/events.md
// describes the fields.
#include "core/events.hpp"

#include <array>

#include "formats/syntax/json_writer.hpp"
#include "reports/report.hpp"

namespace lockstep::reports {
namespace {

// Each list is in the order of its enumeration.
constexpr std::array protocol_names{"unknown", "redis",    "postgres",  "mysql",      "http",
                                    "file",    "output",   "zookeeper", "etcd",       "mongodb",
                                    "nats",    "dynamodb", "s3",        "kubernetes", "consul"};
constexpr std::array action_names{
    "other",     "setup",       "read", "write",   "lock", "begin",    "commit", "rollback",
    "subscribe", "unsubscribe", "open", "request", "sent", "received", "report", "print"};
constexpr std::array access_names{"read", "create", "overwrite", "adjust",
                                  "take", "expire", "remove"};
constexpr std::array operation_names{"acquire", "release", "renew",
                                     "remove",  "check",   "release_all"};
constexpr std::array status_names{"pending", "ok", "error", "skipped"};
constexpr std::array isolation_names{"default", "read uncommitted", "read committed",
                                     "repeatable read", "serializable"};
constexpr std::array attribution_names{"none", "thread", "only_request", "transaction"};

template <class Names, class Enum>
const char* name_among(const Names& names, Enum value) {
  return names.at(static_cast<std::size_t>(value));
}

template <class Number>
void optional_field(JsonWriter& json, std::string_view name, const std::optional<Number>& number) {
  number ? json.field(name, *number) : json.key(name).null();
}

void time_field(JsonWriter& json, std::string_view name, WorldTime time) {
  optional_field(json, name, time == never ? std::nullopt : std::optional(nanos(time)));
}

/// A number stays a string, because JSON's readers round large ones.
void write_data(JsonWriter& json, const std::vector<Datum>& values) {
  json.array();
  for (const Datum& value : values) {
    if (value.type == Datum::Type::list) {
      write_data(json, value.items);
    } else {
      value.is_null() ? json.null() : json.value(value.bytes);
    }
  }
  json.end();
}

void write_effects(JsonWriter& json, const Event& event) {
  json.key("accesses").array();
  for (const DataAccess& access : event.accesses) {
    json.object().field("kind", name_among(access_names, access.kind));
    json.field("object", access.object).field("has_effect", access.has_effect).end();
  }
  json.end().key("locks").array();
  for (const LockOperation& lock : event.locks) {
    json.object().field("kind", name_among(operation_names, lock.kind)).field("lock", lock.lock);
    json.field("succeeded", lock.succeeded).field("lease_ns", lock.lease.count()).end();
  }
  json.end();
}

std::string event_line(const Event& event) {
  JsonWriter json(0);
  json.object().field("index", event.index).field("client", event.client);
  json.field("server", event.server);
  optional_field(json, "connection", event.connection);
  time_field(json, "sent_ns", event.sent);
  time_field(json, "replied_ns", event.replied);
  time_field(json, "answered_ns", event.answered);
  json.field("protocol", name_among(protocol_names, event.protocol));
  json.field("action", name_among(action_names, event.action)).field("text", event.text);
  json.field("shape", event.shape).field("statement", event.statement).key("parameters");
  // AUTH, HELLO and CONFIG may have a password.
  const bool has_no_keys = event.protocol == Protocol::redis && event.accesses.empty();
  write_data(json, has_no_keys ? std::vector<Datum>() : event.parameters);
  json.field("database", event.database).field("observed", event.is_observed);
  write_effects(json, event);
  const EventResult& result = event.result;
  json.field("status", name_among(status_names, result.status)).field("code", result.code);
  json.field("reply", result.text);
  optional_field(json, "row_count", result.row_count);
  optional_field(json, "changed_rows", result.changed_rows);
  optional_field(json, "transaction", event.transaction);
  optional_field(json, "committed_by", event.committed_by);
  json.field("isolation", name_among(isolation_names, event.isolation));
  optional_field(json, "unit", event.unit);
  return json.field("attribution", name_among(attribution_names, event.attribution)).end().text();
}

std::string write_events(const Outcome& outcome) {
  std::string lines = "{\"format\":\"lockstep-events\",\"version\":1}\n";
  if (!outcome.record.events) return lines;
  for (const Event& event : outcome.record.events->events) {
    lines += event_line(event);
    if (!lines.ends_with('\n')) lines += '\n';
  }
  return lines;
}

}  // namespace

Report events() {
  return {.name = "events",
          .summary = "the statements, requests and replies of real programs, as JSON Lines",
          .file_name = "events.jsonl",
          .write = write_events,
          .on_request = true};
}

}  // namespace lockstep::reports
