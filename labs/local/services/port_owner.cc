#include "labs/local/services/port_owner.h"

#include <fmt/format.h>
#include <pwd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <vector>

#include "broker/base/text.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

struct ListeningSocket {
  uid_t user = 0;
  std::string link;  // The target of the socket's link in /proc/PID/fd: "socket:[INODE]".
};

std::vector<ListeningSocket> sockets_on(uint16_t port) {
  enum Column { address = 1, state = 3, user = 7, inode = 9 };
  std::vector<ListeningSocket> sockets;
  for (const std::string& line :
       split_at('\n', read_file("/proc/net/tcp") + read_file("/proc/net/tcp6"))) {
    std::istringstream text(line);
    const std::vector<std::string> row{std::istream_iterator<std::string>(text), {}};
    if (row.size() > inode && row[state] == "0A" &&
        row[address].ends_with(fmt::format(":{:04X}", port))) {
      sockets.push_back({static_cast<uid_t>(std::stoul(row[user])), "socket:[" + row[inode] + "]"});
    }
  }
  return sockets;
}

// Lists the entries that can be read: a process may end while we look, or belong to another user.
std::vector<fs::path> readable_entries(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    entries.push_back(entry->path());
  }
  return entries;
}

std::string container_on(uint16_t port) {
  const auto answer = output_of(
      {.arguments =
           {"/usr/bin/env", "docker", "ps", "--filter", fmt::format("publish={}", port), "--format",
            R"(container|{{.Names}}|{{.Label "com.docker.compose.project.working_dir"}})"}},
      std::chrono::steady_clock::now() + std::chrono::seconds(3));
  for (const std::string& line : split_at('\n', answer ? answer->text : "")) {
    const auto cells = split_at('|', line);
    // Docker's other output lines are warnings.
    if (cells.size() == 3 && cells[0] == "container") {
      return fmt::format(" by the Docker container {} (to stop it: {})", cells[1],
                         cells[2].empty() ? "docker stop " + cells[1]
                                          : "cd " + cells[2] + " && docker compose down");
    }
  }
  return "";
}

// Only root can see the sockets of other users' processes.
std::string process_on(uint16_t port) {
  for (const ListeningSocket& socket : sockets_on(port)) {
    for (const fs::path& process : readable_entries("/proc")) {
      for (const fs::path& descriptor : readable_entries(process / "fd")) {
        if (std::error_code closed; fs::read_symlink(descriptor, closed) == socket.link) {
          return fmt::format(" by {} (pid {})", kafka::trim(read_file(process / "comm")),
                             process.filename().string());
        }
      }
    }
  }
  return "";
}

// Every user can read a process's command line.
std::string docker_proxy_on(uint16_t port) {
  for (const fs::path& process : readable_entries("/proc")) {
    std::string line = read_file(process / "cmdline");
    std::ranges::replace(line, '\0', ' ');
    if (line.contains("docker-proxy ") && line.contains(fmt::format("-host-port {} ", port))) {
      return " by a Docker container (sudo docker ps names it)";
    }
  }
  return "";
}

std::string user_on(uint16_t port) {
  const auto sockets = sockets_on(port);
  if (sockets.empty()) {
    return "";
  }
  const passwd* user = getpwuid(sockets[0].user);
  return fmt::format(" by a process of {} (sudo ss -ltnp 'sport = :{}' names it)",
                     user != nullptr ? user->pw_name : fmt::format("user {}", sockets[0].user),
                     port);
}

}  // namespace

// Docker comes first: the listening process is then root's docker-proxy, but the user has to stop
// the container.
std::string port_owner(uint16_t port) {
  for (const auto describe : {container_on, process_on, docker_proxy_on, user_on}) {
    if (std::string owner = describe(port); !owner.empty()) {
      return owner;
    }
  }
  return "";
}

}  // namespace kraftlab
