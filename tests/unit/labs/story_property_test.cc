// Each row of a story, folded or not, agrees with the model. The checks read the words of the rows,
// as the page gets them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>

#include "labs/grader/model/share_view.h"
#include "labs/grader/story/live_story.h"
#include "labs/grader/verdict/recorded_run.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"
#include "protocol/inspect.h"
#include "tests/support/source_folder.h"
#include "tests/unit/labs/folder_fixture.h"
#include "tests/unit/labs/traffic_fixture.h"

namespace kraftlab {
namespace {

class StoryAudit {
 public:
  StoryAudit(const Model& model, const std::vector<Finding>& findings) : model_(model) {
    for (const Record& record : model.records) {
      note(record, "Produce", record.offset, record.offset + 1);
    }
    for (const Fetch& fetch : model.fetches) {
      if (fetch.next > fetch.first || fetch.error > 0) {
        note(fetch, fetch.replica < 0 ? "Fetch" : "Replicate", fetch.first, fetch.next);
      }
    }
    for (const Commit& commit : model.commits) {
      note(commit, "Commit", commit.offset, commit.offset + 1).group = commit.group;
    }
    for (const AcquiredRange& range : acquisitions_of(model)) {
      note(range, "ShareFetch", range.first, range.last + 1);
    }
    for (const AcknowledgedRange& range : acknowledgements_of(model)) {
      note(range, verb_of(range.type), range.first, range.last + 1);
    }
    for (const Finding& finding : findings) {
      for (const uint64_t frame : judged_frames_of(finding)) {
        rules_[frame].push_back(finding.rule);
      }
    }
  }

  // What the rows say and the model does not, and the other way round.
  std::string objections_to(const std::vector<StoryRow>& rows) {
    for (const StoryRow& told : rows) {
      const Json row = row_json(told);
      subject_ = json_line(row);
      for (const auto& [id, name] : model_.topic_names) {
        require(!subject_.contains(id.to_string()), "a topic's id");
      }
      if (row.contains("frames")) {
        check_requests(row);
        check_facts(row);
      }
    }
    for (const auto& [key, truth] : truths_) {
      subject_ = fmt::format("frame {}, {}", key.first, key.second);
      require(truth.is_told && truth.untold.empty(), "a fact without a row");
    }
    for (const Exchange& exchange : model_.exchanges) {
      subject_ = fmt::format("frame {}", exchange.frame);
      require(shown_.contains(exchange.frame), "a request without a row");
      for (const std::string& error : errors_of(exchange)) {
        require(shown_[exchange.frame].contains(error), "a hidden error");
      }
    }
    return objections_;
  }

 private:
  struct Truth {
    std::set<int64_t> untold;  // offsets
    int64_t facts = 0;
    int16_t error = 0;
    std::string group;
    bool is_told = false;
  };

  Truth& note(const auto& fact, const std::string& verb, int64_t first, int64_t next) {
    Truth& truth =
        truths_[{fact.frame, fmt::format("{} {}[{}]", verb, fact.topic, fact.partition)}];
    for (int64_t offset = first; offset >= 0 && offset < next; ++offset) {
      truth.untold.insert(offset);
    }
    ++truth.facts;
    truth.error = fact.error;
    return truth;
  }

  void require(bool holds, const char* objection) {
    objections_ += holds ? "" : fmt::format("{}: {}\n", objection, subject_);
  }

  static std::vector<std::string> errors_of(const Exchange& exchange) {
    const std::string field = "error_code\":";
    const std::string json = kafka::inspect(exchange.header.api_key, exchange.header.api_version,
                                            kafka::Direction::Response, kafka::Notation::Json,
                                            kafka::bytes_of(exchange.response.value_or("")));
    std::vector<std::string> errors;
    for (size_t at = json.find(field); at != std::string::npos; at = json.find(field, at + 1)) {
      if (const int code = std::stoi(json.substr(at + field.size(), 8)); code != 0) {
        errors.emplace_back(kafka::name(static_cast<kafka::ErrorCode>(code)));
      }
    }
    return errors;
  }

  // The first and the last offset that the words name; INT64_MAX for "onward".
  static std::pair<int64_t, int64_t> range_in(const std::string& words) {
    for (const std::string before : {" at ", "offset ", "offsets "}) {
      if (const size_t at = words.find(before); at != std::string::npos) {
        size_t digits = 0;
        const int64_t first = std::stoll(words.substr(at + before.size()), &digits);
        const std::string rest = words.substr(at + before.size() + digits);
        const std::string dash = "–";
        const int64_t last = rest.starts_with(dash) ? std::stoll(rest.substr(dash.size())) : first;
        return {first, rest.starts_with(" onward") ? INT64_MAX : last};
      }
    }
    return {0, -1};
  }

  void check_requests(const Json& row) {
    const auto sender_of = [&](uint64_t frame) {
      const Exchange& exchange = model_.exchanges.at(frame - 1);
      const Fact fact = model_.fact_of(exchange);
      return std::tuple(fact.sender, fact.incarnation, exchange.process.id, fact.node,
                        exchange.header.api_key);
    };
    const auto frames = row["frames"].get<std::vector<uint64_t>>();
    for (const uint64_t frame : frames) {
      require(sender_of(frame) == sender_of(frames[0]), "another program or request");
      require(row.value("rules", std::vector<std::string>()) == rules_[frame], "other rules");
      require(rules_[frame].empty() || (frames.size() == 1 && !row.contains("is_routine")),
              "a rule's frame is folded or hidden");
      shown_[frame] += row.contains("is_routine") ? "" : row["answer"].get<std::string>();
    }
  }

  void check_facts(const Json& row) {
    const std::string verb = row.contains("is_late") ? "Produce" : row["verb"].get<std::string>();
    const std::string ask = verb + " " + row["object"].get<std::string>();
    const std::string words = json_line(row["facts"]) + row["answer"].get<std::string>();
    const auto [first, last] = range_in(words);
    std::set<int64_t> offsets;
    std::set<std::pair<int16_t, std::string>> results;
    int64_t facts = 0;
    for (const uint64_t frame : row["frames"].get<std::vector<uint64_t>>()) {
      const auto found = truths_.find({frame, ask});
      if (found == truths_.end()) {
        require(last < first && verb != "Produce", "a frame of another partition");
        continue;
      }
      Truth& truth = found->second;
      for (auto at = truth.untold.lower_bound(first); at != truth.untold.end() && *at <= last;) {
        require(offsets.insert(*at).second || verb == "Commit" || last == INT64_MAX,
                "an offset twice");
        at = truth.untold.erase(at);
      }
      truth.is_told = true;
      facts += truth.facts;
      results.emplace(truth.error, truth.group);
      require(truth.error != 0 || row["tone"] != "error", "an error that never was");
    }
    require(results.size() <= 1, "different results or groups");
    require(last == INT64_MAX ? offsets.contains(first) : std::ssize(offsets) == last - first + 1,
            "offsets that these requests never had");
    require(row["verb"] != "Produce" || words.starts_with(fmt::format("[\"{} record", facts)),
            "another number of records");
  }

  const Model& model_;
  std::map<std::pair<uint64_t, std::string>, Truth> truths_;  // by frame and "Produce orders[0]"
  RulesByFrame rules_;
  std::map<uint64_t, std::string> shown_;  // the answers that are not routine
  std::string subject_;
  std::string objections_;
};

RecordedTraffic random_traffic(std::mt19937& random) {
  const auto below = [&](unsigned limit) { return static_cast<int>(random() % limit); };
  RecordedTraffic traffic;
  std::map<int, int64_t> fetched;
  std::map<int, int64_t> committed;
  for (int i = 0; i < 120; ++i) {
    traffic.client = below(5) == 0 ? 1 + random() % 3 : traffic.client;
    traffic.error = static_cast<int16_t>(below(8) == 0 ? 14 + below(6) : 0);
    traffic.now_us += below(30) == 0 ? 400'000 : 0;
    const int partition = below(2);
    const int count = below(3);
    const int kind = below(8);
    if (kind < 2) {
      traffic.produce({{partition, count + 1}});
    } else if (kind == 2) {
      traffic.produce({{partition, count + 1}, {2, 1}});
    } else if (kind < 5) {
      fetched[partition] = below(6) == 0 ? below(10) : fetched[partition];
      traffic.fetch(partition, fetched[partition], count);
      fetched[partition] += count;
    } else if (kind < 7) {
      traffic.commit(below(4) == 0 ? "audit" : "billing", partition, committed[partition] += count);
    } else {
      traffic.look_up("orders");
    }
    if (below(30) == 0) {
      traffic.entries.back().time_us = traffic.now_us += 200'000;  // a late answer
    } else if (below(30) == 0) {
      traffic.entries.pop_back();  // none
    } else if (below(30) == 0) {
      traffic.add(RecordedTraffic::Type::Fault, "lose it");
    }
  }
  return traffic;
}

// What a page holds after it has followed the traffic in pieces of random length.
std::vector<StoryRow> rows_told_live(const RecordedTraffic& traffic, const Model& model,
                                     std::mt19937& random) {
  LiveStory story;
  std::map<uint64_t, StoryRow> by_id;
  uint64_t frames = 0;
  for (const auto& entry : traffic.entries) {
    story.add(entry, entry.type == RecordedTraffic::Type::Request ? ++frames : 0);
    if (random() % 6 == 0 || &entry == &traffic.entries.back()) {
      const auto rows = story.take().value();
      std::ranges::for_each(rows, [&](const StoryRow& row) { by_id[row.id] = row; });
    }
  }
  std::vector<StoryRow> rows;
  for (const auto& [id, row] : by_id) {
    const Call& call = std::get<Call>(row.moment);
    if (!call.is_unanswered || !model.exchanges[call.frames[0] - 1].response) {
      rows.push_back(row);
    }
  }
  return rows;
}

bool has_folded_offsets(const StoryRow& row) {
  return row.call() != nullptr && row.call()->frames.size() > 1 && row.call()->first >= 0;
}

TEST(StoryProperty, RowsOfRandomTrafficAgreeWithTheModel) {
  for (unsigned seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    std::mt19937 random(seed);
    const RecordedTraffic traffic = random_traffic(random);
    const Model model = traffic.model();
    const std::vector<Finding> findings = {
        {.rule = "00.1", .witness = {1 + random() % 120, 1 + random() % 120}}};
    const auto whole = story_of(model, findings, traffic.entries).rows;
    const auto live = rows_told_live(traffic, model, random);
    ASSERT_EQ(StoryAudit(model, findings).objections_to(whole), "");
    ASSERT_EQ(StoryAudit(model, {}).objections_to(live), "");
    EXPECT_TRUE(std::ranges::any_of(whole, has_folded_offsets));
    EXPECT_TRUE(std::ranges::any_of(live, has_folded_offsets));
  }
}

TEST(StoryProperty, AFoldAcrossPartitionsIsNoticed) {
  RecordedTraffic traffic;
  traffic.log_ends = {{0, 201}, {2, 133}};
  traffic.produce({{2, 1}});
  traffic.produce({{0, 1}});
  const Model model = traffic.model();
  std::vector<StoryRow> rows = story_of(model, {}).rows;
  ASSERT_EQ(rows.size(), 2U);
  rows.pop_back();
  Call& folded = std::get<Call>(rows[0].moment);
  folded.frames = {1, 2};
  folded.records = 2;
  folded.next = 202;
  EXPECT_TRUE(StoryAudit(model, {}).objections_to(rows).contains("offsets that these requests"));
}

using RecordedStory = FolderTest;

TEST_F(RecordedStory, RowsOfAPassedAndAFailedRunOfEachLabAgreeWithTheModel) {
  const auto archive = source_folder() / "tests/released/fa9b8ab/files.tar.xz";
  auto tar = Process::start(
      {.arguments = {"/usr/bin/env", "tar", "xf", archive.string()}, .folder = folder_});
  ASSERT_TRUE(tar && tar->wait_until(std::chrono::steady_clock::now() + std::chrono::minutes(2)));
  ASSERT_EQ(tar->exit_code(), 0);
  size_t runs = 0;
  for (const auto& run : std::filesystem::directory_iterator(folder_ / "state/runs")) {
    const Model model = model_of(read_history(read_file(run.path() / "evidence")).value());
    const auto findings = judge_recorded(model, {}, "").findings;
    EXPECT_EQ(StoryAudit(model, findings).objections_to(story_of(model, findings).rows), "")
        << run.path();
    ++runs;
  }
  EXPECT_EQ(runs, 36U);
}

}  // namespace
}  // namespace kraftlab
