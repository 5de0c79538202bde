add_room(kraftlab_compose EXCEPT preload)
target_link_libraries(kraftlab_compose PUBLIC kraftlab_model PRIVATE PkgConfig::YAML)

add_library(kraftlab-names SHARED preload/names.cc)  # loaded before lab 03's programs
target_link_libraries(kraftlab-names PRIVATE ${CMAKE_DL_LIBS})
target_link_options(kraftlab-names PRIVATE -static-libstdc++ -static-libgcc)  # those programs have their own
