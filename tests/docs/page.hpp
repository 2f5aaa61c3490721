#pragma once
// Extracts the commands, their expected output and the example files from a Markdown page.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::pages {

/// A fenced code block, or a block of commands that is indented by four spaces.
struct Block {
  std::size_t line = 0;  // the line number of its first line, from 1
  std::string language;  // the word after the fence, or "indented"
  std::string marker;    // the HTML comment before the fence: "from a.cpp"
  std::vector<std::string> lines;
};

/// One action of a reader: writing a file or running a command.
struct Step {
  std::size_t line = 0;
  std::string file;                // the file to write; empty for a command
  std::string command;             // with its continuation lines
  std::vector<std::string> lines;  // the file's content, or the command's expected output
};

std::string read_file(const std::filesystem::path& file);
std::vector<Block> blocks_of(const std::string& page);

/// A block after `<!-- file NAME -->` becomes a step that writes that file.
std::vector<Step> steps_of(const std::vector<Block>& blocks);

/// Returns the `lockstep` commands that the page mentions in inline code or in a script.
std::vector<std::string> mentions_in(const std::string& page);

/// The commands that an output suggests, as a reader would paste them. Each starts with the `cd`
/// that was printed before it.
std::vector<std::string> suggested_commands(const std::string& output);

/// The README, and the pages that the manual's index lists as tutorials.
std::vector<std::filesystem::path> introductory_pages();

/// Describes how the output differs from the expected lines, or returns "" if it matches. "..."
/// matches any text within a line. On a line of its own, it matches any number of lines.
std::string output_mismatch(const std::vector<std::string>& expected, const std::string& output);

}  // namespace lockstep::pages
