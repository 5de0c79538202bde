#include "tests/unit/core/group/transcript_fixture.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "broker/core/coordinator/loader.h"
#include "protocol/consumer_protocol.h"
#include "protocol/control_records.h"

namespace kafka::test {

namespace {

constexpr int32_t partitions = 1;

std::vector<std::string> split(const std::string& text, char by) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, by);) {
    parts.push_back(part);
  }
  return parts;
}

Bytes bytes(std::string_view text) {
  return {text.begin(), text.end()};
}

std::string text_of_bytes(const Bytes& raw) {
  return {raw.begin(), raw.end()};
}

// Tests write assignments as plain text; the coordinator of a consumer group writes real ones.
std::string assignment_text(const Bytes& raw) {
  if (raw.size() < 2 || raw[0] != 0) {
    return text_of_bytes(raw);
  }
  const ConsumerProtocolAssignment assignment = decode_assignment(raw).value();
  std::vector<std::string> names;
  for (const auto& topic : assignment.assigned_partitions) {
    for (const int32_t partition : topic.partitions) {
      names.push_back(fmt::format("{}-{}", topic.topic, partition));
    }
  }
  return fmt::format("{}", fmt::join(names, " "));
}

std::string error_name(int16_t code) {
  return std::string(name(static_cast<ErrorCode>(code)));
}

// " t-0 NONE t-1 NONE"
std::string errors_of(const auto& topics) {
  std::string text;
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      text += fmt::format(" {}-{} {}", topic.name, partition.partition_index,
                          error_name(partition.error_code));
    }
  }
  return text;
}

// "t-0" -> {t, 0}
std::pair<std::string, int32_t> partition_name(const std::string& text) {
  const size_t dash = text.rfind('-');
  return {text.substr(0, dash), std::stoi(text.substr(dash + 1))};
}

// "[t-0,t-1]" is a consumer's real assignment. Other text stays as it is.
Bytes assignment_of(const std::string& text) {
  if (!text.starts_with('[')) {
    return bytes(text);
  }
  ConsumerProtocolAssignment assignment;
  for (const std::string& item : split(text.substr(1, text.size() - 2), ',')) {
    const size_t dash = item.find('-');
    assignment.assigned_partitions.push_back(
        {item.substr(0, dash), {std::stoi(item.substr(dash + 1))}});
  }
  return encode_assignment(assignment, 0).value();
}

Bytes subscription_to(const std::string& topics, const std::string& owned) {
  ConsumerProtocolSubscription subscription;
  subscription.topics = split(topics, ',');
  for (const std::string& item : split(owned, ',')) {
    const auto [topic, partition] = partition_name(item);
    subscription.owned_partitions.push_back({topic, {partition}});
  }
  return encode_subscription(subscription, 1).value();
}

template <class Topics>
auto& wanted_topic(Topics& topics, const std::string& name) {
  for (auto& topic : topics) {
    if (topic.name == name) {
      return topic;
    }
  }
  auto& fresh = topics.emplace_back();
  fresh.name = name;
  return fresh;
}

}  // namespace

GroupTranscript::GroupTranscript() : random_(std::make_unique<SeededRandom>(1)) {
  settings.image = [this]() -> const MetadataImage& { return image_; };
}

void GroupTranscript::start(int64_t loading_ms) {
  coordinator_ = std::make_unique<GroupCoordinator>(settings, *random_);
  coordinator_->set_partition_count(partitions);
  GroupOutput none;
  CoordinatorLoader loader(coordinator_->begin_loading(0, 0, none), now_ms_);
  if (const auto loaded = loader.load(log_); !loaded) {
    say("load failed: " + loaded.error().message);
  }
  now_ms_ = now_ms_ + loading_ms;
  coordinator_->finish_loading(0, now_ms_);
}

std::vector<std::string> GroupTranscript::play(const std::string& line) {
  run(Command(line));
  return std::exchange(out_, {});
}

void GroupTranscript::run(Command command) {
  if (command.verb == "settings") {
    return change_settings(command);
  }
  if (!coordinator_) {
    start();
  }
  advance_to(command.number("t", now_ms_));
  command.options.erase("t");
  if (!command.verb.empty()) {
    run_request(command);
  }
}

void GroupTranscript::change_settings(const Command& command) {
  settings.initial_rebalance_delay_ms =
      static_cast<int32_t>(command.number("initial-delay", settings.initial_rebalance_delay_ms));
  settings.max_size = static_cast<int32_t>(command.number("max-size", settings.max_size));
  settings.consumer.max_size = settings.max_size;
  const std::string policy = command.option("migration", "bidirectional");
  settings.consumer.may_upgrade = policy == "bidirectional" || policy == "upgrade";
  settings.consumer.may_downgrade = policy == "bidirectional" || policy == "downgrade";
  settings.offset_metadata_max_bytes =
      static_cast<int32_t>(command.number("metadata-max", settings.offset_metadata_max_bytes));
  settings.offsets_retention_ms = command.number("retention", settings.offsets_retention_ms);
  settings.offsets_retention_check_interval_ms =
      command.number("check-interval", settings.offsets_retention_check_interval_ms);
}

void GroupTranscript::run_request(const Command& command) {
  using Step = void (GroupTranscript::*)(const Command&);
  static const std::map<std::string, Step> steps = {
      {"join", &GroupTranscript::join},
      {"sync", &GroupTranscript::sync},
      {"heartbeat", &GroupTranscript::heartbeat},
      {"leave", &GroupTranscript::leave},
      {"commit", &GroupTranscript::commit},
      {"end", &GroupTranscript::end_transaction},
      {"fetch", &GroupTranscript::fetch},
      {"delete-offsets", &GroupTranscript::delete_offsets},
      {"causes", &GroupTranscript::causes},
      {"describe", &GroupTranscript::describe},
      {"list", &GroupTranscript::list},
      {"stream", &GroupTranscript::stream},
      {"threads", &GroupTranscript::describe_threads},
      {"refuse-topic", &GroupTranscript::refuse_topic},
      {"group-config", &GroupTranscript::set_group_config},
      {"share", &GroupTranscript::share},
      {"share-offsets", &GroupTranscript::share_offsets},
      {"share-state", &GroupTranscript::share_state},
      {"consume", &GroupTranscript::consume},
      {"beat", &GroupTranscript::beat},
      {"quit", &GroupTranscript::quit},
      {"consumers", &GroupTranscript::describe_consumers},
      {"topic", &GroupTranscript::make_topic},
  };
  if (const auto step = steps.find(command.verb); step != steps.end()) {
    return (this->*step->second)(command);
  }
  GroupOutput output;
  if (command.verb == "delete-group") {
    drive(coordinator_->delete_groups(command.words, {}, ask("admin", 2), now_ms_));
  } else if (command.verb == "topic-deleted") {
    if (const TopicImage* topic = image_.topic(command.words.at(0))) {
      CHECK(image_.apply(RemoveTopicRecord{topic->id}).has_value(), "the topic stays");
      coordinator_->topics_changed();
    }
    if (command.words.size() == 1) {
      coordinator_->topics_deleted({{command.words.at(0), {}}}, output);
    }
    drive(std::move(output));
  } else if (command.verb == "wall-clock") {
    now_ms_.wall += std::stoll(command.words.at(0));
  } else if (command.verb == "hold") {
    holding_ = true;
  } else if (command.verb == "release" || command.verb == "fail") {
    holding_ = false;
    const ErrorCode error =
        command.words.empty() ? ErrorCode::NotLeaderOrFollower : ErrorCode::NotEnoughReplicas;
    for (const GroupAppend& append : std::exchange(held_, {})) {
      finish(append, command.verb == "fail" ? error : ErrorCode::None);
    }
  } else if (command.verb == "time-out") {
    for (const GroupAppend& append : held_) {
      coordinator_->timed_out(0, append.token, now_ms_, output);
    }
    drive(std::move(output));
  } else if (command.verb == "restart") {
    held_.clear();
    start(command.number("takes", 0));
  } else if (command.verb == "unload") {
    coordinator_->unload(0, output);
    drive(std::move(output));
  } else {
    say("unknown request: " + command.verb);
  }
}

// ---- the driver: what a node does with the output

void GroupTranscript::advance_to(int64_t t) {
  while (coordinator_->next_deadline_ms() <= t) {
    now_ms_ = std::max<int64_t>(now_ms_, coordinator_->next_deadline_ms());
    GroupOutput output;
    coordinator_->advance(now_ms_, output);
    if (!output.replies.empty() || !output.appends.empty()) {
      say(fmt::format("at t={}", now_ms_.steady));
    }
    drive(std::move(output));
  }
  now_ms_ = t;
}

void GroupTranscript::drive(GroupOutput output) {
  for (const auto& [group, topic, client] : output.topics_to_create) {
    say(fmt::format("controller <- create {} with {} partitions", topic.name,
                    topic.num_partitions));
  }
  for (const GroupReply& reply : output.replies) {
    show(reply);
  }
  for (const GroupAppend& append : output.appends) {
    if (holding_) {
      held_.push_back(append);
    } else {
      finish(append, ErrorCode::None);
    }
  }
}

void GroupTranscript::finish(const GroupAppend& made, ErrorCode error) {
  if (error == ErrorCode::None) {
    append(made);
  }
  GroupOutput output;
  coordinator_->appended(made, error, now_ms_, output);
  drive(std::move(output));
}

void GroupTranscript::append(const GroupAppend& append) {
  BatchFields fields;
  fields.base_offset = log_end_;
  if (append.transaction) {
    fields.transactional = true;
    fields.producer_id = append.transaction->producer_id;
    fields.producer_epoch = append.transaction->producer_epoch;
    say(fmt::format("log: in the transaction of {}", fields.producer_id));
  }
  BatchBuilder builder(fields);
  for (const GroupRecord& record : *append.records) {
    const KeyAndValue encoded = encode_group_record(record);
    builder.add(now_ms_, encoded.key,
                encoded.value ? std::optional<BytesView>(*encoded.value) : std::nullopt);
    if (!watch) {
      show(record);
    }
  }
  for (const std::string& line :
       watch ? watch(append, *coordinator_, image_) : std::vector<std::string>()) {
    say(line);
  }
  log_end_ += builder.count();
  builder.append_to(log_);
}

void GroupTranscript::end_transaction(const Command& command) {
  BatchFields fields;
  fields.base_offset = log_end_;
  fields.transactional = fields.control = true;
  fields.producer_id = std::stoll(command.words.at(0));
  fields.producer_epoch = 0;
  const bool committed = command.option("as", "commit") == "commit";
  const Bytes key =
      encode_control_key(committed ? ControlRecordType::Commit : ControlRecordType::Abort);
  BatchBuilder builder(fields);
  builder.add(now_ms_, key, encode_end_txn_marker({}));
  builder.append_to(log_);
  log_end_ += 1;
  coordinator_->transaction_ended(0, fields.producer_id, committed, now_ms_);
}

// ---- requests

std::string GroupTranscript::group_of(const Command& command) const {
  return command.option("group", "g");
}

ReplyTo GroupTranscript::ask(const std::string& who, int16_t version) {
  asked_[next_sequence_] = who;
  return {.connection_id = 1,
          .sequence = next_sequence_++,
          .api_key = 0,
          .api_version = version,
          .correlation_id = 0};
}

void GroupTranscript::join(const Command& command) {
  const std::string who = command.words.at(0);
  JoinGroupRequest request;
  request.group_id = group_of(command);
  request.session_timeout_ms = static_cast<int32_t>(command.number("session", 10'000));
  request.rebalance_timeout_ms = static_cast<int32_t>(command.number("rebalance", 60'000));
  if (command.option("id", "known") == "known") {
    request.member_id = clients_[who].member_id;
  }
  if (command.options.contains("instance")) {
    request.group_instance_id = command.option("instance", "");
  }
  request.protocol_type = command.option("type", "consumer");
  for (const std::string& protocol : split(command.option("protocols", "range"), ',')) {
    request.protocols.push_back(
        {protocol, subscription_to(command.option("topics", "t"), command.option("owns", ""))});
  }
  const auto version = static_cast<int16_t>(command.number("v", 9));
  drive(coordinator_->join(request, {who, "/127.0.0.1"}, ask(who, version), now_ms_));
}

void GroupTranscript::sync(const Command& command) {
  const std::string who = command.words.at(0);
  SyncGroupRequest request;
  request.group_id = group_of(command);
  request.member_id = clients_[who].member_id;
  request.generation_id = static_cast<int32_t>(command.number("gen", clients_[who].generation));
  request.protocol_type = command.option("type", "consumer");
  request.protocol_name = command.option("protocol", "range");
  if (command.options.contains("instance")) {
    request.group_instance_id = command.option("instance", "");
  }
  for (const auto& [key, part] : command.options) {
    if (clients_.contains(key)) {
      request.assignments.push_back({clients_[key].member_id, assignment_of(part)});
    }
  }
  drive(coordinator_->sync(request, ask(who, 5), now_ms_));
}

void GroupTranscript::heartbeat(const Command& command) {
  const std::string who = command.words.at(0);
  HeartbeatRequest request;
  request.group_id = group_of(command);
  request.member_id = clients_[who].member_id;
  request.generation_id = static_cast<int32_t>(command.number("gen", clients_[who].generation));
  if (command.options.contains("instance")) {
    request.group_instance_id = command.option("instance", "");
  }
  say(fmt::format("{} <- {}", who, name(coordinator_->heartbeat(request, now_ms_))));
}

void GroupTranscript::leave(const Command& command) {
  LeaveGroupRequest request;
  request.group_id = group_of(command);
  const auto version = static_cast<int16_t>(command.number("v", 5));
  for (const std::string& who : command.words) {
    request.member_id = clients_[who].member_id;
    request.members.push_back({clients_[who].member_id, std::nullopt, "bye"});
  }
  if (command.options.contains("instance")) {
    request.members.push_back({"", command.option("instance", ""), std::nullopt});
  }
  const std::string asker = command.words.empty() ? "admin" : command.words.front();
  drive(coordinator_->leave(request, ask(asker, version), now_ms_));
}

void GroupTranscript::commit(const Command& command) {
  const std::string who = command.words.at(0);
  OffsetCommitRequest request;
  request.group_id = group_of(command);
  if (who != "-") {
    request.member_id = clients_[who].member_id;
    request.generation_id_or_member_epoch = clients_[who].generation;
  }
  request.generation_id_or_member_epoch =
      static_cast<int32_t>(command.number("gen", request.generation_id_or_member_epoch));
  request.retention_time_ms = command.number("retention", -1);
  for (const auto& [key, value] : command.options) {
    if (key.find('-') != std::string::npos) {
      const auto [topic, partition] = partition_name(key);
      auto& asked = wanted_topic(request.topics, topic).partitions.emplace_back();
      asked.partition_index = partition;
      asked.committed_offset = std::stoll(value);
      asked.committed_metadata = command.option("meta", "");
    }
  }
  for (auto& topic : request.topics) {
    const TopicImage* known = image_.topic(topic.name);
    topic.topic_id = known != nullptr ? known->id : Uuid();
  }
  const auto producer_id = command.number("producer", -1);
  const bool in_transaction = producer_id != -1;
  const auto version = static_cast<int16_t>(command.number("v", in_transaction ? 5 : 9));
  OffsetCommitter by{ask(who, version)};
  if (in_transaction) {
    by.reply_to.api_key = static_cast<int16_t>(ApiKey::TxnOffsetCommit);
    by.transaction = {.producer_id = producer_id, .producer_epoch = 0};
  }
  drive(coordinator_->commit_offsets(request, {}, by, now_ms_));
}

void GroupTranscript::fetch(const Command& command) {
  OffsetFetchRequest::OffsetFetchRequestGroup request;
  request.group_id = group_of(command);
  bool stable = false;
  for (const std::string& word : command.words) {
    if (word == "all") {
      request.topics.reset();
    } else if (word == "stable") {
      stable = true;
    } else {
      const auto [topic, partition] = partition_name(word);
      wanted_topic(*request.topics, topic).partition_indexes.push_back(partition);
    }
  }
  const auto response = coordinator_->fetch_offsets(request, stable);
  std::string line = fmt::format("offsets of {}:", response.group_id);
  if (response.error_code != 0) {
    line += " " + error_name(response.error_code);
  }
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      line += fmt::format(" {}-{}={}", topic.name, partition.partition_index,
                          partition.error_code != 0 ? error_name(partition.error_code)
                                                    : std::to_string(partition.committed_offset));
      if (!partition.metadata.value_or("").empty()) {
        line += fmt::format("({})", *partition.metadata);
      }
    }
  }
  say(line);
}

void GroupTranscript::delete_offsets(const Command& command) {
  OffsetDeleteRequest request;
  request.group_id = group_of(command);
  for (const std::string& word : command.words) {
    const auto [topic, partition] = partition_name(word);
    wanted_topic(request.topics, topic).partitions.push_back({partition});
  }
  drive(coordinator_->delete_offsets(request, {}, ask("admin", 0)));
}

void GroupTranscript::describe(const Command& command) {
  const auto group =
      coordinator_->describe(group_of(command), static_cast<int16_t>(command.number("v", 6)));
  std::string line = fmt::format("{}: {}", group.group_id, group.group_state);
  if (group.error_code != 0) {
    line += " " + error_name(group.error_code);
  }
  if (!group.protocol_type.empty()) {
    line += " type=" + group.protocol_type;
  }
  if (!group.protocol_data.empty()) {
    line += " protocol=" + group.protocol_data;
  }
  for (const auto& member : group.members) {
    line += fmt::format(" {}{}={}", letter_of(member.member_id),
                        member.group_instance_id ? "@" + *member.group_instance_id : "",
                        assignment_text(member.member_assignment));
  }
  say(line);
}

void GroupTranscript::causes(const Command& command) {
  std::string line = "because of";
  for (const GroupCause& cause : coordinator_->find(group_of(command))->classic()->causes()) {
    line += fmt::format(" {}:{}", letter_of(cause.member_id), name(cause.what));
  }
  say(line);
}

void GroupTranscript::list(const Command& command) {
  ListGroupsRequest request;
  request.states_filter = split(command.option("states", ""), ',');
  request.types_filter = split(command.option("types", ""), ',');
  const auto response = coordinator_->list(request);
  if (response.error_code != 0) {
    say("groups: " + error_name(response.error_code));
  }
  for (const auto& group : response.groups) {
    say(fmt::format("{} {} {} {}", group.group_id, group.group_state, group.group_type,
                    group.protocol_type));
  }
}

// ---- what is shown

void GroupTranscript::say(const std::string& line) {
  out_.push_back(line);
}

void GroupTranscript::note_member_id(const std::string& who, const std::string& member_id) {
  clients_[who].member_id = member_id;
  if (!letters_.contains(member_id)) {
    letters_[member_id] = who + std::string(static_cast<size_t>(ids_given_[who]++), '\'');
  }
}

std::string GroupTranscript::letter_of(const std::string& member_id) const {
  if (const auto at = letters_.find(member_id); at != letters_.end()) {
    return at->second;
  }
  // An id that its owner has not been told yet: a name, a dash and a UUID.
  constexpr size_t dash_and_uuid = 37;
  return member_id.size() > dash_and_uuid ? member_id.substr(0, member_id.size() - dash_and_uuid)
                                          : member_id;
}

void GroupTranscript::show(const GroupReply& reply) {
  const std::string who = asked_.at(reply.to.sequence);
  if (show_share_response(who, reply.response)) {
    return;
  }
  if (const auto* heartbeat = std::get_if<StreamsGroupHeartbeatResponse>(&reply.response)) {
    return show(who, *heartbeat);
  }
  if (const auto* heartbeat = std::get_if<ConsumerGroupHeartbeatResponse>(&reply.response)) {
    return show(who, *heartbeat);
  }
  std::string line = who + " <-";
  if (const auto* join = std::get_if<JoinGroupResponse>(&reply.response)) {
    if (!join->member_id.empty()) {
      note_member_id(who, join->member_id);
    }
    if (join->error_code != 0) {
      line += " " + error_name(join->error_code);
    } else {
      clients_[who].generation = join->generation_id;
      line +=
          fmt::format(" joined generation {} as {}, leader {}, {} {}", join->generation_id,
                      letter_of(join->member_id), letter_of(join->leader),
                      join->protocol_type.value_or("null"), join->protocol_name.value_or("null"));
      for (const auto& member : join->members) {
        line += " " + letter_of(member.member_id);
      }
      line += join->skip_assignment ? " skip-assignment" : "";
    }
  } else if (const auto* sync = std::get_if<SyncGroupResponse>(&reply.response)) {
    line += sync->error_code != 0 ? " " + error_name(sync->error_code)
                                  : " assigned [" + assignment_text(sync->assignment) + "]";
  } else if (const auto* leave = std::get_if<LeaveGroupResponse>(&reply.response)) {
    line += " left: " + error_name(leave->error_code);
    for (const auto& member : leave->members) {
      line += fmt::format(" {}={}",
                          member.member_id.empty() ? "@" + member.group_instance_id.value_or("")
                                                   : letter_of(member.member_id),
                          error_name(member.error_code));
    }
  } else if (const auto* commit = std::get_if<OffsetCommitResponse>(&reply.response)) {
    line += " committed:" + errors_of(commit->topics);
  } else if (const auto* pending = std::get_if<TxnOffsetCommitResponse>(&reply.response)) {
    line += " pending:" + errors_of(pending->topics);
  } else if (const auto* deleted = std::get_if<OffsetDeleteResponse>(&reply.response)) {
    line += " offsets deleted: " + error_name(deleted->error_code) + errors_of(deleted->topics);
  } else if (const auto* groups = std::get_if<DeleteGroupsResponse>(&reply.response)) {
    line += " groups deleted:";
    for (const auto& result : groups->results) {
      line += fmt::format(" {} {}", result.group_id, error_name(result.error_code));
    }
  }
  say(line);
}

void GroupTranscript::show(const GroupRecord& record) {
  if (const auto* offset = std::get_if<OffsetRecord>(&record)) {
    const auto& key = offset->key;
    return say(
        fmt::format("log: {} {}-{} {}", key.group, key.topic, key.partition,
                    offset->value ? "= " + std::to_string(offset->value->offset) : "removed"));
  }
  if (!std::holds_alternative<MetadataOfGroup>(record)) {
    return std::visit(
        [&](const auto& keyed) {
          if constexpr (requires { keyed.key.group_id; }) {
            say(fmt::format("log: {} {}", keyed.key.group_id, text_of(keyed)));
          }
        },
        record);
  }
  const auto& group = std::get<MetadataOfGroup>(record);
  if (!group.value) {
    return say(fmt::format("log: {} removed", group.key.group));
  }
  std::string line = fmt::format("log: {} generation {}", group.key.group, group.value->generation);
  line += group.value->leader ? " leader " + letter_of(*group.value->leader) : " nobody";
  for (const auto& member : group.value->members) {
    line +=
        fmt::format(" {}=[{}]", letter_of(member.member_id), assignment_text(member.assignment));
  }
  say(line);
}

}  // namespace kafka::test
