// What the handlers of controller requests have in common: only the active controller decides, and
// the answer leaves when the records of the decision are committed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/controller/controller.h"
#include "broker/core/controller/kraft.h"
#include "broker/node/node.h"

namespace kafka {

// The message of an error in an answer: null where there is none.
inline std::optional<std::string> message_of(const Error& error) {
  return error.message.empty() ? std::nullopt : std::optional(error.message);
}

// The error with its usual message, if it has none.
inline Error explained(Error error) {
  if (error.message.empty()) {
    error.message = describe(error.code);
  }
  return error;
}

// An answer that says nothing but what went wrong.
template <class Response>
Response failed_response(const Error& error) {
  Response response;
  response.error_code = static_cast<int16_t>(error.code);
  if constexpr (requires { response.error_message; }) {
    response.error_message = message_of(error);
  }
  return response;
}

inline Error not_controller() {
  return {ErrorCode::NotController, "This node is not the active controller."};
}

inline Error too_many_records() {
  return {ErrorCode::PolicyViolation, "The request needs more records than one batch may hold."};
}

// The time in which this node is the active controller. A request that pauses checks that it lasts:
// otherwise its earlier decisions may be lost, even if this node is the active controller again.
class Leadership {
 public:
  explicit Leadership(const Node& node) : node_(node), epoch_(node.kraft().raft().epoch()) {}
  bool lasts() const {
    return node_.is_active_controller() && node_.kraft().raft().epoch() == epoch_;
  }

 private:
  const Node& node_;
  const int32_t epoch_;
};

// Why there is no decision where this node does not lead the controllers. Whoever asked a
// controller looks for another one. A broker has looked for one itself, until the request's time
// was over.
inline Error no_decision_here(const Request& request) {
  return request.caller->is_controller_listener
             ? not_controller()
             : Error{ErrorCode::RequestTimedOut, "No active controller answered in time."};
}

inline std::optional<Error> why_not_decided(const Node& node, const Request& request) {
  return node.is_active_controller() ? std::nullopt : std::optional(no_decision_here(request));
}

// The same for requests with a time limit. Apache Kafka's controller looks at the limit when it
// begins with a request, and only then: 0 or less is always over, and nothing is done.
inline std::optional<Error> why_not_decided(const Node& node, const Request& request,
                                            int32_t timeout_ms) {
  if (timeout_ms <= 0) {
    return Error{ErrorCode::RequestTimedOut, {}};
  }
  return why_not_decided(node, request);
}

// False after answering so, when this node does not decide.
template <class Response>
bool decides_here(Node& node, const Request& request) {
  if (node.is_active_controller()) {
    return true;
  }
  node.reply(request.reply_to, failed_response<Response>(no_decision_here(request)));
  return false;
}

// Appends the batches in order; `done` runs when all are committed. When there are none it runs
// when what was decided before is (QuorumController waits likewise), which mostly is at once.
void commit_batches(Node& node, RecordBatches batches, OnCommitted done);

// For a decision in several steps: keeps the first failure of them in `outcome`.
OnCommitted first_failure(std::shared_ptr<Result<>> outcome);

template <class Response>
void reply_when_committed(Node& node, const ReplyTo& to, RecordBatches batches, Response response) {
  commit_batches(node, std::move(batches),
                 [&node, to, response = std::move(response)](const Result<>& committed) mutable {
                   node.reply(to, committed ? std::move(response)
                                            : failed_response<Response>(committed.error()));
                 });
}

template <class Response>
void reply_when_committed(Node& node, const ReplyTo& to, Decision<Response> decision) {
  RecordBatches batches;
  if (!decision.records.empty()) {
    batches.push_back(std::move(decision.records));
  }
  reply_when_committed(node, to, std::move(batches), std::move(decision.reply));
}

// For answers with a list of results: if the records are not committed, all of them have failed.
void fail_all(auto& results, const Error& error) {
  for (auto& result : results) {
    result.error_code = static_cast<int16_t>(error.code);
    result.error_message = message_of(error);
  }
}

// `decision` has records and a reply, `results` is the reply's list.
void reply_all_when_committed(Node& node, const ReplyTo& to, auto decision, auto results) {
  if (decision.records.size() > max_records_per_batch) {
    fail_all(decision.reply.*results, too_many_records());
    node.reply(to, decision.reply);
    return;
  }
  node.commit(std::move(decision.records), [&node, to, results, reply = std::move(decision.reply)](
                                               const Result<>& committed) mutable {
    if (!committed) {
      fail_all(reply.*results, committed.error());
    }
    node.reply(to, reply);
  });
}

}  // namespace kafka
