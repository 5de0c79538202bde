add_room(kafka_node WITH ../handlers)  # they call each other
target_link_libraries(kafka_node PUBLIC kafka_credentials kafka_io kafka_zookeeper PRIVATE OpenSSL::SSL)
