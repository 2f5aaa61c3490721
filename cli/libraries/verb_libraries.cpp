// lockstep libraries: tests published lock libraries under each fault.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <mutex>

#include "cli/input/fault_names.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/libraries/files.hpp"
#include "cli/libraries/other_version.hpp"
#include "cli/libraries/setup.hpp"
#include "cli/libraries/terminal_table.hpp"
#include "cli/libraries/trial.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/support/spread.hpp"
#include "cli/verbs.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/program.hpp"
#include "reports/html/libraries_page.hpp"
#include "reports/text/text.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;
using deployment::Library;
using reports::LibraryCell;
using reports::LibraryResult;
using reports::LibraryRow;
using reports::LibraryTable;
using Libraries = std::vector<const Library*>;
using Trials = std::vector<const LibraryTrial*>;

/// Returns the wanted items in the order of `all`, or all of them if none is named.
template <class Item, class Find>
Checked<std::vector<const Item*>> select_by_name(const std::vector<Item>& all, Find find,
                                                 const std::vector<std::string>& wanted,
                                                 std::string_view what) {
  std::vector<const Item*> found;
  std::vector<std::string> known;
  for (const Item& each : all) {
    known.emplace_back(each.name);
    if (wanted.empty() || std::ranges::count(wanted, &each, find) > 0) found.push_back(&each);
  }
  for (const std::string& word : wanted) {
    if (find(word) != nullptr) continue;
    const std::string near = did_you_mean(word, known);
    return wrong_usage(
        fmt::format("`lockstep libraries` has no test for the {} \"{}\"", what, word), {},
        near.empty() ? fmt::format("choose from: {}", fmt::join(known, ", ")) : near);
  }
  return found;
}

/// Accepts a library's own title as an alias: "diskcache" for diskcache-lock.
Checked<Libraries> select_libraries(const std::vector<Library>& all,
                                    const std::vector<std::string>& names) {
  const auto find = [&all](const std::string& word) {
    auto at = std::ranges::find(all, word, &Library::name);
    if (at == all.end()) at = std::ranges::find(all, word, &Library::title);
    return at == all.end() ? nullptr : &*at;
  };
  return select_by_name(all, find, names, "library");
}

LibraryTable empty_table(const Libraries& libraries, const Trials& trials) {
  LibraryTable table;
  table.all_tried = trials.size() == library_trials().size();
  for (const LibraryTrial* trial : trials) {
    table.columns.push_back(
        {std::string(trial->code), std::string(trial->heading), std::string(trial->name)});
  }
  for (const Library* library : libraries) {
    const deployment::Installed found = installed(*library);
    LibraryRow row{
        library->name,       library->title,        found.version,
        library->language(), library->service_name, std::string(lifetime_name(library->lifetime)),
        library->source,     found.missing,         {}};
    for (const LibraryTrial* trial : trials) {
      row.cells.push_back({.fault = std::string(trial->code)});
    }
    table.rows.push_back(std::move(row));
  }
  return table;
}

/// Returns the worst result of several seeds. Stops at a lost update, because nothing is worse.
LibraryCell measure_cell(const Library& library, const LibraryTrial& trial,
                         const LibrariesRequest& request, const std::atomic<bool>& stop) {
  LibraryCell worst;
  std::uint64_t runs = 0;
  for (std::uint64_t i = 0; i < request.runs && !stop; ++i) {
    const LibraryCell cell =
        cell_for_outcome(run(trial_scenario(library, trial, request.seed + i)));
    ++runs;
    if (cell.result == LibraryResult::undecided || cell.result > worst.result) worst = cell;
    if (cell.result == LibraryResult::undecided || cell.result == LibraryResult::update_lost) break;
  }
  worst.runs = runs;
  worst.fault = trial.code;
  const Remedy remedy = trial.remedy(library.lifetime);
  worst.answerable = remedy.answerable;
  worst.remedy = remedy.text;
  const bool is_service_issue = remedy.answerable == reports::ResponsibleParty::service;
  // A notification cannot prevent every lost update: it may arrive between a check and the write.
  const bool would_help =
      worst.notified == reports::LossNotice::in_time && worst.result == LibraryResult::two_held;
  if (would_help && !is_service_issue) {
    worst.answerable = reports::ResponsibleParty::user;
    worst.remedy = "the library reported the lost lock in time, so check before each write";
  }
  const std::string folder = library.file.substr(0, library.file.rfind('/'));
  const bool is_default_folder = request.folder.empty() && !request.against;
  worst.again = fmt::format(
      "lockstep libraries {}{} --faults {} --seed {} --runs 1", shell_word(library.name),
      is_default_folder ? "" : " --in " + shell_word(folder), trial.name, worst.seed);
  return worst;
}

std::string json_of(const LibraryTable& table) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "libraries");
  json.field("interrupted", table.interrupted).key("libraries").array();
  for (const LibraryRow& row : table.rows) {
    json.object().field("name", row.name).field("title", row.title);
    json.field("version", row.version).field("language", row.language);
    json.field("service", row.service).field("ends_with", row.lifetime);
    json.field("source", row.source).key("missing").array();
    for (const std::string& package : row.missing) json.value(package);
    json.end().key("cells").array();
    for (const LibraryCell& cell : row.cells) {
      json.object().field("fault", cell.fault).field("result", name_of(cell.result));
      json.field("runs", cell.runs);
      if (cell.runs > 0) json.field("seed", cell.seed).field("again", cell.again);
      if (cell.notified != reports::LossNotice::not_applicable) {
        json.field("told", name_of(cell.notified));
      }
      if (!cell.sentence.empty()) json.field("sentence", cell.sentence);
      if (cell.result > LibraryResult::excludes) {
        json.field("answerable", name_of(cell.answerable)).field("remedy", cell.remedy);
      }
      json.end();
    }
    json.end().end();
  }
  json.end().end();
  return json.text() + "\n";
}

/// A progress line that counts the finished cells.
struct CellProgress {
  Terminal& terminal;
  std::size_t all;
  void show(std::size_t done) const {
    if (terminal.quiet || !terminal.err_is_terminal) return;
    terminal.err << fmt::format("\r{} of {} cells\x1b[K{}", done, all,
                                done == all ? "\r\x1b[K" : "")
                 << std::flush;
  }
};

/// If a library fails without faults, attributes all of its failures to the library.
void attribute_failures(LibraryRow& row) {
  const auto no_fault = std::ranges::find(row.cells, "none", &LibraryCell::fault);
  if (no_fault == row.cells.end() || no_fault->result <= LibraryResult::excludes) return;
  for (LibraryCell& cell : row.cells) {
    cell.answerable = reports::ResponsibleParty::library;
    if (cell.fault != "none") cell.remedy = "this library fails even without faults";
  }
}

/// Runs one seed of one cell, and prints it as `lockstep run` does.
ExitCode print_single_run(const Scenario& scenario, VerbContext context) {
  Outcome outcome = run(scenario, RunOptions{.trace = true});
  add_counterfactuals(outcome);
  context.terminal.out << reports::tell(outcome, {.colour = context.terminal.colours_on_out()});
  return code_of(outcome, false);
}

std::string command_of(const LibrariesRequest& request) {
  std::string command = "lockstep libraries";
  for (const std::string& name : request.names) command += " " + shell_word(name);
  if (!request.folder.empty()) command += " --in " + shell_word(request.folder);
  if (!request.faults.empty()) {
    command += fmt::format(" --faults {}", fmt::join(request.faults, ","));
  }
  return command;
}

ExitCode code_of(const LibraryTable& table) {
  if (table.interrupted) return ExitCode::interrupted;
  ExitCode code = ExitCode::met;
  for (const LibraryRow& row : table.rows) {
    for (const LibraryCell& cell : row.cells) {
      if (cell.result > LibraryResult::excludes) return ExitCode::violation;
      const bool unsure = cell.result == LibraryResult::undecided || !row.missing.empty();
      if (unsure) code = ExitCode::undecided;
    }
  }
  return code;
}

/// The cells to measure, and the deadline.
struct Job {
  const Libraries& libraries;
  const Trials& trials;
  const LibrariesRequest& request;
  const std::atomic<bool>& interrupted;
  Clock::time_point end = Clock::time_point::max();
  bool is_over() const { return interrupted || Clock::now() >= end; }
};

/// Measures the cells in parallel, and prints the rows in order as they finish.
void measure_table(LibraryTable& table, const Job& job, Terminal& terminal, bool silent) {
  const std::size_t columns = job.trials.size();
  const CellProgress progress{terminal, table.rows.size() * columns};
  std::vector<std::size_t> unfinished(table.rows.size(), columns);
  std::size_t printed = 0;
  std::size_t done = 0;
  std::mutex mutex;
  spread(static_cast<unsigned>(job.request.workers), progress.all, [&](std::size_t i) {
    LibraryRow& row = table.rows[i / columns];
    const Library& library = *job.libraries[i / columns];
    const LibraryTrial& trial = *job.trials[i % columns];
    LibraryCell cell;
    if (row.missing.empty() && trial.applies_to(library) && !job.is_over()) {
      cell = measure_cell(library, trial, job.request, job.interrupted);
    }
    const std::lock_guard guard(mutex);
    if (cell.runs > 0) row.cells[i % columns] = std::move(cell);
    --unfinished[i / columns];
    progress.show(++done);
    for (; printed < unfinished.size() && unfinished[printed] == 0; ++printed) {
      attribute_failures(table.rows[printed]);
      if (!silent) print_library_row(table, table.rows[printed], terminal);
    }
  });
  table.interrupted = job.is_over();
}

Checked<void> write_table_files(LibraryTable& table, const Job& job, Terminal& terminal) {
  std::vector<OutputFile> files =
      library_files(table, job.libraries, job.trials, static_cast<unsigned>(job.request.workers));
  files.push_back({"index.html", libraries_page(table)});
  files.push_back({"libraries.json", json_of(table)});
  files.push_back({"libraries.md", libraries_markdown(table)});
  return write_output(job.request.output, files, terminal);
}

/// Whether the request is for a single run instead of a table.
bool is_one_run(const Job& job) {
  return job.request.runs == 1 && job.request.output.empty() && job.libraries.size() == 1 &&
         job.trials.size() == 1 && job.trials.front()->applies_to(*job.libraries.front()) &&
         installed(*job.libraries.front()).missing.empty();
}

/// Each node needs a private disk. Otherwise a server would find the files of the previous run, and
/// the result would not depend on the seed alone.
Checked<void> check_disks(const std::vector<const Library*>& libraries) {
  const auto is_run = [](const Library* library) { return installed(*library).missing.empty(); };
  if (std::ranges::none_of(libraries, is_run)) return {};
  const std::string missing = programs::missing_host_feature();
  if (missing.empty()) return {};
  return complain({ExitCode::undecided,
                   "each node needs a private disk, but this machine does not allow " + missing,
                   "libraries",
                   {},
                   programs::container_permission_help});
}

Checked<std::vector<Library>> load_requested(const LibrariesRequest& request) {
  const Checked<std::string> folder =
      request.folder.empty() ? default_library_directory() : request.folder;
  if (!folder) return complain(folder.error());
  auto all = deployment::load_libraries(*folder);
  if (all) return std::move(*all);
  return complain({ExitCode::bad_file,
                   all.error().text,
                   *folder,
                   {},
                   std::filesystem::exists(*folder)
                       ? "see \"Adding a library\" in docs/libraries.md for the header's format"
                       : "omit --in to use the test programs that come with Lockstep"});
}

/// Implements --install. Its JSON is a table without columns.
Checked<ExitCode> install_and_list(const Libraries& libraries, const LibrariesRequest& request,
                                   VerbContext context) {
  if (const Checked<void> done = install_libraries(libraries); !done) return complain(done.error());
  const LibraryTable table = empty_table(libraries, {});
  const auto ready =
      std::ranges::count_if(table.rows, [](const LibraryRow& row) { return row.missing.empty(); });
  context.terminal.out << (context.json ? json_of(table)
                                        : fmt::format("Installed {} of {}. Next: {}\n", ready,
                                                      table.rows.size(), command_of(request)));
  return ready == std::ssize(table.rows) ? ExitCode::met : ExitCode::undecided;
}

}  // namespace

Checked<ExitCode> try_libraries(const LibrariesRequest& request, VerbContext context) {
  deployment::add_deployment_lock();  // Trials with several servers need it.
  const auto is_trial = [](const std::string& name) { return find_library_trial(name) != nullptr; };
  const auto trials =
      select_by_name(library_trials(), find_library_trial,
                     translate_faults(request.faults, &FaultNames::trial, is_trial), "fault");
  if (!trials) return complain(trials.error());
  const auto all = load_requested(request);
  if (!all) return complain(all.error());
  auto libraries = select_libraries(*all, request.names);
  if (!libraries) return complain(libraries.error());
  if (request.install) return install_and_list(*libraries, request, context);
  Library other;
  if (request.against) {
    if (libraries->size() != 1) {
      return wrong_usage("--against needs exactly one library", "--against " + *request.against,
                         "for example: lockstep libraries redis-semaphore --against 5.5.0");
    }
    Checked<Library> made = other_version(*libraries->front(), *request.against);
    if (!made) return complain(made.error());
    other = std::move(*made);
    libraries->push_back(&other);
  }
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  if (const Checked<void> ok = check_disks(*libraries); !ok) return complain(ok.error());
  InterruptScope interrupt;
  Job job{*libraries, *trials, request, interrupt.flag()};
  if (request.budget) {
    const Checked<Duration> budget = length_of_time("--budget", *request.budget);
    if (!budget) return complain(budget.error());
    job.end = Clock::now() + *budget;
  }
  if (!context.json && is_one_run(job)) {
    return print_single_run(trial_scenario(*libraries->front(), *trials->front(), request.seed),
                            context);
  }
  Terminal& terminal = context.terminal;
  LibraryTable table = empty_table(*libraries, *trials);
  table.command = command_of(request);
  if (!context.json) print_table_header(table, terminal);
  measure_table(table, job, terminal, context.json);
  if (!context.json) print_table_legend(table, table.command + " --install", terminal);
  if (!request.output.empty()) {
    const Checked<void> saved = write_table_files(table, job, terminal);
    if (!saved) return complain(saved.error());
    if (!terminal.quiet)
      terminal.err << "Saved to " << reports::printable(request.output) << ": open index.html\n";
  }
  if (context.json) terminal.out << json_of(table);
  return code_of(table);
}

}  // namespace lockstep
