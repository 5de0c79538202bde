#include "labs/18_own_broker/referee.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "broker/evidence/state.h"
#include "labs/18_own_broker/hex_dump.h"
#include "labs/grader/verdict/check.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

namespace evidence = kafka::evidence;

constexpr int frames_stage = 1;
constexpr int long_polling_stage = 8;
constexpr int64_t node_id = 1;

Message why_close(const Request& request) {
  return request.is_known
             ? msg("records is not 12 + batch_length bytes long, and would spoil the log. Close "
                   "the connection")
             : msg("your broker does not have this API in version {}. Close the connection",
                   request.version);
}

void check_api_versions(Answer& answer) {
  const bool is_known = answer.request().is_known;
  const std::vector<Field>& fields = answer.fields().all.parts;
  if (!is_known &&
      // Check the error before the layout, because a wrong response may have the layout of the
      // requested version.
      fields.size() > 2) {
    answer.expect(answer["error_code"], ErrorCode::UnsupportedVersion,
                  msg("the request has the api_version {}, and your broker has only version 0. "
                      "Without this error, the client misreads your answer",
                      answer.request().version));
  }
  if (!answer.expect_layout() ||
      (is_known && !answer.expect(answer["error_code"], ErrorCode::None))) {
    return;
  }
  for (const auto& [key, version] : lab_apis) {
    if (!is_known && key != ApiKey::ApiVersions) {
      continue;
    }
    if (const Field* api = answer.element(answer["api_keys"], "api_key", std::to_underlying(key))) {
      const Message advice =
          msg("offer {} in version {}: a client uses the highest version that you "
              "offer",
              kafka::name(key), version);
      answer.expect((*api)["max_version"], version, advice);
      if ((*api)["min_version"].number < 0 || (*api)["min_version"].number > version) {
        answer.expect((*api)["min_version"], version, advice);
      }
    }
  }
}

void check_topic(Answer& answer, const Field& topic, int64_t partitions) {
  answer.expect(topic["error_code"], ErrorCode::None);
  answer.expect(topic["is_internal"], 0);
  answer.expect(topic["partitions"], partitions,
                msg("TOPICS has each topic's number of partitions, which differs from run to run"));
  for (int64_t index = 0; index < partitions; ++index) {
    const Field* partition = answer.element(topic["partitions"], "partition_index", index);
    if (partition == nullptr) {
      return;
    }
    answer.expect((*partition)["error_code"], ErrorCode::None);
    answer.expect((*partition)["leader_id"], node_id);
    for (const char* nodes : {"replica_nodes", "isr_nodes"}) {
      if (answer.expect((*partition)[nodes], 1)) {
        answer.expect((*partition)[nodes].parts.front(), node_id);
      }
    }
  }
}

}  // namespace

Topics topics_of(const RunData& data) {
  Topics topics;
  for (const TopicPlan& topic : data.topics) {
    topics[topic.name] = topic.partitions;
  }
  return topics;
}

std::string stage_text(int stage) {
  constexpr std::array<const char*, stage_count> names = {
      "01_frames",      "02_api_versions", "03_metadata",
      "04_produce",     "05_log",          "06_list_offsets",
      "07_fetch",       "08_long_polling", "09_committed_offsets",
      "10_group",       "11_rebalancing",  "12_session_timeouts",
      "13_idempotence", "14_log_recovery", "15_state_recovery"};
  return std::string("stages/") + names.at(static_cast<size_t>(stage - 1)) + ".md";
}

bool is_answered(const Request& request) {
  return !request.is_known || request.key != ApiKey::Produce || request.body["acks"].number != 0;
}

bool must_close(const Request& request) {
  bool is_torn = false;
  if (request.is_known && request.key == ApiKey::Produce) {
    for_each_partition(request.body["topic_data"], [&](const Partition&, const Field& one) {
      const std::string& bytes = one["records"].text;
      is_torn |= !std::cmp_equal(bytes.size() - kafka::batch::bytes_before_length_counts,
                                 number_at(bytes, kafka::batch::length, sizeof(int32_t)));
    });
  }
  return is_torn || (!request.is_known && request.key != ApiKey::ApiVersions);
}

Frame Referee::witness(int stage) const {
  const auto found = witnesses_.find(stage);
  return found != witnesses_.end() ? found->second : Frame{};
}

bool Referee::may_wait(uint64_t frame, int64_t now_us) const {
  const Request& request = requests_.at(frame - 1);
  if (request.is_known && request.key == ApiKey::Fetch) {
    return logs_.has_nothing_for(request) &&
           now_us < request.time_us + (request.body["max_wait_ms"].number * 1000);
  }
  return request.is_known &&
         (request.key == ApiKey::JoinGroup || request.key == ApiKey::SyncGroup) &&
         groups_.may_wait(request, now_us);
}

void Referee::take(const evidence::Entry& entry) {
  if (objection_) {
    return;
  }
  if (entry.type == evidence::Type::Request) {
    take_request(entry);
  } else if (entry.type == evidence::Type::Response) {
    take_answer(entry);
  } else if (entry.type == evidence::Type::Fault) {
    Request& request = requests_.at(positions_.at({entry.connection, entry.sequence}));
    request.fault = entry.text;
  } else if (entry.type == evidence::Type::Event) {
    take_program_event(entry.text);
  } else if (const auto note = note_in(entry.text); note && entry.type == evidence::Type::Deed) {
    take_note(*note);
  }
}

void Referee::object(Finding finding, const Request* request) {
  if (finding.advice.empty()) {
    finding.advice = msg("compare your answer with the bytes in the stage's text");
  }
  if (request != nullptr && request->fault == split_fault) {
    finding.fault = msg("frame {} arrived in several pieces", request->frame);
  } else if (request != nullptr && request->fault == glue_fault) {
    finding.fault = msg("frame {} arrived in one piece with other requests", request->frame);
  } else if (request != nullptr && request->key == ApiKey::Produce && lost_ != 0) {
    finding.fault = msg("the answer to frame {} ({}) was lost after the broker handled it", lost_,
                        kafka::name(ApiKey::Produce));
  }
  objection_ = std::move(finding);
}

bool Referee::has_layout(const Request& request) const {
  return stage_ > frames_stage && (request.is_known || request.key == ApiKey::ApiVersions);
}

void Referee::take_request(const evidence::Entry& entry) {
  const auto frame = kafka::decode_request_frame(kafka::bytes_of(entry.frame));
  if (!frame) {
    return;  // A malformed request gets no frame number, here or in the history.
  }
  Request request{.frame = {requests_.size() + 1},
                  .connection = entry.connection,
                  .time_us = entry.time_us,
                  .key = static_cast<ApiKey>(frame->header.api_key),
                  .version = frame->header.api_version,
                  .correlation_id = frame->header.correlation_id};
  if (request.version == lab_api_version(request.key)) {
    request.is_known = true;
    request.body = request_fields(request.key, kafka::text_of(frame->body)).all;
  }
  if (request.is_known && !must_close(request)) {
    logs_.take_request(request);
    groups_.take_request(request);
  }
  positions_[{entry.connection, entry.sequence}] = requests_.size();
  requests_.push_back(std::move(request));
}

void Referee::take_answer(const evidence::Entry& entry) {
  const Request& request = requests_.at(positions_.at({entry.connection, entry.sequence}));
  Answer answer(request,
                number_bytes(std::ssize(entry.frame), kafka::frame_size_bytes) + entry.frame,
                entry.time_us, has_layout(request));
  if (must_close(request)) {
    answer.object(answer["size"], msg("your broker closes the connection"), msg("it answered"),
                  why_close(request));
  }
  check_correlation_id(answer);
  if (has_layout(request) && !answer.objection()) {
    check(answer);
  }
  if (const auto& objection = answer.objection()) {
    object(*objection, &request);
  } else {
    witnesses_[stage_] = request.frame;
    if (request.key == ApiKey::Produce) {
      lost_ = request.fault == lose_fault ? request.frame : Frame{};
    }
  }
}

void Referee::check_correlation_id(Answer& answer) const {
  const Request& request = answer.request();
  const Field& id = answer["correlation_id"];
  if (id.number == request.correlation_id) {
    return;
  }
  const auto other = std::ranges::find_if(requests_, [&](const Request& one) {
    return one.connection == request.connection && one.correlation_id == id.number;
  });
  Message advice =
      msg("copy the correlation_id from the request. A client uses it to find the "
          "request that an answer belongs to");
  if (other != requests_.end() && !is_answered(*other)) {
    advice = msg("this is the id of frame {}, a Produce with acks 0. Send no answer to that",
                 other->frame);
  } else if (other != requests_.end() && other->frame > request.frame) {
    advice = msg("this is the id of the later frame {}. Answer every request, in their order",
                 other->frame);
  }
  answer.expect(id, request.correlation_id, advice);
}

void Referee::check(Answer& answer) {
  if (answer.request().key == ApiKey::ApiVersions) {
    check_api_versions(answer);
    return;
  }
  if (!answer.expect_layout()) {
    return;
  }
  switch (answer.request().key) {
    case ApiKey::Metadata:
      check_metadata(answer);
      break;
    case ApiKey::Produce:
      logs_.check_produce(answer);
      break;
    case ApiKey::ListOffsets:
      logs_.check_list_offsets(answer);
      break;
    case ApiKey::Fetch:
      logs_.check_fetch(answer, stage_ == long_polling_stage);
      break;
    case ApiKey::InitProducerId:
      logs_.check_producer_id(answer);
      break;
    case ApiKey::FindCoordinator:
      answer.expect(answer["error_code"], ErrorCode::None);
      check_address(answer, answer.fields().all);
      break;
    case ApiKey::OffsetCommit:
      groups_.check_commit(answer);
      break;
    case ApiKey::OffsetFetch:
      groups_.check_offset_fetch(answer);
      break;
    case ApiKey::JoinGroup:
      groups_.check_join(answer);
      break;
    case ApiKey::SyncGroup:
      groups_.check_sync(answer);
      break;
    case ApiKey::Heartbeat:
      groups_.check_heartbeat(answer);
      break;
    default:
      groups_.check_leave(answer);
  }
}

// The address must be the recorder's. The recorder passes on no wrong response, so kcat never
// connects to another address.
void Referee::check_address(Answer& answer, const Field& broker) const {
  answer.expect(broker["node_id"], node_id);
  answer.expect_text(broker["host"], "127.0.0.1");
  answer.expect(
      broker["port"], port_,
      msg("name ADVERTISED_PORT here, not PORT: the client connects to this address next"));
}

void Referee::check_metadata(Answer& answer) const {
  if (answer.expect(answer["brokers"], 1)) {
    check_address(answer, answer["brokers"].parts.front());
  }
  answer.expect(answer["controller_id"], node_id);
  const Field& asked = answer.request().body["topics"];
  std::set<std::string> names;
  for (const Field& topic : asked.parts) {
    names.insert(topic["name"].text);
  }
  for (const auto& [name, partitions] : asked.number < 0 ? topics_ : Topics()) {
    names.insert(name);
  }
  if (answer["topics"].number != asked.number) {
    answer.expect(
        answer["topics"], std::ssize(names),
        msg("a null array asks for all topics of TOPICS. Any other array asks for exactly "
            "its elements, even if it is empty"));
  }
  for (const std::string& name : names) {
    const Field* topic = answer.element(answer["topics"], "name", name);
    if (topic != nullptr && topics_.contains(name)) {
      check_topic(answer, *topic, topics_.at(name));
    } else if (topic != nullptr) {
      answer.expect((*topic)["error_code"], ErrorCode::UnknownTopicOrPartition,
                    msg("this topic or partition is not in TOPICS; do not create it"));
      answer.expect((*topic)["partitions"], 0);
    }
  }
}

Message Referee::why_late(const Request& request) const {
  if (must_close(request)) {
    return why_close(request);
  }
  if (request.fault == glue_fault) {
    return msg(
        "one recv can return several frames. Read exactly the bytes of one frame, then the next");
  }
  if (stage_ == frames_stage) {
    return msg("serve each connection in a thread of its own, and send each answer at once");
  }
  if (request.key == ApiKey::Fetch) {
    return msg(
        "answer as soon as there are records or an error, and after max_wait_ms at the "
        "latest. Wake waiting Fetches after each append, and do not let them hold your lock");
  }
  if (request.key == ApiKey::JoinGroup || request.key == ApiKey::SyncGroup) {
    return msg(
        "all requests that this one waits for have arrived. Wake the waiting threads, and do "
        "not wait for a member that has left");
  }
  return msg("does your broker handle this API? Does a request that waits hold your lock?");
}

Finding Referee::without_answer(const Request& request, const Note& note) const {
  const Answer part(request, note.bytes, 0, has_layout(request));
  const Field& size = part["size"];
  const bool has_size = note.bytes.size() >= kafka::frame_size_bytes;
  Failure failure{.expected = msg("one whole answer to {} within {} seconds", name_of(request),
                                  answer_limit_s)};
  Message dump = part.dump(size, {});
  const Message size_advice =
      msg("an answer begins with its size: a big-endian int32 that counts the bytes after it");
  if (note.name == name(Breakdown::Surplus)) {
    failure.saw = msg("bytes that answer no request: {}", to_hex(note.bytes.substr(0, 8)));
    failure.advice = size_advice;
    dump = {};
  } else if (note.name == name(Breakdown::BadSize)) {
    failure.saw = msg("the answer begins with the impossible size {}", size.number);
    failure.advice = size_advice;
  } else if (has_size) {
    const int64_t sent = std::ssize(note.bytes) - int64_t{kafka::frame_size_bytes};
    failure.saw =
        msg("size is {}, but only {} followed", size.number, plural("{} byte", "{} bytes", sent));
    failure.advice = size_advice;
    dump = part.dump(size, msg("should be {}", to_hex(number_bytes(sent, size.size))));
  } else if (note.name == name(Breakdown::Refused)) {
    failure.saw = msg("your broker refused the connection");
    failure.advice = msg("keep accepting connections after a client has closed one");
  } else if (note.name == name(Breakdown::Closed)) {
    failure.saw = msg("your broker closed the connection without an answer");
    failure.advice =
        request.fault == split_fault
            ? msg("one recv can return a part of a frame. Read until you have all its bytes")
            : msg("answer this request, and keep the connection open. If your broker printed an "
                  "error, read that first");
  } else {
    failure.saw = must_close(request) ? msg("the connection stays open") : msg("no answer came");
    failure.expected =
        must_close(request) ? msg("your broker closes the connection") : failure.expected;
    failure.advice = why_late(request);
  }
  Finding finding = fail_with(std::move(failure), true);
  finding.bytes = dump;
  finding.witness = {request.frame};
  return finding;
}

void Referee::take_note(const Note& note) {
  switch (note.kind) {
    case Note::Kind::Port:
      port_ = note.number;
      break;
    case Note::Kind::Stage:
      stage_ = static_cast<int>(std::clamp<int64_t>(note.number, 1, stage_count));
      break;
    case Note::Kind::Done:
      ++stage_;
      break;
    case Note::Kind::NoListener:
      object(
          fail_with(
              {.expected = msg("your broker listens on PORT within {} seconds", listen_limit_s),
               .saw = msg("nothing listens on 127.0.0.1:{}", note.number),
               .advice = msg("take the port from the variable PORT; it differs from run to run")},
              true),
          nullptr);
      break;
    case Note::Kind::NoAnswer: {
      const Request& request = requests_.at(static_cast<size_t>(note.number - 1));
      object(without_answer(request, note), &request);
      break;
    }
    case Note::Kind::File:
      if (auto finding = logs_.check_file(note)) {
        object(std::move(*finding), nullptr);
      }
      break;
    case Note::Kind::TornBatch:
      logs_.note_torn_batch(note.name);
      break;
    case Note::Kind::Stuck:
      objection_ = {.outcome = Outcome::Inconclusive,
                    .expected = msg("kcat finishes its work"),
                    .saw = msg("all answers were right, but kcat did not finish: {}", note.name)};
  }
}

void Referee::take_program_event(const std::string& text) {
  const auto state = evidence::decode_state(text);
  const auto* program = state ? std::get_if<ProgramState>(&*state) : nullptr;
  if (program != nullptr && program->is == ProgramState::Is::Killed) {
    logs_.note_restart();
    groups_.note_restart();
  } else if (program != nullptr && program->is == ProgramState::Is::Ended) {
    object(fail_with({.expected = msg("your broker runs until the grader stops it"),
                      .saw = msg("it ended with status {}", program->status),
                      .advice = msg("read what it printed. `run` must stay in the foreground, and "
                                    "survive clients that close their connections")},
                     true),
           nullptr);
  }
}

}  // namespace kraftlab::own_broker
