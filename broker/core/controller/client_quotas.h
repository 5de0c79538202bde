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

#include <string_view>
#include <vector>

#include "broker/config/config_def.h"
#include "broker/core/controller/image.h"
#include "protocol/api/48_describe_client_quotas.h"
#include "protocol/api/49_alter_client_quotas.h"
#include "protocol/cluster_records.h"

namespace kafka {

struct QuotaKey {
  std::string_view name;
  ConfigType type;
  bool of_ip = false;
};
inline constexpr QuotaKey quota_keys[] = {{"connection_creation_rate", ConfigType::Int, true},
                                          {"consumer_byte_rate", ConfigType::Long},
                                          {"controller_mutation_rate", ConfigType::Double},
                                          {"producer_byte_rate", ConfigType::Long},
                                          {"request_percentage", ConfigType::Double}};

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
