// The key-value store, transactions and sessions of Consul's HTTP API.
// https://developer.hashicorp.com/consul/api-docs
#include <fmt/core.h>

#include "core/without_ids.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/http_stores/store_names.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::string_view consul_keys = "/v1/kv/";
constexpr std::string_view consul_sessions = "/v1/session/";

/// Vault has the same path if its key-value engine is mounted at "kv".
bool is_consul_request(const WholeHttpMessage& request, bool) {
  const std::string path = RequestTarget(request.target).path;
  if (!request.header("x-vault-token").empty() || request.method == "POST") return false;
  const auto is_session_call = [&](std::string_view verb) {
    return path.starts_with(std::string(consul_sessions) + std::string(verb));
  };
  return path.starts_with(consul_keys) || path == "/v1/txn" || is_session_call("create") ||
         is_session_call("renew/") || is_session_call("destroy/") || is_session_call("info/");
}

/// Consul's decoder ignores the case of a member's name.
const nlohmann::json& consul_member(const nlohmann::json& object, std::string_view name) {
  for (const auto& [key, value] : members_of(object)) {
    if (to_lower(key) == to_lower(name)) return value;
  }
  return member_of(object, name);
}

std::string consul_text(const nlohmann::json& object, std::string_view name) {
  const nlohmann::json& value = consul_member(object, name);
  return value.is_string() ? value.get<std::string>() : value.is_number() ? value.dump() : "";
}

/// Such as "15s" or "1m30s". A session's TTL is at most a day.
Duration session_ttl(std::string_view text) {
  double seconds = 0;
  while (!text.empty()) {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
    text.remove_prefix(digits.size());
    const std::string_view unit = text.substr(0, text.find_first_of("0123456789."));
    text.remove_prefix(unit.size());
    const double factor = unit == "h" ? 3600 : unit == "m" ? 60 : unit == "s" ? 1 : 0;
    seconds += parse_number<double>(digits).value_or(0) * (unit == "ms" ? 1e-3 : factor);
  }
  return static_cast<std::int64_t>(std::min(seconds, 86400.0) * 1000) * 1ms;
}

/// In the terms of a transaction, which has a verb for each form of the other calls.
struct KeyOperation {
  std::string verb;
  std::string key;
  std::string value{};
  std::string index{};
  std::string session{};
};

void add_key_operation(const KeyOperation& one, Event& event) {
  using Kind = DataAccess::Kind;
  const Kind kind = one.verb.starts_with("delete")                          ? Kind::remove
                    : is_one_of(one.verb, {"set", "cas", "lock", "unlock"}) ? Kind::overwrite
                                                                            : Kind::read;
  DataAccess& access = event.accesses.emplace_back(DataAccess{kind, one.key});
  const Field session{consul_session_field, string_value(one.session)};
  if (one.verb == "cas" && one.index == "0") {
    access.kind = Kind::create;
  } else if (is_one_of(one.verb, {"cas", "delete-cas", "check-index"})) {
    access.where.push_back({"ModifyIndex", number_value(one.index)});
  } else if (is_one_of(one.verb, {"unlock", "check-session"})) {
    access.where.push_back(session);
  }
  if (one.verb.ends_with("-tree")) cover_prefix(access);
  if (one.verb == "lock") access.values.push_back(session);
  if (one.verb == "unlock") access.values.push_back({consul_session_field});
  if (kind == Kind::overwrite) {
    for (Field& field : fields_of_blob("Value", one.value, event.clock))
      access.values.push_back(std::move(field));
  }
  // A lock succeeds if the key is missing, has no session, or has this one.
  access.admits_absence = access.has_other_condition =
      is_one_of(one.verb, {"lock", "check-not-exists"});
  access.is_conditional =
      access.admits_absence || access.kind == Kind::create || !access.where.empty();
  const std::string verb = one.verb == "lock"         ? "acquire"
                           : one.verb == "unlock"     ? "release"
                           : one.verb == "cas"        ? "set"
                           : one.verb == "delete-cas" ? "delete"
                                                      : one.verb;
  event.name = ascii_upper(verb);
  append_item(event.shape, verb + " " + without_ids(one.key) + condition_text(access, true), "; ");
  append_item(
      event.text,
      verb + " " + dotted_bytes(one.key) + condition_text(access, false) + values_text(access),
      "; ");
}

void describe_key_call(const WholeHttpMessage& request, const RequestTarget& target, Event& event) {
  KeyOperation one{"get", target.path.substr(consul_keys.size()), request.body, target["cas"],
                   target["acquire"] + target["release"]};
  if (request.method == "PUT") {
    one.verb = target.has("acquire")   ? "lock"
               : target.has("release") ? "unlock"
               : target.has("cas")     ? "cas"
                                       : "set";
  } else if (request.method == "DELETE") {
    one.verb = target.has("cas") ? "delete-cas" : target.has("recurse") ? "delete-tree" : "delete";
  } else if (target.has("recurse") || target.has("keys")) {
    one.verb = "get-tree";
  }
  add_key_operation(one, event);
  if (is_one_of(target["index"], {"", "0"})) return;
  event.shape += " when it changes";
  event.text += " when it changes after index " + target["index"];
}

void describe_session_call(const WholeHttpMessage& request, const std::string& rest, Event& event) {
  using Kind = DataAccess::Kind;
  const std::string verb = rest.substr(0, rest.find('/'));
  const std::string id = rest.substr(std::min(verb.size() + 1, rest.size()));
  const Kind kind = verb == "create"    ? Kind::create
                    : verb == "renew"   ? Kind::expire
                    : verb == "destroy" ? Kind::remove
                                        : Kind::read;
  const std::string ttl = consul_text(json_in(request.body), "TTL");
  event.accesses = {{.kind = kind, .object = consul_session_prefix + id, .ttl = session_ttl(ttl)}};
  event.shape = verb + " session";
  event.name = ascii_upper(event.shape);
  event.text = event.shape + (id.empty() ? "" : " " + id) + (ttl.empty() ? "" : " with TTL " + ttl);
}

void describe_consul_request(const WholeHttpMessage& request, Event& event) {
  const RequestTarget target(request.target);
  if (target.path.starts_with(consul_keys)) return describe_key_call(request, target, event);
  if (target.path.starts_with(consul_sessions))
    return describe_session_call(request, target.path.substr(consul_sessions.size()), event);
  const nlohmann::json operations = json_in(request.body);
  for (const nlohmann::json& operation : elements_of(operations)) {
    const nlohmann::json& one = consul_member(operation, "KV");
    event.is_understood &= one.is_object();
    if (!one.is_object()) continue;
    const std::string index = consul_text(one, "Index");
    add_key_operation(
        {consul_text(one, "Verb"), consul_text(one, "Key"), from_base64(consul_text(one, "Value")),
         index.empty() ? "0" : index, consul_text(one, "Session")},
        event);
  }
  // A connection of HTTP/2 has only one decoder, which also gets the calls of the other APIs.
  const bool is_transaction = target.path == "/v1/txn";
  event.name = is_transaction ? "TXN" : request.method;
  event.shape = is_transaction ? "txn " + event.shape : event.name + " " + without_ids(target.path);
  event.text = is_transaction ? "txn " + event.text : event.name + " " + target.path;
  event.is_understood &= is_transaction || request.method == "GET";
}

void read_session_reply(const nlohmann::json& body, Event& event) {
  DataAccess& access = event.accesses.front();
  if (access.kind == DataAccess::Kind::create) {
    event.result.text = consul_text(body, "ID");
    access.object += event.result.text;
  } else if (!elements_of(body).empty()) {
    if (access.writes()) access.ttl = session_ttl(consul_text(body.front(), "TTL"));
  } else if (access.kind == DataAccess::Kind::read) {
    set_no_effect(event);
    event.result.text = "not found";
  }
}

void read_entries(const WholeHttpMessage& reply, const nlohmann::json& body, Event& event) {
  if (!event.accesses.front().range_end.empty()) {
    event.result.text.clear();
    for (const nlohmann::json& one : elements_of(body))
      append_item(event.result.text,
                  one.is_string() ? one.get<std::string>() : string_at(one, "Key"));
    return;
  }
  if (RequestTarget(event.statement).has("raw") || elements_of(body).empty())
    return set_row(fields_of_blob("Value", reply.body, event.clock), event.result);
  std::vector<Field> fields =
      fields_of_blob("Value", from_base64(string_at(body.front(), "Value")), event.clock);
  for (const char* name : {consul_session_field, "ModifyIndex"})
    add_leaves(name, member_of(body.front(), name), event.clock, fields);
  set_row(fields, event.result);
}

void read_consul_reply(const WholeHttpMessage& reply, Event& event) {
  EventResult& result = event.result;
  const nlohmann::json body = json_in(reply.body);
  const bool is_refused = event.action == Event::Action::write && body == false;
  if (is_refused || reply.status == 404 || (reply.status == 409 && event.name == "TXN")) {
    set_no_effect(event);
    if (is_refused) result.code = "false";
    result.text = is_refused ? "false" : reply.status == 404 ? "not found" : "rolled back";
  } else if (!result.is_ok()) {
    result.text = fmt::format("{} {}", reply.status, dotted_bytes(reply.body));
  } else if (event.name.ends_with(" SESSION")) {
    read_session_reply(body, event);
  } else if (is_one_of(event.name, {"GET", "GET-TREE"}) && !event.accesses.empty()) {
    read_entries(reply, body, event);
  }
}

/// Raft's ErrLeadershipLost: the next leader may still commit the entry.
WholeHttpMessage consul_error() {
  return {.status = 500,
          .headers = {{"content-type", "text/plain; charset=utf-8"}},
          .body = "rpc error making call: leadership lost while committing log"};
}

}  // namespace

const StoreApi consul_api{Protocol::consul,        is_consul_request, true,
                          describe_consul_request, read_consul_reply, consul_error};

}  // namespace lockstep::protocols
