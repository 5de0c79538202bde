// The last step, inside the sandbox: listens at the broker's address, sets the limits, and then becomes the
// learner's program.
#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <sstream>

#include "labs/grader/sandbox/sandbox.h"
#include "labs/grader/sandbox/sockets.h"

namespace kraftlab {
namespace {

constexpr int waiting_max = 128;

int give_up(std::string_view what) {
  fmt::print(stderr, "sandbox: {}: {}\n", what, std::strerror(errno));
  return 126;
}

int listen_at(const std::string& address) {
  const size_t colon = address.rfind(':');
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_port = htons(static_cast<uint16_t>(std::atoi(address.c_str() + colon + 1)));
  if (inet_pton(AF_INET, address.substr(0, colon).c_str(), &at.sin_addr) != 1) {
    return -1;
  }
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  return bind(fd, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0 && listen(fd, waiting_max) == 0
             ? fd
             : -1;
}

bool set_limits() {
  const auto set = [](auto what, uint64_t most) {
    const rlimit limit{most, most};
    return setrlimit(what, &limit) == 0;
  };
  const SandboxLimits& limits = sandbox_limits;
  return set(RLIMIT_NPROC, limits.processes) && set(RLIMIT_FSIZE, limits.file_bytes) &&
         set(RLIMIT_NOFILE, limits.open_files) && set(RLIMIT_DATA, 2 * limits.memory_bytes) &&
         set(RLIMIT_CPU, limits.cpu_s) && set(RLIMIT_CORE, 0);
}

bool become_user(uid_t user) {
  return user == 0 || (setgroups(0, nullptr) == 0 && setresgid(user, user, user) == 0 &&
                       setresuid(user, user, user) == 0);
}

}  // namespace

int become_enclosed(std::vector<std::string> words) {
  if (words.size() < 3) {
    return 126;
  }
  std::istringstream addresses(words[0]);
  std::vector<int> listeners;
  for (std::string address; std::getline(addresses, address, ',');) {
    listeners.push_back(listen_at(address));
    if (listeners.back() < 0) {
      return give_up("cannot listen on the broker's address " + address);
    }
  }
  if (!send_sockets(sockets_fd, listeners)) {
    return give_up("cannot hand over the broker's address");
  }
  close(sockets_fd);
  signal(SIGTERM, SIG_DFL);  // the guard and bwrap ignore it, so that the program can end by itself
  errno = 0;
  if (nice(sandbox_niceness) == -1 && errno != 0) {
    return give_up("cannot lower the priority");
  }
  if (!set_limits() || !become_user(static_cast<uid_t>(std::stoul(words[1])))) {
    return give_up("cannot set the limits");
  }
  std::vector<char*> program;
  for (size_t i = 2; i < words.size(); ++i) {
    program.push_back(words[i].data());
  }
  program.push_back(nullptr);
  execv(program[0], program.data());
  return give_up(words[2]);
}

}  // namespace kraftlab
