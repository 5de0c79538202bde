# Loads key stores, logins and tokens from settings, for both nodes and clients.
add_room(kafka_credentials)
target_link_libraries(kafka_credentials PUBLIC kafka_core Threads::Threads
                      PRIVATE PkgConfig::RE2 OpenSSL::SSL)
