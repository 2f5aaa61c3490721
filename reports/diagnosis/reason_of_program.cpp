// Explains a failure of real programs from their commands, file operations and output. The rules
// know the meaning of Redis commands and system calls, and nothing about any library.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "reports/diagnosis/calls.hpp"
#include "reports/diagnosis/reason.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/wording/plain.hpp"
#include "reports/wording/sentences.hpp"

namespace lockstep::reports {
namespace {

using Calls = std::vector<const Call*>;

constexpr std::size_t longest_quote = 120;
constexpr std::size_t longest_evidence_quote = 44;

template <class Predicate>
Calls calls_where(const std::vector<Call>& calls, const Predicate& predicate) {
  Calls found;
  for (const Call& call : calls) {
    if (predicate(call)) found.push_back(&call);
  }
  return found;
}

template <class Predicate>
const Call* last_where(const Calls& calls, const Predicate& predicate) {
  const auto found = std::find_if(calls.rbegin(), calls.rend(),
                                  [&](const Call* call) { return predicate(*call); });
  return found == calls.rend() ? nullptr : *found;
}

void show(Reason& reason, const Call* call, Importance importance = Importance::essential,
          std::string mark = {}) {
  if (call == nullptr) return;
  StoryStep step = call_step(*call, importance, std::move(mark));
  const bool is_shown = std::ranges::any_of(reason.steps, [&](const StoryStep& other) {
    return other.source == step.source && other.text == step.text;
  });
  if (!is_shown) reason.steps.push_back(std::move(step));
}

void show_last(Reason& reason, const Calls& calls, std::size_t count, Importance importance) {
  for (std::size_t i = calls.size() - std::min(count, calls.size()); i < calls.size(); ++i) {
    show(reason, calls[i], importance);
  }
}

/// Shows the command behind an event of the service.
void show_command(Reason& reason, const Record& record, const std::vector<Call>& calls,
                  const ServiceEvent* event) {
  if (event == nullptr || event->by < 0) return;
  const std::string client = client_name(record, event->by);
  const auto is_cause = [&](const Call& call) {
    return call.client == client && call.at <= event->at && call.at + 5ms > event->at;
  };
  show_last(reason, calls_where(calls, is_cause), 1, Importance::essential);
}

const ServiceEvent* decisive_event(const Record& record, const Reason& reason) {
  const auto [of, index] = reason.decisive;
  return of == Source::Of::service ? &record.service[index] : nullptr;
}

/// Explains two overlapping holds.
class OverlappingPrograms {
 public:
  OverlappingPrograms(const Outcome& outcome, const Failure& failure, const Incident& incident,
                      Reason recorded)
      : outcome_(outcome),
        record_(outcome.record),
        blame_(outcome, failure),
        incident_(incident),
        recorded_(std::move(recorded)),
        calls_(calls_in(outcome)),
        first_(attempt_of(*incident.first)),
        second_(attempt_of(*incident.second)),
        overlap_(source_of(record_.beliefs, *incident.second)) {}

  Reason explain() const {
    if (first_.client != second_.client) {
      if (auto reason = entered_after_refusal(second_)) return *reason;
      if (auto reason = entered_after_refusal(first_)) return *reason;
      if (auto reason = checked_and_then_set()) return *reason;
      if (auto reason = lock_removed()) return *reason;
      if (auto reason = renewal_ended()) return *reason;
      if (auto reason = nothing_shared()) return *reason;
    }
    Reason reason = recorded_;
    show_command(reason, record_, calls_, decisive_event(record_, reason));
    if (incident_.ended == nullptr) {
      const std::size_t count = reason.assumption == Assumption::awake_holder ? 1 : 2;
      show_last(reason, first_.calls, count, Importance::important);
      show_last(reason, second_.calls, count, Importance::important);
    }
    return reason;
  }

 private:
  /// The calls with which a client acquired the lock.
  struct Attempt {
    std::string client;
    Calls calls;
  };

  Attempt attempt_of(const Belief& hold) const {
    constexpr std::ptrdiff_t most_calls = 6;
    WorldTime since{};
    for (const Belief& earlier : record_.beliefs) {
      if (earlier.process == hold.process && earlier.to <= hold.from) since = earlier.to;
    }
    const std::string client = client_name(record_, hold.process);
    Calls calls = calls_where(calls_, [&](const Call& call) {
      return call.client == client && call.at >= since && call.at <= hold.from;
    });
    if (std::ssize(calls) > most_calls) calls.erase(calls.begin(), calls.end() - most_calls);
    return {client, calls};
  }

  std::optional<Reason> entered_after_refusal(const Attempt& attempt) const {
    if (attempt.calls.empty()) return std::nullopt;
    const Call& last = *attempt.calls.back();
    // Some scripts return nil for success, so only the service's record can decide for those.
    const bool is_refused = last.is_negative() && !last.is_read() &&
                            (last.is_conditional() || (last.is_error() && !last.is_on_file()) ||
                             recorded_.assumption == Assumption::granted_first);
    const Call* accepted = last_where(attempt.calls, [](const Call& call) {
      return call.is_conditional() && !call.is_negative();
    });
    if (!is_refused || accepted != nullptr) return std::nullopt;
    const Event& event = *last.event;
    const LockOperation* const acquire = last.lock_operation(LockOperation::Kind::acquire);
    const bool has_method = acquire != nullptr && event.script.empty() && !last.is_on_file();
    const std::string& command = has_method ? acquire->method : event.name;
    Reason reason{
        Assumption::granted_first,
        overlap_,
        fmt::format("{}'s {} {}, but it entered the critical section anyway", attempt.client,
                    command, last.is_error() ? "failed with " + event.result.code : "was refused"),
        {},
        "Check the result of the acquire call. Do not enter the critical section if it "
        "failed or timed out."};
    show_last(reason, (&attempt == &first_ ? second_ : first_).calls, 1, Importance::important);
    show(reason, &last, Importance::essential, "refused");
    return reason;
  }

  /// The last read of an attempt, and the write that followed it. Both are null if there is none.
  static std::pair<const Call*, const Call*> read_and_write(const Attempt& attempt) {
    const Calls& calls = attempt.calls;
    for (std::size_t i = calls.size(); i-- > 1;) {
      if (calls[i - 1]->is_read() && !calls[i]->is_read()) return {calls[i - 1], calls[i]};
    }
    return {};
  }

  std::optional<Reason> checked_and_then_set() const {
    const auto [read, write] = read_and_write(first_);
    const auto [other_read, other_write] = read_and_write(second_);
    if (read == nullptr || other_read == nullptr) return std::nullopt;
    const bool is_race = read->has_same_request(*other_read) && read->has_same_reply(*other_read) &&
                         std::max(read, other_read) < std::min(write, other_write);
    if (!is_race || other_write->is_conditional()) return std::nullopt;
    Reason reason{
        Assumption::found_and_taken_at_once, overlap_,
        fmt::format("{} and {} both saw {} before either wrote: {} returned {} to both",
                    first_.client, second_.client,
                    read->is_negative() ? "a free lock" : "the same state", read->event->name,
                    shortened(read->event->result.text, longest_evidence_quote))};
    if (read->is_on_file()) reason.fix = "Use flock, or create the lock file with O_EXCL.";
    for (const Call* call : {read, other_read, write, other_write}) show(reason, call);
    return reason;
  }

  /// A client deleted the key or the file on which another client's lock depended.
  std::optional<Reason> lock_removed() const {
    const auto acquires = [](const Call& call) {
      return call.is_conditional() && !call.is_negative();
    };
    const Call* one = last_where(first_.calls, acquires);
    const Call* other = last_where(second_.calls, acquires);
    if (one == nullptr || other == nullptr || one->key() != other->key()) return std::nullopt;
    if (incident_.ended != nullptr) return std::nullopt;  // the record explains it
    // A lock on a file belongs to the file that was opened, even if that has lost its name since.
    const auto opens = [&](const Call& call) {
      return call.event->action == Event::Action::open && call.key() == one->key();
    };
    const Call* since = last_where(first_.calls, opens);
    const Call* until = last_where(second_.calls, opens);
    const bool is_file_lock = since != nullptr && until != nullptr && since != one;
    if (!is_file_lock) std::tie(since, until) = std::pair(one, other);
    if (since > until) std::swap(since, until);
    const Calls removals = calls_where(calls_, [&](const Call& call) {
      return &call > since && &call < until && call.has_access(DataAccess::Kind::remove) &&
             !call.is_negative() && call.key() == one->key();
    });
    if (removals.empty()) return std::nullopt;
    const Call& removal = *removals.front();
    Reason reason{Assumption::release_of_its_own, overlap_,
                  fmt::format("{} deleted {} while {} held it", removal.client, removal.key(),
                              since->client)};
    if (is_file_lock) {
      reason.clause = fmt::format(
          "{} deleted {} while {} had it open, so {} created and locked a "
          "new file with the same name",
          removal.client, removal.key(), since->client, until->client);
      reason.title = "Lock file deleted while in use";
      reason.fix = "Do not delete the lock file. Unlock and close it, and leave it in place.";
      const auto unlocks = [&](const Call& call) {
        return &call < &removal && call.client == removal.client &&
               call.lock_operation(LockOperation::Kind::release) != nullptr;
      };
      show_last(reason, calls_where(calls_, unlocks), 1, Importance::essential);
    }
    show(reason, &removal, Importance::essential, "in use");
    for (const Call* call : {until, one, other}) show(reason, call);
    return reason;
  }

  /// The first holder's calls that extend its lock. They set an expiry, or repeat a token from its
  /// acquisition.
  Calls renewals() const {
    constexpr std::size_t shortest_token = 8;
    std::set<std::string> tokens;
    for (const Call* call : first_.calls) {
      for (const Datum& word : call->event->parameters) tokens.insert(word.bytes);
    }
    for (const Call* call : second_.calls) {
      for (const Datum& word : call->event->parameters) tokens.erase(word.bytes);
    }
    return calls_where(calls_, [&](const Call& call) {
      const bool is_in_hold = call.client == first_.client && call.at > incident_.first->from &&
                              call.at < std::min(incident_.second->from, incident_.first->to);
      if (!is_in_hold || call.is_on_file()) return false;
      if (call.is_read() && call.event->script.empty()) return false;
      // The first parameter is a key, or the text or hash of a script.
      const std::vector<Datum>& words = call.event->parameters;
      return call.has_access(DataAccess::Kind::expire) ||
             std::any_of(
                 words.begin() + (words.empty() ? 0 : 1), words.end(), [&](const Datum& word) {
                   return word.bytes.size() >= shortest_token && tokens.contains(word.bytes);
                 });
    });
  }

  std::optional<Reason> renewal_ended() const {
    const std::optional<Assumption> assumption = recorded_.assumption;
    const bool is_unexplained = !assumption || assumption == Assumption::work_fits_the_lease;
    if (!is_unexplained && assumption != Assumption::holder_learns_in_time) return std::nullopt;
    const Calls sent = renewals();
    Reason reason{Assumption::holder_learns_in_time, recorded_.decisive};
    if (!sent.empty() && sent.back()->is_error()) {
      reason.clause = fmt::format("{}'s renewal failed with {}, but it continued to work",
                                  first_.client, sent.back()->event->result.code);
      reason.title = "Failed renewal was ignored";
      reason.fix = "Retry a failed renewal, and stop the work before the lease expires.";
    } else if (is_unexplained && (!sent.empty() || was_asked_to_stop())) {
      reason.clause =
          fmt::format("{} {} its lease while it continued to work, so the lease expired",
                      first_.client, sent.empty() ? "did not renew" : "stopped renewing");
      reason.title = "Renewal stopped before the work ended";
      reason.fix =
          "Keep renewing the lease until the work has ended, also during shutdown and "
          "after errors.";
    } else {
      return std::nullopt;
    }
    if (sent.empty()) show_last(reason, first_.calls, 1, Importance::important);
    if (!sent.empty()) show(reason, sent.back(), Importance::essential, "last renewal");
    return reason;
  }

  bool was_asked_to_stop() const {
    return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return fault.kind == "sigterm" && fault.from >= incident_.first->from &&
             std::ranges::count(fault.targets, first_.client) > 0 && blame_.is_needed(fault);
    });
  }

  /// The clients locked different things, or asked nobody.
  std::optional<Reason> nothing_shared() const {
    if (recorded_.assumption || outcome_.trace.entries.empty()) return std::nullopt;
    const auto acquires = [](const Call& call) { return call.is_conditional(); };
    const Call* one = last_where(first_.calls, acquires);
    const Call* other = last_where(second_.calls, acquires);
    if (one == nullptr || other == nullptr || one->key() == other->key()) return std::nullopt;
    Reason reason =
        different_keys(overlap_, {one->client, one->key()}, {other->client, other->key()});
    for (const Call* call : {one, other}) show(reason, call);
    return reason;
  }

  const Outcome& outcome_;
  const Record& record_;
  Blame blame_;
  const Incident& incident_;
  Reason recorded_;
  std::vector<Call> calls_;
  Attempt first_;
  Attempt second_;
  Source overlap_;
};

/// The server answers the waiting clients with the same error until the run ends.
bool explain_lasting_error(Reason& reason, const Calls& waiting) {
  const Call* last =
      last_where(waiting, [](const Call& call) { return call.is_error() && !call.is_on_file(); });
  if (last == nullptr) return false;
  Calls errors;
  for (const Call* call : waiting) {
    const EventResult& result = call->event->result;
    if (call->event->name != last->event->name) continue;
    if (result.status == EventResult::Status::pending) continue;
    if (result.code == last->event->result.code) {
      errors.push_back(call);
    } else {
      errors.clear();
    }
  }
  if (errors.size() < 2) return false;
  const Event& event = *last->event;
  const std::string& code = event.result.code;
  // Most errors of Redis have the code ERR, and those of SQL have only a number.
  const bool is_code = event.protocol == Protocol::redis && code != "ERR";
  const std::string& error = event.result.text;
  reason = {Assumption::somebody_succeeds, reason.decisive,
            fmt::format("{} answered every later {} with {}", event.server, event.name,
                        is_code ? code : '"' + shortened(error, longest_quote) + '"'),
            "Clients never recover from an error reply",
            code == "NOSCRIPT"
                ? "Load the script again when Redis replies NOSCRIPT, or send it with EVAL."
                : "Handle this error reply: restore the state that the command needs, and retry."};
  show(reason, errors.front());
  show(reason, last, Importance::essential, counted(errors.size(), "time"));
  return true;
}

/// A key that was set without an expiry keeps the waiting clients out.
bool explain_missing_expiry(Reason& reason, const std::vector<Call>& calls, const Calls& waiting) {
  const Call* refused = last_where(waiting, [](const Call& call) {
    return call.is_conditional() && call.is_negative() && call.event->protocol == Protocol::redis;
  });
  if (refused == nullptr) return false;
  const Calls changes = calls_where(calls, [&](const Call& call) {
    return call.key() == refused->key() && !call.is_read() && !call.is_negative();
  });
  if (changes.empty()) return false;
  const Call& set = *changes.back();
  if (!set.is_conditional() || set.sets_expiry()) return false;
  reason = {Assumption::left_behind_ends, reason.decisive,
            fmt::format("{} left the key {} without an expiry", set.client, set.key())};
  show(reason, &set, Importance::essential, "no expiry");
  show(reason, refused, Importance::essential, "still taken");
  return true;
}

/// Two clients found no row with the same query, and both then inserted one. Returns a clause that
/// says so, or an empty string.
std::string show_double_insert(Reason& reason, const std::vector<Call>& calls) {
  struct Insert {
    const Call* query;
    const Call* write;
  };
  std::map<std::string, const Call*> previous;  // by client
  std::vector<Insert> inserts;
  for (const Call& call : calls) {
    const Call* query = std::exchange(previous[call.client], &call);
    const bool is_sql =
        is_data_store(call.event->protocol) && call.event->protocol != Protocol::redis;
    if (!is_sql || !call.has_access(DataAccess::Kind::create) || call.is_negative()) continue;
    if (query == nullptr || !query->is_read() || !query->is_negative()) continue;
    for (const Insert& other : inserts) {
      const bool is_race = other.query->has_same_request(*query) && query < other.write &&
                           other.write->has_same_request(call);
      if (!is_race) continue;
      for (const Call* one : {other.query, query, other.write}) show(reason, one);
      show(reason, &call, Importance::essential, "second row");
      return fmt::format("{} and {} both found no row in {}, and both inserted one",
                         other.write->client, call.client, call.event->accesses.front().object);
    }
    inserts.push_back({query, &call});
  }
  return {};
}

Reason stuck_programs(const Outcome& outcome, const Verdict& verdict, Reason reason) {
  const Record& record = outcome.record;
  const std::vector<Call> calls = calls_in(outcome);
  const WorldTime since = record.beliefs.empty() ? WorldTime() : record.beliefs.back().from;
  const Calls waiting = calls_where(calls, [&](const Call& call) { return call.at >= since; });
  const bool is_explained =
      explain_lasting_error(reason, waiting) || explain_missing_expiry(reason, calls, waiting);
  const std::string double_insert = is_explained ? "" : show_double_insert(reason, calls);
  if (!is_explained) {
    show_command(reason, record, calls, decisive_event(record, reason));
    show_last(reason, waiting, double_insert.empty() ? 3 : 1, Importance::important);
  }
  const RepeatedLine line = repeated_line(outcome, since);
  if (line.count == 0) return reason;
  const TraceEntry& entry = outcome.trace.entries[line.entry];
  reason.steps.push_back({.at = entry.at,
                          .kind = StepKind::said,
                          .who = outcome.trace.nodes[entry.node],
                          .text = "prints \"" + shortened(line.text, longest_evidence_quote) + '"',
                          .mark = counted(line.count, "time"),
                          .source = {Source::Of::trace, line.entry},
                          .importance = Importance::essential});
  const bool knows_holder =
      decisive_event(record, reason) != nullptr || verdict.breach.kind == BreachKind::wait_cycle;
  if (is_explained || knows_holder) return reason;
  reason.clause = fmt::format("the waiting clients kept failing with \"{}\"",
                              shortened(line.text, longest_quote));
  reason.title = "Clients keep failing with the same error";
  reason.fix =
      "Find the state that causes this error, and make the code that creates it atomic. "
      "Give the lock an expiry, so that clients can recover.";
  if (!double_insert.empty()) {
    reason.clause = fmt::format("{}; after that, {}", double_insert, reason.clause);
    reason.fix = "Insert the row atomically, with a unique key and ON CONFLICT DO NOTHING.";
  }
  return reason;
}

Reason program_error_reason(const Outcome& outcome, const Failure& failure) {
  const ProgramError& error = *failure.error;
  Reason reason{
      .clause = error.text.empty() ? error.node + " " + error.ending
                                   : fmt::format("{} exited with the error \"{}\"", error.node,
                                                 shortened(error.text, longest_quote)),
      .title = "Program exited with an error",
      .fix =
          "Handle this error in the program. If a library raises it during normal use, look "
          "for a version that fixes it."};
  const Blame blame(outcome, failure);
  if (std::ranges::any_of(outcome.record.faults, [&](const FaultSpan& fault) {
        return fault.kind == "release-race" && blame.is_needed(fault);
      })) {
    reason.title = "Release raced with a renewal";
    reason.fix =
        "Stop the renewal before the release, and ignore the result of a renewal that is still in "
        "flight.";
  }
  const std::vector<Call> calls = calls_in(outcome);
  const Calls own = calls_where(
      calls, [&](const Call& call) { return call.client == error.node && call.at <= error.at; });
  show_last(reason, own, 4, Importance::important);
  reason.steps.push_back(
      {.at = error.at,
       .kind = StepKind::said,
       .who = error.node,
       .text = error.text.empty() ? error.ending : shortened(error.text, longest_evidence_quote),
       .mark = "exits",
       .importance = Importance::essential});
  return reason;
}

}  // namespace

Reason program_reason(const Outcome& outcome, const Failure& failure, Reason recorded) {
  if (failure.error != nullptr) return program_error_reason(outcome, failure);
  if (failure.incident) {
    return OverlappingPrograms(outcome, failure, *failure.incident, std::move(recorded)).explain();
  }
  if (blocks_progress(failure.property)) {
    return stuck_programs(outcome, *failure.verdict, std::move(recorded));
  }
  show_command(recorded, outcome.record, calls_in(outcome),
               decisive_event(outcome.record, recorded));
  return recorded;
}

}  // namespace lockstep::reports
