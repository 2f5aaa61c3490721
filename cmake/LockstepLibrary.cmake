# lockstep_sources(<variable> <directory> [<subdirectory>...]): the .cpp files below a directory of
# the project, except for main.cpp and the given subdirectories.
function(lockstep_sources variable directory)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/${directory}
    ${PROJECT_SOURCE_DIR}/${directory}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "(^|/)main\\.cpp$")
  foreach(subdirectory IN LISTS ARGN)
    list(FILTER sources EXCLUDE REGEX "^${subdirectory}/")
  endforeach()
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/${directory}/)
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# lockstep_library(<directory> [EXCEPT <subdirectory>...] DEPENDS <target>...): the static library
# lockstep::<last part of the directory>. A new file in the directory needs no change here.
function(lockstep_library directory)
  cmake_parse_arguments(arg "" "" "EXCEPT;DEPENDS" ${ARGN})
  get_filename_component(name ${directory} NAME)
  lockstep_sources(sources ${directory} ${arg_EXCEPT})
  add_library(lockstep_${name} STATIC ${sources})
  add_library(lockstep::${name} ALIAS lockstep_${name})
  set_target_properties(lockstep_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(lockstep_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include>)
  target_link_libraries(lockstep_${name} PUBLIC ${arg_DEPENDS}
    PRIVATE $<BUILD_INTERFACE:lockstep_compiler>)
  lockstep_use_unity_groups(lockstep_${name})
  lockstep_precompiled(lockstep_${name} product)
endfunction()

# lockstep_uses_headers(<target> <library>...): uses libraries in their header-only form, although
# some systems also have a compiled one.
function(lockstep_uses_headers target)
  foreach(library IN LISTS ARGN)
    target_include_directories(${target} SYSTEM PRIVATE
      $<TARGET_PROPERTY:${library},INTERFACE_INCLUDE_DIRECTORIES>)
  endforeach()
endfunction()
