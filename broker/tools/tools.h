// The tools, one main each. `words` are the arguments after the tool's name.
//
// To add one: a file with its main, a row in more_tools.cc, its script's name in distribution.cmake.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace kafka {

using Words = std::vector<std::string>;

struct Tool {
  std::string_view name;  // its script is bin/<name>.sh
  int (*run)(const Words& words);
  std::string_view purpose;
};

// What a first message needs. On a new machine these are compiled and linked before all others, as
// kafka-first-tools, so that a newcomer waits for nothing else.
std::span<const Tool> first_tools();
std::span<const Tool> more_tools();  // none in kafka-first-tools

int run_topics(const Words& words);
int run_console_producer(const Words& words);
int run_console_consumer(const Words& words);
int run_console_share_consumer(const Words& words);
int run_share_groups(const Words& words);
int run_storage(const Words& words);
int run_metadata_quorum(const Words& words);
int run_server_stop(const Words& words);
int run_zookeeper_stop(const Words& words);
int run_zookeeper_shell(const Words& words);
int run_cub(const Words& words);
int run_consumer_groups(const Words& words);
int run_groups(const Words& words);
int run_get_offsets(const Words& words);
int run_configs(const Words& words);
int run_log_dirs(const Words& words);
int run_delete_records(const Words& words);
int run_broker_api_versions(const Words& words);
int run_cluster(const Words& words);
int run_dump_log(const Words& words);
int run_acls(const Words& words);
int run_delegation_tokens(const Words& words);
int run_leader_election(const Words& words);
int run_reassign_partitions(const Words& words);
int run_features(const Words& words);
int run_transactions(const Words& words);
int run_producer_perf_test(const Words& words);
int run_consumer_perf_test(const Words& words);
int run_verifiable_producer(const Words& words);
int run_verifiable_consumer(const Words& words);
int run_streams_groups(const Words& words);
int run_streams_application_reset(const Words& words);
int run_class(const Words& words);

// Replaces the options that Kafka 4 has removed (common/old_names.h), with a warning on stderr for
// each. Returns false if an option has no replacement; stderr then says what to do.
bool replace_removed_options(std::string_view tool, Words& words);

// Names that Kafka has or had and that are not here: one sentence that says what to do instead.
// True when the name is known to it.
bool explain_absent_tool(std::string_view name, const Words& words);

// Runs a command with --zookeeper as its Kafka 4 command, and returns the exit status. nullopt if
// the words have no --zookeeper, or the tool never took it.
std::optional<int> run_with_zookeeper(std::string_view tool, const Words& given);

}  // namespace kafka
