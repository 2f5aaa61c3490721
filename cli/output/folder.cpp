#include "cli/output/folder.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <system_error>

#include "cli/output/manifest.hpp"
#include "cli/output/result_names.hpp"
#include "cli/output/staging.hpp"
#include "formats/history/detect.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// Without a slash at its end, and absolute.
fs::path folder_path(const std::string& folder) {
  fs::path path = fs::absolute(folder).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

tl::unexpected<Complaint> cannot_write(const std::string& folder, const std::string& why) {
  return complain({ExitCode::bad_file,
                   fmt::format("the directory cannot be written: {}", why),
                   "-o " + folder,
                   {},
                   "nothing was saved; choose another directory with -o"});
}

/// The first file that shows that `directory` is not meant for results.
std::optional<fs::path> first_unrelated(const fs::path& directory, std::error_code& problem) {
  const std::vector<OutputEntry> entries = inspect_output(directory, problem);
  if (std::ranges::any_of(entries, &OutputEntry::is_replaceable)) return std::nullopt;
  for (const OutputEntry& entry : entries) {
    if (is_staging_name(entry.name)) continue;
    const fs::path path = directory / entry.name;
    std::error_code absent;
    if (!fs::is_directory(fs::symlink_status(path, absent))) return path;
    if (auto inside = first_unrelated(path, problem); inside || problem) return inside;
  }
  return std::nullopt;
}

tl::unexpected<Complaint> in_the_way(const std::string& folder, const OutputEntry& entry) {
  const bool edited = entry.ownership == Ownership::edited;
  return wrong_usage(
      fmt::format("the directory contains \"{}\", which {}", entry.name,
                  edited ? "was changed after lockstep wrote it" : "lockstep did not write"),
      "-o " + folder, "move that file away, or choose another directory with -o");
}

Checked<void> check_content(const std::string& folder) {
  const fs::path path = folder_path(folder);
  std::error_code problem;
  if (fs::equivalent(path, ".", problem) || path == path.root_path()) {
    return wrong_usage("the output needs its own directory", "-o " + folder,
                       "choose a new directory, such as -o out/run-1");
  }
  const fs::file_status status = fs::symlink_status(path, problem);
  if (!fs::exists(status)) return {};
  if (!fs::is_directory(status)) {
    return wrong_usage("this is not a directory", "-o " + folder, "choose another path");
  }
  const std::vector<OutputEntry> entries = inspect_output(path, problem);
  for (const OutputEntry& entry : entries) {
    const bool reserved = is_result_name(entry.name) || entry.name == manifest_name;
    if (reserved && !entry.is_replaceable()) return in_the_way(folder, entry);
  }
  if (std::ranges::any_of(entries, &OutputEntry::is_replaceable)) return {};
  if (const auto unrelated = first_unrelated(path, problem)) {
    return in_the_way(folder, {unrelated->lexically_relative(path).string()});
  }
  if (problem) return cannot_write(folder, problem.message());
  return {};
}

/// Can a new folder be made where this one is to be? There is no other way to know than to try.
Checked<void> check_place(const std::string& folder) {
  fs::path above = folder_path(folder).parent_path();
  std::error_code problem;
  while (above.has_relative_path() && !fs::exists(above, problem)) above = above.parent_path();
  try {
    const StagingDirectory trial(above / "trial");
  } catch (const std::system_error& failure) {
    return cannot_write(folder, failure.code().message());
  }
  return {};
}

/// Whether the command names the file, or the directory in which it is a scenario.
bool is_input_of_command(const fs::path& file, const Terminal& terminal) {
  return std::ranges::any_of(terminal.arguments, [&](const std::string& argument) {
    std::error_code absent;
    return fs::equivalent(argument, file, absent) ||
           (file.extension() == ".toml" && fs::equivalent(argument, file.parent_path(), absent));
  });
}

}  // namespace

Checked<void> check_output(const std::string& folder) {
  Checked<void> ok = check_content(folder);
  return ok ? check_place(folder) : ok;
}

Checked<void> write_output(const std::string& folder, const std::vector<OutputFile>& files) {
  if (Checked<void> allowed = check_content(folder); !allowed) return allowed;
  for (const OutputFile& file : files) {
    // check_output relies on knowing every name in advance.
    if (!is_result_name(fs::path(file.name).filename().string())) {
      throw std::logic_error("cli/output/result_names.cpp does not list " + file.name);
    }
  }
  try {
    StagingDirectory staging(folder_path(folder));
    staging.add({manifest_name, manifest_of(files)});
    for (const OutputFile& file : files) staging.add(file);
    staging.replace_result();
  } catch (const std::system_error& failure) {
    return cannot_write(folder, failure.code().message());
  }
  return {};
}

Checked<void> write_output(const std::string& folder, const std::vector<OutputFile>& files,
                           Terminal& terminal) {
  std::vector<std::string> deleted;
  std::vector<OutputFile> kept = files;
  std::error_code problem;  // reported when the files are written
  for (const OutputEntry& entry : inspect_output(folder_path(folder), problem)) {
    const bool is_rewritten =
        entry.name == manifest_name || std::ranges::count(files, entry.name, &OutputFile::name) > 0;
    if (entry.ownership != Ownership::generated || is_rewritten) continue;
    const fs::path path = folder_path(folder) / entry.name;
    if (!is_input_of_command(path, terminal)) {
      deleted.push_back(entry.name);
      continue;
    }
    FileResult<std::string> content = read_file(path);
    if (!content) return cannot_write(folder, content.error().text);
    kept.push_back({entry.name, std::move(*content)});
  }
  Checked<void> written = write_output(folder, kept);
  if (!written || deleted.empty() || terminal.quiet) return written;
  constexpr std::size_t most_names = 3;
  if (const std::size_t count = deleted.size(); count > most_names) {
    deleted.resize(most_names);
    deleted.push_back(counted(count - most_names, "other file"));
  }
  terminal.err << fmt::format(
      "warning: replaced the earlier result in {}, and deleted {}\n"
      "help: to keep several results, give each one its own directory with -o\n",
      printable(folder), printable(listed(deleted)));
  return written;
}

}  // namespace lockstep
