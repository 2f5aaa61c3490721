#include "cli/output/result.hpp"

#include <algorithm>

#include "formats/wording/plain.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {

ExitCode exit_code_of(const TestReport& report, bool expects_violation) {
  const auto has_gap = [&](GapKind kind) {
    return std::ranges::count(report.gaps, kind, &Gap::kind) > 0;
  };
  if (report.was_interrupted) return ExitCode::interrupted;
  if (has_gap(GapKind::internal_error)) return ExitCode::internal;
  if (has_gap(GapKind::not_repeatable)) return ExitCode::diverged;
  const TestStatus status = status_of(report);
  if (!expects_violation) return exit_code_of(status);
  const bool has_violation = std::ranges::any_of(report.checks, [&](const CheckRow& row) {
    return row.result == CheckResult::fail && is_required(row.property, true, report.required);
  });
  if (has_violation) return ExitCode::met;
  return status == TestStatus::unknown ? ExitCode::undecided : ExitCode::violation;
}

reports::TextOptions text_options(const VerbContext& context, bool verbose) {
  const reports::Detail detail = verbose                  ? reports::Detail::full
                                 : context.terminal.quiet ? reports::Detail::headline
                                                          : reports::Detail::brief;
  return {.colour = context.terminal.colours_on_out(), .detail = detail};
}

std::string result_text(const TestReport& report, ExitCode code, const VerbContext& context,
                        const std::string& page, const std::string& evidence) {
  reports::TextOptions text = text_options(context, context.verbose);
  text.exit_code = static_cast<int>(code);
  text.report = page;
  text.evidence = evidence;
  if (!report.findings.empty() && is_open(report.findings.front()))
    text.reproduce = report.findings.front().reproduce;
  return reports::test_text(report, text);
}

Checked<void> save_output(const std::string& directory, const std::vector<OutputFile>& files,
                          const VerbContext& context) {
  Checked<void> written = write_output(directory, files, context.terminal);
  if (written && context.json && !context.terminal.quiet)
    context.terminal.err << "saved to " << printable(directory) << "\n";
  return written;
}

std::string page_in(const std::string& directory, const std::string& file) {
  return directory.empty() ? "" : path_in(directory, file);
}

std::string path_in(const std::string& directory, const std::string& file) {
  return directory + (directory.ends_with('/') ? "" : "/") + file;
}

}  // namespace lockstep
