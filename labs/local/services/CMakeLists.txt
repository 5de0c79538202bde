# This room and os/ link nothing of the broker, so kraftlab-first is built in seconds.
add_room(kraftlab_services)
target_link_libraries(kraftlab_services PUBLIC kraftlab_os)

add_executable(kraftlab-first main.cc)
target_link_libraries(kraftlab-first PRIVATE kraftlab_services)
