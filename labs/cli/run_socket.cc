#include "labs/cli/run_socket.h"

#include <fmt/format.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/local/os/abstract_socket.h"
#include "labs/local/os/installation.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

constexpr size_t run_order_bytes_max = 64U << 10;
constexpr timeval order_patience{.tv_sec = 10, .tv_usec = 0};

bool send_whole(const Descriptor& socket, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) {
      return false;
    }
    bytes.remove_prefix(sent < 0 ? 0 : static_cast<size_t>(sent));
  }
  return true;
}

// Appends received data to `bytes`. Returns false at the end of the stream.
bool receive_more(const Descriptor& socket, std::string& bytes) {
  std::array<char, 16U << 10> piece{};
  const ssize_t size = recv(socket.get(), piece.data(), piece.size(), 0);
  bytes.append(piece.data(), size < 0 ? 0 : static_cast<size_t>(size));
  return size > 0 || (size < 0 && errno == EINTR);
}

}  // namespace

void take_run_order(const Descriptor& listener,
                    const std::function<Result<std::string>(const std::string&)>& handle) {
  const Descriptor client(accept_own_user(listener.get()));
  for (const int direction : {SO_RCVTIMEO, SO_SNDTIMEO}) {
    setsockopt(client.get(), SOL_SOCKET, direction, &order_patience, sizeof order_patience);
  }
  std::string line;
  while (!line.contains('\n')) {
    if (line.size() > run_order_bytes_max || !receive_more(client, line)) {
      return;
    }
  }
  const auto answer = handle(std::string(kafka::trim(line)));
  send_whole(client, answer ? "ok\n" + *answer : "error\n" + answer.error().message);
}

Result<std::string> ask_nodes_of_run(const std::string& run, const std::string& order) {
  const Descriptor socket(connect_abstract(run, SOCK_STREAM));
  if (socket.get() < 0 || !send_whole(socket, order + "\n")) {
    return refusal(
        adapted("the nodes that KRAFTLAB_RUN names do not answer: {}\n     if their "
                "./lab run has ended, unset that variable",
                std::strerror(errno)));
  }
  std::string answer;
  while (receive_more(socket, answer)) {
  }
  std::string rest = answer.substr(answer.find('\n') + 1);
  if (!answer.starts_with("ok\n")) {
    return refusal(rest.empty() ? adapted("./lab run ended before it answered") : rest);
  }
  return rest;
}

int order_nodes_of_run(const std::string& run, const std::string& order) {
  const auto output = ask_nodes_of_run(run, order);
  if (!output) {
    return refuse(output.error().message);
  }
  if (std::fwrite(output->data(), 1, output->size(), stdout) != output->size() ||
      std::fflush(stdout) != 0) {
    return refuse(fmt::format("cannot write the output: {}", std::strerror(errno)));
  }
  return 0;
}

}  // namespace kraftlab
