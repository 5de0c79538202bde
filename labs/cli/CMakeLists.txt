add_room(kraftlab_cli EXCEPT modernize)
target_link_libraries(kraftlab_cli PUBLIC kraftlab_run PRIVATE ${MD4C_HTML_LIBRARY})
