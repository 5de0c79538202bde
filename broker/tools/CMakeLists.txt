# The tools that a first message and lab 01 need. kafka-first-tools provides them until kafka-tools is built.
set(first_tools absent.cc first_tools.cc server_stop.cc storage.cc)
file(GLOB sources CONFIGURE_DEPENDS common/*.cc console/*.cc topics/*.cc)
add_library(kafka_first_tools OBJECT ${first_tools} ${sources} ../io/files.cc)
compile_together(kafka_first_tools)
target_link_libraries(kafka_first_tools PUBLIC kafka_client)
add_executable(kafka-first-tools main.cc first/no_more_tools.cc)
target_link_libraries(kafka-first-tools PRIVATE kafka_first_tools)

add_room(kafka_tools BY_FOLDER EXCEPT common console first topics ${first_tools})
target_link_libraries(kafka_tools PUBLIC kafka_first_tools PRIVATE kafka_zookeeper Boost::headers)
add_executable(kafka-tools main.cc)
target_link_libraries(kafka-tools PRIVATE kafka_tools)
