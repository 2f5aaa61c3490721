#include "harness/analysis/thread_dumps.hpp"

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(ThreadDumps, AJvmThreadHasTheFramesOfItsLibraryAndOfItsOwnCode) {
  const std::vector<CallStack> threads = threads_of_jvm(R"(1.0 "main" #1 nid=0x1f runnable
1.0 	at sun.nio.ch.NioSocketImpl.write(java.base@17/NioSocketImpl.java:440)
1.0 	at org.mutex.Lease.renew(Lease.java:31)
1.0 	at shop.Job.run(Job.java:12)
1.0 "timer" #2 nid=32 waiting
)",
                                                        {"/app/src/shop/Job.java"});
  ASSERT_EQ(threads.size(), 2u);
  EXPECT_EQ(threads[0].thread, 31);
  EXPECT_EQ(threads[1].thread, 32);
  ASSERT_EQ(threads[0].installed.size(), 1u);
  EXPECT_EQ(threads[0].installed[0].file, "org/mutex/Lease.java");
  EXPECT_EQ(threads[0].installed[0].function, "renew");
  EXPECT_EQ(threads[0].frames.at(0).file, "/app/src/shop/Job.java");
}

TEST(ThreadDumps, AWaitingGoroutineNamesTheStandardCallThatItsLibraryIsIn) {
  const std::vector<CallStack> goroutines = goroutines_in(R"(1.0 goroutine 1 [select]:
1.0 database/sql.(*DB).Conn(0xc0, {0x1, 0x2})
1.0 	/usr/lib/go/src/database/sql/sql.go:1920 +0x4b
1.0 example.com/team/mutex.Obtain({0x1, 0x2})
1.0 	/go/pkg/mod/example.com/team/mutex@v1.2.0/lock.go:57 +0x9c
1.0 main.main()
1.0 	/app/main.go:40 +0x1d
1.0 goroutine 7 [syscall]:
1.0 created by main.main
1.0 	/app/main.go:33 +0x1d
)");
  ASSERT_EQ(goroutines.size(), 2u);
  EXPECT_EQ(goroutines[0].standard_call, "database/sql.(*DB).Conn");
  EXPECT_EQ(goroutines[0].installed.at(0).line, 57);
  EXPECT_EQ(goroutines[0].frames.at(0).line, 40);
  EXPECT_EQ(goroutines[1].thread, goroutine_in_syscall);
  EXPECT_TRUE(goroutines[1].frames.empty());
}

struct GoBuild {
  std::string standard;
  std::string modules;
  std::string program;
};

TEST(ThreadDumps, TheModuleOfMainIsTheOwnCodeHoweverGoBuiltIt) {
  const GoBuild builds[] = {
      {"/opt/go1.24/x64/src/", "/home/ci/go/pkg/mod/", "/home/ci/auth/"},
      {"/usr/lib/go/src/", "/go/pkg/mod/", "/go/pkg/mod/example.com/team/auth@v2.3.0/"},
      {"", "", "example.com/team/auth/"},
      {"", "", "example.com/team/auth@v2.3.0/"}};
  for (const auto& [standard, modules, program] : builds) {
    const CallStack sender = goroutines_in(fmt::format(R"(1.0 goroutine 7 [syscall]:
1.0 net.(*conn).Write(0xc0)
1.0 	{0}net/net.go:197 +0x4b
1.0 example.com/team/orm.Find(0x1)
1.0 	{1}example.com/team/orm@v1.2.0/find.go:57 +0x9c
1.0 example.com/team/auth/keys.Load(0x1)
1.0 	{2}keys/load.go:12 +0x9c
1.0 golang.org/x/sync/errgroup.(*Group).Go.func1()
1.0 	{1}golang.org/x/sync@v0.10.0/errgroup/errgroup.go:78 +0x50
1.0 runtime.goexit({{}})
1.0 	{0}runtime/asm_amd64.s:1700 +0x1
1.0 goroutine 1 [select]:
1.0 main.main()
1.0 	{2}main.go:40 +0x1d
1.0 runtime.main()
1.0 	{0}runtime/proc.go:283 +0x1d
)",
                                                       standard, modules, program))
                                 .at(0);
    ASSERT_EQ(sender.frames.size(), 1u) << program;
    EXPECT_EQ(sender.frames[0].file, program + "keys/load.go");
    EXPECT_EQ(sender.frames[0].library, "example.com/team/orm");
  }
}

}  // namespace
}  // namespace lockstep
