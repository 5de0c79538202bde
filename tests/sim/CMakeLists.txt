# kraftlab-sim: the simulation of whole clusters (README.md).
set(simulation_tests simulation_test.cc share_turns_test.cc script_fixture.cc)
set(settings_tests extreme_settings_test.cc timed_settings_test.cc waiting_calls_test.cc
    dynamic_settings_test.cc full_metadata_disk_test.cc failover_test.cc dead_letters_test.cc
    script_fixture.cc workload_fixture.cc)
file(GLOB dynamic_settings CONFIGURE_DEPENDS dynamic_settings/*.cc)
add_room(simulation EXCEPT quorum dynamic_settings sim_files.cc sim_faults.cc ${simulation_tests} ${settings_tests})
target_link_libraries(simulation PUBLIC kafka_node simulated_files source_folder)

add_executable(kraftlab-sim main.cc)
target_link_libraries(kraftlab-sim PRIVATE simulation simulated_quorum)
set_target_properties(kraftlab-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(simulation_test ${simulation_tests})
compile_together(simulation_test)
target_link_libraries(simulation_test PRIVATE simulation GTest::gtest GTest::gtest_main)
gtest_discover_tests(simulation_test TEST_PREFIX "simulation." DISCOVERY_TIMEOUT 60)

add_executable(settings_test ${settings_tests} ${dynamic_settings})
compile_together(settings_test)
target_compile_options(settings_test PRIVATE -O0)
target_link_libraries(settings_test PRIVATE simulation GTest::gtest GTest::gtest_main)
gtest_discover_tests(settings_test TEST_PREFIX "settings." DISCOVERY_TIMEOUT 60)

if(BUILD_NAME STREQUAL quick)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/disable_searches.cmake)
endif()

add_test(NAME simulation.Bugs.EveryPatchApplies COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hunt_bugs --check)
