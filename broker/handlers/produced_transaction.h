// The batches of a Produce that belong to a transaction, and what the coordinator says about them.
//
// Only the first batch of a transaction in a partition needs its consent: after that the log knows that
// the transaction is open. Batches of other producers pass without a look.
//
//   Produce up to v11   the client has added the partition to the transaction: the coordinator confirms
//                       it, unless transaction.partition.verification.enable is false
//   v12                 the coordinator adds the partition (KIP-890)
//
// While a coordinator cannot be asked, the client gets NOT_ENOUGH_REPLICAS: every client tries again then.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/log/producer_state.h"
#include "broker/handlers/access.h"
#include "broker/io/request.h"
#include "protocol/api/00_produce.h"
#include "protocol/result.h"

namespace kafka {

class Node;

class ProducedTransaction {
 public:
  // Looks for transactional batches. TRANSACTIONAL_ID_AUTHORIZATION_FAILED if the request does not name a
  // transactional id that its client may write to, INVALID_PRODUCER_ID_MAPPING if they are of several producers.
  static Result<ProducedTransaction> in(Node& node, const Access& access, const Request& request,
                                        const ProduceRequest& message);

  // Whether the coordinator has to be asked before anything is appended.
  bool has_question() const { return parts_ && parts_->has_question; }
  // `done` runs now or later, also if this object is gone by then.
  void ask(Node& node, std::function<void()> done) const;

  // How to append the batch at this place in the request; or why not, with the text for the client.
  Result<AppendTerms> terms(size_t topic_index, size_t partition_index) const;
  // Whether that batch arrived before this broker led its partition. Nobody has then checked its transaction.
  bool came_early(size_t topic_index, size_t partition_index) const;

 private:
  struct Part {
    size_t topic_index;
    size_t partition_index;
    TopicPartition partition;
    uint64_t verification = 0;  // 0: the log knows that the transaction is open
    bool led_here = true;
    ErrorCode error = ErrorCode::None;   // for the client
    ErrorCode answer = ErrorCode::None;  // of the coordinator
  };
  struct Parts {
    std::vector<Part> list;  // in the order of the request
    std::string transactional_id;
    int64_t producer_id = no_producer_id;
    int16_t producer_epoch = -1;
    int16_t produce_version = 0;
    bool verified_only = false;
    bool has_question = false;
  };
  static void look_at(Node& node, Parts& parts, Part& part, int32_t sequence);
  static void settle(Parts& parts, const std::vector<ErrorCode>& errors);
  const Part* find(size_t topic_index, size_t partition_index) const;

  std::shared_ptr<Parts> parts_;  // null: there are none
};

}  // namespace kafka
