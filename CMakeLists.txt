# The rooms and their border: kafka_protocol <- kafka_core <- kafka_evidence <- kafka_node <- programs.
# kafka_core has no Asio on its link line; tests/unit/core checks its includes.
cmake_minimum_required(VERSION 3.22)
project(kraftlab VERSION 0.1.0 LANGUAGES C CXX)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_FLAGS_RELEASE "-O2")  # CHECK and assert stay on

option(KRAFTLAB_TESTS "build the tests" ON)
option(KRAFTLAB_BENCH "build the benchmark programs" ON)
option(KRAFTLAB_FUZZ "build the libFuzzer targets (clang only)" OFF)
option(KRAFTLAB_JUMBO "compile a folder's files together: the first build takes half the time" OFF)
set(KRAFTLAB_ALONE "" CACHE STRING "files that are compiled alone all the same, because they change often")
option(KRAFTLAB_AMPLE_MEMORY "a compiler may take 4 GB instead of 3, and is done sooner" OFF)
option(KRAFTLAB_PORTABLE "programs that find their libraries beside them (./lab release)" OFF)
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
if(KRAFTLAB_JUMBO AND NOT KRAFTLAB_WERROR)
  add_compile_options(-w)  # a user's build: looking for warnings takes time
else()
  # Designated initializers leave members at their defaults on purpose.
  add_compile_options(-Wall -Wextra -Wshadow -Wno-missing-field-initializers)
endif()
if(KRAFTLAB_JUMBO)
  # Seen together, files that do not know each other give rise to warnings that say nothing.
  add_compile_options(-Wno-shadow -Wno-subobject-linkage -Wno-maybe-uninitialized)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)  # it tidies up its memory from 2 GB on, not from 256 MB
    add_compile_options(--param=ggc-min-heapsize=1000000)
  endif()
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

if(KRAFTLAB_PORTABLE)
  set(CMAKE_BUILD_RPATH "$ORIGIN;$ORIGIN/kafka/libs")
  add_link_options(-Wl,--disable-new-dtags)  # so that the libraries find theirs there, too
endif()

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
# Static where the system has both kinds: each shared library delays the broker's start by 0.2 ms.
set(CMAKE_FIND_LIBRARY_SUFFIXES .a .so)
find_package(ZLIB REQUIRED)
pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET libzstd liblz4)
find_library(SNAPPY_LIBRARY snappy REQUIRED)
if(NOT KRAFTLAB_PORTABLE)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .so .a)  # the system's updates of OpenSSL should apply
endif()
find_package(OpenSSL 3 REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)  # a header that brings its code
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(Boost 1.81 REQUIRED)  # Asio and Beast: headers only
set(CMAKE_FIND_LIBRARY_SUFFIXES .so .a)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-cpp)  # its CMake target's name changed in 0.8

# A room's sources: every .cc below a folder, or a single file. A new handler, lab or tool is one file
# and no edit here.
function(room_sources variable)
  set(found)
  foreach(path ${ARGN})
    set(here ${CMAKE_SOURCE_DIR}/${path})
    if(IS_DIRECTORY ${here})
      file(GLOB_RECURSE here CONFIGURE_DEPENDS ${here}/*.cc)
    endif()
    list(APPEND found ${here})
  endforeach()
  set(${variable} ${found} PARENT_SCOPE)
endfunction()

# The files of each folder as one, where that is asked for: what they share is compiled once. With
# ALL, the whole library is one. So what a file keeps to itself has a name that no other
# file beside it gave to another thing.
function(compile_together library)
  if(NOT KRAFTLAB_JUMBO)
    return()
  endif()
  set_target_properties(${library} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${library} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cc$")
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE absolute)
    cmake_path(RELATIVE_PATH absolute BASE_DIRECTORY ${CMAKE_SOURCE_DIR} OUTPUT_VARIABLE folder)
    if(folder IN_LIST KRAFTLAB_ALONE)
      continue()
    endif()
    cmake_path(GET folder PARENT_PATH folder)
    string(REGEX REPLACE "^labs/grader/[a-z]+$" labs/grader folder ${folder})  # ten small rooms
    if(ALL IN_LIST ARGN)
      set(folder ${library})
    endif()
    string(MAKE_C_IDENTIFIER ${folder} name)
    get_source_file_property(has_group ${source} UNITY_GROUP)
    if(NOT has_group)  # a file of two libraries
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${name})
    endif()
  endforeach()
endfunction()

room_sources(PROTOCOL_SOURCES protocol)
list(FILTER PROTOCOL_SOURCES EXCLUDE REGEX "protocol/inspect\\.cc$")  # only the labs print messages
add_library(kafka_protocol STATIC ${PROTOCOL_SOURCES})
compile_together(kafka_protocol)
target_link_libraries(kafka_protocol PUBLIC ZLIB::ZLIB PkgConfig::CODECS ${SNAPPY_LIBRARY})

# Most of a compiler's time goes into templates, which it instantiates anew for each unit. So the broker
# has few units, one for each effort of the optimizer:
#
#           what each Produce and Fetch passes through    all the rest
#   core    kafka_core  -O2                               kafka_cold       -O1
#   node    kafka_node  -O2                               kafka_node_cold  -Og
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Passes that take long and gain little: in all cold code, and those that -O1 adds to -Og.
  set(LESS_EFFORT -fno-inline-functions-called-once -fno-ipa-modref -fno-lifetime-dse -fno-thread-jumps
      -fno-tree-dominator-opts -fno-tree-loop-optimize -fno-tree-pta -fno-dse)
  set(LESS_OF_O1 -fno-forward-propagate -fno-if-conversion -fno-if-conversion2 -fno-move-loop-invariants
      -fno-shrink-wrap -fno-ssa-backprop -fno-tree-bit-ccp -fno-tree-ch -fno-tree-dse -fno-tree-reassoc
      -fno-tree-sink -fno-tree-slsr)
  if(KRAFTLAB_AMPLE_MEMORY)
    set(LARGE_UNIT --param=ggc-min-heapsize=1900000)  # it never has to tidy up
  endif()
endif()
if(KRAFTLAB_SANITIZE)
  set(LARGE_UNIT -O0)  # instrumented and optimized, one unit takes more than ten minutes
endif()
room_sources(COLD_SOURCES broker/config broker/core/controller broker/core/coordinator broker/core/group
             broker/core/raft broker/core/share broker/core/txn broker/core/log/clean_shutdown.cc)
add_library(kafka_cold OBJECT ${COLD_SOURCES})
target_compile_options(kafka_cold PRIVATE -O1 ${LESS_EFFORT} ${LESS_OF_O1} ${LARGE_UNIT})
compile_together(kafka_cold ALL)
target_link_libraries(kafka_cold PUBLIC kafka_protocol fmt::fmt PRIVATE OpenSSL::Crypto PkgConfig::RE2)

room_sources(CORE_SOURCES broker/base broker/core)
list(REMOVE_ITEM CORE_SOURCES ${COLD_SOURCES})
add_library(kafka_core STATIC ${CORE_SOURCES} $<TARGET_OBJECTS:kafka_cold>)  # the hot objects first
compile_together(kafka_core ALL)
target_link_libraries(kafka_core PUBLIC kafka_protocol fmt::fmt PRIVATE OpenSSL::Crypto PkgConfig::RE2)

# One file of the evidence looks into a running node's groups: it is compiled with the node.
room_sources(NODE_EVIDENCE broker/evidence/group_changes.cc)
room_sources(EVIDENCE_SOURCES broker/evidence)
list(REMOVE_ITEM EVIDENCE_SOURCES ${NODE_EVIDENCE})
add_library(kafka_evidence STATIC ${EVIDENCE_SOURCES})
target_compile_options(kafka_evidence PRIVATE -O1 ${LESS_EFFORT})
compile_together(kafka_evidence)
target_link_libraries(kafka_evidence PUBLIC kafka_core)

set(BUSY_PARTS
    io/connection io/disk_thread io/event_loop io/files io/frame_reader io/host io/network io/outbox
    io/peer_connection io/peers io/request_memory io/server io/timers io/unsent_answers
    node/dispatch node/each_event node/node node/replication/isr_driver
    node/replication/replica_fetcher node/scheduling/slow_events node/scheduling/turns
    node/storage/storage
    handlers/00_produce handlers/01_fetch handlers/authorization handlers/fetch_job
    handlers/partition_lookup handlers/produced_batch handlers/registry)
list(TRANSFORM BUSY_PARTS REPLACE "(.+)" "broker/\\1.cc")
room_sources(BUSY_SOURCES ${BUSY_PARTS})
room_sources(NODE_SOURCES broker/io broker/node broker/handlers)
list(APPEND NODE_SOURCES ${NODE_EVIDENCE})
list(REMOVE_ITEM NODE_SOURCES ${BUSY_SOURCES})
add_library(kafka_node_cold OBJECT ${NODE_SOURCES})
target_compile_options(kafka_node_cold PRIVATE -Og ${LESS_EFFORT} ${LARGE_UNIT})
target_compile_definitions(kafka_node_cold PRIVATE KRAFTLAB_COLD)
compile_together(kafka_node_cold ALL)
target_link_libraries(kafka_node_cold PUBLIC kafka_evidence Boost::headers spdlog::spdlog)

add_library(kafka_node STATIC ${BUSY_SOURCES} $<TARGET_OBJECTS:kafka_node_cold>)
compile_together(kafka_node ALL)
if(KRAFTLAB_JUMBO AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  target_compile_options(kafka_node PRIVATE ${LARGE_UNIT}
                         --param=inline-unit-growth=150)  # as in many small files
endif()
target_link_libraries(kafka_node PUBLIC kafka_evidence Boost::headers spdlog::spdlog Threads::Threads)

add_executable(kafka-server broker/main.cc)
target_compile_options(kafka-server PRIVATE -Og)
# Of a template that several objects have, the linker keeps the first copy: the optimized ones go first.
target_link_libraries(kafka-server PRIVATE
    "-Wl,--whole-archive,$<TARGET_FILE:kafka_protocol>,$<TARGET_FILE:kafka_core>,--no-whole-archive"
    kafka_node)

# The tools of a first message are a program of their own, too, which stands in until all are built.
room_sources(FIRST_TOOL_SOURCES broker/tools/absent.cc broker/tools/first_tools.cc
             broker/tools/server_stop.cc broker/tools/storage.cc broker/tools/common broker/tools/console
             broker/tools/client broker/tools/consumer broker/tools/producer)
list(FILTER FIRST_TOOL_SOURCES EXCLUDE REGEX
     "/(camel_case|java_regex|offsets_formatter|partition_filter|replica_assignment|table|topic_filter)\\.cc$")
room_sources(TOOL_SOURCES broker/tools)
list(REMOVE_ITEM TOOL_SOURCES ${FIRST_TOOL_SOURCES})
list(FILTER TOOL_SOURCES EXCLUDE REGEX "broker/tools/(first/|main\\.cc$)")
add_library(kafka_first_tools OBJECT ${FIRST_TOOL_SOURCES} broker/io/files.cc)
compile_together(kafka_first_tools ALL)
target_link_libraries(kafka_first_tools PUBLIC kafka_core Threads::Threads
                      PRIVATE PkgConfig::RE2 OpenSSL::SSL ${CMAKE_DL_LIBS})
add_library(kafka_tools STATIC ${TOOL_SOURCES})
compile_together(kafka_tools)
target_link_libraries(kafka_tools PUBLIC kafka_first_tools PRIVATE Boost::headers)
add_executable(kafka-first-tools broker/tools/main.cc broker/tools/first/no_more_tools.cc)
compile_together(kafka-first-tools ALL)
target_link_libraries(kafka-first-tools PRIVATE kafka_first_tools)
add_executable(kafka-tools broker/tools/main.cc)
target_link_libraries(kafka-tools PRIVATE kafka_tools)
foreach(tools kafka_first_tools kafka_tools kafka-first-tools kafka-tools)
  target_compile_options(${tools} PRIVATE -Og ${LESS_EFFORT})  # they run for milliseconds
endforeach()

# What the labs and the console say about messages.
set(SHOWN_SOURCES labs/grader/story/live_watch.cc labs/grader/story/message_json.cc
    labs/grader/story/packer.cc labs/grader/story/run_document.cc labs/grader/story/run_entries.cc)
add_library(kraftlab_shown STATIC ${SHOWN_SOURCES} protocol/inspect.cc)
set_source_files_properties(protocol/inspect.cc PROPERTIES COMPILE_OPTIONS -O0)  # large, not hot
target_link_libraries(kraftlab_shown PUBLIC kafka_evidence fmt::fmt)

room_sources(LAB_SOURCES labs)
list(FILTER LAB_SOURCES EXCLUDE REGEX "/main\\.cc$|/(app|author|preload)/|labs/proxy/|labs/console/")
list(TRANSFORM SHOWN_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/)
list(REMOVE_ITEM LAB_SOURCES ${SHOWN_SOURCES})
add_library(kraftlab_labs STATIC ${LAB_SOURCES})
target_compile_options(kraftlab_labs PRIVATE -Og)
compile_together(kraftlab_labs)
target_link_libraries(kraftlab_labs PUBLIC kraftlab_shown PRIVATE PkgConfig::YAML)
add_executable(kraftlab labs/grader/cli/main.cc)
target_link_libraries(kraftlab PRIVATE kraftlab_labs)
add_library(kraftlab-names SHARED labs/grader/compose/preload/names.cc)  # loaded before lab 03's programs
target_link_libraries(kraftlab-names PRIVATE ${CMAKE_DL_LIBS})
target_link_options(kraftlab-names PRIVATE -static-libstdc++ -static-libgcc)  # those programs have their own
add_dependencies(kraftlab kraftlab-names)

add_executable(kraftlab-links labs/grader/cluster/links/main.cc)
target_link_libraries(kraftlab-links PRIVATE kraftlab_labs)
add_dependencies(kraftlab kraftlab-links)

room_sources(PROXY_SOURCES labs/proxy)  # before Apache Kafka: ./lab grade --engine kafka
add_executable(kraftlab-proxy ${PROXY_SOURCES})
target_link_libraries(kraftlab-proxy PRIVATE kafka_node)
add_dependencies(kraftlab kraftlab-proxy)

room_sources(CONSOLE_SOURCES labs/console)
list(FILTER CONSOLE_SOURCES EXCLUDE REGEX "labs/console/main\\.cc$")
include(labs/console/page_files.cmake)
add_library(kraftlab_console_parts STATIC ${CONSOLE_SOURCES} ${CMAKE_BINARY_DIR}/page_files.cc)
target_compile_options(kraftlab_console_parts PRIVATE -Og)
compile_together(kraftlab_console_parts)
target_link_libraries(kraftlab_console_parts PUBLIC kraftlab_shown Boost::headers spdlog::spdlog Threads::Threads)
add_executable(kraftlab-console labs/console/main.cc)
target_link_libraries(kraftlab-console PRIVATE kraftlab_console_parts)
add_dependencies(kraftlab kraftlab-console)

include(broker/tools/distribution.cmake)  # build/kafka/{bin,config}

if(KRAFTLAB_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
