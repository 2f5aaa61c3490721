# Installs lockstep::checker, with what it stands on, so that another project may say
# find_package(lockstep COMPONENTS checker). It needs fmt and tl::expected, and nothing else.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

if(NOT LOCKSTEP_CHECKER_ALONE)
  install(CODE "if(NOT EXISTS \"$<TARGET_FILE:lockstep>\")
    message(FATAL_ERROR \"build it first: cmake --build ${PROJECT_BINARY_DIR} --target lockstep\")
  endif()" ALL_COMPONENTS)
endif()
install(TARGETS lockstep_core lockstep_checker EXPORT lockstep_checker
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
include(LockstepHeaders)
set(package ${CMAKE_INSTALL_LIBDIR}/cmake/lockstep)
install(EXPORT lockstep_checker NAMESPACE lockstep:: FILE lockstep-checker.cmake
  DESTINATION ${package})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/lockstep-config-version.cmake
  COMPATIBILITY SameMinorVersion)
install(FILES ${PROJECT_SOURCE_DIR}/cmake/lockstep-config.cmake
  ${PROJECT_BINARY_DIR}/lockstep-config-version.cmake DESTINATION ${package})
