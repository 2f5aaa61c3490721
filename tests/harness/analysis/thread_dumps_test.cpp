#include "harness/analysis/thread_dumps.hpp"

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

}  // namespace
}  // namespace lockstep
