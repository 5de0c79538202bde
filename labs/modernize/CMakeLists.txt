add_room(kraftlab_modernize)
target_link_libraries(kraftlab_modernize PUBLIC kraftlab_cli PRIVATE PkgConfig::YAML)
