# Installs the command, the public headers and the libraries of tests, beside lockstep::checker
# (LockstepInstall.cmake). Two parts: "runtime" is the command, "development" all the rest.
set(libraries lockstep_env lockstep_sim lockstep_workloads lockstep_backends lockstep_nemesis
  lockstep_proto lockstep_formats lockstep_findings lockstep_reports lockstep_harness lockstep_testing)
set_target_properties(lockstep PROPERTIES EXPORT_NAME command)
install(TARGETS lockstep EXPORT lockstep_plugin RUNTIME COMPONENT runtime)
install(TARGETS lockstep_public EXPORT lockstep_plugin)
install(TARGETS ${libraries} EXPORT lockstep_testing ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
foreach(component plugin testing)
  install(EXPORT lockstep_${component} NAMESPACE lockstep:: FILE lockstep-${component}.cmake
    DESTINATION ${package})
endforeach()
if(CMAKE_SYSROOT)
  # Some libraries are exported by their paths, which have no sysroot on the target machine.
  install(CODE "
    set(exported \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${package}/lockstep-testing.cmake\")
    file(READ \"\${exported}\" text)
    string(REPLACE \"${CMAKE_SYSROOT}\" \"\" text \"\${text}\")
    file(WRITE \"\${exported}\" \"\${text}\")")
endif()
install(FILES ${PROJECT_SOURCE_DIR}/cmake/LockstepProject.cmake
  ${PROJECT_SOURCE_DIR}/cmake/checked_compile.sh DESTINATION ${package})
install(FILES ${LOCKSTEP_VERSION_HEADER} DESTINATION include/lockstep)

# The manual and the completions are what the command itself says. Whoever builds the command has
# them, and the library of tests, so that `cmake --install` works after it.
set(manual COMMAND lockstep man > ${PROJECT_BINARY_DIR}/manual/man)
foreach(form bash zsh fish)
  list(APPEND manual COMMAND lockstep completion ${form} > ${PROJECT_BINARY_DIR}/manual/${form})
endforeach()
add_custom_command(TARGET lockstep POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E make_directory ${PROJECT_BINARY_DIR}/manual ${manual})
add_dependencies(lockstep lockstep_testing lockstep_public_headers)
add_custom_target(lockstep_manual ALL DEPENDS lockstep)
foreach(place "man|share/man/man1|lockstep.1" "bash|share/bash-completion/completions|lockstep"
    "zsh|share/zsh/vendor-completions|_lockstep"
    "fish|share/fish/vendor_completions.d|lockstep.fish")
  string(REPLACE "|" ";" place "${place}")
  list(GET place 0 form)
  list(GET place 1 folder)
  list(GET place 2 name)
  install(FILES ${PROJECT_BINARY_DIR}/manual/${form} DESTINATION ${folder} RENAME ${name}
    COMPONENT runtime)
endforeach()
# data/libraries/services has only a symbolic link, whose target is built into the command.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/data/libraries DESTINATION share/lockstep COMPONENT runtime
  PATTERN node_modules EXCLUDE PATTERN __pycache__ EXCLUDE PATTERN services EXCLUDE
  PATTERN *.sh PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE
    WORLD_READ WORLD_EXECUTE)
# libraries/install.sh reads the servers' packages from these files.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/data/services DESTINATION share/lockstep COMPONENT runtime
  FILES_MATCHING PATTERN *.toml)
install(FILES ${PROJECT_SOURCE_DIR}/tools/container/seccomp.json DESTINATION share/lockstep
  COMPONENT runtime)
# `./dev playground` compiles this page for browsers, in a build tree of its own.
install(FILES ${PROJECT_SOURCE_DIR}/build/playground/playground.html DESTINATION share/lockstep
  COMPONENT runtime OPTIONAL)

configure_file(${PROJECT_SOURCE_DIR}/cmake/lockstep.pc.in ${PROJECT_BINARY_DIR}/lockstep.pc @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/lockstep.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
