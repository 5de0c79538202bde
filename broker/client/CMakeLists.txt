# The Kafka client of the tools, the console, the grader and the proxy.
add_room(kafka_client)
target_link_libraries(kafka_client PUBLIC kafka_core kafka_credentials Threads::Threads
                      PRIVATE Boost::headers PkgConfig::RE2 OpenSSL::SSL ${CMAKE_DL_LIBS})

# glibc contains iconv. A prefix such as conda's has GNU libiconv, whose header then comes first.
find_library(ICONV_LIBRARY iconv)
if(ICONV_LIBRARY)
  target_link_libraries(kafka_client PRIVATE ${ICONV_LIBRARY})
endif()
