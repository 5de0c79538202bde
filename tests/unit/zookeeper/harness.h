// Harness: a Service on a real controller, with the test in the driver's place.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "broker/core/controller/client_quotas.h"
#include "broker/core/controller/controller.h"
#include "broker/core/controller/features.h"
#include "broker/zookeeper/client.h"
#include "broker/zookeeper/service.h"
#include "tests/unit/core/controller/heartbeats.h"
#include "tests/unit/core/test_time.h"

namespace kafka::zookeeper {

struct Received {
  ReplyHeader header;
  Bytes body;

  template <class T>
  T as() const {
    Reader in(body);
    return read<T>(in);
  }
};

class Harness {
 public:
  explicit Harness(uint64_t seed = 1) : random(seed) {
    commit({FeatureLevelRecord{.name = "metadata.version",
                               .feature_level = metadata_version::latest}});
    service.emplace(image, config, random, SessionTimeouts{4000, 40'000}, BrokerSettings{}, now_ms);
    start_broker(1);
    start_broker(2);
  }

  void start_broker(int32_t id) {
    const BrokerRegistration asked{.broker_id = id,
                                   .incarnation_id = {random.next(), random.next()},
                                   .endpoints = {{"PLAINTEXT", "h", 9092, 0}},
                                   .features = registered_features(),
                                   .log_dirs = {{static_cast<uint64_t>(id), 1}},
                                   .holds_directory_lock = true};
    commit(controller.decide_register_broker(asked, image.offset() + 1, now_ms).value().batches);
    commit(unfencing_of(controller, id));
  }
  void fence(int32_t id) {
    commit(controller.decide_fence_broker(id, image.broker(id)->epoch).value());
  }

  ConnectResponse connect(uint64_t connection, const ConnectRequest& request = {}) {
    service->on_connect(connection, "peer", body_of(frame_of(request)), now_ms);
    ConnectResponse response;
    for (const Action& action : service->take_output().actions) {
      if (action.kind == Action::Kind::Send) {
        Reader in(body_of(action.bytes));
        response = read<ConnectResponse>(in);
      } else {
        closed.insert(action.connection);
      }
    }
    return response;
  }
  void send(uint64_t connection, Op op, const auto&... body) {
    service->on_frame(connection, body_of(frame_of(RequestHeader{++xid, op}, body...)), now_ms);
    collect();
  }
  Received ask(uint64_t connection, Op op, const auto&... body) {
    send(connection, op, body...);
    run_operations();
    Received last = received.at(connection).back();
    received.at(connection).pop_back();
    EXPECT_EQ(last.header.xid, xid);
    return last;
  }
  Code create(const std::string& path, const std::string& data = {}) {
    return ask(1, Op::Create, CreateRequest{path, data}).header.code;
  }
  // As Kafka's tools write a configuration.
  Code set_or_create(const std::string& path, const std::string& data) {
    const Code code = ask(1, Op::SetData, SetDataRequest{path, data}).header.code;
    return code == Code::NoNode ? create(path, data) : code;
  }
  std::vector<Change> take_events(uint64_t connection) {
    std::vector<Change> events;
    for (const Received& frame : std::exchange(received[connection], {})) {
      EXPECT_EQ(frame.header.xid, notification_xid);
      events.push_back({frame.as<WatcherEvent>().type, frame.as<WatcherEvent>().path});
    }
    return events;
  }

  // Every znode below `path`, as a client reads them. With `watch`, it watches all of them.
  void walk(uint64_t connection, const std::string& path, bool watch,
            std::map<std::string, Data>& found) {
    found[path] = ask(connection, Op::GetData, ReadRequest{path, watch}).as<Data>();
    const auto names =
        ask(connection, Op::GetChildren, ReadRequest{path, watch}).as<std::vector<std::string>>();
    EXPECT_EQ(found[path].stat.num_children, static_cast<int32_t>(names.size())) << path;
    for (const std::string& name : names) {
      walk(connection, (path == "/" ? "" : path) + "/" + name, watch, found);
    }
  }

  void run_operations() {
    while (operation) {
      const Result<> outcome =
          std::visit([&](const auto& one) { return decide(one); }, *std::exchange(operation, {}));
      service->on_done(outcome, now_ms);
      collect();
    }
  }
  void collect() {
    Output output = service->take_output();
    for (const Action& action : output.actions) {
      if (action.kind == Action::Kind::Send) {
        Reader in(body_of(action.bytes));
        const auto header = read<ReplyHeader>(in);
        received[action.connection].push_back({header, {in.rest().begin(), in.rest().end()}});
      } else if (action.kind == Action::Kind::Close) {
        closed.insert(action.connection);
      }
    }
    warnings.insert(warnings.end(), output.warnings.begin(), output.warnings.end());
    if (output.operation) {
      EXPECT_FALSE(operation) << "two writes at once";
      operation = std::move(output.operation);
    }
  }

  const BrokerConfig config =
      parse_broker_config(read_server_properties({{"dataDir", "/data"}})->controller)->config;
  SeededRandom random;
  TestTime now_ms{1000};
  MetadataImage image;
  Controller controller{config, random};
  std::optional<Service> service;
  std::optional<Operation> operation;
  std::map<uint64_t, std::vector<Received>> received;
  std::set<uint64_t> closed;
  std::vector<std::string> warnings;
  int32_t xid = 0;

 private:
  static std::span<const uint8_t> body_of(const Bytes& frame) {
    return std::span(frame).subspan(sizeof(int32_t));
  }
  void commit(const RecordBatches& batches) {
    for (const auto& batch : batches) {
      commit(batch);
    }
  }
  void commit(std::initializer_list<MetadataRecord> records) { commit(std::vector(records)); }
  void commit(const std::vector<MetadataRecord>& records) {
    if (records.empty()) {
      return;
    }
    MetadataDelta delta;
    for (const MetadataRecord& record : records) {
      ASSERT_TRUE(image.apply(record, &delta));
    }
    image.set_position(image.offset() + std::ssize(records), 1);
    controller.apply(records, image.offset());
    if (service) {
      service->on_metadata(delta, now_ms);
      collect();
    }
  }
  Result<> commit(const std::vector<MetadataRecord>& records, int16_t error_code) {
    commit(records);
    return error_code == 0 ? Result<>() : fail(ErrorCode{error_code});
  }
  Result<> decide(const CreateTopicsRequest& request) {
    const auto decision = controller.decide_create_topics(request);
    return commit(decision.records, decision.reply.topics.at(0).error_code);
  }
  Result<> decide(const CreatePartitionsRequest& request) {
    const auto decision = controller.decide_create_partitions(request);
    return commit(decision.records, decision.reply.results.at(0).error_code);
  }
  Result<> decide(const DeleteTopicsRequest& request) {
    const auto decision =
        controller.decide_delete_topics(request, DeleteTopicsRequest::max_version);
    return commit(decision.records, decision.reply.responses.at(0).error_code);
  }
  Result<> decide(const AlterClientQuotasRequest& request) {
    const auto decision = alter_client_quotas(image, request);
    return commit(decision.records, decision.reply.entries.at(0).error_code);
  }
  Result<> decide(const AlterConfigsRequest& request) {
    const auto& resource = request.resources.at(0);
    ConfigAlteration alteration{
        {static_cast<ConfigResourceType>(resource.resource_type), resource.resource_name},
        {},
        true};
    for (const auto& entry : resource.configs) {
      alteration.ops.push_back({entry.name, entry.value});
    }
    const auto decision = controller.decide_alter_configs({alteration}, false);
    commit(decision.records);
    return decision.reply.at(0);
  }
  static Result<> decide(const BrokerSettings& /*settings*/) { return {}; }
};

}  // namespace kafka::zookeeper
