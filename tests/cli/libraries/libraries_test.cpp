// Tests unmodified published lock libraries. A test is skipped unless `./dev libraries` has
// installed its library.
#include <nlohmann/json.hpp>

#include "engine/libraries/library_jobs.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/library.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/programs/container.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {
namespace {

using testing::AnyOf;
using testing::HasSubstr;
using testing::StartsWith;
using Json = nlohmann::json;

const std::string folder = std::string(LOCKSTEP_SOURCE_DIR) + "/data/libraries";
/// It has the manual's example, which needs only Debian's redis-py.
const std::string example = std::string(LOCKSTEP_SOURCE_DIR) + "/tests/cli/libraries/programs";

class Libraries : public ScratchFolder {
 protected:
  static void SetUpTestSuite() { add_worker_lock(); }

  /// The cells of one library, by fault.
  static std::map<std::string, Json> cells_of(const std::string& name, const std::string& faults,
                                              const std::string& in = folder) {
    const Ran ran = lockstep_with(
        {"libraries", name, "--in", in, "--faults", faults, "--workers", "1", "--json"});
    const Json output = Json::parse(ran.out, nullptr, false);
    if (!output.is_object()) {
      ADD_FAILURE() << ran.err;
      return {};
    }
    std::map<std::string, Json> cells;
    for (const Json& cell : output["libraries"][0]["cells"]) cells[cell["fault"]] = cell;
    return cells;
  }

  static std::string missing(const std::string& name) {
    const auto all = deployment::load_libraries(name == "redis-py" ? example : folder);
    for (const deployment::Library& library : *all) {
      const auto lacking = deployment::installed(library).missing;
      if (library.name == name && !lacking.empty()) return lacking.front();
    }
    return {};
  }

  /// The commands under "Findings" in docs/libraries.md. Each of them is one test.
  static std::vector<std::vector<std::string>> commands_of_findings() {
    std::vector<std::vector<std::string>> commands;
    std::istringstream page(content(std::string(LOCKSTEP_SOURCE_DIR) + "/docs/libraries.md"));
    for (std::string line; std::getline(page, line) && line != "## Adding a library";) {
      if (!line.ends_with("--runs 1")) continue;
      std::istringstream in(line);
      std::vector<std::string> words{std::istream_iterator<std::string>(in), {}};
      words.erase(words.begin());
      commands.push_back(std::move(words));
    }
    return commands;
  }
};

#define NEEDS(name)          \
  LOCKSTEP_NEEDS_PROGRAMS(); \
  LOCKSTEP_NEEDS_A_DISK();   \
  if (!missing(name).empty()) GTEST_SKIP() << "./dev libraries installs " << missing(name)

TEST_F(Libraries, EachFileNamesItsSource) {
  const auto all = deployment::load_libraries(folder);
  ASSERT_TRUE(all.has_value()) << all.error().text;
  EXPECT_GE(all->size(), 25u);
  for (const deployment::Library& library : *all) {
    EXPECT_THAT(library.source, StartsWith("https://")) << library.file;
  }
}

TEST_F(Libraries, AFileWithAnIncompleteHeaderIsRejected) {
  file("mine.py", "# Library: mine\n# Install: debian python3\n# Service: none\n");
  const Ran ran = lockstep_with({"libraries", "--in", path("")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, HasSubstr("mine.py: the header needs a line \"Source: https://...\""));
}

TEST_F(Libraries, ADirectoryWithoutLibrariesIsRejected) {
  file("mine/lock.py", "import fcntl\n");
  EXPECT_EQ(lockstep_with({"libraries", "--in", path("mine")}).code, ExitCode::bad_file);
}

TEST_F(Libraries, TestingNothingIsNoPass) {
  EXPECT_EQ(lockstep_with({"libraries", "flock", "--in", folder, "--faults", "failover"}).code,
            ExitCode::undecided);
}

TEST_F(Libraries, AMissingLibraryIsUndecided) {
  file("absent.py",
       "# Library: absent\n# Install: debian no-such-package\n# Service: none\n"
       "# Source: https://example.org\n# Claims: lease\n");
  const Ran ran = lockstep_with({"libraries", "--in", path("")});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  EXPECT_THAT(ran.out, HasSubstr("not run: it needs no-such-package"));
}

TEST_F(Libraries, AFaultSelectsTheColumnThatShowsIt) {
  file("absent.py",
       "# Library: absent\n# Install: debian no-such-package\n# Service: none\n"
       "# Source: https://example.org\n# Claims: lease\n");
  EXPECT_THAT(cells_of("absent", "late-release,partition", path("")),
              testing::ElementsAre(testing::Key("partition"), testing::Key("pause")));
  const Ran ran = lockstep_with({"libraries", "--in", path(""), "--faults", "redis-error"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("contention, pause"));
}

TEST_F(Libraries, NoneIsTestedWithoutPrivateDisks) {
  NEEDS("redis-py");
  const std::string output = programs::result_in_container([] {
    const Ran ran = lockstep_with({"libraries", "redis-py", "--in", example});
    return std::to_string(static_cast<int>(ran.code)) + "\n" + ran.out + ran.err;
  });
  EXPECT_THAT(output, StartsWith(std::to_string(static_cast<int>(ExitCode::undecided)) + "\n"));
  EXPECT_THAT(output, HasSubstr("each node needs a private disk"));
  EXPECT_THAT(output, HasSubstr("in a chroot"));
}

TEST_F(Libraries, RedisPyIsSafeUntilItsHolderIsPaused) {
  NEEDS("redis-py");
  auto cells = cells_of("redis-py", "contention,pause", example);
  EXPECT_EQ(cells["contention"]["result"], "excludes") << cells["contention"];
  EXPECT_EQ(cells["pause"]["result"], "update lost") << cells["pause"];
  EXPECT_EQ(cells["pause"]["told"], "late");
}

TEST_F(Libraries, SLOW_ALockOnOneServerIsLostWithItsDisk) {
  NEEDS("redis-py");
  auto cells = cells_of("redis-py", "server-restart,state-loss", example);
  EXPECT_EQ(cells["server-restart"]["result"], "excludes") << cells["server-restart"];
  EXPECT_EQ(cells["state-loss"]["result"], "update lost") << cells["state-loss"];
}

TEST_F(Libraries, SLOW_ALeaseThatIsRenewedOutlastsItsWork) {
  NEEDS("redlock4");
  EXPECT_EQ(cells_of("redlock-sesamecare", "long-work")["long-work"]["result"], "excludes");
  EXPECT_EQ(cells_of("redlock4", "long-work")["long-work"]["result"], "update lost");
}

TEST_F(Libraries, SLOW_AStuckLockIsNoBugOfALibraryThatClaimsNoRecovery) {
  NEEDS("lockfile-py");
  auto cells = cells_of("lockfile-py", "contention,client-crash");
  EXPECT_EQ(cells["contention"]["result"], "excludes") << cells["contention"];
  EXPECT_EQ(cells["client-crash"]["result"], "stands still") << cells["client-crash"];
  EXPECT_EQ(cells["client-crash"]["answerable"], "In the hands of its user");
  EXPECT_THAT(cells["client-crash"].value("remedy", ""), HasSubstr("give the lock an expiry"));
}

TEST_F(Libraries, SLOW_AStuckLockIsABugOfALibraryThatClaimsRecovery) {
  NEEDS("lockfile-py");
  std::filesystem::copy(folder + "/worker.py", path("worker.py"));
  std::string program = content(folder + "/lockfile-py.py");
  file("mine.py", program.replace(program.find("nothing"), 7, "process"));
  EXPECT_EQ(cells_of("mine", "client-crash", path(""))["client-crash"]["answerable"],
            "In the hands of the library");
}

TEST_F(Libraries, SLOW_CrashesBetweenTheServersOfARedlockShowThatItsWaitersBlockEachOther) {
  NEEDS("redlock-sesamecare");
  EXPECT_EQ(cells_of("redlock-sesamecare", "client-crash")["client-crash"]["result"],
            "stands still");
}

TEST_F(Libraries, SLOW_EachFindingOfTheManualIsShownByItsCommand) {
  NEEDS("redlock5");
  const auto commands = commands_of_findings();
  EXPECT_GE(commands.size(), 5u);
  for (std::vector<std::string> words : commands) {
    const std::string name = words[1];
    if (!missing(name).empty()) continue;
    words.insert(words.end(), {"--in", folder});
    const Ran ran = lockstep_with(words);
    EXPECT_EQ(ran.code, ExitCode::violation) << name << "\n" << ran.out << ran.err;
    EXPECT_THAT(ran.out, AnyOf(HasSubstr("two clients thought they held the lock"),
                               HasSubstr("<- two holders"), HasSubstr("the lock was stuck"),
                               HasSubstr("<- still held"), HasSubstr("<- lost")))
        << name;
  }
}

/// The example under "Adding a library" in docs/libraries.md.
std::string file_of_the_manual(const std::string& page) {
  const std::string begin = "```python\n";
  const std::size_t from = page.find(begin) + begin.size();
  return page.substr(from, page.find("```", from) - from);
}

TEST_F(Libraries, TheManualsExampleIsTheTestedProgram) {
  EXPECT_EQ(file_of_the_manual(content(std::string(LOCKSTEP_SOURCE_DIR) + "/docs/libraries.md")),
            content(example + "/redis-py.py"));
}

TEST_F(Libraries, SLOW_ARowShowsTheCheckAndTheTokenThatItsProgramUses) {
  NEEDS("redis-py");
  std::filesystem::copy(folder + "/worker.py", path("worker.py"));
  std::string program = content(example + "/redis-py.py");
  const std::string plain = ":\n        change()";
  file("mine.py", program.replace(program.find(plain), plain.size(),
                                  " as lock:\n        change(lock.owned, client.incr('token'))"));
  // The worst pause comes after the check, so only the other pauses show the notice.
  for (const char* fault : {"long-work", "pause"}) {
    const Ran ran = lockstep_with({"libraries", "--in", path(""), "--faults", fault, "--json"});
    const Json row = Json::parse(ran.out)["libraries"][0];
    EXPECT_EQ(row["loss_notice"], "in time") << row;
    EXPECT_EQ(row["fencing_tokens"], true);
  }
}

// The programs also report a loss if the resource fails, so no fault may make it fail.
TEST_F(Libraries, SLOW_NoFaultGivesATimelyNoticeToAProgramWithoutACheck) {
  NEEDS("redis-py");
  std::filesystem::copy(folder + "/worker.py", path("worker.py"));
  std::filesystem::copy(example + "/redis-py.py", path("mine.py"));
  const Ran ran = lockstep_with({"libraries", "--in", path(""), "--json"});
  const Json row = Json::parse(ran.out)["libraries"][0];
  EXPECT_EQ(row["loss_notice"], "late") << row;
}

TEST_F(Libraries, SLOW_ASlowReplyToACheckOfTheLockIsNoLongWork) {
  NEEDS("redis-py");
  std::filesystem::copy(folder + "/worker.py", path("worker.py"));
  std::string program = content(example + "/redis-py.py");
  const std::string plain = ":\n        change()";
  file("mine.py",
       program.replace(program.find(plain), plain.size(), " as lock:\n        change(lock.owned)"));
  EXPECT_EQ(cells_of("mine", "long-work", path(""))["long-work"]["result"], "two held");
}

TEST_F(Libraries, AScriptBesideALibraryReplacesTheBuiltInService) {
  deployment::add_deployment_lock();
  const std::string header =
      "# Library: mine\n# Install: debian python3\n# Service: redis\n"
      "# Source: https://example.org\n# Claims: lease\n";
  const auto failover_servers = [&] {
    const deployment::Library library = deployment::parse_library(header, path("mine.py")).value();
    return node_names(failover_job(library, 1).options.base).servers;
  };
  EXPECT_THAT(failover_servers(), testing::IsSupersetOf({"store-3", "sentinel-3", "redis-1"}));
  std::filesystem::create_directory(path("services"));
  const std::string script = file("services/redis.sh", "# Install: debian valkey\n");
  file("services/redis.toml", "[services.own]\nreplicas = 2\ncommand = 'true'\n");
  const deployment::Library library = deployment::parse_library(header, path("mine.py")).value();
  EXPECT_EQ(library.service, script);
  EXPECT_THAT(library.debian, testing::ElementsAre("python3", "valkey"));
  EXPECT_THAT(failover_servers(), testing::ElementsAre("own-1", "own-2"));
}

TEST_F(Libraries, SLOW_AServerThatCannotRestartIsNoBugOfTheLibrary) {
  NEEDS("flock");
  std::filesystem::create_directory(path("services"));
  file("services/store.sh", "# Install: debian coreutils\n");
  file("services/store.toml", R"([services.store]
replicas = 2
command = "mkdir $LOCKSTEP_DATA/started && sync && echo up && exec sleep 999"
ready.says = "up"
failover = "1s"
)");
  for (const char* name : {"once.py", "worker.py"})
    std::filesystem::copy(folder + "/" + name, path(name));
  std::string program = content(folder + "/flock.sh");
  program.replace(program.find("none"), 4, "store");
  std::filesystem::permissions(file("mine.sh", program), std::filesystem::perms::owner_all);
  const Json cell = cells_of("mine", "failover", path(""))["failover"];
  EXPECT_EQ(cell["result"], "undecided");
  EXPECT_THAT(cell.value("sentence", ""), HasSubstr("the server itself failed"));
}

TEST_F(Libraries, SLOW_ALibraryBugGetsAReportForItsMaintainers) {
  NEEDS("redis-lock");
  lockstep_with({"libraries", "redis-lock", "--in", folder, "--faults", "pause,server-clock-jump",
                 "-q", "-o", path("out")});
  const std::string report = content(path("out") + "/report.redis-lock.pause" + ".md");
  EXPECT_THAT(report, StartsWith("# redis-lock 1.0.0: two clients hold the lock at once\n"));
  EXPECT_THAT(report, HasSubstr("https://github.com/errorception/redis-lock/issues/29"));
  EXPECT_THAT(report, HasSubstr("import locks from \"redis-lock\";"));
  EXPECT_THAT(report, HasSubstr("was paused for"));
  // No library can prevent a failure that the server's clock causes.
  const std::string of_clock = path("out") + "/report.redis-lock.server-clock-jump";
  EXPECT_FALSE(std::filesystem::exists(of_clock + ".md"));
}

TEST_F(Libraries, SLOW_ThePageAnswersWhichMayBeUsed) {
  NEEDS("redis-py");
  const Ran ran = lockstep_with({"libraries", "redis-py", "--in", example, "--faults", "long-work",
                                 "--runs", "1", "-q", "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  const std::string page = content(path("out/index.html"));
  EXPECT_THAT(page, HasSubstr("Lock libraries under faults"));
  EXPECT_THAT(page, HasSubstr("href=\"redis-py/index.html\""));
  EXPECT_THAT(content(path("out/redis-py/test.json")), HasSubstr("long-work"));
  EXPECT_THAT(page, HasSubstr("href=\"cell.redis-py.long-work.html\""));
  EXPECT_THAT(content(path("out") + "/" + "libraries.md"),
              testing::ContainsRegex("RISK . not automatic . no . late .*handle long-work over"));
}

TEST_F(Libraries, SLOW_ResumeKeepsAFinishedRowUntilItsProgramChanges) {
  NEEDS("lockfile-py");
  std::filesystem::copy(folder + "/worker.py", path("worker.py"));
  const std::string program = content(folder + "/lockfile-py.py");
  file("mine.py", program);
  const auto resume = [&](const std::string& budget) {
    return lockstep_with({"libraries", "--in", path(""), "--faults", "client-crash", "--resume",
                          "-o", path("out"), "--budget", budget, "--json"});
  };
  const Json first = Json::parse(resume("1h").out)["libraries"];
  ASSERT_EQ(first[0]["status"], "risk") << first;
  const std::string timeline = content(path("out/cell.mine.client-crash.html"));
  // No run can finish within this budget.
  EXPECT_EQ(Json::parse(resume("1ms").out)["libraries"], first);
  EXPECT_EQ(content(path("out/cell.mine.client-crash.html")), timeline);
  file("mine.py", program + "# edited\n");
  EXPECT_EQ(Json::parse(resume("1ms").out)["libraries"][0]["status"], "unknown");
}

TEST_F(Libraries, ResumeNeedsAnOutputDirectory) {
  const Ran ran = lockstep_with({"libraries", "flock", "--in", folder, "--resume"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("add -o DIR"));
}

TEST_F(Libraries, EachConfirmedBugHasItsReport) {
  const auto all = deployment::load_libraries(folder);
  ASSERT_TRUE(all.has_value()) << all.error().text;
  for (const deployment::Library& library : *all) {
    if (library.report.empty()) continue;
    EXPECT_THAT(content(LOCKSTEP_SOURCE_DIR "/docs/bug-reports/" + library.report + ".md"),
                HasSubstr(library.reported_version))
        << library.name;
  }
}

}  // namespace
}  // namespace lockstep
