#include "broker/node/metadata/producer_ids.h"

#include <utility>

#include "broker/base/types.h"
#include "broker/core/controller/image.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/to_controller.h"
#include "protocol/api/67_allocate_producer_ids.h"

namespace kafka {

int64_t ProducerIds::take() {
  if (next_id_ == end_id_ && waiting_.empty()) {
    when_ready([] {});
  }
  return next_id_ < end_id_ ? next_id_++ : no_producer_id;
}

void ProducerIds::when_ready(std::function<void()> done) {
  if (next_id_ < end_id_) {
    done();
    return;
  }
  waiting_.push_back(std::move(done));
  if (waiting_.size() == 1) {
    request_block();
  }
}

bool ProducerIds::is_new_to(const std::string& topic, int64_t producer_id) const {
  const bool is_unused = next_id_ <= producer_id && producer_id < end_id_;
  return first_watched_id_ <= producer_id && producer_id < node_.image().next_producer_id() &&
         !is_unused && !topics_with_lost_batches_.contains(topic);
}

void ProducerIds::watch_from_now() {
  first_watched_id_ = node_.image().next_producer_id();
  topics_with_lost_batches_.clear();
}

void ProducerIds::note_lost_batches(const std::string& topic) {
  topics_with_lost_batches_.insert(topic);
  if (topics_with_lost_batches_.size() > topics_with_lost_batches_max) {
    watch_from_now();
  }
}

void ProducerIds::request_block() {
  AllocateProducerIdsRequest request;
  request.broker_id = node_.broker_id();
  request.broker_epoch = node_.broker_epoch();
  node_.to_controller<AllocateProducerIdsRequest, AllocateProducerIdsResponse>(
      request, [this](Result<AllocateProducerIdsResponse> answer) { take_block(answer); });
}

void ProducerIds::take_block(const Result<AllocateProducerIdsResponse>& answer) {
  if (!answer) {
    serve(std::unexpected(answer.error()));
  } else if (const ErrorCode error{answer->error_code}; error != ErrorCode::None) {
    serve(fail(error, "the controller gave no producer ids"));
  } else if (answer->producer_id_len < 1) {
    serve(
        fail(ErrorCode::UnknownServerError, "the controller gave an empty block of producer ids"));
  } else {
    next_id_ = answer->producer_id_start;
    end_id_ = answer->producer_id_start + answer->producer_id_len;
    serve({});
  }
}

void ProducerIds::serve(const Result<>& outcome) {
  if (!outcome) {
    log_warn("org.apache.kafka.coordinator.transaction.RPCProducerIdManager",
             "No producer ids from the controller: {}", outcome.error().message);
  }
  for (auto& done : std::exchange(waiting_, {})) {
    outcome ? when_ready(std::move(done)) : done();
  }
}

}  // namespace kafka
