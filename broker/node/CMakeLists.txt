# The node and the handlers are one library, because they call each other.
add_room(kafka_node WITH ../handlers)
target_link_libraries(kafka_node PUBLIC kafka_credentials kafka_io kafka_zookeeper PRIVATE OpenSSL::SSL)
