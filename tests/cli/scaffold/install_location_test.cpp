// A new project can be built wherever the executable is installed.
#include "cli/scaffold/install_location.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class SetupCommands : public ScratchFolder {};

TEST_F(SetupCommands, InstallFromABuildTree) {
  file("cmake_install.cmake", "");
  const std::string program = path("lockstep");
  const std::string tree = std::filesystem::path(program).parent_path();
  EXPECT_THAT(setup_commands(program, "/usr/bin"),
              ElementsAre("cmake --install " + tree + " --prefix " + tree + "/prefix",
                          "export PATH=" + tree + "/prefix/bin:\"$PATH\""));
}

TEST_F(SetupCommands, AddACustomDirectoryToPath) {
  EXPECT_THAT(setup_commands("/home/me/my tools/bin/lockstep", "/usr/bin:/bin"),
              ElementsAre("export PATH='/home/me/my tools/bin':\"$PATH\""));
}

TEST_F(SetupCommands, AreEmptyIfTheExecutableIsInPath) {
  for (const std::string program : {"/usr/bin/lockstep", "/opt/lockstep/bin/lockstep"}) {
    EXPECT_THAT(setup_commands(program, "/usr/bin:/opt/lockstep/bin"), IsEmpty()) << program;
  }
}

}  // namespace
}  // namespace lockstep
