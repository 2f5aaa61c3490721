#include "tests/docs/command_runner.hpp"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "tests/docs/page.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

constexpr int max_runs = 200;

/// Whether `text` contains `word` with no letter, digit or dash next to it.
bool has_word(const std::string& text, const std::string& word) {
  const auto is_word_character = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || c == '-';
  };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    const bool alone = (at == 0 || !is_word_character(text[at - 1])) &&
                       (end == text.size() || !is_word_character(text[end]));
    if (alone) return true;
  }
  return false;
}

/// Returns the subcommand and each --flag without its value, up to the end of the shell command.
std::vector<std::string> subcommand_and_flags(const std::string& command) {
  static const std::set<std::string> ends = {"|", "||", "&&", ";", "#", ":::"};
  std::vector<std::string> words;
  std::istringstream in(command);
  in.ignore(std::ssize(command), ' ');
  for (std::string word; in >> word && !ends.contains(word);) {
    if (words.empty() || word.starts_with("--")) words.push_back(word.substr(0, word.find('=')));
  }
  return words;
}

const std::string& help_of(const std::string& subcommand) {
  static std::map<std::string, std::string> known;
  if (!known.contains(subcommand)) {
    const Said result =
        shell(std::string(LOCKSTEP_PREFIX "/bin/lockstep ") + subcommand + " --help");
    known[subcommand] = result.code == 0 ? result.text : "";
  }
  return known[subcommand];
}

}  // namespace

std::string limit_runs(const std::string& command) {
  const std::string flag = "--runs ";
  const std::size_t at = command.find(flag);
  if (at == std::string::npos) return command;
  const std::size_t from = at + flag.size();
  const std::size_t end = std::min(command.find_first_not_of("0123456789", from), command.size());
  const bool too_many = end > from && std::stoll(command.substr(from, end - from)) > max_runs;
  return too_many ? command.substr(0, from) + std::to_string(max_runs) + command.substr(end)
                  : command;
}

bool needs_other_machines(const std::string& command) {
  const std::string line = command.substr(0, command.find(" #"));
  return std::ranges::any_of(
      std::vector<std::string>{"sudo", "apt", "git", "curl", "tar", "sbatch", "mpirun", "parallel",
                               "docker", "podman", "--install"},
      [&](const std::string& program) { return has_word(line, program); });
}

std::string check_lockstep_usage(const std::string& mention) {
  const std::vector<std::string> words = subcommand_and_flags(mention);
  if (words.empty() || words[0].starts_with("-")) return "";
  const std::string& help = help_of(words[0]);
  if (help.empty()) return "there is no command " + words[0];
  for (const std::string& word : words) {
    if (!has_word(help, word)) return "lockstep " + words[0] + " has no " + word;
  }
  return "";
}

std::string check_dev_usage(const std::string& command) {
  static const std::string help = shell("'" LOCKSTEP_SOURCE_DIR "/dev' help").text;
  for (const std::string& word : subcommand_and_flags(command)) {
    const bool known = word.starts_with("--") ? has_word(help, word)
                                              : help.find("\n  " + word + " ") != std::string::npos;
    if (!known) return "./dev has no " + word;
  }
  return "";
}

CommandRunner::CommandRunner(fs::path directory, const fs::path& initial_files)
    : root_(std::move(directory)) {
  fs::remove_all(root_);
  working_directory_ = root_ / "here";
  fs::create_directories(working_directory_);
  if (!initial_files.empty())
    fs::copy(initial_files, working_directory_, fs::copy_options::recursive);
  std::ofstream(root_ / "browser") << "kill -INT $PPID\n";
}

CommandRunner::~CommandRunner() {
  fs::remove_all(root_);
}

Said CommandRunner::run(const std::string& command) {
  const std::string pwd_file = (root_ / "where").string();
  const Said result = shell("export PATH='" LOCKSTEP_PREFIX
                            "/bin':/usr/bin:\"$PATH\" " LOCKSTEP_BUILDS_WITH " BROWSER='sh " +
                            (root_ / "browser").string() + "'; cd '" + working_directory_.string() +
                            "'; trap 'pwd >" + pwd_file + "' EXIT; " + command);
  working_directory_ = read_file(pwd_file).substr(0, read_file(pwd_file).find('\n'));
  return result;
}

Said CommandRunner::run_in_copy(const std::string& command) {
  const fs::path original = std::exchange(working_directory_, root_ / "copy");
  fs::remove_all(working_directory_);
  fs::copy(original, working_directory_,
           fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  Said result = run(command);
  working_directory_ = original;
  return result;
}

void CommandRunner::write_file(const std::string& file,
                               const std::vector<std::string>& lines) const {
  std::ofstream out(working_directory_ / file);
  for (const std::string& line : lines) out << line << "\n";
}

}  // namespace lockstep::pages
