#include "labs/grader/story/run_entries.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <variant>
#include <vector>

#include "broker/evidence/history.h"
#include "broker/evidence/state.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

std::span<const uint8_t> frame_bytes(const std::string& text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}

std::string head(const char* kind, const evidence::Entry& entry) {
  const int node = entry.type == evidence::Type::Deed ? static_cast<int>(entry.connection)
                                                      : evidence::node_of(entry.connection);
  return fmt::format(R"("kind":"{}","time_us":{},"node":{})", kind, entry.time_us, node);
}

std::string partition_json(const kafka::TopicPartition& partition) {
  return fmt::format(R"("topic":{},"partition":{})", json_string(partition.topic),
                     partition.partition);
}

std::string partitions_json(const evidence::PartitionsByTopic& by_topic) {
  std::vector<std::string> topics;
  for (const auto& [topic, partitions] : by_topic) {
    topics.push_back(fmt::format("[{},[{}]]", json_string(topic), fmt::join(partitions, ",")));
  }
  return fmt::format("[{}]", fmt::join(topics, ","));
}

std::string member_json(const evidence::GroupMember& member) {
  std::string json = fmt::format(R"({{"id":{},"partitions":{})", json_string(member.id),
                                 partitions_json(member.partitions));
  if (member.epoch != -1) {
    json +=
        fmt::format(R"(,"epoch":{},"revoking":{})", member.epoch, partitions_json(member.revoking));
  }
  return json + "}";
}

std::string cause_json(const evidence::GroupCause& cause) {
  return fmt::format(R"({{"what":{},"member":{}}})", json_string(cause.what),
                     json_string(cause.member));
}

template <class List, class Printer>
std::string list_json(const List& list, Printer print) {
  std::vector<std::string> items;
  std::ranges::transform(list, std::back_inserter(items), print);
  return fmt::format("[{}]", fmt::join(items, ","));
}

// The structures of broker/evidence/state.h.
struct EventJson {
  std::string operator()(const evidence::LogState& log) const {
    return fmt::format(
        R"("event":"log",{},"log_end":{},"high_watermark":{}{}{})", partition_json(log.partition),
        log.log_end_offset, log.high_watermark,
        log.log_start_offset > 0 ? fmt::format(R"(,"log_start":{})", log.log_start_offset) : "",
        log.compacted_to > 0 ? fmt::format(R"(,"compacted_to":{})", log.compacted_to) : "");
  }
  std::string operator()(const evidence::LeaderState& leader) const {
    return fmt::format(R"("event":"leader",{},"leader":{},"epoch":{},"isr":[{}],"eligible":[{}])",
                       partition_json(leader.partition), leader.leader, leader.leader_epoch,
                       fmt::join(leader.isr, ","), fmt::join(leader.eligible, ","));
  }
  std::string operator()(const evidence::DuplicateBatch& batch) const {
    return fmt::format(
        R"("event":"duplicate",{},"base_offset":{},"last_offset":{},"producer_id":{},)"
        R"("producer_epoch":{},"sequence":{})",
        partition_json(batch.partition), batch.base_offset, batch.last_offset, batch.producer_id,
        batch.producer_epoch, batch.sequence);
  }
  std::string operator()(const evidence::Truncation& cut) const {
    return fmt::format(
        R"("event":"truncation",{},"from":{},"to":{},"leader_epoch":{},"leader_end":{})",
        partition_json(cut.partition), cut.from, cut.to, cut.leader_epoch, cut.leader_end);
  }
  std::string operator()(const evidence::QuorumState& quorum) const {
    return fmt::format(R"("event":"quorum","leader":{},"epoch":{})", quorum.leader, quorum.epoch);
  }
  std::string operator()(const evidence::GroupState& group) const {
    return fmt::format(
        R"("event":"group","group":{},"exists":{},"type":"{}","generation":{},"members":{},)"
        R"("assigned":{},"causes":{})",
        json_string(group.group), group.exists, group.is_consumer_group ? "consumer" : "classic",
        group.generation, group.members, list_json(group.assigned, member_json),
        list_json(group.causes, cause_json));
  }
  std::string operator()(const evidence::ProgramState& program) const {
    return fmt::format(R"("event":"program","program":{},"process":{},"is":"{}","status":{})",
                       program.program, program.process, evidence::name(program.is),
                       program.status);
  }
  std::string operator()(const evidence::UnansweredCall& call) const {
    return fmt::format(R"("event":"unanswered","client_id":{},"correlation_id":{})",
                       json_string(call.client_id), call.correlation_id);
  }
};

}  // namespace

std::string state_json(const evidence::State& state) {
  return std::visit(EventJson{}, state);
}

RunEntries RunEntries::packed(uint64_t whole_frame) {
  RunEntries entries;
  entries.packer_.emplace();
  entries.whole_frame_ = whole_frame;
  return entries;
}

EntryJson RunEntries::next(const evidence::Entry& entry) {
  switch (entry.type) {
    case evidence::Type::Run:
    case evidence::Type::End:
      return {};  // they have no time: the document has them at its head
    case evidence::Type::Connection:
      return connection(entry);
    case evidence::Type::Disconnection:
      return disconnection(entry);
    case evidence::Type::Request:
    case evidence::Type::CutRequest:
      return request(entry);
    case evidence::Type::Response:
      return response(entry);
    case evidence::Type::Fault:
      return fault(entry);
    case evidence::Type::Sent:
    case evidence::Type::Unsent:
      return sent(entry);
    case evidence::Type::Deed:
      return {fmt::format(R"({},"text":{})", head("deed", entry),
                          json_string(evidence::todays_words(entry.text)))};
    case evidence::Type::Event:
      return event(entry);
    case evidence::Type::Full:
      return {R"("kind":"full")"};
  }
  return {};
}

EntryJson RunEntries::connection(const evidence::Entry& entry) {
  if (packer_) {
    packer_->forget(entry.connection);
  }
  std::string& fields = connections_[entry.connection];
  fields = fmt::format(R"("connection":"{}","listener":{},"peer":{})", entry.connection,
                       json_string(entry.text), json_string(entry.peer));
  if (entry.process.id != 0) {
    fields +=
        fmt::format(R"(,"process":{},"process_group":{})", entry.process.id, entry.process.group);
  }
  return {head("connect", entry) + "," + fields};
}

EntryJson RunEntries::disconnection(const evidence::Entry& entry) {
  connections_.erase(entry.connection);
  answered_.erase(entry.connection);
  open_.erase(open_.lower_bound({entry.connection, 0}),
              open_.upper_bound({entry.connection, UINT64_MAX}));
  return {fmt::format(R"({},"connection":"{}")", head("disconnect", entry), entry.connection)};
}

EntryJson RunEntries::request(const evidence::Entry& entry) {
  const std::string whole = evidence::fill_holes(entry);
  const auto frame = kafka::decode_request_frame(frame_bytes(whole));
  if (!frame) {
    return {};  // the broker could not read it either, and closed the connection
  }
  const kafka::RequestHeader& header = frame->header;
  open_[{entry.connection, entry.sequence}] = {++frames_, entry.time_us, header};
  const auto its_sender = [&] { return sender(entry, header); };
  std::string fields =
      packs(frames_)
          ? packer_->asks(entry, frames_, header, its_sender,
                          packed_request(messages_, header, frame->body))
          : fmt::format(
                R"("kind":"exchange","time_us":{},"frame":{},{},"correlation_id":{},"request":{})",
                entry.time_us, frames_, its_sender(), header.correlation_id,
                messages_.request(header, frame->body));
  fields += entry.type == evidence::Type::CutRequest ? R"(,"cut":true)" : "";
  return {.fields = std::move(fields), .frame = frames_};
}

std::string RunEntries::sender(const evidence::Entry& entry,
                               const kafka::RequestHeader& header) const {
  const auto known = connections_.find(entry.connection);
  return fmt::format(
      R"("node":{},{},"client_id":{},"api":"{}","version":{})", evidence::node_of(entry.connection),
      known != connections_.end() ? known->second
                                  : fmt::format(R"("connection":"{}")", entry.connection),
      json_string(header.client_id.value_or("")),
      kafka::name(static_cast<kafka::ApiKey>(header.api_key)), header.api_version);
}

EntryJson RunEntries::response(const evidence::Entry& entry) {
  const auto asked = open_.extract({entry.connection, entry.sequence});
  if (asked.empty()) {
    return {};
  }
  const auto& [frame, asked_us, header] = asked.mapped();
  const std::string whole = evidence::fill_holes(entry);
  const auto answer = kafka::decode_response_frame(
      frame_bytes(whole), static_cast<kafka::ApiKey>(header.api_key), header.api_version);
  if (!answer) {
    return {};
  }
  messages_.learn(header, answer->body);
  auto& answered = answered_[entry.connection];
  answered[entry.sequence] = frame;
  if (answered.size() > answered_max) {
    answered.erase(answered.begin());
  }
  std::string fields =
      packs(frame)
          ? Packer::gets(entry.time_us - asked_us, packed_response(messages_, header, answer->body))
          : fmt::format(R"("response_time_us":{},"response":{})", entry.time_us,
                        messages_.response(header, answer->body));
  return {.fields = std::move(fields), .frame = frame, .is_more = true};
}

EntryJson RunEntries::event(const evidence::Entry& entry) {
  const auto state = evidence::decode_state(entry.text);
  const auto* log = state ? std::get_if<evidence::LogState>(&*state) : nullptr;
  if (packer_ && log != nullptr && log->compacted_to == 0) {
    return {packer_->log(entry, *log)};
  }
  return {head("event", entry) + "," +
          (state ? state_json(*state) : R"("text":)" + json_string(entry.text))};
}

EntryJson RunEntries::fault(const evidence::Entry& entry) const {
  const auto asked = open_.find({entry.connection, entry.sequence});
  return asked == open_.end() ? EntryJson{}
                              : EntryJson{.fields = "\"fault\":" + json_string(entry.text),
                                          .frame = asked->second.frame,
                                          .is_more = true};
}

// Of several answers that never left, the first one: the others waited behind it.
EntryJson RunEntries::sent(const evidence::Entry& entry) const {
  const auto connection = answered_.find(entry.connection);
  if (connection == answered_.end()) {
    return {};
  }
  const bool is_sent = entry.type == evidence::Type::Sent;
  const auto answer = connection->second.lower_bound(entry.sequence);
  return answer == connection->second.end() || (is_sent && answer->first != entry.sequence)
             ? EntryJson{}
             : EntryJson{.fields = is_sent ? fmt::format(R"("sent_time_us":{})", entry.time_us)
                                           : R"("is_unsent":true)",
                         .frame = answer->second,
                         .is_more = true};
}

std::string object_of(const EntryJson& entry) {
  return entry.is_more
             ? fmt::format(R"({{"kind":"more","frame":{},{}}})", entry.frame, entry.fields)
             : "{" + entry.fields + "}";
}

}  // namespace kraftlab
