#pragma once
// What the numbers of workloads/transfer.cpp mean to a person: an account that was never written
// has its opening balance, and an entry of the journal is two balances in one number.

#include <cstdint>
#include <string>

#include "core/outcome.hpp"

namespace lockstep::reports {

bool moves_money(const Outcome& outcome);
bool is_of_the_journal(const Outcome& outcome, const ResourceAccess& access);

/// What was read or written, as its client understands it.
std::int64_t value_meant(const Outcome& outcome, std::int64_t stored);

/// "takes 45 out of account-1", "notes a transfer in the journal".
std::string booking_in_words(const Outcome& outcome, const ResourceAccess& write);

}  // namespace lockstep::reports
