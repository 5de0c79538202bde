# Each room links only those before it.
foreach(room local/os local/services local/cluster http schema_registry grader/language grader/model grader/compose
        grader/diagnoses grader/proxy cli cli/modernize classroom testing drills console)
  add_subdirectory(${room})
endforeach()

# The rules of the labs. The files in a lab's app/ and author/ are a learner's programs.
file(GLOB first_rules CONFIGURE_DEPENDS 01_*/*.cc)
add_library(kraftlab_first_rules STATIC ${first_rules})
target_link_libraries(kraftlab_first_rules PUBLIC kraftlab_cli)
add_dependencies(kraftlab_first_rules kraftlab_catalogs)

file(GLOB sources CONFIGURE_DEPENDS [0-9]*/*.cc grader/declarative/*.cc)
list(REMOVE_ITEM sources ${first_rules})
add_library(kraftlab_labs OBJECT registry.cc ${sources})
compile_together(kraftlab_labs BY_FOLDER)  # the labs use the same names for their own rules
target_link_libraries(kraftlab_labs PUBLIC kraftlab_first_rules kraftlab_classroom kraftlab_modernize kraftlab_schemas)

add_library(kraftlab_main OBJECT cli/main.cc)
target_link_libraries(kraftlab_main PUBLIC kraftlab_cli)

add_executable(kraftlab $<TARGET_OBJECTS:kraftlab_main>)
target_link_libraries(kraftlab PRIVATE kraftlab_labs kraftlab_testing kraftlab_drills)
add_dependencies(kraftlab kraftlab-names kraftlab-links kraftlab-proxy kraftlab-console kraftlab-diagnose kraftlab-registry kraftlab-shop kafka-tools)

add_executable(kraftlab-first-lab first_lab.cc)
target_link_libraries(kraftlab-first-lab PRIVATE kraftlab_main kraftlab_first_rules)
