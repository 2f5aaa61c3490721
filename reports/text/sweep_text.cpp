// The result of a sweep on the terminal.
#include "reports/text/sweep_text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/property.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/wording/plain.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

bool decides_sweep(const SweepProperty& property, const SweepSummary& sweep) {
  return decides_exit_code(property.property, property.claimed, sweep.required);
}

/// "86%". A share is never rounded to 0% or 100%.
std::string share_text(std::uint64_t part, std::uint64_t whole) {
  const std::uint64_t percent = (200 * part + whole) / (2 * whole);
  if (percent == 0) return "<1%";
  return percent == 100 && part < whole ? ">99%" : fmt::format("{}%", percent);
}

std::string violations_text(const SweepProperty& property, const SweepSummary& sweep,
                            Detail detail) {
  std::string text = counted(property.violated, "run");
  // Each inconclusive run may be one more violation, so a rate would be too low.
  if (property.inconclusive() == 0) {
    text += fmt::format(" ({})", share_text(property.violated, sweep.runs));
  }
  if (property.first_seed) text += fmt::format(", first at seed {}", *property.first_seed);
  if (detail == Detail::full && !property.odds.empty()) text += "; " + property.odds;
  if (property.inconclusive() > 0) {
    text += fmt::format("; {} inconclusive", grouped(property.inconclusive()));
  }
  if (!decides_sweep(property, sweep)) text += warning_suffix(sweep.required);
  return text;
}

std::string passes_text(const SweepProperty& property, const SweepSummary& sweep) {
  const std::uint64_t checked = property.holds + property.unknown;
  std::string text =
      checked < sweep.runs
          ? fmt::format("{} of the {} that it applies to", grouped(property.holds),
                        counted(checked, "run"))
          : fmt::format("{} of {}", grouped(property.holds), counted(checked, "run"));
  if (property.inconclusive() > 0) {
    text = fmt::format("passed in {}; {} inconclusive", text, grouped(property.inconclusive()));
  }
  if (property.not_tested > 0) text += "; not tested in " + grouped(property.not_tested);
  if (!property.odds.empty() && sweep.untested.empty()) text += "; " + property.odds;
  return text;
}

std::vector<CheckRow> rows_of_sweep(const SweepSummary& sweep, Detail detail) {
  std::vector<CheckRow> rows;
  for (const SweepProperty& property : sweep.properties) {
    CheckRow row{property.property, result_of(property, sweep), decides_sweep(property, sweep)};
    // A metric describes one run, and is not summed up.
    const bool is_metric = only_measures(property.property, property.claimed);
    if (is_metric && property.violated == 0 && (sweep.required.empty() || !row.decides)) continue;
    if (row.result == CheckResult::fail) {
      row.text = violations_text(property, sweep, detail);
    } else if (row.result == CheckResult::not_tested) {
      row.text = not_tested_text(property);
    } else {
      row.text = passes_text(property, sweep);
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

/// The first deciding property that neither passed nor failed, or null.
const SweepProperty* first_open_property(const SweepSummary& sweep) {
  const auto found = std::ranges::find_if(sweep.properties, [&](const SweepProperty& property) {
    if (sweep.required.empty()) return property.open > 0;
    return decides_sweep(property, sweep) && result_of(property, sweep) != CheckResult::pass;
  });
  return found == sweep.properties.end() ? nullptr : &*found;
}

/// The property that most runs violated, among those that decide or those that do not; or null.
const SweepProperty* most_violated(const SweepSummary& sweep, bool deciding,
                                   const std::string& except) {
  const SweepProperty* most = nullptr;
  for (const SweepProperty& property : sweep.properties) {
    if (property.violated == 0 || property.property == except) continue;
    if (decides_sweep(property, sweep) != deciding) continue;
    if (most == nullptr || property.violated > most->violated) most = &property;
  }
  return most;
}

std::string with_example(std::string what, const std::string& first) {
  if (!first.empty()) what += "; " + printable(first);
  return what;
}

/// The reasons to doubt a sweep that come from runs which did not end normally.
std::vector<std::string> run_problems(const SweepSummary& sweep) {
  std::vector<std::string> all;
  const auto add = [&](std::uint64_t runs, std::string_view what, const std::string& first) {
    if (runs > 0)
      all.push_back(with_example(fmt::format("{} {}", counted(runs, "run"), what), first));
  };
  if (sweep.interrupted) all.emplace_back("interrupted: only the completed runs are counted");
  add(sweep.failures, "stopped because of an error in the code", sweep.first_failure);
  add(sweep.given_up, "gave up", sweep.first_given_up);
  add(sweep.diverged, "diverged", sweep.first_divergence);
  if (sweep.program_errors > 0) {
    all.push_back(with_example(
        "a program failed and was restarted in " + counted(sweep.program_errors, "run"),
        sweep.first_program_error));
  }
  if (sweep.uncontended) all.emplace_back(uncontended_warning);
  return all;
}

/// Empty if a fault affected every run, or if the sweep has no faults.
std::string missed_faults_text(const SweepSummary& sweep) {
  if (!sweep.with_faults || sweep.overlapping_runs >= sweep.runs) return "";
  return fmt::format("{}, no fault occurred while the lock was held",
                     counted(sweep.runs - sweep.overlapping_runs, "run"));
}

class SweepText {
 public:
  SweepText(const SweepSummary& sweep, const TextOptions& options, const SweepNotes& notes)
      : sweep_(sweep),
        options_(options),
        notes_(notes),
        style_(options.colour),
        answer_(answer_of(sweep)),
        rows_(rows_of_sweep(sweep, options.detail)) {}

  std::string first_line() const { return headline(answer_, sweep_.subject, result(), options_); }

  std::string brief_text() const {
    const auto with = [&](bool compact) {
      return paragraphs({first_line(), brief_checks(compact), explains() ? cause() : "",
                         explains() ? fix_text(notes_.diagnosis->fix, options_.colour) : "",
                         required_but_untested(), answer_ == Answer::pass ? coverage() : "",
                         answer_ == Answer::pass && !compact ? next_steps() : "",
                         warning_lines(run_problems(sweep_), options_), reproduce_lines(options_),
                         ending()});
    };
    const std::string text = with(false);
    return count_lines(text) <= max_brief_lines ? text : with(true);
  }

  std::string full_text() const {
    std::vector<std::string> blocks = {first_line()};
    if (notes_.diagnosis) {
      blocks.insert(blocks.end(),
                    {cause(), evidence_text(notes_.diagnosis->evidence, options_.colour),
                     fix_text(notes_.diagnosis->fix, options_.colour), notes_.appendix});
    }
    blocks.insert(blocks.end(),
                  {all_checks(rows_, options_.colour), coverage() + statistics(),
                   answer_ == Answer::pass ? next_steps() : "",
                   warning_lines(doubts(sweep_), options_), reproduce_lines(options_), ending()});
    return paragraphs(blocks);
  }

 private:
  bool explains() const { return notes_.diagnosis && answer_ != Answer::pass; }

  std::string field(std::string_view label, std::string_view text) const {
    return labelled(style_.bold(label), text, field_indent);
  }

  /// Puts each item on a line of its own.
  std::string field_list(std::string_view label, const std::vector<std::string>& items) const {
    std::string out;
    for (const std::string& item : items) {
      out += out.empty() ? field(label, item) : labelled("", item, field_indent);
    }
    return out;
  }

  std::string frequency_of(const SweepProperty& property) const {
    return fmt::format("{} in {} of {}", violation_label(property.property),
                       grouped(property.violated), counted(sweep_.runs, "run"));
  }

  /// Says whether data was damaged, and which deciding property was violated.
  std::string violations() const {
    const std::string damage = damage_in(rows_);
    const SweepProperty* deciding = most_violated(sweep_, true, damage);
    const auto damaged = std::ranges::find(sweep_.properties, damage, &SweepProperty::property);
    if (damaged != sweep_.properties.end()) {
      if (deciding == nullptr) return frequency_of(*damaged);
      return fmt::format("{}; {} in {}", frequency_of(*damaged),
                         violation_label(deciding->property), grouped(deciding->violated));
    }
    if (deciding == nullptr) return frequency_of(*most_violated(sweep_, false, ""));
    return frequency_of(*deciding) + intact_data_text(rows_);
  }

  std::string result() const {
    const std::string runs = counted(sweep_.runs, "run");
    switch (answer_) {
      case Answer::error:
        return fmt::format("{} of {} stopped because of an error in the code",
                           grouped(sweep_.failures), runs);
      case Answer::unknown: return why_unknown();
      case Answer::fail: return violations();
      case Answer::warn: return violations() + std::string(warning_reason(sweep_.required));
      case Answer::pass: break;
    }
    if (sweep_.required.empty()) return "no violations found in " + runs;
    return fmt::format("{} passed in {}", listed(sweep_.required), runs);
  }

  std::string why_unknown() const {
    const std::string runs = counted(sweep_.runs, "run");
    if (sweep_.diverged > 0)
      return fmt::format("{} of {} diverged", grouped(sweep_.diverged), runs);
    if (sweep_.given_up > 0) return fmt::format("{} of {} gave up", grouped(sweep_.given_up), runs);
    if (!sweep_.untested.empty()) return sweep_.untested;
    if (sweep_.interrupted) return "interrupted after " + runs;
    const SweepProperty& open = *first_open_property(sweep_);
    if (result_of(open, sweep_) == CheckResult::metric) return open.property + " is only a metric";
    if (open.inconclusive() == 0) return open.property + " was not tested";
    return fmt::format("{} is inconclusive in {} of {}", open.property,
                       grouped(open.inconclusive()), runs);
  }

  std::string brief_checks(bool compact) const {
    std::vector<CheckRow> rows = rows_;
    // These problems make every check inconclusive, and are reported once.
    if (sweep_.given_up + sweep_.failures + sweep_.diverged > 0 || !sweep_.untested.empty()) {
      std::erase_if(rows, [](const CheckRow& row) { return row.result == CheckResult::unknown; });
    }
    return failed_checks(rows, options_.colour, compact);
  }

  std::string required_but_untested() const {
    std::vector<std::string> items;
    for (const CheckRow& row : rows_) {
      if (sweep_.required.empty() || !row.decides || row.result != CheckResult::not_tested)
        continue;
      items.push_back(row.property + " was " + row.text);
    }
    return field_list("Required", items);
  }

  std::string cause() const {
    if (!notes_.diagnosis) return "";
    return cause_text(*notes_.diagnosis, options_.colour) +
           labelled("", notes_.explained_run, diagnosis_indent);
  }

  std::string coverage() const {
    std::vector<std::string> gaps = sweep_.gaps;
    if (!sweep_.untried.empty()) gaps.insert(gaps.begin(), sweep_.untried);
    std::vector<std::string> properties;
    for (const CheckRow& row : rows_) {
      if (row.result == CheckResult::not_tested) properties.push_back(row.property);
    }
    if (!properties.empty()) gaps.push_back("these checks: " + listed(properties));
    return field("Tested", sweep_.tried) + field_list("Not tested", gaps) +
           field("Confidence", answer_ == Answer::pass ? confidence() : "");
  }

  std::string confidence() const {
    std::string text;
    if (!sweep_.failure_bound.empty()) {
      text = fmt::format("The failure rate is below {} per run (95% confidence). ",
                         sweep_.failure_bound);
    }
    const std::string missed = missed_faults_text(sweep_);
    return text + "This is not a proof." + (missed.empty() ? "" : " In " + missed + ".");
  }

  std::string next_steps() const {
    std::string out;
    for (const std::string& step : notes_.next) {
      out += labelled(out.empty() ? style_.bold("Next") : "", step, 6);
    }
    return out;
  }

  std::string statistics() const {
    std::string runs =
        fmt::format("{}, {} s simulated, {} runs/s", grouped(sweep_.runs),
                    to_text(WorldTime(sweep_.simulated)), grouped(runs_per_second(sweep_)));
    if (sweep_.earlier > 0) runs += fmt::format("; {} ran earlier", grouped(sweep_.earlier));
    return field("Scenario", sweep_.what) + field("Runs", runs) + field("Digest", notes_.digest);
  }

  std::string ending() const {
    const double seconds = std::chrono::duration<double>(sweep_.wall).count();
    return exit_code_help(answer_, rows_, sweep_.required, options_) +
           status_line(answer_, rows_, fmt::format("{}, {:.1f} s", seeds_told(sweep_), seconds),
                       options_);
  }

  const SweepSummary& sweep_;
  const TextOptions& options_;
  const SweepNotes& notes_;
  AnsiStyle style_;
  Answer answer_;
  std::vector<CheckRow> rows_;
};

}  // namespace

CheckResult result_of(const SweepProperty& property, const SweepSummary& sweep) {
  if (property.violated > 0) return CheckResult::fail;
  if (property.inconclusive() > 0) return CheckResult::unknown;
  if (property.holds == 0 && property.not_tested > 0) return CheckResult::not_tested;
  if (property.holds == 0 || !sweep.untested.empty()) return CheckResult::unknown;
  return only_measures(property.property, property.claimed) ? CheckResult::metric
                                                            : CheckResult::pass;
}

Answer answer_of(const SweepSummary& sweep) {
  if (sweep.failures > 0) return Answer::error;
  if (sweep.diverged > 0) return Answer::unknown;
  if (most_violated(sweep, true, "") != nullptr) return Answer::fail;
  if (sweep.interrupted || sweep.given_up > 0 || !sweep.untested.empty() ||
      first_open_property(sweep) != nullptr) {
    return Answer::unknown;
  }
  return pass_or_warn(rows_of_sweep(sweep, Detail::brief), sweep.required);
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
    case CheckResult::metric: return "INFO   ";
    case CheckResult::pass: break;
  }
  return style.green("PASS   ");
}

std::vector<std::string> doubts(const SweepSummary& sweep) {
  std::vector<std::string> all = run_problems(sweep);
  if (!sweep.untested.empty()) {
    all.push_back(sweep.untested);
  } else if (const std::string missed = missed_faults_text(sweep); !missed.empty()) {
    all.push_back("in " + missed);
  }
  const auto unknown = [&](const SweepProperty& one) {
    return result_of(one, sweep) == CheckResult::unknown;
  };
  if (std::ranges::any_of(sweep.properties, unknown)) {
    all.emplace_back("UNKNOWN does not count as a pass");
  }
  return all;
}

std::string seeds_told(const SweepSummary& sweep) {
  if (sweep.runs == 0) return "no seed";
  return sweep.runs == 1 ? fmt::format("seed {}", sweep.first_seed)
                         : fmt::format("seeds {}-{}", sweep.first_seed, sweep.last_seed);
}

std::uint64_t runs_per_second(const SweepSummary& sweep) {
  const auto wall_us = static_cast<std::uint64_t>(std::max<std::int64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(sweep.wall).count(), 0));
  return wall_us == 0 ? 0 : (sweep.runs - sweep.earlier) * 1'000'000 / wall_us;
}

std::string tell(const SweepSummary& sweep, const TextOptions& options, const SweepNotes& notes) {
  const SweepText text(sweep, options, notes);
  if (options.detail == Detail::headline) return text.first_line();
  return options.detail == Detail::brief ? text.brief_text() : text.full_text();
}

}  // namespace lockstep::reports
