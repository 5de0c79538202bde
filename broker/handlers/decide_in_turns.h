// Requests to the controller with long lists.
//
// The controller decides a list at once: against one state, with one batch of records. For hundreds
// of thousands of entries, all other clients would wait. So the handler first looks at a long list
// in turns (node/scheduling/turns.h). Most entries are refused or change nothing, and get their
// answer there.
// The others are decided together at the end. If they need more than one batch, the whole request
// is refused, as in Apache Kafka.
//
//   DeleteTopics of 300,000   |look|    |look|    |look|    |decide, write|
//   other clients                   |ok|      |ok|      |ok|                |ok|
//
//   decide_entries()      create, enlarge and delete topics; quotas; credentials
//   decide_partitions()   elections, reassignments
//
// A list of at most `portion_max` entries is decided in the event that received it.
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/core/controller/controller.h"
#include "broker/handlers/access.h"
#include "broker/handlers/controller_decision.h"
#include "broker/handlers/mutation_quota.h"
#include "broker/handlers/topic_portions.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

// After the first look: why the accepted entries cannot be decided.
inline std::optional<Error> why_not_accepted(const Leadership& leadership, size_t records) {
  if (!leadership.lasts()) {
    return not_controller();
  }
  return records > max_records_per_batch ? std::optional(too_many_records()) : std::nullopt;
}

template <class Topics>
void fail_partitions(Topics& topics, const Error& error) {
  for (auto& topic : topics) {
    fail_all(partitions_in(topic), error);
  }
}

// The entries of a long list, sorted by name.
template <class Api>
class EntriesByName {
 public:
  using Entry = typename Api::Entry;

  bool empty() const { return entries_.empty(); }

  // Keeps two entries with the same name. They are enough: the controller refuses the name.
  void add(Entry entry) {
    const auto [first, last] = entries_.equal_range(entry);
    if (first == last || std::next(first) == last) {
      entries_.insert(last, std::move(entry));
    }
  }

  // Returns the next entries, which get one result each. Two entries with the same name get one
  // result together, so they are returned alone.
  std::vector<Entry> take() {
    std::vector<Entry> portion;
    while (portion.size() < portion_max && !empty()) {
      if (entries_.count(*entries_.begin()) > 1) {
        if (portion.empty()) {
          portion.push_back(pop());
          portion.push_back(pop());
        }
        break;
      }
      portion.push_back(pop());
    }
    return portion;
  }

 private:
  struct ByName {
    bool operator()(const Entry& a, const Entry& b) const { return Api::name(a) < Api::name(b); }
  };

  Entry pop() { return std::move(entries_.extract(entries_.begin()).value()); }

  std::multiset<Entry, ByName> entries_;
};

// `Api` has the types Request, Response and Entry, and:
//   asked, answered                         the members that list entries and their results
//   name(entry)                             what must be unique
//   result_of(entry)                        its result without the error
//   decide(controller, request, version)    records and a reply, in the order of the entries
//   denial(node, access, entry)             optional: its result if the client lacks the right
//   finish(node, to, access, request, decision)   optional: commits and answers
// Entries that exceed `quota` are refused one by one.
// With a `refusal` nothing is decided, and each entry gets that error.
template <class Api>
Task decide_entries(Node& node, ReplyTo to, typename Api::Request request,
                    std::optional<Error> refusal, MutationQuota quota = {}, Access access = {}) {
  const Leadership leadership(node);
  auto& asked = request.*Api::asked;
  typename Api::Response response;
  auto& refused = response.*Api::answered;
  if (refusal || asked.size() > portion_max) {
    refused.reserve(asked.size());  // reallocating a long list is slow
  }
  if constexpr (requires { &Api::denial; }) {
    if (!refusal && access.is_restricted()) {
      for (auto& entry : std::exchange(asked, {})) {
        co_await node.turns().pause();
        auto denied = Api::denial(node, access, entry);
        denied ? refused.push_back(std::move(*denied)) : asked.push_back(std::move(entry));
      }
      refusal = why_not_accepted(leadership, 0);
    }
  }
  if (!refusal && asked.size() > portion_max) {
    EntriesByName<Api> entries;
    for (auto& entry : asked) {
      co_await node.turns().pause();
      entries.add(std::move(entry));
    }
    std::vector<typename Api::Entry> accepted;
    while (!entries.empty()) {
      co_await node.turns().pause();
      asked = entries.take();
      auto reply = Api::decide(node.controller(), request, to.api_version).reply;
      auto result = (reply.*Api::answered).begin();
      for (size_t i = 0; result != (reply.*Api::answered).end(); ++i, ++result) {
        if (result->error_code == 0) {
          accepted.push_back(std::move(asked[i]));
        } else {
          refused.push_back(std::move(*result));
        }
      }
    }
    asked = std::move(accepted);
    co_await node.turns().pause();
    refusal = why_not_accepted(leadership, asked.size());
  }
  if (quota.is_set() && !refusal) {
    std::vector<typename Api::Entry> accepted;
    for (auto& entry : std::exchange(asked, {})) {
      co_await node.turns().pause();
      asked = {entry};
      const auto charged =
          quota.charge(Api::decide(node.controller(), request, to.api_version).records);
      if (charged) {
        accepted.push_back(std::move(entry));
      } else {
        auto& result = refused.emplace_back(Api::result_of(entry));
        result.error_code = static_cast<int16_t>(charged.error().code);
        result.error_message = charged.error().message;
      }
    }
    asked = std::move(accepted);
    refusal = why_not_accepted(leadership, 0);
  }
  if (refusal) {
    for (const auto& entry : asked) {
      co_await node.turns().pause();
      refused.push_back(Api::result_of(entry));
    }
    fail_all(refused, *refusal);
    node.reply(to, response);
    co_return;
  }
  auto decision = Api::decide(node.controller(), request, to.api_version);
  std::ranges::move(decision.reply.*Api::answered, std::back_inserter(refused));  // often the fewer
  decision.reply.*Api::answered = std::move(refused);
  if constexpr (requires { decision.reply.throttle_time_ms; }) {
    decision.reply.throttle_time_ms = quota.throttle_time_ms();
  }
  if constexpr (requires { &Api::finish; }) {
    Api::finish(node, to, std::move(access), std::move(request), std::move(decision));
  } else {
    reply_all_when_committed(node, to, std::move(decision), Api::answered);
  }
}

// The answers to a long list of partitions, and the partitions that are still to be decided.
template <class Api>
class PartitionAnswers {
 public:
  using Topic = typename Api::Topic;
  using Response = typename Api::Response;
  using Answers = std::remove_reference_t<decltype(std::declval<Response>().*Api::answered)>;

  void add(const Topic& topic, size_t partitions) {
    answers_.push_back({Api::name(topic), {}});
    partitions_in(answers_.back()).reserve(partitions);
  }

  // `topic` has one partition. It is decided again at the end if it needs a record.
  void add(const Topic& topic, Decision<Response> decision) {
    auto& answers = partitions_in(answers_.back());
    if (!decision.records.empty() && places_.size() <= max_records_per_batch) {
      accepted_.push_back(topic);
      places_.emplace_back(answers_.size() - 1, answers.size());
    }
    answers.push_back(std::move(partitions_in((decision.reply.*Api::answered).front()).front()));
  }

  std::vector<Topic> take_accepted() { return std::move(accepted_); }

  // Puts the final decisions in their places among the other answers.
  void complete(Answers& decided) {
    for (size_t i = 0; i < places_.size(); ++i) {
      const auto [topic, partition] = places_[i];
      partitions_in(answers_[topic])[partition] = std::move(partitions_in(decided[i]).front());
    }
    decided = std::move(answers_);
  }

 private:
  Answers answers_;
  std::vector<Topic> accepted_;  // each with one partition
  std::vector<std::pair<size_t, size_t>> places_;
};

// `Api` has the types Request, Response and Topic (of the request), and:
//   asked(request)                    its list of topics; null: all topics
//   answered                          the member of the response that lists topics
//   name(topic)
//   decide(controller, request)       records and a reply, in the order of the partitions
//   refuse(request, version, error)   the answer when nothing is decided
template <class Api>
Task decide_partitions(Node& node, ReplyTo to, typename Api::Request request,
                       std::optional<Error> refusal) {
  const Leadership leadership(node);
  const auto decide = [&]() -> Decision<typename Api::Response> {
    return refusal ? Decision{{}, Api::refuse(request, to.api_version, *refusal)}
                   : Api::decide(node.controller(), request);
  };
  PartitionAnswers<Api> answers;
  auto* asked = Api::asked(request);
  const bool in_turns = asked != nullptr && is_long(*asked);
  if (in_turns) {
    for (auto& topic : std::exchange(*asked, {})) {
      co_await node.turns().pause();
      const auto partitions = std::exchange(partitions_in(topic), {});
      answers.add(topic, partitions.size());
      *asked = {std::move(topic)};
      for (const auto& partition : partitions) {
        co_await node.turns().pause();
        partitions_in(asked->front()) = {partition};
        answers.add(asked->front(), decide());
      }
    }
    *asked = answers.take_accepted();
    co_await node.turns().pause();
    refusal = refusal ? refusal : why_not_accepted(leadership, asked->size());
  }
  auto decision = decide();
  if (in_turns) {
    answers.complete(decision.reply.*Api::answered);
    asked->clear();
  }
  auto finish = [&node, to, request = std::move(request),
                 reply = std::move(decision.reply)](const Result<>& committed) mutable {
    if (!committed) {
      auto refused = Api::refuse(request, to.api_version, committed.error());
      fail_partitions(reply.*Api::answered, committed.error());
      refused.*Api::answered = std::move(reply.*Api::answered);
      reply = std::move(refused);
    }
    node.reply(to, reply);
  };
  if (refusal) {
    finish(std::unexpected(*refusal));
  } else {
    node.commit(std::move(decision.records), std::move(finish));
  }
}

}  // namespace kafka
