# The quick build, which only ./lab and pip ask for: a first message in minutes. Releases and the image do without it.
#
# Most of a compiler's time goes into templates, which it instantiates anew for each unit, and into
# optimizing them. So this file merges rooms into a few large units, and optimizes less where speed
# matters little. In the broker, only what is named here is optimized less: a new file is fast.

option(KRAFTLAB_AMPLE_MEMORY "a compiler may take 4 GB instead of 3, and is done sooner" OFF)
file(CONFIGURE OUTPUT empty.cc CONTENT "")

# The target's files are one unit, whatever their folders.
function(one_unit target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE BATCH UNITY_BUILD_BATCH_SIZE 0)
endfunction()

# merge(LIBRARY ROOM...): the rooms' files move into the library's unit.
function(merge library)
  foreach(room ${ARGN})
    get_target_property(sources ${room} SOURCES)
    get_target_property(links ${room} LINK_LIBRARIES)
    list(REMOVE_ITEM links ${library})
    target_sources(${library} PRIVATE ${sources})
    target_link_libraries(${library} PRIVATE ${links})
    set_target_properties(${room} PROPERTIES SOURCES ${CMAKE_BINARY_DIR}/empty.cc)
    target_link_libraries(${room} INTERFACE ${library})
  endforeach()
  one_unit(${library})
endfunction()

# split_cold(LIBRARY PATTERN...): these files below broker/ become a second unit, LIBRARY_cold.
function(split_cold library)
  get_target_property(hot ${library} SOURCES)
  foreach(pattern ${ARGN})
    file(GLOB_RECURSE found ${CMAKE_SOURCE_DIR}/broker/${pattern}.cc)
    if(NOT found)
      message(FATAL_ERROR "quick_build.cmake names broker/${pattern}.cc, and there is no such file")
    endif()
    list(APPEND cold ${found})
  endforeach()
  list(REMOVE_ITEM hot ${cold})
  add_library(${library}_cold OBJECT ${cold})
  one_unit(${library}_cold)
  target_compile_definitions(${library}_cold PRIVATE $<TARGET_PROPERTY:${library},COMPILE_DEFINITIONS>)
  target_include_directories(${library}_cold PRIVATE $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
  set_property(TARGET ${library} PROPERTY SOURCES ${hot} $<TARGET_OBJECTS:${library}_cold>)
endfunction()

# add_options("OPTION;..." TARGET...)
function(add_options options)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE ${options})
  endforeach()
endfunction()

merge(kafka_core kafka_base kafka_config)
split_cold(kafka_core config/* core/controller/* core/coordinator/* core/group/* core/raft/* core/security/*
           core/share/* core/txn/*)
add_options(-O1 kafka_core_cold kafka_evidence)

merge(kafka_node kafka_io kafka_handlers)
split_cold(kafka_node
           node/coordinators/* node/metadata/* node/rpc/* node/storage/director* node/storage/storage_*
           node/storage/failed_directories node/storage/log_cleaner node/storage/producer_expiry
           node/security/*_settings node/security/denials node/security/tls_contexts node/security/token_logins
           node/zookeeper/* node/limits node/network_settings node/parts node/publisher node/shutdown node/startup
           handlers/0[2-9]_* handlers/[1-9][0-9]_* handlers/config_resources handlers/controller_*
           handlers/group_client handlers/mutation_quota handlers/partition_view handlers/share_requests)
add_options("-Og;-DKRAFTLAB_COLD" kafka_node_cold)

# Of a template that several units have, the linker keeps the first copy: the optimized ones go first.
set_property(TARGET kafka-server PROPERTY LINK_LIBRARIES
             -Wl,--whole-archive kafka_protocol kafka_core kafka_node -Wl,--no-whole-archive)

# The tools run for milliseconds, and the labs wait for a learner's program.
one_unit(kafka_client)
one_unit(kafka_first_tools)
one_unit(kraftlab_console)
one_unit(kraftlab_schemas)
one_unit(kraftlab_registry)
merge(kraftlab_story kraftlab_course kraftlab_model kraftlab_verdict kraftlab_language)
merge(kraftlab_cli kraftlab_compose kraftlab_run)
add_options(-O1 kraftlab_story kraftlab_proxy)  # each request that the console shows passes through them
add_options(-Og kafka_client kafka_first_tools kafka_tools kafka-first-tools kafka-tools kraftlab_os
            kraftlab_services kraftlab-first
            kraftlab_cluster kraftlab_sandbox kraftlab_cli kraftlab_classroom kraftlab_modernize kraftlab_labs
            kraftlab_console kraftlab kraftlab-links kraftlab-proxy kraftlab-console)
add_options(-Og kraftlab_http kraftlab_schemas kraftlab_registry kraftlab-registry)
add_options(-O0 kafka_inspect)
add_options(-Og kafka_credentials kafka_zookeeper)

if(KRAFTLAB_SANITIZE)  # instrumented and optimized, a large unit takes more than ten minutes
  add_options(-O0 kafka_core_cold kafka_node kafka_node_cold simulation)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  add_options("-fno-inline-functions-called-once;-fno-tree-pta"  # a fifth of the time of -O1
              kafka_core_cold kafka_evidence kraftlab_story kraftlab_proxy)
  add_options(--param=inline-unit-growth=150 kafka_node)  # as in many small files
  if(KRAFTLAB_AMPLE_MEMORY)  # the compiler never has to tidy up
    add_options(--param=ggc-min-heapsize=1900000 kafka_core_cold kafka_node kafka_node_cold)
  endif()
endif()
