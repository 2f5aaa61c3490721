#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/assess/test_renderers.hpp"

namespace lockstep::reports {
namespace {

TEST(TextOfATest, ALongHeadlineKeepsTheNameOfItsTarget) {
  const Finding bug{
      .id = "data-damage", .kind = FindingKind::bug, .diagnosis = {.result = std::string(75, 'x')}};
  EXPECT_THAT(test_text({.subject = "shop.toml", .findings = {bug}}, {}),
              testing::StartsWith("BUG  shop.toml:"));
  EXPECT_THAT(
      test_text({.subject = "/home/somebody/all-projects/shop/lockstep.toml", .findings = {bug}},
                {}),
      testing::StartsWith("BUG  …/shop/lockstep.toml:"));
}

TEST(TextOfATest, ARiskWithoutKnownDifferencesNamesTheFailedInvariant) {
  const Finding risk{.id = "pause",
                     .kind = FindingKind::risk,
                     .diagnosis = {.result = "\"no debt\" failed", .property = "invariants"}};
  EXPECT_THAT(test_text({.subject = "shop.toml", .findings = {risk}}, {}),
              testing::HasSubstr("\nData   \"no debt\" failed\n"));
}

}  // namespace
}  // namespace lockstep::reports
