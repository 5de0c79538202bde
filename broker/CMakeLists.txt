# Each folder ("room") is a library that links only the libraries before it in this list.
foreach(room base config core zookeeper evidence credentials io node client tools)
  add_subdirectory(${room})
endforeach()

add_executable(kafka-server main.cc)
target_link_libraries(kafka-server PRIVATE kafka_node)
target_compile_definitions(kafka-server PRIVATE BUILD_NAME="${BUILD_NAME}")
