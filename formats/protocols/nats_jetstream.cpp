#include "formats/protocols/nats_jetstream.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/base64.hpp"

namespace lockstep::protocols {
namespace {

using nlohmann::json;

constexpr std::size_t longest_shown_value = 60;
constexpr Duration longest_bucket_ttl = 24h * 365;

/// Removes the prefix, if the text has it.
bool skip_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

/// Removes the text up to and including the first separator, and returns what was before that.
std::string take_until(std::string_view& text, std::string_view separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + separator.size()));
  return std::string(part);
}

/// Removes "$JS.API." or "$JS.DOMAIN.API.".
bool skip_api_prefix(std::string_view& subject) {
  std::string_view rest = subject;
  if (!skip_prefix(rest, "$JS.")) return false;
  if (!rest.starts_with("API.")) take_until(rest, ".");
  if (!skip_prefix(rest, "API.")) return false;
  subject = rest;
  return true;
}

const json& json_member(const json& object, const char* name) {
  static const json absent;
  return object.is_object() && object.contains(name) ? object.at(name) : absent;
}

std::string json_text(const json& object, const char* name) {
  const json& value = json_member(object, name);
  return value.is_string() ? value.get<std::string>() : "";
}

std::uint64_t json_count(const json& object, const char* name) {
  const json& value = json_member(object, name);
  return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

std::string shown_value(std::string_view value) {
  return value.empty() ? "\"\"" : cut(dotted_bytes(value), longest_shown_value);
}

bool is_delete_marker(const NatsMessage& entry) {
  return is_one_of(entry.header("KV-Operation"), {"DEL", "PURGE"}) ||
         entry.headers.contains("Nats-Marker-Reason");
}

/// Nats-TTL has seconds, a duration of Go such as "1m30s", or "never". Zero means no limit.
Duration message_ttl(std::string_view text) {
  if (const auto seconds = parse_number<std::uint32_t>(text)) return *seconds * 1s;
  Duration total{};
  while (!text.empty()) {
    const std::size_t unit = text.find_first_not_of("0123456789.");
    const std::string part(text.substr(0, text.find_first_of("0123456789", unit)));
    Duration length{};
    if (!parse_duration(part, length) || length < 0s || length > longest_bucket_ttl - total)
      return {};
    total += length;
    text.remove_prefix(part.size());
  }
  return total;
}

Duration ttl_of_value(const NatsMessage& message, Duration of_bucket) {
  const std::string own = message.header("Nats-TTL");
  if (own == "never") return {};
  const Duration ttl = message_ttl(own);
  return ttl > 0s && (of_bucket == 0s || ttl < of_bucket) ? ttl : of_bucket;
}

Event bucket_event(const std::string& name, const std::string& bucket, DataAccess access) {
  const std::string key = access.object.empty() ? "" : "." + dotted_bytes(access.object);
  const std::string text = fmt::format("{} {}{}", to_lower(name), dotted_bytes(bucket), key);
  return {.protocol = Protocol::nats,
          .action = access.writes() ? Event::Action::write : Event::Action::read,
          .name = name,
          .shape = without_ids(text),
          .text = text,
          .database = bucket,
          .accesses = {std::move(access)}};
}

void add_lock(LockOperation::Kind kind, Event& event, const std::string& method = {}) {
  const DataAccess& access = event.accesses.front();
  const bool acquires = kind == LockOperation::Kind::acquire;
  event.locks.push_back({.kind = kind,
                         .lock = access.object,
                         .method = method,
                         .owner = acquires ? access.values.front().value.bytes : "",
                         .lease = access.ttl});
}

/// A call of the API for the stream of a bucket; nothing if it does not read or remove keys.
std::optional<Event> call_on_keys(const std::string& call, const std::string& bucket,
                                  std::string_view subject, const std::string& payload) {
  const json request = json::parse(payload, nullptr, false);
  const bool reads = is_one_of(call, {"DIRECT.GET", "STREAM.MSG.GET"});
  const std::string named = json_text(request, reads ? "last_by_subj" : "filter");
  if (subject.empty()) subject = named;
  const bool is_one_key = skip_prefix(subject, "$KV." + bucket + ".") &&
                          subject.find_first_of("*>") == std::string_view::npos;
  if (reads && is_one_key) {
    Event event = bucket_event("GET", bucket, {.object = std::string(subject)});
    add_lock(LockOperation::Kind::check, event);
    return event;
  }
  const bool purges = call == "STREAM.PURGE" && json_count(request, "keep") == 0 &&
                      json_count(request, "seq") == 0 && (is_one_key || subject.empty());
  if (!purges && call != "STREAM.DELETE") return std::nullopt;
  Event event = bucket_event(purges ? "CLEAR" : "DESTROY", bucket,
                             {.kind = DataAccess::Kind::remove, .object = std::string(subject)});
  add_lock(LockOperation::Kind::remove, event);
  return event;
}

/// `subject` is what follows the API's prefix, such as "STREAM.INFO.orders".
Event api_call(std::string_view subject, const std::string& payload) {
  std::string call = take_until(subject, ".");
  if (!subject.empty()) call += "." + take_until(subject, ".");
  if (call.ends_with(".MSG") || call.ends_with(".DURABLE")) call += "." + take_until(subject, ".");
  const std::string stream = take_until(subject, ".");
  if (stream.starts_with("KV_")) {
    if (auto event = call_on_keys(call, stream.substr(3), subject, payload)) return *event;
  }
  using enum Event::Action;
  const bool describes =
      call.ends_with("INFO") || call.ends_with("NAMES") || call.ends_with("LIST");
  const Event::Action of_consumer = call.ends_with("CREATE")   ? subscribe
                                    : call.ends_with("DELETE") ? unsubscribe
                                                               : other;
  // The name of a consumer is often random.
  const std::string text = dotted_bytes(stream.empty() ? call : call + " " + stream);
  return {.protocol = Protocol::nats,
          .action = describes                       ? setup
                    : call.starts_with("CONSUMER.") ? of_consumer
                    : call.ends_with(".GET")        ? read
                                                    : write,
          .name = "JS." + call,
          .shape = without_ids(text),
          .text = text};
}

/// The stored message in a reply to STREAM.MSG.GET, in the form of a direct get's reply.
NatsMessage stored_message(const json& stored) {
  NatsMessage entry{.payload = from_base64(json_text(stored, "data"))};
  read_nats_headers(from_base64(json_text(stored, "hdrs")), entry);
  entry.headers["Nats-Sequence"] = std::to_string(json_count(stored, "seq"));
  return entry;
}

void set_answer(Event& event, Datum value, std::string text) {
  const bool has_effect = !value.is_null();
  for (DataAccess& access : event.accesses) access.has_effect = has_effect;
  for (LockOperation& lock : event.locks) lock.succeeded = has_effect;
  event.result.rows = {{std::move(value)}};
  event.result.text = std::move(text);
}

}  // namespace

bool read_nats_headers(std::string_view block, NatsMessage& message) {
  const auto trimmed = [](std::string_view text) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
    return std::string(text.substr(0, text.find_last_not_of(' ') + 1));
  };
  if (!skip_prefix(block, "NATS/1.0")) return false;
  message.status = trimmed(take_until(block, "\r\n"));
  while (!block.empty()) {
    const std::string line = take_until(block, "\r\n");
    std::string_view value = line;
    const std::string name = take_until(value, ":");
    if (!name.empty()) message.headers.try_emplace(name, trimmed(value));
  }
  return true;
}

std::optional<Event> JetStreamReader::read_request(const NatsMessage& message) {
  std::string_view subject = message.subject;
  const bool is_api = skip_api_prefix(subject);
  if (skip_prefix(subject, "$KV.")) {
    const std::string bucket = take_until(subject, ".");
    if (!subject.empty()) return write_of(message, bucket, std::string(subject));
  }
  return is_api ? std::optional(api_call(subject, message.payload)) : std::nullopt;
}

Event JetStreamReader::write_of(const NatsMessage& message, const std::string& bucket,
                                const std::string& key) {
  using enum LockOperation::Kind;
  const NatsBucket& known = buckets_[bucket];
  // This header makes the expected revision that of other keys.
  const bool is_about_key = message.header("Nats-Expected-Last-Subject-Sequence-Subject").empty();
  const auto expected = parse_number<std::uint64_t>(
      is_about_key ? message.header("Nats-Expected-Last-Subject-Sequence") : "");
  const bool has_condition = std::ranges::any_of(message.headers, [](const auto& header) {
    return header.first.starts_with("Nats-Expected-Last-");
  });
  DataAccess access{
      .kind = DataAccess::Kind::remove, .object = key, .is_conditional = has_condition};
  access.has_other_condition = has_condition && !expected;
  if (expected > 0u) access.where = {{"revision", number_value(std::to_string(*expected))}};
  const bool removes = is_delete_marker(message);
  const bool creates = expected && (*expected == 0 || known.markers.contains(*expected));
  if (!removes) {
    access.kind = creates ? DataAccess::Kind::create : DataAccess::Kind::overwrite;
    access.values = {{"value", string_value(message.payload)}};
    access.ttl = ttl_of_value(message, known.ttl);
  }
  const char* const removal = message.header("KV-Operation") == "PURGE" ? "PURGE" : "DELETE";
  const char* const store = !has_condition ? "PUT" : expected == 0u ? "CREATE" : "UPDATE";
  Event event = bucket_event(removes ? removal : store, bucket, access);
  event.parameters = {string_value(message.payload)};
  if (!removes) event.text += " = " + shown_value(message.payload);
  if (!access.where.empty()) {
    event.shape += " if revision = ?";
    event.text += " if revision = " + access.where.front().value.bytes;
  }
  // A library finishes such a `create` with a second write, which takes the lock in any case.
  const bool finishes_create = unfinished_creates_.erase({bucket, key}) > 0;
  if (removes) {
    add_lock(has_condition ? release : remove, event);
  } else if (creates || (finishes_create && !has_condition)) {
    add_lock(acquire, event, creates ? "create" : "put");
  } else if (access.ttl > 0s) {
    add_lock(renew, event);
  }
  return event;
}

void JetStreamReader::note_stored(std::uint64_t revision, Event& write) {
  NatsBucket& bucket = buckets_[write.database];
  const DataAccess& access = write.accesses.front();
  const bool removes = access.kind == DataAccess::Kind::remove;
  const bool had_value = bucket.keys.contains(access.object);
  // A bucket that has lost its data uses its revisions again.
  if (removes) {
    bucket.markers.insert(revision);
    bucket.keys.erase(access.object);
  } else {
    bucket.markers.erase(revision);
    bucket.keys.insert(access.object);
  }
  const bool acquires =
      std::ranges::count(write.locks, LockOperation::Kind::acquire, &LockOperation::kind) > 0;
  if (acquires && !access.is_conditional && had_value) {
    write.locks.insert(write.locks.begin(),
                       {.kind = LockOperation::Kind::remove, .lock = access.object});
  }
  set_answer(write, number_value(std::to_string(revision)), fmt::format("revision {}", revision));
}

void JetStreamReader::note_refused(const std::string& description, Event& write) {
  set_answer(write, {}, description);
  const auto last = parse_number<std::uint64_t>(description.substr(description.rfind(' ') + 1));
  if (write.name != "CREATE" || !last || !buckets_[write.database].markers.contains(*last)) return;
  // Nobody has the lock. The client only learns that it must name the marker's revision.
  write.locks.front().kind = LockOperation::Kind::check;
  unfinished_creates_.emplace(write.database, write.accesses.front().object);
}

void JetStreamReader::note_found(const NatsMessage& entry, Event& read) {
  const auto revision = parse_number<std::uint64_t>(entry.header("Nats-Sequence")).value_or(0);
  if (!is_delete_marker(entry)) {
    return set_answer(read, string_value(entry.payload),
                      fmt::format("{} at revision {}", shown_value(entry.payload), revision));
  }
  buckets_[read.database].markers.insert(revision);
  set_answer(read, {}, fmt::format("deleted at revision {}", revision));
}

// The codes are from server/errors.json of nats-server: 10037 is "no message found", and 10071 and
// 10164 are "wrong last sequence".
std::string JetStreamReader::read_reply(const NatsMessage& reply, Event& request) {
  const bool gets = request.name == "GET";
  // A direct get has the stored value itself, which may be any JSON.
  const bool is_entry = reply.headers.contains("Nats-Sequence");
  const json answer = is_entry ? json() : json::parse(reply.payload, nullptr, false);
  const json& error = json_member(answer, "error");
  const std::uint64_t code = json_count(error, "err_code");
  const std::string description = dotted_bytes(json_text(error, "description"));
  const json& settings = json_member(answer, "config");
  if (gets && (code == 10037 || reply.status.starts_with("404"))) {
    set_answer(request, {}, "not found");
  } else if (!reply.status.empty()) {
    request.result.text = reply.status == "503" ? "503 no responders" : dotted_bytes(reply.status);
    return reply.status.substr(0, reply.status.find(' '));
  } else if ((code == 10071 || code == 10164) && !request.accesses.empty()) {
    note_refused(description, request);
  } else if (code != 0 || json_count(error, "code") != 0) {
    request.result.text = description;
    return std::to_string(code != 0 ? code : json_count(error, "code"));
  } else if (gets) {
    note_found(is_entry ? reply : stored_message(json_member(answer, "message")), request);
  } else if (is_one_of(request.name, {"CLEAR", "DESTROY"})) {
    set_answer(request, boolean_value(true), "OK");
  } else if (!request.accesses.empty() && json_count(answer, "seq") > 0) {
    note_stored(json_count(answer, "seq"), request);
  } else if (const std::string name = json_text(settings, "name"); name.starts_with("KV_")) {
    const std::uint64_t age = json_count(settings, "max_age");
    const bool is_limit = age <= static_cast<std::uint64_t>(longest_bucket_ttl.count());
    const Duration ttl = buckets_[name.substr(3)].ttl = Duration(is_limit ? age : 0);
    if (ttl > 0s) request.result.text = "values expire after " + to_text(ttl);
  } else if (!json_text(answer, "type").starts_with("io.nats.")) {
    request.result.text = dotted_bytes(reply.payload);
  }
  return {};
}

std::optional<Event> JetStreamReader::read_notification(const NatsMessage& message) {
  std::string_view key = message.subject;
  std::string_view ack = message.reply_to;
  if (!skip_prefix(key, "$KV.") || !skip_prefix(ack, "$JS.ACK.")) return std::nullopt;
  const std::string name = dotted_bytes(key);
  const std::string bucket = take_until(key, ".");
  // The revision follows the stream, the consumer and the count of deliveries. The longer form of
  // this subject has a domain and an account before those (ADR-37).
  for (int skipped = std::ranges::count(ack, '.') > 6 ? 5 : 3; skipped > 0; --skipped)
    take_until(ack, ".");
  const std::uint64_t revision = parse_number<std::uint64_t>(take_until(ack, ".")).value_or(0);
  const bool is_deleted = is_delete_marker(message);
  if (is_deleted) buckets_[bucket].markers.insert(revision);
  const std::string change = is_deleted ? "was deleted" : "was set";
  return Event{.protocol = Protocol::nats,
               .action = Event::Action::received,
               .name = "NOTIFICATION",
               .shape = fmt::format("notification that {} {}", without_ids(name), change),
               .text = fmt::format("learns that {} {} at revision {}", name, change, revision),
               .database = bucket};
}

}  // namespace lockstep::protocols
