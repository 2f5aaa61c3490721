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

enum class Says : std::uint8_t { time, host, who, key, token, text, nothing };

struct FieldName {
  std::string_view name;  // small letters and digits alone
  Says says;
  int rank;  // the lowest wins
};

constexpr int weakest_owner = 2;  // of a lower rank are sessions, threads and processes

constexpr auto field_names = std::to_array<FieldName>({
    {"timestamp", Says::time, 1},
    {"time", Says::time, 2},
    {"ts", Says::time, 2},
    {"datetime", Says::time, 2},
    {"asctime", Says::time, 2},
    {"eventtime", Says::time, 2},
    {"date", Says::time, 3},
    {"t", Says::time, 3},
    {"logtime", Says::time, 2},
    {"realtimetimestamp", Says::time, 2},  // journalctl -o json
    {"createdat", Says::time, 3},
    {"lasttimestamp", Says::time, 3},  // events of Kubernetes
    {"hostname", Says::host, 1},
    {"host", Says::host, 1},
    {"hostid", Says::host, 5},
    {"podname", Says::host, -1},  // several run on one host
    {"pod", Says::host, 1},
    {"instance", Says::host, 2},
    {"instanceid", Says::host, 2},
    {"serviceinstanceid", Says::host, 2},
    {"node", Says::host, 2},
    {"nodename", Says::host, 4},
    {"nodeid", Says::host, 2},
    {"server", Says::host, 3},
    {"serveur", Says::host, 3},
    {"servidor", Says::host, 3},
    {"rechner", Says::host, 3},
    {"machine", Says::host, 3},
    {"maschine", Says::host, 3},
    {"maquina", Says::host, 3},
    {"macchina", Says::host, 3},
    {"сервер", Says::host, 3},
    {"хост", Says::host, 3},
    {"узел", Says::host, 3},
    {"主机", Says::host, 3},
    {"服务器", Says::host, 3},
    {"节点", Says::host, 3},
    {"ホスト", Says::host, 3},
    {"サーバー", Says::host, 3},
    {"호스트", Says::host, 3},
    {"서버", Says::host, 3},
    {"containername", Says::host, 3},
    {"containerid", Says::host, 5},
    {"container", Says::host, 3},
    {"replica", Says::host, 3},
    {"computer", Says::host, 1},
    {"computername", Says::host, 1},
    {"machinename", Says::host, 1},
    {"logstream", Says::host, 4},  // Amazon CloudWatch
    {"logstreamname", Says::host, 4},
    {"source", Says::host, 6},  // Graylog; elsewhere the program
    {"worker", Says::who, 1},
    {"workerid", Says::who, 1},
    {"workername", Says::who, 1},
    {"owner", Says::who, 1},
    {"ownerid", Says::who, 1},
    {"lockowner", Says::who, 1},
    {"lockedby", Says::who, 1},
    {"acquiredby", Says::who, 1},
    {"holder", Says::who, 2},
    {"holderidentity", Says::who, 2},
    {"identity", Says::who, 2},
    {"client", Says::who, 2},
    {"clientid", Says::who, 2},
    {"consumer", Says::who, 2},
    {"actor", Says::who, 3},
    {"session", Says::who, 3},
    {"sessionid", Says::who, 3},
    {"jobid", Says::who, 4},
    {"thread", Says::who, 4},
    {"threadname", Says::who, 4},
    {"threadid", Says::who, 5},
    {"goroutine", Says::who, 5},
    {"pid", Says::who, 6},
    {"processid", Says::who, 6},
    {"process", Says::who, 6},
    {"lock", Says::key, 1},
    {"lockname", Says::key, 1},
    {"lockkey", Says::key, 1},
    {"lockid", Says::key, 1},
    {"lockpath", Says::key, 1},
    {"mutex", Says::key, 1},
    {"lease", Says::key, 2},
    {"leasename", Says::key, 2},
    {"key", Says::key, 3},
    {"resource", Says::key, 4},
    {"resources", Says::key, 4},
    {"keys", Says::key, 4},
    {"locks", Says::key, 4},
    {"resourceid", Says::key, 4},
    {"election", Says::key, 4},
    {"token", Says::token, 2},
    {"fencingtoken", Says::token, 1},
    {"fence", Says::token, 1},
    {"message", Says::text, 1},
    {"msg", Says::text, 1},
    {"event", Says::text, 1},
    {"eventname", Says::text, 1},
    {"text", Says::text, 1},
    {"textpayload", Says::text, 1},  // Google Cloud
    {"line", Says::text, 1},         // Grafana; elsewhere the number of one
    {"mt", Says::text, 1},           // Serilog's compact format
    {"eventid", Says::nothing, 1},
    {"ereignisid", Says::nothing, 1},
    {"eventrecordid", Says::nothing, 1},
    {"log", Says::text, 1},
    {"body", Says::text, 1},
    {"content", Says::text, 1},
    {"description", Says::text, 1},
    {"action", Says::text, 1},
    {"operation", Says::text, 1},
    {"op", Says::text, 1},
    {"status", Says::text, 1},
    {"outcome", Says::text, 1},
    {"result", Says::text, 1},
    {"acquired", Says::text, 1},
});

/// "Nachricht" and the like, in other languages.
constexpr std::string_view messages_elsewhere =
    " nachricht meldung ereignis aktion vorgang mensaje evento accion mensagem acao messaggio "
    "azione "
    "evenement bericht wiadomosc zdarzenie mesaj olay сообщение событие действие 消息 信息 事件 "
    "操作 "
    "动作 メッセージ イベント 動作 内容 메시지 이벤트 동작 작업 ";

/// Names that tables of operations have, too.
const FieldName* known_elsewhere(std::string_view name, const std::string& plain) {
  static constexpr FieldName time{"", Says::time, 3};
  static constexpr FieldName who{"", Says::who, 6};
  static constexpr FieldName key{"", Says::key, 4};
  static constexpr FieldName text{"", Says::text, 1};
  if (names_message_elsewhere(name)) return &text;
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

const FieldName* known(std::string_view name) {
  const std::string plain = name == "@m" ? "mt" : plain_word(name);
  const auto* found = std::find_if(field_names.begin(), field_names.end(),
                                   [&](const FieldName& one) { return one.name == plain; });
  return found == field_names.end() ? known_elsewhere(name, plain) : found;
}

/// "kubernetes.pod.name" is known as pod.name, "attributes.lock" as lock.
const FieldName* meaning(std::string_view name) {
  if (const FieldName* whole = known(name)) return whole;
  const std::size_t last = name.rfind('.');
  if (last == std::string_view::npos) return nullptr;
  const std::size_t before = name.rfind('.', last - (last == 0 ? 0 : 1));
  const std::size_t from = before == std::string_view::npos || before == last ? 0 : before + 1;
  if (const FieldName* pair = known(name.substr(from))) return pair;
  return known(name.substr(last + 1));
}

/// An id that is drawn for each hold says less than whatever else names the lock.
const FieldName* meaning_with(std::string_view name, std::string_view value) {
  static constexpr FieldName drawn_id{"lockid", Says::key, 5};
  const FieldName* field = meaning(name);
  return field != nullptr && field->name == "lockid" && is_an_id(value) ? &drawn_id : field;
}

/// What Datadog calls the status of a line is its level. An "error" may be what came of a call, but
/// not where its API has that of the line (docs.datadoghq.com/api/latest/logs).
bool is_level(std::string_view name, std::string_view value) {
  const std::string plain = plain_word(value);
  constexpr auto levels =
      std::to_array<std::string_view>({"trace", "debug", "info", "notice", "warn", "warning",
                                       "critical", "alert", "emergency", "fatal", "emerg"});
  return std::find(levels.begin(), levels.end(), plain) != levels.end() ||
         (name.ends_with("attributes.status") && (plain == "error" || plain == "ok"));
}

/// Datadog tells where a line came from as "env:prod,pod_name:web-1".
bool names_tags(std::string_view name) {
  return is_one_of(name.substr(name.rfind('.') + 1), {"tags", "Tags", "ddtags"});
}

/// The loggers of Node.js and Python have a name of their own, and one of these beside it.
bool has_named_logger(std::string_view name) {
  return name == "pid" || name == "v" || name == "levelname" || name == "hostname";
}

}  // namespace

bool names_message_elsewhere(std::string_view name) {
  const std::string plain = plain_word(name);
  return !plain.empty() && messages_elsewhere.find(" " + plain + " ") != std::string_view::npos;
}

/// A result of 0 is a refusal of SETNX, and a success of most other things.
bool denies_success(std::string_view name, std::string_view value) {
  if (yes_or_no(value) != false) return false;
  const std::string word = plain_word(name);
  return (word == "result" && value != "0") ||
         is_one_of(word, {"success", "succeeded", "successful", "ok", "locked", "acquired",
                          "obtained", "granted"});
}

void RecordFields::take_tags(std::string_view tags) {
  for (const std::string_view name : {"pod_name", "container_id", "container_name", "host"}) {
    if (const std::optional<std::string_view> value = value_in(tags, name)) take(name, *value);
  }
}

void RecordFields::take_list(std::string_view name, std::span<const std::string> values) {
  if (names_tags(name)) {
    for (const std::string& tag : values) take_tags(tag);
    return;
  }
  const FieldName* field = meaning(name);
  if (values.empty() || field == nullptr) return;
  if (values.size() > 1 && field->says != Says::key) return;
  const std::string before = record_.key;
  lists_ = true;
  take(name, values.front());
  lists_ = false;
  if (record_.key != before) record_.more_keys.assign(values.begin() + 1, values.end());
}

void RecordFields::take(std::string_view name, std::string_view value) {
  logger_is_named_ = logger_is_named_ || has_named_logger(name);
  if (name == "name" && value.find('.') == std::string_view::npos) record_.name = value;
  if (logger_is_named_) record_.name.clear();
  const FieldName* field = meaning_with(name, value);
  if (value.empty()) return;
  if (field == nullptr && names_tags(name)) return take_tags(value);
  if (const std::string_view last = name.substr(name.rfind('.') + 1); names_a_thing(last)) {
    record_.thing = value;
    record_.kind_of_thing = plain_word(last);
  }
  if (denies_success(name.substr(name.rfind('.') + 1), value)) record_.failed = true;
  if (field == nullptr || field->says == Says::nothing) return;
  if (!lists_ && is_one_of(field->name, {"resources", "keys", "locks"})) return;  // how many
  if (field->says == Says::text) {
    if (field->name == "line" && value.find_first_not_of("0123456789") == std::string_view::npos) {
      return;
    }
    if (field->name == "acquired") {  // "lock attempt" says less
      record_.text.insert(0, yes_or_no(value) == true ? "acquired ; " : "not acquired ; ");
      return;
    }
    if (field->name == "status" && is_level(name, value)) return;
    value = value.substr(0, value.find_last_not_of(" \r\n") + 1);
    const bool first = record_.text.empty() || record_.text.ends_with("; ");
    record_.text += first ? "" : " ; ";
    record_.text += has_tags(value) ? without_tags(value) : std::string(value);
    return;
  }
  if (field->name == "lease" && is_length_of_time(value)) return;
  // Beside a host, these tell apart who runs on it, until a thread or a worker does.
  if (record_.who.empty() && is_one_of(field->name, {"pod", "containerid", "containername"})) {
    record_.who = bare_name(value, copy_);
  }
  int& rank = ranks_[static_cast<std::size_t>(field->says)];
  if (field->name == "resource" || field->name == "resourceid") {  // account, and 7: both tell it
    (field->name == "resource" ? resource_ : resource_id_) = bare_name(value, copy_);
    const bool both = rank == field->rank && !resource_.empty() && !resource_id_.empty();
    if (both) record_.key = resource_ + " " + resource_id_;
  }
  if (rank != 0 && rank <= field->rank) return;
  switch (field->says) {
    case Says::time: {
      const std::optional<ClockText> time = read_clock(value);
      if (!time) return;
      record_.time = time;
      break;
    }
    case Says::host: record_.host = bare_name(value, copy_); break;
    case Says::who:
      record_.who = bare_name(value, copy_);
      record_.is_owner = field->rank <= weakest_owner;
      break;
    case Says::key:
      record_.key = bare_name(value, copy_);
      record_.more_keys.clear();
      break;
    case Says::token: {
      std::uint64_t token = 0;
      const auto read = std::from_chars(value.data(), value.data() + value.size(), token);
      if (read.ec != std::errc() || read.ptr != value.data() + value.size()) return;
      record_.token = token;
      break;
    }
    case Says::text:
    case Says::nothing: return;
  }
  rank = field->rank;
}

}  // namespace lockstep
