#include "labs/grader/diagnoses/failures.h"

#include <algorithm>
#include <tuple>

#include "labs/grader/model/access_view.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using kafka::ErrorCode;

class FailureLog {
 public:
  explicit FailureLog(const Traffic& traffic)
      : traffic_(traffic), principals_(principals_by_connection(traffic.model)) {}

  void read(const Exchange& exchange) {
    const Fact& fact = traffic_.model.requests[exchange.frame - 1];
    const ApiKey api = traffic_.api(fact);
    const kafka::RequestHeader& header = exchange.header;
    if (!exchange.response) {
      if (!kafka::api_info(api).described.contains(header.api_version)) {
        note(fact, {.error = ErrorCode::UnsupportedVersion});
      }
      return;
    }
    if (!failed_apis_.contains(api) && traffic_.errors[exchange.frame - 1] == 0) {
      return;
    }
    Status whole;  // The status of the whole response, for failures without a subject.
    for (const Status& status :
         statuses_in(header, *exchange.response, subject_of(header, exchange.request))) {
      note(fact, status);
      if (status.throttle_ms > 0) {
        whole = {.error = ErrorCode::ThrottlingQuotaExceeded, .throttle_ms = status.throttle_ms};
      }
    }
    note(fact, whole);
  }

  void note(Fact fact, Status status) {
    const ApiKey api = traffic_.api(fact);
    status.topic = traffic_.model.topic_named(status.topic, status.topic_id);
    if (api == ApiKey::FindCoordinator) {
      (status.is_transaction_key ? status.transactional_id : status.group) = status.coordinator_key;
    }
    const Subject subject(api, status.topic, status.group, status.transactional_id);
    if (status.error == ErrorCode::None) {
      if (const auto known = failures_.find(subject); known != failures_.end()) {
        for (auto& [key, failure] : known->second) {
          failure.is_over = failure.is_over || is_recovery(failure, fact, status);
        }
      }
      return;
    }
    const ErrorInfo info = error_info(api, status.error);
    if (info.severity == Severity::Expected || info.severity == Severity::Contextual) {
      return;
    }
    const int32_t partition = info.severity == Severity::Routine ? status.partition : -1;
    Failure& failure = failures_[subject][{sender_of(fact, info), status.error, partition}];
    if (failure.requests.empty() || failure.is_over) {
      failure = {.api = api, .info = info};
    }
    if (failure.requests.empty() || failure.last().frame != fact.frame) {
      fact.error = static_cast<int16_t>(status.error);
      failure.requests.push_back(fact);
      failure.status = status;
    }
    failed_apis_.insert(api);
  }

  std::vector<Failure> failures() const {
    std::vector<Failure> all;
    for (const auto& [subject, failures] : failures_) {
      for (const auto& [key, failure] : failures) {
        // A sample may lack the success that ended a routine error.
        std::erase_if(all.emplace_back(failure).requests, [&](const Fact& request) {
          return all.back().info.severity == Severity::Routine && !traffic_.has_all_since(request);
        });
      }
    }
    std::erase_if(all, [](const Failure& failure) { return failure.requests.empty(); });
    return all;
  }

 private:
  using Subject = std::tuple<ApiKey, std::string, std::string, std::string>;

  std::string sender_of(const Fact& fact, const ErrorInfo& info) const {
    const std::string& principal = all_at(principals_, fact.connection);
    return info.code == "not-authorized" && !principal.empty() ? principal
                                                               : std::string(client_name(fact));
  }

  bool is_recovery(const Failure& failure, const Fact& success, const Status& status) const {
    const Fact& failed = failure.last();
    const bool is_same_sender = sender_of(failed, failure.info) == sender_of(success, failure.info);
    const bool is_write = failure.api == ApiKey::Produce;
    if (success.frame <= failed.frame || has_error(failed, ErrorCode::ThrottlingQuotaExceeded)) {
      return is_same_sender && success.arrived_us > failed.arrived_us + 30 * second_us;
    }
    if (failure.info.severity == Severity::Routine || failed.is_dropped) {
      return (failure.status.partition < 0 || failure.status.partition == status.partition) &&
             (is_same_sender || !is_write);
    }
    if (failure.info.code == "not-authorized") {
      return is_same_sender;
    }
    if (!is_write && status.group.empty() && status.transactional_id.empty() &&
        !status.topic.empty()) {
      return true;  // It does not matter which client has made the change to the topic.
    }
    // A producer that goes on with other records has still lost the rejected ones.
    if (success.connection == failed.connection) {
      return !is_write;
    }
    // A success on another connection is a recovery only if the program was started again.
    return (is_same_sender || !status.group.empty()) && !traffic_.is_open(failed) &&
           traffic_.connection(success).opened_us > failed.arrived_us &&
           (!is_write || traffic_.connection(failed).closed_us - second_us < success.arrived_us);
  }

  const Traffic& traffic_;
  std::map<uint64_t, std::string> principals_;
  std::set<ApiKey> failed_apis_;
  std::map<Subject, std::map<std::tuple<std::string, ErrorCode, int32_t>, Failure>> failures_;
};

// With acks=0 there is no response, but the topic's settings show what the broker rejects.
ErrorCode error_without_response(const Write& write, int64_t bytes_max, bool needs_key) {
  if (bytes_max > 0 && std::ssize(write.batch) > bytes_max) {
    return ErrorCode::MessageTooLarge;
  }
  if (needs_key) {
    const auto sample = sample_of(write, 1);
    return !sample.empty() && !sample[0].first ? ErrorCode::InvalidRecord : ErrorCode::None;
  }
  return ErrorCode::None;
}

}  // namespace

std::vector<Failure> failures_in(const Traffic& traffic) {
  FailureLog log(traffic);
  for (const auto& [topic, writes] : traffic.writes) {
    const int64_t bytes_max = traffic.number_setting(topic, "max.message.bytes");
    const bool needs_key = traffic.is_compacted(topic);
    for (const Write& write : writes) {
      if (write.acks == 0) {
        const bool is_closed = traffic.connection(write).closed_us - second_us < write.arrived_us;
        log.note(write, {.topic = topic,
                         .partition = write.partition,
                         .error = is_closed ? error_without_response(write, bytes_max, needs_key)
                                            : ErrorCode::None});
      }
    }
  }
  for (const Exchange& exchange : traffic.model.exchanges) {
    if (!is_from_node(exchange) &&
        exchange.header.api_key != static_cast<int16_t>(ApiKey::ApiVersions)) {
      log.read(exchange);
    }
  }
  return log.failures();
}

}  // namespace kraftlab::diagnoses
