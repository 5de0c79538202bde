// Plays a group transcript: requests to a GroupCoordinator as lines of text, and after each of them
// what came out of it.
//
//   > t=0 join A                       a request at a time; the clock first moves there
//     A <- MEMBER_ID_REQUIRED          replies, in order
//     log: group g generation 0 ...    records appended to __consumer_offsets
//
// Requests (options as key=value, defaults in brackets):
//   join A        [v=9 instance= session=10000 rebalance=60000 protocols=range type=consumer
//                  topics=t owns= client= id=known|none]    owns=t-0,t-1: a cooperative member
//   sync A        [gen=current A=part B=part ...]          v=5, the parts are the leader's word
//   heartbeat A   [gen=current id=current|first]
//   leave A B     [v=5 instance=x]                         instance= leaves without a member id
//   commit A      t-0=5 ...   [gen=current meta= v=9]      A may be -, who is no member
//                 producer=7  in the open transaction of this producer: TxnOffsetCommit
//   end 7         [as=commit|abort]    the marker of its transaction
//   fetch         t-0 ... | all   [stable]
//   delete-offsets t-0 ...         delete-group g ...         describe [g]      list [states=...]
//   causes [g]    why a classic group rebalanced the last time
//   topic-deleted t [unseen]       unseen: while no coordinator is active
//
// Members of streams groups: streams_transcript_fixture.cc. Share groups: share_transcript_fixture.cc.
//
// Members of consumer groups (consumer_transcript_fixture.cc) send only heartbeats. They do as they are
// told: each heartbeat confirms what the last answer said.
//   consume A     [topics=t pattern= assignor= instance= rack= rebalance=60000 id=known|new]   joins
//   beat A        [epoch=current topics= pattern= owns=told|t-0,t-1|- all]   all: says everything anew
//   quit A        [back]         leaves; a static member that will be back says so
//   consumers [g]                describes the group
//   topic t partitions=4         makes a topic, or more partitions; life=1 gives it another id
//
//   hold | release | fail ERROR    appends wait; all that wait are durable; all that wait failed
//   time-out                       all appends that wait reach offsets.commit.timeout.ms
//   restart [takes=0]              a new coordinator reads the log, in so many milliseconds
//   unload                         another broker leads the partition now
//   wall-clock -3600000            somebody sets the wall clock; t= goes on as before
// All of them take group=g. Members are shown by letter; A' is A's second member id.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/core/group/coordinator.h"
#include "tests/support/transcript.h"
#include "tests/unit/core/group/streams_model.h"
#include "tests/unit/core/test_time.h"

namespace kafka::test {

class GroupTranscript {
 public:
  GroupTranscript();

  // Runs one command and returns what came out of it.
  std::vector<std::string> play(const std::string& line);

  GroupSettings settings;  // changed by a line "settings key=value ..." before the first request
  // What to say of the records of an append, instead of showing each.
  std::function<std::vector<std::string>(const GroupAppend&, const GroupCoordinator&,
                                         const MetadataImage&)>
      watch;

 private:
  using Command = TranscriptCommand;
  struct Client {
    std::string member_id;
    int32_t generation = -1;  // in consumer groups, its epoch
    PartitionSet owned;
    std::string instance_id = {};
  };

  void start(int64_t loading_ms = 0);
  void run(Command command);
  void run_request(const Command& command);
  void change_settings(const Command& command);
  void advance_to(int64_t t);
  void drive(GroupOutput output);
  void append(const GroupAppend& append);
  void end_transaction(const Command& command);
  void finish(const GroupAppend& append, ErrorCode error);
  void restart();

  void join(const Command& command);
  void sync(const Command& command);
  void heartbeat(const Command& command);
  void leave(const Command& command);
  void commit(const Command& command);
  void fetch(const Command& command);
  void delete_offsets(const Command& command);
  void causes(const Command& command);
  void describe(const Command& command);
  void list(const Command& command);

  void stream(const Command& command);
  void describe_threads(const Command& command);
  void refuse_topic(const Command& command);
  void set_group_config(const Command& command);
  void show(const std::string& who, const StreamsGroupHeartbeatResponse& response);
  std::string text_of(const StreamsEpochRecord& record) const;
  std::string text_of(const TopologyRecord& record) const;
  std::string text_of(const StreamsMemberRecord& record) const;
  std::string text_of(const StreamsTargetEpochRecord& record) const;
  std::string text_of(const TargetTasksRecord& record) const;
  std::string text_of(const CurrentTasksRecord& record) const;

  void share(const Command& command);
  void share_offsets(const Command& command);
  void share_state(const Command& command);
  bool show_share_response(const std::string& who, const GroupResponse& response);
  std::string text_of(const ShareEpochRecord& record) const;
  std::string text_of(const ShareMemberRecord& record) const;
  std::string text_of(const ShareTargetEpochRecord& record) const;
  std::string text_of(const ShareTargetRecord& record) const;
  std::string text_of(const ShareAssignmentRecord& record) const;
  std::string text_of(const SharePartitionsRecord& record) const;

  void consume(const Command& command);
  void beat(const Command& command);
  void quit(const Command& command);
  void describe_consumers(const Command& command);
  void make_topic(const Command& command);
  void send_heartbeat(const std::string& who, ConsumerGroupHeartbeatRequest request);
  void show(const std::string& who, const ConsumerGroupHeartbeatResponse& response);
  std::string text_of(const PartitionSet& partitions) const;
  std::string text_of(const std::vector<std::string>& topics, const std::string& pattern) const;
  std::string text_of(const GroupEpochRecord& record) const;
  std::string text_of(const PartitionMetadataRecord& record) const;
  std::string text_of(const MemberRecord& record) const;
  std::string text_of(const TargetEpochRecord& record) const;
  std::string text_of(const TargetAssignmentRecord& record) const;
  std::string text_of(const CurrentAssignmentRecord& record) const;
  std::string text_of(const PatternRecord& record) const;

  ReplyTo ask(const std::string& who, int16_t version);
  void say(const std::string& line);
  void show(const GroupReply& reply);
  void show(const GroupRecord& record);
  void note_member_id(const std::string& who, const std::string& member_id);
  std::string letter_of(const std::string& member_id) const;
  std::string group_of(const Command& command) const;

  std::unique_ptr<SeededRandom> random_;
  std::unique_ptr<GroupCoordinator> coordinator_;
  MetadataImage image_;
  TestTime now_ms_{0};
  bool holding_ = false;
  std::deque<GroupAppend> held_;
  Bytes log_;  // what is durable, as batches
  int64_t log_end_ = 0;
  std::map<std::string, Client> clients_;
  std::map<std::string, std::string> letters_;  // member id -> how to show it
  std::map<std::string, StreamThread> threads_;
  std::map<std::string, int> ids_given_;
  std::map<uint64_t, std::string> asked_;  // ReplyTo::sequence -> who
  uint64_t next_sequence_ = 1;
  std::vector<std::string> out_;
};

}  // namespace kafka::test
