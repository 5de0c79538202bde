#include "labs/console/live/routine_entries.h"

#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "broker/evidence/state.h"

namespace kraftlab::console {
namespace {

bool only_reads(std::string_view api) {
  return api == "ApiVersions" || api == "Metadata" || api == "FindCoordinator" ||
         api.ends_with("Fetch") || api.ends_with("Heartbeat") || api.starts_with("List") ||
         api.contains("Describe");
}

}  // namespace

kafka::ApiKey api_of_request(const kafka::evidence::Entry& request) {
  const auto byte = [&](size_t at) { return static_cast<unsigned char>(request.frame[at]); };
  return static_cast<kafka::ApiKey>(request.frame.size() < 2 ? -1 : byte(0) << 8 | byte(1));
}

std::vector<bool> routine_entries(const std::vector<kafka::evidence::Entry>& entries) {
  using kafka::evidence::Type;
  constexpr size_t correlation_id_bytes = 4;
  std::vector<bool> is_routine(entries.size());
  // The index of each read-only request, by connection and sequence number.
  std::map<std::pair<uint64_t, uint64_t>, size_t> requests;
  std::set<std::string_view> responses;
  std::set<uint64_t> to_controllers;  // The connections to a CONTROLLER listener.
  for (size_t i = 0; i < entries.size(); ++i) {
    const kafka::evidence::Entry& entry = entries[i];
    if (entry.type == Type::Request && only_reads(kafka::name(api_of_request(entry)))) {
      requests[{entry.connection, entry.sequence}] = i;
    } else if (entry.type == Type::Response && entry.frame.size() >= correlation_id_bytes) {
      const auto request = requests.extract({entry.connection, entry.sequence});
      const auto body = std::string_view(entry.frame).substr(correlation_id_bytes);
      // Reads from a controller are always routine, because the metadata log grows in an idle
      // cluster too. Other responses with holes are not, because a hole stands for records.
      if (request && (to_controllers.contains(entry.connection) ||
                      (entry.holes.empty() && !responses.insert(body).second))) {
        is_routine[i] = is_routine[request.mapped()] = true;
      }
    } else {
      is_routine[i] = entry.type == Type::Connection || entry.type == Type::Disconnection ||
                      entry.type == Type::Sent || kafka::evidence::kind_of(entry.text).is_internal;
    }
    if (entry.type == Type::Connection && entry.text == "CONTROLLER") {
      to_controllers.insert(entry.connection);
    }
  }
  return is_routine;
}

}  // namespace kraftlab::console
