#include "formats/wording/program_error.hpp"

#include "core/time.hpp"

namespace lockstep {

std::string describe(const ProgramError& error) {
  std::string text = error.server ? "the server " : "";
  text += error.node + " " + error.ending;
  text += error.text.empty() ? " and printed no error" : ": " + error.text;
  text += " (at " + to_text(error.at) + " s";
  if (error.count > 1) text += ", " + std::to_string(error.count) + " times in total";
  return text + ")";
}

}  // namespace lockstep
