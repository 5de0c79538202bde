// Lab 01, the rules. Each is a pure function of the history; their order is the order in which a
// learner meets the steps, so the first that fails is the one to mend.
//
// A broker cannot see whether a program looks at what it fetched. So the cities to read are in no file:
// only who has read them can write them into `cities`.
//
// The note they teach: labs/01_first_message/README.md.
#include "labs/01_first_message/rules.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

constexpr const char* topic_name = "cities";
constexpr const char* more_name = "more-cities";
constexpr size_t city_count = 12;

constexpr Term create_topic{.usual = "CreateTopics",
                            .shell = "kafka-topics.sh --create",
                            .cpp = "rd_kafka_CreateTopics()",
                            .confluent_kafka = "admin.create_topics([...])[\"cities\"].result()",
                            .kafka_python = "admin.create_topics()",
                            .franz_go = "kmsg.CreateTopicsRequest",
                            .java = "admin.createTopics(...).all().get()"};
constexpr Term one_partition{.usual = "num_partitions=1",
                             .shell = "--partitions 1",
                             .franz_go = "NumPartitions = 1",
                             .java = "numPartitions = 1"};
constexpr Term one_replica{.usual = "replication_factor=1",
                           .shell = "--replication-factor 1",
                           .franz_go = "ReplicationFactor = 1",
                           .java = "replicationFactor = 1"};

// Invented names, so that nobody has them in a file already.
RunData make_data(uint64_t seed) {
  static constexpr const char* word_heads[] = {"Nor", "Vel", "Kas", "Tir",
                                               "Omb", "Sel", "Dra", "Lum"};
  static constexpr const char* word_middles[] = {"a", "e", "i", "o", "u", "ara", "eli", "oni"};
  static constexpr const char* word_tails[] = {"grad", "ville", "burg", "polis",
                                               "stad", "mouth", "by"};
  WordMaker make(seed);
  RunData data{.lab = "01", .seed = seed, .lists = {}};
  std::set<std::string> used;
  for (const char* list : {"cities", "more-cities"}) {
    auto& cities = data.lists[list];
    while (cities.size() < city_count) {
      std::string city = random_line(
          make, "{}{}{}", {a_choice(word_heads), a_choice(word_middles), a_choice(word_tails)});
      if (used.insert(city).second) {
        cities.push_back(std::move(city));
      }
    }
  }
  data.topics = {{.name = std::string(more_name), .fill = "more-cities", .secret = true}};
  return data;
}

Finding topic_was_not_requested(const Model& model, const Message& expected) {
  const auto stored = model.output(topic_name);
  for (const AdminChange& change : model.changes) {
    if (change.by_program() && change.api == kafka::ApiKey::CreateTopics) {
      return fail_with({expected,
                        msg("frame {}: the program names the topic {}, not {}", change.frame,
                            shown(change.topic), topic_name),
                        msg("correct the topic's name: it is {}", topic_name)},
                       !stored.empty());
    }
  }
  const Message saw =
      stored.empty()
          ? joined({msg("no CreateTopics request creates cities"), misspelling_of(model, topic_name)},
                   "; ")
          : msg("no CreateTopics request creates cities; frame {}: Produce found cities all the "
                "same, "
                "because the broker had created it by itself (auto.create.topics.enable)",
                stored.front().frame);
  return fail_with(
      {expected, saw,
       msg("first create the topic on the broker at $BOOTSTRAP, and wait for the answer: {}",
           create_topic)},
      !stored.empty());
}

Message advice_for_creation(kafka::ErrorCode error) {
  switch (error) {
    case kafka::ErrorCode::TopicAlreadyExists:
      return msg(
          "the topic already existed. The broker creates a topic when a producer or "
          "consumer first uses it. Create it first");
    case kafka::ErrorCode::InvalidReplicationFactor:
      return msg("each replica needs its own broker, and this cluster has one. Use {}",
                 one_replica);
    default:
      return msg("create the topic with {} and {}, and no other settings", one_partition,
                 one_replica);
  }
}

Finding topic_was_created(const Model& model) {
  const Message expected = msg("CreateTopics for cities with 1 partition and replication factor 1");
  const AdminChange* request = nullptr;  // the first that succeeded, or else the last
  for (const AdminChange& change : model.changes) {
    if (change.api == kafka::ApiKey::CreateTopics && change.topic == topic_name &&
        (request == nullptr || !request->took_effect())) {
      request = &change;
    }
  }
  if (request == nullptr) {
    return topic_was_not_requested(model, expected);
  }
  const auto error = static_cast<kafka::ErrorCode>(request->error);
  Message saw = msg("frame {}: CreateTopics num_partitions = {}, replication_factor = {}",
                    request->frame, request->partitions, request->replication_factor);
  if (error != kafka::ErrorCode::None) {
    saw = msg("{}, answered {}", saw,
              request->error == no_answer ? msg("nothing") : verbatim(kafka::name(error)));
  }
  const Topic* topic = model.topic(topic_name);
  if (topic == nullptr || !topic->created || request->partitions > 1) {
    return fail_with({expected, saw, advice_for_creation(error)}, topic != nullptr);
  }
  if (topic->partitions != 1) {
    return fail_with(
        {expected, msg("{}; later the topic got more partitions", saw), advice_for_creation(error)},
        true);
  }
  return pass_with(expected, saw, *request);
}

// `cities` has two lists, which may interleave. This is the run without the other list's records.
// A record with no city in it counts as copied if the whole file was written before it.
Model with_only_list(Model model, const std::string& list) {
  const auto& file = model.run.list("cities");
  std::set<std::string> unwritten(file.begin(), file.end());
  const auto delivery = std::ranges::find_if(model.fetches, &Fetch::is_delivery);
  std::vector<Record> kept;
  for (const Record& record : model.records) {
    const std::string value = record.value.value_or("");
    const auto is_in_value = [&](const std::string& city) { return value.contains(city); };
    const bool is_late =
        unwritten.empty() && delivery != model.fetches.end() && delivery->frame < record.frame;
    const bool is_copied = std::ranges::none_of(file, is_in_value) &&
                           (is_late || std::ranges::any_of(model.run.list(more_name), is_in_value));
    unwritten.erase(value);
    if (record.topic != topic_name || is_copied == (list == more_name)) {
      kept.push_back(record);
    }
  }
  model.records = std::move(kept);
  return model;
}

bool was_read_before(const Model& model, const Record& original, const Record& copy) {
  return std::ranges::any_of(model.fetches_from(original.topic), [&](const Fetch& fetch) {
    return fetch.frame < copy.frame && fetch.delivered(original.offset);
  });
}

Message advice_to_read_on(const Model& model) {
  return model.client == Client::Shell
             ? msg("check what limits the consumer, such as --max-messages")
             : msg("one call of {} may not return all records. Call it in a loop until you have "
                   "read all of them",
                   terms::poll);
}

Finding list_was_written(const Model& whole, const std::string& list, const Message& expected) {
  const Model model = with_only_list(whole, list);
  const ExpectedTopic wanted{.topic = topic_name,
                             .records = with_values(model.run.list(list)),
                             .ordering = Ordering::AsListed};
  return check_topic(model, wanted, expected, [&](const Difference& difference, Finding& finding) {
    diagnose_producer(model, wanted, difference, finding);
    const std::string value = difference.record.value.value_or("");
    if (value.ends_with("cities.txt")) {
      finding.advice = msg("this is the file's name. Send the lines that are in the file");
    } else if (value.starts_with("Processed a total of")) {
      finding.advice = msg(
          "the consumer prints this to its standard error. Keep that out of the pipe: remove 2>&1");
    } else if (difference.kind == Difference::Kind::Repeated &&
               model.fetches_from(more_name).empty() &&
               was_read_before(model, difference.earlier, difference.record)) {
      finding.advice =
          msg("your consumer read this record from cities. Read the topic more-cities instead");
    } else if (difference.kind == Difference::Kind::Missing && list == more_name &&
               difference.index > 0 && difference.index == model.sent(topic_name).size() &&
               !has_exited_with_error(model) && partial_read(whole, more_name)) {
      const Message advice = advice_to_read_on(model);
      finding.advice =
          msg("the copy stops after city {} of {}: {}", difference.index, city_count,
              model.client == Client::Shell ? advice : msg("{}. Then call {}", advice, terms::flush));
    }
  });
}

Finding cities_were_written(const Model& model) {
  const Message expected = msg("the {} lines of cities.txt, one record each, in order", city_count);
  return is_still_reading(model, more_name) ? not_reached(expected)
                                            : list_was_written(model, "cities", expected);
}

Finding somebody_read(const Model& model) {
  return check_fetched(model, more_name, msg("Fetch requests for more-cities from a consumer"));
}

Finding all_was_read(const Model& model) {
  const Message expected = msg("fetched records from offset 0 to offset {}", city_count - 1);
  const Finding delivery = check_all_delivered(model, more_name, expected);
  const auto partial = partial_read(model, more_name);
  if (delivery.outcome != Outcome::Pass || !partial) {
    return delivery;
  }
  if (partial->proof.empty()) {
    return not_reached(expected);  // the copy is incomplete, so the next rule fails
  }
  Finding finding = fail_with({msg("the program reads all {} cities of more-cities", city_count),
                               partial->proof, advice_to_read_on(model)});
  finding.headline =
      msg("the program stopped reading after {} of {} cities", partial->count, city_count);
  return finding;
}

Finding what_was_read_is_written(const Model& model) {
  return list_was_written(
      model, more_name,
      msg("the {} cities of the topic more-cities are in cities too, in order", city_count));
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(
      model, {.writes = {topic_name}, .manages = {topic_name}, .commits = {more_name, topic_name}});
}

constexpr Rule lab_rules[] = {
    {"01.1", msgid("your program creates the topic"),
     msgid("the topic was not created as the task says"),
     msgid("If a producer or consumer names a topic that does not exist, a broker with\n"
           "auto.create.topics.enable=true (the default) creates it, with default settings.\n"
           "So a misspelled name becomes a new topic, and nobody has decided how many\n"
           "partitions and replicas it has. This rule looks for a CreateTopics request (API\n"
           "key 19) for `cities` that was answered without an error."),
     topic_was_created},
    {"01.2", msgid("every city of the file is written once, in order"),
     msgid("the cities of the file did not arrive as they are in it"),
     msgid("A producer sends records in Produce requests (API key 0). This rule compares\n"
           "the records that the broker stored in `cities` with the lines of cities.txt."),
     cities_were_written},
    {"01.3", msgid("a consumer reads"),
     msgid("nobody read more-cities"),
     msgid("A broker sends records only when a consumer asks for them. A consumer asks with\n"
           "Fetch requests (API key 1), and each says from which offset it wants to read.\n"
           "This rule looks for a Fetch request for `more-cities`."),
     somebody_read},
    {"01.4", msgid("everything is read, from the first record on"),
     msgid("the consumer did not get all records"),
     msgid("A consumer without a committed offset starts where auto.offset.reset says. For\n"
           "the console consumer this is `latest`: it starts at the end of the log and shows\n"
           "only new records. With --from-beginning it starts at the first offset. This rule\n"
           "looks at the offsets of all records that the broker sent to consumers."),
     all_was_read},
    {"01.5", msgid("every city that was read is written to `cities`"),
     msgid("the cities that were read were not copied as they are"),
     msgid("The broker sees which records it sent, but not whether your program looked at\n"
           "them. The cities in `more-cities` are in no file. So a program that writes them\n"
           "into `cities` has read them."),
     what_was_read_is_written},
    {"01.6", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode first_message_lab() {
  return {.id = "01",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 35,
          .has_plain_picture = true};
}

}  // namespace kraftlab
