#include "core/packages.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(Packages, AFileIsShownFromItsPackageOn) {
  EXPECT_EQ(path_in_package("/app/venv/lib/python3.11/site-packages/redis/lock.py"),
            "redis/lock.py");
  EXPECT_EQ(path_in_package("/go/pkg/mod/example.com/team/mutex@v1.2.0/lock.go"), "mutex/lock.go");
  EXPECT_EQ(path_in_package("/app/worker.py"), "/app/worker.py");
}

TEST(Packages, TheInnermostOfNestedPackagesCountsWithItsScope) {
  EXPECT_EQ(package_of("/app/node_modules/web/node_modules/@team/lock/index.js"), "@team/lock");
}

TEST(Packages, AFrameworkAroundTheProgramIsNotCalledByIt) {
  CallStack stack;
  add_outer_frame({.file = "/x/site-packages/mutex/lock.py"}, false, stack);
  add_outer_frame({.file = "/app/views.py"}, true, stack);
  add_outer_frame({.file = "/x/site-packages/flask/app.py"}, false, stack);
  EXPECT_EQ(stack.installed.size(), 2u);
  EXPECT_EQ(stack.called, 1u);
  EXPECT_EQ(stack.frames.at(0).library, "mutex");
}

TEST(Packages, AComprehensionIsAPartOfTheFunctionOnItsLine) {
  CallStack stack;
  add_outer_frame({"job.py", 7, "<listcomp>"}, true, stack);
  add_outer_frame({"job.py", 7, "attempt"}, true, stack);
  EXPECT_EQ(stack.frames, (std::vector<SourceLine>{{"job.py", 7, "attempt"}}));
}

}  // namespace
}  // namespace lockstep
