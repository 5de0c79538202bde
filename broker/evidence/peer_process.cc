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
#include <charconv>
#include <fstream>
#include <map>
#include <memory>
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
bool find_link(pid_t process, int& links, auto is_last) {
  const std::string path = fmt::format("/proc/{}/fd", process);
  const Folder folder(opendir(path.c_str()));  // none: it ended, or is another user's
  for (const dirent* entry = folder ? readdir(folder.get()) : nullptr;
       entry != nullptr && links > 0; entry = readdir(folder.get()), --links) {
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
  DiagRequest request{};
  if (!fill(request, ends)) {
    return 0;
  }
  const int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) {
    return 0;  // a sandbox forbids it: the program stays unknown
  }
  DiagAnswer answer{};
  const bool is_answered = send(kernel, &request, sizeof request, 0) == sizeof request &&
                           recv(kernel, &answer, sizeof answer, 0) == sizeof answer;
  close(kernel);
  return is_answered && answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY ? answer.socket.idiag_inode
                                                                        : 0;
}

bool owns_socket(pid_t process, uint32_t socket, int& links) {
  return find_link(process, links,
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
  int links = links_max + static_cast<int>(wanted.size());
  for (const pid_t process : wanted.empty() ? std::vector<pid_t>() : newest_processes()) {
    const bool has_all = find_link(process, links, [&](std::string_view link) {
      if (const auto owned = wanted.find(link); owned != wanted.end()) {
        *owned->second = {.id = process, .group = getpgid(process)};
        wanted.erase(owned);
      }
      return wanted.empty();
    });
    if (has_all || links == 0) {
      break;
    }
  }
  return found;
}

}  // namespace kafka::evidence
