# Writes page_files.cc into the build folder: the files below labs/console/page, the catalogs and
# chapters.toml, as bytes of the program.
file(GLOB_RECURSE PAGE_FILES CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/labs/console/page
     ${CMAKE_SOURCE_DIR}/labs/console/page/*)
file(GLOB PAGE_CATALOGS CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/labs/console/page
     ${CMAKE_SOURCE_DIR}/labs/console/*.po)
list(APPEND PAGE_FILES ${PAGE_CATALOGS} ../../chapters.toml)
list(SORT PAGE_FILES)
set(PAGE_BYTES)
set(PAGE_NAMES)
set(PAGE_TABLE)
set(PAGE_PATHS)
set(number 0)
foreach(name ${PAGE_FILES})
  cmake_path(SET path NORMALIZE ${CMAKE_SOURCE_DIR}/labs/console/page/${name})
  list(APPEND PAGE_PATHS ${path})
  file(MD5 ${path} checksum)  # ccache does not see what .incbin reads, so the source must change, too
  string(APPEND PAGE_NAMES "static_assert(true, \"${checksum}\");\n")
  string(APPEND PAGE_BYTES "    \"page_${number}: .incbin \\\"${path}\\\"\\n\"\n    \"page_${number}_end: .byte 0\\n\"\n")
  string(APPEND PAGE_NAMES "extern \"C\" const char page_${number}[], page_${number}_end[];\n")
  string(APPEND PAGE_TABLE "      {\"${name}\", page_${number}, page_${number}_end},\n")
  math(EXPR number "${number} + 1")
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PAGE_PATHS})
configure_file(${CMAKE_SOURCE_DIR}/labs/console/server/page_files.cc.in ${CMAKE_BINARY_DIR}/page_files.cc @ONLY)
set_source_files_properties(${CMAKE_BINARY_DIR}/page_files.cc PROPERTIES
                            OBJECT_DEPENDS "${PAGE_PATHS}" SKIP_UNITY_BUILD_INCLUSION ON)
