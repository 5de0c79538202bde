#include "labs/06_retention/book.h"

#include <algorithm>
#include <vector>

#include "labs/06_retention/days.h"
#include "labs/grader/language/client.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::book {
namespace {

constexpr Term is_null{.usual = "value == null",
                       .cpp = "message->payload() == nullptr",
                       .confluent_kafka = "message.value() is None",
                       .kafka_python = "record.value is None",
                       .franz_go = "record.Value == nil",
                       .java = "record.value() == null"};

// Returns a customer's current address that no Fetch of day 9 delivered, if there is one.
std::optional<Record> unread_address(const Model& model) {
  const Frame morning = days::last_morning(model);
  const std::vector<Fetch> fetches = model.fetches_from("addresses");
  for (const auto& entry : current_addresses(model)) {
    if (std::ranges::none_of(fetches, [&](const Fetch& fetch) {
          return fetch.frame > morning && fetch.delivered(entry.second.offset);
        })) {
      return entry.second;
    }
  }
  return std::nullopt;
}

// If the book lacks only customers with an empty address, explains that in `finding`, and returns
// true.
bool diagnose_empty_values(const Model& model, const ExpectedTopic& wanted, Finding& finding) {
  std::string customer;
  for (const Difference& one : differences(model, wanted)) {
    if (one.kind != Difference::Kind::Missing) {
      continue;
    }
    if (wanted.records[one.index].value != "") {
      return false;
    }
    customer = wanted.records[one.index].key.value_or("");
  }
  if (customer.empty()) {
    return false;
  }
  finding.saw = msg("the last record of {} has an empty value, and book lacks it", customer);
  finding.advice =
      msg("an empty value is not null: the customer exists, and belongs in book with an empty "
          "value. Only null deletes a key, so test for {}",
          is_null);
  return true;
}

void diagnose_entry(const Model& model, const Record& entry, Finding& finding) {
  std::vector<Record> changes = model.log("addresses");
  std::erase_if(changes, [&](const Record& change) { return change.key != entry.key; });
  const std::string name = entry.key.value_or("");
  finding.advice = msg("send the customer's name as key, and the address as value, both unchanged");
  if (changes.empty()) {
    return;
  }
  if (!changes.back().value) {
    finding.saw = msg("frame {}: {} has left, and is still in book", entry.frame, name);
    finding.advice =
        msg("a null value deletes the key: if {}, remove the customer from the book", is_null);
    return;
  }
  finding.saw = msg("frame {}: the address of {} is {}, and book has {}", entry.frame, name,
                    words_for(changes.back().value), words_for(entry.value));
  if (std::ranges::count(changes, entry.value, &Record::value) > 0) {
    finding.advice =
        msg("that is an older address. The last record of a key counts, so read addresses to its "
            "end before you write the book");
  }
}

}  // namespace

std::map<std::string, Record> current_addresses(const Model& model) {
  std::map<std::string, Record> last;
  for (const Record& record : model.log("addresses")) {
    last[record.key.value_or("")] = record;
  }
  std::erase_if(last, [](const auto& entry) { return !entry.second.value; });
  return last;
}

Message words_for(const std::optional<std::string>& value) {
  if (!value) {
    return verbatim("null");
  }
  return value->empty() ? msg("empty (0 bytes)") : verbatim(shown(*value));
}

Finding check(const Model& model) {
  const Message expected = msg("on day 9, book gets the current address of each customer");
  if (const auto unread = unread_address(model)) {
    Finding finding = fail_with(
        {.expected = expected,
         .saw =
             msg("on day 9, the program did not read offset {} of addresses, the last record of {}",
                 unread->offset, unread->key.value_or("")),
         .advice = msg("read addresses from the beginning to the end. A gap in the offsets is not "
                       "a loss, and the grader has added changes of its own")});
    diagnose_unread(model, "addresses", finding);
    return finding;
  }
  ExpectedTopic wanted{.topic = "book", .ordering = Ordering::Any, .also_in = {"addresses"}};
  for (const auto& [name, record] : current_addresses(model)) {
    wanted.records.push_back({.value = record.value, .key = name});
  }
  return check_topic(model, wanted, expected, [&](const Difference& one, Finding& finding) {
    if (diagnose_empty_values(model, wanted, finding)) {
      return;
    }
    if (one.kind == Difference::Kind::Surplus) {
      diagnose_entry(model, one.record, finding);
    } else if (one.kind == Difference::Kind::Repeated) {
      finding.advice = msg("send one record for each customer");
    } else if (model.sent("book").empty()) {
      finding.advice =
          has_exited_with_error(model)
              ? msg("the program failed before it sent the book. If it stopped at a gap in the "
                    "offsets: a gap is not a loss, so read on to the end")
              : msg("the program fetched addresses, but sent no entry. Does each record that it "
                    "reads set or remove its customer's entry in the book?");
    } else {
      finding.advice =
          msg("read addresses to its end; a gap in the offsets is not a loss. Then send each "
              "customer to book, and call {}",
              terms::flush);
    }
  });
}

}  // namespace kraftlab::book
