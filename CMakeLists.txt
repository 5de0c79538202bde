# The options, the system's libraries, and the rooms. Each room is a library, made in its own folder.
cmake_minimum_required(VERSION 4.4)
include(labs/packaging/lab_check.cmake)
if(SKBUILD)  # pip is building the wheel (pyproject.toml)
  include(labs/packaging/pip_build.cmake)
endif()
if("${CMAKE_BUILD_TYPE}$ENV{CMAKE_BUILD_TYPE}${KRAFTLAB_JUMBO}${KRAFTLAB_QUICK_BUILD}${KRAFTLAB_FUZZ}" STREQUAL "")
  # Nobody has chosen a kind of build.
  set(KRAFTLAB_PRESET quick CACHE STRING "")
  set(KRAFTLAB_JUMBO ON CACHE BOOL "")
  set(KRAFTLAB_QUICK_BUILD ON CACHE BOOL "")
endif()
if(NOT CMAKE_CXX_COMPILER AND "$ENV{CXX}" STREQUAL "")
  set(find_compiler sh ${CMAKE_SOURCE_DIR}/labs/runtime/cpp/find_compiler)
  if(KRAFTLAB_QUICK_BUILD OR KRAFTLAB_SANITIZE)
    execute_process(COMMAND ${find_compiler} clang OUTPUT_VARIABLE compiler OUTPUT_STRIP_TRAILING_WHITESPACE)
  endif()
  if(NOT compiler)
    execute_process(COMMAND ${find_compiler} gcc OUTPUT_VARIABLE compiler OUTPUT_STRIP_TRAILING_WHITESPACE)
  endif()
  set(ENV{CXX} "${compiler}")  # if it is empty, CMake takes the system's compiler, which the check below refuses
endif()
string(APPEND CMAKE_CXX_FLAGS_INIT " $ENV{CPPFLAGS}")  # CMake itself reads only CXXFLAGS
project(kraftlab VERSION 0.11.0 LANGUAGES C CXX)
lab_check(_check-compiler ${CMAKE_CXX_COMPILER} "${CMAKE_CXX_COMPILER_ARG1}")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(CMAKE_GENERATOR STREQUAL Ninja)  # make would not even wait for the object libraries
  set(CMAKE_OPTIMIZE_DEPENDENCIES ON)  # a library does not wait for those that it links
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2")  # CHECK and assert stay on

option(KRAFTLAB_TESTS "build the tests" ON)
option(KRAFTLAB_BENCH "build the benchmark programs" ON)
option(KRAFTLAB_FUZZ "build the libFuzzer targets (clang only)" OFF)
option(KRAFTLAB_JUMBO "compile each folder's files as one unit, which is several times faster" OFF)
option(KRAFTLAB_QUICK_BUILD "with KRAFTLAB_JUMBO: larger units, and little optimization (quick_build.cmake)" OFF)
set(KRAFTLAB_ALONE "" CACHE STRING "files that are compiled alone all the same, because they change often (./lab fills it)")
set(KRAFTLAB_PRESET "" CACHE STRING "the preset that configured this build; ./lab keeps to it")
option(KRAFTLAB_WERROR "a warning stops the build" OFF)
option(KRAFTLAB_SANITIZE "address and undefined-behaviour sanitizers" OFF)

if(KRAFTLAB_QUICK_BUILD AND KRAFTLAB_JUMBO)
  set(BUILD_NAME quick)
else()
  string(TOLOWER ${CMAKE_BUILD_TYPE} BUILD_NAME)
endif()

if(NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env  # a compiler allocates much, and is faster with huge pages
      GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864:glibc.malloc.tcache_count=4000)
  find_program(CCACHE ccache)
  if(CCACHE AND CMAKE_GENERATOR STREQUAL Ninja)  # one cache serves every checkout (precompiled_headers.cmake)
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR=${CMAKE_SOURCE_DIR})
  endif()
  if(CCACHE)  # it also holds the precompiled headers
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_NOHASHDIR=true CCACHE_DEPEND=true
         CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
  endif()
endif()

add_compile_options(-ffunction-sections -fdata-sections)  # so that a program holds only the functions it calls
# CHECK names a file from the project's folder on, so one compiler cache fits every checkout.
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
add_link_options(-Wl,--gc-sections)
# Packed relocations make each program about 100 KB smaller. They need glibc 2.36.
include(CheckSourceRuns)
set(CMAKE_REQUIRED_LINK_OPTIONS -Wl,-z,pack-relative-relocs)
if(NOT CMAKE_CROSSCOMPILING)
  check_source_runs(CXX "int main() {}" RELOCATIONS_CAN_BE_PACKED)
endif()
if(RELOCATIONS_CAN_BE_PACKED)
  add_link_options(${CMAKE_REQUIRED_LINK_OPTIONS})
endif()
unset(CMAKE_REQUIRED_LINK_OPTIONS)
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=lld LLD_WORKS)
endif()
if(LLD_WORKS)
  add_link_options(-fuse-ld=lld)
  set(CMAKE_CXX_ARCHIVE_CREATE "<CMAKE_AR> qcST <TARGET> <OBJECTS>")  # lld needs no index, and no copy of the objects
  set(CMAKE_CXX_ARCHIVE_FINISH "")
endif()
# Designated initializers leave members at their defaults on purpose.
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC reports these for correct code: std::copy of one element, a string of 15 characters.
  add_compile_options(-Wno-array-bounds -Wno-free-nonheap-object)
else()
  add_compile_options(-Wno-undefined-var-template)  # Phantom in protocol/describe.h
endif()
if(NOT KRAFTLAB_JUMBO)
  add_compile_options(-Wshadow)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Seen together, files that do not know each other give rise to warnings that say nothing.
  add_compile_options(-Wno-subobject-linkage -Wno-maybe-uninitialized)
  add_compile_options(--param=ggc-min-heapsize=1000000)  # it tidies up its memory from 2 GB on, not from 256 MB
endif()
if(KRAFTLAB_WERROR)
  add_compile_options(-Werror)
endif()
if(KRAFTLAB_SANITIZE)
  add_compile_options(-fsanitize=address,undefined -fno-omit-frame-pointer -O1 -g1 -D_GLIBCXX_ASSERTIONS)
  add_compile_options("$<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=vptr,function>")
  add_link_options(-fsanitize=address,undefined)
  add_compile_definitions(KRAFTLAB_SANITIZE)
endif()
include_directories(${CMAKE_SOURCE_DIR})
add_compile_definitions(KRAFTLAB_VERSION="${PROJECT_VERSION}")

# An installed tree has the shared libraries in kafka/libs, where the programs look first.
# The slashes reserve room for the folders that labs/packaging/install.cmake adds.
# The programs of the build take libstdc++ from the compiler's folder, because the system's may be older.
string(REPEAT / 128 padding)
find_library(STDCXX_LIBRARY libstdc++.so PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES} NO_DEFAULT_PATH
             NO_CMAKE_FIND_ROOT_PATH NO_CACHE REQUIRED)
cmake_path(GET STDCXX_LIBRARY PARENT_PATH stdcxx_folder)
set(PADDED_RPATH "$ORIGIN/kafka/libs${padding}.:${stdcxx_folder}")
list(PREPEND CMAKE_BUILD_RPATH "$ORIGIN" ${PADDED_RPATH})
add_link_options(-Wl,--disable-new-dtags)  # so that the libraries find theirs there, too

include(labs/packaging/dependencies.cmake)
include(labs/packaging/units.cmake)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_subdirectory(protocol)
add_subdirectory(broker)
add_subdirectory(labs)
unset(CMAKE_RUNTIME_OUTPUT_DIRECTORY)
include(labs/packaging/distribution.cmake)  # build/kafka/{bin,config}
include(labs/packaging/install.cmake)

if(KRAFTLAB_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(BUILD_NAME STREQUAL quick)
  include(labs/packaging/quick_build.cmake)
endif()
