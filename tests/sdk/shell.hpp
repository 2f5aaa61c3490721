#pragma once
// Lines of the shell, as people type them.

#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <string>

#include "tests/support/progress_lines.hpp"

namespace lockstep {

struct Said {
  int code = -1;
  std::string text;  // results and messages
};

/// Runs a line of the shell.
inline Said shell(const std::string& line) {
  Said said;
  std::FILE* out = popen(("( " + line + "\n) 2>&1").c_str(), "r");
  if (out == nullptr) return said;
  std::array<char, 4096> buffer{};
  while (const std::size_t got = fread(buffer.data(), 1, buffer.size(), out)) {
    said.text.append(buffer.data(), got);
  }
  said.text = without_progress(said.text);
  said.code = WEXITSTATUS(pclose(out));
  return said;
}

}  // namespace lockstep
