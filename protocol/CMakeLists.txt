add_room(kafka_protocol EXCEPT inspect.cc)
target_link_libraries(kafka_protocol PUBLIC ZLIB::ZLIB PkgConfig::CODECS ${SNAPPY_LIBRARY})

# Prints every message. It is large, and the broker does not need it.
add_library(kafka_inspect STATIC inspect.cc)
target_link_libraries(kafka_inspect PUBLIC kafka_protocol)
