# One test program per room, so that a change relinks little; ctest runs and counts each test.
include(GoogleTest)

add_library(source_folder STATIC support/source_folder.cc)
target_compile_definitions(source_folder PRIVATE KRAFTLAB_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

add_library(transcript STATIC support/transcript.cc)
target_link_libraries(transcript PRIVATE source_folder GTest::gtest)
target_compile_options(transcript PRIVATE -O0)

file(GLOB group_fixtures CONFIGURE_DEPENDS unit/core/group/*_fixture.cc)
add_library(unit_group_fixtures STATIC ${group_fixtures})
compile_together(unit_group_fixtures)
target_link_libraries(unit_group_fixtures PUBLIC transcript kafka_core GTest::gtest)
target_compile_options(unit_group_fixtures PRIVATE -O0)

function(room_tests name library)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${ARGN}/*_test.cc
       ${CMAKE_CURRENT_SOURCE_DIR}/${ARGN}/*_fixture.cc)
  list(REMOVE_ITEM sources ${group_fixtures})
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE ${library} source_folder GTest::gtest GTest::gtest_main)
  # The tests themselves need not be optimized, and they read GoogleTest once.
  target_compile_options(${name} PRIVATE -O0)
  compile_together(${name} BY_FOLDER)
  if(NOT KRAFTLAB_JUMBO)
    target_precompile_headers(${name} PRIVATE <map> <memory> <string> <vector> <gtest/gtest.h>)
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
      target_compile_options(${name} PRIVATE -fpch-preprocess)  # for ccache
    endif()
  endif()
  gtest_discover_tests(${name} TEST_PREFIX "${name}." DISCOVERY_TIMEOUT 60)
endfunction()

# Every message of the protocol behind one interface: golden bytes, schemas and fuzzing use it.
file(GLOB codecs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/support/codecs/*.cc)
add_library(protocol_codecs STATIC ${codecs})
compile_together(protocol_codecs)
target_link_libraries(protocol_codecs PUBLIC kafka_protocol source_folder)
if(NOT KRAFTLAB_FUZZ)
  target_compile_options(protocol_codecs PRIVATE -O0)  # halves the time of the slowest files
endif()

room_tests(unit_protocol kafka_protocol unit/protocol)
target_link_libraries(unit_protocol PRIVATE protocol_codecs)

add_executable(protocol-schema-dump conformance/schema_dump.cc)
target_link_libraries(protocol-schema-dump PRIVATE protocol_codecs)
set_target_properties(protocol-schema-dump PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(log-files conformance/log_files.cc)
target_link_libraries(log-files PRIVATE kafka_node)
set_target_properties(log-files PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# Files in memory, with the faults of a disk.
add_library(simulated_files STATIC sim/sim_files.cc sim/sim_faults.cc)
compile_together(simulated_files)
target_link_libraries(simulated_files PUBLIC kafka_core)

# The metadata quorum alone, on such files.
file(GLOB quorum_sources CONFIGURE_DEPENDS sim/quorum/*.cc)
add_library(simulated_quorum STATIC ${quorum_sources})
compile_together(simulated_quorum)
target_link_libraries(simulated_quorum PUBLIC simulated_files)

room_tests(unit_core simulated_quorum unit/core)
room_tests(unit_evidence kafka_node unit/evidence)
foreach(tests unit_core unit_evidence)
  target_link_libraries(${tests} PRIVATE unit_group_fixtures)
endforeach()
room_tests(unit_zookeeper kafka_zookeeper unit/zookeeper)
room_tests(unit_node kafka_node unit/node)
room_tests(unit_tools kafka_tools unit/tools)
foreach(tests unit_core unit_node unit_tools)
  target_link_libraries(${tests} PRIVATE simulated_files)
endforeach()
room_tests(unit_labs kraftlab_labs unit/labs)
target_link_libraries(unit_labs PRIVATE transcript kraftlab_console kraftlab_diagnoses kraftlab_proxy)
room_tests(unit_drills kraftlab_drill_rules unit/drills)
add_executable(model-probe labs/model_probe.cc)
target_link_libraries(model-probe PRIVATE kraftlab_labs)
target_compile_options(model-probe PRIVATE -O0)
set_target_properties(model-probe PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

pkg_check_modules(LIBARCHIVE REQUIRED IMPORTED_TARGET libarchive)
room_tests(stored_runs kraftlab_labs labs)
target_link_libraries(stored_runs PRIVATE PkgConfig::LIBARCHIVE PkgConfig::RE2)
set_target_properties(stored_runs PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})  # beside the catalogs

room_tests(unit_notes kafka_protocol unit/notes)

foreach(steps "grade;02" "grade;13" console)
  list(JOIN steps _ name)
  add_test(NAME end_to_end.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/labs/end_to_end ${CMAKE_BINARY_DIR} ${steps})
  set_tests_properties(end_to_end.${name} PROPERTIES TIMEOUT 300 COST 100)  # they start first
endforeach()

add_subdirectory(sim)

if(KRAFTLAB_BENCH)
  add_subdirectory(bench)
endif()
if(KRAFTLAB_FUZZ)
  add_subdirectory(fuzz)
endif()
