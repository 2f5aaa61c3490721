#include "reports/html/library_report.hpp"

#include <fmt/format.h>

#include "reports/html/html.hpp"
#include "reports/wording/plain.hpp"
#include "reports/text/text.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

std::string_view title_of(LibraryResult result) {
  return result == LibraryResult::stands_still ? "nobody gets the lock any more"
                                               : "two clients hold the lock at once";
}

std::string consequence_of(const LibraryCell& cell) {
  std::string text = cell.result == LibraryResult::update_lost
                         ? "One wipes out what the other has written."
                         : "This time nothing is lost.";
  if (cell.told == "late") text += " Who lost the lock is told so after it has written.";
  if (cell.told == "never") text += " Who lost the lock is never told so.";
  return text;
}

std::string links_of(const std::vector<std::string>& known) {
  if (known.empty()) return {};
  std::string text = "\nReported before:\n\n";
  for (const std::string& address : known) text += "- <" + address + ">\n";
  return text;
}

/// What was done to them: it may be over long before two hold the lock.
std::string faults_of(const Record& record) {
  std::string text;
  for (const FaultSpan& fault : record.faults) {
    text += fmt::format("- {}, from {} s on\n", in_markdown(fault.text), to_text(fault.from));
  }
  return text.empty() ? text : text + "\n";
}

constexpr std::string_view form = R"(# @NAME@: @TITLE@

It happens when @WHEN@. @CONSEQUENCE@

@REMEDY@.
@KNOWN@
## What happens

@FAULTS@```text
@STORY@```

## The program

Two clients run it, with @SERVICE@. `change` adds one to a number, and `repeat` does it again and
again.

```@LANGUAGE@
@PROGRAM@```

## Seeing it again

    @AGAIN@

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
  return filled(form, {{"@NAME@", in_markdown(name)},
                       {"@TITLE@", std::string(title_of(cell.result))},
                       {"@WHEN@", column.heading},
                       {"@CONSEQUENCE@", consequence_of(cell)},
                       {"@REMEDY@", capitalised(cell.remedy)},
                       {"@KNOWN@", links_of(program.known)},
                       {"@FAULTS@", faults_of(outcome.record)},
                       {"@STORY@", tell_story(outcome)},
                       {"@SERVICE@", service},
                       {"@LANGUAGE@", program.language},
                       {"@PROGRAM@", program.text},
                       {"@AGAIN@", cell.again}});
}

}  // namespace lockstep::reports
