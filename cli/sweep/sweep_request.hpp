#pragma once
// Turns the options of `lockstep sweep` into a job, and the errors of a campaign into messages.

#include <string>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "cli/support/terminal.hpp"
#include "engine/sweep/sweep_job.hpp"

namespace lockstep {

Checked<SweepJob> job_of(const SweepRequest& request, const Terminal& terminal);

/// `retry` says how to continue after a full disk.
Complaint complaint_of(const CampaignError& error, const std::string& path,
                       const std::string& retry = "run it again");

}  // namespace lockstep
