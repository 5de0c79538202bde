#include "labs/grader/story/other_calls.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// A field of a request or response in JSON. A field that this API version lacks reads as empty, or
// 0.
class WireField {
 public:
  explicit WireField(const Json* value) : value_(value) {}

  WireField operator[](const char* name) const {
    return WireField(value_ != nullptr && value_->contains(name) ? &(*value_)[name] : nullptr);
  }
  std::vector<WireField> items() const {
    std::vector<WireField> all;
    for (size_t i = 0; value_ != nullptr && value_->is_array() && i < value_->size(); ++i) {
      all.emplace_back(&(*value_)[i]);
    }
    return all;
  }
  WireField front() const {
    const auto all = items();
    return all.empty() ? WireField(nullptr) : all.front();
  }
  std::string text() const {
    return value_ != nullptr && value_->is_string() ? value_->get<std::string>() : "";
  }
  int64_t number() const {
    return value_ != nullptr && value_->is_number() ? value_->get<int64_t>() : 0;
  }
  bool is_true() const { return value_ != nullptr && *value_ == true; }
  std::string topic() const {
    return (*this)["name"].text() + (*this)["topic"].text() + (*this)["topic_name"].text();
  }

 private:
  const Json* value_;
};

std::string some_wire_names(const std::set<std::string>& names) {
  constexpr size_t names_max = 3;
  return names.size() > names_max ? counted(names.size(), "topic")
                                  : fmt::format("{}", fmt::join(names, ", "));
}

std::string wire_topics(WireField topics) {
  std::set<std::string> names;
  for (const WireField topic : topics.items()) {
    names.insert(topic.topic());
  }
  names.erase("");
  return some_wire_names(names);
}

// The topics that got each error code.
using WireErrors = std::map<int16_t, std::set<std::string>>;

WireErrors wire_errors(const Json& response) {
  WireErrors errors;
  std::vector<std::pair<const Json*, std::string>> unread = {{&response, ""}};
  while (!unread.empty()) {
    const auto [value, outer] = std::move(unread.back());
    unread.pop_back();
    const std::string own = WireField(value).topic();
    const std::string& topic = own.empty() ? outer : own;
    for (auto part = value->begin(); part != value->end(); ++part) {
      if (part->is_structured()) {
        unread.emplace_back(&*part, topic);
      } else if (value->is_object() && part.key().ends_with("error_code") && *part != 0) {
        errors[part->get<int16_t>()].insert(topic);
      }
    }
  }
  return errors;
}

void word_lookup(Call& call, WireField response) {
  const auto topics = response["topics"].items();
  const auto partitions = response["topics"].front()["partitions"].items();
  const std::string names = topics.empty() ? call.object : wire_topics(response["topics"]);
  call.verb = "Ask";
  call.object = names.empty() ? "where the brokers are" : "about " + names;
  if (topics.size() == 1) {
    call.facts.push_back(partitions.size() == 1
                             ? fmt::format("leader {}", partitions[0]["leader_id"].number())
                             : counted(partitions.size(), "partition"));
  }
  for (const WireField broker : response["brokers"].items()) {
    call.answer += fmt::format("{}{}:{}", call.answer.empty() ? "" : ", ", broker["host"].text(),
                               broker["port"].number());
  }
}

// Outside classic groups, a member joins and leaves with a heartbeat.
void word_membership(Call& call, WireField request, WireField response) {
  const int64_t epoch = request["member_epoch"].number();
  call.is_routine = epoch > 0;
  if (call.api == kafka::ApiKey::LeaveGroup || epoch < 0) {
    call.verb = "Leave";
    call.answer = "left";
  } else if (epoch == 0) {
    call.verb = "Join";
    call.answer = call.api == kafka::ApiKey::JoinGroup
                      ? fmt::format("generation {}", response["generation_id"].number())
                      : fmt::format("epoch {}", response["member_epoch"].number());
  }
}

void word_transaction(Call& call, WireField request, WireField response) {
  const std::string id = request["transactional_id"].text();
  call.is_routine = false;
  if (call.api == kafka::ApiKey::EndTxn) {
    const bool commits = request["committed"].is_true();
    call.verb = commits ? "Commit" : "Abort";
    call.object = "transaction of " + id;
    call.answer = commits ? "committed" : "aborted";
    call.is_notable = true;
    return;
  }
  call.verb = "Ask";
  call.object = "for a producer id";
  call.answer = fmt::format("producer {}", response["producer_id"].number());
  if (!id.empty()) {
    call.facts.push_back("as " + id);
    call.answer += fmt::format(", epoch {}", response["producer_epoch"].number());
  }
}

void word_quorum(Call& call, WireField request, WireField response) {
  const WireField asked = request["topics"].front()["partitions"].front();
  const WireField told = response["topics"].front()["partitions"].front();
  call.verb = "Ask";
  call.is_routine = asked["pre_vote"].is_true();
  if (call.api == kafka::ApiKey::Vote) {
    call.object = fmt::format("for a {} in epoch {}", call.is_routine ? "pre-vote" : "vote",
                              asked["replica_epoch"].number());
    call.answer = told["vote_granted"].is_true() ? "granted" : "rejected";
  } else {
    call.object = "who leads the quorum";
    call.answer =
        fmt::format("node {}, epoch {}", told["leader_id"].number(), told["leader_epoch"].number());
  }
}

Call worded_call(Call call, WireField request, WireField response) {
  using enum kafka::ApiKey;
  call.is_routine = true;
  for (const std::string& subject :
       {request["group_id"].text(), wire_topics(request["topics"]),
        wire_topics(request["v3_and_below_topics"]), wire_topics(request["topic_data"]),
        request["key"].text(), request["coordinator_keys"].front().text(),
        request["groups"].front()["group_id"].text()}) {
    call.object = call.object.empty() ? subject : call.object;
  }
  switch (call.api) {
    case Produce:
      call.is_routine = false;
      break;
    case Metadata:
      word_lookup(call, response);
      break;
    case JoinGroup:
    case LeaveGroup:
    case ConsumerGroupHeartbeat:
    case ShareGroupHeartbeat:
    case StreamsGroupHeartbeat:
      word_membership(call, request, response);
      break;
    case InitProducerId:
    case EndTxn:
      word_transaction(call, request, response);
      break;
    case Vote:
    case DescribeQuorum:
      word_quorum(call, request, response);
      break;
    default:
      break;
  }
  return call;
}

// Returns the calls for a Produce request whose records the model does not have. A request that was
// recorded only in part has just the header of its first batch.
std::vector<Call> unread_batches(const Call& like, WireField request, WireField response) {
  const auto place_of = [](WireField topic, WireField part) {
    return shown_place(topic.topic(), static_cast<int32_t>(part["index"].number()));
  };
  std::map<std::string, int64_t> counts;
  for (const WireField topic : request["topic_data"].items()) {
    for (const WireField data : topic["partition_data"].items()) {
      counts[place_of(topic, data)] += data["batches"].front()["count"].number();
    }
  }
  std::vector<Call> calls;
  for (const WireField topic : response["responses"].items()) {
    for (const WireField answer : topic["partition_responses"].items()) {
      Call& call = calls.emplace_back(like);
      call.object = place_of(topic, answer);
      call.records = counts[call.object];
      call.answer = "stored at";
      call.first = answer["base_offset"].number();
      call.is_open_ended = call.records <= 0 || call.first > INT64_MAX - call.records;
      call.next = call.is_open_ended ? call.first : call.first + call.records;
      call.set_error(static_cast<int16_t>(answer["error_code"].number()));
    }
  }
  return calls;
}

}  // namespace

std::vector<Call> with_other_calls(std::vector<Call> calls, const Exchange& exchange,
                                   const Call& like, const MessageJson& messages) {
  const Json request = messages.request(exchange.header, kafka::bytes_of(exchange.request));
  const Json response =
      exchange.response ? messages.response(exchange.header, kafka::bytes_of(*exchange.response))
                        : Json();
  if (like.api == kafka::ApiKey::Produce) {
    calls = unread_batches(like, WireField(&request), WireField(&response));
  }
  const Call whole = worded_call(like, WireField(&request), WireField(&response));
  for (const auto& error : wire_errors(response)) {
    const std::set<std::string>& topics = error.second;
    if (std::ranges::count(calls, error.first, &Call::error) > 0) {
      continue;
    }
    // The call with the error replaces those for which the model knows only the request.
    std::erase_if(calls, [&](const Call& call) {
      return call.error == 0 && (call.object.empty() || topics.contains(call.object));
    });
    Call& call = calls.emplace_back(whole);
    call.set_error(error.first);
    if (like.api == kafka::ApiKey::Metadata && !topics.contains("")) {
      call.object = "about " + some_wire_names(topics);
      // If a rule cites this request, keep the brokers' addresses visible, because the rule may be
      // about them.
      call.facts.assign(call.rules.empty() ? 0 : 1, whole.answer);
    } else if (call.verb == like.verb && !topics.contains("")) {
      call.object = some_wire_names(topics);
    }
  }
  if (calls.empty()) {
    calls.push_back(whole);
  }
  return calls;
}

}  // namespace kraftlab
