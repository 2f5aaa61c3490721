#pragma once
// The words in which programs speak of locks, each with its part of speech.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace lockstep {

enum class LockWord : std::uint8_t {
  name,      // anything that is no word of the vocabulary
  lock,      // what it is about
  takes,     // acquired
  take,      // acquire: an act by itself, or what somebody tries to
  lets_go,   // released
  let_go,    // release
  leaving,   // releasing: "released" may follow
  waits,     // waiting: whatever follows is what somebody else is to do
  asks,      // trying
  fails,     // failed, timeout
  denies,    // not, no
  already,   // already, still: somebody else
  renews,    // renew, extended
  of_lock,   // key, name: the lock's name follows
  of_owner,  // by, worker: the owner's name follows
  aside,     // after, until: something follows that is neither
  filler
};

/// What this word is, in whatever case; nothing for a word that is not among them.
std::optional<LockWord> lock_word(std::string_view word);

/// What programs work on, and lock for that: of {"job":"mail"} the job may be the lock.
bool names_a_thing(std::string_view word);

/// "leaseTime=10s", "attempt=2" and "traceId=4bf9" differ from call to call, and name no lock.
bool tells_of_the_call(std::string_view field);

/// "10s", "1500ms", "PT10M": how long, and no name.
bool is_length_of_time(std::string_view word);

/// The words of "获取锁orders成功", one by one, and what stands between them.
std::vector<std::string_view> words_without_blanks(std::string_view text);

}  // namespace lockstep
