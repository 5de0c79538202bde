# The grader needs only the first library, which knows neither Protobuf nor HTTP.
add_room(kraftlab_schemas EXCEPT api protobuf service)
target_link_libraries(kraftlab_schemas PUBLIC kraftlab_os PRIVATE ${UTF8PROC_LIBRARY})

file(GLOB sources CONFIGURE_DEPENDS api/*.cc protobuf/*.cc service/*.cc)
add_library(kraftlab_registry STATIC ${sources})
compile_together(kraftlab_registry)
target_link_libraries(kraftlab_registry PUBLIC kraftlab_schemas kraftlab_http kafka_client
                      PRIVATE PkgConfig::PROTOBUF ZLIB::ZLIB)

add_executable(kraftlab-registry main.cc)
target_link_libraries(kraftlab-registry PRIVATE kraftlab_registry)
