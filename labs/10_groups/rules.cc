// Lab 10, the rules: three packers share four partitions of parcels as one group. One comes late,
// one dies, and one parcel takes longer than a member may be silent.
//
// The note they teach: labs/10_groups/README.md.
#include "labs/10_groups/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "labs/10_groups/membership.h"
#include "labs/10_groups/packing.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/model/murmur2.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

constexpr int parcels_each = 22;  // in a partition
constexpr uint64_t slow_ms = 4500;
constexpr size_t death_fault = 1;  // of the planned faults

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "10", .seed = seed};
  std::vector<int> have(partition_count, 0);
  const int slow_partition = static_cast<int>(make.number(0, partition_count - 1));
  const int slow_place = static_cast<int>(make.number(12, parcels_each - 1));
  auto& parcels = data.lists["parcels"];
  while (parcels.size() < static_cast<size_t>(partition_count * parcels_each)) {
    const std::string street = make.word(6);
    const int partition = partition_of(street, partition_count);
    int& place = have[static_cast<size_t>(partition)];
    if (place < parcels_each) {
      const bool slow = partition == slow_partition && place == slow_place;
      parcels.push_back(fmt::format("{}:parcel {} takes {} ms", street, make.word(8),
                                    slow ? slow_ms : make.number(10, 25)));
      ++place;
    }
  }
  data.topics = {{.name = std::string(parcels_topic),
                  .partitions = partition_count,
                  .fill = "parcels",
                  .keyed = true},
                 {.name = std::string(packed_topic)}};
  data.faults = {
      fmt::format("mark Produce of packed at record {} then start 3", make.number(6, 10)),
      fmt::format("mute Produce of packed at record {}", make.number(24, 36))};
  data.together = true;
  data.broker = with_session_timeout(3'000);
  data.acts = {
      {{"CLIENT_ID", "packer-1"}}, {{"CLIENT_ID", "packer-2"}}, {{"CLIENT_ID", "packer-3"}}};
  return data;
}

bool has_joined(const std::vector<Join>& joins, const std::string& client, uint64_t before) {
  return std::ranges::any_of(
      joins, [&](const Join& join) { return join.client_id == client && join.frame < before; });
}

const std::string& client_of(const Model& model, uint64_t frame) {
  static const std::string none;
  const auto& client = model.exchanges.at(frame - 1).header.client_id;
  return client ? *client : none;
}

// The third comes when the work is well begun; whether it finds any is not its fault.
std::vector<std::string> first_clients(const Model& model) {
  return {model.run.acts.at(0).at("CLIENT_ID"), model.run.acts.at(1).at("CLIENT_ID")};
}

// The first who read parcels or wrote packed ones under a name that is no packer's.
std::optional<uint64_t> nameless_frame(const Model& model) {
  auto is_packer = [&](uint64_t frame) {
    const std::string& client = client_of(model, frame);
    return std::ranges::any_of(
        model.run.acts, [&](const Environment& act) { return act.at("CLIENT_ID") == client; });
  };
  for (int partition = 0; partition < partition_count; ++partition) {
    for (const FetchSeen& fetch : fetches_of(model, parcels_topic, partition)) {
      if (!is_packer(fetch.frame)) {
        return fetch.frame;
      }
    }
  }
  for (const SentRecord& record : sent_records(model, packed_topic)) {
    if (!is_packer(record.frame)) {
      return record.frame;
    }
  }
  return std::nullopt;
}

Finding members_join(const Model& model) {
  const Message expected =
      msg("packer-1, packer-2 and later packer-3 each join a group before they fetch");
  if (const auto frame = nameless_frame(model)) {
    return fail_with(
        {expected,
         msg("frame {}: a client called {}", *frame, shown(client_of(model, *frame))),
         msg("set client.id to $CLIENT_ID, in the consumer and in the producer, so the grader "
             "recognizes the packer"),
         {}},
        true);
  }
  const auto joins = joins_of(model);
  for (int partition = 0; partition < partition_count; ++partition) {
    for (const FetchSeen& fetch : fetches_of(model, parcels_topic, partition)) {
      const std::string& client = client_of(model, fetch.frame);
      if (!has_joined(joins, client, fetch.frame)) {
        return fail_with({expected,
                          msg("frame {}: {} reads partition {}, and is in no group", fetch.frame,
                              client, partition),
                          msg("call subscribe() to join the group. With assign(), nobody takes "
                              "over the partitions of a packer that dies"),
                          {}},
                         true);
      }
    }
  }
  const Exchange* death = model.fault(death_fault);
  for (const std::string& client : first_clients(model)) {
    const bool was_killed = death != nullptr && death->header.client_id == client;
    if (!was_killed && !has_joined(joins, client, UINT64_MAX)) {  // a killed one had no time
      return fail_with(
          {expected,
           msg("{} joined no group", client),
           msg("subscribe to parcels, with client.id = $CLIENT_ID, and poll until SIGTERM comes"),
           {}});
    }
  }
  return pass_with(expected, plural("{} request to join", "{} requests to join", joins.size()));
}

Finding one_group(const Model& model) {
  const Message expected = msg("all packers are members of one group");
  std::optional<Join> first;
  for (const Join& join : joins_of(model)) {
    if (first && join.group != first->group) {
      return fail_with(
          {expected,
           msg("frame {}: {} joins {}; frame {}: {} joins {}", first->frame, first->client_id,
               shown(first->group), join.frame, join.client_id, shown(join.group)),
           msg("each group gets every parcel. The members of one group share them: use the same "
               "group.id in all programs"),
           {}},
          true);
    }
    first = first.value_or(join);
  }
  return pass_with(expected, first ? verbatim(shown(first->group)) : msg("nobody joined"));
}

Finding nobody_is_idle(const Model& model) {
  const Message expected =
      msg("no generation has more members than parcels has partitions ({})", partition_count);
  size_t most = 0;
  for (const Join& join : joins_of(model)) {
    if (join.members > static_cast<size_t>(partition_count)) {
      return fail_with(
          {expected,
           msg("frame {}: generation {} has {} members", join.frame, join.generation, join.members),
           msg("in a group, each partition has one reader. With more members than partitions, some "
               "get none. One consumer in each program is enough"),
           {}},
          true);
    }
    most = std::max(most, join.members);
  }
  return pass_with(expected, msg("at most {} members", most));
}

Finding nobody_is_evicted(const Model& model) {
  const Message expected =
      msg("the packer of the parcel that takes {} ms stays in the group", slow_ms);
  const auto evictions = dropouts_of(model);
  if (evictions.empty()) {
    return pass_with(expected, msg("no running member left the group or was removed"));
  }
  const Dropout& first = evictions.front();
  const Message saw = msg("frame {}: {} {}", first.frame, first.client, first.how);
  int32_t patience = 0;
  int32_t session = 0;
  std::string_view request;
  for (const Join& join : joins_of(model)) {
    if (join.client_id == first.client && join.frame < first.frame) {
      patience = join.rebalance_timeout_ms;
      session = join.session_timeout_ms;
      request = join.request;
    }
  }
  if (!first.left && patience > static_cast<int32_t>(slow_ms) && session == 0) {
    return fail_with(
        {expected,
         saw,
         msg("the coordinator got no heartbeat for {} ms. With group.protocol=consumer the broker "
             "sets this time. The client sends heartbeats while your program polls or works: do "
             "not suspend the whole process",
             session_timeout_of(model.run)),
         {}},
        true);
  }
  if (!first.left && patience > static_cast<int32_t>(slow_ms)) {
    return fail_with(
        {expected,
         msg("{}; its JoinGroup said session.timeout.ms = {}", saw, session),
         msg("the coordinator got no heartbeat in that time. The client sends one every "
             "heartbeat.interval.ms. Set it to a third of session.timeout.ms or less"),
         {}},
        true);
  }
  return fail_with(
      {expected,
       msg("{}; its {} said {} ms", saw, request, patience),
       msg("if your program does not poll for max.poll.interval.ms, its client leaves the group. "
           "Another packer then repeats the parcel. Set it above the time of the slowest parcel. "
           "Or pack in another thread, pause the partitions, and continue polling"),
       {}},
      true);
}

Finding all_are_packed(const Model& model) {
  const auto& parcels = model.run.list("parcels");
  const auto packed = packed_times(model);
  const Message expected =
      msg("all {} parcels are in packed, also those of the killed packer", parcels.size());
  std::vector<std::string> missing;
  for (const std::string& line : parcels) {
    if (!packed.contains(line.substr(line.find(':') + 1))) {
      missing.push_back(line);
    }
  }
  if (missing.empty()) {
    return pass_with(expected, msg("all {} are there", parcels.size()));
  }
  const std::string key = missing[0].substr(0, missing[0].find(':'));
  const int32_t partition = partition_of(key, partition_count);
  int64_t place = 0;  // of the missing one in its partition
  for (const std::string& line : parcels) {
    if (line == missing[0]) {
      break;
    }
    place += partition_of(line.substr(0, line.find(':')), partition_count) == partition ? 1 : 0;
  }
  for (const CommitSeen& commit : commits_of(model, parcels_topic)) {
    if (commit.error == 0 && commit.partition == partition && commit.offset > place) {
      return fail_with({expected,
                        msg("frame {}: OffsetCommit {} of partition {}, so nobody reads offset {} "
                            "again; but {} is not in packed",
                            commit.frame, commit.offset, partition, place,
                            shown(missing[0].substr(missing[0].find(':') + 1))),
                        msg("pack first, then commit. The next reader of the partition starts at "
                            "the last commit"),
                        model.fault_line(death_fault)});
    }
  }
  const auto joins = joins_of(model);
  const int32_t session = joins.empty() ? 0 : joins.back().session_timeout_ms;
  return fail_with(
      {expected,
       msg("{} of {} are missing; the first is {} of partition {}", missing.size(), parcels.size(),
           shown(missing[0].substr(missing[0].find(':') + 1)), partition),
       model.fault(death_fault) != nullptr && session > 10'000
           ? msg("nobody reads the partitions of the killed packer until its session.timeout.ms "
                 "({} ms) is over",
                 session)
           : msg("let the program run until SIGTERM comes: it may have to take over partitions"),
       model.fault_line(death_fault)});
}

Finding work_is_committed(const Model& model) {
  const Message expected =
      msg("the group commits up to the end of each partition, and packs few parcels twice");
  std::map<int32_t, CommitSeen> last;
  std::map<int32_t, CommitSeen> refused;  // since the last that was done
  for (const CommitSeen& commit : commits_of(model, parcels_topic)) {
    if (commit.error == 0) {
      last[commit.partition] = commit;
      refused.erase(commit.partition);
    } else if (commit.error > 0) {
      refused[commit.partition] = commit;
    }
  }
  size_t repeated = 0;
  for (const auto& [value, times] : packed_times(model)) {
    repeated += times > 1 ? 1 : 0;
  }
  if (repeated * 3 > model.run.list("parcels").size()) {
    return fail_with({expected, msg("{} parcels are in packed more than once", repeated),
                      msg("after a rebalance, the next reader of a partition starts at the last "
                          "commit. Commit after each parcel"),
                      model.fault_line(death_fault)},
                     true);
  }
  for (int32_t partition = 0; partition < partition_count; ++partition) {
    const auto found = last.find(partition);
    const bool at_end = found != last.end() && found->second.offset == parcels_each;
    if (const auto no = refused.find(partition); !at_end && no != refused.end()) {
      return fail_with({expected,
                        msg("frame {}: the commit of offset {} in partition {} failed with {}, and "
                            "none followed",
                            no->second.frame, no->second.offset, partition,
                            kafka::name(static_cast<ErrorCode>(no->second.error))),
                        msg("the broker refuses commits while the group rebalances. Wait for the "
                            "answer. If it is an error, commit again after the next poll"),
                        {}});
    }
    if (!at_end) {
      return fail_with(
          {expected,
           found == last.end()
               ? msg("nobody committed partition {}", partition)
               : msg("frame {}: in partition {}, the last commit is {} of {}", found->second.frame,
                     partition, found->second.offset, parcels_each),
           msg("commit the offset after each packed parcel, before the next poll"),
           {}});
    }
  }
  return pass_with(expected, plural("{} parcel packed twice", "{} parcels packed twice", repeated));
}

Finding packing_takes_its_time(const Model& model) {
  const Message expected =
      msg("a packer gets a parcel, waits for its packing time, and sends it to packed");
  const auto hasty = first_hasty(model);
  if (!hasty) {
    return pass_with(expected, msg("every parcel took its time"));
  }
  const Message seen =
      msg("frame {}: {} sends {}", hasty->frame, hasty->packer, shown(hasty->parcel));
  return fail_with({expected,
                    hasty->after_ms ? msg("{}, {} ms after it got it", seen, *hasty->after_ms)
                                    : msg("{}, but the broker had not sent it that parcel", seen),
                    hasty->after_ms ? msg("packing is the work of this lab. Sleep for the time in "
                                          "the parcel's value, then send it to packed")
                                    : msg("take the parcels from the topic, not from a file"),
                    {}},
                   true);
}

constexpr Rule lab_rules[] = {
    {"10.1", msgid("each packer joins a group"),
     msgid("subscribe() sends a JoinGroup request (API key 11), or a ConsumerGroupHeartbeat\n"
           "(68) with group.protocol=consumer. Then the new member gets partitions to read.\n"
           "A consumer that calls assign() is in no group. When it dies, nobody reads its\n"
           "partitions.\n"
           "Read on: broker/handlers/11_join_group.cc"),
     members_join},
    {"10.2", msgid("all packers are in one group"),
     msgid("Every group gets every record. In a group, each partition has one reader. If\n"
           "each packer has its own group, each packs every parcel.\n"
           "Read on: notes/consumer_group.md"),
     one_group},
    {"10.3", msgid("no member is idle"),
     msgid("In a group, each partition has one reader. So with four partitions, the fifth\n"
           "member has nothing to do, and every rebalance has to wait for it.\n"
           "Read on: notes/groups.md"),
     nobody_is_idle},
    {"10.4", msgid("no member leaves because of the slow parcel"),
     msgid("A thread of the client sends heartbeats, which only say that the process is\n"
           "alive. If the program does not call poll() for max.poll.interval.ms, the client\n"
           "leaves the group. Another member gets the partition, reads the same slow record,\n"
           "and leaves as well.\n"
           "Read on: broker/handlers/13_leave_group.cc"),
     nobody_is_evicted},
    {"10.5", msgid("the others pack the parcels of the killed packer"),
     msgid("A killed process does not leave the group. The coordinator waits for\n"
           "session.timeout.ms without a heartbeat, and then starts a rebalance. The others\n"
           "continue from the committed offset.\n"
           "Read on: broker/handlers/12_heartbeat.cc"),
     all_are_packed},
    {"10.6", msgid("packed parcels are committed"),
     msgid("After a rebalance, the new reader of a partition starts at the last commit.\n"
           "Without commits, it starts at the beginning.\n"
           "Read on: broker/handlers/08_offset_commit.cc"),
     work_is_committed},
    {"10.7", msgid("packing takes the parcel's full time"),
     msgid("The lab is about a group whose members are busy. If packing takes no time, no\n"
           "member is ever slow. The broker knows when it sent a parcel to a packer, and\n"
           "when the packer sent it to `packed`. The difference must be at least the time in\n"
           "the parcel's value.\n"
           "Read on: notes/consumer_group.md"),
     packing_takes_its_time},
};

}  // namespace

LabCode groups_lab() {
  return {"10", make_data, lab_rules};
}

}  // namespace kraftlab
