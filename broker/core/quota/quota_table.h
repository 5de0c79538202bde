// QuotaTable: which quota applies to a client. One table for each kind of quota.
//
// Quotas are set for users, client ids, or pairs of them, by name or as a default. The first of
// these that exists applies, as in Apache Kafka:
//
//      user        client-id     who shares the limit
//   1  alice       etl           alice's clients named etl
//   2  alice       <default>     alice's clients of the same name
//   3  alice                     all clients of alice
//   4  <default>   etl           as 1: a default is a limit for each, never for all together
//   5  <default>   <default>     as 2
//   6  <default>                 as 3
//   7              etl           all clients named etl, whoever their user is
//   8              <default>     all clients of the same name
//
// A client without a client.id has only the quotas of its user.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/core/controller/image.h"

namespace kafka {

// On a listener without authentication, every client is the user ANONYMOUS.
struct QuotaClient {
  std::string_view user;
  std::string_view client_id;
};

// User and client id; empty where it does not matter.
using QuotaSharers = std::pair<std::string, std::string>;

struct Quota {
  double limit = 0;
  QuotaSharers sharers;  // their use is added up
};

class QuotaTable {
 public:
  // Takes the quotas with this name (producer_byte_rate...) out of the metadata.
  void set(const MetadataImage::QuotaMap& quotas, const std::string& name);

  bool empty() const { return empty_; }
  std::optional<Quota> find(const QuotaClient& client) const;

 private:
  using Limits = std::map<QuotaSharers, double>;

  std::array<Limits, 8> levels_;  // a default has an empty name
  bool empty_ = true;
};

}  // namespace kafka
