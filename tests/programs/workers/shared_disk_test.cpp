// The fault disk-error fails calls on the shared directory.
#include "core/shared_disk.hpp"

#include <gmock/gmock.h>

#include "findings/diagnosis/diagnosis.hpp"
#include "findings/run_facts.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

class SharedDiskErrors : public Workers {
 protected:
  void break_disk(std::string_view detail, Trigger when, Duration lasts) {
    scenario.duration = 10s;
    scenario.programs.services = {"redis"};
    scenario.faults = {{.kind = "disk-error",
                        .targets = {"client-1"},
                        .when = std::move(when),
                        .lasts = lasts,
                        .detail = std::string(detail)}};
  }

  /// The calls that fail during the fault, with their errors.
  std::string failures_under(std::string_view detail) {
    scenario.clients = 1;
    break_disk(detail, {.step = "granted"}, 1s);
    run_python(R"(
import errno
os.chdir("/dev/shm/shared")
old = os.open("old", os.O_RDWR | os.O_CREAT)
os.write(old, b"12")
say("holds")
for name, call in dict(
        create=lambda: os.open("new", os.O_WRONLY | os.O_CREAT),
        reopen=lambda: os.open("old", os.O_WRONLY | os.O_CREAT),
        mkdir=lambda: os.mkdir("d"), link=lambda: os.link("old", "link"),
        extend=lambda: os.write(old, b"3"), overwrite=lambda: os.pwrite(old, b"0", 0),
        sync=lambda: os.fsync(old), unlink=lambda: os.unlink("old"),
        own=lambda: os.write(os.open("/tmp/own", os.O_WRONLY | os.O_CREAT), b"1")).items():
    try:
        call()
    except OSError as error:
        print(f"{name}:{errno.errorcode[error.errno]}", flush=True)
time.sleep(1)
os.mkdir("later")
)");
    EXPECT_THAT(problems_of(scenario), testing::IsEmpty());
    const Outcome outcome = run(scenario, {.trace = true});
    EXPECT_THAT(outcome.program_errors, testing::IsEmpty());
    std::string failures;
    for (const TraceEntry& entry : outcome.trace.entries) {
      if (entry.kind == TraceKind::note) failures += (failures.empty() ? "" : " ") + entry.text;
    }
    return failures;
  }
};

TEST_F(SharedDiskErrors, EachVariantFailsOnlyItsOwnCallsAndOnlyWhileItLasts) {
  EXPECT_EQ(failures_under(shared_disk::full),
            "create:ENOSPC mkdir:ENOSPC link:ENOSPC extend:ENOSPC");
  EXPECT_EQ(failures_under(shared_disk::writes), "extend:EIO overwrite:EIO");
  EXPECT_EQ(failures_under(shared_disk::syncs), "sync:EIO");
}

TEST_F(SharedDiskErrors, AFullDiskOfTheNodeMeetsNoSharedFileAndIsNotListedAsTested) {
  scenario.clients = 1;
  break_disk("full", {}, 5s);
  scenario.programs.services = {"none"};
  const Outcome outcome = run_script(R"(
echo 1 > /dev/shm/shared/job.lock
echo '{"holds": "job"}'
sleep 1
echo '{"releases": "job"}')");
  EXPECT_THAT(outcome.record.events->failed_disk_calls, testing::IsEmpty());
  EXPECT_THAT(untested_by(outcome), testing::Contains("a disk-error that no call got"));
}

TEST_F(SharedDiskErrors, AnIgnoredFailureOfAWriteIsTheCauseOfTwoHolders) {
  break_disk(shared_disk::writes, {}, 2s);
  run_python(R"(
time.sleep(0 if me == "client-1" else 2)
file = os.open("/dev/shm/shared/job.lock", os.O_RDWR | os.O_CREAT)
if os.fstat(file).st_size == 0:
    try:
        os.write(file, me.encode())
    except OSError:
        pass
    say("holds")
    time.sleep(4)
    say("releases")
)");
  Outcome outcome = run(scenario, {.trace = true});
  outcome.kept_for = {"belief-exclusion"};
  EXPECT_EQ(diagnose(outcome).value_or(Diagnosis()).mechanism, "write-failed");
}

}  // namespace
}  // namespace lockstep
