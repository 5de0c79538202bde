// The answer to a Metadata request, made of the committed metadata topic by topic.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/handlers/access.h"
#include "broker/handlers/partition_view.h"
#include "protocol/api/03_metadata.h"

namespace kafka {

// Topics are added one at a time, so that other requests can run in between. The image may change
// meanwhile: each topic is described as it was when it was added.
class MetadataAnswer {
 public:
  // `listener` is the one the client came in on: it is told the addresses of that listener. The
  // request has to outlive the answer. If the broker `creates_topics`, a missing one needs the right to.
  MetadataAnswer(const MetadataRequest& request, int16_t version, std::string_view listener,
                 Access access = {}, bool creates_topics = false);

  // False when there is nothing left to add.
  bool add_next(const MetadataImage& image);
  // Adds brokers and cluster, as they are at the end. Fenced brokers are omitted, unless they were
  // fenced a moment ago (core/replica/departures.h).
  MetadataResponse finish(const MetadataImage& image,
                          const std::function<bool(int32_t)>& still_listed) &&;

 private:
  bool add_next_of_all(const MetadataImage& image);
  bool add_next_id(const MetadataImage& image);
  bool add_next_name(const MetadataImage& image);
  void add_failed(ErrorCode error, std::optional<std::string> name, const Uuid& id);
  void add_denied(std::optional<std::string> name, const Uuid& id);
  bool may_create(std::string_view name) const;
  void add_topic(const TopicImage& topic, const MetadataImage& image);
  void add_operations(MetadataResponse::MetadataResponseTopic& topic) const;

  const MetadataRequest& request_;
  ViewRules rules_;
  Access access_;
  bool creates_topics_;
  bool refused_ = false;  // the request contradicts itself
  bool all_ = false;
  std::optional<std::string> last_;  // when listing all topics: the last one added
  // The requested topics, each once: ids sorted, or names in the request's order.
  std::set<Uuid> ids_;
  bool by_id_ = false;
  size_t next_ = 0;
  std::unordered_set<std::string_view> answered_;
  MetadataResponse response_;
};

// The first `max` topics of an answer that do not exist and could be created.
std::vector<std::string> missing_topics(const MetadataResponse& response, size_t max);

}  // namespace kafka
