#include "formats/logs/holds/doubts.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "formats/logs/holds/lock_names.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

bool is_guessed(const LineKind& kind) {
  return kind.pattern->origin == EventPattern::Origin::guess;
}

/// Finds a hold by another owner on another lock among the newest ones.
const Holder* find_other(const Holders& holds, const Holder& holder) {
  int left = 8;
  for (auto one = holds.rbegin(); one != holds.rend() && left > 0; ++one, --left) {
    const Holder* const other = one->second;
    if (other->owner != holder.owner && other->lock != holder.lock) return other;
  }
  return nullptr;
}

bool name_different_writers(const LineKind& a, const LineKind& b) {
  return !std::ranges::equal(a.writer_names, b.writer_names, [](std::size_t x, std::size_t y) {
    return x == y || x == 0 || y == 0;
  });
}

}  // namespace

bool Doubts::is_first(const char* sort, const LockState& lock) {
  return reported_.emplace(sort, &lock).second;
}

/// Omits the date or the year if the log has none.
std::string Doubts::time_of(const LineMark& mark) const {
  const std::string text =
      format_timestamp(nanos(mark.time), log_.report.utc_offset_minutes.value_or(0));
  if (text.starts_with("1970-")) return text.substr(text.find(' ') + 1);
  return text.starts_with("197") ? text.substr(text.find('-') + 1) : text;
}

std::string Doubts::place_of(const LineMark& mark) const {
  const auto file = std::ranges::find_if(
      log_.files, [&](const LogFile& one) { return one.source == mark.at.file && !one.skipped; });
  return fmt::format("{}:{}", file->path, mark.at.line);
}

/// If a guessed pattern gives inconsistent events, it may be wrong about the other lines too.
void Doubts::inconsistent(const LineKind& kind, const std::string& why) {
  log_.doubt(why, is_guessed(kind));
  if (is_guessed(kind)) advice_.confirm(*kind.pattern);
}

/// A line that occurs once in a hold without an end, and in no hold that has one, may be its end.
void Doubts::suggest_release(const Holder& holder) {
  for (const auto& [pattern, count] : holder.unexplained) {
    if (count > 1 || within_holds_.contains(pattern)) continue;
    return advice_.suggest(*pattern, LockAct::dropped);
  }
}

void Doubts::on_unexplained(Holder& holder, const LineKind& kind) {
  constexpr std::size_t most = 8;
  if (!is_guessed(kind) || kind.first.act > LockAct::unknown) return;
  auto& lines = holder.unexplained;
  const auto known =
      std::ranges::find_if(lines, [&](const auto& one) { return one.first == kind.pattern; });
  if (known != lines.end()) {
    ++known->second;
  } else if (lines.size() < most) {  // A line with a known verb is the last resort.
    const auto is_mention = [](const auto& one) { return one.first->act == LockAct::mentioned; };
    const bool is_unknown = kind.first.act == LockAct::unknown;
    lines.emplace(is_unknown ? std::ranges::find_if(lines, is_mention) : lines.end(), kind.pattern,
                  1);
  }
}

/// Nested acquisitions look exactly like an overlap of two processes with one name, so the message
/// must not suggest a reentrant model.
void Doubts::acquired_twice(const Holder& holder, const MarkedLine& line) {
  const EventPattern& first = *holder.begin.kind->pattern;
  const bool are_alike = &first == line.kind->pattern || !is_guessed(*line.kind);
  if (!are_alike)
    advice_.suggest(first.tentative ? first : *line.kind->pattern,
                    first.tentative ? LockAct::requested : LockAct::holding);
  suggest_release(holder);
  if (!is_first("twice", *holder.lock)) return;
  inconsistent(
      *line.kind,
      fmt::format(
          "{} acquires {} twice in a row, at {} and {}; {}", holder.name(), holder.lock->label(),
          place_of(holder.begin.mark), place_of(line.mark),
          are_alike
              ? "if several processes write under this name, pass a file for each, or name the "
                "owner with --field NAME=owner"
              : "the two lines may be about one acquisition"));
}

void Doubts::acquisition_is_missing(const Holder& holder, const MarkedLine& line) {
  const MarkedLine& unknown = holder.owner->host->last_unknown;
  if (unknown.kind != nullptr && unknown.mark.order > holder.last.mark.order) {
    advice_.suggest(*unknown.kind->pattern, LockAct::acquired);
  }
  // The release may be a clean-up after a failed attempt, or the attempt may have succeeded.
  const bool follows_refusal = holder.last.kind != nullptr &&
                               holder.last.kind->first.act == LockAct::refused &&
                               holder.lock->has_acquisitions;
  if (follows_refusal) advice_.suggest(*holder.last.kind->pattern, LockAct::refused);
  const bool is_start_of_log = holder.holds_at_release == 0 && holder.lock->holds == 0;
  // The hold began after the owner's last line, and nobody else has held the lock since then.
  const std::optional<LineMark>& free_since = holder.lock->previous.end;
  const bool was_free =
      holder.lock->holders.empty() && free_since && free_since->time < holder.last.mark.time;
  const bool is_uncontended = (holder.holds_at_release == holder.lock->holds || was_free) &&
                              line.kind->first.act == LockAct::holding;
  if (is_start_of_log && line.kind->first.act != LockAct::holding &&
      is_first("start", *holder.lock) && log_.report.notes.size() < 10) {
    log_.report.notes.push_back(fmt::format(
        "no line says when {} acquired {}; it is assumed to have held it just before {}",
        holder.name(), holder.lock->label(), place_of(line.mark)));
  }
  if (is_start_of_log || is_uncontended || !is_first("acquisition", *holder.lock)) return;
  inconsistent(*line.kind, fmt::format("no line says when {} acquired {}, which it holds at {}, so "
                                       "it may overlap with an earlier holder",
                                       holder.name(), holder.lock->label(), place_of(line.mark)));
}

void Doubts::release_is_missing(const Holder& holder, const LineMark& end, bool lease_ended) {
  if (reported_.emplace("assumed", nullptr).second) {
    log_.report.notes.push_back(fmt::format(
        "no line says when {} released {}; it counts as the holder until {}", holder.name(),
        holder.lock->label(), lease_ended ? "its lease expired" : place_of(end)));
  }
  const LineKind* const hint = holder.hint.kind;
  const MarkedLine& next = holder.next_by_another;
  if (next.kind != nullptr) suggest_release(holder);
  if (next.kind == nullptr || !is_first("release", *holder.lock)) return;
  const LineMark& last = holder.owner->last_line;
  std::string why = fmt::format("its last line is at {}", time_of(last));
  if (last.time > next.mark.time) {
    why = fmt::format(
        "it kept writing until {}, but may have finished or restarted (if a line shows that it had "
        "not, add --message 'hold: TEXT')",
        place_of(last));
  }
  if (lease_ended) {
    why = fmt::format("its lease expired at {}", time_of(end));
  } else if (hint != nullptr) {
    const LockAct act = hint->first.act;
    why = fmt::format("{} {}", place_of(holder.hint.mark),
                      act == LockAct::lines_missing    ? "says that lines are missing"
                      : act == LockAct::release_failed ? "says that the release failed"
                      : act == LockAct::released       ? "releases a lock without naming it"
                      : act == LockAct::mentioned || act == LockAct::unknown
                          ? "may mean that it did"
                          : "suggests that it restarted or no longer held it");

  } else if (!holder.lock->has_releases) {
    why = "no line releases it at all (name such lines with --message 'release: TEXT')";
  }
  log_.doubt(fmt::format("no line says when {} released {}: {}, and {} acquired it at {}",
                         holder.name(), holder.lock->label(), why, owner_of(next.kind->first),
                         time_of(next.mark)));
}

void Doubts::renewed_by_another(const Holder& holder, const MarkedLine& line) {
  advice_.suggest(*line.kind->pattern, LockAct::holding);
  if (!is_first("renewal", *holder.lock)) return;
  log_.doubt(fmt::format("{} seems to renew {} at {}, but no line says that it acquired it",
                         holder.name(), holder.lock->label(), place_of(line.mark)));
}

void Doubts::may_have_proceeded(const Holder& holder, const LineMark& mark) {
  if (!is_first("proceeded", *holder.lock)) return;
  log_.doubt(
      fmt::format("{} may have continued without {} after {}; if it did, name that line with "
                  "--message 'take: TEXT', and otherwise with --message 'refuse: TEXT'",
                  holder.name(), holder.lock->label(), place_of(mark)));
}

void Doubts::never_acquired(const LockState& lock) {
  log_.doubt(fmt::format(
      "several owners use {}, but no line acquires it; name such lines with --message 'take: TEXT'",
      lock.label()));
}

void Doubts::on_begin(Holder& holder) {
  const LockState& lock = *holder.lock;
  const bool is_vague = holder.begin.kind->has_vague_name;
  const Holder* other = find_other(lock.name.empty() ? named_ : unnamed_, holder);
  if (other == nullptr && is_vague) other = find_other(vague_, holder);
  if (other != nullptr && reported_.emplace("names", nullptr).second) {
    const std::string& name = other->lock->name;
    log_.doubt(fmt::format(
        "{} holds {} while {} holds {}, and these may be one lock; {}", holder.name(), lock.label(),
        other->name(), other->lock->label(),
        name.empty() || lock.name.empty()
            ? fmt::format("if so, add --word {}",
                          shell_quoted("lock acquired=acquired lock " + name + lock.name))
            : fmt::format("if so, add --word {}, and otherwise put {{key}} in a --message pattern",
                          shell_quoted(lock.name + "=" + name))));
  }
  LockState& exclusive = lock.exclusive != nullptr ? *lock.exclusive : *holder.lock;
  if (lock.exclusive != nullptr) ++exclusive.readers;
  if (exclusive.readers > 0 && (lock.exclusive == nullptr || !exclusive.holders.empty()) &&
      is_first("shared", exclusive)) {
    log_.doubt(fmt::format("a reader and a writer hold {} at {}, and only writers are compared",
                           exclusive.label(), place_of(holder.begin.mark)));
  }
  if (!lock.holders.empty()) {
    check_same_lock(holder, *lock.holders.rbegin()->second);
    check_scope(holder, *lock.holders.rbegin()->second);
  }
  if (lock.exclusive != nullptr) return;
  (lock.name.empty() ? unnamed_ : named_).emplace(holder.begin.mark.order, &holder);
  if (is_vague) vague_.emplace(holder.begin.mark.order, &holder);
}

void Doubts::on_release(const Holder& holder, std::uint16_t qualifier) {
  const LockState& lock = *holder.lock;
  const Holder* const other = lock.holders.begin()->second != &holder
                                  ? lock.holders.begin()->second
                                  : lock.holders.rbegin()->second;
  const bool has_longer_name = qualifier != 0 && qualifier == holder.qualifier &&
                               other->qualifier != 0 && other->qualifier != qualifier;
  if (has_longer_name && is_first("qualifier", lock)) {
    log_.report.unsettled.push_back(
        {.key = lock.name,
         .why =
             fmt::format("the words after {} differ in {} and {}, so these may be two locks; put "
                         "{{key}} in place of each part of the name in --message patterns",
                         lock.label(), place_of(holder.begin.mark), place_of(other->begin.mark))});
  }
}

/// Two files, or two parts of one, may have the same lines of one process. The first of the two
/// holds to end leaves its end with the other one.
void Doubts::check_copy(Holder& holder, const LineMark& end, bool is_inferred) {
  constexpr int most = 64;
  const LineMark& begin = holder.begin.mark;
  for (const auto& [order, other] : holder.lock->holders | std::views::take(most)) {
    if (other->begin.mark.time == begin.time && begin.time != WorldTime{}) {
      other->twin = {holder.begin, end.time, is_inferred};
    }
  }
  const std::optional<Holder::Twin> twin = std::exchange(holder.twin, std::nullopt);
  if (!twin) return;
  const auto fraction = [](WorldTime time) { return nanos(time) % 1'000'000'000; };
  // Two hosts may follow one schedule, but they do not agree on arbitrary fractions of a second.
  const bool is_too_exact = twin->end == end.time && twin->begin.mark.at.file != begin.at.file &&
                            fraction(end.time) != 0 && fraction(end.time) != fraction(begin.time);
  const bool may_be_same = (twin->end == end.time || twin->is_inferred || is_inferred) &&
                           !name_different_writers(*twin->begin.kind, *holder.begin.kind);
  if (!(is_too_exact || may_be_same) || !is_first("copy", *holder.lock)) return;
  log_.report.unsettled.push_back(
      {.key = holder.lock->name,
       .why = fmt::format("the critical sections that begin at {} and {} have exactly the same "
                          "times; if one process wrote both, leave one out",
                          place_of(twin->begin.mark), place_of(begin))});
}

void Doubts::on_end(Holder& holder, const LineMark& end, bool is_inferred) {
  check_copy(holder, end, is_inferred);
  for (const auto& [pattern, count] : std::exchange(holder.unexplained, {})) {
    if (!is_inferred) within_holds_.insert(pattern);
  }
  if (holder.lock->exclusive != nullptr) --holder.lock->exclusive->readers;
  for (Holders* holds : {&unnamed_, &named_, &vague_}) holds->erase(holder.begin.mark.order);
}

/// One name may stand for a separate lock on each host, or for each tenant.
void Doubts::check_scope(const Holder& holder, const Holder& other) {
  const LineKind& a = *other.begin.kind;
  const LineKind& b = *holder.begin.kind;
  const LockState& lock = *holder.lock;
  if ((a.may_be_local || b.may_be_local) && a.first.host != b.first.host &&
      is_first("local", lock)) {
    const std::string remedy = mentions_local_lock(lock.name)
                                   ? "rename it with --word " + shell_quoted(lock.name + "=common")
                                   : "confirm its patterns with --message";
    log_.report.unsettled.push_back(
        {.key = lock.name,
         .why = fmt::format("{} may be local to each host, so {} and {} may hold different locks; "
                            "if they share it, {}",
                            lock.label(), other.name(), holder.name(), remedy)});
  }
  const bool are_scoped = !a.first.scope.empty() && !b.first.scope.empty();
  if (are_scoped && a.first.scope != b.first.scope && is_first("scope", lock)) {
    log_.report.unsettled.push_back(
        {.key = lock.name,
         .why =
             fmt::format("{} has \"{:.80}\" and {} has \"{:.80}\", so these may be two locks; add "
                         "--field NAME=lock for every field that identifies the lock, "
                         "including the one with its name",
                         place_of(other.begin.mark), a.first.scope, place_of(holder.begin.mark),
                         b.first.scope)});
  }
}

/// Two lines that seem to overlap may be two reports of one acquisition.
void Doubts::check_same_lock(const Holder& holder, const Holder& other) {
  constexpr Duration same_moment = std::chrono::seconds(5);
  const LineKind& a = *holder.begin.kind;
  const LineKind& b = *other.begin.kind;
  const bool same_host = a.first.host == b.first.host && a.first.process == b.first.process;
  const bool is_close = holder.begin.mark.time - other.begin.mark.time < same_moment;
  const bool are_guessed = is_guessed(a) && is_guessed(b);
  const bool names_someone = !a.named_owner.empty() || !b.named_owner.empty();
  const bool one_is_unnamed = same_host && a.first.who.empty() != b.first.who.empty();
  const bool is_reworded =
      are_guessed && same_host && is_close && a.pattern != b.pattern && !names_someone;
  const bool same_name = names_someone && a.named_owner == b.named_owner;
  const bool is_relayed =
      are_guessed && !same_host &&
      (a.pattern->leadership ? same_name || (names_someone && a.pattern != b.pattern)
                             : same_name && is_close && reports_others(a));
  if (!(one_is_unnamed || is_reworded || is_relayed) || !is_first("same", *holder.lock)) return;
  log_.report.unsettled.push_back(
      {.key = holder.lock->name,
       .why = fmt::format("{} and {} may report the same owner's acquisition; if they do not, "
                          "confirm their patterns with --message",
                          place_of(other.begin.mark), place_of(holder.begin.mark))});
  if (are_guessed) advice_.confirm(*a.pattern);
  if (are_guessed) advice_.confirm(*b.pattern);
}

/// Whether the line's host names several owners of the lock, as if it relayed what others do.
bool Doubts::reports_others(const LineKind& kind) {
  const auto [known, is_new] = relays_.try_emplace(&kind);
  if (!is_new) return known->second;
  return known->second = std::ranges::any_of(log_.kinds, [&](const LineKind& other) {
           return other.first.host == kind.first.host && other.first.key == kind.first.key &&
                  !other.named_owner.empty() && other.named_owner != kind.named_owner;
         });
}

}  // namespace lockstep
