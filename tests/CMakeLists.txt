find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
find_package(CURL REQUIRED)
include(unity_groups.cmake)

# A fixed seed makes a test run a function of the sources. Configure with RC_PARAMS=seed=N for others.
set(rapidcheck_parameters seed=1)
if(DEFINED ENV{RC_PARAMS})
  set(rapidcheck_parameters "$ENV{RC_PARAMS}")
endif()
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
set(build_flags "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}")
set(LOCKSTEP_INSTALLED ${PROJECT_BINARY_DIR}/installed/prefix)

set(run_test ${CMAKE_CURRENT_SOURCE_DIR}/support/run_test.sh ${PROJECT_BINARY_DIR}/test-results)

# `./dev test --only <label>` builds the target for_<label>, which is what those tests need.
function(lockstep_label_needs label)
  if(NOT TARGET for_${label})
    add_custom_target(for_${label})
  endif()
  if(ARGN)
    add_dependencies(for_${label} ${ARGN})
  endif()
endfunction()

# lockstep_test(<name> [IN <directory>] [EXCEPT <subdirectory>...] DEPENDS <target>...
#               [RUNS <executable>...] [FIXTURE <name>]):
# the program <name>_tests, built from tests/<directory>, with the label <name>. For each executable
# that it runs, it gets a macro with its path: LOCKSTEP_WITNESS for lockstep_witness.
function(lockstep_test name)
  cmake_parse_arguments(arg "" "IN;FIXTURE" "EXCEPT;DEPENDS;RUNS" ${ARGN})
  if(NOT arg_IN)
    set(arg_IN ${name})
  endif()
  lockstep_sources(sources tests/${arg_IN} ${arg_EXCEPT})
  set(target ${name}_tests)
  add_executable(${target} ${sources})
  target_link_libraries(${target} PRIVATE ${arg_DEPENDS} lockstep::core lockstep_compiler
    GTest::gmock GTest::gtest_main rapidcheck rapidcheck_gtest)
  target_compile_definitions(${target} PRIVATE LOCKSTEP_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
    LOCKSTEP_SHARED_DIR="${PROJECT_SOURCE_DIR}/../shared")
  foreach(executable IN LISTS arg_RUNS)
    string(TOUPPER ${executable} macro)
    string(REGEX REPLACE "^LOCKSTEP$" LOCKSTEP_PROGRAM macro ${macro})
    target_compile_definitions(${target} PRIVATE ${macro}="$<TARGET_FILE:${executable}>")
    add_dependencies(${target} ${executable})
  endforeach()
  target_compile_options(${target} PRIVATE -O0)  # Tests spend their time in the libraries.
  lockstep_fast_allocator(${target})
  lockstep_use_unity_groups(${target})
  lockstep_precompiled(${target} tests <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>)
  lockstep_label_needs(${name} ${target})
  set(suites ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
  file(GENERATE OUTPUT ${suites} CONTENT "include([[${CMAKE_CURRENT_SOURCE_DIR}/suites.cmake]])
lockstep_add_suites(${name} [[$<TARGET_FILE:${target}>]] [[${run_test}]] [[${arg_FIXTURE}]]
  [[RC_PARAMS=${rapidcheck_parameters}]] ${CMAKE_CROSSCOMPILING_EMULATOR})\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites})
endfunction()

# lockstep_tool(<name> <source>... DEPENDS <target>...): the helper program lockstep_<name>.
function(lockstep_tool name)
  cmake_parse_arguments(arg "" "" "DEPENDS" ${ARGN})
  add_executable(lockstep_${name} ${arg_UNPARSED_ARGUMENTS})
  target_link_libraries(lockstep_${name} PRIVATE ${arg_DEPENDS} lockstep_compiler)
  lockstep_precompiled(lockstep_${name} product)
endfunction()

# lockstep_command_test(<name> <label> [SLOW] <command>...): a SLOW test runs only with --long.
function(lockstep_command_test name label)
  cmake_parse_arguments(PARSE_ARGV 2 arg "SLOW" "" "")
  add_test(NAME ${name} COMMAND ${run_test} ${label} ${name} ${arg_UNPARSED_ARGUMENTS})
  string(REGEX MATCHALL "TARGET_FILE:[a-z_]+" targets "${ARGN}")
  list(TRANSFORM targets REPLACE "TARGET_FILE:" "")
  lockstep_label_needs(${label} ${targets})
  if(arg_SLOW)
    list(APPEND label slow)
  endif()
  set_tests_properties(${name} PROPERTIES LABELS "${label}")
endfunction()

# lockstep_script_test(<name> <label> <timeout> <script> [SLOW] <argument>...): exit code 77 is a
# skip.
function(lockstep_script_test name label timeout script)
  lockstep_command_test(${name} ${label} ${PROJECT_SOURCE_DIR}/tests/${script} ${ARGN})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT ${timeout})
endfunction()

# An ordinary program for the tests of real programs. Sanitizers would add syscalls of their own.
add_executable(lockstep_witness support/witness/witness.cpp)
target_link_libraries(lockstep_witness PRIVATE lockstep_compiler)
target_compile_options(lockstep_witness PRIVATE -fno-sanitize=all)
target_link_options(lockstep_witness PRIVATE -fno-sanitize=all)

if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_executable(lockstep_cpu_subject programs/cpu/subject/main.cpp)
  target_link_libraries(lockstep_cpu_subject PRIVATE lockstep_compiler)
  target_compile_options(lockstep_cpu_subject PRIVATE -fno-sanitize=all)
  target_link_options(lockstep_cpu_subject PRIVATE -fno-sanitize=all)
  lockstep_script_test(Cpu.SpinLoopsAndHardwareReadsRepeat programs 600 programs/cpu/cpu_test.py
    $<TARGET_FILE:lockstep> $<TARGET_FILE:lockstep_cpu_subject>)
endif()

lockstep_test(core)
lockstep_test(env DEPENDS lockstep::env)
lockstep_test(sim DEPENDS lockstep::sim)
lockstep_test(nemesis DEPENDS lockstep::nemesis)
lockstep_test(workloads DEPENDS lockstep::workloads lockstep::sim)
lockstep_test(backends DEPENDS lockstep::backends lockstep::sim)
lockstep_test(checker DEPENDS lockstep::checker)
lockstep_test(formats DEPENDS lockstep::formats ZLIB::ZLIB)
lockstep_test(findings DEPENDS lockstep::findings)
lockstep_test(reports DEPENDS lockstep::reports)
lockstep_script_test(Schemas.DescribeTheJsonOutput reports 300 reports/export/schemas_test.py
  $<TARGET_FILE:lockstep>)
lockstep_library(bench/scoreboard DEPENDS lockstep::harness)
lockstep_test(harness EXCEPT assess campaign directed DEPENDS lockstep::scoreboard)
# The decisions of `lockstep test`, on an application in memory. They start no program.
lockstep_test(directed IN harness/directed DEPENDS lockstep::harness lockstep::deployment)
lockstep_test(assess IN harness/assess DEPENDS lockstep::harness lockstep::deployment)
target_sources(assess_tests PRIVATE harness/directed/fake_application.cpp)
lockstep_test(campaign IN harness/campaign DEPENDS lockstep::campaign)
lockstep_test(programs EXCEPT cpu deployment events workers
  DEPENDS lockstep::programs lockstep::backends RUNS lockstep_witness)
lockstep_script_test(Container.TheSeccompProfileIsSufficientAndMinimal programs 600
  programs/container_profile_test.py $<TARGET_FILE:lockstep>)
lockstep_script_test(Images.RunAsNodes programs 600 programs/images/images_test.py
  $<TARGET_FILE:lockstep>)
lockstep_script_test(Images.HaveTheProcessesAndMountsOfContainers programs 600
  programs/images/containers_test.py $<TARGET_FILE:lockstep>)
lockstep_script_test(Compose.GivesTheExpectedValues programs 600
  programs/images/compose_values_test.py $<TARGET_FILE:lockstep>)
lockstep_script_test(Compose.TheExpectedValuesAreThoseOfDockerCompose real 600
  programs/images/compose_values_test.py $<TARGET_FILE:lockstep> InCompose)
lockstep_script_test(InitCommand.WritesAJobThatRunsItsOwnDraft programs 600
  cli/scaffold/workflow_test.py $<TARGET_FILE:lockstep>)
lockstep_script_test(Applications.GetValidHttpAndLeaveOneFindingWithoutSecrets deployment 600
  programs/deployment/application_test.py $<TARGET_FILE:lockstep>)
lockstep_script_test(Images.TheShopRunsFromAComposeFileAndARegistry programs 900
  programs/images/shop_test.py SLOW $<TARGET_FILE:lockstep>)
lockstep_test(events IN programs/events DEPENDS lockstep::events lockstep::locks lockstep::reports)
lockstep_test(workers IN programs/workers DEPENDS lockstep::deployment lockstep::harness
  RUNS lockstep_witness)
lockstep_test(deployment IN programs/deployment DEPENDS lockstep::cli RUNS lockstep)
lockstep_script_test(SavedFindings.FailInAnotherCheckoutUntilItIsFixed deployment 600
  programs/deployment/committed_finding.sh SLOW $<TARGET_FILE:lockstep>)
foreach(language Python Node Go Java)
  lockstep_script_test(SavedFindings.ThatNeedRareTimingFailOnAnotherMachine/${language} cli 900
    cli/assess/rare_timing_test.py SLOW $<TARGET_FILE:lockstep> ${language})
endforeach()
foreach(part Answer Work Loads Copies Cache)
  lockstep_script_test(Effort.ATestAnswersEarlyAndRepeatsNoWork/${part} cli 600
    cli/assess/effort_test.py SLOW $<TARGET_FILE:lockstep> ${part})
endforeach()
foreach(part Suite Visit Choice Login)
  lockstep_script_test(RecordedLoads.GiveTheRacesOfAnApplication/${part} cli 900
    cli/assess/recorded_test.py SLOW $<TARGET_FILE:lockstep> ${part})
endforeach()
foreach(part Django Clients Later Start)
  lockstep_script_test(InProcessTests.AreACheckForEachChange/${part} cli 900
    cli/assess/in_process_test.py SLOW $<TARGET_FILE:lockstep> ${part})
endforeach()
lockstep_script_test(RecordedLoads.LeakNoValueAndLoseNoRequest cli 600
  cli/assess/visit_test.py SLOW $<TARGET_FILE:lockstep>)
foreach(kind Semaphores ReadWriteLocks Leases Uses JumpsOverAHiddenLease LateRivals SeveralLocks
    RequestedRuns)
  lockstep_script_test(LockKinds.GetTheirStatusCauseAndMargin/${kind} cli 600
    cli/assess/lock_kinds_test.py SLOW $<TARGET_FILE:lockstep> ${kind})
endforeach()
lockstep_script_test(Catalog.TestAndMatrixGiveOneAnswer cli 3600 cli/assess/matrix_agreement_test.py
  SLOW $<TARGET_FILE:lockstep>)
foreach(runner pytest jest go)
  lockstep_script_test(TestRunners.FailOnABugAndPassWithTheFix/${runner} real 300
    docs/test_runners.sh $<TARGET_FILE:lockstep> ${runner})
endforeach()
lockstep_script_test(Deployments.NamedServicesStartAndReplay real 600
  programs/deployment/services.sh $<TARGET_FILE:lockstep>)
foreach(server Redis Postgres)
  lockstep_script_test(Services.StartAndAreUnderstood/${server} cli 600
    programs/deployment/servers_test.py $<TARGET_FILE:lockstep> ${server})
endforeach()
foreach(server Mariadb Mongodb Mysql Postgres18 Redis8)
  lockstep_script_test(Services.StartAndAreUnderstood/${server} real 900
    programs/deployment/servers_test.py $<TARGET_FILE:lockstep> ${server})
endforeach()
foreach(service etcd zookeeper postgres mariadb)
  lockstep_script_test(Deployments.AWorkerReachesItsNamedService/${service} real 600
    programs/deployment/worker_service.sh $<TARGET_FILE:lockstep> ${service})
endforeach()
foreach(cluster etcd:3=etcd_worker zookeeper:3=zookeeper_worker consul=consul_worker
    nats=nats_worker patroni=patroni_writer redis-sentinel=sentinel_worker
    redis-cluster=redis_cluster_worker)
  string(REPLACE "=" ";" words ${cluster}.py)
  string(REGEX REPLACE "[:=].*" "" name ${cluster})
  lockstep_script_test(Clusters.GivesOneDigest/${name} real 900 programs/deployment/clusters.sh
    $<TARGET_FILE:lockstep> ${words})
endforeach()
foreach(case AWaiterThatSkipsTheQueueIsToldToListItAgain=skipped-queue
    OnlyTheMutexesOfKazooAreInferred=kazoo TheMutexOfEtcdctlIsInferred=etcdctl
    ZookeeperRestartsAfterAnEarlyPowerLoss=power-loss)
  string(REPLACE "=" ";" words ${case})
  list(POP_FRONT words name)
  lockstep_script_test(Coordination.${name} real 900 programs/coordination/clients.sh
    $<TARGET_FILE:lockstep> ${words})
endforeach()
lockstep_script_test(Kubernetes.AnElectionGivesOneDigestInTenProcesses real 900
  programs/deployment/kubernetes.sh $<TARGET_FILE:lockstep> digest)
lockstep_script_test(Kubernetes.APausedLeaderIsFoundWithNoHints real 1800
  programs/deployment/kubernetes.sh $<TARGET_FILE:lockstep> test)
foreach(kind Tls UnixSockets Sqlite)
  lockstep_script_test(Stores.AreObserved/${kind} cli 600 programs/stores/stores_test.py
    $<TARGET_FILE:lockstep> ${kind})
endforeach()
lockstep_script_test(Stores.HaveTheSameDigestsAndCauses real 1800 programs/stores/stores_test.py
  $<TARGET_FILE:lockstep> Thorough)
lockstep_script_test(Clusters.DqliteKeepsAWriteThroughAPowerLoss real 300
  programs/deployment/dqlite.sh $<TARGET_FILE:lockstep>)
lockstep_script_test(Clusters.ACampaignMergesAndItsFailureReplays real 900
  programs/deployment/cluster_campaign.sh $<TARGET_FILE:lockstep>)
foreach(driver postgres-jdbc psycopg pgx node-postgres pgbouncer mysql2 mariadb-jdbc)
  lockstep_script_test(Drivers.DecodedStatementsEqualTheServersLog/${driver} real 600
    programs/drivers/drivers_test.py $<TARGET_FILE:lockstep> ${driver})
endforeach()
lockstep_test(engine DEPENDS lockstep::engine)
lockstep_test(cli EXCEPT help libraries DEPENDS lockstep::cli lockstep::scoreboard)
lockstep_script_test(Lessons.ShowTheirMechanismsAndAnswerTheirExercises cli 300
  cli/browse/lessons_test.py $<TARGET_FILE:lockstep>)
# The generator of docs/reference/. A test runs it, and `./dev test --update-golden` keeps its pages.
lockstep_library(tools/reference DEPENDS lockstep::cli)
lockstep_uses_headers(lockstep_reference nlohmann_json::nlohmann_json)
lockstep_embed(lockstep_reference schema_files lockstep::schema_files docs/*.schema.json)
lockstep_test(help IN cli/help DEPENDS lockstep::reference RUNS lockstep)
foreach(shell bash zsh zsh-installed fish)
  lockstep_script_test(Completion.TabCompletesValues/${shell} help 300 cli/help/completion_test.py
    $<TARGET_FILE:lockstep> ${shell})
endforeach()
lockstep_test(libraries IN cli/libraries DEPENDS lockstep::cli RUNS lockstep)
lockstep_test(fuzz DEPENDS lockstep::checker lockstep::deployment)  # It replays the fuzzers' corpus.
lockstep_test(architecture DEPENDS lockstep::formats)
lockstep_script_test(ReleaseCheck.RunsEachPartAndReportsItsResult architecture 180
  architecture/release_check_test.py)
lockstep_script_test(Lint.ChecksTheFilesThatAChangeAffects architecture 180
  architecture/lint_selection_test.py)
lockstep_script_test(lint architecture 600 architecture/lint/run.sh SLOW
  ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/lint)

# A sample of the programs with known answers. ./dev accuracy runs all of them.
lockstep_script_test(Accuracy.TheScorerGradesAndResumes accuracy 120 accuracy/scorer_test.py)
file(GLOB accuracy_cases CONFIGURE_DEPENDS accuracy/*/cases.toml)
list(FILTER accuracy_cases EXCLUDE REGEX "library-bugs|field-reports")  # These download libraries.
foreach(cases IN LISTS accuracy_cases)
  string(REGEX REPLACE ".*/([^/]+)/cases.toml" "\\1" kind ${cases})
  lockstep_script_test(Accuracy.TheSampleGetsItsStatusAndCause/${kind} accuracy 600
    accuracy/sample.sh $<TARGET_FILE:lockstep> ${cases})
endforeach()
lockstep_script_test(Accuracy.TheSampleGetsItsStatus/generated accuracy 600 accuracy/sample.sh
  $<TARGET_FILE:lockstep> ${PROJECT_SOURCE_DIR}/tests/accuracy/generated/cases.py)
lockstep_script_test(Accuracy.TheSampleGetsItsStatus/applications accuracy 600 accuracy/sample.sh
  $<TARGET_FILE:lockstep> ${PROJECT_SOURCE_DIR}/tests/accuracy/applications/cases.py)
lockstep_script_test(Accuracy.TheSampleGetsItsStatus/algorithms accuracy 600 accuracy/sample.sh
  $<TARGET_FILE:lockstep> ${PROJECT_SOURCE_DIR}/tests/accuracy/algorithms/cases.py)
foreach(store redis postgres)
  lockstep_script_test(Accuracy.BruteForceConfirmsTheLabels/${store} accuracy 900
    accuracy/applications/labels_test.py SLOW ${store})
endforeach()
lockstep_script_test(Accuracy.BruteForceConfirmsTheLabels/mariadb real 900
  accuracy/applications/labels_test.py mariadb)
lockstep_script_test(Accuracy.AMarginIsJustBelowTheTrueOne/longer-lease accuracy 300
  accuracy/margins/margins_test.py $<TARGET_FILE:lockstep> longer-lease)
lockstep_script_test(Accuracy.AMarginIsJustBelowTheTrueOne/all accuracy 1800
  accuracy/margins/margins_test.py SLOW $<TARGET_FILE:lockstep>)
foreach(design atomic no-lock lease late-expiry)
  lockstep_script_test(Accuracy.UnrelatedChangesKeepTheStatus/${design} accuracy 1800
    accuracy/metamorphic/status_test.py SLOW $<TARGET_FILE:lockstep> ${design})
endforeach()
foreach(case arq filelock redisson=mvn redsync=go river=go spring=mvn bullmq=npm gorm=go sqlite shop
    zookeeper one-live-version)
  string(REPLACE "=" ";" words ${case})
  list(GET words 0 name)
  lockstep_script_test(Accuracy.ASharedCaseGetsItsStatus/${name} real 3600 accuracy/shared_case.sh
    $<TARGET_FILE:lockstep> ${words})
endforeach()

# Comparisons with real servers. The label `real` runs only with ./dev test --real.
add_library(lockstep_clock_shim MODULE conformance/clock_shim/clock_shim.cpp)
target_include_directories(lockstep_clock_shim PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(lockstep_clock_shim PRIVATE lockstep_compiler)
lockstep_test(real IN conformance/servers DEPENDS lockstep::backends lockstep::sim CURL::libcurl
  RUNS lockstep lockstep_clock_shim)
lockstep_test(redis_conformance IN conformance/redis DEPENDS lockstep::backends lockstep::sim
  lockstep::formats
  RUNS lockstep_clock_shim)
target_sources(redis_conformance_tests PRIVATE conformance/servers/process.cpp
  conformance/servers/redis_process.cpp conformance/servers/shifted_clock.cpp)

# The playground, compiled for this machine, and its comparison with the build for browsers.
include(${PROJECT_SOURCE_DIR}/playground/embedded_files.cmake)
lockstep_library(playground EXCEPT wasm DEPENDS lockstep::harness lockstep::formats
  lockstep::reports)
lockstep_embed_playground()
lockstep_uses_headers(lockstep_playground tomlplusplus::tomlplusplus)
lockstep_test(playground EXCEPT wasm DEPENDS lockstep::playground nlohmann_json::nlohmann_json)
lockstep_tool(native_runs digests/native_runs.cpp DEPENDS lockstep::playground)
lockstep_script_test(Playground.BrowserAndNativeBuildsGiveTheSameResults playground 600
  playground/compare_builds.sh $<TARGET_FILE:lockstep_native_runs>
  ${PROJECT_SOURCE_DIR}/build/playground/playground.wasm 200)
lockstep_script_test(Playground.WasmExceptionsBehaveLikeNativeOnes playground 600
  playground/wasm/exceptions.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/wasm)

# The label `browser` runs only with ./dev test --browser.
lockstep_tool(browser_pages browser/pages.cpp DEPENDS lockstep::reports)
lockstep_script_test(browser browser 3000 browser/run.sh $<TARGET_FILE:lockstep>
  $<TARGET_FILE:lockstep_browser_pages> ${PROJECT_BINARY_DIR}/browser)
lockstep_script_test(consumers browser 600 reports/export/consumers/run.sh $<TARGET_FILE:lockstep>
  ${PROJECT_SOURCE_DIR}/docs ${PROJECT_BINARY_DIR}/consumers)

# Long random runs of Raft, `./dev digests`, and the generators of measured tables.
file(GLOB raft_safety CONFIGURE_DEPENDS backends/raft/safety_*.cpp)
list(FILTER raft_safety EXCLUDE REGEX "_test\\.cpp$")
lockstep_tool(raft_safety backends/raft/safety/main.cpp ${raft_safety}
  DEPENDS lockstep::backends lockstep::sim)
lockstep_tool(digests digests/main.cpp DEPENDS lockstep::harness)
foreach(tool costs shrinking strokes)
  lockstep_tool(${tool} ${PROJECT_SOURCE_DIR}/bench/${tool}.cpp DEPENDS lockstep::scoreboard)
endforeach()

lockstep_script_test(Manual.LinksWorkAndEachPageIsInTheNavigation docs 300 docs/manual_test.py)
lockstep_script_test(Findings.ABugIsReproducedOnlyIfItsFixPasses docs 60 docs/findings_test.py)

# The README and the manual, followed with an installed Lockstep.
lockstep_test(docs DEPENDS nlohmann_json::nlohmann_json FIXTURE installed)
target_compile_definitions(docs_tests PRIVATE LOCKSTEP_PREFIX="${LOCKSTEP_INSTALLED}"
  "LOCKSTEP_BUILDS_WITH=\"CMAKE_GENERATOR=Ninja CXX='${CMAKE_CXX_COMPILER}' \
CMAKE_CXX_COMPILER_LAUNCHER='${CMAKE_CXX_COMPILER_LAUNCHER}' CXXFLAGS='${build_flags}'\"")

include(sdk/tests.cmake)
lockstep_label_needs(docs for_sdk)  # for the installation
