#pragma once
// Synonyms and translations of invoke, ok, fail, info, acquire and release.

#include <optional>
#include <string_view>

#include "core/history.hpp"

namespace lockstep {

/// Returns invoke for "Request", "Aufruf" or "调用", and nothing for an unknown word.
std::optional<OpType> type_from_synonym(std::string_view word);

/// Returns "acquire" for "Locked" or "verrouillé", "release" for "lock_released", and an empty
/// string for an unknown word.
std::string_view lock_operation_from_synonym(std::string_view word);

/// True if `text` has a Chinese, Japanese or Korean word for acquire or release. Those languages
/// need no spaces, so it may be part of a longer word.
bool mentions_operation_in_asian_script(std::string_view text);

/// True if the space-separated `list` contains `word`.
bool list_contains(std::string_view list, std::string_view word);

}  // namespace lockstep
