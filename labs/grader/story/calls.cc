#include "labs/grader/story/calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

#include "labs/grader/model/share_view.h"
#include "labs/grader/model/topic_view.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

constexpr const char* no_answer = "no answer";

void set_error(Call& call, int16_t code) {
  if (code != 0) {
    call.tone = Call::Tone::Wrong;
    call.answer = kafka::name(static_cast<kafka::ErrorCode>(code));
    call.first = call.next = -1;
  }
}

// Of a response that says no more than whether it worked.
template <class Response>
void set_answer(Call& call, const std::optional<Response>& response, std::string_view fine = "") {
  call.answer = response ? fine : no_answer;
  call.tone = response ? Call::Tone::Ordinary : Call::Tone::Wrong;
  set_error(call, response ? response->error_code : 0);
}

// What is in a batch, whoever numbers it: a retry has the same records at the same times.
std::string contents_of(const kafka::Records& records) {
  std::string contents;
  (void)kafka::for_each_batch(records.bytes, [&](const kafka::BatchView& batch) {
    contents += fmt::format("{} {} ", batch.base_timestamp(), batch.count());
    contents += kafka::text_of(batch.records());
  });
  return contents;
}

// Goes through the exchanges of a run, and knows what was said before.
class Listener {
 public:
  explicit Listener(const History& history) : history_(history) {
    for (const TopicPlan& topic : history.run.topics) {
      for (const kafka::Uuid& id : topic_ids(history, topic.name)) {
        names_[id] = topic.name;
      }
    }
    for (const Event& event : history.events) {
      if (const auto* batch = std::get_if<kafka::evidence::DuplicateBatch>(&event.state)) {
        recognized_.insert({place(batch->partition.topic, {}, batch->partition.partition),
                            batch->base_offset, event.time_us});
      } else if (const auto* program = std::get_if<ProgramState>(&event.state)) {
        programs_[program->process] = program->program;
      }
    }
    for (const Exchange& exchange : history.exchanges) {
      const auto program = programs_.find(exchange.process.group);
      if (program != programs_.end()) {
        users_[exchange.header.client_id.value_or("")].insert(program->second);
      }
    }
  }

  void hear(const Exchange& exchange) {
    const size_t known = result_.calls.size();
    describe(exchange);
    for (size_t i = known; i < result_.calls.size(); ++i) {
      Call& call = result_.calls[i];
      call.exchange = &exchange;
      call.client = client_of(exchange);
      apply_fault(call);
    }
  }
  Calls take() { return std::move(result_); }

 private:
  void describe(const Exchange& exchange);
  void produce(const Exchange& exchange);
  void fetch(const Exchange& exchange);
  void commit(const Exchange& exchange);
  void create(const Exchange& exchange);
  void join(const Exchange& exchange);
  template <class Request, class Response>
  void heartbeat(const Exchange& exchange);
  void acknowledge(const Exchange& exchange);
  void acquire(const Exchange& exchange);

  Call& add(std::string ask) { return result_.calls.emplace_back(Call{.ask = std::move(ask)}); }
  std::string place(const std::string& name, const kafka::Uuid& id, int32_t partition) const {
    const auto found = names_.find(id);
    return fmt::format("{}[{}]", name.empty() && found != names_.end() ? found->second : name,
                       partition);
  }
  // The broker said so while it handled the request.
  bool was_recognized(const Exchange& exchange, const std::string& where, int64_t offset) const {
    const auto said = recognized_.lower_bound({where, offset, exchange.time_us});
    return said != recognized_.end() && std::get<0>(*said) == where &&
           std::get<1>(*said) == offset && std::get<2>(*said) <= exchange.response_time_us;
  }
  std::string program_of(const Exchange& exchange) const;
  size_t client_of(const Exchange& exchange);
  static void apply_fault(Call& call);

  const History& history_;
  std::map<kafka::Uuid, std::string> names_;
  std::set<std::tuple<std::string, int64_t, int64_t>> recognized_;  // partition, offset, time
  std::map<int32_t, int32_t> programs_;                             // by process group
  std::map<std::string, std::set<int32_t>> users_;                  // programs by client id
  std::map<std::string, int64_t> stored_;  // where a batch was stored, by partition and contents
  Calls result_;
};

void Listener::produce(const Exchange& exchange) {
  const auto request = request_in<kafka::ProduceRequest>(exchange);
  const auto response = response_in<kafka::ProduceResponse>(exchange);
  for (size_t t = 0; request && t < request->topic_data.size(); ++t) {
    const auto& topic = request->topic_data[t];
    for (size_t p = 0; p < topic.partition_data.size(); ++p) {
      const auto& part = topic.partition_data[p];
      const std::string where = place(topic.name, topic.topic_id, part.index);
      Call& call = add("Produce " + where);
      (void)kafka::for_each_batch(part.records.bytes, [&](const kafka::BatchView& batch) {
        call.records += batch.count();
      });
      if (!response || t >= response->responses.size() ||
          p >= response->responses[t].partition_responses.size()) {
        call.answer = request->acks == 0 ? "no answer asked for" : no_answer;
        call.tone = request->acks == 0 ? Call::Tone::Ordinary : Call::Tone::Wrong;
        continue;
      }
      const auto& answer = response->responses[t].partition_responses[p];
      call.first = answer.base_offset;
      call.next = answer.base_offset + call.records;
      call.answer = "stored at";
      set_error(call, answer.error_code);
      if (call.tone == Call::Tone::Wrong) {
        continue;
      }
      if (was_recognized(exchange, where, answer.base_offset)) {
        call.answer = "already stored at";
        call.tone = Call::Tone::Recognized;
        continue;
      }
      if (exchange.cut) {
        continue;
      }
      const auto [before, is_new] =
          stored_.try_emplace(where + contents_of(part.records), answer.base_offset);
      if (!is_new) {
        const bool is_same = before->second == answer.base_offset;
        call.answer = is_same ? "already stored at" : "stored again at";
        call.tone = is_same ? Call::Tone::Recognized : Call::Tone::Wrong;
      }
    }
  }
}

void Listener::fetch(const Exchange& exchange) {
  const auto response = response_in<kafka::FetchResponse>(exchange);
  for (size_t t = 0; response && t < response->responses.size(); ++t) {
    const auto& topic = response->responses[t];
    for (const auto& part : topic.partitions) {
      Call call{.ask = "Fetch " + place(topic.topic, topic.topic_id, part.partition_index),
                .answer = "got"};
      (void)kafka::for_each_batch(part.records.bytes, [&](const kafka::BatchView& batch) {
        call.first = call.first < 0 ? batch.base_offset() : call.first;
        call.next = batch.last_offset() + 1;
        call.records += batch.count();
      });
      set_error(call, part.error_code);
      if (call.records > 0 || part.error_code != 0) {
        result_.calls.push_back(std::move(call));
      }
    }
  }
}

void Listener::commit(const Exchange& exchange) {
  const auto request = request_in<kafka::OffsetCommitRequest>(exchange);
  const auto response = response_in<kafka::OffsetCommitResponse>(exchange);
  for (size_t t = 0; request && t < request->topics.size(); ++t) {
    const auto& topic = request->topics[t];
    for (size_t p = 0; p < topic.partitions.size(); ++p) {
      const auto& part = topic.partitions[p];
      Call& call = add("Commit " + place(topic.name, topic.topic_id, part.partition_index));
      call.first = part.committed_offset;
      call.next = part.committed_offset + 1;
      call.answer = "offset";
      if (!response) {
        call.answer = no_answer;
        call.tone = Call::Tone::Wrong;
      } else if (t < response->topics.size() && p < response->topics[t].partitions.size()) {
        set_error(call, response->topics[t].partitions[p].error_code);
      }
    }
  }
}

void Listener::create(const Exchange& exchange) {
  const auto request = request_in<kafka::CreateTopicsRequest>(exchange);
  const auto response = response_in<kafka::CreateTopicsResponse>(exchange);
  for (size_t t = 0; request && t < request->topics.size(); ++t) {
    Call& call = add("Create " + request->topics[t].name);
    call.answer = response ? "created" : no_answer;
    set_error(call, response && t < response->topics.size() ? response->topics[t].error_code : 0);
  }
}

// The first JoinGroup of a member only gets it its id.
void Listener::join(const Exchange& exchange) {
  const auto request = request_in<kafka::JoinGroupRequest>(exchange);
  const auto response = response_in<kafka::JoinGroupResponse>(exchange);
  if (request && response && response->error_code != 0) {
    return;
  }
  if (request) {
    set_answer(add("Join " + request->group_id), response,
               response ? fmt::format("generation {}", response->generation_id) : "");
  }
}

// A member of a consumer group (KIP-848) or a share group joins and leaves with a heartbeat.
template <class Request, class Response>
void Listener::heartbeat(const Exchange& exchange) {
  const auto request = request_in<Request>(exchange);
  const auto response = response_in<Response>(exchange);
  if (response && kafka::is_retriable(static_cast<kafka::ErrorCode>(response->error_code))) {
    return;  // the coordinator is loading, and the client asks again
  }
  if (request && request->member_epoch == 0) {
    set_answer(add("Join " + request->group_id), response,
               response ? fmt::format("epoch {}", response->member_epoch) : "");
  } else if (request && request->member_epoch < 0) {
    set_answer(add("Leave " + request->group_id), response, "left");
  } else if (request && response && response->error_code != 0) {
    set_answer(add("Heartbeat"), response);
  }
}

void Listener::acknowledge(const Exchange& exchange) {
  for (const Acknowledgement& said : acknowledgements_in(exchange)) {
    Call& call =
        add(fmt::format("{} {}", verb_of(said.type), place("", said.topic, said.partition)));
    call.records = said.size();
    call.answer = said.error ? "acknowledged" : "no answer for";
    set_error(call, said.error.value_or(0));
    call.first = said.first;
    call.next = said.last + 1;
    call.is_notable = said.type != AcknowledgeType::Accept || !said.error;
    call.is_shared = true;
  }
}

void Listener::acquire(const Exchange& exchange) {
  for (const Acquisition& got : acquisitions_in(exchange)) {
    Call& call = add("ShareFetch " + place("", got.topic, got.partition));
    call.records = got.size();
    call.answer = got.delivery_count > 1 ? fmt::format("delivery {} of offset", got.delivery_count)
                                         : "acquired";
    call.first = got.first;
    call.next = got.last + 1;
    call.is_notable = got.delivery_count > 1;
    call.is_shared = true;
  }
  if (const int16_t error = share_fetch_error(exchange); error != 0) {
    set_error(add("ShareFetch"), error);
  }
}

void Listener::describe(const Exchange& exchange) {
  switch (static_cast<kafka::ApiKey>(exchange.header.api_key)) {
    case kafka::ApiKey::Produce:
      return produce(exchange);
    case kafka::ApiKey::Fetch:
      return fetch(exchange);
    case kafka::ApiKey::OffsetCommit:
      return commit(exchange);
    case kafka::ApiKey::CreateTopics:
      return create(exchange);
    case kafka::ApiKey::JoinGroup:
      return join(exchange);
    case kafka::ApiKey::ConsumerGroupHeartbeat:
      return heartbeat<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
          exchange);
    case kafka::ApiKey::ShareGroupHeartbeat:
      return heartbeat<kafka::ShareGroupHeartbeatRequest, kafka::ShareGroupHeartbeatResponse>(
          exchange);
    case kafka::ApiKey::ShareFetch:
    case kafka::ApiKey::ShareAcknowledge:
      acknowledge(exchange);
      return acquire(exchange);
    case kafka::ApiKey::LeaveGroup:
      if (const auto request = request_in<kafka::LeaveGroupRequest>(exchange)) {
        set_answer(add("Leave " + request->group_id),
                   response_in<kafka::LeaveGroupResponse>(exchange), "left");
      }
      return;
    case kafka::ApiKey::Heartbeat:
      if (const auto answer = response_in<kafka::HeartbeatResponse>(exchange);
          answer && answer->error_code != 0 &&
          answer->error_code != static_cast<int16_t>(kafka::ErrorCode::RebalanceInProgress)) {
        set_answer(add("Heartbeat"), answer);
      }
      return;
    case kafka::ApiKey::InitProducerId: {
      const auto answer = response_in<kafka::InitProducerIdResponse>(exchange);
      set_answer(add("Ask for a producer id"), answer,
                 answer ? fmt::format("producer {}", answer->producer_id) : "");
      return;
    }
    case kafka::ApiKey::EndTxn:
      if (const auto request = request_in<kafka::EndTxnRequest>(exchange)) {
        set_answer(add(fmt::format("{} transaction {}", request->committed ? "Commit" : "Abort",
                                   request->transactional_id)),
                   response_in<kafka::EndTxnResponse>(exchange), "done");
      }
      return;
    default:
      return;
  }
}

// Which of several programs it is, if they have the same client id.
std::string Listener::program_of(const Exchange& exchange) const {
  const auto program = programs_.find(exchange.process.group);
  const auto users = users_.find(exchange.header.client_id.value_or(""));
  return program != programs_.end() && users != users_.end() && users->second.size() > 1
             ? fmt::format(", program {}", program->second)
             : "";
}

size_t Listener::client_of(const Exchange& exchange) {
  const std::string software = software_of(history_, exchange.connection);
  const std::string name = exchange.header.client_id.value_or("no client id") +
                           (software.empty() ? "" : ", " + software) + program_of(exchange);
  const auto found = std::ranges::find(result_.clients, name);
  const auto place = static_cast<size_t>(found - result_.clients.begin());
  if (found == result_.clients.end()) {
    result_.clients.push_back(name);
  }
  return place;
}

// What a planned fault did to the answer.
void Listener::apply_fault(Call& call) {
  const std::string& fault = call.exchange->fault;
  if (fault.empty() || fault.starts_with("mark")) {
    return;
  }
  call.tone = Call::Tone::Wrong;
  if (fault.starts_with("refuse")) {
    call.answer = "connection closed";
    call.first = -1;
  } else if (fault.starts_with("mute") || fault.starts_with("stall")) {
    call.answer = fault.starts_with("mute") ? "done, never answered" : "never answered";
    call.first = -1;
  }
}

// Brokers fetch from each other and ask the controller.
bool is_between_nodes(const Exchange& exchange) {
  return exchange.listener == "CONTROLLER" || exchange.listener == "INTERNAL";
}

}  // namespace

Calls calls_of(const History& history) {
  Listener listener(history);
  for (const Exchange& exchange : history.exchanges) {
    const bool is_early = history.end && exchange.time_us < history.end->began_us;
    if (!is_early && !is_between_nodes(exchange)) {
      listener.hear(exchange);
    }
  }
  return listener.take();
}

}  // namespace kraftlab
