add_room(kraftlab_proxy)
target_link_libraries(kraftlab_proxy PUBLIC kafka_io kafka_client)

add_executable(kraftlab-proxy main.cc)
target_link_libraries(kraftlab-proxy PRIVATE kraftlab_proxy)
