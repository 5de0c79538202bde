# The options, the system's libraries, and the rooms. Each room is a library, made in its own folder.
cmake_minimum_required(VERSION 3.22)
if(SKBUILD)  # pip is building the wheel (pyproject.toml)
  include(labs/packaging/pip_build.cmake)
endif()
project(kraftlab VERSION 0.4.0 LANGUAGES C CXX)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)  # a library does not wait for those that it links
set(CMAKE_CXX_FLAGS_RELEASE "-O2")  # CHECK and assert stay on

option(KRAFTLAB_TESTS "build the tests" ON)
option(KRAFTLAB_BENCH "build the benchmark programs" ON)
option(KRAFTLAB_FUZZ "build the libFuzzer targets (clang only)" OFF)
option(KRAFTLAB_JUMBO "compile each folder's files as one unit, which is several times faster" OFF)
option(KRAFTLAB_QUICK_BUILD "with KRAFTLAB_JUMBO: optimize less where speed matters little (quick_build.cmake)" OFF)
set(KRAFTLAB_ALONE "" CACHE STRING "files that are compiled alone all the same, because they change often (./lab fills it)")
option(KRAFTLAB_PORTABLE "link OpenSSL statically" OFF)
option(KRAFTLAB_WERROR "a warning stops the build" OFF)
option(KRAFTLAB_SANITIZE "address and undefined-behaviour sanitizers" OFF)

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Without this ccache does not trust precompiled headers.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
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
# Designated initializers leave members at their defaults on purpose.
set(WARNINGS -Wall -Wextra -Wno-missing-field-initializers)
if(NOT KRAFTLAB_JUMBO)
  add_compile_options(${WARNINGS} -Wshadow)
elseif(KRAFTLAB_WERROR)
  add_compile_options(${WARNINGS})
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)  # a user's build: looking for warnings takes time
  add_compile_options(-Wno-free-nonheap-object -Wno-stringop-overflow -Wno-stringop-overread)
endif()
if(KRAFTLAB_JUMBO AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Seen together, files that do not know each other give rise to warnings that say nothing.
  add_compile_options(-Wno-subobject-linkage -Wno-maybe-uninitialized)
  add_compile_options(--param=ggc-min-heapsize=1000000)  # it tidies up its memory from 2 GB on, not from 256 MB
endif()
if(KRAFTLAB_WERROR)
  # GCC sees array bounds passed and strings freed that are none (std::copy of one element, a string
  # of 15 characters): told, not fatal.
  add_compile_options(-Werror -Wno-error=array-bounds -Wno-error=free-nonheap-object)
endif()
if(KRAFTLAB_SANITIZE)
  add_compile_options(-fsanitize=address,undefined -fno-omit-frame-pointer -O1 -g1 -D_GLIBCXX_ASSERTIONS)
  add_link_options(-fsanitize=address,undefined)
endif()
include_directories(${CMAKE_SOURCE_DIR})
add_compile_definitions(KRAFTLAB_VERSION="${PROJECT_VERSION}")

# An installed tree has the shared libraries in kafka/libs, where the programs look first.
list(PREPEND CMAKE_BUILD_RPATH "$ORIGIN" "$ORIGIN/kafka/libs")
add_link_options(-Wl,--disable-new-dtags)  # so that the libraries find theirs there, too

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
# Static where the system has both kinds: each shared library delays the broker's start by 0.2 ms.
set(CMAKE_FIND_LIBRARY_SUFFIXES .a .so)
find_package(ZLIB REQUIRED)
pkg_check_modules(PROTOBUF REQUIRED IMPORTED_TARGET protobuf)
pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET libzstd liblz4 libisal)
find_library(SNAPPY_LIBRARY snappy REQUIRED)
find_library(BOOST_URL_LIBRARY boost_url REQUIRED)
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
if(NOT KRAFTLAB_PORTABLE)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .so .a)  # the system's updates of OpenSSL should apply
endif()
find_package(OpenSSL 3 REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)  # a header that brings its code
find_path(JWT_INCLUDE jwt/algorithm.hpp REQUIRED)  # so is cpp-jwt
find_path(GSSAPI_INCLUDE gssapi/gssapi.h REQUIRED)  # its library is loaded when a login needs it
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(Boost 1.81 REQUIRED)  # Asio and Beast: headers only
set(CMAKE_FIND_LIBRARY_SUFFIXES .so .a)
find_library(MD4C_HTML_LIBRARY md4c-html REQUIRED)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-cpp)  # its CMake target's name changed in 0.8

# With KRAFTLAB_JUMBO, the files of each folder are one unit, and what they share is compiled once.
# So a name in an anonymous namespace must be unique in its folder.
function(compile_together target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${KRAFTLAB_JUMBO} UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE file)
    cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    cmake_path(GET file PARENT_PATH folder)
    string(MAKE_C_IDENTIFIER ${folder} unit)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

# add_room(LIBRARY [EXCEPT PATH...]): every .cc file in and below the current folder, but main.cc and
# the named files and folders. A new handler, rule or tool needs no edit of the build.
function(add_room library)
  cmake_parse_arguments(PARSE_ARGV 1 room "" "" EXCEPT)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
  foreach(path main.cc ${room_EXCEPT})
    file(GLOB_RECURSE inside ${path}/*.cc)
    list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${path} ${inside})
  endforeach()
  add_library(${library} STATIC ${sources})
  compile_together(${library})
endfunction()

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
if(KRAFTLAB_QUICK_BUILD AND KRAFTLAB_JUMBO)
  include(labs/packaging/quick_build.cmake)
endif()

# A file's properties hold for the targets of one folder, and any folder may compile it.
function(compile_alone folder)
  list(TRANSFORM KRAFTLAB_ALONE PREPEND ${CMAKE_SOURCE_DIR}/ OUTPUT_VARIABLE files)
  set_property(SOURCE ${files} DIRECTORY ${folder} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  set_property(SOURCE ${files} DIRECTORY ${folder} APPEND PROPERTY COMPILE_OPTIONS ${WARNINGS})
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(one ${below})
    compile_alone(${one})
  endforeach()
endfunction()
if(KRAFTLAB_ALONE)
  compile_alone(${CMAKE_SOURCE_DIR})
endif()
