# Writes the playground as one HTML file that contains its styles, scripts and the simulator.
# Usage: cmake -DWASM=FILE -DOUTPUT=FILE -P assemble.cmake
cmake_policy(SET CMP0007 NEW)
set(here ${CMAKE_CURRENT_LIST_DIR})
set(style "")
foreach(file reports/html/page.css reports/html/picture/picture.css
    reports/html/run_summary/run_summary.css playground/page/play.css)
  file(READ ${here}/../${file} text)
  string(APPEND style "${text}")
endforeach()
# The modules are joined into one script, so each must follow the modules that it imports.
set(script "")
foreach(name dom simulator picture controls share navigation main)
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
# The simulator is large, so it goes in last and is not searched for placeholders.
string(REPLACE "@SIMULATOR@" "${simulator}" page "${page}")
file(WRITE ${OUTPUT} "${page}")
