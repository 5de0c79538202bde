// What the quick build compiles once for all programs (labs/packaging/precompiled_headers.cmake).
// No source file includes it, and nothing calls its functions: they only instantiate templates.
#pragma once

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <ranges>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "broker/core/group/records.h"
#include "broker/core/raft/raft_messages.h"
#include "broker/evidence/history.h"
#include "protocol/api/all.h"
#include "protocol/cluster_records.h"
#include "protocol/consumer_protocol.h"
#include "protocol/control_records.h"
#include "protocol/frame.h"
#include "protocol/offset_records.h"
#include "protocol/record_batch.h"

namespace kafka::precompiled {

template <class T>
void copy_and_move(T& value) {
  T copy = value;
  T moved = std::move(copy);
  value = std::move(moved);
}

template <class T>
void use_vector(std::vector<T>& values) {
  copy_and_move(values);
  values.push_back(values.front());
  values.push_back(T());
  values.insert(values.end(), values.begin(), values.end());
  values.erase(values.begin(), values.end());
  values.reserve(1);
  values = std::as_const(values);
}

template <class Key>
void use_containers(std::map<Key, Key>& map, std::set<Key>& set, std::vector<Key>& keys) {
  copy_and_move(map);
  copy_and_move(set);
  use_vector(keys);
  const Key& key = keys.back();
  map[key] = map[Key()];
  map.erase(map.find(key)->first);
  set.insert(key);
  set.insert(Key());
  set.insert(keys.begin(), keys.end());
  set.erase(key);
  std::ranges::sort(keys);
  std::optional<Key> optional = key;
  copy_and_move(optional);
  Result<Key> result = set.contains(key) ? Result<Key>(key) : fail(ErrorCode::None);
  copy_and_move(result);
  std::ignore = fmt::format("{} {}", key, fmt::join(keys, ""));
}

template <Message M>
Result<> use_codec(Reader& in, Writer& out) {
  M message;
  copy_and_move(message);
  TRY(decode_into(in, 0, message));
  return encode(message, 0, out);
}

template <class Json>
std::string use_json(const std::string& text) {
  Json json = text.empty() ? Json::parse(text) : Json::parse(std::string_view(text));
  json[text] = {{"a", 1}, {"b", text}, {"c", true}, {"d", int64_t{1}}};
  json["a"] = {size_t{1}, 0.5, nullptr, std::vector<int32_t>(), std::vector<std::string>()};
  json.update(Json::object());
  json.erase(text);
  json = {json.contains("a"), *json.find("a"), json.template get<int64_t>(), json.value("a", 0)};
  for (const auto& item : json.items()) {
    json.push_back(json.at(item.key()) == json.value("a", text));
  }
  return json.dump();
}

inline void instantiate() {
  for_each_api([]<class Request, class Response>(Api<Request, Response>) {
    std::ignore = &use_codec<Request>;
    std::ignore = &use_codec<Response>;
  });
  std::ignore = &use_json<nlohmann::json>;
  std::ignore = &use_json<nlohmann::ordered_json>;
  std::ignore = &use_vector<MetadataRecord>;
  std::ignore = &copy_and_move<RaftRequest>;
  std::ignore = &copy_and_move<RaftResponse>;
  std::ignore = &copy_and_move<evidence::State>;
  std::ignore = &use_containers<std::string>;
  std::ignore = &use_containers<int32_t>;
  std::ignore = &use_containers<int64_t>;
  std::ignore = &use_vector<uint8_t>;
}

}  // namespace kafka::precompiled
