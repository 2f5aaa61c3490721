// lockstep playground finds its page next to the executable, and gives browsers a valid URL.
#include "cli/browse/browser.hpp"
#include "cli/browse/playground_location.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

class PlaygroundPage : public ScratchFolder {};

TEST_F(PlaygroundPage, IsFoundWhereItWasInstalledOrBuilt) {
  std::filesystem::create_directories(path("usr/share/lockstep"));
  std::filesystem::create_directories(path("build/playground"));
  EXPECT_EQ(playground_page(path("usr/bin/lockstep")), "");
  file("usr/share/lockstep/playground.html", "page");
  file("build/playground/playground.html", "page");
  EXPECT_EQ(playground_page(path("usr/bin/lockstep")), path("usr/share/lockstep/playground.html"));
  EXPECT_EQ(playground_page(path("build/release/lockstep")),
            path("build/playground/playground.html"));
}

TEST(FileUrl, KeepsEachByteOfAPath) {
  EXPECT_EQ(file_url("/home/a b/100%#1/\xC3\xBC.html"),
            "file:///home/a%20b/100%25%231/%C3%BC.html");
}

}  // namespace
}  // namespace lockstep
