#include <gtest/gtest.h>

#include "backends/backend.hpp"

namespace lockstep {
namespace {

// Built-in locks name their settings by convention, so a mismatch means a forgotten trait.
TEST(LockTraits, MatchTheSettingsOfEveryBuiltInLock) {
  for (const Backend& backend : all_backends()) {
    SCOPED_TRACE(backend.name);
    const Settings settings(backend.parameters);
    const Claims claims = claims_of(backend, settings);
    const bool has_lease = settings.contains("lease");
    const bool has_session = settings.contains("session");
    EXPECT_EQ(backend.lease, has_lease ? "lease" : has_session ? "session" : "keepalive");
    EXPECT_EQ(claims.held_by_session, has_session);
    EXPECT_EQ(claims.held_by_connection, !has_lease && !has_session);
    EXPECT_EQ(claims.independent_masters, settings.contains("masters"));
    EXPECT_EQ(claims.semaphore, settings.contains("permits"));
  }
}

}  // namespace
}  // namespace lockstep
