#include "labs/23_windows/sales.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

#include "labs/23_windows/sales_maker.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/slow_restore.h"
#include "labs/local/os/words.h"

namespace kraftlab::windows {
namespace {

// The grader sends closing sales up to so many times, because some programs emit a result only when
// a later record comes.
constexpr int closing_rounds = 4;
constexpr int64_t round_us = 700'000;
constexpr const char* restart_list = ".restart";
constexpr const char* slow_restore_list = ".slow-restore";
// The lists that follow the first sales, each with the reason for the crash before it, if there is
// one. The slow restore tests an earlier step than the crashes of `.more`, so it comes first: a
// program without transactions must get to it.
constexpr auto waves = std::to_array<std::pair<const char*, const char*>>({
    {restart_list, "its machine is lost"},
    {slow_restore_list, "its next restore is slow"},
    {".more", nullptr},
    {".overlap", nullptr},
    {".probe", "two windows are open"},
});

std::string closing_list(int round) {
  return fmt::format(".closing-{}", round);
}

// Counts the sales that the grader sends before the list `wave`.
int64_t sales_before(const RunData& run, std::string_view wave) {
  int64_t count = std::ssize(run.list("sales"));
  for (const auto& [list, crash] : waves) {
    if (list == wave) {
      break;
    }
    count += std::ssize(run.list(list));
  }
  return count;
}

std::vector<int> digits_of(const Total& total) {
  constexpr int base = 10;
  auto rest = number_in(total.record.value.value_or(""), 1, INT32_MAX);
  const int sum = rest.value_or(0);
  std::vector<int> times;
  for (const WindowedRecord& sale : total.sales) {
    const int amount = number_in(sale.value.value_or(""), 1, INT32_MAX).value_or(1);
    times.push_back(sale.frame < total.record.frame ? sum / amount % base : 0);
    rest = rest.value_or(-1) - (times.back() * amount);
  }
  return rest == 0 ? times : std::vector<int>();
}

}  // namespace

// The numbers below are seconds of event time. With the grace period, the first minute's window
// closes at second 90, the second at 150, and the third at 210.
RunData make_data(uint64_t seed) {
  SalesMaker sales(seed);
  RunData data{.lab = "23", .seed = seed, .lab_version = 5};
  sales.of_each_shop(2, 25);
  sales.of_each_shop(26, 55);
  sales.of_each_shop(62, 75);
  sales.of_each_shop(84, 88);
  // This sale is more than the grace period behind, but its window is still open.
  sales.of_one_shop(5, 40);
  // Each shop gets this sale, because Quix Streams has a stream time for each key.
  sales.of_each_shop(90, 90);
  sales.of_one_shop(50, 58);  // This sale is late: its window has just closed.
  sales.of_the_same_shop(65, 80);
  // This sale is late, too, unless a program has let one of the last two move its stream time back.
  sales.of_the_same_shop(41, 49);
  sales.of_one_shop(120, 121);
  data.lists["sales"] = sales.take();
  sales.of_each_shop(122, 128);
  data.lists[restart_list] = sales.take();
  sales.of_each_shop(112, 118);
  data.lists[slow_restore_list] = sales.take();
  sales.of_each_shop(129, 135);
  sales.of_one_shop(70, 119);
  sales.of_each_shop(140, 175);
  data.lists[".more"] = sales.take();
  sales.of_each_shop(182, 190);
  data.lists[".overlap"] = sales.take();
  sales.of_each_shop(176, 179);
  sales.of_each_shop(191, 195);
  data.lists[".probe"] = sales.take();
  for (int round = 1; round <= closing_rounds; ++round) {
    const uint64_t second = 240 + (static_cast<uint64_t>(round) * 10);
    sales.of_each_shop(second, second + 5);
    data.lists[closing_list(round)] = sales.take();
  }
  data.topics = {{.name = "sales", .fill = "sales", .keyed = true, .secret = true, .timed = true},
                 {.name = "totals"}};
  data.faults = {fmt::format("crash reading sales writing totals from record {} of sales",
                             sales_before(data, ".more") + 1),
                 fmt::format("reject writing totals from record {} of sales{}",
                             sales_before(data, ".overlap") + 1, rejection_options(0))};
  data.broker = with_session_timeout(2'000);
  data.broker["group.streams.min.session.timeout.ms"] = "2000";
  data.broker["group.streams.session.timeout.ms"] = "2000";
  data.broker["group.streams.min.heartbeat.interval.ms"] = "400";
  data.broker["group.streams.heartbeat.interval.ms"] = "400";
  data.broker["group.streams.initial.rebalance.delay.ms"] = "0";
  for (const char* pause : {"log.initial.task.delay.ms", "log.cleaner.backoff.ms"}) {
    // Postpone retention, which would delete records with such old timestamps, also in a changelog.
    data.broker[pause] = "3600000";
  }
  data.together = true;
  data.acts = {{{"WINDOW_MS", "60000"}, {"GRACE_MS", "30000"}}};
  data.services = {1};
  return data;
}

std::vector<Action> cue(const Model& model) {
  int64_t sent = std::ssize(model.run.list("sales"));
  if (commit_of_sales(model, sent) == nullptr) {
    return {};
  }
  std::vector<Action> due = {action::DeleteRecords{"sales"}};
  for (const auto& [list, crash] : waves) {
    const Commit* commit = commit_of_sales(model, sent);
    if (commit == nullptr) {
      return due;
    }
    if (std::string_view(list) == slow_restore_list) {
      std::ranges::copy(slow_restores(model, {"sales"}, commit->frame), std::back_inserter(due));
    }
    if (crash != nullptr) {
      due.emplace_back(action::CrashProgram{.program = 1, .why = crash});
    }
    due.emplace_back(action::SendList{.list = list, .topic = "sales"});
    sent += std::ssize(model.run.list(list));
  }
  for (int round = 1; round <= closing_rounds; ++round) {
    const Commit* commit = commit_of_sales(model, sent);
    if (commit == nullptr ||
        (round > 1 && (!first_uncounted(model) ||
                       model.requests.back().arrived_us < commit->arrived_us + round_us))) {
      break;
    }
    due.emplace_back(action::SendList{.list = closing_list(round), .topic = "sales"});
    sent += std::ssize(model.run.list(closing_list(round)));
  }
  return due;
}

std::string key_of(const WindowedRecord& sale) {
  return fmt::format("{} {}", sale.key.value_or(""), sale.window_ms);
}

std::vector<Total> totals_of(const Model& model) {
  std::map<std::string, std::vector<WindowedRecord>> by_window;
  for (const WindowedRecord& sale : windowed_records(model, "sales")) {
    by_window[key_of(sale)].push_back(sale);
  }
  std::vector<Total> totals;
  for (const Record& record : model.output("totals")) {
    totals.push_back({.record = record, .sales = by_window[record.key.value_or("")]});
    totals.back().times = digits_of(totals.back());
  }
  return totals;
}

std::optional<WindowedRecord> first_uncounted(const Model& model) {
  // How often the latest total counts each sale, by the sale's offset.
  std::map<int64_t, int> times;
  for (const Total& total : totals_of(model)) {
    for (size_t i = 0; i < total.times.size(); ++i) {
      times[total.sales[i].offset] = total.times[i];
    }
  }
  const auto sales = windowed_records(model, "sales");
  const auto found = std::ranges::find_if(sales, [&](const WindowedRecord& sale) {
    return !sale.is_late && times[sale.offset] == 0 &&
           windowing_of(model.run).is_closed(sale.window_ms, sales.back().stream_time_ms);
  });
  return found != sales.end() ? std::optional(*found) : std::nullopt;
}

const Commit* commit_of_sales(const Model& model, int64_t count) {
  const auto found = std::ranges::find_if(model.commits, [&](const Commit& commit) {
    return commit.topic == "sales" && commit.effective != 0 && commit.offset >= count;
  });
  return found != model.commits.end() ? &*found : nullptr;
}

int64_t first_offset_after_slow_restore(const RunData& run) {
  return sales_before(run, slow_restore_list);
}

bool has_closing_sales(const Model& model) {
  return std::ssize(model.log("sales")) > sales_before(model.run, closing_list(1));
}

}  // namespace kraftlab::windows
