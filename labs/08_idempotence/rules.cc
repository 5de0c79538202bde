// Lab 08, the rules: payments through a broker that refuses one batch for a moment, and loses one
// request and one answer. What is stored, in which order, how often, and under which producer id and
// sequence.
//
// The note they teach: labs/08_idempotence/README.md.
#include "labs/08_idempotence/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "labs/grader/model/offset_lookups.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

constexpr const char* topic_name = "payments";

using Kind = Difference::Kind;

constexpr Term idempotence{.usual = "enable.idempotence=true",
                           .cpp = R"(set(*conf, "enable.idempotence", "true"))",
                           .confluent_kafka = R"("enable.idempotence": True)",
                           .kafka_python = "enable_idempotence=True",
                           .java = R"(settings.put("enable.idempotence", "true"))"};
constexpr Term retries{
    .usual = "retries", .aiokafka = "enable_idempotence", .franz_go = "kgo.RecordRetries"};
constexpr Term delivery_timeout{.usual = "delivery.timeout.ms",
                                .kafka_python = "delivery_timeout_ms",
                                .aiokafka = "request_timeout_ms",
                                .franz_go = "kgo.RecordDeliveryTimeout"};

// The request is lost first: after a lost answer, a client may have nothing more to send.
RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "08", .seed = seed, .lab_version = 3};
  const uint64_t count = make.number(100, 140);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["payments"].push_back(
        random_line(make, "payment {} of {} EUR", {a_word(8), a_number(1, 900)}));
  }
  data.topics = {{.name = std::string(topic_name)}};
  data.faults = {
      // In the starter's first batch, so that its second overtakes it before the next fault.
      fmt::format("error NOT_ENOUGH_REPLICAS Produce of payments at record {} after 300 ms",
                  make.number(3, 10)),
      "error NOT_ENOUGH_REPLICAS Produce of payments at record 25 after 1200 ms",
      fmt::format("refuse Produce of payments at record {} times 2",
                  WordMaker(seed).number(35, 48)),
      fmt::format("lose Produce of payments at record {}", make.number(55, 75))};
  return data;
}

const Exchange* lost_answer(const Model& model) {
  return model.fault(model.run.faults.size() - 1);
}

// Empty if the request met no fault.
Message fault_of(const Model& model, const Record& attempt) {
  return model.exchanges.at(attempt.frame - 1).fault.empty() ? Message() : model.fault_line(attempt.frame);
}

ExpectedTopic expected_payments(const Model& model) {
  return {.topic = topic_name,
          .records = with_values(model.run.list("payments")),
          .ordering = Ordering::AsListed};
}

Message turn_idempotence_on(const Model& model) {
  return model.client == Client::FranzGo ? msg("Remove kgo.DisableIdempotentWrite()")
                                         : msg("Set {}", idempotence);
}

std::vector<Record> attempts_at(const Model& model, const std::optional<std::string>& payment) {
  std::vector<Record> sent = model.sent(topic_name);
  std::erase_if(sent, [&](const Record& record) { return record.value != payment; });
  return sent;
}

Finding all_are_stored(const Model& model) {
  const ExpectedTopic wanted = expected_payments(model);
  const Message expected =
      msg("all {} lines of payments.txt are in payments", wanted.records.size());
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    if (one.kind == Kind::Surplus) {
      finding.advice = msg("send each line as one record, unchanged, and nothing else");
      return;
    }
    const auto attempts = attempts_at(model, wanted.records[one.index].value);
    if (attempts.empty()) {
      finding.advice = msg("read the file to its end, and call {} there", terms::flush);
      return;
    }
    const Record& last = attempts.back();
    finding.fault = last.is_dropped ? fault_of(model, last) : Message();
    if (last.acks == 0) {
      finding.advice =
          msg("with acks=0 the broker never answers, so the client cannot know that it has to "
              "retry. Set {}",
              terms::acks_all);
    } else if (last.fate == Fate::Open || last.fate == Fate::Aborted) {
      finding.advice = msg("commit the transaction, or use none: this lab needs only idempotence");
    } else if (last.is_dropped && last.error == no_answer) {
      finding.advice =
          msg("without an answer, a payment may be stored or not. This one is not. Let an "
              "idempotent client retry it");
    } else {
      finding.advice =
          msg("the broker would accept the same batch a moment later. Let the client retry: look "
              "at {} and {}, and wait with {}",
              retries, delivery_timeout, terms::flush);
    }
  };
  return check_topic(model, wanted, expected, diagnose, {Kind::Surplus, Kind::Missing});
}

// Returns the first payment that a client without idempotence has stored again. A client repeats a
// stored batch only after its connection broke.
std::optional<Difference> plain_retry(const Model& model) {
  for (const Difference& one : differences(model, expected_payments(model))) {
    if (one.kind == Kind::Repeated && one.record.producer_id < 0 &&
        one.record.connection != one.earlier.connection) {
      return one;
    }
  }
  return std::nullopt;
}

// The first failed rule decides, so a reordered run would otherwise never show its duplicates.
void mention_duplicate(const Model& model, Finding& finding) {
  if (const auto repeat = plain_retry(model)) {
    finding.headline = msg("retries stored payments twice, and changed their order");
    finding.saw = joined({msg("frame {}: {} is at offset {} and again at offset {}",
                              repeat->record.frame, shown(repeat->record.value.value_or("")),
                              repeat->earlier.offset, repeat->record.offset),
                          finding.saw},
                         "; ");
    finding.records.insert(finding.records.begin(),
                           {as_found(repeat->earlier), as_found(repeat->record)});
  }
}

Finding order_is_kept(const Model& model) {
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    const Record first = attempts_at(model, one.record.value).at(0);
    if (first.frame == one.record.frame ||
        first.frame >= attempts_at(model, one.earlier.value).at(0).frame) {
      finding.advice =
          msg("the payments arrived in this order before any retry. Send them in the order of the "
              "file, with one producer");
      return;
    }
    finding.fault = fault_of(model, first);
    if (first.producer_id >= 0 && first.producer_id == one.earlier.producer_id &&
        first.frame == model.sent(topic_name).front().frame) {
      finding.advice =
          msg("the broker refused this producer's first batch, so it did not know which sequence "
              "to expect. Wait for the first payment's delivery report, then send the others");
      return;
    }
    mention_duplicate(model, finding);
    finding.advice = first.producer_id < 0
                         ? msg("while one batch waits for its retry, the client sends the next "
                               "ones. An idempotent producer keeps the order. {}",
                               turn_idempotence_on(model)).as_lesson("ordered-retries")
                         : msg("idempotence keeps the order only within one producer. Use one, and "
                               "leave the retries to it");
  };
  Finding finding = check_topic(model, expected_payments(model),
                                msg("payments are in the order of payments.txt"), diagnose,
                                {Kind::Misordered});
  // The run goes on until the last fault has shown its effect, too.
  finding.final = finding.final && (model.end || plain_retry(model));
  return finding;
}

// The request that settles whether the batch with the lost answer is stored: its retry, or a look at
// the log before the next payment. 0: none.
Frame settling_request(const Model& model, const Record& in_doubt) {
  if (const Frame retry = attempts_at(model, in_doubt.value).back().frame; retry > in_doubt.frame) {
    return retry;
  }
  const auto sent = model.sent(topic_name);
  const auto next =
      std::ranges::find_if(sent, [&](const Record& one) { return one.frame > in_doubt.frame; });
  const auto is_in_time = [&](const Fact& look) {
    return look.handled_us >= in_doubt.arrived_us &&
           (next == sent.end() || look.frame < next->frame);
  };
  for (const Fetch& fetch : model.fetches_from(topic_name)) {
    if (is_in_time(fetch) && fetch.high_watermark > in_doubt.offset) {
      return fetch.frame;
    }
  }
  for (const OffsetLookup& lookup : offset_lookups(model)) {
    if (is_in_time(lookup) && lookup.topic == topic_name && lookup.offset >= in_doubt.offset) {
      return lookup.frame;
    }
  }
  return {};
}

Finding retries_are_recognised(const Model& model) {
  const Message expected =
      msg("the retry has the same producer id and sequence, so that the broker recognizes it");
  const Exchange* lost = lost_answer(model);
  const Message fault = lost != nullptr ? model.fault_line(Frame{lost->frame}) : Message();
  if (const auto repeat = plain_retry(model)) {
    const Record& again = repeat->record;
    return fail_with(
        {expected,
         msg("frame {}: producer_id = {} (none); {} is at offset {} and again at offset {}",
             again.frame, again.producer_id, shown(*again.value), repeat->earlier.offset,
             again.offset),
         msg("without a producer id, the broker cannot tell a retry from a new payment. {}",
             turn_idempotence_on(model)),
         fault,
         {as_found(repeat->earlier), as_found(again)}},
        true);
  }
  const auto sent = model.sent(topic_name);
  const auto in_doubt = std::ranges::find_if(
      sent, [&](const Record& one) { return lost != nullptr && one.frame == lost->frame; });
  if (in_doubt == sent.end()) {
    return not_reached(expected);
  }
  const Frame settled = settling_request(model, *in_doubt);
  if (settled == 0) {
    return fail_with(
        {expected,
         msg("the client went on, and neither retried the batch (frame {}) nor read the log to "
             "check",
             in_doubt->frame),
         msg("this time only the answer was lost. If the request is lost, its payments are "
             "missing. The client cannot know which: let it retry"),
         fault});
  }
  return pass_with(expected, msg("no duplicate payment from a non-idempotent producer"), settled);
}

Finding program_sends_once(const Model& model) {
  const Message expected =
      msg("the program produces each payment once; the client does the retries");
  if (plain_retry(model)) {
    // Rule 08.3 has failed. Without sequence numbers, the program's repeats look like the client's.
    return not_reached(expected);
  }
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    const Record& first = one.earlier;
    const Record& again = one.record;
    if (first.producer_id < 0 || again.producer_id < 0) {
      finding.advice = msg("produce each payment once");
    } else if (first.producer_id != again.producer_id) {
      finding.advice =
          msg("a new producer gets a new producer id, so the broker treats its records as new "
              "payments. Use one producer, and wait for its delivery reports");
    } else {
      finding.saw =
          msg("frames {} and {}: {} has the sequence {} and then {}; it is at offset {} and again "
              "at offset {}",
              first.frame, again.frame, shown(*again.value), first.sequence, again.sequence,
              first.offset, again.offset);
      finding.advice =
          msg("a payment that your program produces again gets a new sequence. The broker treats "
              "it as a new payment. Wait for the delivery report instead");
    }
    finding.fault = fault_of(model, attempts_at(model, first.value).at(0));
  };
  return check_topic(model, expected_payments(model), expected, diagnose, {Kind::Repeated});
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {topic_name}, .commits = {topic_name}});
}

constexpr Rule lab_rules[] = {
    {"08.1", msgid("every payment is stored"),
     msgid("the payments were not stored as they are in the file"),
     msgid("In each run, the broker refuses one batch with NOT_ENOUGH_REPLICAS. It would\n"
           "accept the same batch a moment later. A client with retries turned off drops the\n"
           "batch. This rule looks for each line of payments.txt in the topic, and allows\n"
           "no other record there."),
     all_are_stored},
    {"08.2", msgid("retries do not change the order"),
     msgid("a retry changed the order of the payments"),
     msgid("The client sends the refused batch again after a pause. Meanwhile the broker\n"
           "appends other batches, so the retry comes after them. With only one request in\n"
           "flight this is less likely, but librdkafka may still send the next batch while\n"
           "the refused one waits. With an idempotent producer the broker keeps the order.\n"
           "It refuses a batch that comes too early with OUT_OF_ORDER_SEQUENCE_NUMBER, and\n"
           "the client retries that batch, too."),
     order_is_kept},
    {"08.3", msgid("a retry must not append twice"),
     msgid("a batch without an answer was not retried safely"),
     msgid("The broker appends a batch, and its answer is lost. For the client this looks\n"
           "the same as a lost request, so it has to send the batch again. With a plain\n"
           "producer, the broker then appends the batch a second time. An idempotent\n"
           "producer first asks for a producer id (InitProducerId), and numbers its records.\n"
           "The broker remembers the last five batches of each producer in each partition.\n"
           "It answers a repeated batch with the offsets that it already has."),
     retries_are_recognised},
    {"08.4", msgid("the program itself sends no payment twice"),
     msgid("the program sent a payment twice"),
     msgid("Idempotence protects the batches that the client sends again. If your program\n"
           "produces the same payment again, because a delivery report was slow, the record\n"
           "gets the next sequence. The broker has to treat it as a new payment. So wait for\n"
           "the delivery report."),
     program_sends_once},
    {"08.5", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode idempotence_lab() {
  return {.id = "08",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 35};
}

}  // namespace kraftlab
