#include "programs/workers/command.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "programs/workers/service.hpp"

namespace lockstep::workers {
namespace {

using testing::ElementsAre;

TEST(Command, IsSplitAsByAShell) {
  EXPECT_THAT(words_in("./worker.py --name 'my job' \"\" a\\ b"),
              ElementsAre("./worker.py", "--name", "my job", "", "a b"));
  EXPECT_THAT(words_in("  "), ElementsAre());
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
  EXPECT_THAT(words_in(command_for(file)), ElementsAre(file));
  EXPECT_EQ(command_for("python3 worker.py"), "python3 worker.py");
}

TEST(Service, IsSimulatedOrACommand) {
  EXPECT_THAT(node_names_of(*service_in("redis:3")), ElementsAre("redis-1", "redis-2", "redis-3"));
  EXPECT_THAT(node_names_of(*service_in("none")), ElementsAre());
  const Service real = *service_in("/usr/bin/redis-server --port 6379");
  EXPECT_EQ(real.command, "/usr/bin/redis-server --port 6379");
  EXPECT_THAT(node_names_of(real), ElementsAre("redis-1"));
  for (const char* wrong : {"", "redis:0", "redis:x", "redis:100"}) EXPECT_FALSE(service_in(wrong));
}

}  // namespace
}  // namespace lockstep::workers
