// Reports each fatal error, and each routine error from which its client has not recovered.
#include <cctype>
#include <variant>

#include "labs/grader/diagnoses/acl_advice.h"
#include "labs/grader/diagnoses/failures.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;

std::string as_sentence(std::string text) {
  if (!text.empty() && !text.starts_with("acks")) {
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  }
  return text.empty() || text.ends_with('.') ? text : text + ".";
}

bool is_query(ApiKey api) {
  return kafka::name(api).contains("Describe") ||
         (kafka::name(api).starts_with("List") && api != ApiKey::ListOffsets);
}

// Returns whether the failure is a problem, or nothing if it is not worth a diagnosis.
std::optional<bool> level_of(const Traffic& traffic, const Failure& failure) {
  if (failure.info.severity == Severity::Fatal) {
    return !is_query(failure.api);
  }
  if (failure.is_over || is_query(failure.api)) {
    return std::nullopt;
  }
  const Fact& last = failure.last();
  const bool has_given_up = traffic.exit_us(last) != INT64_MAX &&
                            (!traffic.recording.is_live || traffic.age_us(last) > 2 * second_us);
  if (has_given_up && failure.api == ApiKey::Produce) {
    return true;
  }
  if (failure.requests.size() >= 3 && failure.duration_us() > 5 * second_us) {
    // A tool that only watches the cluster gets the errors of Metadata, too.
    return failure.duration_us() > 10 * second_us &&
           (failure.api != ApiKey::Metadata || !has_given_up);
  }
  const bool is_final = failure.info.code == "commit-rejected" ||
                        has_error(last, kafka::ErrorCode::UnknownTopicOrPartition) ||
                        (has_error(last, kafka::ErrorCode::CoordinatorNotAvailable) &&
                         failure.api == ApiKey::FindCoordinator);
  return has_given_up && is_final ? std::optional(false) : std::nullopt;
}

// Returns whether the grader injected this error, and the program then exited with a failure, as it
// should.
bool is_noticed_fault(const Traffic& traffic, const Fact& rejected) {
  return rejected.is_dropped && rejected.incarnation >= 0 &&
         traffic.model.incarnations[static_cast<size_t>(rejected.incarnation)].status != 0;
}

std::string resource_of(const Failure& failure) {
  const Status& status = failure.status;
  const bool is_about_topic = has_error(failure.last(), kafka::ErrorCode::TopicAuthorizationFailed);
  return !is_about_topic && !status.group.empty()              ? status.group
         : !is_about_topic && !status.transactional_id.empty() ? status.transactional_id
                                                               : status.topic;
}

Diagnosis general_diagnosis(const Traffic& traffic, const Failure& failure) {
  constexpr size_t message_bytes_max = 400;
  const Status& status = failure.status;
  const Fact& last = failure.last();
  const std::string resource = resource_of(failure);
  const bool is_routine = failure.info.severity == Severity::Routine;
  Diagnosis one =
      Diagnosis(failure.info.code, problem, failure.info.note, {last}, status.topic, status.group)
          .titled("The {} request of client {}{} failed with {}.", kafka::name(failure.api),
                  in_backticks(last.client_id),
                  resource.empty() ? "" : " for " + in_backticks(resource),
                  kafka::name(status.error))
          .saying("{}", std::string(failure.info.meaning))
          // A client that still runs and no longer retries has no more need for that request.
          .past_if(failure.is_over || traffic.is_before_deletion(status.topic, last.arrived_us) ||
                   (is_routine && failure.api != ApiKey::Produce &&
                    traffic.connected_until_us(last) > last.arrived_us + 60 * second_us));
  if (is_routine) {
    one.saying("It has not succeeded after {} in {} s. {}",
               amount(counted(std::ssize(failure.requests), traffic.is_whole()), "attempt"),
               counted(failure.duration_us() / second_us,
                       traffic.is_whole() || failure.duration_us() < second_us),
               one.text);
  }
  if (!status.message.empty() && status.message != kafka::describe(status.error)) {
    one.text += " The broker said: " +
                as_sentence(visible_text(status.message.substr(0, message_bytes_max)));
  }
  return one;
}

// Only kraftlab's broker records which permission was missing.
class Denials {
 public:
  explicit Denials(const Traffic& traffic) {
    for (const Event& event : traffic.model.events) {
      if (const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state)) {
        denials_[{event.connection, static_cast<ApiKey>(denial->api_key)}][denial->resource_name] =
            *denial;
      }
    }
    if (!denials_.empty()) {
      std::vector<std::string> clients;
      for (const Fact& request : traffic.model.requests) {
        clients.push_back(traffic.connection(request).client);
      }
      advice_.take(traffic.model, clients);
    }
  }

  void explain(const Failure& failure, Diagnosis& one) {
    const Fact& fact = failure.last();
    const std::string resource = resource_of(failure);
    one.titled("The broker denied the {} request of client {}{}.", kafka::name(failure.api),
               in_backticks(fact.client_id),
               resource.empty() ? "" : " for " + in_backticks(resource));
    if (const auto& known = denials_[{fact.connection, failure.api}]; !known.empty()) {
      const auto& denial = known.contains(resource) ? known.at(resource) : known.begin()->second;
      one.saying("{} the operation {} on {} for {}. An administrator can change that.",
                 denial.acl ? "An ACL denies" : "No ACL allows",
                 kafka::in_pascal_case(kafka::name(denial.operation)),
                 in_backticks(denial.resource_name), in_backticks(denial.principal));
      one.command = advice_.command_for(denial, fact.connection);
    }
  }

 private:
  std::map<std::pair<uint64_t, ApiKey>, std::map<std::string, kafka::evidence::Denial>> denials_;
  AclAdvice advice_{AclAdvice::UnknownNames::Omit};
};

}  // namespace

void diagnose_rejections(const Traffic& traffic, Diagnoses& found) {
  constexpr size_t explained_max = 1000;
  const std::vector<Failure> failures = failures_in(traffic);
  // Current failures come first, and then the newest.
  std::multimap<std::pair<bool, int64_t>, const Failure*> ranked;
  for (const Failure& failure : failures) {
    ranked.insert({{failure.is_over, -failure.last().arrived_us}, &failure});
  }
  Denials denials(traffic);
  std::set<std::string> reported;
  for (const auto& [rank, failure] : ranked) {
    const auto is_problem =
        reported.size() < explained_max && !is_noticed_fault(traffic, failure->last())
            ? level_of(traffic, *failure)
            : std::nullopt;
    if (!is_problem) {
      continue;
    }
    Diagnosis one = general_diagnosis(traffic, *failure);
    one.is_problem = *is_problem;
    if (failure->last().is_dropped) {
      one.code = failure->api == ApiKey::Produce ? "write-rejected" : "request-rejected";
      one.text =
          "An injected fault caused this error. Check each request's result in your program.";
    } else if (one.code == "not-authorized") {
      denials.explain(*failure, one);
    } else {
      explain_failure(traffic, *failure, one);
      one.text += failure->info.advice != nullptr ? ' ' + as_sentence(failure->info.advice) : "";
    }
    // Several requests and partitions may fail for one reason.
    const bool is_routine = failure->info.severity == Severity::Routine;
    if (reported
            .insert(fmt::format("{} {} {} {}", one.is_past, client_name(failure->last()),
                                resource_of(*failure), is_routine ? one.title : one.text))
            .second) {
      found.push_back(std::move(one));
    }
  }
}

}  // namespace kraftlab::diagnoses
