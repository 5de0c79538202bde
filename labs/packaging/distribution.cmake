# The distribution tree, build/kafka, laid out like Apache Kafka's:
#   bin/     scripts under Kafka's names, with and without .sh, a few lines of sh each; in windows/,
#            their .bat files; in runtime/, what starts Java
#   libs/    the programs that they run, the console, its diagnoses and the schema registry
#   config/  broker.properties, controller.properties, server.properties, ...
# It holds no absolute path, so that it can be copied to /opt/kafka as it is.
set(KAFKA_TREE ${CMAKE_BINARY_DIR}/kafka)

set_target_properties(kafka-server kafka-tools kraftlab-console kraftlab-diagnose kraftlab-registry PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${KAFKA_TREE}/libs)

# Each of these scripts is a copy of bin/kafka-tool.sh. A tool that kraftlab lacks says so in one sentence.
set(TOOL_SCRIPTS
    kafka-topics kafka-console-producer kafka-console-consumer kafka-storage kafka-metadata-quorum
    kafka-server-stop kafka-consumer-groups kafka-groups kafka-get-offsets kafka-configs
    kafka-log-dirs kafka-delete-records kafka-broker-api-versions kafka-cluster kafka-dump-log
    kafka-share-groups kafka-console-share-consumer kafka-acls kafka-delegation-tokens
    kafka-leader-election kafka-reassign-partitions kafka-features kafka-transactions
    kafka-producer-perf-test kafka-consumer-perf-test kafka-verifiable-producer
    kafka-verifiable-consumer kafka-streams-application-reset kafka-streams-groups kafka-run-class
    # These tools date from the time of ZooKeeper, and Apache Kafka 4 no longer has them.
    zookeeper-server-stop zookeeper-shell zookeeper-security-migration
    kafka-preferred-replica-election kafka-consumer-offset-checker kafka-simple-consumer-shell
    kafka-mirror-maker
    # kraftlab does not implement these tools.
    connect-internal-topics connect-mirror-maker connect-plugin-path
    kafka-client-metrics kafka-e2e-latency
    kafka-jmx kafka-metadata-shell kafka-replica-verification
    kafka-share-consumer-perf-test
    kafka-verifiable-share-consumer trogdor)

set(TREE_FILES)
function(tree_file source target)
  add_custom_command(OUTPUT ${KAFKA_TREE}/${target} DEPENDS ${source}
                     COMMAND ${CMAKE_COMMAND} -E copy ${source} ${KAFKA_TREE}/${target} VERBATIM)
  list(APPEND TREE_FILES ${KAFKA_TREE}/${target})
  set(TREE_FILES ${TREE_FILES} PARENT_SCOPE)
endfunction()

set(SCRIPTS ${CMAKE_SOURCE_DIR}/broker/tools/bin)

# Confluent's and Homebrew's tools have no .sh. That name is a copy, because a wheel holds no links.
function(tree_scripts source)
  foreach(name ${ARGN})
    tree_file(${source} bin/${name}.sh)
    tree_file(${source} bin/${name})
    tree_file(${SCRIPTS}/windows/kafka-tool.bat bin/windows/${name}.bat)
  endforeach()
  set(TREE_FILES ${TREE_FILES} PARENT_SCOPE)
endfunction()

set(RUNTIME ${CMAKE_SOURCE_DIR}/labs/runtime)
tree_scripts(${SCRIPTS}/kafka-server-start.sh kafka-server-start zookeeper-server-start)
tree_scripts(${SCRIPTS}/kafka-tool.sh ${TOOL_SCRIPTS})
tree_scripts(${RUNTIME}/connect/connect-worker.sh connect-distributed connect-standalone)
set(REGISTRY_SCRIPTS ${CMAKE_SOURCE_DIR}/labs/schema_registry/bin)
foreach(name schema-registry-start schema-registry-stop)
  tree_file(${REGISTRY_SCRIPTS}/${name} bin/${name})
endforeach()
foreach(format avro protobuf json-schema)
  tree_file(${REGISTRY_SCRIPTS}/schema-tool bin/kafka-${format}-console-producer)
  tree_file(${REGISTRY_SCRIPTS}/schema-tool bin/kafka-${format}-console-consumer)
endforeach()
file(GLOB JAVA_FILES CONFIGURE_DEPENDS RELATIVE ${RUNTIME} ${RUNTIME}/java/*.txt ${RUNTIME}/java/*.java)
foreach(file bin/lab-java ${JAVA_FILES})
  tree_file(${RUNTIME}/${file} bin/runtime/${file})
endforeach()
foreach(name hand-over.cmd from-windows)
  tree_file(${SCRIPTS}/windows/${name} bin/windows/${name})
endforeach()
file(GLOB CONFIGS CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/broker/config/dist/*.properties ${RUNTIME}/connect/*.properties)
foreach(config ${CONFIGS})
  get_filename_component(name ${config} NAME)
  tree_file(${config} config/${name})
endforeach()

add_custom_target(distribution ALL DEPENDS ${TREE_FILES})
add_dependencies(distribution kafka-server kafka-tools kraftlab-console kraftlab-diagnose kraftlab-registry)

# The stages of the first ./lab up. A command that needs a later stage runs through when-built.
add_custom_target(first-message DEPENDS ${TREE_FILES})
add_dependencies(first-message kafka-server kafka-first-tools kraftlab-first)
add_custom_target(first-lab)
add_dependencies(first-lab first-message kraftlab-first-lab kraftlab-console)
configure_file(${CMAKE_CURRENT_LIST_DIR}/when-built.in when-built @ONLY)
