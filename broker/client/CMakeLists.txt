# The Kafka client of the tools, the console, the grader and the proxy.
add_room(kafka_client)
target_link_libraries(kafka_client PUBLIC kafka_core kafka_credentials Threads::Threads
                      PRIVATE Boost::headers PkgConfig::RE2 OpenSSL::SSL ${CMAKE_DL_LIBS})
