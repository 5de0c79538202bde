#include "labs/grader/story/story_builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>
#include <tuple>
#include <utility>

#include "labs/grader/story/call_faults.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// A Produce response that takes longer than this gets a row of its own, because much may happen in
// between.
constexpr int64_t late_answer_us = 100'000;
// The most batch attempts that a live recording remembers in order to recognize retries.
constexpr size_t batch_attempts_max = 20'000;

// Returns a Call with the fields that every API has. A fetch waits for records, so it gets the time
// of its response.
Call blank_call(const Exchange& exchange, const Fact& fact) {
  Call call{.node = fact.node, .api = static_cast<kafka::ApiKey>(exchange.header.api_key)};
  const bool waits = call.api == kafka::ApiKey::Fetch || call.api == kafka::ApiKey::ShareFetch;
  call.end_us = std::max({exchange.time_us, exchange.response_time_us, exchange.sent_time_us});
  call.time_us = waits ? call.end_us : exchange.time_us;
  call.scope = std::to_string(fact.incarnation) + ' ' + std::to_string(exchange.process.id);
  call.verb = kafka::name(call.api);
  call.is_unanswered = !exchange.response;
  return call;
}

// Splits a call in two: returns a row for the response, and leaves only the request in `call`.
Call split_late_answer(Call& call) {
  call.is_notable = true;
  Call late = call;
  late.is_late = true;
  late.verb = "Answer";
  late.facts = {fmt::format("after {} ms", (call.end_us - call.time_us) / 1000)};
  late.time_us = late.last_us = call.end_us;
  late.records = 0;
  late.sequence = -1;
  call.tone = Call::Tone::Wait;
  call.answer = "waits …";
  call.remark.clear();
  call.first = call.next = -1;
  call.end_us = call.time_us;
  return late;
}

bool is_preparation(const Model& model, const Fact& fact) {
  return fact.sender == Sender::Grader && model.end && fact.arrived_us < model.end->began_us;
}

// Returns whether the call is the grader's routine work: the run's preparation, or the
// InitProducerId of the new producer that it starts for each write.
bool is_graders_routine(const Model& model, const Call& call, const Fact& fact) {
  return is_preparation(model, fact) ||
         (fact.sender == Sender::Grader && call.api == kafka::ApiKey::InitProducerId);
}

// Returns whether the call is a routine DescribeQuorum, which health checks and the console's
// status panel repeat even during an election. In a lab, that request is a step of the learner's
// program, and so is not routine.
bool is_quorum_check(const Model& model, const Call& call) {
  const kafka::ErrorCode error{call.error};
  return model.run.lab.empty() && call.api == kafka::ApiKey::DescribeQuorum && call.fault.empty() &&
         (error == kafka::ErrorCode::None || error == kafka::ErrorCode::NotLeaderOrFollower);
}

// A broker's first fetch of the metadata log has epoch 0, and learns the real one from the error.
bool is_first_metadata_fetch(const Model& model, const Exchange& exchange, const Call& call) {
  return model.run.lab.empty() && exchange.listener == "CONTROLLER" && call.is_by_node() &&
         call.fault.empty() && kafka::ErrorCode{call.error} == kafka::ErrorCode::FencedLeaderEpoch;
}

// One mark stands for all that the grader did before the first program began.
Mark preparation_mark(const Model& model) {
  Mark mark{.text = "Prepared by the lab"};
  for (const Fact& request : model.requests) {
    if (is_preparation(model, request)) {
      mark.time_us = std::max(mark.time_us, request.handled_us);
    }
  }
  for (const AdminChange& change : model.changes) {
    if (!is_preparation(model, change) || change.api != kafka::ApiKey::CreateTopics ||
        change.error != 0) {
      continue;
    }
    std::string& line = mark.list.emplace_back(change.topic);
    const auto add = [&](int64_t count, const char* noun) {
      line += count > 0 ? " · " + counted(static_cast<size_t>(count), noun) : "";
    };
    add(change.partitions, "partition");
    add(change.replication_factor > 1 ? change.replication_factor : 0, "replica");
    add(std::ranges::count_if(model.records,
                              [&](const Record& record) {
                                return is_preparation(model, record) && record.is_committed() &&
                                       record.topic == change.topic;
                              }),
        "record");
  }
  return mark;
}

void note_retried_calls(std::deque<Moment>& moments) {
  std::set<std::pair<uint64_t, std::string>> retried;
  for (const Moment& moment : moments) {
    if (const Call* call = std::get_if<Call>(&moment); call != nullptr && call->retry_of != 0) {
      retried.emplace(call->retry_of, call->object);
    }
  }
  for (Moment& moment : moments) {
    if (Call* call = std::get_if<Call>(&moment); call != nullptr && !retried.empty()) {
      call->is_retried = retried.contains({call->frames.front(), call->object});
    }
  }
}

// Returns the clients' names in the order of their first rows, except that numbered names stay
// together: "packer-2" follows "packer-1".
std::vector<std::string> clients_in_rows(const std::vector<StoryRow>& rows) {
  std::map<std::string, size_t> stems;
  std::set<std::tuple<size_t, size_t, std::string>> sorted;
  for (const StoryRow& row : rows) {
    const Call* call = row.call();
    if (call != nullptr && call->who.starts_with(client_speaker_prefix)) {
      const std::string name = call->who.substr(client_speaker_prefix.size());
      const std::string stem = name.substr(0, name.find_last_not_of("0123456789") + 1);
      sorted.emplace(stems.try_emplace(stem, stems.size()).first->second, name.size(), name);
    }
  }
  std::vector<std::string> clients;
  clients.reserve(sorted.size());
  for (const auto& [stem, length, name] : sorted) {
    clients.push_back(name);
  }
  return clients;
}

}  // namespace

void StoryBuilder::note(const kafka::evidence::Entry& entry) {
  if (entry.type == kafka::evidence::Type::Disconnection) {
    participants_.note_closed(entry.connection, entry.time_us);
  } else if (entry.type == kafka::evidence::Type::Deed || is_of_quorum(entry)) {
    noted_.push_back(entry);
  }
}

std::vector<Mark> StoryBuilder::take_quorum_marks() {
  std::vector<Mark> marks;
  for (const kafka::evidence::Entry& entry : quorum_entries(std::exchange(noted_, {}))) {
    const auto step = quorum_.take(entry);
    if (step && step->is_in_stories() && quorum_.state().voters().size() > 1) {
      marks.push_back(step->mark());
    }
  }
  return marks;
}

// Returns whether the quorum's marks already cover this call: a vote, or a request that reached a
// controller after its epoch had ended.
bool StoryBuilder::is_told_by_quorum(const Exchange& exchange, const Call& call) const {
  using enum kafka::ErrorCode;
  const kafka::ErrorCode error{call.error};
  const bool is_stale = exchange.listener == "CONTROLLER" &&
                        (error == FencedLeaderEpoch || error == UnknownLeaderEpoch ||
                         error == NotLeaderOrFollower || error == NotController);
  return quorum_.state().voters().size() > 1 && call.is_by_node() && call.fault.empty() &&
         call.rules.empty() && (call.api == kafka::ApiKey::Vote || is_stale);
}

void StoryBuilder::tell(const Model& piece, std::span<const uint64_t> frames,
                        const RulesByFrame& rules, const std::function<void(Moment)>& told) {
  for (const auto& [id, name] : piece.topic_names) {
    messages_.learn(id, name);
  }
  if (attempts_.size() > batch_attempts_max) {
    attempts_.clear();
  }
  const std::vector<std::string> speakers = participants_.of(piece);
  const CallFaults faults(piece);
  CallReader reader(piece, messages_, attempts_);
  std::deque<Moment> moments;
  for (Mark& mark : take_quorum_marks()) {
    moments.emplace_back(std::move(mark));
  }
  if (Mark prepared = preparation_mark(piece); !prepared.list.empty()) {
    moments.emplace_back(std::move(prepared));
  }
  for (size_t i = 0; i < piece.exchanges.size(); ++i) {
    const Exchange& exchange = piece.exchanges[i];
    Call like = blank_call(exchange, piece.requests[i]);
    like.frames = {frames.empty() ? exchange.frame : frames[i]};
    like.who = speakers[i];
    if (const auto found = rules.find(like.frames.front()); found != rules.end()) {
      like.rules = found->second;
    }
    for (Call& call : reader.of(exchange, like)) {
      faults.apply(exchange, call);
      call.last_us = call.time_us;
      call.is_routine = (call.is_routine || is_graders_routine(piece, call, piece.requests[i])) &&
                        call.error == 0 && call.fault.empty() && call.rules.empty();
      call.is_routine = call.is_routine || is_quorum_check(piece, call) ||
                        is_first_metadata_fetch(piece, exchange, call) ||
                        is_told_by_quorum(exchange, call);
      if (call.api == kafka::ApiKey::Produce && !call.is_routine &&
          call.end_us - call.time_us > late_answer_us) {
        moments.emplace_back(split_late_answer(call));
      }
      moments.emplace_back(std::move(call));
    }
  }
  note_retried_calls(moments);
  for (Mark& mark : marks_.take(piece, speakers)) {
    moments.emplace_back(std::move(mark));
  }
  std::multimap<int64_t, Moment*> by_time;
  for (Moment& moment : moments) {
    by_time.emplace_hint(by_time.end(), time_of_moment(moment), &moment);
  }
  for (const auto& [time_us, moment] : by_time) {
    told(std::move(*moment));
  }
}

void make_plain(Story& story) {
  using kafka::ApiKey;
  std::erase_if(story.rows,
                [](const StoryRow& row) { return row.mark() && !row.mark()->group.empty(); });
  for (StoryRow& row : story.rows) {
    if (Call* call = std::get_if<Call>(&row.moment)) {
      const bool is_taught = call->api == ApiKey::CreateTopics || call->api == ApiKey::Produce ||
                             call->api == ApiKey::Fetch;
      call->is_routine =
          call->is_routine || !(is_taught || call->went_wrong() || !call->rules.empty());
      call->sequence = -1;
    }
  }
}

Story story_of(const Model& model, std::span<const Finding> findings,
               std::span<const kafka::evidence::Entry> entries) {
  RulesByFrame rules;
  for (const Finding& finding : findings) {
    for (const uint64_t frame : judged_frames_of(finding)) {
      rules[frame].push_back(finding.rule);
    }
  }
  StoryBuilder builder(model.run);
  for (const kafka::evidence::Entry& entry : entries) {
    builder.note(entry);
  }
  RowMerger folder;
  builder.tell(model, {}, rules, [&](Moment moment) { folder.add(std::move(moment)); });
  Story story{.rows = folder.take()};
  story.clients = clients_in_rows(story.rows);
  return story;
}

}  // namespace kraftlab
