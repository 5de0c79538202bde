// Lab 02, the rules: a program sends this run's orders. Then it reads payments as a group, hands each
// on, and commits how far it has read. The payments are in no file: who hands them on has read them.
//
// The note they teach: labs/02_first_program/README.md.
#include "labs/02_first_program/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view topic_name = "orders";
constexpr std::string_view payments_topic = "payments";
constexpr std::string_view shipping_topic = "shipping";
constexpr std::string_view group_name = "shop";

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "02", .seed = seed};
  const uint64_t count = make.number(24, 60);
  for (uint64_t i = 0; i < count; ++i) {
    const std::string id = make.word(8);
    // By hand: a JSON library would not keep two decimals of an amount.
    data.lists["orders"].push_back(fmt::format(R"({{"order":"{}","item":"{}","amount":{}.{:02}}})",
                                               id, make.word(6), make.number(1, 400),
                                               make.number(0, 99)));
  }
  const uint64_t payments = make.number(20, 45);
  for (uint64_t i = 0; i < payments; ++i) {
    data.lists["payments"].push_back(
        fmt::format(R"({{"payment":"{}","from":"{}"}})", make.word(8), make.word(6)));
  }
  data.topics = {{.name = std::string(topic_name)},
                 {.name = std::string(payments_topic), .fill = "payments", .secret = true},
                 {.name = std::string(shipping_topic)}};
  return data;
}

Finding orders_are_this_runs(const Model& model) {
  const auto& orders = model.run.list("orders");
  const auto sent = sent_records(model, topic_name);
  const Message expected = msg("Produce requests for orders with lines of this run's orders.txt");
  if (sent.empty()) {
    return fail_with({expected,
                      msg("no Produce request names orders"),
                      msg("produce() only puts a message into a queue. The client sends it later, "
                          "in the background. Call flush() before your program ends"),
                      {}});
  }
  for (const SentRecord& record : sent) {
    if (std::ranges::find(orders, record.value.value_or("")) == orders.end()) {
      const Message unseen = unseen_difference(record.value.value_or(""), orders);
      return fail_with({expected,
                        joined({msg("frame {}: {} is not a line of this run's orders.txt",
                                    record.frame, shown(record.value.value_or(""))),
                                unseen},
                               "; "),
                        msg("each run has different orders. Read them from $LAB_DATA/orders.txt, "
                            "and send each line without its line end"),
                        {}});
    }
  }
  const std::string software = software_of(model, sent[0].connection);
  return pass_with(expected,
                   msg("frame {}: the first, from {}", sent[0].frame,
                       software.empty() ? msg("a client that gave no name") : verbatim(software)));
}

Finding all_orders_are_stored(const Model& model) {
  const auto& orders = model.run.list("orders");
  const auto stored = acknowledged_records(model, topic_name, 0);
  const Message expected = msg("the {} lines of orders.txt, once each", orders.size());
  const auto missing = missing_from(stored, orders);
  if (!missing.empty()) {
    return fail_with({expected,
                      missing_line(missing, orders.size(), sent_records(model, topic_name)),
                      msg("produce() only puts a message into a queue. Call flush() to wait until "
                          "the queue is empty, and look at the delivery reports"),
                      {}});
  }
  for (const auto& [value, places] : by_value(stored)) {
    if (places.size() > 1) {
      return fail_with({expected,
                        msg("frame {}: {} is at offset {} and again at offset {}", places[1].frame,
                            shown(value), places[0].offset, places[1].offset),
                        msg("send each line once"),
                        {},
                        {as_found(places[0]), as_found(places[1])}});
    }
  }
  return pass_with(expected, msg("offsets {} to {}", stored.front().offset, stored.back().offset));
}

bool has_member(const Model& model) {
  return std::ranges::any_of(joins_of(model), [](const Join& join) {
    return join.group == group_name && join.error == 0;
  });
}

Finding group_reads(const Model& model) {
  const Message expected = msg("a consumer of the group shop that reads payments from offset 0 on");
  const auto last = static_cast<int64_t>(model.run.list("payments").size()) - 1;
  const auto fetches = fetches_of(model, payments_topic, 0);
  if (fetches.empty()) {
    return fail_with({expected,
                      msg("no Fetch names payments"),
                      msg("subscribe to payments and poll. The broker sends records only to a "
                          "consumer that asks for them"),
                      {}});
  }
  int64_t first = INT64_MAX;
  int64_t reached = -1;
  for (const FetchSeen& fetch : fetches) {
    if (fetch.first_returned >= 0) {
      first = std::min(first, fetch.first_returned);
      reached = std::max(reached, fetch.last_returned);
    }
  }
  if (first > 0 || reached < last) {
    return fail_with({expected,
                      msg("frame {}: the first Fetch asks from offset {}; the payments are at "
                          "offsets 0 to {}, and the consumer received {}",
                          fetches[0].frame, fetches[0].offset, last,
                          reached < 0 ? msg("none") : msg("{} to {}", first, reached)),
                      msg("a group without a committed offset starts where auto.offset.reset says. "
                          "Set it to earliest"),
                      {}});
  }
  if (!has_member(model)) {
    return fail_with(
        {expected,
         msg("frame {}: the first Fetch; offsets 0 to {} came, but nobody joined the group shop",
             fetches[0].frame, reached),
         msg("set group.id to shop and call subscribe(). A consumer that calls assign() is in no "
             "group"),
         {}});
  }
  return pass_with(
      expected, msg("frame {}: the first Fetch; offsets 0 to {} came", fetches[0].frame, reached));
}

Finding payments_are_handed_on(const Model& model) {
  const auto& payments = model.run.list("payments");
  const auto handed_on = stored_records(model, shipping_topic);
  const Message expected = msg("the values of all {} payments are in shipping", payments.size());
  const auto missing = missing_from(handed_on, payments);
  if (missing.empty()) {
    return pass_with(expected, plural("{} record", "{} records", handed_on.size()));
  }
  return fail_with(
      {expected,
       missing_line(missing, payments.size(), sent_records(model, shipping_topic)),
       msg("send the value of each message that poll() returns to shipping. Poll until the end of "
           "the partition: each run has a different number of payments"),
       {}});
}

Finding position_is_committed(const Model& model) {
  const auto next = static_cast<int64_t>(model.run.list("payments").size());
  const Message expected =
      msg("group shop commits offset {}: the one after the last payment", next);
  const CommitSeen* last = nullptr;
  const auto commits = commits_of(model, payments_topic);
  for (const CommitSeen& commit : commits) {
    if (commit.group == group_name && commit.error == 0) {
      last = &commit;
    }
  }
  if (last == nullptr) {
    return fail_with({expected,
                      commits.empty() ? msg("no OffsetCommit names payments")
                                      : msg("frame {}: the group {} commits, not shop",
                                            commits[0].frame, commits[0].group),
                      msg("commit when you have read everything, then close the consumer"),
                      {}});
  }
  if (last->offset != next) {
    return fail_with(
        {expected,
         msg("frame {}: the last OffsetCommit says {}", last->frame, last->offset),
         last->offset == next - 1
             ? msg("commit the offset to read next, not the offset of the last message")
             : msg("commit after the last payment, not only before it"),
         {}});
  }
  return pass_with(expected, msg("frame {}: OffsetCommit {}", last->frame, last->offset));
}

constexpr Rule lab_rules[] = {
    {"02.1", msgid("a program sends this run's orders"),
     msgid("produce() puts a message into a queue. Some milliseconds later, a thread of the\n"
           "client library sends what is in the queue as Produce requests (API key 0). This\n"
           "rule looks for such requests for `orders`, with lines of this run's orders.txt\n"
           "and nothing else.\n"
           "Read on: notes/request_path.md"),
     orders_are_this_runs},
    {"02.2", msgid("every order is stored, once"),
     msgid("A message is stored when the broker has answered its Produce request. If your\n"
           "program ends before that, the queue is lost. flush() waits until everything is\n"
           "answered, and the delivery report tells you what happened to each message.\n"
           "Read on: broker/handlers/00_produce.cc"),
     all_orders_are_stored},
    {"02.3", msgid("a consumer group reads from the first payment on"),
     msgid("A consumer that subscribes becomes a member of its group, and the group gives it\n"
           "partitions to read. If the group has no committed offset, it starts where\n"
           "auto.offset.reset says. The default, `latest`, is the end of the partition;\n"
           "`earliest` is the first record.\n"
           "Read on: broker/handlers/11_join_group.cc, broker/handlers/01_fetch.cc"),
     group_reads},
    {"02.4", msgid("every payment is handed on"),
     msgid("The broker sees which records it sent, but not whether your program looked at\n"
           "them. The payments are in no file. So a program that sends their values to\n"
           "`shipping` has read them.\n"
           "Read on: notes/consumer.md"),
     payments_are_handed_on},
    {"02.5", msgid("the offset after the last payment is committed"),
     msgid("A group remembers how far it has read only if a member commits it (OffsetCommit,\n"
           "API key 8). The committed offset is the one to read next. After N records that\n"
           "is N. The broker stores it in the topic __consumer_offsets.\n"
           "Read on: broker/handlers/08_offset_commit.cc"),
     position_is_committed},
};

}  // namespace

LabCode first_program_lab() {
  return {"02", make_data, lab_rules};
}

}  // namespace kraftlab
