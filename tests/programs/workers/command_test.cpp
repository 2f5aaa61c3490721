#include "programs/workers/command.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "programs/workers/service.hpp"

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

TEST(Service, IsSimulatedOrACommand) {
  EXPECT_THAT(node_names_of(*parse_service("redis:3")),
              ElementsAre("redis-1", "redis-2", "redis-3"));
  EXPECT_THAT(node_names_of(*parse_service("none")), ElementsAre());
  const Service real = *parse_service("/usr/bin/redis-server --port 6379");
  EXPECT_EQ(real.command, "/usr/bin/redis-server --port 6379");
  EXPECT_THAT(node_names_of(real), ElementsAre("redis-1"));
  for (const char* wrong : {"", "redis:0", "redis:x", "redis:100"})
    EXPECT_FALSE(parse_service(wrong));
}

}  // namespace
}  // namespace lockstep::workers
