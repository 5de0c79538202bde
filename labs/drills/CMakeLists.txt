function(drills_library library folder)
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cc)
  list(FILTER sources EXCLUDE REGEX /main\\.cc$)
  add_library(${library} STATIC ${sources})
  compile_together(${library})
  target_link_libraries(${library} PUBLIC ${ARGN})
endfunction()

drills_library(kraftlab_drill_rules rules kraftlab_os)
drills_library(kraftlab_shop shop kraftlab_drill_rules kafka_client)
drills_library(kraftlab_drills engine kraftlab_shop kraftlab_cli)

add_executable(kraftlab-shop shop/main.cc)
target_link_libraries(kraftlab-shop PRIVATE kraftlab_shop)
