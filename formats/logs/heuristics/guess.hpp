#pragma once
// Proposes a pattern for a message that no given pattern matches.

#include <set>
#include <string>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

struct Guess {
  /// The act is `unknown` if the message is about a lock and its words are not clear enough.
  LockEvent event;
  std::string pattern{};    // without its prefix; empty for a line that is not about locks
  bool leadership = false;  // followers write such lines too, and they rarely name the election
  bool tentative = false;   // "acquire orders" may be written before the attempt
  LockAct likely = LockAct::ignored;  // for an unknown line
  std::string qualifier{};            // the words after the lock's name, which may be part of it
  bool ends_wait = false;             // a request in the past tense, whose result should follow
  bool proceeds = false;              // names no lock, and says that the writer goes on anyway
};

/// `owners` are names that an unknown message may contain. Set `assume_lock` if the entry is known
/// to be about a lock, whatever its words are.
Guess guess_line(const LogRecord& record, const std::set<std::string, std::less<>>& owners,
                 bool assume_lock = false);

/// Turns the first line of a message into a pattern without a prefix. Words with digits vary from
/// line to line.
std::string pattern_of(std::string_view message, std::string_view key, std::string_view who);

}  // namespace lockstep
