#pragma once
// A page of the manual as a reader uses it: what it invites to type, and what is then to be seen.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::pages {

/// A fenced block, or one that is indented by four spaces, which holds commands and has no mark.
struct Block {
  std::size_t line = 0;  // of its first line in the page, from 1
  std::string language;  // "console", "cpp", "": as after the fence; "typed" when indented
  std::string mark;      // "from a.cpp": the comment right before its fence
  std::vector<std::string> lines;
};

/// Something that a reader does, in the order of the page.
struct Step {
  std::size_t line = 0;
  std::string file;                // written with these lines, or
  std::string command;             // typed, as printed; continued lines are joined
  std::vector<std::string> lines;  // the content, or what the page shows of the answer
};

std::string content(const std::filesystem::path& file);
std::vector<Block> blocks_of(const std::string& page);

/// A block marked `<!-- file NAME -->` is a file that the reader writes.
std::vector<Step> steps_of(const std::vector<Block>& blocks);

/// Every other mention of a command, `lockstep sweep LOCK --faults a,b` in a sentence or a line of
/// a script: the words up to its end.
std::vector<std::string> mentions_in(const std::string& page);

/// Why this is not what the page shows, or "". A shown "..." stands for any text within its line,
/// and alone in a line for any number of lines. Everything else is to be there, and nothing more.
std::string difference(const std::vector<std::string>& shown, const std::string& said);

}  // namespace lockstep::pages
