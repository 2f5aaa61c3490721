#include "reports/html/library_report.hpp"

#include <fmt/format.h>

#include "formats/wording/plain.hpp"
#include "reports/text/text.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

std::string_view title_of_failure(LibraryResult result) {
  if (result == LibraryResult::other_failure) return "the program fails";
  return result == LibraryResult::deadlock ? "the lock gets stuck"
                                           : "two clients hold the lock at once";
}

std::string consequence_of(const LibraryCell& cell) {
  std::string text = cell.result == LibraryResult::update_lost
                         ? "One client overwrites the other's update."
                         : "No update is lost in this run.";
  if (cell.notified == LossNotice::late)
    text += " The stale holder is notified only after its write.";
  if (cell.notified == LossNotice::never) text += " The stale holder is never notified.";
  return text;
}

std::string links_of(const std::vector<std::string>& known) {
  if (known.empty()) return {};
  std::string text = "\nEarlier reports:\n\n";
  for (const std::string& address : known) text += "- <" + address + ">\n";
  return text;
}

/// Lists the faults separately, because they may end long before two clients hold the lock.
std::string faults_of(const Record& record) {
  std::string text;
  for (const FaultSpan& fault : record.faults) {
    text += fmt::format("- {}, from {} s\n", in_markdown(fault.text), to_text(fault.from));
  }
  return text.empty() ? text : text + "\n";
}

constexpr std::string_view report_format = R"(# {name}: {title}

It happens when {when}. {consequence}

{remedy}.
{known}
## What happens

{faults}```text
{story}```

## The program

Two clients run it, with {service}. `change` increments a counter, and `repeat` runs in a loop.

```{language}
{program}```

## How to reproduce

    {again}

Lockstep runs the unmodified program, the library and the server in simulated time. With the same
versions installed, the seed reproduces the run.
)";

}  // namespace

std::string library_report(const LibraryRow& row, const LibraryColumn& column,
                           const LibraryCell& cell, const ReportedProgram& program,
                           const Outcome& outcome) {
  const std::string service =
      row.service == "none" ? "a shared directory" : "a real " + row.service;
  return fmt::format(
      fmt::runtime(report_format), fmt::arg("name", in_markdown(title_of(row))),
      fmt::arg("title", title_of_failure(cell.result)), fmt::arg("when", column.heading),
      fmt::arg("consequence", consequence_of(cell)), fmt::arg("remedy", capitalised(cell.remedy)),
      fmt::arg("known", links_of(program.known)), fmt::arg("faults", faults_of(outcome.record)),
      fmt::arg("story", tell_story(outcome)), fmt::arg("service", service),
      fmt::arg("language", program.language), fmt::arg("program", program.text),
      fmt::arg("again", cell.again));
}

}  // namespace lockstep::reports
