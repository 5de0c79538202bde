add_room(kraftlab_modernize)
target_link_libraries(kraftlab_modernize PUBLIC kraftlab_cli PRIVATE PkgConfig::YAML)

# The image's table of vendors is compiled into the program.
set(table ${CMAKE_SOURCE_DIR}/compose/image/vendors.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${table})
file(READ ${table} VENDOR_TABLE)
configure_file(vendor_table.cc.in ${CMAKE_BINARY_DIR}/vendor_table.cc @ONLY)
target_sources(kraftlab_modernize PRIVATE ${CMAKE_BINARY_DIR}/vendor_table.cc)
