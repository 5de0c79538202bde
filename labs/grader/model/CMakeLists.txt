add_room(kraftlab_model)
target_link_libraries(kraftlab_model PUBLIC kraftlab_course kafka_evidence PRIVATE OpenSSL::Crypto)
