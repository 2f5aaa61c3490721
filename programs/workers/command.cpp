#include "programs/workers/command.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "formats/text/split_command.hpp"

namespace lockstep::workers {
namespace {

namespace fs = std::filesystem;

struct Interpreter {
  std::string_view extension;
  std::vector<std::string> words;
};

const Interpreter* interpreter_of(const std::string& file) {
  static const std::vector<Interpreter> known{
      {".py", {"python3"}},       {".js", {"node"}},   {".mjs", {"node"}}, {".cjs", {"node"}},
      {".jar", {"java", "-jar"}}, {".java", {"java"}}, {".rb", {"ruby"}},  {".php", {"php"}},
      {".pl", {"perl"}},          {".sh", {"sh"}}};
  const auto at = std::find_if(known.begin(), known.end(), [&file](const Interpreter& each) {
    return file.ends_with(each.extension);
  });
  return at == known.end() ? nullptr : &*at;
}

/// Whether Linux can execute the file: it starts with "#!" or an ELF header.
bool has_executable_header(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  std::string head(4, '\0');
  in.read(head.data(), 4);
  return head.starts_with("#!") || head == "\177ELF";
}

bool is_file(const std::string& path) {
  std::error_code absent;
  return fs::is_regular_file(path, absent);
}

std::vector<std::string> environment() {
  std::vector<std::string> all = deterministic_variables();
  all.insert(all.begin(), {"LANG=C.UTF-8", "TZ=UTC"});
  for (const std::string& name : inherited_variables()) {
    all.push_back(name + "=" + std::getenv(name.c_str()));
  }
  return all;
}

}  // namespace

std::vector<std::string> deterministic_variables() {
  return {
      "PYTHONUNBUFFERED=1",         // Lockstep must see each line when it is printed.
      "PYTHONDONTWRITEBYTECODE=1",  // Otherwise the second run differs from the first.
      "PYTHONHASHSEED=0",
  };
}

std::vector<std::string> inherited_variables() {
  std::vector<std::string> set;
  for (const char* name : {"PATH", "HOME", "PYTHONPATH", "VIRTUAL_ENV", "NODE_PATH", "CLASSPATH",
                           "JAVA_HOME", "GEM_PATH", "RUBYLIB", "LD_LIBRARY_PATH"}) {
    if (std::getenv(name) != nullptr) set.emplace_back(name);
  }
  return set;
}

programs::Program program_of(std::string_view command, const std::string& directory) {
  programs::Program program;
  program.working_directory = directory;
  program.argv = split_command(command);
  program.environment = environment();
  if (program.argv.empty()) return program;
  const std::string file = fs::path(directory) / program.argv.front();
  const Interpreter* interpreter = interpreter_of(file);
  if (interpreter != nullptr && is_file(file) && ::access(file.c_str(), X_OK) != 0) {
    program.argv.insert(program.argv.begin(), interpreter->words.begin(), interpreter->words.end());
  }
  return program;
}

void prepend_to_variable(programs::Program& program, std::string variable) {
  const std::string name = variable.substr(0, variable.find('=') + 1);
  std::erase_if(program.environment, [&](const std::string& one) {
    if (!one.starts_with(name)) return false;
    variable += (name.ends_with("PATH=") ? ":" : " ") + one.substr(name.size());
    return true;
  });
  program.environment.push_back(variable);
}

std::string command_for(const std::string& word, const std::string& directory) {
  if (!is_file(fs::path(directory) / word) || split_command(word) == std::vector{word}) return word;
  std::string escaped;
  for (const char c : word) {
    if (std::string_view(" \t\n'\"\\").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

bool names_program(const std::string& word, const std::string& directory) {
  const std::vector<std::string> words = split_command(command_for(word, directory));
  if (words.empty()) return false;
  const std::string file = fs::path(directory) / words.front();
  if (file.ends_with(".toml")) return false;
  if (!is_file(file)) return words.size() > 1 && words.front().find('/') == std::string::npos;
  return has_executable_header(file) || interpreter_of(file) != nullptr;
}

}  // namespace lockstep::workers
