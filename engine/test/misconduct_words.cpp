#include "engine/test/misconduct_words.hpp"

#include <fmt/core.h>

namespace lockstep {

void explain_misconduct(const assess::Misconduct& misconduct, const Outcome& run,
                        Diagnosis& diagnosis) {
  using Kind = assess::Misconduct::Kind;
  const Belief& hold = run.record.beliefs.at(misconduct.hold);
  const std::string& holder = run.record.processes.at(static_cast<std::size_t>(hold.process));
  if (misconduct.kind == Kind::partly_renewed) {
    diagnosis.cause += fmt::format(
        " This is a bug, because {} had stopped renewing while it was running and connected. At "
        "another position of the hold, renewals did cover the slow work of {}.",
        holder, misconduct.other_renewal->client);
    diagnosis.fix = {.text = "Keep renewing the lease until the hold has ended."};
  }
  const bool names_mistake = diagnosis.mechanism.starts_with("renewal-");
  if (misconduct.kind != Kind::never_noticed || names_mistake) return;
  diagnosis.cause += fmt::format(
      " This is a bug, because {} renews its lease and so could have noticed the loss. It still "
      "held the lock a whole lease after the faults had ended and another client had got it.",
      holder);
  diagnosis.fix = {.text =
                       "Stop the work as soon as a renewal or the session shows that the lock "
                       "is lost, and print a `lost` line."};
}

}  // namespace lockstep
