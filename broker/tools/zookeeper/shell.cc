// zookeeper-shell.sh HOST:PORT [COMMAND]: reads ZooKeeper's tree with ls, get and stat.
//
// Output and exit statuses are those of Kafka 2.8's script, with ZooKeeper 3.5: scripts take its
// last line. Without COMMAND it reads commands from stdin, and exits with the last one's status.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <iomanip>
#include <iostream>
#include <sstream>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/tools.h"
#include "broker/tools/zookeeper/brokers.h"

namespace kafka {

namespace {

constexpr int command_not_found = 127;
constexpr std::string_view metadata_log_advice =
    "Kafka 4 keeps its metadata in a log; read it: bin/kafka-dump-log.sh "
    "--cluster-metadata-decoder --files <log.dirs>/__cluster_metadata-0/00000000000000000000.log";

struct ShellCommand {
  std::string_view name;
  std::string_view flags;
  std::string_view usage;
};

constexpr auto shell_commands = std::to_array<ShellCommand>({
    {"get", "s", "get [-s] path"},
    {"ls", "sR", "ls [-s] [-R] path"},
    {"stat", "", "stat path"},
});

constexpr auto other_shell_commands = std::to_array<std::string_view>(
    {"addauth",  "close",         "config",  "connect",   "create", "delete",       "deleteall",
     "delquota", "getAcl",        "history", "listquota", "ls2",    "printwatches", "reconfig",
     "redo",     "removewatches", "rmr",     "set",       "setAcl", "setquota",     "sync"});

struct ShellRequest {
  std::string_view command;
  std::string flags;
  std::string path;
};

std::string java_date(int64_t ms) {
  const std::time_t seconds = ms / 1000;
  std::tm local{};
  std::array<char, 64> text{};
  ::localtime_r(&seconds, &local);
  return {text.data(), std::strftime(text.data(), text.size(), "%a %b %d %H:%M:%S %Z %Y", &local)};
}

std::string stat_lines(const zookeeper::Stat& stat) {
  const auto hex = [](int64_t id) { return fmt::format("{:#x}", static_cast<uint64_t>(id)); };
  return fmt::format(
      "cZxid = {}\nctime = {}\nmZxid = {}\nmtime = {}\npZxid = {}\ncversion = {}\n"
      "dataVersion = {}\naclVersion = {}\nephemeralOwner = {}\ndataLength = {}\nnumChildren = {}\n",
      hex(stat.czxid), java_date(stat.ctime), hex(stat.mzxid), java_date(stat.mtime),
      hex(stat.pzxid), stat.cversion, stat.version, stat.aversion, hex(stat.ephemeral_owner),
      stat.data_length, stat.num_children);
}

// Returns the output of `ls -R`: all children of a znode, and then the subtree of each child.
Result<std::string> subtree_lines(zookeeper::Client& client, const std::string& root) {
  std::string lines = root + "\n";
  for (Words pending = {root}; !pending.empty();) {
    const std::string parent = std::move(pending.back());
    pending.pop_back();
    auto children = client.get_children(parent);
    if (!children && (parent == root || !zookeeper::is_no_node(children.error()))) {
      return std::unexpected(children.error());
    }
    // A znode that was deleted meanwhile has no children.
    Words paths = children.value_or(Words{});
    std::ranges::sort(paths);
    for (std::string& path : paths) {
      path.insert(0, parent == "/" ? parent : parent + "/");
      lines += path + "\n";
    }
    pending.insert(pending.end(), paths.rbegin(), paths.rend());
  }
  return lines;
}

Result<std::string> shell_output(zookeeper::Client& client, const ShellRequest& request) {
  if (request.flags.contains('R')) {
    return subtree_lines(client, request.path);
  }
  const bool with_stat = request.command == "stat" || request.flags.contains('s');
  if (request.command == "get") {
    const auto znode = TRY(client.get_data(request.path));
    return (znode.data.empty() ? "null" : znode.data) + "\n" +
           (with_stat ? stat_lines(znode.stat) : "");
  }
  std::string lines;
  if (request.command == "ls") {
    Words children = TRY(client.get_children(request.path));
    std::ranges::sort(children);
    lines = fmt::format("[{}]\n", join_with(", ", children));
  }
  if (with_stat) {
    const auto stat = TRY(client.exists(request.path));
    lines += stat_lines(stat);
  }
  return lines;
}

Result<ShellRequest> parse_shell_request(const ShellCommand& command, const Words& words) {
  const auto refuse = [](std::string why) {
    return fail(ErrorCode::InvalidRequest, std::move(why));
  };
  ShellRequest request{command.name, {}, {}};
  for (size_t i = 1; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "-w" || (!request.path.empty() && !word.starts_with('-'))) {
      return refuse(fmt::format("This shell sets no watches. Use: {}", command.usage));
    }
    if (!word.starts_with('-')) {
      request.path = word;
    } else if (word.find_first_not_of(command.flags, 1) == std::string::npos) {
      request.flags += word.substr(1);
    } else {
      return refuse("org.apache.commons.cli.UnrecognizedOptionException: Unrecognized option: " +
                    word);
    }
  }
  const std::string& path = request.path;
  if (path.empty()) {
    return refuse(std::string(command.usage));
  }
  if (!path.starts_with('/')) {
    return refuse("Path must start with / character");
  }
  if (path.size() > 1 && path.ends_with('/')) {
    return refuse("Path must not end with / character");
  }
  if (const size_t at = path.find("//"); at != std::string::npos) {
    return refuse(fmt::format("Invalid path string \"{}\" caused by empty node name specified @{}",
                              path, at + 1));
  }
  return request;
}

int explain_shell_command(const std::string& name) {
  if (std::ranges::find(other_shell_commands, name) != other_shell_commands.end()) {
    print_error(
        "This shell has no {}: it only reads, with ls, get and stat. Change topics and settings "
        "with kafka-topics.sh and kafka-configs.sh.\n",
        name);
    return 1;
  }
  print_error("ZooKeeper -server host:port cmd args\n");
  for (const ShellCommand& command : shell_commands) {
    print_error("\t{}\n", command.usage);
  }
  print_error("\tquit\n{}\n",
              name == "help" ? std::string(metadata_log_advice) : "Command not found: " + name);
  return command_not_found;  // ZooKeeper's shell also returns this status for "help".
}

class ZooKeeperShell {
 public:
  ZooKeeperShell(zookeeper::ConnectString address, zookeeper::Client client)
      : address_(std::move(address)), client_(std::move(client)) {}

  // Runs one shell command, and returns its exit status.
  int run(const Words& words) {
    std::fflush(stdout);
    const auto* command = std::ranges::find(shell_commands, words.front(), &ShellCommand::name);
    if (command == shell_commands.end()) {
      return explain_shell_command(words.front());
    }
    const auto request = parse_shell_request(*command, words);
    const auto output = request ? ask(*request) : std::unexpected(request.error());
    if (output) {
      fmt::print("{}", *output);
      std::fflush(stdout);
      return 0;
    }
    if (output.error().code == ErrorCode::NetworkException) {
      print_error("KeeperErrorCode = ConnectionLoss for {} ({})\n", request->path,
                  output.error().message);
    } else if (!zookeeper::is_no_node(output.error())) {
      print_error("{}\n", output.error().message);
    } else if (command->name == "get") {
      print_error(
          "org.apache.zookeeper.KeeperException$NoNodeException: KeeperErrorCode = NoNode for {}\n",
          request->path);
    } else {
      print_error("Node does not exist: {}\n", request->path);
    }
    return 1;
  }

 private:
  // Runs a request, and reconnects once if needed. An idle session expires, and the server may
  // restart.
  Result<std::string> ask(const ShellRequest& request) {
    auto output = shell_output(client_, request);
    if (output || output.error().code != ErrorCode::NetworkException) {
      return output;
    }
    auto fresh = TRY(zookeeper::Client::connect(address_, lookup_timeout_ms));
    client_ = std::move(fresh);
    return shell_output(client_, request);
  }

  zookeeper::ConnectString address_;
  zookeeper::Client client_;
};

// Reads the words of the next nonempty line. At the end of the input, the result is empty.
Words read_shell_line() {
  Words words;
  for (std::string line; words.empty() && std::getline(std::cin, line);) {
    std::istringstream in(line);
    for (std::string word;
         in >> std::ws && in >> std::quoted(word, in.peek() == '\'' ? '\'' : '"');) {
      words.push_back(word);
    }
  }
  return words;
}

void print_session_event(std::string_view state) {
  fmt::print("\nWATCHER::\n\nWatchedEvent state:{} type:None path:null\n", state);
  std::fflush(stdout);
}

}  // namespace

int run_zookeeper_shell(const Words& words) {
  if (words.empty() || words.front().starts_with('-')) {
    fmt::print("USAGE: zookeeper-shell.sh zookeeper_host:port[/path] [ls|get|stat args...]\n");
    return 1;
  }
  const auto address = zookeeper::parse_connect_string(words.front());
  if (!address) {
    print_error("{}\n", address.error().message);
    return 1;
  }
  fmt::print("Connecting to {}\n", words.front());
  std::fflush(stdout);
  auto client = zookeeper::Client::connect(*address, lookup_timeout_ms);
  if (!client) {
    print_error(
        "KeeperErrorCode = ConnectionLoss: no ZooKeeper answers ({}). Start "
        "bin/zookeeper-server-start.sh config/zookeeper.properties before the broker. {}\n",
        client.error().message, metadata_log_advice);
    return 1;
  }
  const bool reads_input = words.size() == 1;
  if (reads_input) {
    fmt::print("Welcome to ZooKeeper!\nJLine support is disabled\n");
  }
  print_session_event("SyncConnected");
  ZooKeeperShell shell(*address, std::move(*client));
  int status = 0;
  for (Words command = reads_input ? read_shell_line() : Words(words.begin() + 1, words.end());
       !command.empty(); command = reads_input ? read_shell_line() : Words{}) {
    if (command.front() == "quit") {
      print_session_event("Closed");
      break;
    }
    status = shell.run(command);
  }
  return status;
}

}  // namespace kafka
