#include "formats/logs/line_matcher.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/logs/heuristics/doubtful_words.hpp"
#include "formats/logs/heuristics/guess.hpp"
#include "formats/logs/heuristics/lease_text.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/records/wrappers.hpp"

namespace lockstep {
namespace {

using Origin = EventPattern::Origin;

constexpr std::size_t matched_bytes = 8192;
constexpr std::size_t max_patterns = 2000;
constexpr std::size_t max_owners = 10'000;

/// The value of a field under which equal lock names usually mean different locks.
std::string find_scope(const LogEntry& entry) {
  for (const std::string_view name :
       {"tenant", "tenant_id", "tenantId", "TenantId", "org", "org_id", "orgId", "organization",
        "organization_id", "workspace", "workspace_id", "realm"}) {
    if (std::optional<std::string> value = entry.field(name)) return std::move(*value);
  }
  return {};
}

}  // namespace

LineMatcher::LineMatcher(const LogOptions& options, LogEvents& log) : options_(options), log_(log) {
  for (const std::vector<KnownProgram>* programs : {&options.programs, &known_programs()}) {
    for (const KnownProgram& program : *programs) {
      for (const LinePattern& pattern : program.messages) {
        by_keyword_[pattern.keyword()].push_back(messages_.size());
        messages_.emplace_back(&program, &pattern);
      }
    }
    if (programs == &options.programs) user_messages_ = messages_.size();
  }
  for (const LinePattern& pattern : options.lines) depends_on_digits_ |= has_digit(pattern.text());
  for (const auto& [word, meaning] : options.words) depends_on_digits_ |= has_digit(word + meaning);
  for (const UserField& field : options.fields) {
    depends_on_digits_ |= has_digit(field.name);
    user_names_lock_ |= field.role == UserField::Role::lock;
  }
}

const EventPattern* LineMatcher::intern(EventPattern pattern) {
  const auto key_of = [](const EventPattern& one) {
    return fmt::format("{} {} {}{}{}{}{}{} {} {}", static_cast<int>(one.act),
                       static_cast<int>(one.origin), one.reentrant, one.leadership, one.tentative,
                       one.ends_wait, one.proceeds, one.negated != nullptr, one.text,
                       one.program == nullptr ? "" : one.program->name);
  };
  const bool is_new = !log_.patterns.contains(key_of(pattern));
  if (is_new && pattern.origin >= Origin::word && log_.patterns.size() >= max_patterns)
    pattern.text.clear();
  return &log_.patterns.try_emplace(key_of(pattern), pattern).first->second;
}

MatchedLine LineMatcher::match(const LogEntry& entry, std::string_view text, LogRecord record) {
  std::deque<std::string> values;
  const UserField* const missing =
      apply_user_fields(record, options_.fields, [&](std::string_view name) {
        const std::optional<std::string> value = entry.field(name);
        return value ? std::optional<std::string_view>(values.emplace_back(*value)) : std::nullopt;
      });
  MatchedLine line{.time = {record.time, record.wrapper_time},
                   .host_is_file = record.host_is_file,
                   .more_keys = record.more_keys};
  if (!options_.lines.empty()) {
    match_lines(text, record, line);
  } else if (!match_messages(text, record, line)) {
    guess(record, line);
  }
  const LockAct act = line.pattern->act;
  if (act == LockAct::acquired && missing != nullptr && log_.report.ambiguities.empty()) {
    log_.doubt(fmt::format("\"{:.80}\" in line {} has no field {}, which --field names",
                           record.text, entry.raw.at.line, missing->name));
  }
  if (act == LockAct::acquired && !line.text[MatchedLine::who].empty() &&
      owners_.size() < max_owners) {
    owners_.insert(line.text[MatchedLine::who]);
  }
  if (act == LockAct::acquired || act == LockAct::renewed) {
    line.text[MatchedLine::lease] = find_lease_text(record.text);
    if (!line.time[MatchedLine::until]) line.time[MatchedLine::until] = find_end_time(record.text);
  }
  if ((act == LockAct::acquired || act == LockAct::holding) && !user_names_lock_) {
    line.text[MatchedLine::scope] = find_scope(entry);
  }
  if (act == LockAct::unknown) line.message = record.text;
  MessageLine message = parse_message_line(record.text);
  line.text[MatchedLine::message_id] = std::move(message.id);
  line.message_sent = message.sent;
  line.cacheable &= !depends_on_digits_ && line.more_keys.empty();
  return line;
}

void LineMatcher::set_names(const LockEvent& event, MatchedLine& line) const {
  line.text = {event.host,
               event.process,
               event.thread,
               event.who,
               event.key,
               event.topic,
               event.token == 0 ? "" : std::to_string(event.token)};
  line.shared = event.shared;
}

bool LineMatcher::reject_if_negated(const LinePattern& pattern, const LockEvent& event,
                                    const LogRecord& record, MatchedLine& line) {
  const bool claims_lock = event.act == LockAct::acquired || event.act == LockAct::holding;
  if (!claims_lock && event.act != LockAct::released && event.act != LockAct::dropped) return false;
  if (!(claims_lock && record.failed) && !may_negate_pattern(record.text, pattern.text(), event)) {
    return false;
  }
  // A suggested --message cannot be combined with --line, and cannot match a field.
  const bool can_suggest = options_.lines.empty() && !record.failed;
  set_names({.host = record.host, .thread = record.who, .process = record.process}, line);
  line.pattern =
      intern({.act = LockAct::unknown,
              .origin = Origin::guess,
              .text = can_suggest ? "ignore: " + pattern_of(record.text, event.key, event.who) : "",
              .negated = &pattern});
  return true;
}

void LineMatcher::match_lines(std::string_view text, const LogRecord& record, MatchedLine& line) {
  for (const LinePattern& pattern : options_.lines) {
    std::optional<LinePattern::ParsedLine> parsed = pattern.read({text, {}});
    if (!parsed || reject_if_negated(pattern, parsed->event, record, line)) continue;
    const UnwrappedLine wrappers = remove_wrappers(text);
    const bool is_wrapped = !wrappers.host.empty() || !wrappers.file.empty();
    if (parsed->event.host.empty() && is_wrapped) parsed->event.host = record.host;
    set_names(parsed->event, line);
    if (parsed->time) line.time = {parsed->time};
    line.time[MatchedLine::until] = parsed->until;
    line.pattern = intern({parsed->event.act, Origin::user, pattern.text()});
    return;
  }
  if (line.pattern != nullptr) return;
  const LockEvent event = guess_line(record, owners_).event;
  const bool is_context = event.act >= LockAct::restarted;
  set_names(is_context ? event : LockEvent{.host = record.host, .thread = record.who}, line);
  line.pattern = intern({is_context ? event.act : LockAct::mentioned, Origin::user});
}

/// The messages whose keyword is in the line, in the order of their files.
std::vector<std::size_t> LineMatcher::candidates(std::string_view message,
                                                 std::string_view text) const {
  std::vector<std::size_t> found;
  const auto add = [&](std::string_view word) {
    const auto list = by_keyword_.find(word);
    if (list != by_keyword_.end())
      found.insert(found.end(), list->second.begin(), list->second.end());
  };
  add({});
  for (const std::string_view part : {text.find(message) == text.npos ? message : "", text}) {
    for (std::size_t begin = 0, end = 0; begin < part.size(); begin = end + 1) {
      for (end = begin; end < part.size() && is_word_char(part[end]);) ++end;
      if (end > begin) add(part.substr(begin, end - begin));
    }
  }
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

bool LineMatcher::match_messages(std::string_view text, const LogRecord& record,
                                 MatchedLine& line) {
  const std::string_view message = std::string_view(record.text).substr(0, matched_bytes);
  const std::string_view own_line =
      (record.line.empty() ? text : record.line).substr(0, matched_bytes);
  for (const std::size_t candidate : candidates(message, own_line)) {
    const auto [program, pattern] = messages_[candidate];
    const auto is_in_line = [&](const std::string& marker) {
      return own_line.find(marker) != text.npos || text.find(marker) != text.npos;
    };
    line.cacheable &= !has_digit(pattern->text());
    if (!program->markers.empty() && std::ranges::none_of(program->markers, is_in_line)) continue;
    std::optional<LinePattern::ParsedLine> parsed = pattern->read({message, {}}, true);
    if (!parsed) parsed = pattern->read({own_line, {}}, true);
    if (!parsed) continue;
    LockEvent& event = parsed->event;
    if (candidate < user_messages_ && reject_if_negated(*pattern, event, record, line)) continue;
    if (event.host.empty()) event.host = record.host;
    if (event.token == 0) event.token = record.token;
    event.process = record.process;
    if (!record.is_owner && !program->per_process) event.thread = record.who;
    if (event.who.empty()) event.who = record.is_owner ? record.who : event.thread;
    if (event.key.empty() && !program->lock.empty())
      event.key = program->name + " " + program->lock;
    if (event.key.empty() || (user_names_lock_ && !record.key.empty())) event.key = record.key;
    set_names(event, line);
    if (parsed->time) line.time = {parsed->time};
    line.time[MatchedLine::until] = parsed->until;
    line.pattern = intern({event.act, program->name.empty() ? Origin::user : Origin::program,
                           pattern->text(), program, program->reentrant});
    return true;
  }
  return line.pattern != nullptr;
}

void LineMatcher::guess(LogRecord record, MatchedLine& line) {
  bool replaced = false;
  for (const auto& [word, meaning] : options_.words) {
    for (std::size_t at = 0; (at = record.text.find(word, at)) != std::string::npos;
         at += meaning.size()) {
      record.text.replace(at, word.size(), meaning);
      replaced = true;
    }
  }
  const Guess guess = guess_line(record, owners_, replaced);
  const LockAct act = guess.event.act;
  set_names(guess.event, line);
  line.text[MatchedLine::qualifier] = guess.qualifier;
  if (act == LockAct::released && record.text.find("will be released at ") != std::string::npos) {
    line.time[MatchedLine::until] = find_end_time(record.text);
  }
  const std::string_view prefix = pattern_prefix(act == LockAct::renewed ? LockAct::holding : act);
  line.pattern =
      intern({.act = act,
              .origin = replaced ? Origin::word : Origin::guess,
              .text = guess.pattern.empty() ? "" : fmt::format("{}: {}", prefix, guess.pattern),
              .leadership = guess.leadership,
              .tentative = guess.tentative,
              .likely = guess.likely,
              .ends_wait = guess.ends_wait,
              .proceeds = guess.proceeds});
}

}  // namespace lockstep
