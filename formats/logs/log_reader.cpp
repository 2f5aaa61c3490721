#include "formats/logs/log_reader.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

#include "formats/logs/heuristics/lease_text.hpp"
#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/wrappers.hpp"
#include "formats/logs/rotated_logs.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_entry_bytes = 1 << 20;
constexpr std::size_t max_unrelated_kinds = 10'000;
constexpr std::size_t max_messages_per_file = 50'000;

/// A continuation line takes its time, host and thread from the line that began the entry.
void inherit_prefix(const LogRecord& head, LogRecord& record) {
  record.time = head.time;
  record.wrapper_time = head.wrapper_time;
  if (record.host.empty()) record.host = head.host;
  if (record.who.empty()) record.who = head.who;
  if (record.process.empty()) record.process = head.process;
}

std::string with_alias(const std::string& name, const std::map<std::string, std::string>& words) {
  for (const auto& [word, meaning] : words) {  // "/locks/a/*" matches every name with that prefix
    if (word.ends_with('*') && name.starts_with(word.substr(0, word.size() - 1))) return meaning;
  }
  const auto word = words.find(name);
  return word == words.end() ? name : word->second;
}

std::array<std::size_t, 3> writer_names_of(const MatchedLine& line) {
  const auto hash = [&](MatchedLine::Text name) {
    return line.text[name].empty() ? 0 : std::hash<std::string>()(line.text[name]);
  };
  return {line.host_is_file ? 0 : hash(MatchedLine::host), hash(MatchedLine::process),
          hash(MatchedLine::who)};
}

}  // namespace

std::uint32_t LogReader::add_file(const std::string& path, std::size_t source) {
  log_.files.push_back({path, source, log_.files.size()});
  zones_.push_back(option_for_file(options_.time_zones, path));
  return static_cast<std::uint32_t>(log_.files.size() - 1);
}

void LogReader::read(std::uint32_t file, const LogText& text) {
  const std::optional<TimeFormat> format =
      option_for_file(options_.time_formats, log_.files[file].path);
  next_byte_ = 0;
  section_.clear();
  const FileResult<void> read =
      read_entries(text, !options_.lines.empty(), [&](const LogEntry& entry) {
        if (const std::string_view name = file_in_header(entry.raw.text); !name.empty()) {
          section_ = name_before_rotation(std::string(name));
        } else if (entry.raw.at.byte >= next_byte_) {
          read_entry(file, entry, format);
        }
      });
  if (read || log_.files[file].operations == 0) return;
  log_.doubt(fmt::format("{} cannot be read from line {} on: {}", log_.files[file].path,
                         read.error().at.line, read.error().text));
}

void LogReader::read_entry(std::uint32_t file, const LogEntry& entry,
                           const std::optional<TimeFormat>& format) {
  if (entry.raw.text.size() > max_entry_bytes) {
    if (!may_mention_locks(entry.raw.text) || !log_.report.ambiguities.empty()) return;
    return log_.doubt(fmt::format("line {} of {} may be about a lock, but it is longer than 1 MiB",
                                  entry.raw.at.line, log_.files[file].path));
  }
  const std::optional<std::string> rewritten =
      format ? format->normalize(entry.raw.text) : std::nullopt;
  const std::string_view text = rewritten ? *rewritten : entry.raw.text;
  const bool stands_alone = entry.head.empty() && entry.record == nullptr && (rewritten || !format);
  const MatchedLine* line = stands_alone ? shapes_.lookup(text) : nullptr;
  std::optional<MatchedLine> own;
  if (line == nullptr) {
    if (!entry.head.empty() && text.starts_with("\tat ")) return;  // a frame of a stack trace
    std::optional<LogRecord> record = entry.parse(text);
    if (!record) return;
    if (format && !rewritten) record->time = record->wrapper_time = std::nullopt;
    if (!entry.head.empty() && !record->time) {
      const std::string_view head = entry.head.substr(0, 200);
      inherit_prefix(read_log_line(format ? format->normalize_lines(head) : std::string(head), {}),
                     *record);
    }
    line = &own.emplace(matcher_.match(entry, text, std::move(*record)));
    if (stands_alone) shapes_.insert(text, *line);
  }
  if (line->pattern->act < LockAct::ignored &&
      entry.following.substr(0, 6).find("\n    ") != text.npos) {
    MatchedLine whole = *line;
    next_byte_ =
        entry.raw.at.byte + entry.raw.text.size() + add_fields_below(entry.following, whole);
    line = &own.emplace(std::move(whole));
  }
  add_line(file, *line, line->text[MatchedLine::key], entry.raw.at);
  for (const std::string& key : line->more_keys) add_line(file, *line, key, entry.raw.at);
}

/// pino-pretty prints an entry's fields on the following lines: `    lock: "orders"`. Returns the
/// size of these lines.
std::size_t LogReader::add_fields_below(std::string_view following, MatchedLine& line) const {
  RecordFields fields;
  std::size_t end = following.find('\n');
  while (following.substr(end).starts_with("\n    ")) {
    std::string_view field = following.substr(end + 1, following.find('\n', end + 1) - end - 1);
    const std::size_t size = field.size();
    field.remove_prefix(std::min(field.find_first_not_of(' '), field.size()));
    const std::size_t sign = field.find_first_of(" \t.(:");
    if (sign == field.npos || !field.substr(sign).starts_with(": ")) break;
    std::string_view value = field.substr(sign + 2, field.find_last_not_of("\"\r") - sign - 1);
    if (value.starts_with('"')) value.remove_prefix(1);
    fields.take(field.substr(0, sign), value);
    end += size + 1;
  }
  const LogRecord& record = fields.record();
  if (line.text[MatchedLine::key].empty()) line.text[MatchedLine::key] = record.key;
  if (line.text[MatchedLine::host].empty()) line.text[MatchedLine::host] = record.host;
  if (record.is_owner) line.text[MatchedLine::who] = record.who;
  return end;
}

void LogReader::add_line(std::uint32_t file, const MatchedLine& line, const std::string& key,
                         const Place& at) {
  const auto& [own, wrapper, until] = line.time;
  const LockAct act = line.pattern->act;
  if (act == LockAct::other && !own) return;
  const std::optional<Timestamp> time = own && wrapper ? combine_times(*own, *wrapper) : own;
  StoredEvent event{.byte = at.byte,
                    .kind = kind_of(file, line, key, time, at),
                    .line = static_cast<std::uint32_t>(at.line),
                    .column = static_cast<std::uint32_t>(at.column)};
  LineKind& kind = log_.kinds[event.kind];
  LogFile& counts = log_.files[file];
  ++kind.count;
  if (act < LockAct::ignored || (act == LockAct::ignored && line.pattern->program != nullptr))
    ++counts.operations;
  if (time) {
    if (act == LockAct::unknown) ++counts.unknown_lines;
    log_.timelines.observe(kind.timeline, *time, event);
    const std::string& id = line.text[MatchedLine::message_id];
    if (!id.empty() && time->open.day == DateParts::whole &&
        counts.messages.size() < max_messages_per_file) {
      counts.messages.push_back({kind.first.host, id, event.time, line.message_sent});
    }
    const std::string& lease_text = line.text[MatchedLine::lease];
    const Duration lease = until                ? time_until(*until, *time)
                           : lease_text.empty() ? Duration()
                                                : parse_lease_text(lease_text);
    if (act == LockAct::released) event.time += lease;
    event.lease_ms = static_cast<std::uint32_t>(
        std::min<std::int64_t>(lease / std::chrono::milliseconds(1), UINT32_MAX));
  }
  for (const char c : line.text[MatchedLine::qualifier]) {
    event.qualifier = static_cast<std::uint16_t>(event.qualifier * 31 + c);
  }
  const std::string& token = line.text[MatchedLine::token];
  std::from_chars(token.data(), token.data() + token.size(), event.token);
  if (act != LockAct::other && act != LockAct::ignored) {
    log_.events.add(event);
  } else if (kind.count == 1 || event.time >= kind.last.time) {
    kind.last = event;
  }
}

std::uint32_t LogReader::kind_of(std::uint32_t file, const MatchedLine& line,
                                 const std::string& key, const std::optional<Timestamp>& time,
                                 const Place& at) {
  const bool is_operation = line.pattern->act < LockAct::ignored;
  std::array<const std::string*, MatchedLine::topic + 1> names{};
  static const std::string none;
  for (std::size_t i = 0; i < names.size(); ++i)
    names[i] = is_operation || i < MatchedLine::key ? &line.text[i] : &none;
  if (is_operation) names[MatchedLine::key] = &key;
  if (names[MatchedLine::host]->empty()) names[MatchedLine::host] = &section_;
  if (!is_operation && unrelated_kinds_ >= max_unrelated_kinds) {  // They may be request IDs.
    for (const auto name : {MatchedLine::thread, MatchedLine::who}) {
      if (!owners_.contains(*names[name])) names[name] = &none;
    }
    if (!owners_.contains(*names[MatchedLine::process])) names[MatchedLine::process] = &none;
  }
  const std::array<std::uintptr_t, 3> numbers = {
      file, reinterpret_cast<std::uintptr_t>(line.pattern),
      (line.shared ? 32u : 0u) +
          (!time ? 16u
                 : static_cast<unsigned>(time->open.day) * 4 + (time->open.zoned ? 2 : 0) +
                       (time->open.twelve_hour ? 1 : 0))};
  lookup_key_.assign(reinterpret_cast<const char*>(numbers.data()), sizeof numbers);
  if (time) lookup_key_ += time->open.zone;
  for (const std::string* name : names) lookup_key_.append(1, '\0').append(*name);
  lookup_key_.append(1, '\0').append(line.text[MatchedLine::scope]);
  if (const auto known = kinds_.find(lookup_key_); known != kinds_.end()) return known->second;

  const auto name = [&](std::size_t i) { return with_alias(*names[i], options_.words); };
  const LockEvent first{.act = line.pattern->act,
                        .host = name(MatchedLine::host),
                        .who = name(MatchedLine::who),
                        .key = name(MatchedLine::key),
                        .topic = name(MatchedLine::topic),
                        .thread = name(MatchedLine::thread),
                        .process = *names[MatchedLine::process],
                        .shared = line.shared,
                        .at = at,
                        .scope = with_alias(line.text[MatchedLine::scope], options_.words)};
  if (is_operation) owners_.insert({*names[MatchedLine::who], first.process});
  unrelated_kinds_ += is_operation ? 0 : 1;
  log_.kinds.push_back(
      {.first = first,
       .pattern = line.pattern,
       .file = file,
       .timeline = log_.timelines.timeline_of(file, first.host, time, &zones_[file]),
       .example = line.message.substr(0, std::min<std::size_t>(line.message.find('\n'), 200)),
       .writer_names = writer_names_of(line)});
  return kinds_[lookup_key_] = static_cast<std::uint32_t>(log_.kinds.size() - 1);
}

void LogReader::add(const LogKind& kind, LockLog events) {
  section_.clear();
  std::map<LockAct, const EventPattern*> patterns;
  for (const LockEvent& event : events.events) {
    const EventPattern*& pattern = patterns[event.act];
    if (pattern == nullptr) {
      pattern = matcher_.intern(
          {.act = event.act, .origin = EventPattern::Origin::server, .reentrant = kind.reentrant});
    }
    MatchedLine line{.pattern = pattern,
                     .text = {event.host, event.process, event.thread, event.who, "", event.topic,
                              std::to_string(event.token)},
                     .shared = event.shared};
    line.text[MatchedLine::scope] = event.scope;
    if (event.time != WorldTime{}) {
      line.time[MatchedLine::own] =
          Timestamp{nanos(event.time), events.utc_offset_minutes, 0, event.open};
    }
    add_line(static_cast<std::uint32_t>(event.at.file), line, event.key, event.at);
  }
  for (std::string& note : events.notes) log_.report.notes.push_back(std::move(note));
  for (const std::string& ambiguity : events.ambiguities) log_.doubt(ambiguity);
  for (Unsettled& one : events.unsettled) log_.report.unsettled.push_back(std::move(one));
}

}  // namespace lockstep
