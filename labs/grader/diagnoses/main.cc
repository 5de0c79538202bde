// kraftlab-diagnose: prints the diagnoses of a recording. ./lab diagnose, ./lab try and the console
// run it. It is a program of its own, so that the first lab does not wait for it to compile.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <ranges>
#include <stdexcept>

#include "broker/client/broker_link.h"
#include "broker/client/common/addresses.h"
#include "broker/client/config_file.h"
#include "broker/client/metadata.h"
#include "broker/evidence/live.h"
#include "labs/grader/diagnoses/report.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/32_describe_configs.h"

const char* error_pages();  // CMakeLists.txt generates the definition.

namespace kraftlab::diagnoses {
namespace {

constexpr int32_t response_ms_max = 2000;

struct Options {
  std::string recording;
  std::string live;
  std::string bootstrap;
  std::string command_config;
  size_t columns = 80;
  bool is_json = false;
  bool is_brief = false;
};

auto value_or_throw(auto result) {
  if (!result) {
    throw std::runtime_error(result.error().message);
  }
  return std::move(*result);
}

// Only this broker's own partitions and groups get an offset; the others get an error.
Result<> ask_for_offsets(kafka::BrokerLink& link, const Traffic& traffic, ClusterState& state) {
  constexpr int16_t by_name_version = 9;
  kafka::ListOffsetsRequest list{.replica_id = -1, .timeout_ms = response_ms_max};
  std::set<std::string> groups;
  const auto into_groups = std::inserter(groups, groups.end());
  std::ranges::copy(std::views::keys(traffic.groups), into_groups);
  std::ranges::transform(traffic.model.commits, into_groups, &Commit::group);
  std::ranges::transform(traffic.model.exchanges, into_groups, group_looked_up);
  groups.erase("");
  for (const auto& [offsets, timestamp] : {std::pair(&state.starts, -2), {&state.ends, -1}}) {
    list.topics.clear();
    for (const std::string& name : traffic.topics) {
      auto& partitions =
          list.topics.emplace_back(kafka::ListOffsetsRequest::ListOffsetsTopic{name}).partitions;
      for (int32_t i = 0; !name.starts_with("__") && i < traffic.partition_count(name); ++i) {
        partitions.push_back({i, -1, timestamp});
      }
    }
    const auto listed = TRY(link.ask<kafka::ListOffsetsResponse>(list, response_ms_max));
    for (const auto& topic : listed.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code == 0) {
          (*offsets)[{topic.name, partition.partition_index}] = partition.offset;
        }
      }
    }
  }
  kafka::OffsetFetchRequest fetch;
  for (const std::string& group : groups) {
    fetch.groups.push_back({.group_id = group, .topics = std::nullopt});
  }
  const auto fetched =
      TRY(link.ask<kafka::OffsetFetchResponse>(fetch, response_ms_max, by_name_version));
  for (const auto& group :
       fetched.groups | std::views::filter([](auto& one) { return one.error_code == 0; })) {
    auto& committed = state.committed[group.group_id];
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        committed[{topic.name, partition.partition_index}] = partition.committed_offset;
      }
    }
  }
  return {};
}

// Updates the topics from the broker's metadata. The recording lacks what the console did, and the
// requests that did not pass through the tap.
Result<kafka::MetadataResponse> ask_for_topics(kafka::BrokerLink& link, Traffic& traffic) {
  const auto named = TRY(link.ask<kafka::MetadataResponse>(
      kafka::metadata_request(std::optional(traffic.topics)), response_ms_max));
  for (const auto& topic : named.topics) {
    if (topic.error_code == static_cast<int16_t>(kafka::ErrorCode::UnknownTopicOrPartition) &&
        traffic.topics.erase(topic.name.value_or("")) > 0) {
      traffic.incarnations[*topic.name].back().deleted_us = traffic.recording.to_us;
    }
  }
  auto metadata = TRY(link.ask<kafka::MetadataResponse>(
      kafka::MetadataRequest{.topics = std::nullopt}, response_ms_max));
  for (const auto& topic : metadata.topics) {
    auto& known = traffic.incarnations[topic.name.value_or("")];
    note_sighting(known, {traffic.recording.to_us, topic.topic_id,
                          static_cast<int32_t>(topic.partitions.size())});
    traffic.topics.insert(topic.name.value_or(""));
  }
  traffic.brokers = std::ssize(metadata.brokers);
  return metadata;
}

// Asks for the settings of the broker, and of the topics that clients have used.
Result<> ask_for_settings(kafka::BrokerLink& link, const kafka::MetadataResponse& metadata,
                          Traffic& traffic) {
  constexpr int8_t topic_resource = 2;
  constexpr int8_t broker_resource = 4;
  kafka::DescribeConfigsRequest request;
  for (const std::string& topic : traffic.topics) {
    if (traffic.writes.contains(topic) || traffic.readings.contains(topic)) {
      request.resources.push_back({topic_resource, topic, std::nullopt});
    }
  }
  // A broker describes only itself, so the request names every broker.
  for (const auto& broker : metadata.brokers) {
    request.resources.push_back({broker_resource, std::to_string(broker.node_id), std::nullopt});
  }
  const auto described = TRY(link.ask<kafka::DescribeConfigsResponse>(request, response_ms_max));
  for (const auto& topic : described.results) {
    const bool is_broker = topic.resource_type == broker_resource;
    for (const auto& setting : topic.configs) {
      (is_broker ? traffic.broker_settings : traffic.settings[topic.resource_name])[setting.name] =
          setting.value.value_or("");
    }
  }
  return {};
}

Result<> ask_brokers(const kafka::HostPort& address, const kafka::NetworkConfig& network,
                     Traffic& traffic) {
  auto link = TRY(kafka::BrokerLink::open(address, network, response_ms_max));
  const auto metadata = TRY(ask_for_topics(link, traffic));
  TRY(ask_for_settings(link, metadata, traffic));
  for (const auto& broker : metadata.brokers) {
    // A single broker is reached at the bootstrap address, because it may advertise a wrong one.
    const kafka::HostPort advertised{broker.host, broker.port};
    auto own = kafka::BrokerLink::open(metadata.brokers.size() == 1 ? address : advertised, network,
                                       response_ms_max);
    if (own && ask_for_offsets(*own, traffic, traffic.cluster)) {
      traffic.cluster.nodes.insert(broker.node_id);
    }
  }
  return {};
}

// Adds the current topics, offsets and settings. Returns a remark if no broker responds.
std::string ask_cluster(const Options& options, Traffic& traffic) {
  const auto addresses = value_or_throw(kafka::parse_bootstrap(options.bootstrap));
  for (const kafka::HostPort& address : addresses) {
    traffic.reachable.insert(kafka::to_string(address));
  }
  if (traffic.model.requests.empty()) {
    return "";
  }
  traffic.cluster.was_asked = traffic.recording.is_live;
  auto network = options.command_config.empty()
                     ? kafka::NetworkConfig()
                     : value_or_throw(kafka::read_security_config(options.command_config));
  // The broker does not record the requests of this client id.
  network.client_id = kafka::evidence::console_client_id;
  network.warns = false;
  network.request_timeout_ms = response_ms_max;
  network.setup_timeout = {response_ms_max, response_ms_max};
  std::string failure;
  for (const kafka::HostPort& address : addresses) {
    const auto asked = ask_brokers(address, network, traffic);
    if (asked) {
      return "";
    }
    failure = asked.error().message;
  }
  return fmt::format(" The current topics, offsets and settings are not known: {}.", failure);
}

nlohmann::json report_for(const Options& options) {
  const bool is_live = !options.live.empty();
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  Recording recording =
      is_live && !std::filesystem::exists(options.live)  // The broker has not started yet.
          ? Recording()
          : value_or_throw(read_recording(is_live ? options.live : options.recording, is_live));
  recording.is_live = is_live;
  if (is_live) {
    // The recording may have grown while it was read, so its end may be later than `now`.
    recording.to_us = std::max<int64_t>(recording.to_us, now / std::chrono::microseconds(1));
  } else if (recording.entries.empty() && std::filesystem::is_directory(options.recording)) {
    throw std::runtime_error(options.recording + " has no live recording; name a recording's file");
  }
  const auto& entries = recording.entries;
  History history =
      std::ranges::count(entries, kafka::evidence::Type::Run, &kafka::evidence::Entry::type) > 0
          ? value_or_throw(read_history(entries))
          : History{value_or_throw(kafka::evidence::history_of(entries))};
  Traffic traffic(std::move(recording), std::move(history));
  const std::string remark = options.bootstrap.empty() ? "" : ask_cluster(options, traffic);
  return report_on(traffic, options.bootstrap, options.command_config, remark);
}

}  // namespace
}  // namespace kraftlab::diagnoses

int main(int argc, char** argv) {
  using namespace kraftlab;
  diagnoses::Options options;
  CLI::App app{"Explains common problems of Kafka clients from their recorded requests"};
  CLI::App* source = app.add_option_group("source")->require_option(1);
  source->add_option("recording", options.recording, "a file, or the folder of a live recording");
  source->add_option("--live", options.live, "the folder of a recording that still grows");
  const CLI::Option* errors =
      source->add_flag("--errors")->description("print the manual's pages of errors");
  app.add_option("--bootstrap", options.bootstrap,
                 "brokers to ask for topics, offsets and settings");
  app.add_option("--command-config", options.command_config, "client properties for TLS or SASL");
  app.add_option("--columns", options.columns, "the width of the text");
  app.add_flag("--json", options.is_json, "as JSON");
  app.add_flag("--brief", options.is_brief, "only the texts of the diagnoses");
  try {
    app.parse(argc, argv);
    if (errors->count() > 0) {
      fmt::print("{}", error_pages());
      return 0;
    }
    const nlohmann::json report = diagnoses::report_for(options);
    fmt::print("{}", options.is_json
                         ? json_line(report) + "\n"
                         : diagnoses::report_text(report, options.columns, options.is_brief));
    return 0;
  } catch (const CLI::ParseError& problem) {
    return app.exit(problem) == 0 ? 0 : 1;
  } catch (const std::exception& problem) {
    print_error(problem.what());
    if (options.is_json) {
      fmt::print("{}\n", json_line(nlohmann::json{{"version", 1}, {"error", problem.what()}}));
    }
    return 1;
  }
}
