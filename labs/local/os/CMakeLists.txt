add_room(kraftlab_os)
target_link_libraries(kraftlab_os PUBLIC fmt::fmt Threads::Threads PRIVATE ${UTF8PROC_LIBRARY}
                      OpenSSL::Crypto)
