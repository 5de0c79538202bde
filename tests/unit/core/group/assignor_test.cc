// Server-side assignors: the answers of Apache Kafka's to the same groups, and what must hold for any.
#include "broker/core/group/consumer/assignor.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <random>
#include <sstream>

#include "broker/core/group/consumer/topics.h"
#include "tests/support/source_folder.h"

namespace kafka::test {
namespace {

// "1:0,2;3:1", or "-" for nothing.
PartitionSet partitions_in(const std::string& text) {
  PartitionSet set;
  std::istringstream topics(text == "-" ? "" : text);
  for (std::string topic; std::getline(topics, topic, ';');) {
    const size_t colon = topic.find(':');
    std::istringstream numbers(topic.substr(colon + 1));
    for (std::string number; std::getline(numbers, number, ',');) {
      set[Uuid{0, std::stoull(topic)}].insert(std::stoi(number));
    }
  }
  return set;
}

// One question of the file, and Apache Kafka's answer.
struct AskedGroup {
  std::string assignor;
  std::map<std::string, std::string> instances;
  std::map<std::string, SubscribedTopics> topics;
  std::map<std::string, PartitionSet> assigned;
  std::map<std::string, PartitionSet> answer;
  AssignorInput input;

  void read(const std::string& line);
  std::map<std::string, PartitionSet> ask();
};

void AskedGroup::read(const std::string& line) {
  std::istringstream words(line);
  std::string kind, name, instance, ids, partitions;
  words >> kind >> name;
  if (kind == "member") {
    words >> instance >> ids >> partitions;
    std::istringstream list(ids);
    for (std::string id; std::getline(list, id, ',');) {
      topics[name].push_back(Uuid{0, std::stoull(id)});
    }
    instances[name] = instance;
    assigned[name] = partitions_in(partitions);
  } else if (kind == "gets") {
    words >> partitions;
    answer[name] = partitions_in(partitions);
  } else if (kind == "topics") {
    for (std::string topic = name; !topic.empty(); topic.clear(), words >> topic) {
      input.partition_count[Uuid{0, std::stoull(topic)}] =
          std::stoi(topic.substr(topic.find(':') + 1));
    }
  } else {
    assignor = name;
  }
}

std::map<std::string, PartitionSet> AskedGroup::ask() {
  for (const auto& [member, subscribed] : topics) {
    const std::string& instance = instances.at(member);
    input.members.push_back(
        {member, instance == "-" ? std::nullopt : std::optional<std::string_view>(instance),
         std::make_shared<const SubscribedTopics>(subscribed), &assigned.at(member)});
  }
  const TargetAssignments targets = find_assignor(assignor)(input);
  std::map<std::string, PartitionSet> got;
  for (size_t i = 0; i < targets.size(); ++i) {
    got[std::string(input.members[i].id)] = targets[i];
  }
  return got;
}

std::vector<AskedGroup> asked_groups() {
  std::ifstream in(source_folder() / "tests/golden/groups/assignors.txt");
  std::vector<AskedGroup> groups;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("assignor ")) {
      groups.emplace_back();
    }
    groups.back().read(line);
  }
  return groups;
}

TEST(Assignor, AnswersLikeApacheKafka) {
  size_t number = 0;
  for (AskedGroup& group : asked_groups()) {
    EXPECT_EQ(group.ask(), group.answer) << group.assignor << ", group " << number;
    ++number;
  }
  EXPECT_EQ(number, 160u);
}

TEST(Assignor, EveryPartitionHasOneOwner) {
  for (AskedGroup& group : asked_groups()) {
    std::map<Uuid, std::map<int32_t, int>> owners;
    for (const auto& [member, partitions] : group.ask()) {
      for (const auto& [topic, numbers] : partitions) {
        EXPECT_EQ(std::ranges::count(group.topics.at(member), topic), 1);
        for (const int32_t number : numbers) {
          EXPECT_EQ(++owners[topic][number], 1);
        }
      }
    }
    for (const auto& [topic, count] : group.input.partition_count) {
      EXPECT_EQ(static_cast<int32_t>(owners[topic].size()), count);
    }
  }
}

TEST(Assignor, AnyEarlierTargetsLeadToOneOwnerForEachPartition) {
  std::mt19937 random(1);
  for (AskedGroup& group : asked_groups()) {
    for (auto& [member, partitions] : group.assigned) {
      for (const auto& [topic, count] : group.input.partition_count) {
        for (int32_t partition = -2; partition < count + 2; ++partition) {
          if (random() % 2 == 0) {
            partitions[topic].insert(partition);
          }
        }
      }
    }
    PartitionSet owned;
    for (const auto& [member, partitions] : group.ask()) {
      for (const auto& [topic, numbers] : partitions) {
        for (const int32_t number : numbers) {
          EXPECT_TRUE(owned[topic].insert(number).second);
        }
      }
    }
    for (const auto& [topic, numbers] : owned) {
      EXPECT_EQ(*numbers.begin(), 0);
      EXPECT_EQ(std::ssize(numbers), group.input.partition_count.at(topic));
    }
  }
}

TEST(Assignor, AnUnknownNameHasNone) {
  EXPECT_EQ(find_assignor("sticky"), nullptr);
}

// The number that org.apache.kafka.coordinator.group.Utils computes for the same topic.
TEST(MetadataHash, IsTheOneThatApacheKafkaStores) {
  MetadataImage image;
  RegisterBrokerRecord broker;
  broker.broker_id = 7;
  broker.rack = "r1";
  ASSERT_TRUE(image.apply(broker).has_value());
  ASSERT_TRUE(image.apply(TopicRecord{"orders", Uuid{1, 2}}).has_value());
  PartitionRecord partition;
  partition.partition_id = 0;
  partition.topic_id = Uuid{1, 2};
  partition.replicas = partition.isr = {7};
  partition.leader = 7;
  partition.directories = {Uuid{0, 1}};
  ASSERT_TRUE(image.apply(partition).has_value());
  EXPECT_EQ(metadata_hash({"orders", "absent"}, image), -6998271790115792560);
  EXPECT_EQ(metadata_hash({"absent"}, image), 0);
}

TEST(TopicPattern, MatchesWholeNames) {
  MetadataImage image;
  for (const char* name : {"orders", "orders-eu", "payments"}) {
    ASSERT_TRUE(
        image.apply(TopicRecord{name, Uuid{0, std::hash<std::string>()(name)}}).has_value());
  }
  EXPECT_EQ(topics_matching("orders.*", image), (std::vector<std::string>{"orders", "orders-eu"}));
  EXPECT_EQ(topics_matching("order", image), std::vector<std::string>());
  EXPECT_TRUE(check_pattern("(?i)ORDERS|pay.+").has_value());
  EXPECT_EQ(check_pattern("orders(").error().code, ErrorCode::InvalidRegularExpression);
  EXPECT_TRUE(check_pattern("(a{10}){100}").has_value());
  EXPECT_EQ(check_pattern("(a{11}){100}").error().code, ErrorCode::InvalidRegularExpression);
  EXPECT_EQ(check_pattern("(?=orders)").error().code, ErrorCode::InvalidRegularExpression);
}

}  // namespace
}  // namespace kafka::test
