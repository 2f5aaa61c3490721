# public_headers.txt lists the headers that are installed. A header that a release has installed keeps
# its installed path and its names.
set(header_list ${PROJECT_SOURCE_DIR}/cmake/public_headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${header_list})
file(STRINGS ${header_list} LOCKSTEP_PUBLIC_HEADERS)
if(LOCKSTEP_CHECKER_ALONE)
  list(FILTER LOCKSTEP_PUBLIC_HEADERS INCLUDE REGEX "^(core|checker)/")
endif()

set(script ${PROJECT_SOURCE_DIR}/tools/build/public_header.sh)
set(copies "")
foreach(header IN LISTS LOCKSTEP_PUBLIC_HEADERS)
  string(REGEX REPLACE "^(include/lockstep|sdk)/" "" path ${header})
  set(copy ${PROJECT_BINARY_DIR}/public/lockstep/${path})
  add_custom_command(OUTPUT ${copy} COMMAND sh ${script} ${PROJECT_SOURCE_DIR}/${header} ${copy}
    DEPENDS ${script} ${PROJECT_SOURCE_DIR}/${header} COMMENT "" VERBATIM)
  list(APPEND copies ${copy})
  get_filename_component(directory include/lockstep/${path} DIRECTORY)
  install(FILES ${copy} DESTINATION ${directory})
endforeach()
add_custom_target(lockstep_public_headers ALL DEPENDS ${copies})
