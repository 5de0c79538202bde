# Each room links only those before it.
foreach(room local/os http schema_registry grader/language grader/course grader/model grader/verdict grader/story
        grader/compose local/services local/cluster grader/sandbox grader/run cli grader/classroom cli/modernize grader/proxy console)
  add_subdirectory(${room})
endforeach()

# The rules of every lab. The files in a lab's app/ and author/ are a learner's programs.
file(GLOB sources CONFIGURE_DEPENDS [0-9]*/*.cc)
add_library(kraftlab_labs OBJECT registry.cc ${sources})
compile_together(kraftlab_labs)
target_link_libraries(kraftlab_labs PUBLIC kraftlab_classroom kraftlab_modernize kraftlab_schemas)
add_dependencies(kraftlab_labs kraftlab_catalogs)

add_executable(kraftlab cli/main.cc)
target_link_libraries(kraftlab PRIVATE kraftlab_labs)
add_dependencies(kraftlab kraftlab-names kraftlab-links kraftlab-proxy kraftlab-console)
