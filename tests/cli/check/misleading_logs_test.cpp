// Logs whose obvious reading is wrong get the right result or an inconclusive one. Each test also
// has a similar log that must keep its definite result.
#include <fmt/core.h>

#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::AnyOf;

class CheckMisleadingLogs : public ScratchFolder {
 protected:
  using Arguments = std::vector<std::string>;

  static constexpr const char* plain = "2026-12-04 10:15:{0} INFO {1}";
  // Each line is "SECOND MESSAGE".
  static constexpr const char* first = "02.100 acquired lock x\n20.300 released lock x";
  static constexpr const char* during = "10.200 acquired lock x\n40.400 released lock x";
  static constexpr const char* later = "30.200 acquired lock x\n40.400 released lock x";

  /// In the layout, {0} is the second, {1} the message and {2} the writer's name.
  static std::string text_of(const std::string& layout, const std::string& lines,
                             const std::string& writer = "") {
    std::string text;
    for (const std::string& line : split_at(lines, "\n")) {
      const std::size_t space = line.find(' ');
      text += fmt::format(fmt::runtime(layout + "\n"), line.substr(0, space),
                          line.substr(space + 1), writer);
    }
    return text;
  }

  static ExitCode check(Arguments arguments) {
    arguments.insert(arguments.begin(), "check");
    return lockstep_with(arguments).code;
  }

  ExitCode check_two(const std::string& a, const std::string& b, Arguments options = {},
                     const std::string& layout = plain) {
    options.insert(options.begin(),
                   {file("a.log", text_of(layout, a)), file("b.log", text_of(layout, b))});
    return check(options);
  }

  ExitCode check_writers(const std::string& layout, const std::string& a, const std::string& b,
                         const std::string& lines = during) {
    return check({file("all.log", text_of(layout, first, a) + text_of(layout, lines, b))});
  }

  std::string table(const std::string& column, const std::string& a, const std::string& b) {
    return file("holds.csv", column + ",lock,owner,acquired_at,released_at\n" + a +
                                 ",x,w1,2026-12-04 10:15:02,2026-12-04 10:15:20\n" + b +
                                 ",x,w2,2026-12-04 10:15:10,2026-12-04 10:15:40\n");
  }
};

TEST_F(CheckMisleadingLogs, AHostInItsUsualPlaceMayBeNamedLikeALevel) {
  for (const char* layout :
       {"Dec  4 10:15:{0} {2} app[12]: {1}", "2026-12-04 10:15:{0} {2} INFO {1}",
        "<14>1 2026-12-04T10:15:{0}Z {2} app 12 - - {1}"}) {
    for (const char* host : {"error", "error-1", "info"}) {
      EXPECT_EQ(check_writers(layout, "web", host), ExitCode::violation) << layout << host;
      EXPECT_EQ(check_writers(layout, "web", host, later), ExitCode::met) << layout << host;
    }
  }
}

TEST_F(CheckMisleadingLogs, ANameThatLooksLikeAFailureDoesNotHideAnOverlap) {
  for (const char* layout :
       {"2026-12-04T10:15:{0}Z {2} app[12]: {1}", "2026-12-04 10:15:{0} INFO {2} {1}",
        "2026-12-04 10:15:{0} INFO {1} by {2}", "2026-12-04 10:15:{0} INFO {1} on host {2}"}) {
    for (const char* name : {"error", "busy"}) {
      EXPECT_THAT(check_writers(layout, "web", name),
                  AnyOf(ExitCode::violation, ExitCode::undecided))
          << layout << name;
    }
  }
  EXPECT_EQ(check_two(first, "10.200 error acquiring lock x"), ExitCode::met);
}

TEST_F(CheckMisleadingLogs, ElapsedTimesDoNotOrderTwoProcesses) {
  for (const char* layout :
       {"00:00:{0} {1}", "0:07:{0} INFO {1}", "[03:{0}] {1}", "[+05:17:{0}] {1}",
        "uptime=05:17:{0} {1}", "Jan  1 00:00:{0} {1}", "1970-01-01T00:00:{0}Z {1}"}) {
    EXPECT_EQ(check_two(first, during, {}, layout), ExitCode::undecided) << layout;
    EXPECT_EQ(check_two(first, later, {}, layout), ExitCode::undecided) << layout;
  }
  EXPECT_EQ(check_writers("{2}  | 00:00:{0} {1}", "web-1", "web-2"), ExitCode::undecided);
}

TEST_F(CheckMisleadingLogs, TimesNearZeroDecideWithinOneProcessOrWithAZone) {
  EXPECT_EQ(check_writers("00:00:{0} [{2}] {1}", "thread-1", "thread-2"), ExitCode::violation);
  EXPECT_EQ(check_two(first, during, {"--time-zone", "UTC"}, "00:00:{0} {1}"), ExitCode::violation);
}

TEST_F(CheckMisleadingLogs, ACopyOfALogIsNotASecondHolder) {
  for (const std::string lines :
       {"02.100 acquired lock x\n20.100 released lock x", "02 acquired lock x\n20 released lock x",
        "02.118 acquired lock x\n20.000 released lock x",
        "02.100 acquired lock x\n05.100 renewed lock x"}) {
    EXPECT_EQ(check_two(lines, "01.000 hello\n" + lines), ExitCode::undecided) << lines;
    const std::string found = text_of("{2}:" + std::string(plain), lines, "a.log") +
                              text_of("{2}:" + std::string(plain), lines, "b.log");
    EXPECT_EQ(check({file("grep.txt", found)}), ExitCode::undecided) << lines;
  }
}

TEST_F(CheckMisleadingLogs, HostsOnOneScheduleAreTwoHolders) {
  const std::string lines = "02 acquired lock x\n20 released lock x";
  const std::string layout = "2026-12-04 10:15:{0} {2} INFO {1}";
  EXPECT_EQ(check({file("a.log", text_of(layout, lines, "web-1")),
                   file("b.log", text_of(layout, lines, "web-2"))}),
            ExitCode::violation);
  EXPECT_EQ(check_two(lines, "02 acquired lock x\n25 released lock x"), ExitCode::violation);
}

TEST_F(CheckMisleadingLogs, ALineThatNegatesAPatternNeedsItsOwn) {
  const Arguments patterns = {"--message", "take: acquired {key}", "--message",
                              "release: released {key}"};
  const std::string holder = "02.1 acquired x\n20.1 released x";
  for (const std::string line :
       {"not acquired x", "hasn't acquired x", "nicht acquired x", "would have acquired x",
        "another worker acquired x", "acquired x failed", "acquired x success=false"}) {
    EXPECT_EQ(check_two(holder, "10.1 " + line, patterns), ExitCode::undecided) << line;
    Arguments more = patterns;
    more.insert(more.end(), {"--message", "refuse: " + line});
    EXPECT_EQ(check_two(holder, "10.1 " + line, more), ExitCode::met) << line;
  }
  EXPECT_EQ(check_two("02.1 acquired x\n05.1 not released x", "10.1 acquired x\n20.1 released x",
                      patterns),
            ExitCode::undecided);
  EXPECT_EQ(check_two(holder, "10.1 not acquired x",
                      {"--line", "take: {time} .* acquired {key}", "--line",
                       "release: {time} .* released {key}"}),
            ExitCode::undecided);
  EXPECT_EQ(check_two(holder, "10.1 no errors, acquired x after 2 failed attempts\n40.1 released x",
                      patterns),
            ExitCode::violation);
}

TEST_F(CheckMisleadingLogs, AnUnknownColumnMayBePartOfTheLocksName) {
  for (const std::string column : {"tenant", "org_id", "namespace", "Mandant"}) {
    EXPECT_EQ(check({table(column, "7", "7")}), ExitCode::violation) << column;
    const std::string rows = table(column, "7", "8");
    EXPECT_EQ(check({rows}), ExitCode::undecided) << column;
    EXPECT_EQ(check({rows, "--field", column + "=lock", "--field", "lock=lock"}), ExitCode::met);
    EXPECT_EQ(check({rows, "--field", "lock=lock"}), ExitCode::violation);
    EXPECT_EQ(check({rows, "--field", "missing=lock"}), ExitCode::undecided);
  }
  for (const char* column : {"id", "duration_ms", "fencing_token", "pid"}) {
    EXPECT_EQ(check({table(column, "7", "8")}), ExitCode::violation) << column;
  }
}

TEST_F(CheckMisleadingLogs, ATenantInALogMayBePartOfTheLocksName) {
  const std::string layout =
      R"({{"ts":"2026-12-04T10:15:{0}Z","host":"{2}","tenant":"{2}","lock":"x","msg":"{1}"}})";
  EXPECT_EQ(check_writers(layout, "t1", "t2"), ExitCode::undecided);
  EXPECT_EQ(check_writers(layout, "t1", "t2", later), ExitCode::met);
}

TEST_F(CheckMisleadingLogs, AClientThatProceedsWithoutTheLockIsNoPass) {
  for (const std::string lines :
       {"waited 30s for lock x, proceeding", "waited 30s for lock x", "waited for lock x, on we go",
        "timed out waiting for lock x; continuing without it",
        "could not acquire lock x, running anyway", "lock x is held by a, ignoring",
        "waiting for lock x\n12.1 timed out, proceeding"}) {
    EXPECT_EQ(check_two(first, "10.1 " + lines + "\n15.1 job done"), ExitCode::undecided) << lines;
  }
  for (const std::string line : {"could not acquire lock x, skipping", "waited 5s for lock x",
                                 "lock x busy, continuing to wait",
                                 "failed to acquire lock x, proceeding with the next job"}) {
    EXPECT_EQ(check_two(first, "10.1 " + line + "\n" + later), ExitCode::met) << line;
  }
}

TEST_F(CheckMisleadingLogs, ALocalLockExcludesOnlyTheProcessesOfOneHost) {
  for (const std::string lock : {"lock /var/run/app.pid", "lock app.pid", "lock /tmp/app.lock",
                                 "PID file lock", "local lock x"}) {
    const std::string a = fmt::format("02.1 acquired {0}\n20.2 released {0}", lock);
    const std::string b = fmt::format("10.1 acquired {0}\n40.2 released {0}", lock);
    EXPECT_EQ(check_two(a, b), ExitCode::undecided) << lock;
    const std::string layout = "Dec  4 10:15:{0} web-1 app[{2}]: {1}";
    EXPECT_EQ(check({file("all.log", text_of(layout, a, "12") + text_of(layout, b, "13"))}),
              ExitCode::violation)
        << lock;
  }
  EXPECT_EQ(check_two("02.1 acquired lock /tmp/a\n20.2 released lock /tmp/a",
                      "10.1 acquired lock /tmp/a\n40.2 released lock /tmp/a",
                      {"--word", "/tmp/a=common"}),
            ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
