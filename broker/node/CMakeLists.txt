add_room(kafka_node)
target_link_libraries(kafka_node PUBLIC kafka_io PRIVATE kafka_handlers)
