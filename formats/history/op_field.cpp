#include "formats/history/op_field.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "formats/history/edn.hpp"
#include "formats/history/op_words.hpp"
#include "formats/text/suggest.hpp"
#include "formats/text/unicode.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

struct KnownName {
  std::string_view name;
  NamedField means;
};

/// The names are in the form that fold_word returns.
constexpr auto known_names = std::to_array<KnownName>({
    {"process", {OpField::process}},
    {"type", {OpField::type}},
    {"f", {OpField::f}},
    {"index", {OpField::index}},
    {"timens", {OpField::time}},
    {"key", {OpField::key}},
    {"value", {OpField::value}},
    {"owner", {OpField::owner}},
    {"token", {OpField::token}},
    {"error", {OpField::error}},
    {"time", {OpField::time, 1, false}},
    {"timeus", {OpField::time, 1'000, false}},
    {"timems", {OpField::time, 1'000'000, false}},
    {"times", {OpField::time, 1'000'000'000, false}},
    {"timestamp", {OpField::time, 0, false}},
    {"timestampns", {OpField::time, 1, false}},
    {"timestampus", {OpField::time, 1'000, false}},
    {"timestampms", {OpField::time, 1'000'000, false}},
    {"ts", {OpField::time, 0, false}},
    {"datetime", {OpField::time, 0, false}},
    {"date", {OpField::time, 0, false}},
    {"fencingtoken", {OpField::token, 1, false}},
    {"exception", {OpField::error, 1, false}},
});

/// More aliases, in English and other languages, separated by spaces.
constexpr auto field_aliases = std::to_array<std::pair<NamedField, std::string_view>>({
    {{OpField::process, 1, false},
     "client clientid worker workerid thread threadid proc pid processid "
     "prozess processus proceso processo proces surec процесс поток клиент 进程 客户端 线程 "
     "プロセス クライアント 프로세스 클라이언트"},
    {{OpField::type, 1, false},
     "kind phase status outcome result typ tipo statut estado stato etat тип статус 类型 状态 種類 "
     "種別 状態 유형 상태"},
    {{OpField::f, 1, false},
     "op operation function action func command cmd method verb "
     "vorgang aktion befehl funktion accion operacion funcion acao operacao azione operazione "
     "funzione actie operacja islem деиствие операция функция команда 操作 动作 函数 動作 関数 "
     "작업 동작"},
    {{OpField::key, 1, false},
     "lock lockname lockkey lockid resource mutex object register "
     "sperre schlussel schloss verrou cle ressource bloqueo clave recurso chave blocco chiave "
     "risorsa slot sleutel blokada klucz kilit anahtar блокировка ключ замок ресурс 锁 键 资源 "
     "ロック キー リソース 잠금 키 자원"},
    {{OpField::value, 1, false},
     "val wert valeur valor valore waarde wartosc deger значение 值 値 값"},
    {{OpField::owner, 1, false},
     "holder besitzer inhaber proprietaire detenteur propietario titular proprietario eigenaar "
     "wlasciciel sahip владелец 所有者 持有者 소유자"},
    {{OpField::time, 0, false},
     "at when zeit zeitpunkt zeitstempel uhrzeit datum temps heure horodatage hora tiempo fecha "
     "tempo data ora tijd tijdstip czas zaman tarih время дата 时间 时间戳 時刻 日時 時間 시간 "
     "시각 "
     "일시"},
});

std::string_view trimmed(std::string_view text) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  return text;
}

bool read_number(std::string_view text, std::int64_t& out) {
  const auto read = std::from_chars(text.begin(), text.end(), out);
  return read.ec == std::errc() && read.ptr == text.end();
}

/// True for the placeholders that spreadsheets and statistics tools write for a missing value.
bool is_missing(std::string_view text) {
  if (!text.empty() && text.front() >= '0' && text.front() <= '9') return false;
  if (text.find_first_not_of("-?. ") == std::string_view::npos) return true;
  const std::string plain = fold_word(text);
  // Excel errors
  if (text.starts_with('#')) return list_contains("div0 ref value name num na null", plain);
  return list_contains("na nan null none nil inf infinity", plain);
}

/// Removes thousands separators: commas, spaces, apostrophes or periods. A single period is a
/// decimal point. Returns false unless the groups have three digits.
bool without_thousands(std::string_view text, std::string& out) {
  const std::size_t first = text.find_first_of(",.' ");
  if (first == std::string_view::npos || first == 0 || first > 4) return false;
  const char sign = text[first];
  if (sign == '.' && text.find('.', first + 1) == std::string_view::npos) return false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool between = i >= first && (i - first) % 4 == 0;
    if (between != (text[i] == sign)) return false;
    if (!between) out += text[i];
  }
  return (text.size() - first) % 4 == 0;
}

/// Removes the prefix of "about 12", "ca. 12" or "~12".
std::string_view without_approx_prefix(std::string_view text) {
  if (text.empty() || (text[0] >= '0' && text[0] <= '9')) return text;
  for (const std::string_view about : {"about ", "approx. ", "approx ", "ca. ", "ca ", "circa ",
                                       "~", "etwa ", "environ ", "около ", "约", "約", "약 "}) {
    if (text.starts_with(about)) return trimmed(text.substr(about.size()));
  }
  return text;
}

}  // namespace

std::optional<NamedField> field_named(std::string_view name) {
  const auto find = [](std::string_view plain) -> std::optional<NamedField> {
    for (const KnownName& known : known_names) {
      if (known.name == plain) return known.means;
    }
    return std::nullopt;
  };
  if (const auto exact = find(name)) return exact;
  std::string plain = fold_word(name);
  if (name.find("µs") != std::string_view::npos) plain.insert(plain.rfind('s'), "u");  // a symbol
  if (const auto known = find(plain)) return known;
  for (const auto& [means, names] : field_aliases) {
    if (list_contains(names, plain)) return means;
  }
  return std::nullopt;
}

const std::vector<std::string>& op_field_names() {
  static const std::vector<std::string> names = {"index", "time_ns", "process", "type",  "f",
                                                 "key",   "value",   "owner",   "token", "error"};
  return names;
}

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int64_t number = 0;
  text = without_approx_prefix(text);
  if (read_number(text, number)) return number;
  std::string digits;
  if (without_thousands(text, digits) && read_number(digits, number)) return number;
  double real = 0;
  const auto read = std::from_chars(text.begin(), text.end(), real);
  const bool digits_alone = text.find_first_not_of("+-0123456789.eE") == std::string_view::npos;
  const bool whole = read.ec == std::errc() && read.ptr == text.end() && digits_alone &&
                     std::abs(real) < 9e18 && std::floor(real) == real;
  return whole ? std::optional(static_cast<std::int64_t>(real)) : std::nullopt;
}

bool OpFieldParser::read_time(std::int64_t unit, std::string_view text, Op& op) {
  if (is_missing(text)) {
    gaps_.push_back({.of = EventGap::Of::time});
    return true;
  }
  const std::optional<std::int64_t> whole = whole_number(text);
  double real = 0;
  const auto read = std::from_chars(text.begin(), text.end(), real);
  if (whole && unit > 0) {
    if (*whole > INT64_MAX / unit || *whole < INT64_MIN / unit) return false;
    op.time = WorldTime(Duration(*whole * unit));
  } else if (const std::optional<Timestamp> clock = parse_timestamp(text);
             clock && clock->length == text.size()) {
    if (!has_dates_) utc_offset_minutes_ = clock->utc_offset_minutes.value_or(0);
    has_dates_ = true;
    op.time = WorldTime(Duration(clock->ns));
    if (clock->open.order == DayOrder::open) {
      gaps_.push_back({.of = EventGap::Of::date, .swap = clock->open.swap});
    } else if (clock->open.order != DayOrder::settled) {
      dates_ = clock->open.order;
    }
  } else if (whole) {
    op.time = WorldTime(Duration(*whole));
  } else if (read.ec == std::errc() && read.ptr == text.end() && std::abs(real) < 1e9) {
    op.time = WorldTime(Duration(std::llround(real * static_cast<double>(std::max(unit, 1l)))));
  } else {
    return false;
  }
  return true;
}

void OpFieldParser::read_process(std::string_view text, Op& op, ProcessNames& processes) {
  // A spreadsheet writes the process 7 as 7.0.
  if (has_placeholders_ && text.ends_with(".0") &&
      text.find_first_not_of("0123456789") == text.size() - 2 && text.size() > 2)
    text.remove_suffix(2);
  // Only a number's plain spelling is that number: "01" and "1" may be two clients.
  if (std::int64_t number = 0; read_number(text, number) && std::to_string(number) == text) {
    op.process = number == nemesis_process ? number : processes.of(number);
  } else if (text.empty() || (has_placeholders_ && is_missing(text))) {
    gaps_.push_back({.of = EventGap::Of::process});
  } else {
    op.process = processes.of(text);
    if (op.owner.empty() && op.process != nemesis_process) op.owner = text;
  }
}

std::optional<std::string_view> OpFieldParser::read(NamedField named, std::string_view text, Op& op,
                                                    ProcessNames& processes) {
  const bool word =
      named.field == OpField::type || named.field == OpField::time || named.field == OpField::token;
  if (word) text = trimmed(text);
  switch (named.field) {
    case OpField::process: read_process(text, op, processes); return std::nullopt;
    case OpField::type:
      if (const std::optional<OpType> type = type_named(text)) {
        op.type = *type;
        return std::nullopt;
      }
      text = name_in(text);
      if (const std::optional<OpType> type = type_from_synonym(text)) {
        op.type = *type;
        return std::nullopt;
      }
      if (!nearest_name(std::string(text), {"invoke", "ok", "fail", "info"}).empty()) {
        return "invoke, ok, fail or info";
      }
      gaps_.push_back({.of = EventGap::Of::type, .word = std::string(text)});
      return std::nullopt;
    case OpField::f:
      if (!exact_ && text.starts_with(':')) text.remove_prefix(1);
      if (text.empty()) return "an operation name";
      op.f = name_in(text);
      return std::nullopt;
    case OpField::time:
      if (!read_time(named.unit, text, op)) return "an integer or a timestamp with a date";
      return std::nullopt;
    case OpField::token: {
      const std::optional<std::int64_t> token = is_missing(text) ? 0 : whole_number(text);
      const auto read = std::from_chars(text.begin(), text.end(), op.token);
      if (read.ec == std::errc() && read.ptr == text.end()) return std::nullopt;
      if (!token || *token < 0) return "a non-negative integer";
      op.token = static_cast<std::uint64_t>(*token);
      return std::nullopt;
    }
    case OpField::key: op.key = text; return std::nullopt;
    case OpField::owner:
      if (!text.empty()) op.owner = text;
      return std::nullopt;
    case OpField::error: op.error = text; return std::nullopt;
    case OpField::index: op.index = whole_number(text).value_or(0); return std::nullopt;
    case OpField::value: return std::nullopt;
  }
  return std::nullopt;
}

void OpFieldParser::end(HistoryFile& file) {
  for (EventGap& gap : gaps_) {
    gap.event = file.history.size();
    file.gaps.push_back(std::move(gap));
  }
  gaps_.clear();
  if (has_dates_) file.utc_offset_minutes = utc_offset_minutes_;
  if (dates_ != DayOrder::settled) file.dates = dates_;
}

}  // namespace lockstep
