#include "engine/saved/program_command.hpp"

#include <algorithm>
#include <fstream>
#include <optional>
#include <string_view>

#include "formats/text/split_command.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// `python3 -m job`, `node job` and `java Job` leave out the extension.
std::optional<fs::path> file_named_by(const std::string& word, const fs::path& directory) {
  if (word.starts_with("/usr/") || word.starts_with("/bin/")) return std::nullopt;
  for (const char* extension : {"", ".py", ".js", ".class"}) {
    std::error_code absent;
    const fs::path file = fs::canonical(directory / (word + extension), absent);
    if (absent || !fs::is_regular_file(file, absent)) continue;
    // The interpreter of a virtual environment is shared by all of its programs.
    const bool is_interpreter =
        fs::exists((directory / word).parent_path() / "../pyvenv.cfg", absent);
    return is_interpreter ? std::nullopt : std::optional(file);
  }
  return std::nullopt;
}

/// The words of the argument of `sh -c` count as words of the command.
std::vector<std::string> words_in(const std::string& command) {
  std::vector<std::string> words;
  for (const std::string& word : split_command(command)) {
    const bool is_script = !words.empty() && words.back() == "-c";
    std::ranges::copy(is_script ? split_command(word) : std::vector{word},
                      std::back_inserter(words));
  }
  return words;
}

/// Empty unless the file is a shell script.
std::vector<std::string> words_of_script(const fs::path& file) {
  std::string text(16 << 10, '\0');
  std::ifstream in(file);
  in.read(text.data(), std::ssize(text));
  text.resize(static_cast<std::size_t>(in.gcount()));
  const std::string first_line = text.substr(0, text.find('\n'));
  const bool is_script = file.extension() == ".sh" || (first_line.starts_with("#!") &&
                                                       first_line.find("sh") != std::string::npos);
  if (!is_script) return {};
  const auto is_syntax = [](char c) {
    return std::string_view("\"';()").find(c) != std::string_view::npos;
  };
  std::ranges::replace_if(text, is_syntax, ' ');
  return split_command(text);
}

void add_files_of_script(const fs::path& script, const fs::path& directory,
                         ProgramCommand& command) {
  for (const std::string& word : words_of_script(script)) {
    // A script often finds its program through a variable, as in "$here/job.py".
    const std::string name = word.substr(word.rfind('/') + 1);
    for (const auto& file :
         {file_named_by(word, directory), file_named_by(name, script.parent_path())}) {
      if (file) command.files.insert(*file);
    }
  }
}

bool looks_like_own_file(const std::string& word) {
  return !word.starts_with('/') && !word.starts_with('-') &&
         (word.starts_with("./") || fs::path(word).has_extension());
}

}  // namespace

ProgramCommand read_command(const std::string& command, const fs::path& directory) {
  ProgramCommand read;
  std::vector<std::string> variables;
  for (const std::string& word : words_in(command)) {
    if (const std::optional<fs::path> file = file_named_by(word, directory)) {
      read.files.insert(*file);
      add_files_of_script(*file, directory, read);
      read.arguments.clear();
    } else if (word.find('=') == std::string::npos) {
      read.arguments.push_back(word);
    } else if (!word.starts_with("PATH=")) {
      variables.push_back(word);
    }
  }
  read.names_missing_file =
      read.files.empty() && std::ranges::any_of(read.arguments, looks_like_own_file);
  read.arguments.insert(read.arguments.end(), variables.begin(), variables.end());
  return read;
}

bool share_a_file(const ProgramCommand& one, const ProgramCommand& other) {
  return std::ranges::any_of(one.files,
                             [&](const auto& file) { return other.files.contains(file); });
}

Kinship kinship_of(const ProgramCommand& saved, const ProgramCommand& today) {
  if (saved.files.empty() != today.files.empty())  // A tool such as npm may start the same program.
    return saved.names_missing_file ? Kinship::variant : Kinship::same;
  if (!saved.files.empty() && !share_a_file(saved, today)) return Kinship::other;
  return saved.arguments == today.arguments ? Kinship::same : Kinship::variant;
}

}  // namespace lockstep
