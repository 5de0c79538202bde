// Plays a transaction transcript: requests to a TransactionCoordinator as lines of text, and after each of
// them what came out of it. Partitions are named topic-index; brokers are numbers, and 1 leads all
// partitions at first.
//
//   > t=0 init A                             a request at a time; the clock first moves there
//     log: app Empty 100/0                   a record appended to __transaction_state: producer id/epoch
//     A <- 100/0                             replies, in order
//
// Requests of the producer A, whose transactional id is app (options as key=value, defaults in brackets):
//   init A        [id=app timeout=60000 v=5 two-phase=0 go-on]
//                                 go-on: names its id and epoch, as after an error
//   add A t-0 ... [v=3]           v=4: the partition's leader asks for it      verify A t-0 ...
//   offsets A g                   the group's partition of __consumer_offsets (it has 1)
//   commit A | abort A    [v=5]   v=4: an old client, whose epoch stays
//   producer A 100/7              A thinks that these are its id and epoch
// Others:
//   describe app      list [states=Ongoing,Empty longer-than=1000 pattern=o.*]
//   hold | release | fail ERROR   appends wait; all that wait are durable; all that wait failed
//   markers hold | answer 1 [ERROR] | lost 1
//                                 leaders write markers at once, or wait for a word about broker 1
//   lead t-0 2                    broker 2 leads t-0 from now on (-1: nobody)      delete t-0
//   reboot 1                      broker 1 lost its power, and what it was asked
//   restart                       a new coordinator reads the log
//   unload                        another broker leads the partition now
//   was app Empty 100/32766       what the log says of an id before the first request
//   room 800                      bytes for all transactional ids
//   two-phase                     transaction.two.phase.commit.enable is true from now on
//   version 0                     the cluster's transaction.version
//   clock -3600000                somebody sets the wall clock back by an hour
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/core/txn/coordinator.h"
#include "broker/core/txn/marker_queue.h"
#include "tests/support/transcript.h"
#include "tests/unit/core/test_time.h"

namespace kafka::test {

class TransactionTranscript {
 public:
  TransactionTranscript();

  // Runs one command and returns what came out of it.
  std::vector<std::string> play(const std::string& line);

 private:
  using Command = TranscriptCommand;
  struct Client {
    std::string transactional_id = "app";
    ProducerIdentity producer = {};
  };

  void start();
  void run(const Command& command);
  bool run_request(const Command& command);
  bool run_world(const Command& command);
  void advance_to(int64_t t);
  void drive(TransactionOutput output);
  void finish(const TransactionAppend& append, ErrorCode error);
  void write_log(const TransactionAppend& append);
  void move_markers();
  void tell_metadata();
  void answer_markers(int32_t broker, ErrorCode error);

  void init(const Command& command);
  void add(const Command& command, bool verify_only);
  void end(const Command& command, bool commit);
  void was(const Command& command);
  void describe(const std::string& transactional_id);
  void list(const Command& command);

  ReplyTo ask(const std::string& who, int16_t version);
  void say(const std::string& line);
  void show(const TransactionReply& reply);

  TransactionSettings settings_;
  int16_t version_ = transaction_version::epoch_bumps;
  std::unique_ptr<TransactionCoordinator> coordinator_;
  std::unique_ptr<MarkerQueue> markers_;
  TestTime now_ms_{0};
  int32_t leader_epoch_ = 0;
  int64_t last_producer_id_ = 99;
  bool holding_ = false;
  std::deque<TransactionAppend> held_;
  bool holding_markers_ = false;
  std::map<int32_t, WriteTxnMarkersRequest> sent_markers_;  // by leader
  std::map<std::string, int32_t> leaders_;                  // of partitions that 1 does not lead
  std::map<int32_t, int64_t> reboots_;                      // of brokers
  Bytes log_;                                               // what is durable, as batches
  int64_t log_end_ = 0;
  std::map<std::string, Client> clients_;
  std::map<uint64_t, std::string> asked_;  // ReplyTo::sequence -> who
  uint64_t last_sequence_ = 0;
  std::vector<std::string> out_;
};

}  // namespace kafka::test
