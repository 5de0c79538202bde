# kraftlab-sim: the simulation of whole clusters (README.md).
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
list(FILTER sim_sources EXCLUDE REGEX "_(test|fixture)\\.cc$|main\\.cc$|/sim_f[a-z]*\\.cc$")
add_library(simulation OBJECT ${sim_sources})
compile_together(simulation)
if(KRAFTLAB_SANITIZE)
  target_compile_options(simulation PRIVATE ${LARGE_UNIT})
endif()
target_link_libraries(simulation PUBLIC kafka_node simulated_files)

add_executable(kraftlab-sim main.cc)
target_link_libraries(kraftlab-sim PRIVATE simulation)
set_target_properties(kraftlab-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(simulation_test simulation_test.cc start_test.cc)
target_link_libraries(simulation_test PRIVATE simulation GTest::gtest GTest::gtest_main)
gtest_discover_tests(simulation_test TEST_PREFIX "simulation." DISCOVERY_TIMEOUT 60)

add_executable(settings_test extreme_settings_test.cc timed_settings_test.cc script_fixture.cc
               workload_fixture.cc)
compile_together(settings_test)
target_compile_options(settings_test PRIVATE -O0)
target_link_libraries(settings_test PRIVATE simulation GTest::gtest GTest::gtest_main)
gtest_discover_tests(settings_test TEST_PREFIX "settings." DISCOVERY_TIMEOUT 60)

add_test(NAME simulation.Bugs.EveryPatchApplies COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hunt_bugs --check)
