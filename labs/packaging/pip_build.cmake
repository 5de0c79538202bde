# What a build by pip needs before project() looks for a compiler. pip cannot install the system's
# packages, so all that are missing are named at once.
execute_process(COMMAND ${CMAKE_SOURCE_DIR}/lab _missing RESULT_VARIABLE status ERROR_VARIABLE advice)
if(NOT status EQUAL 0)
  string(REPLACE "\n" "\n " advice " ${advice}")  # CMake leaves indented lines as they are
  message(FATAL_ERROR "${advice}")
endif()

# Where the user has not set CXX, scikit-build-core sets it to the compiler that built Python.
set(ENV{CXX} "${USERS_CXX}")

# Ninja alone would start more compilers than the memory can hold.
execute_process(COMMAND ${CMAKE_SOURCE_DIR}/lab _jobs OUTPUT_VARIABLE jobs
                OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${jobs})
set(CMAKE_JOB_POOL_COMPILE compilers)
