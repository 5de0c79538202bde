#include "broker/tools/groups/group_commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <regex>

#include "broker/client/common/text.h"
#include "broker/tools/groups/reset.h"

namespace kafka {

namespace {

// The words of --state or --type, in the spelling that Kafka has for them.
std::optional<std::vector<std::string>> known_words(const std::string& text,
                                                    const std::vector<std::string>& allowed) {
  std::vector<std::string> words;
  for (const std::string& item : split(text, ',')) {
    const std::string word = lower_case(trim(item));
    const auto found = std::ranges::find(
        allowed, word, [](const std::string& known) { return lower_case(known); });
    if (found == allowed.end()) {
      return std::nullopt;
    }
    words.push_back(*found);
  }
  return words;
}

// What --delete-offsets says of a partition.
std::string status_text(ErrorCode error) {
  return error == ErrorCode::None
             ? "Successful"
             : "Error: " + server_error(static_cast<int16_t>(error)).to_string();
}

}  // namespace

void print_group_error(std::string_view sentence) {
  fmt::print("\nError: {}\n", sentence);
}

std::string quoted_names(const std::vector<std::string>& names) {
  return fmt::format("'{}'", fmt::join(names, "', '"));
}

ToolResult<std::vector<std::string>> filter_of(const Options& options, std::string_view option,
                                               const std::vector<std::string>& allowed) {
  const std::string text = options.text_or(option, "");
  if (text.empty()) {
    return std::vector<std::string>{};
  }
  const auto words = known_words(text, allowed);
  if (!words) {
    const std::string_view kind = option == "state" ? "state" : "types";
    return tool_failure(usage_complaint, fmt::format("Invalid {} list '{}'. Valid {} are: {}", kind,
                                                     text, option == "state" ? "states" : "types",
                                                     fmt::join(allowed, ", ")));
  }
  return *words;
}

ToolResult<> delete_group_offsets(AdminClient& client, const std::string& group,
                                  const std::vector<std::string>& topics) {
  std::vector<TopicPartition> partitions;
  std::vector<std::string> missing;
  for (const std::string& argument : topics) {
    auto named = named_partitions(client, {argument});
    if (!named && named.error().code == ErrorCode::UnknownTopicOrPartition) {
      missing.push_back(argument);
    } else if (!named) {
      return std::unexpected(std::move(named.error()));
    } else {
      partitions.insert(partitions.end(), named->begin(), named->end());
    }
  }
  std::ranges::sort(partitions);
  auto deleted = TRY(delete_offsets(client, group, partitions));
  const bool all_well = std::ranges::all_of(
      deleted.partitions, [](const auto& entry) { return entry.second == ErrorCode::None; });
  if (deleted.error != ErrorCode::None) {
    print_group_error(server_error(static_cast<int16_t>(deleted.error)).message);
  } else if (all_well) {
    fmt::print("Request succeeded for deleting offsets from group {}.\n", group);
  } else {
    print_group_error("Encountered some partition-level error, see the follow-up details.");
  }
  fmt::print("\n{:<15} {:<10} {:<15}\n", "TOPIC", "PARTITION", "STATUS");
  for (const TopicPartition& partition : partitions) {
    const auto found = deleted.partitions.find(partition);
    const ErrorCode error = found == deleted.partitions.end() ? deleted.error : found->second;
    fmt::print("{:<15} {:<10} {:<15}\n", partition.topic, partition.partition, status_text(error));
  }
  for (const std::string& topic : missing) {
    fmt::print("{:<15} {:<10} {:<15}\n", topic, "-",
               status_text(ErrorCode::UnknownTopicOrPartition));
  }
  return {};
}

bool is_internal_name(const std::string& topic, const std::string& application) {
  static const std::regex ending(
      ".*(-changelog|-repartition|-subscription-registration-topic|-subscription-response-topic)|"
      ".+-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-[0-9]+-topic");
  return topic.starts_with(application + "-") && std::regex_match(topic, ending);
}

}  // namespace kafka
