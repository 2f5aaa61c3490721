#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "programs/deployment/deployment_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tools/reference/markdown.hpp"
#include "tools/reference/pages.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

class Reference : public ScratchFolder {
 protected:
  static void generate(const fs::path& directory) {
    deployment::add_deployment_lock();
    for (const OutputFile& page : reference::all_pages()) {
      fs::create_directories((directory / page.name).parent_path());
      std::ofstream(directory / page.name) << page.content;
    }
  }

  static std::vector<std::string> generated_pages(const fs::path& directory) {
    std::vector<std::string> pages;
    for (const auto& entry : fs::recursive_directory_iterator(directory)) {
      if (entry.is_regular_file() && reference::is_generated(content(entry.path())))
        pages.push_back(entry.path().lexically_relative(directory));
    }
    std::ranges::sort(pages);
    return pages;
  }
};

TEST_F(Reference, TheCommittedPagesMatchTheProgram) {
  const fs::path committed = LOCKSTEP_SOURCE_DIR "/docs/reference";
  generate(path("new"));
  const std::vector<std::string> pages = generated_pages(path("new"));
  if (std::getenv("LOCKSTEP_UPDATE") != nullptr) {
    generate(committed);
    for (const std::string& page : generated_pages(committed)) {
      if (!std::ranges::binary_search(pages, page)) fs::remove(committed / page);
    }
  }
  EXPECT_THAT(pages, testing::IsSupersetOf({"commands/run.md", "locks/etcd.md", "faults.md"}));
  EXPECT_THAT(pages, testing::Not(testing::Contains("locks/other.md")))
      << "Add the new lock's product to cli/catalog/catalog.cpp.";
  EXPECT_EQ(generated_pages(committed), pages);
  for (const std::string& page : pages) {
    EXPECT_EQ(content(committed / page), content(path("new/" + page)))
        << page << " is out of date. Run ./dev test --update-golden.";
  }
}

TEST_F(Reference, TextCannotBecomeMarkup) {
  EXPECT_EQ(reference::prose("<b> a|b *c* --set `<N>` `x|y` `"),
            "&lt;b> a&#124;b \\*c\\* `--set` `<N>` <code>x&#124;y</code> \\`");
}

}  // namespace
}  // namespace lockstep
