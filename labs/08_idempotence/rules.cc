// Lab 08, the rules: payments through a broker that refuses one batch for a moment and loses one
// answer. What is stored, in which order, how often, and under which producer id and sequence.
//
// The note they teach: labs/08_idempotence/README.md.
#include "labs/08_idempotence/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view topic_name = "payments";
constexpr size_t refusal_fault = 0;  // the planned faults
constexpr size_t lost_answer_fault = 1;

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "08", .seed = seed};
  const uint64_t count = make.number(100, 140);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["payments"].push_back(
        fmt::format("payment {} of {} EUR", make.word(8), make.number(1, 900)));
  }
  data.topics = {{.name = std::string(topic_name)}};
  data.faults = {
      fmt::format("error NOT_ENOUGH_REPLICAS Produce of payments at record {} after 300 ms",
                  make.number(3, 12)),
      fmt::format("lose Produce of payments at record {}", make.number(55, 75))};
  return data;
}

// The second place of the first value that is stored twice, with its first; nothing if none does.
struct Repeat {
  StoredRecord first;
  StoredRecord second;
};

std::optional<Repeat> first_repeat(const Model& model, bool idempotent) {
  std::optional<Repeat> found;
  for (const auto& [value, places] : by_value(acknowledged_records(model, topic_name, 0))) {
    for (size_t i = 1; i < places.size(); ++i) {
      const bool both = places[0].producer_id >= 0 && places[i].producer_id >= 0;
      if (both == idempotent && (!found || places[i].offset < found->second.offset)) {
        found = {places[0], places[i]};
      }
    }
  }
  return found;
}

Finding all_are_stored(const Model& model) {
  const auto& payments = model.run.list("payments");
  const auto sent = sent_records(model, topic_name);
  const auto missing = missing_from(stored_records(model, topic_name), payments);
  const Message expected = msg("all {} lines of payments.txt are in payments", payments.size());
  if (missing.empty()) {
    return pass_with(expected, msg("all {} are there", payments.size()));
  }
  if (sent.empty()) {
    return fail_with(
        {expected,
         msg("no Produce request names payments"),
         msg("produce each line to payments, and call flush() before your program ends"),
         {}});
  }
  const SentRecord* last = last_sent(sent, missing.front());
  const bool was_refused = last != nullptr && last->acks != 0;
  return fail_with(
      {expected, missing_line(missing, payments.size(), sent),
       was_refused
           ? msg("the broker would accept the same batch a moment later. Let the client retry: "
                 "look at retries and delivery.timeout.ms (in librdkafka message.timeout.ms)")
       : last == nullptr ? msg("read the file to its end, and call flush() there")
                         : msg("with acks=0 the broker never answers, so the client cannot know "
                               "that it has to retry. Set acks=all"),
       was_refused ? model.fault_line(refusal_fault) : Message()});
}

Finding order_is_kept(const Model& model) {
  const auto& payments = model.run.list("payments");
  const Message expected = msg("payments are in the order of payments.txt");
  const auto places = by_value(acknowledged_records(model, topic_name, 0));
  const StoredRecord* before = nullptr;
  for (const std::string& payment : payments) {
    const auto found = places.find(payment);
    if (found == places.end()) {
      continue;  // rule 1 has said so
    }
    const StoredRecord& here = found->second.front();
    if (before != nullptr && here.offset < before->offset) {
      return fail_with({expected,
                        msg("frame {}: {} is at offset {}. The file has {} before it, but that is "
                            "at offset {} (frame {})",
                            here.frame, shown(payment), here.offset, shown(*before->value),
                            before->offset, before->frame),
                        msg("while one batch waits for its retry, the client sends the next ones. "
                            "An idempotent producer keeps the order: set enable.idempotence"),
                        model.fault_line(refusal_fault),
                        {as_found(here), as_found(*before)}});
    }
    before = &here;
  }
  return pass_with(expected, msg("they are"));
}

// After the lost answer somebody has to ask: the batch is sent once more, or the log is looked at.
bool anybody_asked(const Model& model, const Exchange& lost) {
  const auto sent = sent_records(model, topic_name);
  const auto in_doubt = std::ranges::find(sent, lost.frame, &SentRecord::frame);
  return in_doubt == sent.end() ||
         std::ranges::any_of(sent,
                             [&](const SentRecord& record) {
                               return record.frame > lost.frame && record.value == in_doubt->value;
                             }) ||
         std::ranges::any_of(model.exchanges, [&](const Exchange& exchange) {
           const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
           return exchange.frame > lost.frame &&
                  (api == kafka::ApiKey::Fetch || api == kafka::ApiKey::ListOffsets);
         });
}

Finding retries_are_recognised(const Model& model) {
  const Message expected =
      msg("the retry has the same producer id and sequence, so that the broker recognizes it");
  if (const auto repeat = first_repeat(model, false)) {
    return fail_with(
        {expected,
         msg("frame {}: producer_id = {} (none); {} is at offset {} and again at offset {}",
             repeat->second.frame, repeat->second.producer_id, shown(*repeat->second.value),
             repeat->first.offset, repeat->second.offset),
         msg("without a producer id, the broker cannot tell a retry from a new payment. Set "
             "enable.idempotence"),
         model.fault_line(lost_answer_fault),
         {as_found(repeat->first), as_found(repeat->second)}});
  }
  const Exchange* lost = model.fault(lost_answer_fault);
  if (lost != nullptr && !anybody_asked(model, *lost)) {
    return fail_with(
        {expected,
         msg("the client neither retried the batch of frame {} nor read the log to check",
             lost->frame),
         msg("this time only the answer was lost. If the request is lost, its payments are "
             "missing. The client cannot know which: let it retry"),
         model.fault_line(lost_answer_fault)});
  }
  return pass_with(expected, msg("no duplicate payment from a non-idempotent producer"));
}

Finding program_sends_once(const Model& model) {
  const Message expected =
      msg("the program produces each payment once; the client does the retries");
  if (const auto repeat = first_repeat(model, true)) {
    return fail_with(
        {expected,
         msg("frames {} and {}: {} has the sequence {} and then {}; it is at offset {} and again "
             "at offset {}",
             repeat->first.frame, repeat->second.frame, shown(*repeat->second.value),
             repeat->first.sequence, repeat->second.sequence, repeat->first.offset,
             repeat->second.offset),
         msg("a payment that your program produces again gets a new sequence. The broker treats it "
             "as a new payment. Wait for the delivery report instead"),
         model.fault_line(lost_answer_fault),
         {as_found(repeat->first), as_found(repeat->second)}});
  }
  return pass_with(expected, msg("{} of {} payments, each at one offset",
                                 by_value(acknowledged_records(model, topic_name, 0)).size(),
                                 model.run.list("payments").size()));
}

constexpr Rule lab_rules[] = {
    {"08.1", msgid("every payment is stored"),
     msgid("In each run, the broker refuses one batch with NOT_ENOUGH_REPLICAS. It would\n"
           "accept the same batch a moment later. A client with retries turned off drops the\n"
           "batch. This rule looks for each line of payments.txt in the Produce requests\n"
           "that the broker answered without an error.\n"
           "Read on: notes/request_path.md"),
     all_are_stored},
    {"08.2", msgid("retries do not change the order"),
     msgid("The client sends the refused batch again after a pause. Meanwhile the broker\n"
           "appends other batches, so the retry comes after them. With only one request in\n"
           "flight this is less likely, but librdkafka may still send the next batch while\n"
           "the refused one waits. With an idempotent producer the broker keeps the order.\n"
           "It refuses a batch that comes too early with OUT_OF_ORDER_SEQUENCE_NUMBER, and\n"
           "the client retries that batch, too.\n"
           "Read on: broker/core/log/producer_state.h"),
     order_is_kept},
    {"08.3", msgid("a retry must not append twice"),
     msgid("The broker appends a batch, and its answer is lost. For the client this looks\n"
           "the same as a lost request, so it has to send the batch again. With a plain\n"
           "producer, the broker then appends the batch a second time. An idempotent\n"
           "producer first asks for a producer id (InitProducerId), and numbers its records.\n"
           "The broker remembers the last five batches of each producer in each partition.\n"
           "It answers a repeated batch with the offsets that it already has.\n"
           "Read on: broker/handlers/22_init_producer_id.cc, broker/core/log/producer_state.h"),
     retries_are_recognised},
    {"08.4", msgid("the program leaves retrying to its client"),
     msgid("Idempotence protects the batches that the client sends again. If your program\n"
           "produces the same payment again, because a delivery report was slow, the record\n"
           "gets the next sequence. The broker has to treat it as a new payment. So wait for\n"
           "the delivery report.\n"
           "Read on: notes/idempotence.md"),
     program_sends_once},
};

}  // namespace

LabCode idempotence_lab() {
  return {"08", make_data, lab_rules};
}

}  // namespace kraftlab
