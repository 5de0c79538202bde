#include "broker/evidence/named_topics.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <type_traits>

#include "protocol/api/all.h"

namespace kafka {
namespace {

// Visits a message's fields, and recognizes a topic by the name of its field or its enclosing list.
class TopicSearch {
 public:
  template <class F, class... Rest>
  void operator()(const char* name, const F& field, const Rest&... /*options*/) {
    look(name, field);
  }
  template <class... Rest>
  void tagged(const Rest&... /*field*/) {}

  std::vector<NamedTopic> found;

 private:
  template <class F>
  void look(std::string_view name, const F& field) {
    if constexpr (std::is_same_v<F, std::string> || std::is_same_v<F, Uuid>) {
      note(name, field);
    } else if constexpr (IsOptional<F>::value) {
      if (field) {
        look(name, *field);
      }
    } else if constexpr (IsVector<F>::value) {
      if constexpr (std::is_class_v<typename F::value_type>) {
        for (const auto& element : field) {
          look(name, element);
        }
      }
    } else if constexpr (Struct<F>) {
      const std::string_view outer = std::exchange(list_, name);
      F::wire(field, *this);
      list_ = outer;
    }
  }

  void note(std::string_view field, const std::string& text) {
    const bool is_topic = field == "topic" || field == "resource_name" || field == "topic_name" ||
                          field.ends_with("topic_names") || field == "source_topics" ||
                          (field == "name" && (list_.ends_with("topics") || list_ == "topic_data"));
    if (is_topic && !text.empty() && list_ != "forgotten_topics_data") {
      found.push_back({text, {}});
    }
  }

  void note(std::string_view field, const Uuid& id) {
    if (field == "topic_id" && !id.is_zero() && list_ != "forgotten_topics_data") {
      found.push_back({"", id});
    }
  }

  std::string_view list_;
};

template <class Question>
std::vector<NamedTopic> search_topics(const RequestFrame& request) {
  TopicSearch search;
  if (const auto message = decode<Question>(request.body, request.header.api_version)) {
    Question::wire(*message, search);
  }
  return std::move(search.found);
}

struct TopicNaming {
  ApiKey api;
  std::vector<NamedTopic> (*search)(const RequestFrame&);
};

template <class... Questions>
constexpr std::array namings_of = {TopicNaming{Questions::key, search_topics<Questions>}...};

constexpr auto topic_namings =
    namings_of<ProduceRequest, FetchRequest, ListOffsetsRequest, MetadataRequest,
               OffsetCommitRequest, OffsetFetchRequest, CreateTopicsRequest, DeleteTopicsRequest,
               DeleteRecordsRequest, OffsetForLeaderEpochRequest, AddPartitionsToTxnRequest,
               WriteTxnMarkersRequest, TxnOffsetCommitRequest, DescribeConfigsRequest,
               AlterConfigsRequest, AlterReplicaLogDirsRequest, DescribeLogDirsRequest,
               CreatePartitionsRequest, ElectLeadersRequest, IncrementalAlterConfigsRequest,
               AlterPartitionReassignmentsRequest, ListPartitionReassignmentsRequest,
               OffsetDeleteRequest, AlterPartitionRequest, DescribeProducersRequest,
               ConsumerGroupHeartbeatRequest, DescribeTopicPartitionsRequest,
               ShareGroupHeartbeatRequest, ShareFetchRequest, ShareAcknowledgeRequest,
               StreamsGroupHeartbeatRequest, DescribeShareGroupOffsetsRequest,
               AlterShareGroupOffsetsRequest, DeleteShareGroupOffsetsRequest>;

}  // namespace

bool can_name_topics(ApiKey api) {
  return std::ranges::count(topic_namings, api, &TopicNaming::api) > 0;
}

std::vector<NamedTopic> topics_named_in(const RequestFrame& request) {
  const auto* naming =
      std::ranges::find(topic_namings, ApiKey{request.header.api_key}, &TopicNaming::api);
  return naming != topic_namings.end() ? naming->search(request) : std::vector<NamedTopic>();
}

}  // namespace kafka
