# The quick build (CMakePresets.json). Most of a compiler's time goes into instantiating templates anew for each
# unit, and into optimizing them. So only the loops over a record's bytes are optimized, and with Clang the
# common templates are compiled once, in precompiled headers.

set(optimized kafka_protocol kraftlab-names bench_common bench-floor bench-load)

# The libraries and programs of a folder and of the folders below it.
function(targets_below folder result)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  get_directory_property(subfolders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(target ${targets})
    get_target_property(type ${target} TYPE)
    if(type STREQUAL UTILITY OR target IN_LIST optimized)
      list(REMOVE_ITEM targets ${target})
    endif()
  endforeach()
  foreach(subfolder ${subfolders})
    targets_below(${subfolder} more)
    list(APPEND targets ${more})
  endforeach()
  set(${result} ${targets} PARENT_SCOPE)
endfunction()

targets_below(${CMAKE_SOURCE_DIR} unoptimized)
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL Clang OR NOT CMAKE_GENERATOR MATCHES "^(Ninja|Unix Makefiles)$")
  foreach(target ${unoptimized})
    target_compile_options(${target} PRIVATE -Og -DKRAFTLAB_COLD)  # GCC takes longer with -O0
    target_compile_definitions(${target} PRIVATE XXH_NO_INLINE_HINTS)  # With -Og, GCC refuses xxHash's forced inlining.
    # More frequent garbage collection keeps GCC's memory near 3 GB.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-expand=30>)
  endforeach()
  return()
endif()

include(${CMAKE_CURRENT_LIST_DIR}/precompiled_headers.cmake)
add_precompiled_header(broker_headers broker/precompiled.h)
add_precompiled_code(precompiled_code broker_headers)
target_link_libraries(precompiled_code PRIVATE kafka_protocol fmt::fmt)
add_precompiled_header(labs_headers labs/precompiled.h)
use_precompiled_header(labs_headers broker_headers)
add_precompiled_header(main_headers labs/precompiled_main.h)
use_precompiled_header(main_headers labs_headers)
if(KRAFTLAB_TESTS)
  add_precompiled_header(test_headers tests/support/precompiled.h)
  target_link_libraries(test_headers PRIVATE GTest::gtest)
  use_precompiled_header(test_headers broker_headers)
endif()
foreach(target ${unoptimized})
  target_link_libraries(${target} PRIVATE precompiled_code)
  if(target MATCHES "^kraftlab(_main|-console|-links|-proxy|-registry)$")
    use_precompiled_header(${target} main_headers)
  elseif(target MATCHES "^(kraftlab_(model|compose|cli|classroom|drills|console|first_rules|labs)|unit_labs|stored_runs|model-probe)$")
    use_precompiled_header(${target} labs_headers)
  elseif(target MATCHES "^unit_|_test$")
    use_precompiled_header(${target} test_headers)
  else()
    use_precompiled_header(${target} broker_headers)
  endif()
endforeach()

add_library(optimized_templates OBJECT broker/optimized_templates.cc)
target_link_libraries(optimized_templates PRIVATE fmt::fmt)
target_sources(kafka-server PRIVATE $<TARGET_OBJECTS:optimized_templates>)
