add_room(kafka_io)
target_link_libraries(kafka_io PUBLIC kafka_evidence Boost::headers spdlog::spdlog Threads::Threads
                      PRIVATE OpenSSL::SSL)
