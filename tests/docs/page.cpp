#include "tests/docs/page.hpp"

#include <algorithm>
#include <fstream>
#include <regex>
#include <sstream>

namespace lockstep::pages {
namespace {

constexpr std::string_view ellipsis = "...";

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    line.erase(line.find_last_not_of(" \r") + 1);
    lines.push_back(line);
  }
  return lines;
}

std::vector<std::string> without_trailing_blanks(std::vector<std::string> lines) {
  while (!lines.empty() && lines.back().empty()) lines.pop_back();
  return lines;
}

/// Returns "from a.cpp" for "<!-- from a.cpp -->".
std::string marker_in(const std::string& line) {
  const bool comment = line.starts_with("<!-- ") && line.ends_with(" -->");
  return comment ? line.substr(5, line.size() - 9) : "";
}

/// Joins the lines that end with a backslash to the next.
std::string whole_command(const std::vector<std::string>& lines, std::size_t& at) {
  std::string command = lines[at];
  while (command.ends_with('\\') && at + 1 < lines.size()) command += "\n" + lines[++at];
  return command;
}

void add_console_steps(const Block& block, std::vector<Step>& steps) {
  for (std::size_t i = 0; i < block.lines.size(); ++i) {
    const std::size_t line = block.line + i;
    if (block.lines[i].starts_with("$ ")) {
      steps.push_back({line, "", whole_command(block.lines, i).substr(2), {}});
    } else if (!steps.empty()) {
      steps.back().lines.push_back(block.lines[i]);
    }
  }
}

void add_commands(const Block& block, std::vector<Step>& steps) {
  for (std::size_t i = 0; i < block.lines.size(); ++i) {
    const std::size_t line = block.line + i;
    if (!block.lines[i].empty()) steps.push_back({line, "", whole_command(block.lines, i), {}});
  }
}

/// Whether `line` matches the expected line, in which "..." matches any text.
bool matches(std::string_view expected, std::string_view line) {
  const std::size_t gap = expected.find(ellipsis);
  if (gap == std::string_view::npos) return expected == line;
  if (!line.starts_with(expected.substr(0, gap))) return false;
  const std::string_view rest = expected.substr(gap + ellipsis.size());
  for (std::size_t from = gap; from <= line.size(); ++from) {
    if (matches(rest, line.substr(from))) return true;
  }
  return false;
}

/// Matches expected[i...] against output[j...]. `furthest` records the last expected line reached.
bool matches_from(const std::vector<std::string>& expected, std::size_t i,
                  const std::vector<std::string>& output, std::size_t j, std::size_t& furthest) {
  furthest = std::max(furthest, i);
  if (i == expected.size()) return j == output.size();
  if (expected[i] != ellipsis) {
    return j < output.size() && matches(expected[i], output[j]) &&
           matches_from(expected, i + 1, output, j + 1, furthest);
  }
  for (std::size_t from = j; from <= output.size(); ++from) {
    if (matches_from(expected, i + 1, output, from, furthest)) return true;
  }
  return false;
}

}  // namespace

std::string read_file(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return text.str();
}

std::vector<Block> blocks_of(const std::string& page) {
  std::vector<Block> blocks;
  bool fenced = false;
  std::string before;
  const std::vector<std::string> lines = lines_of(page);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string& line = lines[i];
    const bool indented = !fenced && line.starts_with("    ");
    if (line.starts_with("```")) {
      fenced = !fenced;
      if (fenced) blocks.push_back({i + 2, line.substr(3), marker_in(before), {}});
    } else if (fenced) {
      blocks.back().lines.push_back(line);
    } else if (indented) {
      if (!before.starts_with("    ")) blocks.push_back({i + 1, "indented", "", {}});
      blocks.back().lines.push_back(line.substr(4));
    }
    before = line;
  }
  return blocks;
}

std::vector<Step> steps_of(const std::vector<Block>& blocks) {
  std::vector<Step> steps;
  for (const Block& block : blocks) {
    if (block.marker.starts_with("file ")) {
      steps.push_back({block.line, block.marker.substr(5), "", block.lines});
    } else if (block.language == "console") {
      add_console_steps(block, steps);
    } else if (block.language == "indented") {
      add_commands(block, steps);
    }
  }
  return steps;
}

std::vector<std::string> mentions_in(const std::string& page) {
  std::vector<std::string> found;
  const std::string name = "lockstep ";
  for (std::size_t at = page.find(name); at != std::string::npos; at = page.find(name, at + 1)) {
    const bool quoted = at > 0 && page[at - 1] == '`';
    const std::size_t begin = page.rfind('\n', at) + 1;  // npos + 1 is 0
    const bool in_script = page.find_first_not_of(" -$", begin) == at && page[begin] == ' ';
    if (!quoted && !in_script) continue;
    found.push_back(page.substr(at, page.find_first_of(quoted ? "`" : "\n", at) - at));
  }
  return found;
}

std::string output_mismatch(const std::vector<std::string>& expected, const std::string& output) {
  std::size_t furthest = 0;
  const std::vector<std::string> trimmed = without_trailing_blanks(expected);
  if (matches_from(trimmed, 0, without_trailing_blanks(lines_of(output)), 0, furthest)) return "";
  if (furthest == trimmed.size())
    return "the page does not show the end of this output:\n" + output;
  return "the page shows\n" + trimmed[furthest] + "\nbut the output was:\n" + output;
}

std::vector<std::string> suggested_commands(const std::string& output) {
  static const std::regex command(R"((?:^(?:Reproduce|Next|Try)? +|: )(lockstep [a-z].*)$)");
  const std::string joined = std::regex_replace(output, std::regex(R"(\\\n +)"), "");
  std::vector<std::string> commands;
  std::string directory;
  std::istringstream lines(joined);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  cd ")) directory = line + " && ";
    if (std::smatch match; std::regex_search(line, match, command))
      commands.push_back(directory + match.str(1));
  }
  return commands;
}

std::vector<std::filesystem::path> introductory_pages() {
  const std::filesystem::path directory = LOCKSTEP_SOURCE_DIR;
  const std::string index = read_file(directory / "docs/README.md");
  const std::size_t begin = index.find("\n## Tutorials");
  const std::size_t end = index.find("\n## ", begin + 1);
  std::vector<std::filesystem::path> pages = {directory / "README.md"};
  for (std::size_t at = index.find("](", begin); at < end; at = index.find("](", at + 1)) {
    pages.push_back(directory / "docs" / index.substr(at + 2, index.find(')', at) - at - 2));
  }
  return pages;
}

}  // namespace lockstep::pages
