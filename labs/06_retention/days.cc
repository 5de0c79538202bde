#include "labs/06_retention/days.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <variant>

#include "labs/grader/run/calendar.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/random_line.h"

namespace kraftlab::days {
namespace {

constexpr std::array all_days = {writing[0], writing[1], writing[2], reading};

std::string list_of(std::string_view topic, int day) {
  return fmt::format("{}-{}", topic, day);
}

// Draws each day's address changes. On the first day, all customers get an address, and three get a
// second one. On each later day, some customers move, one leaves, and one's address becomes
// unknown.
class Customers {
 public:
  explicit Customers(WordMaker& make) : make_(make) {
    const uint64_t count = make.number(9, 14);
    for (uint64_t i = 0; i < count; ++i) {
      names_.push_back(make.word(7));
    }
  }

  std::vector<std::string> first_day() {
    std::vector<std::string> lines;
    for (const std::string& name : names_) {
      lines.push_back(moved(name));
    }
    for (size_t i = 0; i < 3; ++i) {
      lines.push_back(moved(names_[i]));
    }
    return lines;
  }

  std::vector<std::string> later_day() {
    std::vector<std::string> lines = {moved(pick()), moved(names_.front())};
    lines.push_back("left " + take());
    lines.push_back("unknown " + take());
    lines.push_back(moved(pick()));
    return lines;
  }

 private:
  std::string moved(const std::string& name) {
    return random_line(make_, "moved {} {} {}", {the_text(name), a_number(1, 99), a_word(9)});
  }
  // Picks any customer but the first, who moves every day, and the last, who never moves again.
  const std::string& pick() { return names_[make_.number(1, names_.size() - 2)]; }
  std::string take() {
    const auto taken =
        names_.begin() + static_cast<std::ptrdiff_t>(make_.number(1, names_.size() - 2));
    std::string name = *taken;
    names_.erase(taken);
    return name;
  }

  WordMaker& make_;
  std::vector<std::string> names_;
};

// Parses a line such as "moved NAME ADDRESS", "unknown NAME" or "left NAME".
ExpectedRecord address_in(const std::string& line) {
  const size_t name = line.find(' ') + 1;
  const size_t end = line.find(' ', name);
  const std::string address = end == std::string::npos ? "" : line.substr(end + 1);
  return {.value = line.starts_with("left ") ? std::nullopt : std::optional(address),
          .key = line.substr(name, end - name)};
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "06", .seed = seed, .lab_version = 3};
  Customers customers(make);
  for (const int day : writing) {
    for (uint64_t left = make.number(8, 20); left > 0; --left) {
      const std::string visitor = make.word(6);
      data.lists[list_of("visits", day)].push_back(visitor + " looked at " + make.word(8));
    }
    data.lists[list_of("addresses", day)] =
        day == writing.front() ? customers.first_day() : customers.later_day();
  }
  data.topics = {{.name = "forecast"}, {.name = "book"}};
  for (const int day : all_days) {
    data.acts.push_back({{"DAY", std::to_string(day)}});
  }
  data.acts.back()["LAB_DATA"] = "";
  add_calendar(data, all_days);

  // The grader writes these last changes itself, so only a reader of the topic knows them. They
  // stay in the active segment, so that reader also gets an older record of each key.
  std::vector<std::string> changes;
  for (const std::string& line : customers.later_day()) {
    const auto [value, key, headers] = address_in(line);
    changes.push_back(key.value_or("") + (value ? ":" + *value : ""));
  }
  const std::string name = make.word(7);  // This customer leaves, and then comes back.
  changes.insert(changes.end(), {name, fmt::format("{}:1 {}", name, make.word(9))});
  add_morning_records(data, reading, "addresses", changes);
  return data;
}

std::vector<ExpectedRecord> records_for(const RunData& data, const std::string& topic, int day) {
  std::vector<ExpectedRecord> records;
  for (const std::string& line : data.list(list_of(topic, day))) {
    records.push_back(topic == "addresses" ? address_in(line) : ExpectedRecord{.value = line});
  }
  return records;
}

int day_of(const Model& model, uint64_t frame) {
  const auto nights = std::ranges::count_if(model.records, [&](const Record& record) {
    return !record.by_program() && record.topic == calendar_topic && record.is_committed() &&
           record.frame <= frame;
  });
  return all_days.at(static_cast<size_t>(nights));
}

Frame last_morning(const Model& model) {
  const auto first = std::ranges::find_if(model.records, [](const Record& record) {
    return !record.by_program() && record.topic == "addresses";
  });
  return first != model.records.end() ? first->frame : Frame{};
}

kafka::evidence::LogState log_on(const Model& model, std::string_view topic, int day) {
  const Frame morning = last_morning(model);
  kafka::evidence::LogState last;
  for (const Event& event : model.events) {
    const auto* log = std::get_if<kafka::evidence::LogState>(&event.state);
    if (log != nullptr && log->partition.topic == topic && log->partition.partition == 0 &&
        event.after_frame < morning && day_of(model, event.after_frame) <= day) {
      last = *log;
    }
  }
  return last;
}

}  // namespace kraftlab::days
