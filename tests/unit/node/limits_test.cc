// The table of limits, row by row: each limit is reached, and what the table says happens.
#include "broker/node/limits.h"

#include <sys/socket.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <map>

#include "broker/core/controller/settings_room.h"
#include "broker/core/group/limits.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/lost_clients.h"
#include "broker/core/purgatory.h"
#include "broker/core/quota/quotas.h"
#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/txn/coordinator.h"
#include "broker/core/txn/limits.h"
#include "broker/evidence/format.h"
#include "broker/evidence/recorder.h"
#include "broker/handlers/fetch_job.h"
#include "broker/handlers/group_client.h"
#include "broker/io/http_endpoint.h"
#include "broker/io/request_memory.h"
#include "broker/io/server.h"
#include "broker/io/unsent_answers.h"
#include "broker/node/metadata/auto_create.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/49_alter_client_quotas.h"
#include "tests/support/source_folder.h"
#include "tests/unit/core/group/streams_model.h"
#include "tests/unit/node/group_fixture.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/share_limits_fixture.h"
#include "tests/unit/node/zookeeper_limits_fixture.h"

namespace kafka {
namespace {

class LimitsTest : public ShareLimits {
 protected:
  static const Limit& limit(std::string_view name) {
    const auto found = std::ranges::find(limits(), name, &Limit::name);
    EXPECT_NE(found, limits().end()) << name;
    return *found;
  }
  void restart(const ConfigMap& properties = {}) {
    stop();
    ASSERT_NO_FATAL_FAILURE(start(properties));
  }
  static bool is_served(TestClient& client) {
    return client.ask<ApiVersionsResponse>(ApiVersionsRequest{"test", "1"}, 3).error_code == 0;
  }

  static CreateTopicsRequest creation(const std::string& name, int32_t partitions = 1) {
    CreateTopicsRequest request;
    request.topics.push_back({name, partitions, 1, {}, {}});
    request.timeout_ms = 10'000;
    return request;
  }
  ErrorCode create(const std::string& name, int32_t partitions = 1) {
    const auto response = connect().ask<CreateTopicsResponse>(creation(name, partitions), 7);
    return static_cast<ErrorCode>(response.topics.at(0).error_code);
  }
  bool exists(const std::string& topic) {
    MetadataRequest request;
    request.topics = {{{}, topic}};
    request.allow_auto_topic_creation = false;
    return connect().ask<MetadataResponse>(request, 9).topics.at(0).error_code == 0;
  }
  static FetchRequest waiting_fetch(const std::string& topic) {
    FetchRequest request = fetch_request(topic, 0);
    request.max_wait_ms = 60'000;
    return request;
  }

  // --- a check for each row
 public:
  void connections() {
    restart({{"max.connections", "1"}});
    std::optional<TestClient> first(connect());
    ASSERT_TRUE(is_served(*first));
    TestClient second = connect();
    second.send(ApiVersionsRequest{"test", "1"}, 3);
    EXPECT_TRUE(second.is_silent_for(20));
    first.reset();
    EXPECT_TRUE(second.receive<ApiVersionsResponse>(3));
  }

  void descriptors() {  // a real limit: tests/faults/few_descriptors_test.py
    DescriptorBudget budget(200);
    size_t cached = 20;
    for (size_t i = 0; i < cached; ++i) {
      budget.on_file_opened();
    }
    budget.set_cache([&] { return cached > 0 && (--cached, budget.on_file_closed(), true); });
    size_t sockets = 0;
    while (budget.make_room_for_socket(false)) {
      budget.set_sockets(++sockets);
    }
    EXPECT_EQ(sockets, 200 - DescriptorBudget::reserve_min);
    EXPECT_EQ(cached, 0U);
    EXPECT_FALSE(budget.make_room_for_files());
    EXPECT_TRUE(budget.make_room_for_socket(true));
  }

  void half_closed_connections() {
    restart();
    create_topic("half-closed");
    std::vector<TestClient> clients;
    for (size_t i = 0; i <= Server::half_closed_max; ++i) {
      clients.push_back(connect());
      clients.back().send(waiting_fetch("half-closed"), 12);
      clients.back().stop_sending();
      ASSERT_TRUE(clients.back().is_silent_for(5));
    }
    EXPECT_TRUE(clients.front().is_closed_by_node());
    connect().ask<ProduceResponse>(produce_request("half-closed", make_batch()), 9);
    EXPECT_TRUE(clients.back().receive<FetchResponse>(12));
    EXPECT_TRUE(clients.back().is_closed_by_node());
  }

  void copied_records() {
    restart();
    create_topic("copied");
    const Bytes batch = make_batch({.value_bytes = 900'000});
    for (int i = 0; i < 6; ++i) {
      connect().ask<ProduceResponse>(produce_request("copied", batch), 9);
    }
    FetchRequest request = fetch_request("copied", 0);
    request.max_bytes = request.topics[0].partitions[0].partition_max_bytes = INT32_MAX;
    TestClient client = connect();
    const auto fetched = [&] {
      return client.ask<FetchResponse>(request, 12).responses.at(0).partitions.at(0).records.size();
    };
    EXPECT_EQ(fetched(), 6 * batch.size());
    const size_t half = node_->descriptors().limit() / 2;
    for (size_t i = 0; i < half; ++i) {
      node_->descriptors().on_file_opened();  // as if so many were lent
    }
    EXPECT_EQ(fetched(), fetch_copied_bytes_max);
  }

  void connections_of_one_address() {
    restart({{"max.connections.per.ip", "1"}});
    TestClient first = connect();
    ASSERT_TRUE(is_served(first));
    EXPECT_TRUE(connect().is_closed_by_node());
  }

  void connections_above_a_quota() {
    restart();
    AlterClientQuotasRequest request;
    request.entries = {{{{"ip", std::nullopt}}, {{"connection_creation_rate", 1, false}}}};
    TestClient admin = connect();
    ASSERT_EQ(admin.ask<AlterClientQuotasResponse>(request, 1).entries.at(0).error_code, 0);
    std::vector<TestClient> clients;
    for (size_t i = 0; i < 10 + Server::refused_max; ++i) {
      clients.push_back(connect());
    }
    EXPECT_TRUE(connect().is_closed_by_node());
    request.entries[0].ops[0].remove = true;  // the other limits' clients connect without it
    EXPECT_EQ(admin.ask<AlterClientQuotasResponse>(request, 1).entries.at(0).error_code, 0);
  }

  void restart_with_sasl(const std::string& frame_bytes_max = "1000") {
    restart({{"listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"},
             {"inter.broker.listener.name", "PLAINTEXT"},
             {"sasl.enabled.mechanisms", "PLAIN"},
             {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
             {"sasl.server.max.receive.size", frame_bytes_max},
             {"listener.name.plaintext.plain.sasl.jaas.config",
              "org.apache.kafka.common.security.plain.PlainLoginModule required username=a "
              "password=b;"}});
  }

  void unauthenticated() {
    restart_with_sasl();
    std::vector<TestClient> clients;
    for (size_t i = 0; i <= Unauthenticated::connections_max; ++i) {
      clients.push_back(connect());
    }
    EXPECT_TRUE(clients[0].is_closed_by_node());
    EXPECT_TRUE(is_served(clients[1]));
  }

  void messages_before_login() {
    restart_with_sasl(std::to_string(Unauthenticated::bytes_max));
    TestClient greedy = connect();
    greedy.send_bytes(std::string("\0\x7f\xff\0", 4) + std::string(10'000, '\0'));  // nearly all
    EXPECT_TRUE(greedy.is_silent_for(20));
    TestClient modest = connect();
    const ApiVersionsRequest large{std::string(20'000, 'a'), "1"};
    EXPECT_EQ(modest.ask<ApiVersionsResponse>(large, 3).error_code, 0);
    EXPECT_TRUE(greedy.is_closed_by_node());
  }

  void requests_before_login() {
    restart_with_sasl();
    TestClient client = connect();
    const std::string unknown_version("\0\x12\x7f\0\0\0\0\1\0\0\0", 11);  // of ApiVersions
    for (size_t i = 0; i < Unauthenticated::requests_max; ++i) {
      client.send_frame(unknown_version);
      ASSERT_TRUE(client.receive());
    }
    client.send_frame(unknown_version);
    EXPECT_TRUE(client.is_closed_by_node());
  }

  void request_before_login() {
    restart_with_sasl();
    TestClient client = connect();
    client.send_bytes(std::string("\0\0\x03\xe9", 4));  // 1001 bytes follow
    EXPECT_TRUE(client.is_closed_by_node());
    restart();  // the other limits' clients do not log in
  }

  static bool logs_in_with_bearer(size_t message_bytes) {
    const std::string token = make_unsigned_token({{"unsecuredLoginStringClaim_sub", "a"}}, 0).value();
    std::string message = "n,,\1auth=Bearer " + token + "\1padding=";
    message.resize(message_bytes - 2, 'x');
    const std::map<std::string, std::string> passwords;
    const BearerRules rules;
    return SaslServer("OAUTHBEARER", "")
               .answer(message + "\1\1", {.passwords = passwords, .bearer = &rules}) == "";
  }

  void bearer_token() {
    const auto bytes_max = static_cast<size_t>(limit("a token of OAUTHBEARER").value);
    EXPECT_TRUE(logs_in_with_bearer(bytes_max));
    EXPECT_FALSE(logs_in_with_bearer(bytes_max + 1));
  }

  void client_id() {
    Caller from;
    Request request;
    request.caller = &from;
    request.header.client_id = std::string(limit("a client.id that is remembered").value + 1, 'x');
    EXPECT_EQ(group_client(request).client_id.size(), client_id_bytes_max);
  }

  void metrics_connections() {
    restart({{"kraftlab.metrics.port", "0"}});
    std::vector<TestClient> clients;
    while (clients.size() <= HttpEndpoint::clients_max) {
      clients.emplace_back(node_->port_of("kraftlab.metrics.port"));
    }
    EXPECT_TRUE(clients[0].is_closed_by_node());
    EXPECT_TRUE(clients[1].is_silent_for(10));
  }

  void metrics_request() {
    restart({{"kraftlab.metrics.port", "0"}});
    TestClient client(node_->port_of("kraftlab.metrics.port"));
    client.send_bytes("GET /" + std::string(HttpEndpoint::request_bytes_max, 'x'));
    std::string status(12, ' ');
    ASSERT_EQ(recv(client.fd(), status.data(), status.size(), MSG_WAITALL), 12);
    EXPECT_EQ(status, "HTTP/1.1 400");
  }

  void one_request() {
    restart({{"socket.request.max.bytes", "1000"}});
    TestClient client = connect();
    client.send_bytes(std::string("\0\0\x03\xe9", 4));  // 1001 bytes follow
    EXPECT_TRUE(client.is_closed_by_node());
  }

  void large_requests() {  // more in request_memory_test.cc
    struct Client : RequestHolder {
      explicit Client(uint64_t number) : number_(number) {}
      uint64_t id() const override { return number_; }
      const std::string& host() const override { return host_; }
      bool is_receiving() const override { return true; }
      int64_t last_progress_ms() const override { return 0; }
      void release_request_buffer() override {}
      void close_for_memory(std::string_view) override { closed = true; }
      void read_on() override {}
      bool closed = false;

     private:
      uint64_t number_;
      std::string host_ = "10.0.0.1";
    };
    RequestMemory memory;
    Client first(1), second(2);
    EXPECT_TRUE(memory.ask(first, RequestMemory::default_max_bytes, 0));
    EXPECT_FALSE(memory.ask(second, 2 << 20, 0));
    memory.serve(RequestMemory::patience_ms);
    EXPECT_TRUE(first.closed);
  }

  void decoded_request() {
    const auto decodes = [](size_t names) {
      Writer body;
      body.int32(static_cast<int32_t>(names));
      for (size_t i = 0; i < names; ++i) {
        body.string("name", false);
      }
      const Bytes bytes = body.take();
      Bytes frame(bytes.begin(), bytes.end());
      frame.resize(names * 6 + 4 + 3);  // three flags, all false
      Request request;
      request.header.api_version = 8;
      request.body = frame;
      return request.decode<MetadataRequest>().has_value();
    };
    const size_t most = Request::decoded_bytes_max / sizeof(MetadataRequest::MetadataRequestTopic);
    EXPECT_TRUE(decodes(most - 1000));
    EXPECT_FALSE(decodes(most + 2000));
  }

  // Behind so many unanswered requests the next one waits; it would create a topic.
  void expect_paused_behind(size_t unanswered) {
    const std::string quiet = "quiet-" + std::to_string(unanswered);
    const std::string behind = "behind-" + std::to_string(unanswered);
    create_topic(quiet);
    TestClient client = connect();
    for (size_t i = 0; i < unanswered; ++i) {
      client.send(waiting_fetch(quiet), 12);
    }
    client.send(creation(behind), 7);
    EXPECT_TRUE(client.is_silent_for(20));
    EXPECT_FALSE(exists(behind));
    const Bytes batch = make_batch();
    connect().ask<ProduceResponse>(produce_request(quiet, batch), 9);
    for (size_t i = 0; i < unanswered; ++i) {
      ASSERT_TRUE(client.receive<FetchResponse>(12));
    }
    EXPECT_TRUE(client.receive<CreateTopicsResponse>(7));
    EXPECT_TRUE(exists(behind));
  }
  void unanswered_of_one() {
    restart();
    expect_paused_behind(Connection::requests_in_flight_max);
  }
  void unanswered_of_all() {
    restart();
    std::vector<TestClient> others;
    for (size_t i = 0; i < 255; ++i) {
      others.push_back(connect());
    }
    ASSERT_TRUE(is_served(others.back()));
    expect_paused_behind(Server::in_flight_total_max / 256);
  }

  void unread_answers() {
    restart();
    create_topic("wide", 1000);
    MetadataRequest large;  // of which the answer is
    large.topics = {{{}, std::string("wide")}};
    TestClient client = connect();
    constexpr int requests = 500;  // with more answers than sockets hold
    for (int i = 0; i < requests; ++i) {
      client.send(large, 9);
    }
    client.send(creation("behind"), 7);
    EXPECT_FALSE(exists("behind"));
    for (int i = 0; i < requests; ++i) {
      ASSERT_TRUE(client.receive());
    }
    EXPECT_TRUE(client.receive<CreateTopicsResponse>(7));
    EXPECT_TRUE(exists("behind"));
  }

  void unread_answers_of_all() {
    UnsentAnswers answers;
    answers.set(1, UnsentAnswers::max_bytes, false, 0);
    answers.set(2, 1, false, 1);
    EXPECT_EQ(answers.gives_way(), 1u);
  }

  void waiting_fetches() {  // more in purgatory_test.cc
    Purgatory purgatory;
    int answered = 0;
    for (uint64_t i = 0; i < 5; ++i) {
      ParkedRequest request;
      request.reply_to.connection_id = i;
      request.deadline_ms = 1000;
      request.bytes = Purgatory::bytes_max / 4;
      request.attempt = [&answered](const ParkedRequest::Try& why) {
        answered += why.expired ? 1 : 0;
        return why.expired;
      };
      purgatory.park(std::move(request));
    }
    while (purgatory.step()) {
    }
    EXPECT_EQ(answered, 1);
  }

  static FetchRequest new_session(size_t partitions) {
    FetchRequest request = fetch_request("t", 0);
    request.session_epoch = 0;
    request.topics[0].partitions.resize(partitions);
    for (size_t i = 0; i < partitions; ++i) {
      request.topics[0].partitions[i].partition = static_cast<int32_t>(i);
    }
    return request;
  }
  void fetch_sessions() {
    SeededRandom random(1);
    FetchSessions sessions(random, 1);
    EXPECT_NE(sessions.begin(new_session(1), 12, 0).session_id, 0);
    EXPECT_EQ(sessions.begin(new_session(1), 12, 0).session_id, 0);
  }
  void partitions_in_sessions() {
    SeededRandom random(1);
    FetchSessions sessions(random, 1000);
    while (sessions.begin(new_session(20'000), 12, 0).session_id != 0) {
    }
    EXPECT_GT(sessions.bytes(), FetchSessions::bytes_max - (8 << 20));
    const FetchReader other{.is_follower = false, .client = {"10.0.0.2", 2}};
    EXPECT_NE(sessions.begin(new_session(20'000), 12, 0, other).session_id, 0);
  }

  void partitions_of_one_fetch() {
    restart();
    FetchRequest request = new_session(fetch_bytes_max / sizeof(FetchItem));
    request.topics[0].topic.clear();
    request.max_wait_ms = 0;
    TestClient client = connect();
    EXPECT_EQ(client.ask<FetchResponse>(request, 12).error_code, 0);
    request.topics[0].partitions.emplace_back();
    client.send(request, 12);
    EXPECT_TRUE(client.is_closed_by_node());
  }
  void changes_of_a_session() {
    SeededRandom random(1);
    FetchSessions sessions(random, 1000);
    FetchRequest change = new_session(FetchSessions::changes_max);
    change.session_id = sessions.begin(new_session(1), 12, 0).session_id;
    change.session_epoch = 1;
    EXPECT_EQ(sessions.begin(change, 12, 0).error, ErrorCode::None);
    change.session_epoch = 2;
    change.forgotten_topics_data = {{"t", {}, {0}}};
    EXPECT_EQ(sessions.begin(change, 12, 0).error, ErrorCode::FetchSessionIdNotFound);
    EXPECT_EQ(sessions.size(), 0U);
  }

  static OffsetCommitRequest commit_of(const std::string& group, size_t offsets) {
    OffsetCommitRequest request;
    request.group_id = group;
    request.topics = {{"t", {}, {offsets, {0, 7}}}};
    return request;
  }
  TestClient client_with_coordinator() {
    create("t");  // an earlier check may have made it
    TestClient client = connect();
    FindCoordinatorRequest find;
    find.coordinator_keys = {"g"};
    EXPECT_EQ(client.ask<FindCoordinatorResponse>(find, 4).coordinators.at(0).error_code, 0);
    return client;
  }
  void deleted_groups() {
    restart();
    TestClient client = client_with_coordinator();
    DeleteGroupsRequest request;
    for (size_t i = 0; i <= groups_per_deletion_max; ++i) {
      request.groups_names.push_back(std::to_string(i));
      const auto made = client.ask<OffsetCommitResponse>(commit_of(std::to_string(i), 1), 9);
      ASSERT_EQ(made.topics.at(0).partitions.at(0).error_code, 0);
    }
    const auto left = [&] {
      return std::ranges::count(client.ask<DeleteGroupsResponse>(request, 2).results,
                                static_cast<int16_t>(ErrorCode::CoordinatorLoadInProgress),
                                &DeleteGroupsResponse::DeletableGroupResult::error_code);
    };
    EXPECT_EQ(left(), 1);
    EXPECT_EQ(left(), 0);
  }
  void offsets_of_one_commit() {
    restart({{"message.max.bytes", "10000000"}});
    TestClient client = client_with_coordinator();
    OffsetCommitRequest request = commit_of("g", offsets_per_commit_max);
    const auto commit = [&] {
      const auto response = client.ask<OffsetCommitResponse>(request, 9);
      EXPECT_EQ(response.topics.at(0).partitions.size(), request.topics[0].partitions.size());
      return static_cast<ErrorCode>(response.topics.at(0).partitions.at(0).error_code);
    };
    EXPECT_EQ(commit(), ErrorCode::None);
    request.topics[0].partitions.push_back({0, 7});
    EXPECT_EQ(commit(), ErrorCode::InvalidCommitOffsetSize);
  }

  void groups() {
    GroupsAlone groups;
    int made = 0;
    while (groups.join("g" + std::to_string(made),
                       {.host = "/10.0.0.1", .connection = 1, .metadata_bytes = 100'000}) !=
           ErrorCode::CoordinatorNotAvailable) {
      ++made;
    }
    EXPECT_LE(groups.coordinator.limit().total_bytes(), groups_bytes_max);
    EXPECT_NE(groups.join("honest", {.host = "/10.0.0.2", .connection = 2}),
              ErrorCode::CoordinatorNotAvailable);
  }
  void members() {
    GroupsAlone groups;
    for (size_t i = 0; i < members_per_group_max; ++i) {
      ASSERT_EQ(groups.join("g", {}), ErrorCode::None);
    }
    EXPECT_EQ(groups.join("g", {}), ErrorCode::GroupMaxSizeReached);
  }
  void pending_members() {
    GroupsAlone groups;
    for (size_t i = 0; i < pending_members_per_group_max; ++i) {
      ASSERT_EQ(groups.join("g", {.version = 9}), ErrorCode::MemberIdRequired);
    }
    EXPECT_EQ(groups.join("g", {.version = 9}), ErrorCode::GroupMaxSizeReached);
  }
  // The first decision is never stored: everybody after it waits.
  void postponed_requests() {
    GroupsAlone groups;
    GroupOutput decided = groups.consume("m0", "");
    ASSERT_EQ(decided.appends.size(), 1U);
    for (size_t i = 1; i <= postponed_per_group_max; ++i) {
      ASSERT_TRUE(groups.consume("m" + std::to_string(i), "").replies.empty());
    }
    const GroupOutput refused = groups.consume("one more", "");
    ASSERT_EQ(refused.replies.size(), 1U);
    EXPECT_EQ(GroupsAlone::error_of(refused.replies[0]), ErrorCode::CoordinatorLoadInProgress);
  }
  void patterns() {
    GroupsAlone groups;
    const auto join = [&](size_t i) {
      const std::string number = std::to_string(i);
      return GroupsAlone::error_of(
          groups.settle(groups.consume("m" + number, "t" + number + ".*")).at(0));
    };
    for (size_t i = 0; i < patterns_per_group_max; ++i) {
      ASSERT_EQ(join(i), ErrorCode::None);
    }
    EXPECT_EQ(join(patterns_per_group_max), ErrorCode::GroupMaxSizeReached);
    EXPECT_EQ(join(0), ErrorCode::None) << "a pattern that the group has already";
  }
  // A stream thread joins with `most` of something, and with one more.
  static void expect_streams_limit(size_t most, ErrorCode error, auto set) {
    MetadataImage image;
    test::grow_topic(image, "t", 2);
    for (const size_t count : {most, most + 1}) {
      auto request = test::StreamThread{"m", "p"}.heartbeat();
      set(request, request.topology->subtopologies, count);
      const auto checked = check_streams_heartbeat(request);
      const auto plan = checked ? plan_topology(to_topology(*request.topology), image)
                                : std::unexpected(checked.error());
      EXPECT_EQ(plan ? ErrorCode::None : plan.error().code,
                count == most ? ErrorCode::None : error);
    }
  }
  static constexpr ErrorCode bad_topology = ErrorCode::StreamsInvalidTopology;
  void topology_size() {
    const size_t room = topology_bytes_max - topology_bytes(to_topology(test::word_count()));
    expect_streams_limit(
        room / topology_entry_bytes, bad_topology,
        [](auto&, auto& parts, size_t n) { parts[0].copartition_groups.resize(n); });
  }
  void subtopologies() {
    expect_streams_limit(subtopologies_max, bad_topology, [](auto&, auto& parts, size_t n) {
      while (parts.size() < n) {
        parts.push_back({std::to_string(parts.size()), {"t"}});
      }
    });
  }
  void task_partitions() {
    const size_t most =
        (partitions_per_topology_max - 2) / 2;  // t has 2; the changelog doubles the rest
    expect_streams_limit(most, bad_topology, [](auto&, auto& parts, size_t n) {
      parts[1].repartition_source_topics[0].partitions = static_cast<int32_t>(n);
    });
  }
  void streams_ids() {
    expect_streams_limit(topology_name_bytes_max, ErrorCode::InvalidRequest,
                         [](auto& request, auto&, size_t n) { request.member_id.assign(n, 'm'); });
    expect_streams_limit(topology_name_bytes_max, bad_topology, [](auto&, auto& parts, size_t n) {
      parts[0].subtopology_id.assign(n, 's');
    });
  }
  void client_tags() {
    expect_streams_limit(client_tags_max, ErrorCode::InvalidRequest,
                         [](auto& request, auto&, size_t n) { request.client_tags.emplace(n); });
  }
  void assignors() {
    GroupsAlone groups;
    EXPECT_EQ(groups.join("g", {.assignors = protocols_per_member_max}), ErrorCode::None);
    EXPECT_EQ(groups.join("h", {.assignors = protocols_per_member_max + 1}),
              ErrorCode::InvalidRequest);
  }
  void offset_metadata() {
    GroupsAlone groups;
    EXPECT_EQ(groups.commit("g", 4096), ErrorCode::None);
    EXPECT_EQ(groups.commit("g", 4097), ErrorCode::OffsetMetadataTooLarge);
  }

  // Everything is durable at once, and all ids are in one partition.
  void transactional_ids() {
    TransactionCoordinator coordinator{TransactionSettings{}};
    coordinator.set_partition_count(1);
    TransactionOutput out;
    coordinator.begin_loading(0, 0, out);
    coordinator.finish_loading(0, 0);
    constexpr size_t name_bytes = 30'000;
    size_t made = 0;
    for (ErrorCode error = ErrorCode::None; error == ErrorCode::None; ++made) {
      InitProducerIdRequest request;
      request.transactional_id = std::to_string(made) + std::string(name_bytes, 'x');
      request.transaction_timeout_ms = 1'000;
      TransactionOutput asked = coordinator.init_producer(request, "10.0.0.1", {}, {});
      for (const TransactionAppend& append : std::exchange(asked.appends, {})) {
        coordinator.appended(append, ErrorCode::None, {}, asked);
      }
      const auto& response = std::get<InitProducerIdResponse>(asked.replies.at(0).response);
      error = static_cast<ErrorCode>(response.error_code);
    }
    EXPECT_LE(made * name_bytes, transactions_bytes_max);
    EXPECT_GE(made, 100U);
  }

  void topic_names() {
    restart();
    EXPECT_EQ(create(std::string(limit("a topic's name").value, 'n')), ErrorCode::None);
    EXPECT_EQ(create(std::string(limit("a topic's name").value + 1, 'n')),
              ErrorCode::InvalidTopicException);
  }
  void topics_on_demand() {
    restart();
    MetadataRequest request;
    request.allow_auto_topic_creation = true;
    request.topics.emplace();
    for (size_t i = 0; i < topics_on_demand_max + 20; ++i) {
      request.topics->push_back({{}, "demanded-" + std::to_string(i)});
    }
    TestClient client = connect();
    const auto missing = [&] {
      const auto response = client.ask<MetadataResponse>(request, 9);
      return std::ranges::count_if(response.topics,
                                   [](const auto& topic) { return topic.error_code != 0; });
    };
    EXPECT_GE(missing(), 20);
    while (missing() > 0) {  // the client asks again
    }
  }
  void administrative_changes() {
    restart();
    EXPECT_EQ(create("large", static_cast<int32_t>(
                                  limit("changes by one administrative request").value + 1)),
              ErrorCode::PolicyViolation);
  }
  void settings() {
    MetadataImage image;
    SettingsRoom room;
    AccessControlEntryRecord acl;
    acl.resource_name = std::string(1 << 20, 'r');
    int added = 0;
    while (room.add({acl}, image) && added < 1000) {
      ++added;
    }
    EXPECT_EQ(static_cast<size_t>(added), (SettingsRoom::bytes_max >> 20) - 1);
    EXPECT_EQ(room.add({acl}, image).error().code, ErrorCode::PolicyViolation);
    EXPECT_TRUE(room.add({RemoveAccessControlEntryRecord{}}, image));
  }
  void producers() {
    ProducerStates states;
    for (size_t i = 0; i <= ProducerStates::producers_max; ++i) {
      TestBatch options{.timestamp = static_cast<int64_t>(1000 + i)};
      options.fields.producer_id = static_cast<int64_t>(i);
      options.fields.producer_epoch = 0;
      options.fields.base_sequence = 0;
      const Bytes bytes = make_batch(options);
      const auto batch = BatchView::at_front_of(bytes);
      ASSERT_TRUE(batch);
      states.update(*batch);
    }
    EXPECT_LE(states.size(), ProducerStates::producers_max);
    EXPECT_GT(states.list().front().producer_id, 0);  // which was idle for the longest time
  }

  void measured_clients() {
    Quotas quotas{{}, {}};
    quotas.set({{{{"client-id", std::nullopt}}, {{"producer_byte_rate", 1}}}});
    const auto wait_ms = [&](size_t client, double bytes) {
      return quotas.charge(QuotaType::Produce, {"u", std::to_string(client + 1)}, bytes, 0);
    };
    EXPECT_GT(wait_ms(0, 100), 0);
    for (size_t i = 1; i < Quotas::clients_max; ++i) {
      wait_ms(i, 1);
    }
    EXPECT_GT(wait_ms(0, 0), 0);
    wait_ms(Quotas::clients_max, 1);
    EXPECT_GT(wait_ms(0, 0), 0);
    for (size_t i = 1; i <= Quotas::clients_max; ++i) {
      wait_ms(i, 1);
    }
    EXPECT_EQ(wait_ms(0, 0), 0);
  }
  void lost_clients() {
    LostClients clients;
    const auto client = [](size_t number) {
      return ClientProgram{"PLAINTEXT", "10.0.0.1", std::to_string(number)};
    };
    const auto is_reported = [&](int64_t from_ms) {
      bool reported = false;
      for (int64_t now_ms = from_ms; now_ms < from_ms + 2 * LostClients::patience_ms;
           now_ms += 1000) {
        const ClientQuestion question{.client = client(0),
                                      .connection_id = 1,
                                      .text = "group",
                                      .about_group = true,
                                      .sends_here = true};
        reported = clients.on_question(question, now_ms).has_value() || reported;
      }
      return reported;
    };
    clients.on_served(client(0), 0);  // it arrived
    EXPECT_FALSE(is_reported(0));
    for (size_t i = 1; i <= LostClients::clients_max; ++i) {
      clients.on_served(client(i), 100'000);
    }
    EXPECT_TRUE(is_reported(200'000));  // nobody remembers that
  }
  void evidence_of_a_run() {
    const std::string path = folder_ + "/evidence";
    auto recorder = EvidenceRecorder::open(path);
    ASSERT_TRUE(recorder);
    const std::string large(evidence::entry_bytes_max - 1000, 'e');
    for (size_t bytes = 0; bytes < evidence::file_bytes_max + large.size(); bytes += large.size()) {
      (*recorder)->on_state(evidence::GroupState{.group = large});
    }
    recorder->reset();
    EXPECT_LE(std::filesystem::file_size(path), evidence::file_bytes_max);
  }
  void live_recording() {
    const std::string folder = folder_ + "/live";
    auto recorder = EvidenceRecorder::open_live(folder, 1);
    ASSERT_TRUE(recorder);
    const std::string large(1u << 20, 'e');
    for (size_t bytes = 0; bytes < 2 * evidence::live_bytes_max; bytes += large.size()) {
      (*recorder)->on_state(evidence::GroupState{.group = large});
    }
    recorder->reset();
    size_t kept = 0;
    for (const auto& part : std::filesystem::directory_iterator(folder)) {
      kept += part.file_size();
    }
    EXPECT_LE(kept, evidence::live_bytes_max);
    EXPECT_GT(kept, evidence::live_bytes_max / 2);
  }
};

TEST_F(LimitsTest, EachIsReachedAndDoesWhatTheTableSays) {
  using T = LimitsTest;
  const auto alone = [](void (*check)()) { return [check](LimitsTest*) { check(); }; };
  std::map<std::string_view, std::function<void(LimitsTest*)>> checks = {
      {"connections", &T::connections},
      {"file descriptors reserved for the broker (an eighth of `ulimit -n` if that is more)",
       &T::descriptors},
      {"connections that their clients have closed, each kept at most 30 s for its answers",
       &T::half_closed_connections},
      {"records that one fetch copies while descriptors are scarce", &T::copied_records},
      {"connections of one address", &T::connections_of_one_address},
      {"new connections above a quota, each kept open for a moment", &T::connections_above_a_quota},
      {"connections in their TLS handshake or SASL login, each for at most 30 s",
       &T::unauthenticated},
      {"all handshake and login messages above 8 KiB", &T::messages_before_login},
      {"requests before the SASL login", &T::requests_before_login},
      {"a request before the SASL login", &T::request_before_login},
      {"a token of OAUTHBEARER", &T::bearer_token},
      {"connections to kraftlab.metrics.port, each for at most 10 s", &T::metrics_connections},
      {"a request to that port", &T::metrics_request},
      {"a client.id that is remembered", &T::client_id},
      {"one request", &T::one_request},
      {"large requests that arrive or are handled", &T::large_requests},
      {"one request after decoding", &T::decoded_request},
      {"unanswered requests of one connection", &T::unanswered_of_one},
      {"unanswered requests of all connections", &T::unanswered_of_all},
      {"responses that a client has not read", &T::unread_answers},
      {"responses that all clients have not read", &T::unread_answers_of_all},
      {"fetches that wait for records", &T::waiting_fetches},
      {"partitions of one fetch, each with its topic's name", &T::partitions_of_one_fetch},
      {"fetch sessions", &T::fetch_sessions},
      {"partitions in fetch sessions", &T::partitions_in_sessions},
      {"partitions that one fetch adds to its session, changes and removes",
       &T::changes_of_a_session},
      {"groups, members and committed offsets", &T::groups},
      {"members of one group", &T::members},
      {"member ids of one group that were given out and not used", &T::pending_members},
      {"requests to one consumer group that wait for an earlier request", &T::postponed_requests},
      {"regular expressions that one consumer group subscribes to", &T::patterns},
      {"the topology of a streams group", &T::topology_size},
      {"subtopologies of a streams group", &T::subtopologies},
      {"input and changelog partitions of a streams group's tasks", &T::task_partitions},
      {"a member id or subtopology id in a streams group", &T::streams_ids},
      {"client tags of a member of a streams group", &T::client_tags},
      {"assignors of one member", &T::assignors},
      {"metadata of one committed offset", &T::offset_metadata},
      {"groups that one request deletes", &T::deleted_groups},
      {"offsets in one commit", &T::offsets_of_one_commit},
      {"a share group's id", &T::share_group_id},
      {"topics of a member of a share group", &T::share_topics},
      {"share sessions", &T::share_sessions},
      {"partitions of one share session", &T::partitions_of_a_share_session},
      {"partitions of all share sessions", &T::partitions_of_share_sessions},
      {"records in flight in one share partition, however large its batches",
       &T::records_in_flight},
      {"bytes that one ShareFetch reads after its first batch", &T::share_fetch_bytes},
      {"the delivery state at a share coordinator", &T::share_state_bytes},
      {"ranges of offsets in the state of one share partition", &T::share_state_ranges},
      {"uncommitted changes in one partition of __share_group_state", &T::share_writes},
      {"transactional ids and the partitions of their transactions", &T::transactional_ids},
      {"a topic's name", &T::topic_names},
      {"topics being auto-created at one time", &T::topics_on_demand},
      {"changes by one administrative request", &T::administrative_changes},
      {"ACLs, quotas, credentials, tokens and configurations", &T::settings},
      {"producers that one partition remembers", &T::producers},
      {"one request to ZooKeeper's port", alone(zookeeper::reach_frame_limit)},
      {"ZooKeeper sessions", alone(zookeeper::reach_session_limit)},
      {"a znode's path", alone(zookeeper::reach_path_limit)},
      {"watches of one connection", alone(zookeeper::reach_watch_limit_of_one)},
      {"watches of all connections", alone(zookeeper::reach_watch_limit_of_all)},
      {"znodes in /config/topics whose topic does not exist yet",
       alone(zookeeper::reach_pending_config_limit)},
      {"clients that are measured for one kind of quota", &T::measured_clients},
      {"clients watched for an unreachable address", &T::lost_clients},
      {"the evidence of one run of a lab", &T::evidence_of_a_run},
      {"the live recording of one broker, for the console", &T::live_recording},
  };
  for (const Limit& limit : limits()) {
    SCOPED_TRACE(limit.name);
    const auto check = checks.extract(limit.name);
    ASSERT_TRUE(check) << "the table has a limit that nobody reaches here";
    check.mapped()(this);
  }
  EXPECT_TRUE(checks.empty()) << checks.begin()->first << " is not in the table";
}

TEST(LimitsPage, ShowsTheTable) {
  std::ifstream in(source_folder() / "notes/manual/configuration.md");
  const std::string page{std::istreambuf_iterator<char>(in), {}};
  const std::string rows = limits_as_markdown();
  EXPECT_NE(page.find(rows), std::string::npos) << "the page should have these rows:\n" << rows;
}

}  // namespace
}  // namespace kafka
