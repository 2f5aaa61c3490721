# CPack includes this file for a cross build. dpkg-shlibdeps would need the target's packages to be
# installed. This machine has the same Debian release, so its shlibs files (deb-shlibs(5)) name the
# package and version for each library.
execute_process(COMMAND ${CPACK_READELF_EXECUTABLE} --dynamic ${CPACK_LOCKSTEP_PROGRAM}
  OUTPUT_VARIABLE dynamic_section COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "lib[^]\n /]+\\.so\\.[0-9.]+" libraries "${dynamic_section}")

file(GLOB shlibs_files /var/lib/dpkg/info/*.shlibs)
# The cross compiler's libraries add an architecture to each name, as in libc6:arm64.
list(FILTER shlibs_files EXCLUDE REGEX "-cross\\.shlibs$")
foreach(shlibs IN LISTS shlibs_files)
  file(STRINGS ${shlibs} lines REGEX "^lib")
  foreach(line IN LISTS lines)
    if(line MATCHES "^([^ \t]+)[ \t]+([^ \t]+)[ \t]+(.+)")
      set(package_of_${CMAKE_MATCH_1}.so.${CMAKE_MATCH_2} "${CMAKE_MATCH_3}")
    endif()
  endforeach()
endforeach()

set(packages ${CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS})
foreach(library IN LISTS libraries)
  if(NOT DEFINED package_of_${library})
    message(FATAL_ERROR "No installed Debian package provides ${library}. Run ./dev build first.")
  endif()
  list(APPEND packages "${package_of_${library}}")
endforeach()
list(REMOVE_DUPLICATES packages)
list(JOIN packages ", " CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS)
