#pragma once
// Looks up the question that a property answers.

#include <string_view>

#include "checker/question.hpp"

namespace lockstep {

using lockstep::meaning_of;
using lockstep::name_of;
using lockstep::Question;
using lockstep::questions;

/// Returns `Question::other` for an unknown property.
Question question_of(std::string_view property);

}  // namespace lockstep
