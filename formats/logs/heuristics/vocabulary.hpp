#pragma once
// The words that programs use in messages about locks, and the class of each word.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace lockstep {

/// The order matters, because callers test ranges such as `acquired` to `trying`.
enum class LockWord : std::uint8_t {
  name,         // any word that is not in the vocabulary
  lock,         // lock, lease, mutex
  acquired,     // acquired, obtained
  acquire,      // the bare verb: an operation on its own, or part of "trying to acquire"
  released,     // released, lost
  release,      // the bare verb
  releasing,    // "released" may follow
  waiting,      // a verb that follows is another owner's operation
  trying,       // trying, requesting
  failure,      // failed, timeout
  negation,     // not, no
  contention,   // already, still: another owner holds the lock
  renewal,      // renew, extended
  lock_label,   // key, name: the lock's name follows
  owner_label,  // by, worker: the owner's name follows
  qualifier,    // after, until: neither of these names follows
  filler
};

/// Looks up a word, ignoring case. Returns nullopt if it is not in the vocabulary.
std::optional<LockWord> classify_word(std::string_view word);

/// Whether the word names something that programs work on. In {"job":"mail"}, the job may be the
/// lock.
bool is_entity_name(std::string_view word);

/// Fields such as "leaseTime=10s", "attempt=2" and "traceId=4bf9" vary per call and name no lock.
bool is_per_call_field(std::string_view field);

/// Matches "10s", "1500ms" and "PT10M".
bool is_duration_text(std::string_view word);

/// Splits text such as "获取锁orders成功" into known words and the text between them.
std::vector<std::string_view> segment_unspaced_text(std::string_view text);

}  // namespace lockstep
