#include "broker/zookeeper/four_letter_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace kafka::zookeeper {
namespace {

// Clients choose which requests to send by this version number.
constexpr std::string_view server_version = "3.5.9-kraftlab, built on KRaft";

size_t connections(const Status& status) {
  return static_cast<size_t>(std::ranges::count_if(
      status.sessions.all(), [](const auto& one) { return one.second.connection != 0; }));
}

std::string counters(const Status& status) {
  return fmt::format(
      "Received: {}\nSent: {}\nConnections: {}\nOutstanding: {}\nZxid: {:#x}\nMode: standalone\n"
      "Node count: {}\n",
      status.received, status.sent, connections(status), status.outstanding, status.tree.zxid(),
      status.tree.znodes().size());
}

std::string srvr(const Status& status) {
  return fmt::format("Zookeeper version: {}\n{}", server_version, counters(status));
}

std::string stat_with_clients(const Status& status) {
  std::string clients;
  for (const auto& [id, session] : status.sessions.all()) {
    if (session.connection != 0) {
      clients +=
          fmt::format(" /{}[1](recved={},sent={})\n", session.peer, session.received, session.sent);
    }
  }
  return fmt::format("Zookeeper version: {}\nClients:\n{}\n{}", server_version, clients,
                     counters(status));
}

std::string mntr(const Status& status) {
  return fmt::format(
      "zk_version\t{}\nzk_packets_received\t{}\nzk_packets_sent\t{}\nzk_num_alive_connections\t{}\n"
      "zk_outstanding_requests\t{}\nzk_server_state\tstandalone\nzk_znode_count\t{}\n"
      "zk_watch_count\t{}\n",
      server_version, status.received, status.sent, connections(status), status.outstanding,
      status.tree.znodes().size(), status.watches);
}

std::string conf(const Status& status) {
  return fmt::format("clientPort={}\ndataDir={}\nminSessionTimeout={}\nmaxSessionTimeout={}\n",
                     status.config.listeners.front().port, status.config.metadata_log_dir,
                     status.sessions.timeouts().min_ms, status.sessions.timeouts().max_ms);
}

std::string envi(const Status& /*status*/) {
  return fmt::format("Environment:\nzookeeper.version={}\n", server_version);
}

// Tutorials find the live brokers with `echo dump | nc localhost 2181 | grep brokers`.
std::string dump(const Status& status) {
  std::map<int64_t, std::string> paths_by_owner;
  for (const auto& [path, znode] : status.tree.znodes()) {
    if (znode.stat.ephemeral_owner != 0) {
      paths_by_owner[znode.stat.ephemeral_owner] += fmt::format("\t{}\n", path);
    }
  }
  std::string text =
      fmt::format("ephemeral nodes dump:\nSessions with Ephemerals ({}):\n", paths_by_owner.size());
  for (const auto& [owner, paths] : paths_by_owner) {
    text += fmt::format("{:#x}:\n{}", owner, paths);
  }
  return text;
}

struct Word {
  std::string_view letters;
  std::string (*answer)(const Status&);
};
constexpr auto words = std::to_array<Word>({
    {"ruok", [](const Status&) { return std::string("imok"); }},
    {"isro", [](const Status&) { return std::string("rw"); }},
    {"srvr", srvr},
    {"stat", stat_with_clients},
    {"mntr", mntr},
    {"conf", conf},
    {"envi", envi},
    {"dump", dump},
});

}  // namespace

std::optional<std::string> answer_four_letter_word(int32_t length, const Status& status) {
  Writer bytes;
  bytes.int32(length);
  const std::string letters(bytes.bytes().begin(), bytes.bytes().end());
  if (!std::ranges::all_of(letters, [](char letter) { return letter >= 'a' && letter <= 'z'; })) {
    return std::nullopt;
  }
  const auto* const word = std::ranges::find(words, letters, &Word::letters);
  return word != words.end()
             ? word->answer(status)
             : fmt::format("{} is not executed because it is not in the whitelist.\n", letters);
}

}  // namespace kafka::zookeeper
