#include "labs/grader/diagnoses/statuses.h"

#include <map>
#include <optional>
#include <type_traits>

#include "protocol/api/all.h"
#include "protocol/describe.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

// Visits the fields of a struct twice: first its values, and then the lists that inherit them.
struct StatusVisitor {
  Status status;
  bool has_error_code = false;
  std::vector<Status>* found = nullptr;  // Null during the first visit.

  void take_text(std::string_view field, const std::string& text) {
    if (text.empty()) {
      return;
    }
    if (field == "name" || field == "topic" || field == "topic_name" || field == "resource_name") {
      status.topic = text;
    } else if (field == "group_id") {
      status.group = text;
    } else if (field == "member_id") {
      status.member = text;
    } else if (field.ends_with("transactional_id")) {
      status.transactional_id = text;
    } else if (field == "key" || field == "coordinator_key") {
      status.coordinator_key = text;
    } else if (field.ends_with("error_message")) {
      status.message = text;
    }
  }

  void take_number(std::string_view field, int32_t number) {
    if (field.ends_with("error_code")) {
      has_error_code = true;
      status.error = number != 0 ? static_cast<kafka::ErrorCode>(number) : status.error;
    } else if (field == "partition_index" || field == "partition" || field == "index") {
      status.partition = number;
    } else if (field == "throttle_time_ms") {
      status.throttle_ms = number;
    } else if (field == "key_type") {
      status.is_transaction_key = number == 1;
    }
  }

  template <class F>
  void take(const char* field, const F& value) {
    if constexpr (kafka::IsVector<F>::value) {
      if constexpr (kafka::Struct<typename F::value_type>) {
        for (size_t i = 0; found != nullptr && i < value.size(); ++i) {
          StatusVisitor{status}.collect(value[i], *found);
        }
      }
    } else if (found != nullptr) {
      return;
    } else if constexpr (std::is_same_v<F, std::string>) {
      take_text(field, value);
    } else if constexpr (std::is_same_v<F, std::optional<std::string>>) {
      take_text(field, value.value_or(""));
    } else if constexpr (std::is_same_v<F, kafka::Uuid>) {
      status.topic_id = std::string_view(field) == "topic_id" ? value : status.topic_id;
    } else if constexpr (std::is_same_v<F, kafka::Records>) {
      status.has_records = !value.bytes.empty();
    } else if constexpr (std::is_integral_v<F> && sizeof(F) <= sizeof(int32_t)) {
      take_number(field, value);
    }
  }

  template <class S>
  void collect(const S& part, std::vector<Status>& into) {
    S::wire(part, *this);
    if (has_error_code) {
      into.push_back(status);
    }
    if (status.error == kafka::ErrorCode::None) {
      found = &into;
      S::wire(part, *this);
    }
  }

  void operator()(const char* field, const auto& value, auto... /*options*/) { take(field, value); }
  void tagged(const auto&... /*field*/) {}
};

// Visits only the values, so that no code is generated for the lists of requests.
struct SubjectVisitor : StatusVisitor {
  template <class F>
  void operator()(const char* field, const F& value, auto... /*options*/) {
    if constexpr (!kafka::IsVector<F>::value) {
      take(field, value);
    }
  }
};

template <class Request>
Status read_subject(int16_t version, std::string_view body) {
  SubjectVisitor visitor;
  if (const auto request = kafka::decode<Request>(kafka::bytes_of(body), version)) {
    Request::wire(*request, visitor);
  }
  return visitor.status;
}

template <class Response>
std::vector<Status> read_statuses(int16_t version, std::string_view body, const Status& subject) {
  std::vector<Status> statuses;
  if (const auto response = kafka::decode<Response>(kafka::bytes_of(body), version)) {
    StatusVisitor{subject}.collect(*response, statuses);
  }
  return statuses;
}

struct StatusReaders {
  Status (*subject)(int16_t, std::string_view);
  std::vector<Status> (*statuses)(int16_t, std::string_view, const Status&);
};

// at() cannot fail here, because a header is decoded only if its API key is known.
const StatusReaders& status_readers(const kafka::RequestHeader& header) {
  static const auto by_key = [] {
    std::map<kafka::ApiKey, StatusReaders> all;
    kafka::for_each_api([&]<class Request, class Response>(kafka::Api<Request, Response>) {
      all[Request::key] = {read_subject<Request>, read_statuses<Response>};
    });
    return all;
  }();
  return by_key.at(static_cast<kafka::ApiKey>(header.api_key));
}

}  // namespace

Status subject_of(const kafka::RequestHeader& header, std::string_view request) {
  return status_readers(header).subject(header.api_version, request);
}

std::vector<Status> statuses_in(const kafka::RequestHeader& header, std::string_view response,
                                const Status& subject) {
  return status_readers(header).statuses(header.api_version, response, subject);
}

}  // namespace kraftlab::diagnoses
