#include "labs/21_dead_letters/commits.h"

#include <algorithm>

#include "labs/21_dead_letters/orders.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

// Returns the bank's last answer about the job's order before the job's commit, or null.
const Record* answer_at_commit(const Job& job) {
  const Record* last = nullptr;
  for (const Attempt& attempt : job.order->attempts) {
    if (attempt.answer != nullptr && attempt.answer->frame < job.commit->frame) {
      last = attempt.answer;
    }
  }
  return last;
}

// Returns the topic to which a worker must write the order after this answer of the bank.
const char* destination_of(const Job& job, const Record& answer) {
  const auto failures = job.order->failures_before(*job.commit);
  const bool is_hopeless = job.order->receipt.empty() && std::ssize(failures) >= attempts_max;
  return answer.value == job.order->receipt        ? "paid"
         : job.order->is_declined() || is_hopeless ? "dead-letters"
                                                   : "retry";
}

// Whether a worker may have skipped this job as a duplicate: it is in `retry` behind a copy of the
// same or a later order, and nobody has charged its order since.
bool looks_outdated(const Job& job, const std::vector<Job>& jobs) {
  const auto copies = job.order->stored_in("retry");
  const auto copy = std::ranges::find(copies, job.offset, &Record::offset);
  return job.topic == "retry" && !job.order->attempts.empty() &&
         job.order->attempts.back().charge->frame < (*copy)->frame &&
         std::ranges::any_of(
             jobs,
             [&](const Job& other) {
               return other.topic == "retry" && other.offset < job.offset &&
                      other.order->offset >= job.order->offset;
             });
}

// Whether the worker that committed the job has also committed a later job, or written for a later
// order.
bool has_gone_beyond(const Model& model, const Job& job, const std::vector<ChargedOrder>& orders) {
  const int worker = job.commit->incarnation;
  const auto is_later_commit = [&](const Commit& commit) {
    return commit.incarnation == worker && commit.topic == job.topic &&
           commit.offset > job.commit->offset;
  };
  const auto has_later_write = [&](const ChargedOrder& order) {
    return job.topic == "orders" && order.offset > job.offset &&
           std::ranges::count(order.writes, worker, &Record::incarnation) > 0;
  };
  return std::ranges::any_of(model.commits, is_later_commit) ||
         std::ranges::any_of(orders, has_later_write);
}

Finding skipped(const Model& model, const Job& job, const std::vector<Job>& jobs,
                const Message& expected) {
  Finding finding = fail_with(
      {expected,
       msg("frame {}: a worker commits past {} at offset {} of {}, and no worker has passed it on",
           job.commit->frame, shown(job.order->value), job.offset, job.topic)});
  const Record* answer = answer_at_commit(job);
  if (looks_outdated(job, jobs)) {
    finding.advice =
        msg("a retry topic does not keep the order, so an earlier origin does not "
            "mean a duplicate. Charge each record");
  } else if (answer == nullptr) {
    finding.advice = msg("charge each order first, and let the bank's answer decide");
    diagnose_unread(model, std::string(job.topic), finding);
  } else {
    const char* topic = destination_of(job, *answer);
    finding.advice = msg("nobody reads a committed record again. After the answer {}, write to {}",
                         shown(answer->value.value_or("")), topic);
    const std::string value =
        answer->value == job.order->receipt ? job.order->receipt : job.order->value;
    diagnose_common(model, {.topic = topic, .records = {{value}}, .also_in = {"charges"}}, {},
                    finding);
  }
  return finding;
}

}  // namespace

// Only a worker that continues without a write has skipped an order. One that writes after its
// commit, or is killed before it could, fails writes_come_before_commits() instead.
Finding no_order_is_skipped(const Model& model) {
  const Message expected = msg("each committed order goes on to paid, retry or dead-letters");
  const auto orders = charged_orders(model);
  const auto jobs = jobs_of(model, orders);
  std::vector<Fact> commits;
  for (const Job& job : jobs) {
    if (job.commit == nullptr) {
      continue;
    }
    const auto is_sent = [&](const Record* write) {
      return job.is_continued_by(*write) &&
             (write->is_committed() || write->incarnation == job.commit->incarnation);
    };
    if (std::ranges::any_of(job.order->writes, is_sent)) {
      if (!job.order->refusal.empty()) {  // Only a failed order shows that none is skipped.
        commits.push_back(*job.commit);
      }
      continue;
    }
    const bool has_continued = has_gone_beyond(model, job, orders);
    if (has_continued ||
        (model.fault_of(job.commit->incarnation) == nullptr && !was_stopped_early(model))) {
      Finding finding = skipped(model, job, jobs, expected);
      finding.final = has_continued;
      return finding;
    }
  }
  return pass_with(expected, {}, commits);
}

Finding writes_come_before_commits(const Model& model) {
  const Message expected = msg("the broker confirms an order's next record before the commit");
  const auto orders = charged_orders(model);
  std::vector<Fact> commits;
  for (const Job& job : jobs_of(model, orders)) {
    if (job.commit == nullptr) {
      continue;
    }
    const auto is_in_time = [&](const Record* write) {
      return write->is_committed() && write->acks != 0 && job.is_continued_by(*write) &&
             is_done_before(model, *write, *job.commit);
    };
    if (std::ranges::any_of(job.order->writes, is_in_time)) {
      commits.push_back(*job.commit);
      continue;
    }
    const Record* answer = answer_at_commit(job);
    const std::string value = shown(job.order->value);
    Finding finding = fail_with(
        {expected,
         answer != nullptr ? msg("frame {}: a worker commits past {} before the broker has "
                                 "confirmed its record in {}",
                                 job.commit->frame, value, destination_of(job, *answer))
                           : msg("frame {}: a worker commits past {} before the bank has answered",
                                 job.commit->frame, value),
         std::ranges::count(job.order->writes, 0, &Record::acks) > 0
             ? msg("with acks=0 the broker confirms nothing. Use {}", terms::acks_all)
             : msg("a crash at this moment loses the order. Set {}. First write, and wait with "
                   "{}. Then commit",
                   terms::no_auto_commit, terms::flush),
         model.fault_of_sender(*job.commit)},
        true);
    for (const Record* write : job.order->writes) {
      if (write->incarnation == job.commit->incarnation && write->acks != 0) {
        diagnose_rejection(model, *write, finding);
      }
    }
    return finding;
  }
  return pass_with(expected, {}, commits);
}

}  // namespace kraftlab
