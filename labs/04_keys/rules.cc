// Lab 04, the rules: orders of many customers over three partitions, beside a producer in Java that
// writes to the same topic. Keys, partitions, order, and what an offset is good for.
//
// The Java producer has written before the program starts, and no file says how much. So a program
// cannot calculate the offsets of its own orders: it has to take them from the delivery reports.
//
// The note they teach: labs/04_keys/README.md.
#include "labs/04_keys/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "labs/grader/model/murmur2.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view orders_topic = "orders";
constexpr std::string_view receipts_topic = "receipts";
constexpr int partition_count = 3;
constexpr int customer_count = 9;
constexpr uint64_t earlier_max = 9;  // earlier orders of a customer

// A line is "customer<TAB>order".
struct Order {
  std::string customer;
  std::string text;
};

std::vector<Order> orders_of(const RunData& run) {
  std::vector<Order> orders;
  for (const std::string& line : run.list("orders")) {
    const size_t tab = line.find('\t');
    orders.push_back({line.substr(0, tab), line.substr(tab + 1)});
  }
  return orders;
}

// Three customers for each partition, so that every run has work for all of them.
RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  std::vector<std::string> customers;
  std::vector<int> have(partition_count, 0);
  while (customers.size() < customer_count) {
    std::string name = make.word(7);
    if (have[static_cast<size_t>(partition_of(name, partition_count))]++ <
        customer_count / partition_count) {
      customers.push_back(std::move(name));
    }
  }
  RunData data{.lab = "04", .seed = seed};
  const uint64_t count = make.number(60, 90);
  for (uint64_t i = 0; i < count; ++i) {
    const std::string& customer =
        i < customer_count ? customers[i] : customers[make.number(0, customer_count - 1)];
    data.lists["orders"].push_back(fmt::format("{}\t{} orders {} of {}", customer, customer,
                                               make.number(1, 20), make.word(8)));
  }
  for (const std::string& customer : customers) {
    for (uint64_t i = make.number(1, earlier_max); i > 0; --i) {
      data.lists["earlier"].push_back(
          fmt::format("{}:{} ordered {}", customer, customer, make.word(8)));
    }
  }
  data.topics = {{.name = std::string(orders_topic),
                  .partitions = partition_count,
                  .fill = "earlier",
                  .keyed = true,
                  .secret = true},
                 {.name = std::string(receipts_topic)}};
  return data;
}

// The records in orders that the Java producer did not write.
std::vector<StoredRecord> stored_orders(const Model& model) {
  std::set<std::string> earlier;
  for (const std::string& line : model.run.list("earlier")) {
    earlier.insert(line.substr(line.find(':') + 1));
  }
  std::vector<StoredRecord> stored = stored_records(model, orders_topic);
  std::erase_if(stored, [&](const StoredRecord& record) {
    return earlier.contains(record.value.value_or(""));
  });
  return stored;
}

std::string shown_key(const std::optional<std::string>& key) {
  return key ? shown(*key) : "null";
}

Finding all_are_stored(const Model& model) {
  const auto orders = orders_of(model.run);
  std::vector<std::string> texts;
  for (const Order& order : orders) {
    texts.push_back(order.text);
  }
  const auto stored = stored_orders(model);
  const auto missing = missing_from(stored, texts);
  const Message expected =
      msg("{} records in orders: of each line, the part after the tab", orders.size());
  if (missing.empty() && stored.size() == orders.size()) {
    return pass_with(expected, msg("all {}", stored.size()));
  }
  for (const auto& [text, places] : by_value(stored)) {
    const bool known = std::ranges::find(texts, text) != texts.end();
    if (missing.empty() && (!known || places.size() > 1)) {
      return fail_with(
          {expected,
           known ? msg("{} records: {} occurs {} times", stored.size(), shown(text), places.size())
                 : msg("frame {}: {} is not an order of this run", places[0].frame, shown(text)),
           msg("send each order of the file once, and nothing else. The value has no line end"),
           {}});
    }
  }
  return fail_with(
      {expected,
       missing_line(missing, orders.size(), sent_records(model, orders_topic)),
       msg("the key is the part of the line before the tab, the value is the part after it"),
       {}});
}

Finding keys_are_customers(const Model& model) {
  std::map<std::string, std::string> customer_of;
  for (const Order& order : orders_of(model.run)) {
    customer_of[order.text] = order.customer;
  }
  const Message expected = msg("each record's key is its customer");
  for (const StoredRecord& record : stored_orders(model)) {
    const auto owner = customer_of.find(record.value.value_or(""));
    if (owner != customer_of.end() && record.key != owner->second) {
      return fail_with({expected,
                        msg("frame {}: {} has the key {}; its customer is {}", record.frame,
                            shown(*record.value), shown_key(record.key), owner->second),
                        msg("the client spreads records without a key over all partitions, so a "
                            "customer's orders can get out of order"),
                        {}});
    }
  }
  return pass_with(expected, msg("every key is a customer"));
}

Finding work_is_spread(const Model& model) {
  std::map<int32_t, size_t> counts;
  for (const StoredRecord& record : stored_orders(model)) {
    ++counts[record.partition];
  }
  const Message expected = msg("orders in more than one of the 3 partitions");
  std::vector<Message> parts;
  for (int32_t partition = 0; partition < partition_count; ++partition) {
    parts.push_back(msg("partition {}: {}", partition, counts[partition]));
  }
  const Message saw = joined(parts, ", ");
  // Another hash may leave one of three empty for nine keys; which hash it is, the next rule says.
  if (std::ranges::count_if(counts, [](const auto& c) { return c.second > 0; }) > 1) {
    return pass_with(expected, saw);
  }
  return fail_with(
      {expected,
       saw,
       msg("only one consumer of a group can read a partition, so one partition for everything "
           "does not scale. Give each record a key, and let the client choose the partition"),
       {}});
}

Finding partition_is_murmur2(const Model& model) {
  const Message expected = msg("partition = murmur2(key) mod 3, where Java producers put that key");
  size_t wrong = 0;
  std::optional<StoredRecord> first;
  const auto stored = stored_orders(model);
  for (const StoredRecord& record : stored) {
    if (record.key && partition_of(*record.key, partition_count) != record.partition) {
      first = first ? first : std::optional(record);
      ++wrong;
    }
  }
  if (!first) {
    return pass_with(expected, msg("every key is where a Java producer would have put it"));
  }
  return fail_with(
      {expected,
       counting("frame {}: key {} went to partition {}; a Java producer puts it into {} ({} of {} "
                "records differ)",
                first->frame, shown_key(first->key), first->partition,
                partition_of(*first->key, partition_count), wrong, Count(stored.size())),
       msg("clients do not all use the same hash. Look for the setting `partitioner` of your "
           "client: which of its values matches Java's hash?"),
       {}});
}

Finding customers_keep_their_order(const Model& model) {
  std::map<std::string, std::vector<std::string>> wanted;
  for (const Order& order : orders_of(model.run)) {
    wanted[order.customer].push_back(order.text);
  }
  std::map<std::string, std::vector<std::string>> found;
  for (const StoredRecord& record : stored_orders(model)) {
    found[record.key.value_or("")].push_back(record.value.value_or(""));
  }
  const Message expected = msg("each customer's orders are in the order of orders.txt");
  for (const auto& [customer, texts] : wanted) {
    if (found[customer] != texts) {
      const auto [here, there] = std::ranges::mismatch(found[customer], texts);
      return fail_with({expected,
                        msg("orders of {}: {} is in place of {}", customer,
                            here == found[customer].end() ? msg("nothing") : verbatim(shown(*here)),
                            there == texts.end() ? msg("nothing") : verbatim(shown(*there))),
                        msg("send in the order of the file, from one producer"),
                        {}});
    }
  }
  return pass_with(
      expected, plural("{} customer, each in order", "{} customers, each in order", wanted.size()));
}

Finding receipts_name_places(const Model& model) {
  const auto receipts = by_value(stored_records(model, receipts_topic));
  const Message expected = msg("for each order one receipt, PARTITION/OFFSET");
  for (const auto& [text, entries] : receipts) {
    if (entries.size() > 1) {
      return fail_with(
          {expected,
           msg("frame {}: two orders got the same receipt, {}", entries[1].frame, shown(text)),
           msg("each partition has its own offsets 0, 1, 2. An offset names a record only together "
               "with the partition"),
           {}});
    }
  }
  std::set<std::string> places;
  for (const StoredRecord& order : stored_orders(model)) {
    const std::string place = fmt::format("{}/{}", order.partition, order.offset);
    places.insert(place);
    const auto receipt = receipts.find(place);
    if (receipt == receipts.end() || receipt->second[0].key != order.key) {
      return fail_with(
          {expected,
           receipt == receipts.end()
               ? msg("{} is at {}, and there is no such receipt ({} in receipts)",
                     shown(order.value.value_or("")), place,
                     plural("{} record", "{} records",
                            stored_records(model, receipts_topic).size()))
               : msg("frame {}: the receipt {} has the key {}; the customer of that order is {}",
                     receipt->second[0].frame, place, shown_key(receipt->second[0].key),
                     shown_key(order.key)),
           msg("take partition and offset from the order's delivery report; do not calculate them. "
               "The receipt's key is the customer"),
           {}});
    }
    const Exchange& sent = model.exchanges.at(order.frame - 1);
    if (receipt->second[0].arrived_us < sent.response_time_us) {
      return fail_with(
          {expected,
           msg("frame {}: the receipt {} came before the broker had answered the order (frame {})",
               receipt->second[0].frame, place, order.frame),
           msg("the client learns a record's offset only from the broker's answer. Wait for the "
               "delivery report, and take the offset from it"),
           {}});
    }
  }
  if (receipts.size() > places.size()) {
    const auto extra = std::ranges::find_if(
        receipts, [&](const auto& receipt) { return !places.contains(receipt.first); });
    return fail_with(
        {expected,
         msg("frame {}: the receipt {} names no order ({} for {})", extra->second[0].frame,
             shown(extra->first), plural("{} receipt", "{} receipts", receipts.size()),
             plural("{} order", "{} orders", places.size())),
         msg("send a receipt for each delivery report of an order, and no other"),
         {}});
  }
  return pass_with(expected, plural("{} receipt, each for one order",
                                    "{} receipts, each for one order", receipts.size()));
}

constexpr Rule lab_rules[] = {
    {"04.1", msgid("every order is stored once"),
     msgid("A line of orders.txt is CUSTOMER<TAB>ORDER. The value of the record is ORDER.\n"
           "This rule looks for each order in the Produce requests that the broker answered\n"
           "without an error, in all partitions.\n"
           "Read on: protocol/record_batch.h"),
     all_are_stored},
    {"04.2", msgid("the key is the customer"),
     msgid("A record has a key and a value. Both are bytes. The key decides the partition,\n"
           "and all records of one partition are in order. A record without a key goes to\n"
           "any partition: most clients fill a batch for one partition, then one for\n"
           "another.\n"
           "Read on: notes/keys.md"),
     keys_are_customers},
    {"04.3", msgid("the orders are spread over the partitions"),
     msgid("With partitions, a topic can be larger than one disk, and several consumers of a\n"
           "group can read it. If you send everything to one partition, all records are in\n"
           "order, but only one consumer can read them.\n"
           "Read on: notes/keys.md"),
     work_is_spread},
    {"04.4", msgid("equal keys go to the same partition, whoever sends them"),
     msgid("The client chooses the partition, not the broker, and clients use different\n"
           "hashes. Java uses murmur2. If two services write the same keys with different\n"
           "hashes, one customer's orders end up in two partitions. This rule checks the\n"
           "partition of each key against its murmur2 hash.\n"
           "Read on: labs/grader/model/murmur2.h"),
     partition_is_murmur2},
    {"04.5", msgid("a customer's orders keep their order"),
     msgid("The records of one partition are in the order in which the broker appended them.\n"
           "There is no order between partitions.\n"
           "Read on: notes/keys.md"),
     customers_keep_their_order},
    {"04.6", msgid("a receipt names partition and offset"),
     msgid("Each partition counts its own offsets from 0. So three partitions have three\n"
           "records with offset 7. Topic, partition and offset together name a record. The\n"
           "broker assigns the offset when it appends the record, and the client learns it\n"
           "from the answer.\n"
           "Read on: notes/log_on_disk.md"),
     receipts_name_places},
};

}  // namespace

LabCode keys_lab() {
  return {"04", make_data, lab_rules};
}

}  // namespace kraftlab
