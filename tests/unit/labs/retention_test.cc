// Lab 06 on histories made by hand: what retention and compaction left, against what was predicted.
#include "labs/06_retention/days.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

using kafka::evidence::LogState;

class RetentionLab : public HandMadeHistory {
 protected:
  RetentionLab() : HandMadeHistory("06") {}

  // Each sender has a connection of its own.
  void send(const std::string& topic, const std::vector<ExpectedRecord>& records,
            const std::string& client = "program") {
    const auto bytes = [](const std::optional<std::string>& text) {
      return text ? std::optional(kafka::bytes_of(*text)) : std::nullopt;
    };
    kafka::BatchBuilder builder;
    for (const ExpectedRecord& record : records) {
      builder.add(1000, bytes(record.key), bytes(record.value));
    }
    log_end_ = ends_[topic];
    produce(client, topic, builder).connection = client == grader_client_id ? 2 : 1;
    ends_[topic] = log_end_;
  }

  void night() { send("calendar", {{"day"}}, grader_client_id); }

  // Up to the evening of day 7. A customer who left gets this value.
  void write_days(const std::optional<std::string>& tombstone = std::nullopt) {
    for (const int day : days::writing) {
      if (day > 1) {
        night();
      }
      auto addresses = days::records_for(history_.run, "addresses", day);
      for (ExpectedRecord& record : addresses) {
        record.value = record.value ? record.value : tombstone;
      }
      send("addresses", addresses);
      send("visits", days::records_for(history_.run, "visits", day));
    }
  }

  void report(const std::string& topic, int64_t start, int64_t compacted_to = 0) {
    const LogState state{{topic, 0}, ends_[topic], ends_[topic], start, compacted_to};
    history_.events.push_back({now_us_++, 0, state, history_.exchanges.size()});
  }

  void begin_day_9(int64_t visits_start, int64_t addresses_start = 0, int64_t compacted_to = 20) {
    night();
    report("visits", visits_start);
    report("addresses", addresses_start, compacted_to);
    send("addresses", {{"1 street", "ada"}}, grader_client_id);
    report("addresses", addresses_start, ends_["addresses"] - 1);  // that write closed a segment
  }

  void predict(int64_t visits, int64_t addresses) {
    send("forecast",
         {{std::to_string(visits), "visits"}, {std::to_string(addresses), "addresses"}});
  }

  int64_t first_day() const { return std::ssize(history_.run.list("visits-1")); }

  void expect_failure(const char* rule, const char* words) const {
    const Finding finding = found_by(rule);
    EXPECT_EQ(finding.outcome, Outcome::Fail);
    EXPECT_TRUE(finding.saw.english().contains(words)) << finding.saw.english();
  }

  std::map<std::string, int64_t> ends_;
};

TEST_F(RetentionLab, ARightWeekStillNeedsAReaderOnDay9) {
  write_days();
  predict(first_day(), ends_["addresses"]);
  begin_day_9(first_day());
  for (const char* rule : {"06.1", "06.2", "06.3", "06.4", "06.6"}) {
    EXPECT_EQ(found_by(rule).outcome, Outcome::Pass) << rule;
  }
  expect_failure("06.5", "did not read");
}

TEST_F(RetentionLab, CleanupMustPrecedeDay9) {
  write_days();
  begin_day_9(0, 0, 0);
  report("visits", first_day());
  expect_failure("06.1", "day 1 still exist");
  expect_failure("06.2", "no record has been compacted");
}

TEST_F(RetentionLab, NewVisitsAndCurrentAddressesAreKept) {
  write_days();
  begin_day_9(ends_["visits"], 20);
  expect_failure("06.1", "day 4 are deleted");
  expect_failure("06.2", "before offset 20 are deleted");
}

TEST_F(RetentionLab, Day1IsKeptOnDay7) {
  write_days();
  report("visits", first_day());
  begin_day_9(first_day());
  expect_failure("06.1", "on day 7");
}

TEST_F(RetentionLab, AnEmptyValueIsNoTombstone) {
  write_days("");
  begin_day_9(first_day());
  expect_failure("06.3", "empty (0 bytes)");
}

TEST_F(RetentionLab, TheForecastIsComparedWithWhatTheBrokerDid) {
  write_days();
  predict(first_day(), 11);
  begin_day_9(first_day());
  expect_failure("06.4", "the forecast for addresses");
}

TEST_F(RetentionLab, RightOffsetsOnDay9AreNoForecast) {
  write_days();
  const int64_t end = ends_["addresses"];
  begin_day_9(first_day());
  predict(first_day(), end);
  expect_failure("06.4", "sent on day 9");
}

TEST_F(RetentionLab, AMissingDayIsTheProgramsFaultOnlyIfItDidNotEnd) {
  write_days();
  EXPECT_TRUE(found_by("06.1").is_unreached);
  history_.end->timed_out = true;
  expect_failure("06.1", "still running on day 7");
}

}  // namespace
}  // namespace kraftlab
