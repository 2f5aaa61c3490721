// Finding py-spy in a program's own environment.
#include "programs/debug/tool_search.hpp"

#include <gtest/gtest.h>

#include "tests/cli/driver.hpp"

namespace lockstep::programs {
namespace {

class ToolSearch : public ScratchFolder {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(path("env/bin"));
    std::filesystem::create_directories(path("env/lib/python3.11/site-packages"));
    std::filesystem::permissions(file("env/bin/spy", ""), std::filesystem::perms{0755});
  }

  std::string found(std::vector<std::string> words, const std::string& variable = {}) const {
    return find_tool("spy", {std::move(words), {variable}, "/usr/bin/python3", path("")});
  }
};

TEST_F(ToolSearch, LooksBesideTheInterpreterAndTheScript) {
  EXPECT_EQ(found({"env/bin/python", "job.py"}), path("env/bin/spy"));
  EXPECT_EQ(found({"/usr/bin/python3", path("env/bin/gunicorn")}), path("env/bin/spy"));
}

TEST_F(ToolSearch, FollowsTheProgramsVariables) {
  for (const char* variable : {"VIRTUAL_ENV=env", "PATH=/absent:env/bin", "PYTHONPATH=env",
                               "PYTHONPATH=env/lib/python3.11/site-packages"}) {
    EXPECT_EQ(found({"python3"}, variable), path("env/bin/spy")) << variable;
  }
}

TEST_F(ToolSearch, LeavesTheRestToLockstepsOwnPath) {
  EXPECT_EQ(found({"python3", "job.py"}), "spy");
}

}  // namespace
}  // namespace lockstep::programs
