# Each room links only those before it; node and handlers call each other.
foreach(room base config core zookeeper evidence credentials io node handlers client tools)
  add_subdirectory(${room})
endforeach()

add_executable(kafka-server main.cc)
target_link_libraries(kafka-server PRIVATE kafka_node)
