// Checks what the lock catalog shows to users.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "backends/backend.hpp"
#include "backends/limits.hpp"

namespace lockstep {
namespace {

TEST(LockCatalog, TheCostsPageHasARowForEveryLock) {
  std::ostringstream content;
  content << std::ifstream(LOCKSTEP_SOURCE_DIR "/bench/costs.md").rdbuf();
  const std::string page = content.str();
  for (const Backend& lock : all_backends()) {
    EXPECT_NE(page.find("\n| " + std::string(lock.name) + " |"), std::string::npos)
        << lock.name << " is missing: run ./dev costs";
  }
}

// Users search the catalog by product, and "client-go" alone does not name it.
TEST(LockCatalog, TheKubernetesLeaseNamesItsProduct) {
  EXPECT_THAT(libraries_of(*find_backend("k8s-lease")), ::testing::HasSubstr("Kubernetes"));
}

TEST(LockCatalog, ASettingOffersItsOwnChoicesOrThoseOfItsName) {
  using ::testing::ElementsAre;
  EXPECT_THAT(choices_of({"appendfsync", std::string("no"), ""}),
              ElementsAre("always", "everysec", "no"));
  EXPECT_THAT(choices_of({"appendfsync", std::string("no"), "", {"no", "always"}}),
              ElementsAre("no", "always"));
  EXPECT_THAT(choices_of({"appendfsync", true, ""}), ElementsAre());
}

}  // namespace
}  // namespace lockstep
