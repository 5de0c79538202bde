#include "broker/config/check_configs.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/pattern.h"
#include "broker/base/text.h"
#include "broker/config/broker_config_checks.h"
#include "broker/config/config_table.h"
#include "broker/config/topic_config.h"

namespace kafka {
namespace {

std::unexpected<Error> refuse(std::string message) {
  return fail(ErrorCode::InvalidRequest, std::move(message));
}

// --- groups

// A group's value lies between the broker's min and max: consumer.session.timeout.ms between
// group.consumer.min.session.timeout.ms and group.consumer.max.session.timeout.ms.
Result<> check_group_limit(std::string_view name, int64_t value, const BrokerConfig& broker) {
  size_t dot = name.find('.');
  std::string_view family = name.substr(0, dot);
  std::string_view rest = name.substr(dot + 1);
  if (rest.starts_with("num.")) {
    rest.remove_prefix(std::string_view("num.").size());
  }
  const auto low = broker.text(fmt::format("group.{}.min.{}", family, rest));
  const auto high = broker.text(fmt::format("group.{}.max.{}", family, rest));
  if ((!low || value >= to_int(*low)) && (!high || value <= to_int(*high))) {
    return {};
  }
  if (low && high) {
    return invalid_config(
        fmt::format("{} must be in the range {} to {} inclusive.", name, *low, *high));
  }
  return invalid_config(fmt::format("{} must be {} than or equal to {}", name,
                                    low ? "greater" : "less", low ? *low : *high));
}

Result<> check_streams_choices(const ConfigMap& values) {
  if (const auto assignor = values.find("streams.assignor.name");
      assignor != values.end() && trim(assignor->second) != "sticky") {
    return invalid_config(
        fmt::format("streams.assignor.name '{}' is not a registered task assignor. Registered "
                    "assignors are: [sticky].",
                    trim(assignor->second)));
  }
  if (const auto tags = values.find("streams.rack.aware.assignment.tags"); tags != values.end()) {
    std::vector<std::string> keys = split_list(tags->second);
    std::ranges::sort(keys);
    if (std::ranges::adjacent_find(keys) != keys.end()) {
      return invalid_config(tags->first + " must not contain duplicate tag keys.");
    }
  }
  return {};
}

// A member must have time for more than one heartbeat before it is given up.
Result<> check_group_timeouts(const ConfigMap& values, const BrokerConfig& broker) {
  for (std::string_view family : {"consumer", "share", "streams"}) {
    auto effective = [&](std::string_view name) {
      auto own = values.find(fmt::format("{}.{}", family, name));
      return to_int(own != values.end() ? own->second
                                        : *broker.text(fmt::format("group.{}.{}", family, name)));
    };
    if (effective("session.timeout.ms") <= effective("heartbeat.interval.ms")) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("{}.session.timeout.ms must be greater than "
                              "{}.heartbeat.interval.ms",
                              family, family));
    }
  }
  return {};
}

// --- client metrics

// What clients can be told apart by.
constexpr std::string_view client_attributes[] = {
    "client_instance_id",    "client_id",
    "client_software_name",  "client_software_version",
    "client_source_address", "client_source_port",
};

bool is_client_pattern(std::string_view pattern) {
  size_t equals = pattern.find('=');
  if (equals == std::string_view::npos ||
      std::ranges::find(client_attributes, trim(pattern.substr(0, equals))) ==
          std::end(client_attributes)) {
    return false;
  }
  // Apache Kafka takes Java's syntax here, which also has lookahead and backreferences.
  return Pattern::parse(pattern.substr(equals + 1)).has_value();
}

// --- brokers

// Keys and certificates belong to one listener each.
bool is_security_config(std::string_view name) {
  constexpr std::string_view per_listener[] = {
      "ssl.key.password",
      "ssl.keystore.certificate.chain",
      "ssl.keystore.key",
      "ssl.keystore.location",
      "ssl.keystore.password",
      "ssl.keystore.type",
      "ssl.truststore.certificates",
      "ssl.truststore.location",
      "ssl.truststore.password",
      "ssl.truststore.type",
  };
  return std::ranges::find(per_listener, name) != std::end(per_listener);
}

// Unknown names are kept for plugins, as in Kafka.
Result<> check_dynamic_names(const ConfigMap& values, bool cluster_wide) {
  std::vector<std::string> read_only, unprefixed, per_broker;
  for (const auto& [name, value] : values) {
    const ConfigDef* def = find_broker_config(name);
    if (def == nullptr) {
      continue;
    }
    if (def->scope == ConfigScope::ReadOnly) {
      read_only.push_back(name);
    }
    if (is_security_config(name)) {
      unprefixed.push_back(name);
    } else if (cluster_wide && def->scope == ConfigScope::PerBroker) {
      per_broker.push_back(name);
    }
  }
  if (!read_only.empty()) {
    return refuse(
        fmt::format("Cannot update these configs dynamically: [{}]", join_with(", ", read_only)));
  }
  if (!unprefixed.empty()) {
    return refuse(
        fmt::format("These security configs can be dynamically updated only per-listener "
                    "using the listener prefix: [{}]",
                    join_with(", ", unprefixed)));
  }
  if (!per_broker.empty()) {
    return refuse(
        fmt::format("Cannot update these configs at default cluster level, broker id "
                    "must be specified: [{}]",
                    join_with(", ", per_broker)));
  }
  return {};
}

// Pools of threads grow to double and shrink to half at most in one step. There are none here; the
// rule stands so that a script meets the same answer as with Apache Kafka.
Result<> check_thread_counts(const BrokerConfig& before, const BrokerConfig& after) {
  for (std::string_view name :
       {"num.io.threads", "num.network.threads", "num.replica.fetchers", "background.threads",
        "num.recovery.threads.per.data.dir", "log.cleaner.threads", "remote.log.reader.threads",
        "remote.log.manager.copier.thread.pool.size",
        "remote.log.manager.expiration.thread.pool.size",
        "remote.log.manager.follower.thread.pool.size"}) {
    int64_t old_count = to_int(*before.text(name));
    int64_t new_count = to_int(*after.text(name));
    if (new_count == old_count) {
      continue;
    }
    if (new_count < 1 || new_count < old_count / 2) {
      return refuse(
          fmt::format("Dynamic thread count update validation failed for {}={}, value "
                      "should be at least half the current value {}",
                      name, new_count, old_count));
    }
    if (new_count > old_count * 2) {
      return refuse(
          fmt::format("Dynamic thread count update validation failed for {}={}, value "
                      "should not be greater than double the current value {}",
                      name, new_count, old_count));
    }
  }
  return {};
}

// Apache Kafka checks this without tiered storage, too. -1 is unlimited; -2 is the same as `whole`.
Result<> check_local_retention(const BrokerConfig& before, const BrokerConfig& after) {
  for (std::string_view unit : {"ms", "bytes"}) {
    const auto limits = [&](const BrokerConfig& config) {
      return std::pair(to_int(*config.text(fmt::format("log.local.retention.{}", unit))),
                       to_int(*topic_config_fallback(fmt::format("retention.{}", unit), config)));
    };
    const auto [local, whole] = limits(after);
    if (limits(before) != limits(after) && whole >= 0 && (local == -1 || local > whole)) {
      return refuse(fmt::format(
          "Invalid value {} for configuration log.local.retention.{}: Value must not be -1, or "
          "more than log.retention.{}={}",
          local, unit, unit, whole));
    }
  }
  return {};
}

// A listener that accepts nobody could not be told to accept again.
Result<> check_connection_limits(const BrokerConfig& before, const BrokerConfig& after) {
  for (const Listener& listener : after.listeners) {
    for (std::string_view name : {"max.connections", "max.connection.creation.rate"}) {
      const auto limit = after.text_for(listener.name, name);
      if (limit != before.text_for(listener.name, name) && to_int(*limit) < 1) {
        return refuse(fmt::format("Invalid {} {}", name, *limit));
      }
    }
  }
  return {};
}

// Listeners can be added and removed. The registration stays as it is until the next start.
Result<> check_listener_changes(const BrokerConfig& before, const BrokerConfig& after) {
  for (const Listener& old : before.listeners) {
    const auto kept = std::ranges::find(after.listeners, old.name, &Listener::name);
    if (kept != after.listeners.end() && kept->protocol != old.protocol) {
      return refuse(
          fmt::format("Security protocol cannot be updated for existing listener {}", old.name));
    }
    if (kept == after.listeners.end() && before.advertised(old.name) != nullptr) {
      const Result<> subset = check_advertised_subset(after);
      return refuse(fmt::format(
          "{}. To remove {}, first leave it out of advertised.listeners, and restart the broker",
          subset ? "Advertised listeners must be a subset of listeners" : subset.error().message,
          old.name));
    }
  }
  return {};
}

Result<> check_reconfiguration(const BrokerConfig& before, const BrokerConfig& after) {
  TRY(check_connection_limits(before, after));
  TRY(check_listener_changes(before, after));
  TRY(check_local_retention(before, after));
  const auto reporters = after.text("metric.reporters");
  if (reporters != before.text("metric.reporters") && reporters != "" &&
      reporters != find_broker_config("metric.reporters")->default_value) {
    return refuse("metric.reporters names Java classes, which this broker cannot load");
  }
  const auto buffer_of = [](const BrokerConfig& config) {
    return std::pair(config.log_cleaner_dedupe_buffer_size, config.log_cleaner_threads);
  };
  if (const Result<> buffer = check_dedupe_buffer(after);
      !buffer && buffer_of(after) != buffer_of(before)) {
    return refuse(buffer.error().message);
  }
  return check_thread_counts(before, after);
}

}  // namespace

Result<> check_group_configs(const ConfigMap& values, const BrokerConfig& broker) {
  for (const auto& [name, value] : values) {
    const ConfigDef* def = find_group_config(name);
    if (def == nullptr) {
      return fail(ErrorCode::InvalidConfig, fmt::format("Unknown group config name: {}", name));
    }
    TRY(check_value(*def, value));
    if (def->type == ConfigType::Int) {
      TRY(check_group_limit(name, to_int(value), broker));
    }
  }
  TRY(check_streams_choices(values));
  return check_group_timeouts(values, broker);
}

Result<> check_client_metrics_configs(const ConfigMap& values) {
  constexpr int64_t interval_min_ms = 100;
  constexpr int64_t interval_max_ms = 3'600'000;
  for (const auto& [name, value] : values) {
    const ConfigDef* def = find_client_metrics_config(name);
    if (def == nullptr) {
      return refuse(fmt::format("Unknown client metrics configuration: {}", name));
    }
    TRY(check_value(*def, value));
    if (name == "interval.ms" &&
        (to_int(value) < interval_min_ms || to_int(value) > interval_max_ms)) {
      return refuse(fmt::format(
          "Invalid value {} for interval.ms, interval must be between 100 and 3600000 (1 hour)",
          value));
    }
    if (name == "match") {
      for (const std::string& pattern : split_list(value)) {
        if (!is_client_pattern(pattern)) {
          return fail(ErrorCode::InvalidConfig,
                      fmt::format("Illegal client matching pattern: {}", pattern));
        }
      }
    }
  }
  return {};
}

ConfigMap clamp_dynamic_configs(ConfigMap values, const BrokerConfig& broker) {
  for (std::string_view family : {"consumer", "share", "streams"}) {
    const auto name = [&](std::string_view bound) {
      return fmt::format("group.{}.{}assignment.interval.ms", family, bound);
    };
    const auto set = values.find(name(""));
    if (set == values.end() || !check_value(*find_broker_config(set->first), set->second)) {
      continue;
    }
    const std::string min = *broker.text(name("min."));
    const std::string max = *broker.text(name("max."));
    if (to_int(set->second) < to_int(min)) {
      set->second = min;
    } else if (to_int(set->second) > to_int(max)) {
      set->second = max;
    }
  }
  return values;
}

Result<> check_dynamic_syntax(const ConfigMap& values, bool cluster_wide) {
  TRY(check_dynamic_names(values, cluster_wide));
  for (const auto& [name, value] : values) {
    const ConfigDef* def = find_broker_config(name);
    if (const Result<> valid = def != nullptr ? check_value(*def, value) : Result<>(); !valid) {
      return refuse(valid.error().message);
    }
  }
  return {};
}

Result<> check_dynamic_configs(const ConfigMap& values, bool cluster_wide,
                               const BrokerConfig& broker) {
  TRY(check_dynamic_names(values, cluster_wide));
  const ConfigLayers& layers = broker.layers();
  Result<BrokerConfig> after = cluster_wide ? broker.with_dynamic(values, layers.broker_dynamic)
                                            : broker.with_dynamic(layers.cluster_dynamic, values);
  if (!after) {
    return refuse(after.error().message);
  }
  if (Result<> supported = check_supported(*after); !supported) {
    return refuse(supported.error().message);
  }
  return check_reconfiguration(broker, *after);
}

}  // namespace kafka
