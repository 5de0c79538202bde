#include "tests/unit/core/txn/transaction_transcript_fixture.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "broker/core/coordinator/loader.h"
#include "protocol/record_batch.h"

namespace kafka::test {

namespace {

std::string text_of(const ProducerIdentity& producer) {
  return fmt::format("{}/{}", producer.id, producer.epoch);
}

std::string text_of(const TransactionPartitions& partitions) {
  std::string text;
  for (const auto& [topic, indexes] : partitions) {
    for (const int32_t index : indexes) {
      text += fmt::format(" {}-{}", topic, index);
    }
  }
  return text;
}

std::string text_of(const Transaction& transaction) {
  std::string text = fmt::format("{} {}{}", name(transaction.state),
                                 text_of(transaction.producer()), text_of(transaction.partitions));
  if (transaction.next_producer_id != no_producer_id) {
    text += fmt::format(", then {}", transaction.next_producer_id);
  }
  return text;
}

std::string error_text(int16_t code) {
  return std::string(name(static_cast<ErrorCode>(code)));
}

ErrorCode error_named(const std::string& text) {
  for (int16_t code = -1; code < 200; ++code) {
    if (error_text(code) == text) {
      return static_cast<ErrorCode>(code);
    }
  }
  ADD_FAILURE() << "no such error: " << text;
  return ErrorCode::UnknownServerError;
}

// "t-0" -> {t, 0}
std::pair<std::string, int32_t> partition_called(const std::string& text) {
  const size_t dash = text.rfind('-');
  return {text.substr(0, dash), std::stoi(text.substr(dash + 1))};
}

// "100/7" -> id 100, epoch 7
ProducerIdentity producer_called(const std::string& text) {
  const size_t slash = text.find('/');
  return {std::stoll(text.substr(0, slash)),
          static_cast<int16_t>(std::stoi(text.substr(slash + 1)))};
}

}  // namespace

// ---- the text

std::vector<std::string> TransactionTranscript::play(const std::string& line) {
  run(Command(line));
  return std::exchange(out_, {});
}

void TransactionTranscript::say(const std::string& line) {
  out_.push_back(line);
}

void TransactionTranscript::show(const TransactionReply& reply) {
  const std::string who = asked_.at(reply.to.sequence);
  std::visit(
      [&](const auto& response) {
        if constexpr (requires { response.results_by_topic_v3_and_below; }) {
          std::string text;
          const auto show_topics = [&](const auto& topics) {
            for (const auto& topic : topics) {
              for (const auto& partition : topic.results_by_partition) {
                text += fmt::format(" {}-{} {}", topic.name, partition.partition_index,
                                    error_text(partition.partition_error_code));
              }
            }
          };
          show_topics(response.results_by_topic_v3_and_below);
          for (const auto& transaction : response.results_by_transaction) {
            show_topics(transaction.topic_results);
          }
          say(fmt::format("{} <-{}", who, text));
        } else {
          std::string text = error_text(response.error_code);
          if constexpr (requires { response.producer_epoch; }) {
            if (response.producer_id != no_producer_id) {
              clients_[who].producer = {response.producer_id, response.producer_epoch};
              text = text_of(clients_[who].producer);
            }
          }
          say(fmt::format("{} <- {}", who, text));
        }
      },
      reply.response);
}

// ---- the world around the coordinator

TransactionTranscript::TransactionTranscript() {
  settings_.version = [this] { return version_; };
  settings_.new_producer_id = [this] { return ++last_producer_id_; };
}

void TransactionTranscript::start() {
  coordinator_ = std::make_unique<TransactionCoordinator>(settings_);
  markers_ = std::make_unique<MarkerQueue>(MarkerQueue::World{
      .leader_of =
          [this](const std::string& topic, int32_t partition) {
            const auto at = leaders_.find(fmt::format("{}-{}", topic, partition));
            return at == leaders_.end() ? 1 : at->second;
          },
      .life_of = [this](int32_t leader) { return reboots_[leader]; },
      .is_pending =
          [this](const DecidedTransaction& decided) { return coordinator_->is_pending(decided); }});
  sent_markers_.clear();
  coordinator_->set_partition_count(1);
  TransactionOutput none;
  CoordinatorLoader loader(coordinator_->begin_loading(0, leader_epoch_++, none), now_ms_);
  if (const auto loaded = loader.load(log_); !loaded) {
    say("load failed: " + loaded.error().message);
  }
  coordinator_->finish_loading(0, now_ms_);
}

void TransactionTranscript::advance_to(int64_t t) {
  const auto next = [&] {
    return std::min(coordinator_->next_deadline_ms(), markers_->next_deadline_ms());
  };
  while (next() <= t) {
    now_ms_ = std::max<int64_t>(now_ms_, next());
    TransactionOutput output;
    coordinator_->advance(now_ms_, output);
    if (!output.appends.empty()) {
      say(fmt::format("at t={}", now_ms_.steady));
    }
    drive(std::move(output));
  }
  now_ms_ = t;
}

void TransactionTranscript::drive(TransactionOutput output) {
  for (const TransactionReply& reply : output.replies) {
    show(reply);
  }
  for (const TransactionAppend& append : output.appends) {
    if (holding_) {
      held_.push_back(append);
    } else {
      finish(append, ErrorCode::None);
    }
  }
  move_markers();
}

void TransactionTranscript::finish(const TransactionAppend& append, ErrorCode error) {
  if (error == ErrorCode::None) {
    write_log(append);
  }
  TransactionOutput output;
  coordinator_->appended(append, error, now_ms_, output);
  drive(std::move(output));
}

void TransactionTranscript::write_log(const TransactionAppend& append) {
  BatchFields fields;
  fields.base_offset = log_end_;
  BatchBuilder builder(fields);
  for (const TransactionRecord& record : *append.records) {
    const KeyAndValue encoded = encode_transaction_record(record);
    builder.add(now_ms_.wall, encoded.key,
                encoded.value ? std::optional<BytesView>(*encoded.value) : std::nullopt);
    say(fmt::format("log: {} {}", record.transactional_id,
                    record.transaction ? text_of(*record.transaction) : "is forgotten"));
  }
  log_end_ += builder.count();
  builder.append_to(log_);
}

void TransactionTranscript::move_markers() {
  for (DecidedTransaction& decided : coordinator_->take_decided()) {
    markers_->add(std::move(decided), now_ms_);
  }
  for (auto& [leader, request] : markers_->next(now_ms_)) {
    for (const auto& marker : request.markers) {
      std::string partitions;
      for (const auto& topic : marker.topics) {
        for (const int32_t index : topic.partition_indexes) {
          partitions += fmt::format(" {}-{}", topic.name, index);
        }
      }
      say(fmt::format("markers to {}: {} {}/{} by coordinator {}:{}", leader,
                      marker.transaction_result ? "commit" : "abort", marker.producer_id,
                      marker.producer_epoch, marker.coordinator_epoch, partitions));
    }
    sent_markers_[leader] = std::move(request);
    if (!holding_markers_) {
      answer_markers(leader, ErrorCode::None);
    }
  }
  for (const DecidedTransaction& decided : markers_->take_complete()) {
    drive(coordinator_->complete(decided, now_ms_));
  }
}

void TransactionTranscript::tell_metadata() {
  for (const int32_t leader : markers_->leaders_moved(now_ms_)) {
    markers_->failed(leader, now_ms_);
  }
  move_markers();
}

void TransactionTranscript::answer_markers(int32_t broker, ErrorCode error) {
  WriteTxnMarkersResponse response;
  for (const auto& marker : sent_markers_[broker].markers) {
    auto& result = response.markers.emplace_back();
    result.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      auto& answers = result.topics.emplace_back();
      answers.name = topic.name;
      for (const int32_t index : topic.partition_indexes) {
        answers.partitions.push_back({index, static_cast<int16_t>(error)});
      }
    }
  }
  sent_markers_.erase(broker);
  for (const std::string& id : markers_->answered(broker, response, now_ms_)) {
    say(id + " is coordinated elsewhere");
  }
}

// ---- requests

void TransactionTranscript::run(const Command& command) {
  if (command.verb == "was") {
    return was(command);
  }
  if (!coordinator_) {
    start();
  }
  if (command.options.contains("t") || command.verb.empty()) {
    advance_to(command.number("t", now_ms_));
  }
  if (!command.verb.empty() && !run_request(command) && !run_world(command)) {
    say("unknown request: " + command.verb);
  }
}

void TransactionTranscript::was(const Command& command) {
  const ProducerIdentity producer = producer_called(command.word(2));
  const Transaction transaction{.producer_id = producer.id,
                                .producer_epoch = producer.epoch,
                                .timeout_ms = 60'000,
                                .state = transaction_state(command.word(1)).value()};
  const std::vector<TransactionRecord> records{{command.word(0), transaction}};
  write_log({.records = std::make_shared<const std::vector<TransactionRecord>>(records)});
}

bool TransactionTranscript::run_request(const Command& command) {
  if (command.verb == "init") {
    init(command);
  } else if (command.verb == "add" || command.verb == "verify") {
    add(command, command.verb == "verify");
  } else if (command.verb == "commit" || command.verb == "abort") {
    end(command, command.verb == "commit");
  } else if (command.verb == "offsets") {
    const Client& client = clients_[command.word(0)];
    AddOffsetsToTxnRequest request;
    request.transactional_id = client.transactional_id;
    request.producer_id = client.producer.id;
    request.producer_epoch = client.producer.epoch;
    request.group_id = command.word(1);
    drive(coordinator_->add_offsets(request, {{"__consumer_offsets", {0}}}, ask(command.word(0), 3),
                                    now_ms_));
  } else if (command.verb == "producer") {
    clients_[command.word(0)].producer = producer_called(command.word(1));
  } else if (command.verb == "describe") {
    describe(command.word(0));
  } else if (command.verb == "list") {
    list(command);
  } else {
    return false;
  }
  return true;
}

bool TransactionTranscript::run_world(const Command& command) {
  if (command.verb == "hold") {
    holding_ = true;
  } else if (command.verb == "release" || command.verb == "fail") {
    holding_ = false;
    const ErrorCode error = command.verb == "fail" ? error_named(command.word(0)) : ErrorCode::None;
    for (const TransactionAppend& append : std::exchange(held_, {})) {
      finish(append, error);
    }
  } else if (command.verb == "markers") {
    if (command.word(0) == "hold") {
      holding_markers_ = true;
      return true;
    }
    const int32_t broker = std::stoi(command.word(1));
    if (command.word(0) == "lost") {
      markers_->failed(broker, now_ms_);
    } else {
      answer_markers(broker,
                     command.words.size() > 2 ? error_named(command.word(2)) : ErrorCode::None);
    }
    move_markers();
  } else if (command.verb == "lead" || command.verb == "delete") {
    leaders_[command.word(0)] =
        command.verb == "lead" ? std::stoi(command.word(1)) : MarkerQueue::no_partition;
    tell_metadata();
  } else if (command.verb == "reboot") {
    ++reboots_[std::stoi(command.word(0))];
    tell_metadata();
  } else if (command.verb == "restart") {
    held_.clear();
    start();
    move_markers();
  } else if (command.verb == "unload") {
    TransactionOutput output;
    coordinator_->unload(0, output);
    drive(std::move(output));
  } else if (command.verb == "room") {
    settings_.bytes_max = static_cast<size_t>(std::stoi(command.word(0)));
    start();
  } else if (command.verb == "two-phase") {
    settings_.two_phase_commit = true;
    start();
  } else if (command.verb == "clock") {
    now_ms_.wall += std::stoi(command.word(0));
  } else if (command.verb == "version") {
    version_ = static_cast<int16_t>(std::stoi(command.word(0)));
  } else {
    return false;
  }
  return true;
}

ReplyTo TransactionTranscript::ask(const std::string& who, int16_t version) {
  asked_[++last_sequence_] = who;
  return {.connection_id = 1, .sequence = last_sequence_, .api_version = version};
}

void TransactionTranscript::init(const Command& command) {
  const std::string& who = command.word(0);
  Client& client = clients_[who];
  client.transactional_id = command.option("id", client.transactional_id);
  InitProducerIdRequest request;
  request.transactional_id = client.transactional_id;
  request.transaction_timeout_ms = static_cast<int32_t>(command.number("timeout", 60'000));
  request.enable2_pc = command.number("two-phase", 0) != 0;
  if (command.words.size() > 1) {
    request.producer_id = client.producer.id;
    request.producer_epoch = client.producer.epoch;
  }
  drive(coordinator_->init_producer(
      request, who, ask(who, static_cast<int16_t>(command.number("v", 5))), now_ms_));
}

void TransactionTranscript::add(const Command& command, bool verify_only) {
  const std::string& who = command.word(0);
  const Client& client = clients_[who];
  TransactionCoordinator::PartitionsRequest request;
  request.transactional_id = client.transactional_id;
  request.producer_id = client.producer.id;
  request.producer_epoch = client.producer.epoch;
  request.verify_only = verify_only;
  for (size_t i = 1; i < command.words.size(); ++i) {
    const auto [topic, partition] = partition_called(command.word(i));
    if (request.topics.empty() || request.topics.back().name != topic) {
      request.topics.push_back({topic, {}});
    }
    request.topics.back().partitions.push_back(partition);
  }
  const auto version = static_cast<int16_t>(command.number("v", verify_only ? 4 : 3));
  drive(coordinator_->add_partitions({request}, {}, ask(who, version), now_ms_));
}

void TransactionTranscript::end(const Command& command, bool commit) {
  const std::string& who = command.word(0);
  const Client& client = clients_[who];
  EndTxnRequest request;
  request.transactional_id = client.transactional_id;
  request.producer_id = client.producer.id;
  request.producer_epoch = client.producer.epoch;
  request.committed = commit;
  const auto version = static_cast<int16_t>(command.number("v", 5));
  drive(coordinator_->end(request, ask(who, version), now_ms_));
}

void TransactionTranscript::describe(const std::string& transactional_id) {
  const auto state = coordinator_->describe(transactional_id);
  if (state.error_code != 0) {
    return say(transactional_id + ": " + error_text(state.error_code));
  }
  std::string partitions;
  for (const auto& topic : state.topics) {
    for (const int32_t index : topic.partitions) {
      partitions += fmt::format(" {}-{}", topic.topic, index);
    }
  }
  say(fmt::format("{}: {} {}/{}{}, timeout {}, since {}", transactional_id, state.transaction_state,
                  state.producer_id, state.producer_epoch, partitions, state.transaction_timeout_ms,
                  state.transaction_start_time_ms));
}

void TransactionTranscript::list(const Command& command) {
  ListTransactionsRequest request;
  std::istringstream states(command.option("states", ""));
  for (std::string state; std::getline(states, state, ',');) {
    request.state_filters.push_back(state);
  }
  request.duration_filter = command.number("longer-than", -1);
  request.transactional_id_pattern = command.option("pattern", "");
  const ListTransactionsResponse response = coordinator_->list(request, now_ms_);
  for (const std::string& state : response.unknown_state_filters) {
    say("unknown state: " + state);
  }
  for (const auto& each : response.transaction_states) {
    say(fmt::format("{} {} {}", each.transactional_id, each.producer_id, each.transaction_state));
  }
  if (response.error_code != 0) {
    say(error_text(response.error_code));
  }
}

}  // namespace kafka::test
