#pragma once
// The parts of a diagnosis that outcome.json and test.json have in common.

#include <nlohmann/json_fwd.hpp>

#include "findings/diagnosis/diagnosis.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep::reports {

/// Adds the fields `anomaly`, `mechanism` and `steps` to the open object.
void write_cause_data(JsonWriter& json, const Diagnosis& diagnosis);
/// Reads those fields, which older files lack. It throws nlohmann::json::exception for bad ones.
void read_cause_data(const nlohmann::json& json, Diagnosis& diagnosis);

}  // namespace lockstep::reports
