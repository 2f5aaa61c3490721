// lockstep libraries: runs `lockstep test` on a directory of published lock libraries.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/input/scenario_source.hpp"
#include "cli/libraries/library_row.hpp"
#include "cli/libraries/other_version.hpp"
#include "cli/libraries/resume.hpp"
#include "cli/libraries/setup.hpp"
#include "cli/libraries/table_json.hpp"
#include "cli/libraries/terminal_table.hpp"
#include "cli/verbs.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/program.hpp"
#include "reports/export/libraries_markdown.hpp"

namespace lockstep {
namespace {

using deployment::Library;
using reports::LibraryCell;
using reports::LibraryResult;
using reports::LibraryRow;
using reports::LibraryTable;
using Libraries = std::vector<const Library*>;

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

LibraryTable empty_table(const Libraries& libraries, const FaultColumns& columns) {
  LibraryTable table;
  table.all_tried = columns.size() == fault_columns().size();
  for (const FaultColumn* column : columns) table.columns.push_back(column_of_table(*column));
  for (const Library* library : libraries) {
    const deployment::Installed found = installed(*library);
    LibraryRow row{
        library->name,       library->title,        found.version,
        library->language(), library->service_name, std::string(lifetime_name(library->lifetime)),
        library->source,     found.missing,         {}};
    row.purpose = library->purpose;
    row.outdated = library->outdated;
    if (table.all_tried && !library->report.empty() && library->reported_version == found.version)
      row.confirmed_in = fmt::format("docs/bug-reports/{}.md", library->report);
    for (const FaultColumn* column : columns) {
      row.cells.push_back({.fault = std::string(column->name)});
    }
    table.rows.push_back(std::move(row));
  }
  return table;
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
  std::optional<TestStatus> worst;
  for (const LibraryRow& row : table.rows) {
    const TestStatus status = status_of(row);
    if (status < TestStatus::pass) return exit_code_of(status);
    // A library to which no selected fault applies has nothing to decide.
    const auto is_absent = [](const LibraryCell& cell) { return cell.runs == 0; };
    if (!row.missing.empty() || !std::ranges::all_of(row.cells, is_absent))
      worst = std::max(worst.value_or(status), status);
  }
  return exit_code_of(worst.value_or(TestStatus::unknown));
}

Checked<void> save_table(const LibraryTable& table, std::vector<OutputFile> files,
                         const std::string& output, Terminal& terminal) {
  files.push_back({"index.html", libraries_page(table)});
  files.push_back({"libraries.json", libraries_json(table)});
  files.push_back({"libraries.md", libraries_markdown(table)});
  return write_output(output, files, terminal);
}

/// With --resume, each finished row is saved at once, so that even a killed process keeps it.
Checked<void> fill_rows(const Libraries& libraries, const LibrariesRequest& request,
                        LibraryTable& table, LibraryTester& tester, Terminal& terminal) {
  if (request.resume) tester.files() = restore_rows(libraries, request, table);
  table.interrupted = true;
  for (std::size_t i = 0; i < libraries.size() && !tester.is_over(); ++i) {
    LibraryRow& row = table.rows[i];
    if (!row.missing.empty() || !row.inputs.empty()) continue;
    const std::string inputs = inputs_of(*libraries[i], row, request);
    Checked<void> ok = tester.test(*libraries[i], row);
    if (!tester.is_over()) row.inputs = inputs;
    if (ok && request.resume) ok = save_table(table, tester.files(), request.output, terminal);
    if (!ok) return ok;
    if (terminal.quiet || libraries.size() == 1) continue;
    terminal.err << fmt::format("{} of {}: {} {}\n", i + 1, libraries.size(), status_label_of(row),
                                printable(row.name));
  }
  table.interrupted = tester.is_over();
  return {};
}

Checked<ExitCode> test_all(const Libraries& libraries, const LibrariesRequest& request,
                           LibraryTable table, LibraryTester& tester, const VerbContext& context) {
  Terminal& terminal = context.terminal;
  if (const Checked<void> ok = fill_rows(libraries, request, table, tester, terminal); !ok)
    return complain(ok.error());
  if (context.json) {
    terminal.out << libraries_json(table);
  } else {
    print_libraries(table, terminal);
  }
  const std::string& output = request.output;
  if (output.empty()) return code_of(table);
  if (const Checked<void> ok = save_table(table, tester.files(), output, terminal); !ok)
    return complain(ok.error());
  if (!terminal.quiet) terminal.err << "Saved to " << printable(output) << ": open index.html\n";
  return code_of(table);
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
  if (all && !all->empty()) return std::move(*all);
  return complain({ExitCode::bad_file,
                   all ? "no file has a header with a line \"Library: NAME\"" : all.error().text,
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
  context.terminal.out << (context.json ? libraries_json(table)
                                        : fmt::format("Installed {} of {}. Next: {}\n", ready,
                                                      table.rows.size(), command_of(request)));
  return ready == std::ssize(table.rows) ? ExitCode::met : ExitCode::undecided;
}

}  // namespace

Checked<ExitCode> try_libraries(const LibrariesRequest& request, VerbContext context) {
  deployment::add_deployment_lock();  // Tests with several servers need it.
  if (request.resume && request.output.empty()) {
    return wrong_usage("--resume needs an output directory", "--resume",
                       "add -o DIR, and use the same directory each time");
  }
  const auto columns = select_by_name(fault_columns(), find_fault_column, request.faults, "fault");
  if (!columns) return complain(columns.error());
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
  auto end = LibraryTester::Clock::time_point::max();
  if (request.budget) {
    const Checked<Duration> budget = length_of_time("--budget", *request.budget);
    if (!budget) return complain(budget.error());
    end = LibraryTester::Clock::now() + *budget;
  }
  LibraryTester tester(request, *columns, end, context);
  LibraryTable table = empty_table(*libraries, *columns);
  table.command = command_of(request);
  const bool is_one_test = request.runs == 1 && request.output.empty() && !context.json &&
                           libraries->size() == 1 && columns->size() == 1 &&
                           table.rows.front().missing.empty();
  if (!is_one_test) return test_all(*libraries, request, std::move(table), tester, context);
  if (const std::optional<ExitCode> code = tester.print_test(*libraries->front())) return *code;
  print_libraries(table, context.terminal);
  return code_of(table);
}

}  // namespace lockstep
