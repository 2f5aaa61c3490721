#include "programs/workers/command.hpp"
#include "formats/text/split_command.hpp"

#include <gmock/gmock.h>

#include <fstream>

namespace lockstep::workers {
namespace {

using testing::ElementsAre;

TEST(Command, IsSplitAsByAShell) {
  EXPECT_THAT(split_command("./worker.py --name 'my job' \"\" a\\ b"),
              ElementsAre("./worker.py", "--name", "my job", "", "a b"));
  EXPECT_THAT(split_command("  "), ElementsAre());
}

TEST(Command, ACommandWithArgumentsIsAProgram) {
  EXPECT_TRUE(names_program("python3 worker.py"));
  EXPECT_TRUE(names_program("/bin/sh"));
  EXPECT_FALSE(names_program("redis-setpx"));
  EXPECT_FALSE(names_program("./no-such-file.py"));
}

TEST(Command, AFileWithSpacesAndQuotesInItsNameIsOneWord) {
  const std::string file = testing::TempDir() + "it's my worker.sh";
  std::ofstream(file) << "true\n";
  EXPECT_TRUE(names_program(file));
  EXPECT_THAT(split_command(command_for(file)), ElementsAre(file));
  EXPECT_EQ(command_for("python3 worker.py"), "python3 worker.py");
}

}  // namespace
}  // namespace lockstep::workers
