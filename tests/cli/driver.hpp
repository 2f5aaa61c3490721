#pragma once
// Drives the program in-process: arguments in, code and words out.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "cli/cli.hpp"
#include "tests/support/scratch_folder.hpp"

namespace lockstep {

struct Ran {
  ExitCode code{};
  std::string out;
  std::string err;
};

inline Ran lockstep_with(const std::vector<std::string>& args) {
  std::ostringstream out;
  std::ostringstream err;
  Ran ran;
  ran.code = run_cli(args, Terminal{out, err});
  ran.out = out.str();
  ran.err = err.str();
  return ran;
}

}  // namespace lockstep
