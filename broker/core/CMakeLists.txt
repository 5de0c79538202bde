add_room(kafka_core)
target_link_libraries(kafka_core PUBLIC kafka_config PRIVATE OpenSSL::SSL PkgConfig::RE2 ${UTF8PROC_LIBRARY})
