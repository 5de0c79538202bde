# From settings to stores, logins and tokens: for a node and for the client alike.
add_room(kafka_credentials)
target_link_libraries(kafka_credentials PUBLIC kafka_core Threads::Threads
                      PRIVATE PkgConfig::RE2 OpenSSL::SSL)
