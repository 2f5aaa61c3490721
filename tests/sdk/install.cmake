# Installs a built tree into a new folder: cmake -DBUILD= -DPREFIX= -P this.
file(REMOVE_RECURSE ${PREFIX})
execute_process(COMMAND ${CMAKE_COMMAND} --install ${BUILD} --prefix ${PREFIX}
  OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
foreach(folder cli campaign formats reports proto)
  if(EXISTS ${PREFIX}/include/lockstep/${folder})
    message(FATAL_ERROR "headers of ${folder}/ are private, and installed")
  endif()
endforeach()
