#include "broker/node/coordinators/share_state_calls.h"

#include <algorithm>
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/replica/replica_table.h"
#include "broker/core/share/state_shard.h"
#include "broker/io/log_format.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/node/rpc/ask_broker.h"

namespace kafka {

namespace {

constexpr int64_t share_retry_ms_max = 1'000;
constexpr size_t share_calls_at_once = 32;  // of one change

// The coordinator may not have heard of a new topic yet.
bool may_pass(ErrorCode error, const MetadataImage& image, const TopicIdPartition& partition) {
  const TopicImage* topic = image.topic(partition.topic_id);
  return error == ErrorCode::CoordinatorNotAvailable || error == ErrorCode::NotCoordinator ||
         error == ErrorCode::CoordinatorLoadInProgress ||
         (error == ErrorCode::UnknownTopicOrPartition && topic != nullptr &&
          topic->partition(partition.partition) != nullptr);
}

template <class Api>
struct ShareStateCall {
  using Pointer = std::shared_ptr<ShareStateCall>;
  using Response = typename Api::Response;

  Node& node;
  ShareKey key;
  typename Api::Request request;
  std::function<void(const Result<typename Api::Answer>&)> done;  // empty once it has run
  TimerId give_up = 0;
  int64_t pause_ms = 0;

  static void send_later(const Pointer& call) {
    call->node.run_at(call->node.now_ms() + call->pause_ms, [call] { send(call); });
    call->pause_ms = std::min(2 * call->pause_ms + 5, share_retry_ms_max);
  }

  static void send(const Pointer& call) {
    Node& node = call->node;
    if (!call->done) {
      return;
    }
    if (node.image().topic(share_state_topic) == nullptr) {
      return auto_create_topic(node, std::string(share_state_topic),
                               [call](const Result<>& /*logged*/) { send_later(call); });
    }
    ask_broker<typename Api::Request, Response>(
        node, coordinating_broker(node, share_state_topic, call->key.text()), "share-state",
        call->request, node.config().share_coordinator_write_timeout_ms,
        [call](const Result<Response>& response) { on_response(call, response); });
  }

  static void on_response(const Pointer& call, const Result<Response>& response) {
    if (!response || response->results.empty() || response->results[0].partitions.empty()) {
      return send_later(call);
    }
    const auto& answer = response->results[0].partitions[0];
    const ErrorCode error{answer.error_code};
    if (may_pass(error, call->node.image(), call->key.partition)) {
      send_later(call);
    } else if (error != ErrorCode::None) {
      call->end(fail(error, answer.error_message.value_or("")));
    } else {
      call->end(answer);
    }
  }

  void end(const Result<typename Api::Answer>& outcome) {
    if (done) {
      node.cancel(give_up);
      std::exchange(done, {})(outcome);
    }
  }
};

struct RunningChange {
  Node& node;
  std::shared_ptr<ShareStateChange> change;
  decltype(change->items.begin()) next = change->items.begin();
  size_t unanswered = 0;
  std::optional<Error> failure = {};  // after it, no further partition is tried
};

void continue_change(const std::shared_ptr<RunningChange>& running) {
  Node& node = running->node;
  ShareStateChange& change = *running->change;
  while (running->next != change.items.end() && running->unanswered < share_calls_at_once) {
    const auto item = running->next++;
    if (running->failure) {
      item->second.error = ErrorCode::CoordinatorNotAvailable;
      continue;
    }
    const auto done = [running, item](const auto& answer) {
      if (!answer) {
        item->second.error = answer.error().code;
        running->failure = answer.error();
      }
      running->unanswered -= 1;
      continue_change(running);
    };
    running->unanswered += 1;
    const ShareKey key{change.group_id, item->first};
    if (change.deletes) {
      ask_share_coordinator<DeleteShareState>(node, key, {}, done);
    } else {
      ask_share_coordinator<InitializeShareState>(
          node, key, {.state_epoch = change.state_epoch, .start_offset = item->second.start_offset},
          done);
    }
  }
  if (running->unanswered > 0) {
    return;
  }
  if (running->failure) {
    log_warn(group_logger, "Cannot {} the state of share group {}: {}",
             change.deletes ? "delete" : "initialize", change.group_id, running->failure->message);
  }
  node.run(node.groups().share_change_over(change, node.now_ms()));
}

}  // namespace

template <class Api>
void ask_share_coordinator(Node& node, ShareKey key, typename Api::Question question,
                           std::function<void(const Result<typename Api::Answer>&)> done) {
  using Call = ShareStateCall<Api>;
  const auto call = std::make_shared<Call>(
      Call{node, key, Api::request_of(key, std::move(question)), std::move(done)});
  const int64_t patience_ms = int64_t{2} * node.config().share_coordinator_write_timeout_ms;
  call->give_up = node.run_at(node.now_ms() + patience_ms, [call] {
    call->end(fail(ErrorCode::CoordinatorNotAvailable,
                   call->node.image().topic(share_state_topic) != nullptr
                       ? "The share coordinator did not answer in time."
                       : "The topic __share_group_state does not exist. With fewer than 3 brokers, "
                         "lower share.coordinator.state.topic.replication.factor."));
  });
  Call::send_later(call);
}

template void ask_share_coordinator<ReadShareState>(
    Node&, ShareKey, ReadShareState::Question,
    std::function<void(const Result<ReadShareState::Answer>&)>);
template void ask_share_coordinator<WriteShareState>(
    Node&, ShareKey, WriteShareState::Question,
    std::function<void(const Result<WriteShareState::Answer>&)>);
template void ask_share_coordinator<SummarizeShareState>(
    Node&, ShareKey, SummarizeShareState::Question,
    std::function<void(const Result<SummarizeShareState::Answer>&)>);

void change_share_state(Node& node, std::shared_ptr<ShareStateChange> change) {
  continue_change(std::make_shared<RunningChange>(RunningChange{node, std::move(change)}));
}

void prune_share_state(Node& node, int32_t index) {
  ShareCoordinator& coordinator = node.share_coordinator();
  if (index >= coordinator.partition_count()) {
    return;
  }
  node.run_at(node.now_ms() + 1, [&node, index] { prune_share_state(node, index + 1); });
  const ShareStateShard* shard = coordinator.shard(index);
  Partition* partition = node.replicas().find(share_state_topic, index);
  if (shard == nullptr || !shard->active() || partition == nullptr) {
    return;
  }
  const int64_t below = std::min(shard->redundant_below(), partition->high_watermark());
  if (const auto deleted = partition->delete_records_before(below); !deleted) {
    log_warn(share_coordinator_logger, "Cannot prune {}: {}", to_string(partition->name()),
             deleted.error().message);
  }
  node.run(coordinator.snapshot_all(index, partition->log().log_end_offset(), node.now_ms()));
}

}  // namespace kafka
