# The Kafka client of the tools, the console and the grader.
file(GLOB sources CONFIGURE_DEPENDS admin/*.cc client/*.cc common/*.cc producer/*.cc)
add_library(kafka_client STATIC ${sources})
compile_together(kafka_client)
target_link_libraries(kafka_client PUBLIC kafka_core Threads::Threads
                      PRIVATE Boost::headers PkgConfig::RE2 OpenSSL::SSL ${CMAKE_DL_LIBS})

# The tools of a first message. As a program of their own, they stand in until all are built.
set(first_tools absent.cc first_tools.cc server_stop.cc storage.cc)
file(GLOB sources CONFIGURE_DEPENDS console/*.cc consumer/*.cc)
add_library(kafka_first_tools OBJECT ${first_tools} ${sources} ../io/files.cc)
compile_together(kafka_first_tools)
target_link_libraries(kafka_first_tools PUBLIC kafka_client)
add_executable(kafka-first-tools main.cc first/no_more_tools.cc)
target_link_libraries(kafka-first-tools PRIVATE kafka_first_tools)

add_room(kafka_tools EXCEPT admin client common ${first_tools} console consumer producer first)
target_link_libraries(kafka_tools PUBLIC kafka_first_tools PRIVATE kafka_zookeeper Boost::headers)
add_executable(kafka-tools main.cc)
target_link_libraries(kafka-tools PRIVATE kafka_tools)
