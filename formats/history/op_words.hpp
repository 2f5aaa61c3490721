#pragma once
// The words with which people name what histories call invoke, ok, fail and info, acquire and
// release, in the languages of many offices.

#include <optional>
#include <string_view>

#include "core/history.hpp"

namespace lockstep {

/// "Request", "Aufruf" and "调用" are invoke. Nothing for a word that is not known.
std::optional<OpType> type_meant(std::string_view word);

/// "acquire" of "Locked" and "verrouillé", "release" of "lock_released"; nothing for other words.
std::string_view lock_act_meant(std::string_view word);

}  // namespace lockstep
