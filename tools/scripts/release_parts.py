"""The parts of the release check and the long searches, with the files that each depends on."""

from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

RESULTS = ".ci/results.json"


def matches(path: str, patterns: Sequence[str]) -> bool:
    """The last matching pattern decides. `*` also matches `/`, and `!` excludes."""
    for pattern in reversed(patterns):
        if fnmatchcase(path, pattern.removeprefix("!")):
            return not pattern.startswith("!")
    return False


@dataclass(frozen=True)
class Part:
    name: str
    commands: list[str]
    inputs: list[str]
    # It tests a clone, which lacks uncommitted changes.
    needs_commit: bool = False
    # release.yml tests the packages on both architectures, so nightly.yml leaves them out.
    is_nightly: bool = True


def scripts(*names: str) -> list[str]:
    return [f"tools/scripts/{name}" for name in names]


def directories(names: str) -> list[str]:
    return [f"{name}/*" for name in names.split()]


def test(labels: str, options: str = "--preset release --long", ctest: str = "") -> str:
    command = f"./dev test {options} --only {','.join(labels.split())}"
    return f"{command} -- {ctest}" if ctest else command


NO_READMES = ["!*/README.md"]
BUILD = ["dev", "CMakeLists.txt", "CMakePresets.json", "cmake/*", "tools/build/*",
         *scripts("build.sh", "needs.sh")]
# The simulator, with the data that it embeds.
SIMULATOR = [*BUILD, *directories("backends checker core env findings formats harness nemesis"),
             *directories("reports sim workloads data/lessons data/logs data/verdicts"),
             "data/defects.toml", *NO_READMES]
PRODUCT = [*SIMULATOR, *directories("cli data engine examples include programs sdk"),
           "docs/*.schema.json", "tools/container/seccomp.json", "!data/findings.toml", *NO_READMES]
PLAYGROUND = ["playground/*", *scripts("playground.sh"), *NO_READMES]
DIGESTS = ["tests/CMakeLists.txt", "tests/digests/*", *scripts("thorough.sh")]
ARM64 = [*DIGESTS, *scripts("arm64.sh")]
SCORER = ["bench/accuracy*.py", "tests/accuracy/*", *NO_READMES]
# Test directories share helpers and data, so a part depends on all but the separate ones.
TESTS = [*PRODUCT, "tests/*", *scripts("test_summary.py"),
         *(f"!tests/{name}/*" for name in "architecture arm64 browser docs stacks".split()),
         *NO_READMES]
# Tests outside the label `docs` compare these pages with the product.
PAGES = ["bench/costs.md", "docs/lessons/*.md", "docs/other-tools.md", "docs/reference/*",
         "docs/simulated-redis.md", "docs/verdicts.md"]
LIBRARIES = ["docs/bug-reports/*", "docs/libraries.md", *scripts("libraries.sh")]
# What decides the table in docs/libraries.md. Source lines only add to its reports.
# CMakeLists.txt has a similar list for --resume.
LIBRARY_RESULTS = [*directories("backends checker core engine env findings harness nemesis"),
                   *directories("programs sim workloads cli/libraries data/libraries"),
                   *directories("data/services"),
                   "formats/protocols/*", "reports/assess/library_*", "!harness/campaign/*",
                   "!harness/analysis/*_stack*", "!harness/analysis/thread_dumps.*", *NO_READMES]
PACKAGES = [*PRODUCT, *PLAYGROUND, *directories("tests/packages tools/container tools/packaging"),
            "LICENSE", *scripts("package.sh"), *NO_READMES]
CPP = ["*.[ch]", "*.[ch]pp", "*.proto", "*.cmake", "*CMakeLists.txt", *BUILD,
       *scripts("lint.sh", "tidy.py", "include_graph.py")]
# The architecture tests read every source file, and check the pages that it cites.
EVERYTHING = [*PRODUCT, *directories("backends bench checker data docs findings formats"),
              *directories("playground programs reports tests tools"), "README.md", "CHANGELOG.md",
              "CONTRIBUTING.md"]

MODEL_LABELS = """core env sim nemesis workloads backends checker formats findings reports harness
assess directed campaign fuzz redis_conformance help sdk"""
PROGRAM_LABELS = "programs events workers deployment engine cli libraries"
CLUSTER_TESTS = "Clusters|Coordination|Kubernetes"
ACCURACY_TESTS = "Accuracy"
# These compile or package other projects, and a sanitizer does not see our code in them.
BUILD_TESTS = "Action|CheckerAlone|Installed|Package"
# The suites that make the product start threads.
THREAD_TESTS = """env.FrameMemory directed.RaceSearch harness.Exhaust
harness.Matrix harness.NoReturn harness.Scoreboard harness.Search/EachStrategy harness.Sweep
cli.Campaigns cli.CheckParts cli.Margins cli.SavedFindings cli.Sweep cli.TestCommand
cli.TestOfProgram cli.TestOptions deployment.DirectedRuns""".split()
REAL = "--preset release --long --real"

# Each part must take at most an hour on two cores, including its build. The parts that use gcc
# share build/release. Only `manual` may run a test that reads README.md.
PARTS = [
    Part("lint", ["./dev lint --all"],
         [*CPP, "*.py", "*.sh", "*.bash", "*.js", "*.[cm]js", "*.d.ts", *scripts("javascript/*"),
          ".clang-format", ".clang-tidy", ".ci/moved", ".ci/release", ".ci/run"]),
    Part("workflows", ["./dev workflows"],
         [".github/*", "action.yml", "sdk/templates/*.yml", "tools/packaging/workflows/*", "dev",
          *scripts("workflows.sh")]),
    Part("models",
         [test(MODEL_LABELS), "./dev costs --check", "./dev digests quick release"],
         [*TESTS, *PAGES, *DIGESTS, "docs/README.md", "docs/guide/first-lock.md", "action.yml",
          "tools/packaging/*", "!tools/packaging/README.md", "bench/costs.cpp",
          *scripts("pages.sh")]),
    Part("programs", ["./dev libraries", test(PROGRAM_LABELS)],
         [*TESTS, *PAGES, *LIBRARIES, "tools/container/*"]),
    Part("accuracy-sample", [test("accuracy")], [*TESTS, *SCORER]),
    Part("real",
         ["./dev libraries",
          test("real workers", REAL, f"-E '^({CLUSTER_TESTS}|{ACCURACY_TESTS})[.]'")],
         [*TESTS, *PACKAGES, "tests/docs/test_runners*", "docs/reference/*",
          *scripts("libraries.sh")]),
    Part("clusters", [test("real", REAL, f"-R '^({CLUSTER_TESTS})[.]'")], TESTS),
    Part("playground", ["./dev playground", test("playground")], [*TESTS, *PLAYGROUND]),
    # The browser tests open the site, whose home page is README.md.
    Part("manual",
         ["./dev libraries", "./dev docs", test("architecture docs browser", f"{REAL} --browser")],
         EVERYTHING),
    Part("asan",
         [test(f"{MODEL_LABELS} {PROGRAM_LABELS} playground", "--preset clang-asan",
               f"-E '^({BUILD_TESTS})([.]|$)'"),
          "./dev digests quick clang-asan"],
         [*TESTS, *PLAYGROUND, *PAGES, *LIBRARIES, *DIGESTS]),
    Part("tsan", [test("env directed harness cli deployment", "--preset clang-tsan",
                       f"-R '^({'|'.join(THREAD_TESTS)})$'")], TESTS),
    Part("includes", ["./dev includes"], [*CPP, *scripts("missing_includes.py")]),
    Part("arm64", ["./dev arm64"], [*SIMULATOR, *ARM64]),
    Part("packages", ["./dev package --native --no-source --check bookworm"], PACKAGES,
         is_nightly=False),
    Part("clone", ["./dev clone-check"], PACKAGES, needs_commit=True, is_nightly=False),
    Part("fetch", ["./dev fetch-check"], PACKAGES, needs_commit=True, is_nightly=False),
]

# These take hours, so a release does not wait for them.
SEARCHES = [
    Part("accuracy", ["./dev accuracy", test("real", REAL, f"-R '^({ACCURACY_TESTS})[.]'")],
         [*PRODUCT, *SCORER]),
    Part("stacks", ["./dev stacks"], [*PRODUCT, "tests/stacks/*", *scripts("stacks.py")]),
    Part("libraries", ["./dev libraries --table"], LIBRARY_RESULTS, is_nightly=False),
    Part("fuzz", ["./dev fuzz", "./dev agree"],
         [*PRODUCT, *directories("tests/checker tests/fuzz"), *scripts("thorough.sh")]),
    Part("arm64-machine", ["./dev arm64 --machine", "./dev package --no-image"],
         [*PACKAGES, *ARM64, *directories("tests/arm64 tests/programs tests/support"),
          "docs/guide/your-worker.md"]),
    Part("debian13", ["./dev package --native --no-image --no-source --check trixie"], PACKAGES,
         needs_commit=True, is_nightly=False),
]

# No part's result depends on these files. A part that depended on RESULTS would outdate itself.
NEEDED_BY_NO_PART = [RESULTS, ".ci/last-release", ".devcontainer/*", ".dockerignore",
                     ".editorconfig", ".gitignore"]
