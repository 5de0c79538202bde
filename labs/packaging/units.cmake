# How source files become libraries and translation units.

# compile_together(TARGET [BY_FOLDER]): with KRAFTLAB_JUMBO, the files of each folder are one unit, and what
# they share is compiled once. In the quick build the whole target is one unit, except with BY_FOLDER.
# So a name in an anonymous namespace must be unique in its target.
#
# CMake's own unity files have absolute paths, which ccache cannot share between checkouts.
function(compile_together target)
  if(NOT KRAFTLAB_JUMBO)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  set(units)
  set(compiled)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR} OUTPUT_VARIABLE file)
    cmake_path(GET file PARENT_PATH folder)
    string(MAKE_C_IDENTIFIER ${target}/${folder} unit)
    if(BUILD_NAME STREQUAL quick AND NOT BY_FOLDER IN_LIST ARGN)
      set(unit ${target})
    endif()
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${unit}.cc)  # compiled alone, that file would have the unit's object file
      string(APPEND unit _unit)
    endif()
    if(file IN_LIST KRAFTLAB_ALONE)
      list(APPEND compiled ${source})
    else()
      list(APPEND units ${unit})
      string(APPEND text_of_${unit} "#include \"${file}\"\n")
    endif()
  endforeach()
  list(REMOVE_DUPLICATES units)
  foreach(unit ${units})
    file(CONFIGURE OUTPUT ${unit}.cc CONTENT "${text_of_${unit}}")
    list(APPEND compiled ${CMAKE_CURRENT_BINARY_DIR}/${unit}.cc)
  endforeach()
  set_property(TARGET ${target} PROPERTY SOURCES ${compiled})
endfunction()

# add_room(LIBRARY [BY_FOLDER] [WITH FOLDER...] [EXCEPT PATH...]): a static library of every .cc file in and below the
# current folder and those of WITH, but main.cc and the paths of EXCEPT. A new handler, rule or tool needs no edit of
# the build.
function(add_room library)
  cmake_parse_arguments(PARSE_ARGV 1 room BY_FOLDER "" "WITH;EXCEPT")
  list(TRANSFORM room_WITH APPEND /*.cc)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc ${room_WITH})
  foreach(path main.cc ${room_EXCEPT})
    file(GLOB_RECURSE inside ${path}/*.cc)
    list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${path} ${inside})
  endforeach()
  add_library(${library} STATIC ${sources})
  compile_together(${library} ${ARGN})
endfunction()
