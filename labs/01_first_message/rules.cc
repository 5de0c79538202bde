// Lab 01, the rules. Each is a pure function of the history; their order is the order in which a
// learner meets the steps, so the first that fails is the one to mend.
//
// A broker cannot see whether a program looks at what it fetched. So the cities to read are in no file:
// only who has read them can write them into `cities`.
//
// The note they teach: labs/01_first_message/README.md.
#include "labs/01_first_message/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/topic_view.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/19_create_topics.h"

namespace kraftlab {
namespace {

constexpr std::string_view topic_name = "cities";
constexpr std::string_view more_name = "more-cities";
constexpr size_t city_count = 12;

// Invented names, so that nobody has them in a file already.
RunData make_data(uint64_t seed) {
  static constexpr const char* word_heads[] = {"Nor", "Vel", "Kas", "Tir",
                                               "Omb", "Sel", "Dra", "Lum"};
  static constexpr const char* word_middles[] = {"a", "e", "i", "o", "u", "ara", "eli", "oni"};
  static constexpr const char* word_tails[] = {"grad", "ville", "burg", "polis",
                                               "stad", "mouth", "by"};
  std::mt19937_64 random(seed);
  auto pick = [&](const auto& choices) { return choices[random() % std::size(choices)]; };
  RunData data{.lab = "01", .seed = seed, .lists = {}};
  std::set<std::string> used;
  for (const char* list : {"cities", "more-cities"}) {
    auto& cities = data.lists[list];
    while (cities.size() < city_count) {
      std::string city = std::string(pick(word_heads)) + pick(word_middles) + pick(word_tails);
      if (used.insert(city).second) {
        cities.push_back(std::move(city));
      }
    }
  }
  data.topics = {{.name = std::string(more_name), .fill = "more-cities", .secret = true}};
  return data;
}

Message quoted(const std::vector<std::string>& lines, size_t at) {
  return at < lines.size() ? verbatim(shown(lines[at])) : msg("nothing");
}

// 01.1 ------------------------------------------------------------------------------------------

Finding topic_was_created(const Model& model) {
  using kafka::CreateTopicsRequest;
  using kafka::CreateTopicsResponse;
  Finding finding;
  finding.expected = msg("CreateTopics for cities with 1 partition and replication factor 1");
  finding.outcome = Outcome::Fail;
  finding.saw = msg("no CreateTopics request names cities");
  finding.advice =
      msg("use kafka-topics.sh --create. An automatically created topic gets the broker's default "
          "number of partitions");
  bool is_named = false;
  bool is_made = false;  // by the learner, with other sizes
  for_each<CreateTopicsRequest, CreateTopicsResponse>(
      model, [&](const Exchange& exchange, const CreateTopicsRequest& request,
                   const CreateTopicsResponse* response) {
        for (size_t i = 0; i < request.topics.size(); ++i) {
          const auto& topic = request.topics[i];
          if (topic.name != topic_name || finding.outcome == Outcome::Pass) {
            continue;
          }
          const int16_t error = response != nullptr && i < response->topics.size()
                                    ? response->topics[i].error_code
                                    : int16_t{-1};
          const bool is_there = error == static_cast<int16_t>(kafka::ErrorCode::TopicAlreadyExists);
          if (is_there && is_made) {
            continue;
          }
          is_named = true;
          finding.saw = msg(
              "frame {}: CreateTopics num_partitions = {}, replication_factor = {}, answered {}",
              exchange.frame,
              topic.assignments.empty() ? topic.num_partitions
                                        : static_cast<int32_t>(topic.assignments.size()),
              topic.replication_factor, kafka::name(static_cast<kafka::ErrorCode>(error)));
          const bool is_placed = !topic.assignments.empty();  // --replica-assignment 1
          const bool sizes_fit =
              is_placed ? topic.assignments.size() == 1
                        : (topic.num_partitions == 1 || topic.num_partitions == -1) &&
                              (topic.replication_factor == 1 || topic.replication_factor == -1);
          if (error == 0 && sizes_fit && !request.validate_only) {
            finding.outcome = Outcome::Pass;
          } else if (error == 0 && !request.validate_only) {
            is_made = true;
            finding.advice =
                msg("one partition, one replica: --partitions 1 --replication-factor 1");
          } else if (is_there) {
            finding.advice =
                msg("the topic already existed. The broker creates a topic when a producer or "
                    "consumer first uses it. Create it first");
          }
        }
      });
  if (!is_named) {
    if (auto produced = first_produce(model, topic_name)) {
      finding.saw =
          msg("no CreateTopics request names cities; frame {}: Produce found cities all the same, "
              "because the broker had created it by itself (auto.create.topics.enable)",
              *produced);
    }
  }
  return finding;
}

// 01.2 ------------------------------------------------------------------------------------------

std::vector<std::string> values_of(const std::vector<StoredRecord>& records) {
  std::vector<std::string> values;
  for (const StoredRecord& record : records) {
    values.push_back(record.value.value_or(""));
  }
  return values;
}

// The records of `cities` with the cities that were to be read, or those without.
std::vector<StoredRecord> written(const Model& model, bool were_read) {
  const auto& more = model.run.list("more-cities");
  std::vector<StoredRecord> stored = acknowledged_records(model, topic_name, 0);
  std::erase_if(stored, [&](const StoredRecord& record) {
    return (std::ranges::find(more, record.value.value_or("")) != more.end()) != were_read;
  });
  return stored;
}

// "frame 9: 13 records; the first difference is at place 2: "a" where "b" belongs"
Message first_difference(const std::vector<StoredRecord>& stored,
                         const std::vector<std::string>& wanted) {
  const auto values = values_of(stored);
  const size_t same =
      static_cast<size_t>(std::ranges::mismatch(values, wanted).in1 - values.begin());
  Message saw = msg("{} records; the first difference is at place {}: {} where {} belongs",
                    values.size(), same + 1, quoted(values, same), quoted(wanted, same));
  if (same < stored.size()) {
    saw = joined(
        {msg("frame {}: {}", stored[same].frame, saw), unseen_difference(values[same], wanted)},
        "; ");
  }
  return saw;
}

Finding cities_were_written(const Model& model) {
  const std::vector<std::string>& cities = model.run.list("cities");
  const std::vector<StoredRecord> stored = written(model, false);
  const Message expected =
      msg("the {} lines of cities.txt, one record each, in order", cities.size());
  if (values_of(stored) == cities) {
    return pass_with(expected, msg("{} records at offsets {} to {}", stored.size(),
                                   stored.front().offset, stored.back().offset));
  }
  const Message advice =
      msg("kafka-console-producer.sh sends each line of its input as one message: ... --topic "
          "cities < \"$LAB_DATA/cities.txt\"");
  if (!stored.empty()) {
    return fail_with({expected, first_difference(stored, cities), advice, {}});
  }
  const auto sent = sent_records(model, topic_name);
  return fail_with({expected,
                    sent.empty() ? msg("no record was appended to cities")
                                 : msg("no record is acknowledged; of the first, {}",
                                       fate_of(sent, sent.front().value.value_or(""))),
                    advice,
                    {}});
}

// 01.3 to 01.5 ---------------------------------------------------------------------------------

Finding somebody_read(const Model& model) {
  const std::vector<FetchSeen> fetches = fetches_of(model, more_name, 0);
  Finding finding;
  finding.expected = msg("Fetch requests for more-cities from a consumer");
  finding.advice =
      msg("a broker sends records only to a consumer that asks for them. Does your program start a "
          "consumer, and does it read the topic more-cities?");
  if (!fetches.empty()) {
    finding.outcome = Outcome::Pass;
    finding.saw =
        msg("frame {}: Fetch from offset {}", fetches.front().frame, fetches.front().offset);
    return finding;
  }
  finding.outcome = Outcome::Fail;
  const size_t writers = producer_connections(model, topic_name);
  finding.saw = plural("no Fetch names more-cities; {} connection produced to cities",
                       "no Fetch names more-cities; {} connections produced to cities", writers);
  if (auto idle = idle_producer(model)) {
    const auto& client = idle->header.client_id;
    finding.saw =
        msg("{}; after that, frame {} came from another producer (client id {}), which sent "
            "nothing: is the second command a producer too?",
            finding.saw, idle->frame, client ? verbatim(*client) : msg("none"));
  }
  return finding;
}

Finding all_was_read(const Model& model) {
  const std::vector<FetchSeen> fetches = fetches_of(model, more_name, 0);
  const auto last = static_cast<int64_t>(model.run.list("more-cities").size()) - 1;
  Finding finding;
  finding.expected = msg("fetched records from offset 0 to offset {}", last);
  std::set<int64_t> covered;
  for (const FetchSeen& fetch : fetches) {
    for (int64_t offset = fetch.first_returned; offset <= fetch.last_returned; ++offset) {
      covered.insert(offset);
    }
  }
  covered.erase(covered.upper_bound(last), covered.end());
  covered.erase(covered.begin(), covered.lower_bound(0));
  if (covered.size() == static_cast<size_t>(last + 1)) {
    finding.outcome = Outcome::Pass;
    finding.saw = msg("frame {}: the first Fetch asks from offset {}; all {} came",
                      fetches.front().frame, fetches.front().offset, last + 1);
    return finding;
  }
  finding.outcome = Outcome::Fail;
  const int64_t begin = fetches.empty() ? -1 : fetches.front().offset;
  finding.saw = msg("frame {}: the first Fetch asks from offset {}; {} of {} records came",
                    fetches.empty() ? 0 : fetches.front().frame, begin, covered.size(), last + 1);
  finding.advice = begin > 0 ? msg("the consumer started at the end of the log, and no new records "
                                   "arrived. Add --from-beginning")
                             : msg("the consumer ended before it had read everything: look at "
                                   "--max-messages and --timeout-ms");
  return finding;
}

Finding what_was_read_is_written(const Model& model) {
  const auto& more = model.run.list("more-cities");
  const auto stored = written(model, true);
  const Message expected =
      msg("the {} cities of the topic more-cities are in cities too, in order", more.size());
  if (values_of(stored) == more) {
    return pass_with(expected,
                     msg("{} records, the last at offset {}", stored.size(), stored.back().offset));
  }
  return fail_with(
      {expected,
       first_difference(stored, more),
       msg("write every city that the consumer prints into cities. A pipe connects the two tools: "
           "kafka-console-consumer.sh ... | kafka-console-producer.sh ..."),
       {}});
}

constexpr Rule lab_rules[] = {
    {"01.1", msgid("the topic is created on purpose"),
     msgid("If a producer or consumer names a topic that does not exist, a broker with\n"
           "auto.create.topics.enable=true (the default) creates it, with default settings.\n"
           "So a misspelled name becomes a new topic, and nobody has decided how many\n"
           "partitions and replicas it has. This rule looks for a CreateTopics request (API\n"
           "key 19) for `cities` that was answered without an error.\n"
           "Read on: broker/handlers/19_create_topics.cc, broker/node/metadata/auto_create.h"),
     topic_was_created},
    {"01.2", msgid("every city of the file is written once, in order"),
     msgid("A record is written when the broker has answered its Produce request (API key 0)\n"
           "without an error. This rule takes the records of all such requests for partition\n"
           "0 of `cities`, and compares their values with the lines of cities.txt.\n"
           "Read on: notes/request_path.md, protocol/record_batch.h"),
     cities_were_written},
    {"01.3", msgid("a consumer reads"),
     msgid("A broker sends records only when a consumer asks for them. A consumer asks with\n"
           "Fetch requests (API key 1), and each says from which offset it wants to read.\n"
           "This rule looks for a Fetch request for `more-cities`.\n"
           "Read on: broker/handlers/01_fetch.cc"),
     somebody_read},
    {"01.4", msgid("everything is read, from the first record on"),
     msgid("A consumer without a committed offset starts where auto.offset.reset says. For\n"
           "the console consumer this is `latest`: it starts at the end of the log and shows\n"
           "only new records. With --from-beginning it starts at the first offset. This rule\n"
           "looks at the offsets of all records that the broker sent to consumers.\n"
           "Read on: broker/handlers/02_list_offsets.cc"),
     all_was_read},
    {"01.5", msgid("every city that was read is written to `cities`"),
     msgid("The broker sees which records it sent, but not whether your program looked at\n"
           "them. The cities in `more-cities` are in no file. So a program that writes them\n"
           "into `cities` has read them.\n"
           "Read on: notes/topic.md"),
     what_was_read_is_written},
};

}  // namespace

LabCode first_message_lab() {
  return {"01", make_data, lab_rules};
}

}  // namespace kraftlab
