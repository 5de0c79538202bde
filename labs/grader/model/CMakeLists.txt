# From a recording to its verdict and its story. These folders share most of their templates.
# Only the diagnoses use clients/, so lab 01 does not wait for it.
add_room(kraftlab_model WITH ../course ../verdict ../story EXCEPT clients)
target_link_libraries(kraftlab_model PUBLIC kraftlab_advice kraftlab_language kafka_evidence kafka_inspect PRIVATE OpenSSL::Crypto)
