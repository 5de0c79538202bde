add_room(kafka_config)
target_link_libraries(kafka_config PUBLIC kafka_base)
