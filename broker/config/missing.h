// What a configuration lacks before a node can start with it, all at once. Pure.
//
// The usual case is a file from the times of ZooKeeper: a compose file with KAFKA_BROKER_ID and
// KAFKA_ZOOKEEPER_CONNECT, written for the images of confluentinc, bitnami or wurstmeister. Told
// one line at a time, its owner would start the broker five times; so every line that it needs is
// derived from those that are there. With those lines the broker starts, and groups can read.
#pragma once

#include <optional>
#include <string>

#include "broker/config/property_names.h"

namespace kafka {

// nullopt when nothing that has no default is missing.
std::optional<std::string> complaint_about_missing(const ConfigMap& properties,
                                                   const PropertyNames& names);

}  // namespace kafka
