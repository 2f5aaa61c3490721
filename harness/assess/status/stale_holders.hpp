#pragma once
// Finds the holders whose lock another client acquired, and whether they wrote or noticed the loss.

#include "core/record.hpp"

namespace lockstep::assess {

/// Whether another client acquired the same lock during this hold.
bool was_displaced(const Record& record, const Belief& hold);

/// Whether the resource accepted a write of the holder during this hold.
bool wrote_during(const Record& record, const Belief& hold);

/// Whether a displaced holder reported the loss of its lock before it wrote.
bool has_timely_loss_notice(const Record& record);

}  // namespace lockstep::assess
