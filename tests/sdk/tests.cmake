# Plugins, built as users build them: the templates in sdk/templates/, and some with deliberate bugs.
include(LockstepProject)
foreach(ground redis zookeeper etcd sql raft own_server)
  lockstep_add_plugin(template_${ground} ${CMAKE_SOURCE_DIR}/sdk/templates/lock_on_${ground}.cpp)
  list(APPEND plugins template_${ground})
endforeach()
foreach(kind workload fault model)
  lockstep_add_plugin(template_${kind} ${CMAKE_SOURCE_DIR}/sdk/templates/${kind}.cpp)
  list(APPEND plugins template_${kind})
endforeach()
lockstep_add_plugin(mischief sdk/plugins/mischief.cpp)
lockstep_add_plugin(stateful sdk/plugins/stateful.cpp)
lockstep_add_plugin(common_bugs sdk/plugins/common_bugs.cpp)
lockstep_add_plugin(unrenewed sdk/plugins/unrenewed.cpp)
lockstep_add_plugin(traits sdk/plugins/traits.cpp)
lockstep_add_plugin(paxos_lease accuracy/algorithms/plugins/paxos_lease.cpp)
list(APPEND plugins traits mischief stateful common_bugs unrenewed paxos_lease)
set_target_properties(${plugins} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/plugins)
foreach(plugin IN LISTS plugins)
  target_link_libraries(${plugin}_objects PRIVATE lockstep_compiler)
  lockstep_precompiled(${plugin}_objects plugins)
endforeach()

lockstep_test(sdk EXCEPT plugins checker_alone DEPENDS lockstep::testing template_redis_objects
  RUNS lockstep)
target_compile_definitions(sdk_tests PRIVATE LOCKSTEP_PLUGINS="${CMAKE_BINARY_DIR}/plugins")
add_dependencies(sdk_tests ${plugins})

separate_arguments(plugin_flags UNIX_COMMAND "${build_flags}")
lockstep_script_test(FirstLock.FailsInCiUntilTheGuidesFixIsApplied sdk 900 sdk/first_lock_test.py
  SLOW $<TARGET_FILE:lockstep> ${CMAKE_CXX_COMPILER} ${plugin_flags} -I${PROJECT_SOURCE_DIR}
  -I${PROJECT_SOURCE_DIR}/include -I${PROJECT_SOURCE_DIR}/sdk -I${PROJECT_BINARY_DIR}/generated)

lockstep_command_test(CheckerAlone.IsInstalledAndUsedWithoutTheRest sdk
  ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DWORK=${CMAKE_BINARY_DIR}/checker_alone
    "-DARCHIVES=$<TARGET_FILE:lockstep_core>$<SEMICOLON>$<TARGET_FILE:lockstep_checker>"
    -DCOMPILER=${CMAKE_CXX_COMPILER} "-DFLAGS=${build_flags}"
    -P ${CMAKE_CURRENT_LIST_DIR}/checker_alone/install_and_use.cmake)

# Installs Lockstep once, for all tests that use an installation.
lockstep_command_test(Installed sdk ${CMAKE_COMMAND} -DBUILD=${CMAKE_BINARY_DIR}
  -DPREFIX=${LOCKSTEP_INSTALLED} -P ${CMAKE_CURRENT_LIST_DIR}/install.cmake)
set_tests_properties(Installed PROPERTIES FIXTURES_SETUP installed)

lockstep_script_test(Installed.LibrariesAndOtherFilesWorkOutsideTheCheckout sdk 600
  packages/shipped_files.sh ${LOCKSTEP_INSTALLED})
set_tests_properties(Installed.LibrariesAndOtherFilesWorkOutsideTheCheckout
  PROPERTIES FIXTURES_REQUIRED installed)

lockstep_script_test(Installed.AProjectStopsAtAnAwaitThatGccMiscompiles sdk 300
  sdk/miscompiled_await.sh ${LOCKSTEP_INSTALLED} ${CMAKE_CXX_COMPILER} ${CMAKE_CXX_COMPILER_ID})
set_tests_properties(Installed.AProjectStopsAtAnAwaitThatGccMiscompiles PROPERTIES
  FIXTURES_REQUIRED installed)

# Builds examples/ and the projects of `lockstep new` against it.
file(GLOB projects ${CMAKE_SOURCE_DIR}/examples/*/CMakeLists.txt)
list(TRANSFORM projects REPLACE "/CMakeLists.txt$" "")
function(lockstep_install_test name label projects)
  list(JOIN projects $<SEMICOLON> projects)  # It stays one argument.
  lockstep_command_test(Installed.${name} ${label} ${ARGN}
    ${CMAKE_COMMAND} -DPREFIX=${LOCKSTEP_INSTALLED} -DWORK=${CMAKE_BINARY_DIR}/installed/${name}
      -DCOMPILER=${CMAKE_CXX_COMPILER} -DLAUNCHER=${CMAKE_CXX_COMPILER_LAUNCHER}
      "-DFLAGS=${build_flags}" "-DPROJECTS=${projects}"
      -P ${CMAKE_CURRENT_LIST_DIR}/build_and_use.cmake)
  set_tests_properties(Installed.${name} PROPERTIES FIXTURES_REQUIRED installed)
endfunction()
lockstep_install_test(ANewLockIsBuiltAndPasses sdk "new:lock my-lock --on redis")
lockstep_install_test(TheExamplesAreBuiltAndPass sdk "${projects}" SLOW)
foreach(kind workload fault model)
  list(APPEND kinds "new:${kind} mine-${kind}")
endforeach()
lockstep_install_test(NewPlugInsOfOtherKindsAreBuilt real "${kinds}")
foreach(ground zookeeper etcd sql raft own-server)
  list(APPEND grounds "new:lock mine-on-${ground} --on ${ground}")
endforeach()
lockstep_install_test(ANewLockOnEachOtherGroundIsBuiltAndTested real "${grounds}")

# Builds the API reference, if Doxygen is installed.
lockstep_command_test(Reference.IsMadeWithoutAWarning real
  ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DOUTPUT=${CMAKE_BINARY_DIR}/reference
    -P ${CMAKE_SOURCE_DIR}/docs/reference/reference.cmake)
set_tests_properties(Reference.IsMadeWithoutAWarning PROPERTIES
  SKIP_REGULAR_EXPRESSION "this needs doxygen")

# The Debian packages in a clean root: as root, with debootstrap and a network.
lockstep_script_test(Package.InstallsWorksAndLeavesNothing real 1200 packages/deb.sh
  ${CMAKE_BINARY_DIR})

lockstep_command_test(Package.ACrossBuildFindsThePackageOfEachLibrary sdk
  ${CMAKE_COMMAND} -DCPACK_READELF_EXECUTABLE=${CMAKE_READELF}
    -DCPACK_LOCKSTEP_PROGRAM=$<TARGET_FILE:lockstep>
    -P ${CMAKE_CURRENT_SOURCE_DIR}/packages/cross_dependencies_test.cmake)
set_tests_properties(Package.ACrossBuildFindsThePackageOfEachLibrary PROPERTIES
  SKIP_REGULAR_EXPRESSION "skipped: ")

# Runs the steps of action.yml with a release in a local directory.
lockstep_script_test(Action.TakesTheReleaseOrTellsWhatToBuild sdk 300 packages/action.sh)
