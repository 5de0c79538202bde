// Lab 06, the rules: a topic that forgets after a week, and one that keeps the last record of each
// customer. The lab moves the broker's clock (labs/grader/run/calendar.h), so the run sees days 1,
// 4, 7 and 9.
//
// The note they teach: labs/06_retention/README.md.
#include "labs/06_retention/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "labs/grader/run/calendar.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr int days[] = {1, 4, 7,
                        9};  // the program writes on the first three, and reads on the last
constexpr int writing_days = 3;

std::string list_of(const char* topic, int day) {
  return fmt::format("{}-{}", topic, day);
}

// --- the run's data

// Customers move, have no known address, or leave. Each of these happens on each day but the first,
// where all arrive, and some twice.
class Customers {
 public:
  explicit Customers(WordMaker& make) : make_(make) {
    const uint64_t count = make.number(9, 14);
    for (uint64_t i = 0; i < count; ++i) {
      names_.push_back(make.word(7));
    }
  }

  std::vector<std::string> first_day() {
    std::vector<std::string> lines;
    for (const std::string& name : names_) {
      lines.push_back(moved(name));
    }
    for (size_t i = 0; i < 3; ++i) {
      lines.push_back(moved(names_[i]));
    }
    return lines;
  }

  std::vector<std::string> later_day() {
    std::vector<std::string> lines = {moved(pick()), moved(names_.front())};
    lines.push_back("left " + take());
    lines.push_back("unknown " + take());
    lines.push_back(moved(pick()));
    return lines;
  }

 private:
  std::string moved(const std::string& name) {
    return fmt::format("moved {} {} {}", name, make_.number(1, 99), make_.word(9));
  }
  // Not the first: that one moves every day. Nor the last, who never does.
  const std::string& pick() { return names_[make_.number(1, names_.size() - 2)]; }
  std::string take() {
    const auto taken =
        names_.begin() + static_cast<std::ptrdiff_t>(make_.number(1, names_.size() - 2));
    std::string name = *taken;
    names_.erase(taken);
    return name;
  }

  WordMaker& make_;
  std::vector<std::string> names_;
};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "06", .seed = seed};
  Customers customers(make);
  for (int i = 0; i < writing_days; ++i) {
    const uint64_t count = make.number(8, 20);
    auto& visits = data.lists[list_of("visits", days[i])];
    for (uint64_t n = 0; n < count; ++n) {
      visits.push_back(fmt::format("{} looked at {}", make.word(6), make.word(8)));
    }
    data.lists[list_of("addresses", days[i])] =
        i == 0 ? customers.first_day() : customers.later_day();
  }
  data.topics = {{.name = "forecast"}, {.name = "book"}};
  for (const int day : days) {
    data.acts.push_back({{"DAY", std::to_string(day)}});
  }
  data.acts.back()["LAB_DATA"] = "";  // the book is to be made from the topic, not from the files
  add_calendar(data, days);
  return data;
}

// --- what the evidence says

// Of a topic's partition 0, as far as the run has come.
kafka::evidence::LogState log_of(const Model& model, std::string_view topic) {
  kafka::evidence::LogState last;
  for (const Event& event : model.events) {
    const auto* log = std::get_if<kafka::evidence::LogState>(&event.state);
    if (log != nullptr && log->partition.topic == topic && log->partition.partition == 0) {
      last = *log;
    }
  }
  return last;
}

int64_t lines_before(const Model& model, const char* topic, int day) {
  int64_t lines = 0;
  for (int i = 0; i < writing_days && days[i] < day; ++i) {
    lines += std::ssize(model.run.list(list_of(topic, days[i])));
  }
  return lines;
}

struct Change {
  std::string event;  // moved, unknown, left
  std::string name;
  std::string address;
};

Change change_in(const std::string& line) {
  const size_t name = line.find(' ') + 1;
  const size_t end = line.find(' ', name);
  return {line.substr(0, name - 1), line.substr(name, end - name),
          end == line.npos ? "" : line.substr(end + 1)};
}

// All changes of the run, in order.
std::vector<Change> changes_of(const Model& model) {
  std::vector<Change> changes;
  for (int i = 0; i < writing_days; ++i) {
    for (const std::string& line : model.run.list(list_of("addresses", days[i]))) {
      changes.push_back(change_in(line));
    }
  }
  return changes;
}

std::map<std::string, std::string> current_addresses(const Model& model) {
  std::map<std::string, std::string> addresses;
  for (const Change& change : changes_of(model)) {
    if (change.event == "left") {
      addresses.erase(change.name);
    } else {
      addresses[change.name] = change.address;
    }
  }
  return addresses;
}

Message words_for(const std::optional<std::string>& value) {
  return !value           ? verbatim("null")
         : value->empty() ? msg("empty (0 bytes)")
                          : verbatim(shown(*value));
}

// --- the rules

// Both topics have what the files say; without it nothing else can be judged.
std::optional<Finding> missing_record(const Model& model, const char* topic) {
  const int64_t wanted = lines_before(model, topic, days[writing_days]);
  const auto stored = std::ssize(acknowledged_records(model, topic, 0));
  if (stored == wanted) {
    return std::nullopt;
  }
  return fail_with({msg("one record in {} for each line of its three files", topic),
                    msg("{} lines, and {} in partition 0", wanted,
                        plural("{} record", "{} records", static_cast<size_t>(stored))),
                    msg("create the topic with one partition, and send each line once, on its day"),
                    {}});
}

Finding old_visits_are_deleted(const Model& model) {
  const int64_t first_day = lines_before(model, "visits", days[1]);
  const Message expected =
      msg("on day 9, visits starts at offset {}: the records of day 1 are deleted, those of day 4 "
          "are not",
          first_day);
  if (auto missing = missing_record(model, "visits")) {
    return *missing;
  }
  const int64_t start = log_of(model, "visits").log_start_offset;
  if (start == first_day) {
    return pass_with(expected, msg("log start offset {}", start));
  }
  if (start == 0) {
    return fail_with(
        {expected,
         msg("visits still starts at offset 0"),
         msg("Kafka deletes whole segments, never single records. The segment with day 1 also has "
             "newer records. Set segment.ms, so that a new segment begins each day"),
         {}});
  }
  return fail_with({expected,
                    msg("visits starts at offset {}", start),
                    msg("keep records for seven days (retention.ms), and begin a new segment each "
                        "day (segment.ms)"),
                    {}});
}

Finding addresses_are_compacted(const Model& model) {
  const Message expected =
      msg("addresses keeps the last record of each customer, and drops the older ones");
  if (auto missing = missing_record(model, "addresses")) {
    return *missing;
  }
  const auto log = log_of(model, "addresses");
  if (log.log_start_offset > 0) {
    return fail_with(
        {expected,
         msg("the records before offset {} are deleted, so customers who have not moved since then "
             "have no address",
             log.log_start_offset),
         msg("cleanup.policy=delete removes records by their age. Set cleanup.policy=compact"),
         {}});
  }
  if (log.compacted_to == 0) {
    return fail_with({expected,
                      msg("all {} records still exist", log.log_end_offset),
                      msg("set cleanup.policy=compact. The active segment is never compacted: set "
                          "segment.ms, too"),
                      {}});
  }
  return pass_with(expected, msg("compacted up to offset {}", log.compacted_to));
}

Finding null_deletes(const Model& model) {
  const Message expected =
      msg("a customer who left gets a null value; an unknown address is an empty value");
  const auto changes = changes_of(model);
  const auto stored = acknowledged_records(model, "addresses", 0);
  for (size_t i = 0; i < std::min(changes.size(), stored.size()); ++i) {
    const Change& change = changes[i];
    const StoredRecord& record = stored[i];
    const std::optional<std::string> wanted =
        change.event == "left" ? std::nullopt : std::optional(change.address);
    if (record.key != change.name) {
      return fail_with(
          {msg("the key is the customer's name, and the records are in the order of the files"),
           msg("frame {}: offset {} has the key {}, not {}", record.frame, record.offset,
               words_for(record.key), shown(change.name)),
           msg("compaction keeps the last record of each key"),
           {}});
    }
    if (record.value != wanted) {
      return fail_with({expected,
                        msg("frame {}: \"{} {}\" was sent with the value {}", record.frame,
                            change.event, change.name, words_for(record.value)),
                        msg("only a null value is a tombstone. Compaction removes it later, "
                            "together with the key. An empty value is a value, and stays"),
                        {}});
    }
  }
  return pass_with(expected, plural("{} record", "{} records", stored.size()));
}

Finding forecast_is_right(const Model& model) {
  const Message expected =
      msg("the forecast for day 9: the first offset of visits, and the next offset of addresses");
  std::map<std::string, StoredRecord> forecast;
  for (const StoredRecord& record : acknowledged_records(model, "forecast", 0)) {
    forecast[record.key.value_or("")] = record;
  }
  struct Truth {
    const char* topic;
    int64_t offset;
    Message advice;
  };
  const Truth truths[] = {
      {"visits", log_of(model, "visits").log_start_offset,
       msg("a closed segment is deleted when its newest record is older than retention.ms. Which "
           "days are older than seven days on day 9?")},
      {"addresses", log_of(model, "addresses").log_end_offset,
       msg("compaction removes records, and the others keep their offsets. The next record gets "
           "the offset that it would get without compaction")}};
  for (const auto& [topic, offset, advice] : truths) {
    const auto found = forecast.find(topic);
    if (found == forecast.end()) {
      return fail_with({expected,
                        msg("no record in forecast has the key {}", topic),
                        msg("on day 7, send two records to forecast: the keys are visits and "
                            "addresses, the values are offsets"),
                        {}});
    }
    if (found->second.value != std::to_string(offset)) {
      return fail_with({expected,
                        msg("frame {}: the forecast for {} is {}; on day 9 it was {}",
                            found->second.frame, topic, words_for(found->second.value), offset),
                        advice,
                        {}});
    }
  }
  return pass_with(expected, msg("{} and {}", truths[0].offset, truths[1].offset));
}

Finding book_is_right(const Model& model) {
  const Message expected = msg("on day 9, book gets the current address of each customer");
  const auto addresses = current_addresses(model);
  std::map<std::string, std::optional<std::string>> book;
  for (const StoredRecord& record : acknowledged_records(model, "book", 0)) {
    book[record.key.value_or("")] = record.value;
  }
  for (const auto& [name, address] : addresses) {
    const auto found = book.find(name);
    if (found == book.end()) {
      return fail_with({expected,
                        msg("{} of {} customers are in book; {} is missing", book.size(),
                            addresses.size(), name),
                        msg("read addresses from the first offset to the end. Offsets that "
                            "compaction removed are skipped: a gap is not a loss"),
                        {}});
    }
    if (found->second != address) {
      return fail_with(
          {expected,
           msg("{} lives at {}, and book has {}", name, words_for(address),
               words_for(found->second)),
           msg("a compacted topic may still have older records of a key: the last one counts"),
           {}});
    }
  }
  for (const auto& [name, address] : book) {
    if (!addresses.contains(name)) {
      return fail_with({expected,
                        msg("{} has left, and is still in book", name),
                        msg("a null value deletes the key. Tombstones stay in the log for "
                            "delete.retention.ms, so that readers see them"),
                        {}});
    }
  }
  return pass_with(expected, plural("{} customer", "{} customers", book.size()));
}

constexpr Rule lab_rules[] = {
    {"06.1", msgid("visits are deleted after a week"),
     msgid("A partition is a series of segment files, and retention deletes whole files. It\n"
           "looks at the newest record of each. With the default segment.ms, a segment may\n"
           "collect records for seven days, so its oldest records stay for two weeks.\n"
           "Read on: notes/retention.md, broker/core/log/retention.cc"),
     old_visits_are_deleted},
    {"06.2", msgid("addresses is compacted"),
     msgid("cleanup.policy=delete deletes records by age, whatever they contain.\n"
           "cleanup.policy=compact keeps the last record of each key for as long as the\n"
           "topic exists. It never touches the active segment.\n"
           "Read on: notes/compaction.md"),
     addresses_are_compacted},
    {"06.3", msgid("null deletes a key, an empty value does not"),
     msgid("A record with a null value is a tombstone: the key is deleted. Compaction first\n"
           "removes the older records of the key. After delete.retention.ms, it removes the\n"
           "tombstone, too. An empty value has 0 bytes, and is the key's last value like any\n"
           "other.\n"
           "Read on: notes/compaction.md"),
     null_deletes},
    {"06.4", msgid("the forecast is right"),
     msgid("Neither retention nor compaction changes the offset of a record that stays.\n"
           "Retention moves the log start offset forward, by whole segments. Compaction\n"
           "leaves gaps.\n"
           "Read on: notes/offset.md, notes/compaction.md"),
     forecast_is_right},
    {"06.5", msgid("the address book is complete"),
     msgid("A compacted topic is a table that you can read from the beginning at any time.\n"
           "The reader has to accept gaps, older records of a key, and tombstones.\n"
           "Read on: notes/compaction.md"),
     book_is_right},
};

}  // namespace

LabCode retention_lab() {
  return {"06", make_data, lab_rules};
}

}  // namespace kraftlab
