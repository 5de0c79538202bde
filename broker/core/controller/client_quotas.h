// Client quotas: limits for users, client ids and IP addresses, as records (KIP-546, KIP-612).
//
//   entity                        quotas
//   user, client-id, or both      producer_byte_rate, consumer_byte_rate (bytes per second),
//                                 request_percentage, controller_mutation_rate
//   ip                            connection_creation_rate
//
// A null name means the default for its type: <user alice, client-id default> and so on.
//
// Answers list entities and values in the order of Apache Kafka's hash maps: clients' tests rely on it.
#pragma once

#include <vector>

#include "broker/core/controller/image.h"
#include "protocol/api/48_describe_client_quotas.h"
#include "protocol/api/49_alter_client_quotas.h"
#include "protocol/cluster_records.h"

namespace kafka {

DescribeClientQuotasResponse describe_client_quotas(const MetadataImage& image,
                                                    const DescribeClientQuotasRequest& request);

// One entry per entity. All changes of an entity succeed, or none does.
struct QuotaAlteration {
  std::vector<MetadataRecord> records;
  AlterClientQuotasResponse reply;
};
QuotaAlteration alter_client_quotas(const MetadataImage& image,
                                    const AlterClientQuotasRequest& request);
// From the order of the request to that of the answer. An entity that was named twice gets its error.
void order_results(AlterClientQuotasResponse& reply);

}  // namespace kafka
