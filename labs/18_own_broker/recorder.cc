#include "labs/18_own_broker/recorder.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

#include "labs/grader/run/run_kit.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

using kafka::frame_size_bytes;
using kafka::evidence::Type;

// No correct response in this lab is nearly so large.
constexpr int64_t answer_bytes_max = 1 << 20;
constexpr size_t noted_bytes_max = 2048;
constexpr std::chrono::milliseconds piece_gap{1};

sockaddr_in loopback(uint16_t port) {
  return {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

Descriptor new_socket() {
  return Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

void send_at_once(const Descriptor& socket) {
  const int yes = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

// Begins to connect. A failure shows later, when the socket is read.
Descriptor connect_to(uint16_t port) {
  Descriptor socket = new_socket();
  send_at_once(socket);
  const sockaddr_in address = loopback(port);
  std::ignore =
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
  return socket;
}

// Appends what has arrived. Returns how the connection has ended, if it has.
std::optional<Breakdown> receive(const Descriptor& socket, std::string& bytes) {
  std::array<char, 16 << 10> buffer{};
  const ssize_t count = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
  if (count > 0) {
    bytes.append(buffer.data(), static_cast<size_t>(count));
  }
  if (count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR))) {
    return std::nullopt;
  }
  return count < 0 && errno == ECONNREFUSED ? Breakdown::Refused : Breakdown::Closed;
}

// Sends as much of `bytes` as it can, and removes that part. A broken connection shows when it is
// read.
void transmit(const Descriptor& socket, std::string& bytes) {
  const ssize_t count = ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count >= 0 || errno != EAGAIN) {
    bytes.erase(0, count >= 0 ? static_cast<size_t>(count) : bytes.size());
  }
}

// Returns the length of the first frame, including its size field, or 0 while that frame is
// incomplete.
size_t whole_frame_in(std::string_view bytes) {
  if (bytes.size() < frame_size_bytes) {
    return 0;
  }
  const auto size = static_cast<size_t>(number_at(bytes, 0, frame_size_bytes));
  return size <= bytes.size() - frame_size_bytes ? frame_size_bytes + size : 0;
}

}  // namespace

Recorder::Recorder(uint16_t broker_port, uint64_t seed, const Referee& referee, Write write)
    : broker_port_(broker_port), random_(seed), referee_(referee), write_(std::move(write)) {}

Result<uint16_t> Recorder::listen() {
  sockaddr_in address{};
  do {  // The broker does not listen yet, so try again if the kernel picks the broker's port.
    listener_ = new_socket();
    address = loopback(0);
    socklen_t size = sizeof address;
    auto* any = reinterpret_cast<sockaddr*>(&address);
    if (::bind(listener_.get(), any, size) != 0 || ::listen(listener_.get(), SOMAXCONN) != 0 ||
        ::getsockname(listener_.get(), any, &size) != 0) {
      return kafka::fail(ErrorCode::BrokerNotAvailable,
                         "the recorder cannot listen: " + std::generic_category().message(errno));
    }
  } while (ntohs(address.sin_port) == broker_port_);
  return ntohs(address.sin_port);
}

bool Recorder::broker_listens() const {
  constexpr int connect_ms_max = 100;
  const Descriptor socket = connect_to(broker_port_);
  pollfd connected{.fd = socket.get(), .events = POLLOUT};
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  return ::poll(&connected, 1, connect_ms_max) == 1 &&
         ::getpeername(socket.get(), reinterpret_cast<sockaddr*>(&peer), &size) == 0;
}

void Recorder::write(Type type, const Link& link, uint64_t sequence, std::string content) {
  kafka::evidence::Entry entry{.type = type, .connection = link.id, .sequence = sequence};
  (type == Type::Request || type == Type::Response ? entry.frame : entry.text) = std::move(content);
  write_(std::move(entry));
}

Recorder::Link& Recorder::add_link(Descriptor client) {
  Link& link = links_[++last_id_];
  link.id = last_id_;
  link.client = std::move(client);
  link.broker = connect_to(broker_port_);
  write(Type::Connection, link, 0, "PLAINTEXT");
  return link;
}

uint64_t Recorder::open() {
  return add_link(Descriptor()).id;
}

void Recorder::announce(uint64_t connection, std::string_view request, const char* fault) {
  Link& link = links_.at(connection);
  const uint64_t sequence = link.requests++;
  write(Type::Request, link, sequence, std::string(request.substr(frame_size_bytes)));
  if (fault != nullptr) {
    write(Type::Fault, link, sequence, fault);
  }
  const Request& known = referee_.last_request();
  link.last_frame = known.frame;
  if (link.awaited.empty()) {
    link.awaited_since = Clock::now();
  }
  if (is_answered(known)) {
    link.awaited.push_back({sequence, known.frame, known.key == ApiKey::Fetch,
                            fault != nullptr && std::string_view(fault) == lose_fault,
                            must_close(known)});
  }
}

void Recorder::send(uint64_t connection, std::string bytes) {
  links_.at(connection).to_broker.push_back(std::move(bytes));
}

void Recorder::reset(uint64_t connection) {
  const linger at_once{.l_onoff = 1, .l_linger = 0};
  setsockopt(links_.at(connection).broker.get(), SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  close(connection);
}

void Recorder::close(uint64_t connection) {
  write(Type::Disconnection, links_.at(connection), 0, "");
  links_.erase(connection);
}

void Recorder::close_all() {
  while (!links_.empty()) {
    close(links_.begin()->first);
  }
}

bool Recorder::is_waiting(uint64_t connection) const {
  const Link& link = links_.at(connection);
  return !link.awaited.empty() || !link.to_broker.empty();
}

void Recorder::report(Link& link, Breakdown breakdown) {
  const uint64_t frame = link.awaited.empty() ? link.last_frame : link.awaited.front().frame;
  write_({.type = Type::Deed,
          .text = to_text({Note::Kind::NoAnswer, static_cast<int64_t>(frame),
                           std::string(name(breakdown)),
                           link.from_broker.substr(0, noted_bytes_max)})});
}

void Recorder::forward_request(Link& link) {
  const size_t size = whole_frame_in(link.from_client);
  if (size == 0 || !link.to_broker.empty() ||
      std::ranges::any_of(link.awaited, &Awaited::is_lost)) {
    return;
  }
  const std::string request = link.from_client.substr(0, size);
  if (!link.treatment) {
    const auto frame =
        kafka::decode_request_frame(kafka::bytes_of(request).subspan(frame_size_bytes));
    if (!frame) {
      link.is_over = true;  // A broker also closes the connection after a malformed request.
      return;
    }
    const auto key = static_cast<ApiKey>(frame->header.api_key);
    link.treatment = treat_ && frame->header.api_version == lab_api_version(key)
                         ? treat_(key, request_fields(key, kafka::text_of(frame->body)).all)
                         : Treatment();
    link.release_at = Clock::now() + link.treatment->delay;
  }
  if (Clock::now() < link.release_at) {
    return;
  }
  announce(link.id, request, link.treatment->loses_answer ? lose_fault : nullptr);
  const size_t cut = 1 + (random_() % (size - 1));
  link.to_broker = {request.substr(0, cut), request.substr(cut)};
  link.from_client.erase(0, size);
  link.treatment.reset();
}

void Recorder::take_answers(Link& link) {
  while (!link.from_broker.empty() && link.last_frame != 0 && !link.is_over &&
         !referee_.objection()) {
    if (link.awaited.empty()) {
      report(link, Breakdown::Surplus);
      return;
    }
    if (link.from_broker.size() < frame_size_bytes) {
      return;
    }
    if (const int64_t size = number_at(link.from_broker, 0, frame_size_bytes);
        size < int64_t{sizeof(int32_t)} || size > answer_bytes_max) {
      report(link, Breakdown::BadSize);
      return;
    }
    const size_t size = whole_frame_in(link.from_broker);
    if (size == 0) {
      return;
    }
    const Awaited awaited = link.awaited.front();
    link.awaited.pop_front();
    link.awaited_since = Clock::now();
    write(Type::Response, link, awaited.sequence,
          link.from_broker.substr(frame_size_bytes, size - frame_size_bytes));
    if (awaited.is_lost) {
      ++lost_answers_;
      link.is_over = true;
    } else if (link.client.get() >= 0 && !referee_.objection()) {
      link.to_client += link.from_broker.substr(0, size);
    }
    link.from_broker.erase(0, size);
  }
}

void Recorder::check_silence(Link& link) {
  if (link.awaited.empty() || link.is_over || referee_.objection()) {
    return;
  }
  if (link.end && link.awaited.front().must_close) {
    link.awaited.clear();
  } else if (link.end) {
    report(link, *link.end);
  } else if (referee_.may_wait(link.awaited.front().frame, realtime_us())) {
    link.awaited_since = Clock::now();
  } else if (Clock::now() > link.awaited_since + std::chrono::seconds(answer_limit_s)) {
    report(link, Breakdown::Late);
  }
}

void Recorder::advance(Link& link) {
  if (link.client.get() >= 0 && receive(link.client, link.from_client)) {
    link.client = Descriptor();
    link.has_client_left = true;
  }
  forward_request(link);
  if (!link.end && std::ssize(link.from_broker) <= answer_bytes_max + int64_t{frame_size_bytes}) {
    link.end = receive(link.broker, link.from_broker);
  }
  if (!link.to_broker.empty()) {
    transmit(link.broker, link.to_broker.front());
    if (link.to_broker.front().empty()) {
      link.to_broker.pop_front();
      link.awaited_since = link.awaited.size() == 1 ? Clock::now() : link.awaited_since;
    }
  }
  take_answers(link);
  if (link.client.get() >= 0 && !link.to_client.empty()) {
    transmit(link.client, link.to_client);
  }
  check_silence(link);
  // After the client has left, the link stays open until each request but a Fetch has its response.
  // The referee must learn the outcome of each request that changes something.
  const bool has_more = whole_frame_in(link.from_client) > 0 && !link.treatment;
  link.is_over |=
      link.has_client_left && !has_more && std::ranges::all_of(link.awaited, &Awaited::is_fetch);
}

void Recorder::run_once(std::chrono::milliseconds wait) {
  std::vector<pollfd> polled = {{.fd = is_accepting_ ? listener_.get() : -1, .events = POLLIN}};
  for (const auto& [id, link] : links_) {
    const bool can_receive = !link.end && (link.last_frame != 0 || link.from_broker.empty());
    polled.push_back({.fd = link.client.get(), .events = POLLIN});
    polled.push_back({.fd = can_receive ? link.broker.get() : -1, .events = POLLIN});
    if (!link.to_broker.empty() || !link.to_client.empty() ||
        (!link.from_client.empty() && !link.treatment)) {
      wait = piece_gap;
    }
  }
  ::poll(polled.data(), polled.size(), static_cast<int>(wait.count()));
  if (Descriptor client(
          ::accept4(polled.front().fd, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
      client.get() >= 0) {
    send_at_once(client);
    add_link(std::move(client));
  }
  for (auto next = links_.begin(); next != links_.end() && !referee_.objection();) {
    Link& link = (next++)->second;
    advance(link);
    if (link.is_over) {
      close(link.id);
    }
  }
}

}  // namespace kraftlab::own_broker
