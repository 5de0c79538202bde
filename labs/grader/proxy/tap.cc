#include "labs/grader/proxy/tap.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "broker/client/broker_link.h"
#include "broker/client/config_file.h"
#include "protocol/api/03_metadata.h"
#include "protocol/frame.h"

namespace kraftlab {
namespace {

constexpr int16_t metadata_version = 4;  // every broker since 0.11 knows it
constexpr int64_t answer_max_ms = 10'000;

}  // namespace

kafka::Result<BrokerRoute> Tap::route_to(const Advertised& broker) const {
  const auto address = TRY(find_address(broker.host, broker.port));
  return BrokerRoute{address, {broker.host, broker.port}, security_};
}

// So that a wrong password or certificate ends the tap with the broker's own words.
kafka::Result<> Tap::check_login() const {
  kafka::NetworkConfig network = *security_;
  network.client_id = "kraftlab-tap";
  const auto link =
      kafka::BrokerLink::open({bootstrap_.host, bootstrap_.port}, network, answer_max_ms);
  if (!link) {
    return kafka::fail(link.error().code,
                       link.error().message + "; check the address and the file of --command-config");
  }
  return {};
}

kafka::Result<> Tap::start(const Advertised& bootstrap, Ready ready) {
  bootstrap_ = bootstrap;
  if (security_) {
    TRY(check_login());
  }
  const auto address = TRY(route_to(bootstrap));
  const auto done = std::make_shared<Ready>(std::move(ready));
  const auto finish = [done](const kafka::Result<>& result) {
    if (const Ready once = std::exchange(*done, nullptr)) {
      once(result);
    }
  };
  const auto fail_with = [this, finish](std::string_view why) {
    const bool is_absent = why == std::strerror(ECONNREFUSED);
    finish(kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                       fmt::format("{}:{}: {}; {}", bootstrap_.host, bootstrap_.port, why,
                                   is_absent ? "check the address" : kafka::give_client_properties)));
  };
  asking_ = TRY(Upstream::connect(
      loop_.loop_, address,
      {.on_answer = [this, finish](std::span<uint8_t> frame) { finish(on_metadata(frame)); },
       .on_end = fail_with}));
  kafka::MetadataRequest request;
  request.topics.emplace();  // none
  kafka::Writer frame;
  TRY(kafka::encode_request_frame(
      {static_cast<int16_t>(kafka::ApiKey::Metadata), metadata_version, 1, "kraftlab-tap"}, request,
      frame));
  asking_->send(frame.bytes().subspan(kafka::frame_size_bytes));
  loop_.call_later(answer_max_ms, [fail_with] {
    fail_with("no answer");
  });
  return {};
}

kafka::Result<> Tap::on_metadata(std::span<const uint8_t> frame) {
  const auto answer =
      TRY(kafka::decode_response_frame(frame, kafka::ApiKey::Metadata, metadata_version));
  const auto metadata = TRY(kafka::decode<kafka::MetadataResponse>(answer.body, metadata_version));
  const bool is_alone = metadata.brokers.size() == 1;
  for (const auto& broker : metadata.brokers) {
    // The address of a broker in a container is often one that only other containers can reach.
    TRY(add(broker.node_id, is_alone ? bootstrap_ : Advertised{broker.host, broker.port}));
  }
  return gates_.empty() ? kafka::fail(kafka::ErrorCode::BrokerNotAvailable, "it names no broker")
                        : kafka::Result<>{};
}

kafka::Result<> Tap::add(int32_t node, const Advertised& broker) {
  const auto address = TRY(route_to(broker));
  auto recorder = TRY(kafka::EvidenceRecorder::open_live(live_, node));
  recorder->set_alarm([this](int64_t delay_ms, std::function<void()> ring) {
    loop_.call_later(delay_ms, std::move(ring));
  });
  auto proxy = std::make_unique<Proxy>(
      loop_, address, recorder.get(),
      [this](int32_t id, const Advertised& theirs) { return told_of(id, theirs); });
  kafka::ListenAddress own = own_;
  own.port = gates_.empty() ? own_.port : 0;
  const auto port = TRY(proxy->listen(own));
  port_ = gates_.empty() ? port : port_;
  gates_[node] = {.broker = broker,
                  .told = {own.host, port},
                  .recorder = std::move(recorder),
                  .proxy = std::move(proxy)};
  fmt::print("  broker {} at {}:{} is tapped at {}:{}\n", node, broker.host, broker.port, own.host,
             port);
  std::fflush(stdout);
  return {};
}

// An answer names this broker.
Advertised Tap::told_of(int32_t node, const Advertised& broker) {
  const auto known = gates_.find(node);
  if (known == gates_.end()) {
    if (const auto added = add(node, broker); !added) {
      spdlog::error("broker {} is not tapped: {}", node, added.error().message);
      return broker;
    }
    return gates_.at(node).told;
  }
  Gate& gate = known->second;
  const bool has_moved =
      gates_.size() > 1 && (gate.broker.host != broker.host || gate.broker.port != broker.port);
  if (has_moved) {
    gate.broker = broker;
    if (const auto address = route_to(broker)) {
      gate.proxy->set_broker(*address);
    }
  }
  return gate.told;
}

}  // namespace kraftlab
