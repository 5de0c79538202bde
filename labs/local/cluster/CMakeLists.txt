add_room(kraftlab_cluster EXCEPT links/main.cc)
target_link_libraries(kraftlab_cluster PUBLIC kraftlab_model kraftlab_services)

add_executable(kraftlab-links links/main.cc)
target_link_libraries(kraftlab-links PRIVATE kraftlab_cluster)
