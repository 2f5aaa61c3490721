#pragma once
// Draws the steps of a diagnosis as lanes: one for each unit of work or node, one for the lock and
// one for the data. It needs no script, and its styles are in evidence/evidence.css.

#include <string>

#include "reports/diagnosis/diagnosis.hpp"

namespace lockstep::reports {

/// Empty if the diagnosis has no steps.
std::string evidence_diagram(const Diagnosis& diagnosis);

}  // namespace lockstep::reports
