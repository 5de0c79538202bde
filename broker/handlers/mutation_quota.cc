#include "broker/handlers/mutation_quota.h"

#include <algorithm>
#include <variant>

#include "broker/core/controller/image.h"
#include "broker/core/quota/quotas.h"
#include "broker/node/clients/client_throttle.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

size_t partitions_in(const MetadataRecord& record, const MetadataImage& image) {
  if (const auto* removed = std::get_if<RemoveTopicRecord>(&record)) {
    const TopicImage* topic = image.topic(removed->topic_id);
    return topic == nullptr ? 0 : topic->partitions.size();
  }
  return std::holds_alternative<PartitionRecord>(record) ? 1 : 0;
}

}  // namespace

MutationQuota::MutationQuota(Node& node, const Request& request, int16_t strict_since)
    : strict_(request.version() >= strict_since) {
  if (node.quotas().has_mutations() && !request.caller->exempt_from_quotas) {
    const QuotaClient client = quota_client(*request.caller);
    node_ = &node;
    user_ = client.user;
    client_id_ = client.client_id;
  }
}

Result<> MutationQuota::charge(const std::vector<MetadataRecord>& records) {
  size_t partitions = 0;
  for (const MetadataRecord& record : records) {
    partitions += partitions_in(record, node_->image());
  }
  const QuotaClient client{user_, client_id_};
  const int64_t now_ms = node_->now_ms();
  Quotas& quotas = node_->quotas();
  const int32_t owed_ms = quotas.mutations_wait_ms(client, now_ms);
  if (strict_ && owed_ms > 0) {
    waits_until_ms_ = now_ms + owed_ms;
    return fail(ErrorCode::ThrottlingQuotaExceeded, "The throttling quota has been exceeded.");
  }
  quotas.take_mutations(client, static_cast<double>(partitions), now_ms);
  if (!strict_) {
    waits_until_ms_ = now_ms + quotas.mutations_wait_ms(client, now_ms);
  }
  return {};
}

int32_t MutationQuota::throttle_time_ms() const {
  return node_ == nullptr
             ? 0
             : static_cast<int32_t>(std::max<int64_t>(0, waits_until_ms_ - node_->now_ms()));
}

}  // namespace kafka
