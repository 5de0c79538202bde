# ctest reads this in the quick build, where the searches take many minutes. KRAFTLAB_SIM_SEEDS asks for them.
if(NOT DEFINED ENV{KRAFTLAB_SIM_SEEDS})
  foreach(test ${simulation_test_TESTS} ${settings_test_TESTS})
    if(test MATCHES "^(simulation.Simulation.NoRuleIsBroken$|simulation.SimulationSearch[.]|settings.ExtremeSettings[.])")
      set_tests_properties(${test} PROPERTIES DISABLED TRUE)
    endif()
  endforeach()
endif()
