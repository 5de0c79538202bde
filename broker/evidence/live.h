// A live recording: what a broker keeps of its latest requests, for the console. Unlike the evidence
// of a graded run it has no end, so it rolls over. It is a folder of evidence files (format.h) that
// are called NODE-START-PART:
//
//   1-1-1   1-1-2   1-1-3 ...   2-1-1 ...      START: the how-many-th time that the node was started
//
// The recorder begins the next part when one is live_part_bytes long, and deletes the node's oldest
// parts beyond live_bytes_max. Each part can be read without the ones before it: it begins with the
// connections that are open and their logins, and with the broker's state.
//
// What the console itself asks is left out, or the page would show little else. Only live recordings
// leave it out: in a graded run any program could call itself the console.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "broker/evidence/peer_process.h"
#include "protocol/result.h"

namespace kafka::evidence {

inline constexpr size_t live_part_bytes = 4u << 20;
inline constexpr size_t live_bytes_max = 64u << 20;  // of one node
inline constexpr std::string_view console_client_id = "kraftlab-console";

struct PartName {
  int node = 0;
  int start = 0;
  int part = 0;

  auto operator<=>(const PartName&) const = default;
};

std::string to_string(const PartName& name);
std::optional<PartName> parse_part_name(const std::string& file_name);

// The files of one node's recording. They stay when the node stops.
class LiveFiles {
 public:
  // Makes the folder if it is missing.
  static Result<LiveFiles> open(const std::string& folder, int node);

  // Opens the next part to append, and deletes the oldest parts. The caller closes it.
  Result<int> next();
  std::string path() const;  // of the part that was opened last

 private:
  LiveFiles(std::string folder, PartName last) : folder_(std::move(folder)), last_(last) {}

  void delete_oldest() const;

  std::string folder_;
  PartName last_;
};

// Keeps a client that is refused without pause from filling the recording: in each second, a denial
// passes once, and only a few different ones do.
class DenialLimit {
 public:
  static constexpr size_t per_second = 16;

  bool passes(const std::string& line, int64_t time_us);

 private:
  int64_t since_us_ = 0;
  std::set<std::string> passed_;
};

// The open connections, and which of them are recorded. Whose a connection is shows in its first
// request, so it is recorded from then on.
class LiveConnections {
 public:
  struct Connection {
    std::string listener;
    std::string peer;
    PeerProcess process = {};
    enum { Silent, Recorded, OfConsole } state = Silent;
    std::string login = {};  // the line of its last Login
    DenialLimit denials = {};
  };

  void opened(uint64_t id, Connection connection) { open_[id] = std::move(connection); }
  // The connection if this is the first request that is recorded of it, else null.
  const Connection* first_request(uint64_t id, std::span<const uint8_t> frame);
  bool is_recorded(uint64_t id) const;
  Connection* find(uint64_t id);  // null if it is not open
  void closed(uint64_t id) { open_.erase(id); }

  const std::unordered_map<uint64_t, Connection>& open() const { return open_; }

 private:
  std::unordered_map<uint64_t, Connection> open_;
};

}  // namespace kafka::evidence
