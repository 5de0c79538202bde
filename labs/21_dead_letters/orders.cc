#include "labs/21_dead_letters/orders.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "labs/grader/model/bank_view.h"
#include "labs/grader/model/group_view.h"

namespace kraftlab {
namespace {

// What each start of a worker has read. The sets hold indexes of Model::incarnations.
struct Readers {
  std::set<int> of_orders;
  std::set<int> rejoined;  // The starts that joined their group again after they had got records.
};

Readers readers_of(const Model& model) {
  Readers readers;
  std::map<int, uint64_t> first_delivery;
  for (const Fetch& fetch : model.fetches) {
    if (fetch.is_delivery() && (fetch.topic == "orders" || fetch.topic == "retry")) {
      first_delivery.try_emplace(fetch.incarnation, fetch.frame);
    }
    if (fetch.topic == "orders") {
      readers.of_orders.insert(fetch.incarnation);
    }
  }
  for (const Join& join : joins_of(model)) {
    const auto first = first_delivery.find(join.incarnation);
    if (first != first_delivery.end() && first->second < join.frame) {
      readers.rejoined.insert(join.incarnation);
    }
  }
  return readers;
}

bool died_before_commit(const Model& model, const ChargedOrder& order, const Record& charge) {
  using Is = ProgramState::Is;
  const Is is = model.incarnations.at(static_cast<size_t>(charge.incarnation)).is;
  std::pair<std::string_view, int64_t> read = {"orders", order.offset};
  for (const Record* copy : order.stored_in("retry")) {
    read = copy->frame < charge.frame ? decltype(read){"retry", copy->offset} : read;
  }
  return (is == Is::Killed || is == Is::Ended) &&
         std::ranges::none_of(model.commits, [&](const Commit& commit) {
           return commit.incarnation == charge.incarnation && commit.effective != 0 &&
                  commit.topic == read.first && commit.offset > read.second;
         });
}

void add_attempts(const Model& model, std::vector<ChargedOrder>& orders) {
  const Readers readers = readers_of(model);
  // The attempts so far, by an order's offset and a worker's start.
  std::map<std::pair<int64_t, int>, int> counts;
  for (const BankCall& call : bank_calls(model)) {
    const Record& record = *call.charge;
    const auto order = std::ranges::find(orders, record.value, &OrderPlan::value);
    if (order == orders.end()) {
      continue;
    }
    const int worker = record.incarnation;
    const Frame first = order->attempts.empty() ? record.frame : order->attempts[0].charge->frame;
    const bool was_rejected = std::ranges::any_of(model.records, [&](const Record& write) {
      return write.is_rejected && write.incarnation == worker && write.frame > first &&
             write.frame < record.frame;
    });
    order->attempts.push_back(
        {.charge = &record,
         .answer = call.answer,
         .is_steady = worker >= 0 && !readers.rejoined.contains(worker) && !was_rejected,
         .is_killed = worker >= 0 && died_before_commit(model, *order, record),
         .may_be_new = readers.of_orders.contains(worker) || readers.of_orders.contains(-1),
         .earlier_by_worker = counts[{order->offset, worker}]++});
  }
}

bool is_write_of(const OrderPlan& order, const Record& record) {
  return record.topic == "paid" ? !order.receipt.empty() && record.value == order.receipt
                                : (record.topic == "retry" || record.topic == "dead-letters") &&
                                      record.value == order.value;
}

}  // namespace

std::vector<const Record*> ChargedOrder::stored_in(std::string_view topic) const {
  std::vector<const Record*> stored;
  std::ranges::copy_if(writes, std::back_inserter(stored), [&](const Record* write) {
    return write->topic == topic && write->is_committed();
  });
  return stored;
}

std::vector<const Attempt*> ChargedOrder::failures_before(const Fact& request) const {
  std::vector<const Attempt*> failures;
  for (const Attempt& attempt : attempts) {
    if (attempt.answer != nullptr && attempt.answer->frame < request.frame &&
        (attempt.answer->value == refusal || attempt.answer->value == later_refusal)) {
      failures.push_back(&attempt);
    }
  }
  return failures;
}

std::string ChargedOrder::refusal_for(const Record& write) const {
  std::string latest = refusal;
  for (const Attempt* failure : failures_before(write)) {
    if (failure->charge->incarnation == write.incarnation || write.incarnation < 0 ||
        failure->charge->incarnation < 0) {
      latest = failure->answer->value.value_or("");
    }
  }
  return latest;
}

bool ChargedOrder::is_undisturbed() const {
  return std::ranges::all_of(
      attempts, [](const Attempt& attempt) { return attempt.is_steady && !attempt.is_killed; });
}

std::vector<ChargedOrder> charged_orders(const Model& model) {
  const auto written = std::ranges::count_if(model.records, [](const Record& record) {
    return record.topic == "orders" && !record.by_program() && record.is_committed();
  });
  std::vector<ChargedOrder> orders;
  for (const OrderPlan& plan : order_plans(model.run)) {
    if (plan.offset >= written) {
      break;
    }
    ChargedOrder& order = orders.emplace_back(plan);
    for (const Record& record : model.records) {
      if (is_write_of(plan, record)) {
        order.writes.push_back(&record);
      }
    }
  }
  add_attempts(model, orders);
  return orders;
}

bool Job::is_continued_by(const Record& write) const {
  return topic == "orders" || write.topic != "retry" || write.offset > offset || write.offset < 0;
}

std::vector<Job> jobs_of(const Model& model, const std::vector<ChargedOrder>& orders) {
  // The commits that moved a topic's offset forward, by topic and new offset.
  std::map<std::string_view, std::map<int64_t, const Commit*>> advances;
  for (const Commit& commit : model.commits) {
    auto& past = advances[commit.topic];
    if (commit.effective != 0 && (past.empty() || commit.offset > past.rbegin()->first)) {
      past[commit.offset] = &commit;
    }
  }
  std::vector<Job> jobs;
  const auto add = [&](const ChargedOrder& order, std::string_view topic, int64_t offset) {
    const auto past = advances[topic].upper_bound(offset);
    jobs.push_back({&order, topic, offset, past != advances[topic].end() ? past->second : nullptr});
  };
  for (const ChargedOrder& order : orders) {
    add(order, "orders", order.offset);
  }
  for (const ChargedOrder& order : orders) {
    for (const Record* copy : order.stored_in("retry")) {
      add(order, "retry", copy->offset);
    }
  }
  return jobs;
}

ExpectedTopic expected_in(const std::vector<ChargedOrder>& orders, const std::string& topic) {
  ExpectedTopic expected{.topic = topic,
                         .times = Times::AtLeastOnce,
                         .ordering = Ordering::Any,
                         .also_in = {"charges", "retry", "dead-letters"}};
  for (const ChargedOrder& order : orders) {
    const bool is_busy = !order.refusal.empty() && !order.is_declined();
    if (topic == "charges") {
      expected.records.push_back({order.value});
    } else if (topic == "paid" && !order.receipt.empty()) {
      expected.records.push_back({order.receipt});
    } else if ((topic == "retry" && is_busy) ||
               (topic == "dead-letters" && order.receipt.empty())) {
      expected.records.push_back({order.value});
    }
  }
  return expected;
}

bool was_stopped_early(const Model& model) {
  return model.end && std::ranges::any_of(model.end->starts, &Start::stopped);
}

}  // namespace kraftlab
