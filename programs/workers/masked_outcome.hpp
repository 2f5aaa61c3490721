#pragma once
// Every report is made from an outcome, so its secrets are hidden once, after the checks.

#include "core/outcome.hpp"
#include "programs/workers/secret_mask.hpp"

namespace lockstep::workers {

/// `log` is that of the outcome's record. A new field with text of the programs must be added here.
void hide_secrets_in(Outcome& outcome, EventLog& log, SecretMask mask);

}  // namespace lockstep::workers
