#include "broker/core/raft/quorum_state.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>

namespace kafka {
namespace {

using nlohmann::ordered_json;

std::unexpected<Error> corrupt(std::string_view what) {
  return fail(ErrorCode::CorruptMessage, fmt::format("quorum-state: {}", what));
}

Result<int32_t> number_at(const ordered_json& object, const char* key) {
  const auto found = object.find(key);
  const bool is_number = found != object.end() && found->is_number_integer();
  const int64_t value = is_number ? found->get<int64_t>() : INT64_MAX;
  if (value < INT32_MIN || value > INT32_MAX) {
    return corrupt(fmt::format("{} is missing, or is not a 32-bit number", key));
  }
  return static_cast<int32_t>(value);
}

Result<std::vector<int32_t>> current_voters(const ordered_json& file) {
  const auto list = file.find("currentVoters");
  if (list == file.end() || !list->is_array()) {
    return corrupt("currentVoters is missing");
  }
  std::vector<int32_t> voters;
  for (const ordered_json& voter : *list) {
    const int32_t id = TRY(number_at(voter, "voterId"));
    voters.push_back(id);
  }
  return voters;
}

Result<Uuid> voted_directory(const ordered_json& file) {
  const auto found = file.find("votedDirectoryId");
  const auto id = found != file.end() && found->is_string()
                      ? Uuid::parse(found->get_ref<const std::string&>())
                      : std::nullopt;
  return id ? Result<Uuid>(*id) : corrupt("votedDirectoryId is missing, or is not a UUID");
}

}  // namespace

// Apache Kafka writes the fields in this order.
std::string to_json(const QuorumState& state) {
  if (state.data_version >= 1) {
    return ordered_json{{"leaderId", state.leader_id},
                        {"leaderEpoch", state.leader_epoch},
                        {"votedId", state.voted_id},
                        {"votedDirectoryId", state.voted_directory_id.to_string()},
                        {"data_version", 1}}
        .dump();
  }
  ordered_json voters = ordered_json::array();
  for (const int32_t id : state.voters) {
    voters.push_back({{"voterId", id}});
  }
  return ordered_json{{"clusterId", ""},
                      {"leaderId", state.leader_id},
                      {"leaderEpoch", state.leader_epoch},
                      {"votedId", state.voted_id},
                      {"appliedOffset", 0},
                      {"currentVoters", voters},
                      {"data_version", 0}}
      .dump();
}

Result<QuorumState> parse_quorum_state(std::string_view text) {
  const ordered_json file = ordered_json::parse(text, nullptr, false);
  if (!file.is_object()) {
    return corrupt("this is not JSON");
  }
  QuorumState state;
  state.leader_id = TRY(number_at(file, "leaderId"));
  state.leader_epoch = TRY(number_at(file, "leaderEpoch"));
  state.voted_id = TRY(number_at(file, "votedId"));
  const int32_t data_version = TRY(number_at(file, "data_version"));
  if (state.leader_epoch < 0) {
    return corrupt("leaderEpoch is negative");
  }
  if (data_version != 0 && data_version != 1) {
    return corrupt(fmt::format("data_version {} is not known here", data_version));
  }
  if (data_version == 0) {
    state.voters = TRY(current_voters(file));
    return state;
  }
  state.data_version = 1;
  state.voted_directory_id = TRY(voted_directory(file));
  return state;
}

}  // namespace kafka
