#include "broker/evidence/peer_process.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <fmt/format.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/evidence/process_order.h"

namespace kafka::evidence {
namespace {

struct DiagRequest {
  nlmsghdr header;
  inet_diag_req_v2 about;
};
struct DiagAnswer {
  nlmsghdr header;
  inet_diag_msg socket;
};

using Folder = std::unique_ptr<DIR, decltype([](DIR* folder) { closedir(folder); })>;

// Seen from the peer: its own end is the source.
bool fill(DiagRequest& request, const ConnectionEnds& ends) {
  const bool is_v6 = ends.peer_host.find(':') != std::string::npos;
  inet_diag_sockid& id = request.about.id;
  request.header = {.nlmsg_len = sizeof request,
                    .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                    .nlmsg_flags = NLM_F_REQUEST,
                    .nlmsg_seq = 0,
                    .nlmsg_pid = 0};
  request.about.sdiag_family = is_v6 ? AF_INET6 : AF_INET;
  request.about.sdiag_protocol = IPPROTO_TCP;
  request.about.idiag_states = UINT32_MAX;
  id.idiag_sport = htons(ends.peer_port);
  id.idiag_dport = htons(ends.local_port);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  const int family = request.about.sdiag_family;
  return inet_pton(family, ends.peer_host.c_str(), id.idiag_src) == 1 &&
         inet_pton(family, ends.local_host.c_str(), id.idiag_dst) == 1;
}

// For a kernel without sock_diag. It reads all sockets of the computer.
uint32_t inode_of_connection(const ConnectionEnds& ends) {
  if (ends.peer_host != "127.0.0.1") {
    return 0;
  }
  const std::string near = fmt::format("0100007F:{:04X}", ends.peer_port);
  const std::string far = fmt::format("0100007F:{:04X}", ends.local_port);
  std::ifstream table("/proc/net/tcp");
  std::string line;
  while (std::getline(table, line)) {
    std::istringstream words(line);
    const std::vector<std::string> fields(std::istream_iterator<std::string>(words), {});
    if (fields.size() > 9 && fields[1] == near && fields[2] == far && fields[9] != "0") {
      return static_cast<uint32_t>(std::stoul(fields[9]));
    }
  }
  return 0;
}

// Our own programs: all descendants of the grader or the test that has started this node. A node
// that runs in a session of its own has none.
std::vector<pid_t> launched_processes() {
  std::vector<pid_t> found;
  if (getppid() > 0 && getsid(getppid()) == getsid(0)) {
    found.push_back(getppid());
  }
  for (size_t i = 0; i < found.size(); ++i) {
    const std::string path = fmt::format("/proc/{}/task", found[i]);
    const Folder threads(opendir(path.c_str()));  // none: it has exited
    for (const dirent* thread = threads ? readdir(threads.get()) : nullptr; thread != nullptr;
         thread = readdir(threads.get())) {
      std::ifstream children(fmt::format("{}/{}/children", path, thread->d_name));
      for (pid_t child = 0; children >> child;) {
        found.push_back(child);
      }
    }
  }
  std::ranges::reverse(found);
  return found;
}

// `timeout` and `setsid` start a new process group, but pass on the variable that names the first one.
pid_t group_of(pid_t process) {
  constexpr std::string_view prefix = "LAB_PROCESS_GROUP=";
  std::ifstream variables(fmt::format("/proc/{}/environ", process));
  for (std::string variable; std::getline(variables, variable, '\0');) {
    if (variable.starts_with(prefix)) {
      return std::atoi(variable.c_str() + prefix.size());
    }
  }
  return getpgid(process);
}

// The last word of /proc/loadavg; 0 if it cannot be read.
pid_t last_process_id() {
  std::ifstream load("/proc/loadavg");
  std::string skipped;
  pid_t last = 0;
  load >> skipped >> skipped >> skipped >> skipped >> last;
  return last;
}

std::vector<pid_t> newest_processes() {
  std::vector<pid_t> processes;
  const Folder proc(opendir("/proc"));
  for (const dirent* entry = proc ? readdir(proc.get()) : nullptr; entry != nullptr;
       entry = readdir(proc.get())) {
    const std::string_view name = entry->d_name;
    pid_t process = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), process).ec == std::errc{}) {
      processes.push_back(process);
    }
  }
  return newest_first(std::move(processes), last_process_id());
}

std::string link_to(uint32_t socket) {
  return fmt::format("socket:[{}]", socket);
}

// Calls `is_last` with the target of each descriptor, until it returns true: then so does this.
bool find_link(pid_t process, auto is_last) {
  const std::string path = fmt::format("/proc/{}/fd", process);
  const Folder folder(opendir(path.c_str()));  // none: it ended, or is another user's
  for (const dirent* entry = folder ? readdir(folder.get()) : nullptr; entry != nullptr;
       entry = readdir(folder.get())) {
    std::array<char, 64> target;
    const ssize_t length =
        readlinkat(dirfd(folder.get()), entry->d_name, target.data(), target.size());
    if (length > 0 && is_last(std::string_view(target.data(), static_cast<size_t>(length)))) {
      return true;
    }
  }
  return false;
}

}  // namespace

uint32_t socket_of_peer(const ConnectionEnds& ends) {
  static std::atomic<bool> has_sock_diag = false;
  DiagRequest request{};
  if (!fill(request, ends)) {
    return 0;
  }
  const int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) {
    return inode_of_connection(ends);
  }
  DiagAnswer answer{};
  const ssize_t size = send(kernel, &request, sizeof request, 0) == sizeof request
                           ? recv(kernel, &answer, sizeof answer, 0)
                           : -1;
  close(kernel);
  if (size == sizeof answer && answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY) {
    has_sock_diag = true;
    return answer.socket.idiag_inode;
  }
  // A kernel without the module reports the same error as for a socket that is closed.
  return has_sock_diag ? 0 : inode_of_connection(ends);
}

bool owns_socket(pid_t process, uint32_t socket) {
  return find_link(process,
                   [wanted = link_to(socket)](std::string_view link) { return link == wanted; });
}

std::vector<PeerProcess> processes_of_peers(std::span<const ConnectionEnds> connections) {
  std::vector<PeerProcess> found(connections.size());
  std::map<std::string, PeerProcess*, std::less<>> wanted;  // by the link to its socket
  for (size_t i = 0; i < connections.size(); ++i) {
    if (const uint32_t socket = socket_of_peer(connections[i]); socket != 0) {
      wanted[link_to(socket)] = &found[i];
    }
  }
  for (const auto processes : {launched_processes, newest_processes}) {
    for (const pid_t process : wanted.empty() ? std::vector<pid_t>() : processes()) {
      const bool has_all = find_link(process, [&](std::string_view link) {
        if (const auto owned = wanted.find(link); owned != wanted.end()) {
          *owned->second = {.id = process, .group = group_of(process)};
          wanted.erase(owned);
        }
        return wanted.empty();
      });
      if (has_all) {
        break;
      }
    }
  }
  return found;
}

}  // namespace kafka::evidence
