#include "tests/docs/reader.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "tests/docs/page.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

constexpr int most_runs = 200;

/// Does `text` have `word`, with no letter, digit or dash around it?
bool has_word(const std::string& text, const std::string& word) {
  const auto joins = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) || c == '-'; };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    const bool alone =
        (at == 0 || !joins(text[at - 1])) && (end == text.size() || !joins(text[end]));
    if (alone) return true;
  }
  return false;
}

/// The verb, then each --flag without its value, up to the end of the command.
std::vector<std::string> verb_and_flags(const std::string& command) {
  static const std::set<std::string> ends = {"|", "||", "&&", ";", "#", ":::"};
  std::vector<std::string> words;
  std::istringstream in(command);
  in.ignore(std::ssize(command), ' ');
  for (std::string word; in >> word && !ends.contains(word);) {
    if (words.empty() || word.starts_with("--")) words.push_back(word.substr(0, word.find('=')));
  }
  return words;
}

const std::string& help_of(const std::string& verb) {
  static std::map<std::string, std::string> known;
  if (!known.contains(verb)) {
    const Said said = shell(std::string(LOCKSTEP_PREFIX "/bin/lockstep ") + verb + " --help");
    known[verb] = said.code == 0 ? said.text : "";
  }
  return known[verb];
}

}  // namespace

std::string smaller(const std::string& command) {
  const std::string flag = "--runs ";
  const std::size_t at = command.find(flag);
  if (at == std::string::npos) return command;
  const std::size_t from = at + flag.size();
  const std::size_t end = std::min(command.find_first_not_of("0123456789", from), command.size());
  const bool long_one = end > from && std::stoll(command.substr(from, end - from)) > most_runs;
  return long_one ? command.substr(0, from) + std::to_string(most_runs) + command.substr(end)
                  : command;
}

bool is_for_another_machine(const std::string& command) {
  const std::string line = command.substr(0, command.find(" #"));
  return std::ranges::any_of(
      std::vector<std::string>{"sudo", "apt", "git", "curl", "tar", "sbatch", "mpirun", "parallel"},
      [&](const std::string& program) { return has_word(line, program); });
}

std::string unknown_words(const std::string& mention) {
  const std::vector<std::string> words = verb_and_flags(mention);
  if (words.empty() || words[0].starts_with("-")) return "";
  const std::string& help = help_of(words[0]);
  if (help.empty()) return "there is no verb " + words[0];
  for (const std::string& word : words) {
    if (!has_word(help, word)) return "lockstep " + words[0] + " has no " + word;
  }
  return "";
}

std::string unknown_to_dev(const std::string& command) {
  static const std::string help = shell("'" LOCKSTEP_SOURCE_DIR "/dev' help").text;
  for (const std::string& word : verb_and_flags(command)) {
    const bool known = word.starts_with("--") ? has_word(help, word)
                                              : help.find("\n  " + word + " ") != std::string::npos;
    if (!known) return "./dev has no " + word;
  }
  return "";
}

Reader::Reader(fs::path folder, const fs::path& begins_with) : folder_(std::move(folder)) {
  fs::remove_all(folder_);
  now_in_ = folder_ / "here";
  fs::create_directories(now_in_);
  if (!begins_with.empty()) fs::copy(begins_with, now_in_, fs::copy_options::recursive);
  std::ofstream(folder_ / "browser") << "kill -INT $PPID\n";
}

Reader::~Reader() {
  fs::remove_all(folder_);
}

Said Reader::types(const std::string& command) {
  const std::string where = (folder_ / "where").string();
  const Said said = shell("export PATH='" LOCKSTEP_PREFIX
                          "/bin':/usr/bin:\"$PATH\" " LOCKSTEP_BUILDS_WITH " BROWSER='sh " +
                          (folder_ / "browser").string() + "'; cd '" + now_in_.string() +
                          "'; trap 'pwd >" + where + "' EXIT; " + command);
  now_in_ = content(where).substr(0, content(where).find('\n'));
  return said;
}

void Reader::writes(const std::string& file, const std::vector<std::string>& lines) const {
  std::ofstream out(now_in_ / file);
  for (const std::string& line : lines) out << line << "\n";
}

}  // namespace lockstep::pages
