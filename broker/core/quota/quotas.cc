#include "broker/core/quota/quotas.h"

#include <algorithm>
#include <ranges>

#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr std::array<std::string_view, 3> names = {"producer_byte_rate", "consumer_byte_rate",
                                                   "request_percentage"};

}  // namespace

void Quotas::set(const MetadataImage::QuotaMap& quotas) {
  for (size_t i = 0; i < names.size(); ++i) {
    measured_[i].table.set(quotas, std::string(names[i]));
    if (measured_[i].table.empty()) {
      measured_[i].rates.clear();
    }
  }
  mutation_table_.set(quotas, "controller_mutation_rate");
  default_connections_.reset();
  connections_of_host_.clear();
  for (const auto& [entity, values] : quotas) {
    const auto limit = values.find("connection_creation_rate");
    if (limit == values.end() || entity.front().first != "ip") {
      continue;
    }
    if (const auto& host = entity.front().second) {
      connections_of_host_[*host] = limit->second;
    } else {
      default_connections_ = limit->second;
    }
  }
  connections_of_ = connections_of_host_;
}

std::set<std::string> Quotas::hosts() const {
  const auto names = std::views::keys(connections_of_host_);
  return {names.begin(), names.end()};
}

void Quotas::set_addresses(const std::map<std::string, std::string>& address_of_host) {
  for (const auto& [host, address] : address_of_host) {
    if (const auto limit = connections_of_host_.find(host); limit != connections_of_host_.end()) {
      connections_of_.try_emplace(address, limit->second);
    }
  }
}

int32_t Quotas::charge(QuotaType type, const QuotaClient& client, double amount, int64_t now_ms) {
  Measured& measured = of(type);
  const auto quota = measured.table.empty() ? std::nullopt : measured.table.find(client);
  if (!quota) {
    return 0;
  }
  SampledRate& rate = measured.rates[quota->sharers];
  rate.record(amount, now_ms, window_);
  return std::min(rate.wait_ms(quota->limit, now_ms, window_), longest_wait_ms(type));
}

void Quotas::take_back(QuotaType type, const QuotaClient& client, double amount, int64_t now_ms) {
  (void)charge(type, client, -amount, now_ms);
}

// One expensive request must not silence its client for minutes.
int32_t Quotas::longest_wait_ms(QuotaType type) const {
  return type == QuotaType::Request ? window_.wait_ms_max() : INT32_MAX;
}

std::optional<double> Quotas::most_at_once(QuotaType type, const QuotaClient& client) const {
  const QuotaTable& table = of(type).table;
  const auto quota = table.empty() ? std::nullopt : table.find(client);
  if (!quota) {
    return std::nullopt;
  }
  return quota->limit * static_cast<double>(mul_sat(window_.samples - 1, window_.sample_ms)) / 1000;
}

void Quotas::take_mutations(const QuotaClient& client, double partitions, int64_t now_ms) {
  if (const auto quota = mutation_table_.find(client)) {
    mutations_[quota->sharers].take(partitions, quota->limit, now_ms, mutation_window_);
  }
}

int32_t Quotas::mutations_wait_ms(const QuotaClient& client, int64_t now_ms) {
  const auto quota = mutation_table_.find(client);
  return quota ? mutations_[quota->sharers].wait_ms(quota->limit, now_ms, mutation_window_) : 0;
}

int32_t Quotas::connect(const std::string& address, int64_t now_ms) {
  const auto own = connections_of_.find(address);
  const auto limit = own == connections_of_.end() ? default_connections_ : own->second;
  if (!limit) {
    return 0;
  }
  SampledRate& rate = connections_[address];
  rate.record(1, now_ms, window_);
  const int32_t wait_ms = rate.wait_ms(*limit, now_ms, window_);
  if (wait_ms > 0) {
    rate.record(-1, now_ms, window_);  // it does not get the connection
  }
  // Apache Kafka's idle acceptor closes such connections every 500 ms. With the exact wait, a client
  // that connects in a loop would get one refusal for each connection, at twice the rate.
  constexpr int32_t step_ms = 500;
  const int64_t rounded_ms = (int64_t{wait_ms} + step_ms - 1) / step_ms * step_ms;
  return static_cast<int32_t>(std::min<int64_t>(rounded_ms, window_.wait_ms_max()));
}

}  // namespace kafka
