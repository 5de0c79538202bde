// Quotas: measures what clients use, and compares it with their limits.
//
//   quota                      counts                                    above it
//   producer_byte_rate         bytes of Produce requests per second      the client waits
//   consumer_byte_rate         bytes of records in Fetch answers         an answer without records,
//                                                                        and the client waits
//   request_percentage         time of the core thread; 100: all of it   the client waits, 1 s at most
//   controller_mutation_rate   partitions created and deleted            THROTTLING_QUOTA_EXCEEDED
//   connection_creation_rate   new connections of an address             closed after a while
//
// A client that has to wait is told so (throttle_time_ms), and the broker does not read from its
// connection until the time is over (KIP-219; node/clients/client_throttle.h). Each broker enforces
// the limit by itself: a client that writes to three brokers may write three times as much.
//
// A kind of quota that is not set is not measured. Pure: the caller passes the time.
// Note: notes/quotas.md
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/core/quota/last_used.h"
#include "broker/core/quota/quota_table.h"
#include "broker/core/quota/rates.h"

namespace kafka {

// What a client's use is measured for. Mutations and connections have functions of their own below.
enum class QuotaType : uint8_t { Produce, Fetch, Request };

class Quotas {
 public:
  static constexpr size_t clients_max = 10'000;  // measured for each kind of quota

  Quotas(const QuotaWindow& window, const QuotaWindow& mutation_window)
      : window_(window), mutation_window_(mutation_window) {}

  // Limits change at once. What was measured so far stays.
  void set(const MetadataImage::QuotaMap& quotas);
  // An `ip` entity may be a host name, or any spelling of an address. The caller looks them up.
  std::set<std::string> hosts() const;
  void set_addresses(const std::map<std::string, std::string>& address_of_host);

  bool has(QuotaType type) const { return !of(type).table.empty(); }
  bool has_mutations() const { return !mutation_table_.empty(); }
  bool has_connections() const { return default_connections_ || !connections_of_.empty(); }

  // Adds to what the client has used. Returns how long it has to wait, in milliseconds.
  int32_t charge(QuotaType type, const QuotaClient& client, double amount, int64_t now_ms);
  void take_back(QuotaType type, const QuotaClient& client, double amount, int64_t now_ms);
  // The most that fits into the limit after a time without use; nullopt: there is no limit.
  std::optional<double> most_at_once(QuotaType type, const QuotaClient& client) const;

  void take_mutations(const QuotaClient& client, double partitions, int64_t now_ms);
  int32_t mutations_wait_ms(const QuotaClient& client, int64_t now_ms);

  // Counts a new connection if the address may have it. Otherwise returns how long to wait.
  int32_t connect(const std::string& address, int64_t now_ms);

 private:
  struct Measured {
    QuotaTable table;
    LastUsed<QuotaSharers, SampledRate> rates{clients_max};
  };
  Measured& of(QuotaType type) { return measured_[static_cast<size_t>(type)]; }
  const Measured& of(QuotaType type) const { return measured_[static_cast<size_t>(type)]; }
  int32_t longest_wait_ms(QuotaType type) const;

  QuotaWindow window_;
  QuotaWindow mutation_window_;
  std::array<Measured, 3> measured_;
  QuotaTable mutation_table_;
  LastUsed<QuotaSharers, TokenBucket> mutations_{clients_max};
  std::optional<double> default_connections_;
  std::map<std::string, double> connections_of_host_;
  std::map<std::string, double> connections_of_;  // by address
  LastUsed<std::string, SampledRate> connections_{clients_max};
};

}  // namespace kafka
