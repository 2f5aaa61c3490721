#include "reports/html/library_report.hpp"

#include <fmt/format.h>

#include "reports/text/text.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

std::string_view title_of(LibraryResult result) {
  return result == LibraryResult::deadlock ? "nobody gets the lock any more"
                                           : "two clients hold the lock at once";
}

std::string consequence_of(const LibraryCell& cell) {
  std::string text = cell.result == LibraryResult::update_lost
                         ? "One wipes out what the other has written."
                         : "This time nothing is lost.";
  if (cell.notified == "late") text += " Who lost the lock is told so after it has written.";
  if (cell.notified == "never") text += " Who lost the lock is never told so.";
  return text;
}

std::string links_of(const std::vector<std::string>& known) {
  if (known.empty()) return {};
  std::string text = "\nReported before:\n\n";
  for (const std::string& address : known) text += "- <" + address + ">\n";
  return text;
}

/// Lists the faults separately, because they may end long before two clients hold the lock.
std::string faults_of(const Record& record) {
  std::string text;
  for (const FaultSpan& fault : record.faults) {
    text += fmt::format("- {}, from {} s on\n", in_markdown(fault.text), to_text(fault.from));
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

Two clients run it, with {service}. `change` adds one to a number, and `repeat` does it again and
again.

```{language}
{program}```

## Seeing it again

    {again}

Lockstep runs the unmodified program, the library and the server in simulated time: a seed is the
same run on each machine.
)";

}  // namespace

std::string library_report(const LibraryRow& row, const LibraryColumn& column,
                           const LibraryCell& cell, const ReportedProgram& program,
                           const Outcome& outcome) {
  const std::string name = row.version.empty() ? row.title : row.title + " " + row.version;
  const std::string service =
      row.service == "none" ? "files that both have" : "a real " + row.service;
  return fmt::format(
      fmt::runtime(report_format), fmt::arg("name", in_markdown(name)),
      fmt::arg("title", title_of(cell.result)), fmt::arg("when", column.heading),
      fmt::arg("consequence", consequence_of(cell)), fmt::arg("remedy", capitalised(cell.remedy)),
      fmt::arg("known", links_of(program.known)), fmt::arg("faults", faults_of(outcome.record)),
      fmt::arg("story", tell_story(outcome)), fmt::arg("service", service),
      fmt::arg("language", program.language), fmt::arg("program", program.text),
      fmt::arg("again", cell.again));
}

}  // namespace lockstep::reports
