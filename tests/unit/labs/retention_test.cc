// Lab 06 on histories made by hand: what retention and compaction left, against what was predicted.
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

using kafka::evidence::LogState;

class RetentionLab : public HandMadeHistory {
 protected:
  RetentionLab() : HandMadeHistory("06") {}

  std::vector<std::string> lines(const std::string& topic) const {
    std::vector<std::string> all;
    for (const char* day : {"-1", "-4", "-7"}) {
      const auto& of_day = history_.run.list(topic + day);
      all.insert(all.end(), of_day.begin(), of_day.end());
    }
    return all;
  }

  int64_t first_day() const { return std::ssize(history_.run.list("visits-1")); }

  void send_visits() {
    log_end_ = 0;
    produce("program", "visits", lines("visits"));
  }

  // A tombstone for who left, or what the program takes for one.
  void send_addresses(std::optional<std::string> tombstone) {
    kafka::BatchBuilder builder;
    for (const std::string& line : lines("addresses")) {
      const size_t name = line.find(' ') + 1;
      const size_t end = std::min(line.find(' ', name), line.size());
      const std::string key = line.substr(name, end - name);
      const std::string address = end < line.size() ? line.substr(end + 1) : "";
      const std::optional<std::string> value = line.starts_with("left ") ? tombstone : address;
      builder.add(1000, kafka::bytes_of(key),
                  value ? std::optional(kafka::bytes_of(*value)) : std::nullopt);
    }
    log_end_ = 0;
    produce("program", "addresses", builder);
  }

  void predict(int64_t visits, int64_t addresses) {
    kafka::BatchBuilder builder;
    builder.add(1000, kafka::bytes_of("visits"), kafka::bytes_of(std::to_string(visits)));
    builder.add(1000, kafka::bytes_of("addresses"), kafka::bytes_of(std::to_string(addresses)));
    produce("program", "forecast", builder);
  }

  void log(const LogState& state) { history_.events.push_back({now_us_++, 0, state, 0}); }
};

TEST_F(RetentionLab, VisitsStartBehindTheFirstDay) {
  send_visits();
  const int64_t end = log_end_;
  log({{"visits", 0}, end, end});
  EXPECT_EQ(found_by("06.1").outcome, Outcome::Fail);
  log({{"visits", 0}, end, end, first_day()});
  EXPECT_EQ(found_by("06.1").outcome, Outcome::Pass);
  log({{"visits", 0}, end, end, end});
  EXPECT_EQ(found_by("06.1").outcome, Outcome::Fail);
}

TEST_F(RetentionLab, AddressesAreCompactedAndNotDeletedByAge) {
  send_addresses(std::nullopt);
  const int64_t end = log_end_;
  log({{"addresses", 0}, end, end});
  EXPECT_EQ(found_by("06.2").outcome, Outcome::Fail);
  log({{"addresses", 0}, end, end, 0, end - 1});
  EXPECT_EQ(found_by("06.2").outcome, Outcome::Pass);
  log({{"addresses", 0}, end, end, 3});
  EXPECT_EQ(found_by("06.2").outcome, Outcome::Fail);
}

TEST_F(RetentionLab, AnEmptyValueIsNoTombstone) {
  send_addresses("");
  const Finding finding = found_by("06.3");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("empty (0 bytes)"), std::string::npos)
      << finding.saw.english();
}

TEST_F(RetentionLab, NullIsATombstone) {
  send_addresses(std::nullopt);
  EXPECT_EQ(found_by("06.3").outcome, Outcome::Pass);
}

TEST_F(RetentionLab, TheForecastIsComparedWithWhatTheBrokerDid) {
  log({{"visits", 0}, 50, 50, 20});
  log({{"addresses", 0}, 30, 30, 0, 25});
  predict(20, 11);
  EXPECT_EQ(found_by("06.4").outcome, Outcome::Fail);
  predict(20, 30);
  EXPECT_EQ(found_by("06.4").outcome, Outcome::Pass);
}

}  // namespace
}  // namespace kraftlab
