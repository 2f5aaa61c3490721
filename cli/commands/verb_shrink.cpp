// lockstep shrink: the smallest run that still violates the same property in the same way.
#include <fmt/core.h>

#include "cli/output/result.hpp"
#include "cli/output/shrink_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/verbs.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

void print_shrunk(const ShrinkRequest& request, const ShrunkRun& shrunk, const TestReport& report,
                  const VerbContext& context) {
  reports::TextOptions text = text_options(context, request.verbose);
  if (!request.output.empty()) text.reproduce = context.command("replay", request.output);
  text.report = page_in(request.output, "timeline.html");
  context.terminal.out << tell(shrunk) << "\n" << reports::test_text(report, text);
}

}  // namespace

Checked<ExitCode> shrink_one(const ShrinkRequest& request, VerbContext context) {
  const bool keep = !request.output.empty();
  if (keep) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  if (const Checked<void> ok = check_property(request.property); !ok) return complain(ok.error());
  const Checked<Scenario> found = violating_scenario(request.run);
  if (!found) return complain(found.error());
  InterruptScope interrupt;
  ShrinkOptions options;
  options.property = property_meant(request.run, request.property);
  options.interrupted = &interrupt.flag();
  const auto shrunk = shrink_run(*found, options);
  Terminal& terminal = context.terminal;
  if (!shrunk) {
    return complain({ExitCode::bad_file,
                     request.property.empty()
                         ? "this run has no violation, so there is nothing to shrink"
                         : "this run does not violate " + request.property,
                     request.run,
                     {},
                     how_to_find_one(*found, request.run, context)});
  }
  RunJob job;
  if (!request.property.empty()) job.required = {request.property};
  const ExplainedRun smallest = explained_run(shrunk->small.scenario, job);
  if (keep) {
    const Checked<void> saved = save_output(request.output, files_of(*shrunk, smallest), context);
    if (!saved) return complain(saved.error());
  }
  if (context.json) {
    terminal.out << json_of(*shrunk);
  } else {
    print_shrunk(request, *shrunk, smallest.report, context);
  }
  return interrupt.flag().load() ? ExitCode::interrupted : ExitCode::met;
}

}  // namespace lockstep
