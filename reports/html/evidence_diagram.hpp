#pragma once
// The parts of a page that show a diagnosis: its steps, its code and its damaged data. They need
// picture.css and evidence.css.

#include <string>
#include <string_view>

#include "findings/diagnosis/diagnosis.hpp"

namespace lockstep::reports {

/// The deciding steps in the style of the lessons, and all of them behind a summary. Empty if the
/// diagnosis has no steps.
std::string step_pictures(const Diagnosis& diagnosis);
/// Escapes the text, and gives each name of a lane its color.
std::string with_lane_colors(const Diagnosis& diagnosis, std::string_view text);

/// The deciding lines among their neighbours, and how the data differs. Each may be empty.
std::string code_and_data(const Diagnosis& diagnosis);

/// All of these parts.
std::string evidence_diagram(const Diagnosis& diagnosis);

}  // namespace lockstep::reports
