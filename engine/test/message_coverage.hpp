#pragma once
// What a test says about the messages of a lock's protocol, and about its storms.

#include <vector>

#include "findings/test_report.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/data_evidence.hpp"

namespace lockstep {

/// The kinds of message with the faults that each got, and whether storms still found new behavior.
std::vector<Fact> message_facts(const assess::TestEvidence& evidence, const assess::Plan& plan);

}  // namespace lockstep
