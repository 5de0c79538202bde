// LostClientsWatch: tells the log about clients that cannot reach the address they are told
// (core/lost_clients.h decides who is one): which listener, what it advertises, what to change.
#pragma once

#include <cstdint>
#include <unordered_set>

#include "broker/core/lost_clients.h"
#include "broker/io/request.h"

namespace kafka {

class Node;

class LostClientsWatch {
 public:
  explicit LostClientsWatch(Node& node) : node_(node) {}

  // Every request that clients send to a broker's listener.
  void on_request(const Request& request);
  void on_disconnect(const Caller& connection);

 private:
  void on_question(const Request& request, bool about_group);
  bool read_topics(const Request& request, ClientQuestion& question) const;
  bool read_group(const Request& request, ClientQuestion& question) const;
  bool leads_all(const std::string& topic) const;
  bool dialed_what_is_advertised(const Caller& connection) const;
  void report(const ClientQuestion& question, const LostClient& client) const;

  Node& node_;
  LostClients clients_;
  std::unordered_set<uint64_t> served_;  // connections that asked for more than a greeting
  uint64_t last_served_ = 0;             // the last one of them: most requests come in rows
};

}  // namespace kafka
