add_room(kraftlab_modernize)
target_link_libraries(kraftlab_modernize PUBLIC kraftlab_cli PRIVATE PkgConfig::YAML)

# The image's table of vendors becomes a string literal, which vendors.cc includes.
set(table ${CMAKE_SOURCE_DIR}/compose/image/vendors.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${table})
file(READ ${table} VENDOR_TABLE)
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/vendor_table.inc CONTENT "R\"table(@VENDOR_TABLE@)table\"\n" @ONLY)
target_include_directories(kraftlab_modernize PRIVATE ${CMAKE_BINARY_DIR})
