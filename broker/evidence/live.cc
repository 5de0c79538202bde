#include "broker/evidence/live.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <utility>
#include <vector>

#include "broker/base/cleanup_client.h"
#include "broker/evidence/format.h"
#include "protocol/frame.h"

namespace kafka::evidence {
namespace {

namespace fs = std::filesystem;

std::vector<PartName> parts_of(const std::string& folder, int node) {
  std::vector<PartName> parts;
  std::error_code error;  // a folder that cannot be read has no parts; opening one says why
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    const auto name = parse_part_name(entry.path().filename().string());
    if (name && name->node == node) {
      parts.push_back(*name);
    }
  }
  std::ranges::sort(parts);
  return parts;
}

}  // namespace

std::string to_string(const PartName& name) {
  return fmt::format("{}-{}-{}", name.node, name.start, name.part);
}

std::optional<PartName> parse_part_name(const std::string& file_name) {
  PartName name;
  const int found = std::sscanf(file_name.c_str(), "%d-%d-%d", &name.node, &name.start, &name.part);
  return found == 3 && to_string(name) == file_name ? std::optional(name) : std::nullopt;
}

Result<LiveFiles> LiveFiles::open(const std::string& folder, int node) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{}: cannot be created: {}", folder, error.message()));
  }
  const std::vector<PartName> parts = parts_of(folder, node);
  const int start = parts.empty() ? 1 : parts.back().start + 1;
  return LiveFiles(folder, {.node = node, .start = start, .part = 0});
}

std::string LiveFiles::path() const {
  return folder_ + "/" + to_string(last_);
}

void LiveFiles::delete_oldest() const {
  std::vector<PartName> parts = parts_of(folder_, last_.node);
  std::ranges::reverse(parts);
  uintmax_t bytes = live_part_bytes + entry_bytes_max;  // of the one that begins, at most
  for (const PartName& part : parts) {
    std::error_code error;  // somebody else deleted it
    const fs::path path = fs::path(folder_) / to_string(part);
    const uintmax_t size = fs::file_size(path, error);
    bytes += error ? 0 : size;
    if (bytes > live_bytes_max) {
      fs::remove(path, error);
    }
  }
}

Result<int> LiveFiles::next() {
  delete_oldest();
  ++last_.part;
  const int fd = ::open(path().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0600);
  if (fd < 0) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{}: cannot be created: {}", path(), std::strerror(errno)));
  }
  return fd;
}

bool DenialLimit::passes(const std::string& line, int64_t time_us) {
  constexpr int64_t second_us = 1'000'000;
  if (time_us < since_us_ || time_us - since_us_ >= second_us) {
    since_us_ = time_us;
    passed_.clear();
  }
  return passed_.size() < per_second && passed_.insert(line).second;
}

LiveConnections::Connection* LiveConnections::find(uint64_t id) {
  const auto found = open_.find(id);
  return found == open_.end() ? nullptr : &found->second;
}

const LiveConnections::Connection* LiveConnections::first_request(uint64_t id,
                                                                  std::span<const uint8_t> frame) {
  const auto found = open_.find(id);
  if (found == open_.end() || found->second.state != Connection::Silent) {
    return nullptr;
  }
  const auto request = decode_request_frame(frame);
  const bool is_of_console = request && (request->header.client_id == console_client_id ||
                                         request->header.client_id == cleanup_client_id);
  found->second.state = is_of_console ? Connection::OfConsole : Connection::Recorded;
  return is_of_console ? nullptr : &found->second;
}

bool LiveConnections::is_recorded(uint64_t id) const {
  const auto found = open_.find(id);
  return found != open_.end() && found->second.state == Connection::Recorded;
}

}  // namespace kafka::evidence
