# What other people's projects use: the public headers (include/lockstep/), their version, and a
# command whose functions a plug-in can call.
set(LOCKSTEP_VERSION_HEADER ${LOCKSTEP_GENERATED}/lockstep/version.hpp)
lockstep_fingerprint(version.hpp.in ${LOCKSTEP_VERSION_HEADER} ${LOCKSTEP_PUBLIC_HEADERS})
add_custom_target(lockstep_version DEPENDS ${LOCKSTEP_VERSION_HEADER})

# Includes as a project has them that was installed: <lockstep/lock.hpp>.
add_library(lockstep_public INTERFACE)
add_dependencies(lockstep_public lockstep_version)
target_include_directories(lockstep_public INTERFACE
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/sdk> $<BUILD_INTERFACE:${LOCKSTEP_GENERATED}>
  $<INSTALL_INTERFACE:include>)
target_compile_features(lockstep_public INTERFACE cxx_std_20)
# Without it gcc turns a chain of awaits that never suspend into recursion at -O0 and -O1.
target_compile_options(lockstep_public INTERFACE
  $<$<CXX_COMPILER_ID:GNU>:-foptimize-sibling-calls>)
target_link_libraries(lockstep_public INTERFACE tl::expected fmt::fmt cereal::cereal)
set_target_properties(lockstep_public PROPERTIES EXPORT_NAME headers)
add_library(lockstep::headers ALIAS lockstep_public)
include(LockstepProject)  # for a project that fetches our sources (docs/install.md)

# lockstep_export_functions(<executable>): all functions of the folders that plug-ins may call are in
# it, called or not, and can be found by what it loads.
function(lockstep_export_functions executable)
  set(folders core env sim backends workloads checker nemesis harness)
  set(archives "")
  foreach(folder IN LISTS folders)
    list(APPEND archives $<TARGET_FILE:lockstep_${folder}>)
  endforeach()
  string(REPLACE ";" "," joined "${archives}")
  set_target_properties(${executable} PROPERTIES ENABLE_EXPORTS ON)
  target_link_options(${executable} PRIVATE
    "LINKER:--whole-archive,${joined},--no-whole-archive")
  target_link_libraries(${executable} PRIVATE ${CMAKE_DL_LIBS})
endfunction()
