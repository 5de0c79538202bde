// The links' listeners and orders. One thread; labs/local/os/relay.h carries the bytes.
//
//   node N PID    node N runs as that process: its links listen, and its own dialling is recognised
//   cut A B       A and B cannot reach each other
//   heal [N]      every cut, or those of node N, are mended
//   list          the cuts
#include "labs/local/cluster/links/links.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "broker/base/text.h"
#include "labs/local/os/abstract_socket.h"
#include "labs/local/os/relay.h"
#include "labs/local/os/words.h"

namespace kraftlab {

namespace {

constexpr size_t order_bytes_max = 256;

sockaddr_in loopback(uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

std::optional<sockaddr_un> unix_address(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof(address.sun_path)) {
    return std::nullopt;
  }
  std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
  return address;
}

// For a file system that has no sockets, as a Windows drive in WSL or Docker.
std::string abstract_name_of(const std::string& path) {
  std::error_code error;  // then both sides have the same empty path
  const auto whole = std::filesystem::weakly_canonical(std::filesystem::absolute(path), error);
  return fmt::format("kraftlab-links-{:x}", std::filesystem::hash_value(whole));
}

int connect_control(const std::string& path) {
  const auto address = unix_address(path);
  const int fd = ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
  if (address &&
      ::connect(fd, reinterpret_cast<const sockaddr*>(&*address), sizeof(*address)) == 0) {
    return fd;
  }
  ::close(fd);
  return connect_abstract(abstract_name_of(path), SOCK_SEQPACKET);
}

class LinkServer {
 public:
  int run(const std::string& control_path, const std::vector<Link>& links);

 private:
  bool open_control(const std::string& path);
  void take_order();
  std::string obey(const std::string& order);
  std::string adopt(int node, pid_t process);
  bool open_links(int node);
  void close_links(int node);
  void accept_on(const Link& link, int listener);

  Relay relay_;
  int control_ = -1;
  std::vector<Link> links_;
  std::map<int, pid_t> processes_;
  std::map<uint16_t, int> listeners_;  // by the port they listen on
  Cuts cuts_;
  int64_t orders_ = 0;
  bool stopping_ = false;
};

int LinkServer::run(const std::string& control_path, const std::vector<Link>& links) {
  links_ = links;
  if (!open_control(control_path)) {
    fmt::print(stderr, "Cannot listen on {}: {}\n", control_path, std::strerror(errno));
    return 1;
  }
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  relay_.watch(::signalfd(-1, &signals, SFD_CLOEXEC), [this] { stopping_ = true; });
  fmt::print("ready\n");
  std::fflush(stdout);
  while (!stopping_) {
    relay_.run_once(-1);
  }
  ::unlink(control_path.c_str());
  return 0;
}

// --- orders --------------------------------------------------------------------------------------

bool LinkServer::open_control(const std::string& path) {
  const auto address = unix_address(path);
  if (!address) {
    errno = ENAMETOOLONG;
    return false;
  }
  ::unlink(path.c_str());
  control_ = ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
  if (::bind(control_, reinterpret_cast<const sockaddr*>(&*address), sizeof(*address)) != 0 ||
      ::listen(control_, 8) != 0) {
    ::close(control_);
    control_ = listen_abstract(abstract_name_of(path), SOCK_SEQPACKET);
  }
  if (control_ < 0) {
    return false;
  }
  relay_.watch(control_, [this] { take_order(); });
  return true;
}

void LinkServer::take_order() {
  const int client = accept_own_user(control_);
  if (client < 0) {
    return;
  }
  const timeval patience{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
  std::array<char, order_bytes_max> text;
  const ssize_t size = ::recv(client, text.data(), text.size(), 0);
  if (size > 0) {
    const std::string answer = obey({text.data(), static_cast<size_t>(size)});
    (void)!::send(client, answer.data(), answer.size(), MSG_NOSIGNAL);
  }
  ::close(client);
}

// "ok ..." or what is wrong.
std::string LinkServer::obey(const std::string& order) {
  ++orders_;
  std::vector<std::string> words = split_at(' ', order);
  std::vector<int> numbers;
  for (size_t i = 1; i < words.size(); ++i) {
    const auto number = number_in(words[i], 0, INT32_MAX);
    if (!number) {
      return fmt::format("'{}' is not a number", words[i]);
    }
    numbers.push_back(*number);
  }
  if (words[0] == "node" && numbers.size() == 2) {
    return adopt(numbers[0], numbers[1]);
  }
  if (words[0] == "cut" && numbers.size() == 2 && numbers[0] != numbers[1]) {
    cuts_.cut(numbers[0], numbers[1]);
  } else if (words[0] == "heal" && numbers.size() <= 1) {
    numbers.empty() ? cuts_.heal() : cuts_.heal(numbers[0]);
  } else if (words[0] != "list" || !numbers.empty()) {
    return fmt::format("'{}' is not a command", order);
  }
  return "ok " + cuts_.to_string();
}

std::string LinkServer::adopt(int node, pid_t process) {
  const int watcher = static_cast<int>(::syscall(SYS_pidfd_open, process, 0));
  if (watcher < 0) {
    return fmt::format("process {}: {}", process, std::strerror(errno));
  }
  processes_[node] = process;
  relay_.watch(watcher, [this, watcher, node, process] {
    relay_.forget(watcher);
    ::close(watcher);
    if (processes_[node] == process) {
      processes_.erase(node);
      close_links(node);
    }
  });
  return open_links(node)
             ? "ok"
             : fmt::format("the links of node {} cannot listen: {}", node, std::strerror(errno));
}

bool LinkServer::open_links(int node) {
  for (const Link& link : links_) {
    if (link.node != node || listeners_.contains(link.listen_port)) {
      continue;
    }
    const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const int yes = 1;
    ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
    const sockaddr_in address = loopback(link.listen_port);
    if (::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0 ||
        ::listen(listener, SOMAXCONN) != 0) {
      const int why = errno;
      ::close(listener);
      errno = why;
      return false;
    }
    listeners_[link.listen_port] = listener;
    relay_.watch(listener, [this, link, listener] { accept_on(link, listener); });
  }
  return true;
}

void LinkServer::close_links(int node) {
  for (const Link& link : links_) {
    const auto found = listeners_.find(link.listen_port);
    if (link.node == node && found != listeners_.end()) {
      relay_.forget(found->second);
      ::close(found->second);
      listeners_.erase(found);
    }
  }
}

// --- connections ---------------------------------------------------------------------------------

void LinkServer::accept_on(const Link& link, int listener) {
  sockaddr_in peer{};
  socklen_t size = sizeof(peer);
  const int fd =
      ::accept4(listener, reinterpret_cast<sockaddr*>(&peer), &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (fd < 0) {
    return;
  }
  const auto find_caller = [this, link, port = ntohs(peer.sin_port)] {
    return owner_of_connection(port, link.listen_port, processes_);
  };
  // A node may dial before its process is known, so each order looks for an unknown caller again.
  relay_.add(fd, loopback(link.target_port),
             [this, link, find_caller, caller = find_caller(), seen = orders_]() mutable {
               if (std::exchange(seen, orders_) != orders_ && caller == 0) {
                 caller = find_caller();
               }
               return cuts_.between(caller, link.node);
             });
}

}  // namespace

int serve_links(const std::string& control_path, const std::vector<Link>& links) {
  return LinkServer().run(control_path, links);
}

int send_order(const std::string& control_path, const std::string& order) {
  const int fd = connect_control(control_path);
  std::array<char, 4096> answer;
  ssize_t size = -1;
  if (fd >= 0 && ::send(fd, order.data(), order.size(), MSG_NOSIGNAL) >= 0) {
    size = ::recv(fd, answer.data(), answer.size(), 0);
  }
  const int why = errno;
  ::close(fd);
  if (size < 0) {
    fmt::print(stderr, "{}: {}\n", control_path, std::strerror(why));
    return 1;
  }
  const std::string_view text(answer.data(), static_cast<size_t>(size));
  const bool obeyed = text.starts_with("ok");
  fmt::print(obeyed ? stdout : stderr, "{}\n", obeyed ? kafka::trim(text.substr(2)) : text);
  return obeyed ? 0 : 1;
}

}  // namespace kraftlab
