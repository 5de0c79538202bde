add_room(kafka_node)
target_link_libraries(kafka_node PUBLIC kafka_credentials kafka_io kafka_zookeeper PRIVATE kafka_handlers OpenSSL::SSL)
