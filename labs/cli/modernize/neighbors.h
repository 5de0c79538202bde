// The services of a compose file that are neither Kafka nor ZooKeeper. Pure.
#pragma once

#include <vector>

#include "labs/cli/modernize/cluster.h"

namespace kraftlab {

// Whether a variable or a command of the service names the cluster's ZooKeeper.
bool asks_zookeeper(const Service& service, const OldCluster& cluster);

// Whether the service stores its own data in ZooKeeper, as Solr and HBase do.
bool keeps_data_in_zookeeper(const Service& service);

// Points the service at a broker where that is possible. Returns true if it still needs ZooKeeper.
bool change_neighbor(const Service& service, const OldCluster& cluster, ComposeChanges& changes);

// Adds a service that creates the topics of KAFKA_CREATE_TOPICS, which the broker's old image
// created.
void add_topics_service(const Service& broker, const std::string& name, const OldCluster& cluster,
                        ComposeChanges& changes);

}  // namespace kraftlab
