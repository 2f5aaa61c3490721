# lockstep_library(<folder> [FLAGS | COLD] [LAST] DEPENDS <targets>...): the static library lockstep::<folder> of all
# sources below <folder>/ but main.cpp. Adding a file to a folder needs no line here. FLAGS: it is to
# be compiled otherwise than the rest. COLD: little time is spent in it, so it gets the
# level that compiles fastest. LAST: nothing is left to compile beside it.
function(lockstep_library folder)
  cmake_parse_arguments(arg "FLAGS;COLD;LAST" "" "DEPENDS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
  if(arg_LAST AND groups_first_bytes GREATER 230000)
    set(groups_first_bytes 230000)  # else one core would end the build alone
  endif()
  lockstep_grouped_by_heat(sources ${folder})
  if(sources)
    add_library(lockstep_${folder} STATIC ${sources})
    target_include_directories(lockstep_${folder} PUBLIC
      $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include>)
    target_link_libraries(lockstep_${folder} PUBLIC ${arg_DEPENDS}
      PRIVATE $<BUILD_INTERFACE:lockstep_compiler>)
    set_target_properties(lockstep_${folder} PROPERTIES EXPORT_NAME ${folder})
    if(arg_COLD)
      lockstep_precompiled(lockstep_${folder} FLAGS cold)
    elseif(NOT arg_FLAGS)
      lockstep_precompiled(lockstep_${folder} FLAGS usual)
    endif()
  else()
    add_library(lockstep_${folder} INTERFACE)
    target_include_directories(lockstep_${folder} INTERFACE ${PROJECT_SOURCE_DIR})
    target_link_libraries(lockstep_${folder} INTERFACE ${arg_DEPENDS})
  endif()
  add_library(lockstep::${folder} ALIAS lockstep_${folder})
endfunction()

# lockstep_uses_headers(<folder> <targets>...): includes of libraries that are nothing but headers to
# us, though some systems bring them with a library to link.
function(lockstep_uses_headers folder)
  foreach(target IN LISTS ARGN)
    target_include_directories(lockstep_${folder} SYSTEM PRIVATE
      $<TARGET_PROPERTY:${target},INTERFACE_INCLUDE_DIRECTORIES>)
  endforeach()
endfunction()
