# cmake -DWASM=... -DOUTPUT=... -P assemble.cmake: the page as one file, with the simulator in it.
# What is put in last is not looked at again.
cmake_policy(SET CMP0007 NEW)
set(here ${CMAKE_CURRENT_LIST_DIR})
set(style "")
foreach(file reports/html/page.css reports/html/picture/picture.css reports/html/run_summary/tale.css playground/page/play.css)
  file(READ ${here}/../${file} text)
  string(APPEND style "${text}")
endforeach()
# Modules in one script: what they import stands above them.
set(script "")
foreach(name simulator stage hands share tasks main)
  file(READ ${here}/page/${name}.js text)
  string(REGEX REPLACE "\nimport [^\n]*" "" text "${text}")
  string(REPLACE "\nexport " "\n" text "${text}")
  string(APPEND script "${text}")
endforeach()
execute_process(COMMAND gzip -9 -n -c ${WASM} COMMAND base64 -w 0 OUTPUT_VARIABLE simulator
  COMMAND_ERROR_IS_FATAL ANY)
file(READ ${here}/page/page.html page)
string(REPLACE "@STYLE@" "${style}" page "${page}")
string(REPLACE "@SCRIPT@" "${script}" page "${page}")
string(REPLACE "@SIMULATOR@" "${simulator}" page "${page}")
file(WRITE ${OUTPUT} "${page}")
