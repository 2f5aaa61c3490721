#include "formats/logs/records/record_fields.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

#include "formats/history/op_field.hpp"
#include "formats/logs/heuristics/handle_ids.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/logs/records/user_fields.hpp"
#include "formats/text/clean_name.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

enum class FieldRole : std::uint8_t { time, host, who, key, token, text, ignored };

struct FieldName {
  std::string_view name;  // normalized by fold_word
  FieldRole role;
  int rank;  // the lowest wins
};

constexpr int max_owner_rank = 2;  // higher ranks are sessions, threads and processes
constexpr int max_lock_rank = 2;   // higher ranks also name things that are not locks

constexpr auto field_names = std::to_array<FieldName>({
    {"timestamp", FieldRole::time, 1},
    {"time", FieldRole::time, 2},
    {"ts", FieldRole::time, 2},
    {"datetime", FieldRole::time, 2},
    {"asctime", FieldRole::time, 2},
    {"eventtime", FieldRole::time, 2},
    {"date", FieldRole::time, 3},
    {"t", FieldRole::time, 3},
    {"tdate", FieldRole::time, 3},  // MongoDB
    {"logtime", FieldRole::time, 2},
    {"realtimetimestamp", FieldRole::time, 2},  // journalctl -o json
    {"createdat", FieldRole::time, 3},
    {"lasttimestamp", FieldRole::time, 3},  // Kubernetes events
    {"hostname", FieldRole::host, 1},
    {"host", FieldRole::host, 1},
    {"hostid", FieldRole::host, 5},
    {"podname", FieldRole::host, -1},  // several pods run on one host
    {"pod", FieldRole::host, 1},
    {"instance", FieldRole::host, 2},
    {"instanceid", FieldRole::host, 2},
    {"serviceinstanceid", FieldRole::host, 2},
    {"node", FieldRole::host, 2},
    {"nodename", FieldRole::host, 4},
    {"nodeid", FieldRole::host, 2},
    {"server", FieldRole::host, 3},
    {"serveur", FieldRole::host, 3},
    {"servidor", FieldRole::host, 3},
    {"rechner", FieldRole::host, 3},
    {"machine", FieldRole::host, 3},
    {"maschine", FieldRole::host, 3},
    {"maquina", FieldRole::host, 3},
    {"macchina", FieldRole::host, 3},
    {"сервер", FieldRole::host, 3},
    {"хост", FieldRole::host, 3},
    {"узел", FieldRole::host, 3},
    {"主机", FieldRole::host, 3},
    {"服务器", FieldRole::host, 3},
    {"节点", FieldRole::host, 3},
    {"ホスト", FieldRole::host, 3},
    {"サーバー", FieldRole::host, 3},
    {"호스트", FieldRole::host, 3},
    {"서버", FieldRole::host, 3},
    {"containername", FieldRole::host, 3},
    {"containerid", FieldRole::host, 5},
    {"container", FieldRole::host, 3},
    {"replica", FieldRole::host, 3},
    {"computer", FieldRole::host, 1},
    {"computername", FieldRole::host, 1},
    {"machinename", FieldRole::host, 1},
    {"logstream", FieldRole::host, 4},  // Amazon CloudWatch
    {"logstreamname", FieldRole::host, 4},
    {"source", FieldRole::host, 6},  // Graylog; others use it for the program
    {"worker", FieldRole::who, 1},
    {"workerid", FieldRole::who, 1},
    {"workername", FieldRole::who, 1},
    {"owner", FieldRole::who, 1},
    {"ownerid", FieldRole::who, 1},
    {"lockowner", FieldRole::who, 1},
    {"lockedby", FieldRole::who, 1},
    {"acquiredby", FieldRole::who, 1},
    {"holder", FieldRole::who, 2},
    {"holderidentity", FieldRole::who, 2},
    {"identity", FieldRole::who, 2},
    {"client", FieldRole::who, 2},
    {"clientid", FieldRole::who, 2},
    {"consumer", FieldRole::who, 2},
    {"actor", FieldRole::who, 3},
    {"session", FieldRole::who, 3},
    {"sessionid", FieldRole::who, 3},
    {"jobid", FieldRole::who, 4},
    {"thread", FieldRole::who, 4},
    {"threadname", FieldRole::who, 4},
    {"threadid", FieldRole::who, 5},
    {"goroutine", FieldRole::who, 5},
    {"pid", FieldRole::who, 6},
    {"processid", FieldRole::who, 6},
    {"process", FieldRole::who, 6},
    {"lock", FieldRole::key, 1},
    {"lockname", FieldRole::key, 1},
    {"lockkey", FieldRole::key, 1},
    {"lockid", FieldRole::key, 1},
    {"lockpath", FieldRole::key, 1},
    {"mutex", FieldRole::key, 1},
    {"lease", FieldRole::key, 2},
    {"leasename", FieldRole::key, 2},
    {"key", FieldRole::key, 3},
    {"resource", FieldRole::key, 4},
    {"resources", FieldRole::key, 4},
    {"keys", FieldRole::key, 4},
    {"locks", FieldRole::key, 4},
    {"resourceid", FieldRole::key, 4},
    {"election", FieldRole::key, 4},
    {"token", FieldRole::token, 2},
    {"fencingtoken", FieldRole::token, 1},
    {"fence", FieldRole::token, 1},
    {"message", FieldRole::text, 1},
    {"msg", FieldRole::text, 1},
    {"event", FieldRole::text, 1},
    {"eventname", FieldRole::text, 1},
    {"text", FieldRole::text, 1},
    {"textpayload", FieldRole::text, 1},  // Google Cloud
    {"line", FieldRole::text, 1},         // Grafana; others use it for a line number
    {"mt", FieldRole::text, 1},           // Serilog's compact format
    {"eventid", FieldRole::ignored, 1},
    {"ereignisid", FieldRole::ignored, 1},
    {"eventrecordid", FieldRole::ignored, 1},
    {"log", FieldRole::text, 1},
    {"body", FieldRole::text, 1},
    {"content", FieldRole::text, 1},
    {"description", FieldRole::text, 1},
    {"action", FieldRole::text, 1},
    {"operation", FieldRole::text, 1},
    {"op", FieldRole::text, 1},
    {"status", FieldRole::text, 1},
    {"outcome", FieldRole::text, 1},
    {"result", FieldRole::text, 1},
    {"acquired", FieldRole::text, 1},
});

/// Field names that mean "message" or "event" in other languages.
constexpr std::string_view translated_message_fields =
    " nachricht meldung ereignis aktion vorgang mensaje evento accion mensagem acao messaggio "
    "azione "
    "evenement bericht wiadomosc zdarzenie mesaj olay сообщение событие деиствие 消息 信息 事件 "
    "操作 "
    "动作 メッセージ イベント 動作 内容 메시지 이벤트 동작 작업 ";

/// Tries the translated names, and then the column names of operation histories.
const FieldName* find_fallback_field(std::string_view name, const std::string& plain) {
  static constexpr FieldName time{"", FieldRole::time, 3};
  static constexpr FieldName who{"", FieldRole::who, 6};
  static constexpr FieldName key{"", FieldRole::key, 4};
  static constexpr FieldName text{"", FieldRole::text, 1};
  if (is_translated_message_field(name)) return &text;
  const std::optional<NamedField> field = field_named(name);
  if (!field || field->own) return nullptr;
  switch (field->field) {
    case OpField::time: return &time;
    case OpField::process:
    case OpField::owner: return &who;
    case OpField::key: return &key;
    case OpField::f: return plain == "verb" || plain == "command" ? &text : nullptr;
    default: return nullptr;
  }
}

const FieldName* find_field(std::string_view name) {
  const std::string plain = name == "@m" ? "mt" : fold_word(name);
  const auto* found =
      std::ranges::find_if(field_names, [&](const FieldName& one) { return one.name == plain; });
  return found == field_names.end() ? find_fallback_field(name, plain) : found;
}

/// Matches "kubernetes.pod.name" as pod.name, and "attributes.lock" as lock.
const FieldName* find_dotted_field(std::string_view name) {
  if (const FieldName* whole = find_field(name)) return whole;
  const std::size_t last = name.rfind('.');
  if (last == std::string_view::npos) return nullptr;
  const std::size_t before = name.rfind('.', last - (last == 0 ? 0 : 1));
  const std::size_t from = before == std::string_view::npos || before == last ? 0 : before + 1;
  if (const FieldName* pair = find_field(name.substr(from))) return pair;
  return find_field(name.substr(last + 1));
}

/// A lock ID that is generated for each acquisition ranks below every other lock name.
const FieldName* classify_field(std::string_view name, std::string_view value) {
  static constexpr FieldName generated_id{"lockid", FieldRole::key, 5};
  const FieldName* field = find_dotted_field(name);
  return field != nullptr && field->name == "lockid" && looks_like_id(value) ? &generated_id
                                                                             : field;
}

/// Datadog's "status" field is the log level. "error" and "ok" can also be the result of a call,
/// except under the name that Datadog's API uses (docs.datadoghq.com/api/latest/logs).
bool is_status_level(std::string_view name, std::string_view value) {
  const std::string plain = fold_word(value);
  constexpr auto levels =
      std::to_array<std::string_view>({"trace", "debug", "info", "notice", "warn", "warning",
                                       "critical", "alert", "emergency", "fatal", "emerg"});
  return std::ranges::find(levels, plain) != levels.end() ||
         (name.ends_with("attributes.status") && (plain == "error" || plain == "ok"));
}

/// Datadog gives a line's origin as tags: "env:prod,pod_name:web-1".
bool is_tags_field(std::string_view name) {
  return is_one_of(name.substr(name.rfind('.') + 1), {"tags", "Tags", "ddtags"});
}

/// Node.js and Python loggers write one of these fields, and use "name" for the logger's name.
bool implies_named_logger(std::string_view name) {
  return name == "pid" || name == "v" || name == "levelname" || name == "hostname";
}

}  // namespace

bool is_translated_message_field(std::string_view name) {
  const std::string plain = fold_word(name);
  return !plain.empty() &&
         translated_message_fields.find(" " + plain + " ") != std::string_view::npos;
}

/// "result=0" does not count: it is a refusal for SETNX, but a success for most other calls.
bool denies_success(std::string_view name, std::string_view value) {
  if (yes_or_no(value) != false) return false;
  const std::string word = fold_word(name);
  return (word == "result" && value != "0") ||
         is_one_of(word, {"success", "succeeded", "successful", "ok", "locked", "acquired",
                          "obtained", "granted"});
}

void RecordFields::take_tags(std::string_view tags) {
  for (const std::string_view name : {"pod_name", "container_id", "container_name", "host"}) {
    if (const std::optional<std::string_view> value = find_field_value(tags, name))
      take(name, *value);
  }
}

void RecordFields::take_list(std::string_view name, std::span<const std::string> values) {
  if (is_tags_field(name)) {
    for (const std::string& tag : values) take_tags(tag);
    return;
  }
  const FieldName* field = find_dotted_field(name);
  if (values.empty() || field == nullptr) return;
  if (values.size() > 1 && field->role != FieldRole::key) return;
  const std::string before = record_.key;
  in_list_ = true;
  take(name, values.front());
  in_list_ = false;
  if (record_.key != before) record_.more_keys.assign(values.begin() + 1, values.end());
}

/// `known_name` is the name of the field in `field_names`.
void RecordFields::take_text(std::string_view known_name, std::string_view name,
                             std::string_view value) {
  if (known_name == "line" && value.find_first_not_of("0123456789") == std::string_view::npos) {
    return;
  }
  if (known_name == "acquired") {  // more specific than a message such as "lock attempt"
    record_.text.insert(0, yes_or_no(value) == true ? "acquired ; " : "not acquired ; ");
    return;
  }
  if (known_name == "status" && is_status_level(name, value)) return;
  value = value.substr(0, value.find_last_not_of(" \r\n") + 1);
  const bool first = record_.text.empty() || record_.text.ends_with("; ");
  record_.text += first ? "" : " ; ";
  record_.text += has_tags(value) ? without_tags(value) : std::string(value);
}

void RecordFields::take(std::string_view name, std::string_view value) {
  logger_is_named_ = logger_is_named_ || implies_named_logger(name);
  if (name == "name" && value.find('.') == std::string_view::npos) record_.name = value;
  if (logger_is_named_) record_.name.clear();
  const FieldName* field = classify_field(name, value);
  if (value.empty()) return;
  if (field == nullptr && is_tags_field(name)) return take_tags(value);
  if (const std::string_view last = name.substr(name.rfind('.') + 1); is_entity_name(last)) {
    record_.entity = value;
    record_.entity_field = fold_word(last);
  }
  if (denies_success(name.substr(name.rfind('.') + 1), value)) record_.failed = true;
  if (field == nullptr || field->role == FieldRole::ignored) return;
  if (!in_list_ && is_one_of(field->name, {"resources", "keys", "locks"})) return;  // a count
  if (field->role == FieldRole::text) return take_text(field->name, name, value);
  if (field->name == "lease" && is_duration_text(value)) return;
  if (is_one_of(field->name, {"pid", "processid"})) record_.process = value;
  // A pod or container distinguishes the owners on one host, until a thread or worker field does.
  if (record_.who.empty() && is_one_of(field->name, {"pod", "containerid", "containername"})) {
    record_.who = value;
  }
  int& rank = ranks_[static_cast<std::size_t>(field->role)];
  // resource=account and resource_id=7 together name the lock.
  if (field->name == "resource" || field->name == "resourceid") {
    (field->name == "resource" ? resource_ : resource_id_) = value;
    const bool both = rank == field->rank && !resource_.empty() && !resource_id_.empty();
    if (both) record_.key = resource_ + " " + resource_id_;
  }
  if (rank != 0 && rank <= field->rank) return;
  switch (field->role) {
    case FieldRole::time: {
      const std::optional<Timestamp> time = parse_timestamp(value);
      if (!time) return;
      record_.time = time;
      break;
    }
    case FieldRole::host: record_.host = value; break;
    case FieldRole::who:
      record_.who = value;
      record_.is_owner = field->rank <= max_owner_rank;
      break;
    case FieldRole::key:
      record_.key = value;
      record_.names_lock = field->rank <= max_lock_rank;
      record_.more_keys.clear();
      break;
    case FieldRole::token: {
      std::uint64_t token = 0;
      const auto read = std::from_chars(value.data(), value.data() + value.size(), token);
      if (read.ec != std::errc() || read.ptr != value.data() + value.size()) return;
      record_.token = token;
      break;
    }
    case FieldRole::text:
    case FieldRole::ignored: return;
  }
  rank = field->rank;
}

}  // namespace lockstep
