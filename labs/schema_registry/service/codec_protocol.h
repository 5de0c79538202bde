// What the console and `kraftlab-registry --tool codec` send each other over a socket. The codecs
// are not in the console, so the first build reaches lab 01 without compiling them.
//
//   parse ID TYPE TEXT [NAME TEXT]...     the response is "ok" and the result,
//   decode ID PAYLOAD                     or "error" and its reason
//   decode-legacy ID PAYLOAD
//   encode ID JSON MESSAGE
//
// On the wire, a message is its size in 8 bytes, followed by each string with a varint size prefix.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <span>

#include "labs/schema_registry/varint.h"

namespace kraftlab::schemas {

using CodecMessage = std::vector<std::string>;

inline Checked<> transfer_all(std::span<char> rest, const auto& transfer) {
  while (!rest.empty()) {
    const ssize_t count = transfer(rest);
    if (count < 0 && errno == EINTR) {
      continue;
    }
    if (count <= 0) {
      return invalid("the process with the schema codecs has exited");
    }
    rest = rest.subspan(static_cast<size_t>(count));
  }
  return {};
}

inline Checked<> send_codec_message(int socket, const CodecMessage& message) {
  std::string bytes(sizeof(uint64_t), '\0');
  for (const std::string& part : message) {
    put_varint(std::ssize(part), bytes);
    bytes += part;
  }
  const uint64_t size = bytes.size() - sizeof(uint64_t);
  std::memcpy(bytes.data(), &size, sizeof size);
  return transfer_all(bytes, [&](std::span<char> rest) {
    return ::send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
  });
}

inline Checked<CodecMessage> receive_codec_message(int socket) {
  const auto receive = [&](std::span<char> rest) {
    return ::recv(socket, rest.data(), rest.size(), 0);
  };
  uint64_t size = 0;
  TRY(transfer_all(std::span(reinterpret_cast<char*>(&size), sizeof size), receive));
  std::string bytes(size, '\0');
  TRY(transfer_all(bytes, receive));
  CodecMessage message;
  for (std::string_view rest = bytes; !rest.empty();) {
    const int64_t count = TRY(take_varint(rest));
    const std::string_view part = TRY(take_bytes(rest, count));
    message.emplace_back(part);
  }
  return message;
}

}  // namespace kraftlab::schemas
