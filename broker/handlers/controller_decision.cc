#include "broker/handlers/controller_decision.h"

namespace kafka {

void commit_batches(Node& node, RecordBatches batches, OnCommitted done) {
  if (batches.empty()) {
    node.commit({}, std::move(done));
    return;
  }
  // They are committed in order: when the last one is, all are that could be appended. One that
  // found no room on the disk was not, although a later one may have been.
  const auto outcome = std::make_shared<Result<>>();
  for (size_t i = 0; i + 1 < batches.size(); ++i) {
    node.commit(std::move(batches[i]), first_failure(outcome));
  }
  node.commit(std::move(batches.back()),
              [outcome, done = std::move(done)](const Result<>& committed) mutable {
                done(*outcome ? committed : *outcome);
              });
}

OnCommitted first_failure(std::shared_ptr<Result<>> outcome) {
  return [outcome = std::move(outcome)](const Result<>& committed) {
    if (*outcome) {
      *outcome = committed;
    }
  };
}

}  // namespace kafka
