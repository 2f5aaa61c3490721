#pragma once
// Which question a property answers, by its name.

#include <string_view>

#include "checker/question.hpp"

namespace lockstep::reports {

using lockstep::meaning_of;
using lockstep::name_of;
using lockstep::Question;
using lockstep::questions;

/// `other` for names that no property has.
Question question_of(std::string_view property);

}  // namespace lockstep::reports
