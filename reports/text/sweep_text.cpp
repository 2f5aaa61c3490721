// Many runs summed up on a terminal: how often each property broke, and which seed shows it.
#include "reports/text/sweep_text.hpp"
#include "checker/property.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/question.hpp"
#include "reports/diagnosis/warnings.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

std::string outcome_of(const SweepProperty& property, const SweepSummary& sweep) {
  if (result_of(property, sweep) == CheckResult::not_tested) return not_tested_text(property);
  const std::uint64_t runs = sweep.runs;
  std::string text;
  if (property.violated > 0) {
    text = fmt::format("{} of {}", grouped(property.violated), counted(runs, "run"));
    if (property.first_seed) text += fmt::format(", first at seed {}", *property.first_seed);
  } else {
    // Where it is judged in some runs only, the others are no failures.
    const std::uint64_t judged = property.holds + property.unknown;
    text = judged < runs ? fmt::format("{} of the {} that it applies to", grouped(property.holds),
                                       counted(judged, "run"))
                         : fmt::format("{} of {}", grouped(property.holds), counted(runs, "run"));
  }
  if (property.violated == 0 && property.inconclusive() > 0) text = "held in " + text;
  if (!property.odds.empty() && (property.violated > 0 || sweep.untested.empty())) {
    text += (property.violated > 0 ? "; " : "; violations ") + property.odds;
  }
  if (property.inconclusive() > 0) {
    text += fmt::format("; {} undecided", grouped(property.inconclusive()));
  }
  if (property.violated == 0 && property.not_tested > 0) {
    text += fmt::format("; not tested in {}", grouped(property.not_tested));
  }
  if (!property.claimed && property.violated > 0) text += " (not promised by this lock)";
  return text;
}

void add_properties(std::string& out, const SweepSummary& sweep, bool colour) {
  const AnsiStyle style(colour);
  std::size_t width = 0;
  for (const SweepProperty& property : sweep.properties) {
    width = std::max(width, columns(printable(property.property)));
  }
  for (const Question question : questions) {
    bool first = true;
    for (const SweepProperty& property : sweep.properties) {
      // What one run measured says nothing of all.
      if (only_measures(property.property, property.claimed) && property.violated == 0) continue;
      if (question_of(property.property) != question) continue;
      if (first) {
        out += fmt::format("\n{}  {}\n", style.bold(name_of(question)), meaning_of(question));
      }
      first = false;
      out += fmt::format("  {}  {}  {}\n", row_label(result_of(property, sweep), colour),
                         padded(printable(property.property), width), outcome_of(property, sweep));
    }
  }
}

std::string told(std::string what, const std::string& first) {
  if (!first.empty()) what += "; " + printable(first);
  return what;
}

/// "200 runs, seeds 1 to 200, 12279.539 s simulated in 0.286 s: 697 runs/s".
std::string extent_of(const SweepSummary& sweep) {
  std::string text = fmt::format("{}, {}, {} s simulated", counted(sweep.runs, "run"),
                                 seeds_told(sweep), to_text(WorldTime(sweep.simulated)));
  if (sweep.earlier > 0)
    text += fmt::format("; {} of them now,", grouped(sweep.runs - sweep.earlier));
  return text + fmt::format(" in {} s: {} runs/s\n", to_text(WorldTime(sweep.wall)),
                            grouped(runs_per_second(sweep)));
}

}  // namespace

CheckResult result_of(const SweepProperty& property, const SweepSummary& sweep) {
  if (property.violated > 0) return CheckResult::fail;
  if (property.inconclusive() > 0) return CheckResult::unknown;
  if (property.holds == 0 && property.not_tested > 0) return CheckResult::not_tested;
  if (property.holds == 0 || !sweep.untested.empty()) return CheckResult::unknown;
  return only_measures(property.property, property.claimed) ? CheckResult::metric
                                                            : CheckResult::pass;
}

std::string not_tested_text(const SweepProperty& property) {
  return property.why_not_tested.empty() ? "not tested in any run" : property.why_not_tested;
}

std::string row_label(CheckResult result, bool colour) {
  const AnsiStyle style(colour);
  switch (result) {
    case CheckResult::fail: return style.red("FAIL   ");
    case CheckResult::unknown: return style.yellow("UNKNOWN");
    case CheckResult::not_tested: return "-      ";  // the rest of the row says "not tested"
    case CheckResult::metric: return "figure ";
    case CheckResult::pass: break;
  }
  return style.green("PASS   ");
}

std::vector<std::string> doubts(const SweepSummary& sweep) {
  std::vector<std::string> all;
  if (sweep.interrupted) all.push_back("interrupted: these are the runs that were complete");
  if (sweep.failures > 0) {
    all.push_back(
        told(counted(sweep.failures, "run") + " ended early by a bug", sweep.first_failure));
  }
  if (sweep.given_up > 0) {
    all.push_back(told(counted(sweep.given_up, "run") + " gave up", sweep.first_given_up));
  }
  if (sweep.diverged > 0) {
    all.push_back(told(counted(sweep.diverged, "run") + " diverged", sweep.first_divergence));
  }
  if (sweep.program_errors > 0) {
    all.push_back(
        told("a program failed and was restarted in " + counted(sweep.program_errors, "run"),
             sweep.first_program_error));
  }
  if (sweep.uncontended) all.emplace_back(uncontended_warning);
  if (!sweep.untested.empty()) {
    all.push_back(sweep.untested);
  } else if (sweep.with_faults && sweep.overlapping_runs < sweep.runs) {
    all.push_back(fmt::format("in {} of {} no fault met a hold: they tested nothing",
                              grouped(sweep.runs - sweep.overlapping_runs),
                              counted(sweep.runs, "run")));
  }
  const auto unknown = [&](const SweepProperty& one) {
    return result_of(one, sweep) == CheckResult::unknown;
  };
  if (std::ranges::any_of(sweep.properties, unknown)) {
    all.emplace_back("UNKNOWN is never a pass");
  }
  return all;
}

std::string seeds_told(const SweepSummary& sweep) {
  if (sweep.runs == 0) return "no seed";
  return sweep.runs == 1 ? fmt::format("seed {}", sweep.first_seed)
                         : fmt::format("seeds {} to {}", sweep.first_seed, sweep.last_seed);
}

std::uint64_t runs_per_second(const SweepSummary& sweep) {
  const auto wall_us = static_cast<std::uint64_t>(std::max<std::int64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(sweep.wall).count(), 0));
  return wall_us == 0 ? 0 : (sweep.runs - sweep.earlier) * 1'000'000 / wall_us;
}

std::string tell(const SweepSummary& sweep, bool colour, const std::string& see) {
  const AnsiStyle style(colour);
  std::string out = style.bold(printable(sweep.what)) + "\n";
  out += extent_of(sweep);
  if (sweep.with_faults) {
    out += fmt::format("a fault met a hold in {} of them\n", grouped(sweep.overlapping_runs));
  } else if (sweep.runs > 0) {
    out += "without faults: what breaks locks was not tried\n";
  }
  if (!sweep.tried.empty()) out += fmt::format("tried     {}\n", wrapped(sweep.tried, 10));
  add_properties(out, sweep, colour);
  const std::vector<std::string> all = doubts(sweep);
  if (!all.empty() || !sweep.gaps.empty()) out += '\n';
  for (const std::string& gap : sweep.gaps) {
    out += style.yellow("untested") + "  " + wrapped(gap, 10) + "\n";
  }
  for (const std::string& doubt : all) out += style.yellow("warning") + "  " + doubt + "\n";
  if (!see.empty()) out += fmt::format("\n  see one   {}\n", printable(see));
  return out;
}

}  // namespace lockstep::reports
