// lockstep matrix: locks by fault classes, what is known against what is measured.
#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/commands/matrix_text.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/sweep/progress.hpp"
#include "cli/verbs.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/plugin_flags.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/matrix/expected_verdicts.hpp"
#include "harness/matrix/matrix.hpp"
#include "nemesis/fault_kind.hpp"
#include "reports/html/matrix_page.hpp"
#include "reports/html/matrix_words.hpp"
#include "reports/report.hpp"

namespace lockstep {
namespace {

Checked<void> check_names(const MatrixRequest& request) {
  std::vector<std::string> locks;
  for (const ExpectedRow& row : expected_verdicts()) locks.emplace_back(row.lock);
  for (const std::string& lock : request.locks) {
    if (std::find(locks.begin(), locks.end(), lock) != locks.end()) continue;
    const std::string near = did_you_mean(lock, locks);
    return wrong_usage(fmt::format("the matrix has no lock \"{}\"", lock), "--locks " + lock,
                       near.empty() ? "run 'lockstep list locks'" : near);
  }
  for (const std::string& fault : request.faults) {
    const std::vector<std::string> known = matrix_fault_names();
    if (std::ranges::count(known, fault) > 0) continue;
    const std::string near = did_you_mean(fault, known);
    std::string advice =
        near.empty() ? fmt::format("use one of: {}", fmt::join(known, ", ")) : near;
    if (is_fault_name(fault)) {
      advice = fmt::format("test it with: lockstep {} {} --faults {}",
                           find_fault_type(fault) == nullptr ? "sweep" : "test",
                           request.locks.empty() ? "redis-setpx" : request.locks.front(), fault);
    }
    return wrong_usage(fmt::format("the matrix has no test for \"{}\"", fault), "--faults " + fault,
                       advice);
  }
  return {};
}

std::vector<const MatrixColumn*> chosen_columns(const MatrixRequest& request) {
  std::vector<const MatrixColumn*> chosen;
  for (const MatrixColumn& column : matrix_columns()) {
    const auto selects = [&](const std::string& word) { return column.is_selected_by(word); };
    if (request.faults.empty() || std::ranges::any_of(request.faults, selects)) {
      chosen.push_back(&column);
    }
  }
  return chosen;
}

std::string json_of(const std::vector<MatrixCell>& cells, bool interrupted) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "matrix");
  json.field("interrupted", interrupted).key("rows").array();
  for (const MatrixCell& cell : cells) {
    if (cell.observed.empty()) continue;
    json.object().field("lock", cell.lock).field("group", cell.group);
    json.field("fault", cell.fault);
    json.field("resource", name_of(cell.resource));
    json.field("sources", cell.sources).field("expected", cell.expected);
    json.field("source", cell.source);
    json.field("libraries", libraries_of(*find_backend(cell.lock)));
    if (!cell.why.empty()) json.field("why", cell.why);
    json.field("observed", cell.observed).field("agrees", cell.agrees);
    json.field("enough", cell.enough).field("runs", cell.runs);
    json.field("overlapping_runs", cell.overlapping_runs);
    json.field("belief_violations", cell.belief_violations);
    json.field("effect_violations", cell.effect_violations);
    json.field("liveness_violations", cell.liveness_violations);
    json.field("failures", cell.failures);
    if (cell.scenario && cell.seed) {
      json.field("seed", *cell.seed).field("scenario", write_scenario(*cell.scenario));
    }
    json.end();
  }
  json.end().end();
  return json.text() + "\n";
}

/// The file in which a cell's counterexample is drawn; none for a cell that shows nothing.
std::string timeline_of(const MatrixCell& cell) {
  return cell.scenario ? fmt::format("cell.{}.{}.html", cell.lock, cell.fault) : std::string();
}

std::string source_of(const Backend& lock, const MatrixCell& cell) {
  const std::string libraries = libraries_of(lock);
  return libraries.empty() ? cell.source : fmt::format("{}; {}", cell.source, libraries);
}

/// A cell is as grave as the page that it links to, which knows of more harms than a cell counts.
bool did_harm(const MatrixCell& cell) {
  if (cell.effect_violations > 0) return true;
  if (!cell.scenario || find_fault_class(cell.fault) == nullptr) return false;
  return !worst_harm(violated_by(timed_run(*cell.scenario, false).outcome)).empty();
}

/// Explains the results that depend on the fault: "yes*", and two codes as in "ok, state-loss
/// failover: F".
std::string note_on_cell(const MatrixCell& cell) {
  const std::string& codes = cell.observed;
  if (codes == "yes*") return "a fault can change the order";
  const std::size_t comma = codes.find(',');
  const std::size_t colon = codes.find(':');
  if (comma == std::string::npos || colon == std::string::npos) return "";
  std::string faults = codes.substr(comma + 2, colon - comma - 2);
  std::ranges::replace(faults, ' ', ',');
  return fmt::format("{} under {}; {} under the other faults",
                     reports::matrix_code_words(codes.substr(colon + 2)), faults,
                     reports::matrix_code_words(codes.substr(0, comma)));
}

reports::MatrixPage page_of(const std::vector<MatrixCell>& cells, const MatrixRequest& request,
                            bool interrupted) {
  reports::MatrixPage page;
  const auto chosen = [](const char* flag, const std::vector<std::string>& names) {
    return names.empty() ? "" : fmt::format(" {} {}", flag, fmt::join(names, ","));
  };
  page.command =
      fmt::format("lockstep matrix --runs {}{}{}{}", request.runs, chosen("--locks", request.locks),
                  chosen("--faults", request.faults), request.quiet_only ? " --quiet-only" : "");
  page.command = with_plug_ins(page.command);
  page.interrupted = interrupted;
  const std::vector<const MatrixColumn*> columns = chosen_columns(request);
  page.lacks_columns = columns.size() < matrix_columns().size();
  for (const MatrixColumn* column : columns)
    page.columns.push_back({column->name, column->summary});
  for (const MatrixCell& cell : cells) {
    if (page.rows.empty() || page.rows.back().lock != cell.lock) {
      const Backend& lock = *find_backend(cell.lock);
      const Claims claims = claims_of(lock, Settings(lock.parameters));
      page.rows.push_back({cell.lock,
                           std::string(lock.summary),
                           told(claims),
                           source_of(lock, cell),
                           cell.group,
                           {}});
      page.rows.back().has_tokens = claims.ordered_token;
    }
    page.rows.back().guards_its_data |= cell.resource == ResourcePolicy::same_store;
    page.rows.back().cells.push_back({cell.observed, cell.expected, cell.why, cell.agrees,
                                      did_harm(cell), cell.enough, cell.runs, cell.overlapping_runs,
                                      timeline_of(cell), cell.lost_update_runs > 0,
                                      note_on_cell(cell), cell.seed});
  }
  return page;
}

/// The page, the numbers, and of each cell that shows something the run that shows it.
std::vector<OutputFile> files_of(const std::vector<MatrixCell>& cells, const std::string& json,
                                 const std::string& page) {
  std::vector<OutputFile> files{{"index.html", page}, {"matrix.json", json}};
  const Report& timeline = *find_report("timeline");
  for (const MatrixCell& cell : cells) {
    if (!cell.scenario) continue;
    const Outcome outcome = explained_run(*cell.scenario).outcome;
    files.push_back({timeline_of(cell), timeline.write(outcome)});
    files.push_back(
        {fmt::format("cell.{}.{}.toml", cell.lock, cell.fault), write_scenario(*cell.scenario)});
  }
  return files;
}

std::vector<MatrixCell> measure_with_progress(const MatrixOptions& options, Terminal& terminal) {
  Progress progress(terminal);
  const std::size_t locks =
      options.locks.empty() ? expected_verdicts().size() : options.locks.size();
  std::size_t done = 0;
  return measure_matrix(options, [&](const MatrixCell& cell) {
    ++done;
    if (!progress.due()) return;
    progress.show(fmt::format("{} of {} results, testing {}", done, locks * options.faults.size(),
                              cell.lock));
  });
}

ExitCode code_of(const std::vector<MatrixCell>& cells, bool interrupted) {
  if (interrupted) return ExitCode::interrupted;
  bool differs = false;
  bool unsure =
      std::ranges::all_of(cells, [](const MatrixCell& cell) { return cell.observed.empty(); });
  for (const MatrixCell& cell : cells) {
    if (cell.failures > 0) return ExitCode::internal;
    differs |= !cell.agrees;
    unsure |= !cell.enough;
  }
  return differs ? ExitCode::violation : unsure ? ExitCode::undecided : ExitCode::met;
}

}  // namespace

Checked<ExitCode> measure_cells(const MatrixRequest& request, VerbContext context) {
  if (const Checked<void> known = check_names(request); !known) return complain(known.error());
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  InterruptScope interrupt;
  MatrixOptions options;
  options.locks = request.locks;
  for (const MatrixColumn* column : chosen_columns(request)) options.faults.push_back(column->name);
  options.quiet = request.runs;
  options.damage_runs = 200;
  options.quiet_only = request.quiet_only;
  options.workers = static_cast<unsigned>(request.workers);
  options.interrupted = &interrupt.flag();
  Terminal& terminal = context.terminal;
  const std::vector<MatrixCell> cells = measure_with_progress(options, terminal);
  const bool interrupted = interrupt.flag().load();
  const std::string json = json_of(cells, interrupted);
  const reports::MatrixPage matrix = page_of(cells, request, interrupted);
  if (!request.output.empty()) {
    const std::string page = reports::matrix_page(matrix);
    const auto kept = write_output(request.output, files_of(cells, json, page), context.terminal);
    if (!kept) return complain(kept.error());
    if (!terminal.quiet)
      terminal.err << "saved to " << printable(request.output) << ": open index.html\n";
  }
  const ExitCode code = code_of(cells, interrupted);
  terminal.out << (context.json ? json : matrix_text(matrix, code, context));
  return code;
}

}  // namespace lockstep
