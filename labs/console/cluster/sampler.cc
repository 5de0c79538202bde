#include "labs/console/cluster/sampler.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>

namespace kraftlab::console {
namespace {

constexpr int64_t reading_every_ms = 5000;
constexpr int64_t reading_every_ms_max = 60'000;
// For each 2,000 partitions and commits, the readings are five seconds further apart.
constexpr int64_t offsets_per_step = 2000;
constexpr std::chrono::seconds reading_patience{2};

int64_t wall_clock_ms() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

int64_t pause_after(const Reading& reading) {
  int64_t offsets = std::ssize(reading.ends);
  for (const auto& [id, group] : reading.groups) {
    offsets += std::ssize(group.offsets);
  }
  return std::min(reading_every_ms * (1 + offsets / offsets_per_step), reading_every_ms_max);
}

}  // namespace

void Sampler::start() {
  const std::scoped_lock lock(mutex_);
  if (!thread_.joinable()) {
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
  }
}

json Sampler::chart(const std::function<json(const Charts&)>& choose) {
  start();
  const std::scoped_lock lock(mutex_);
  json chart = choose(charts_);
  chart["now_ms"] = wall_clock_ms();
  return chart;
}

void Sampler::run(const std::stop_token& stop) {
  std::condition_variable_any stopped;
  while (!stop.stop_requested()) {
    const Moment began = std::chrono::steady_clock::now();
    Reading reading{.time_ms = wall_clock_ms(), .next_in_ms = reading_every_ms_max};
    try {
      reading = read();
    } catch (const std::exception& problem) {
      spdlog::warn("the charts have a gap: a broker's answer cannot be used: {}", problem.what());
    }
    const Moment next = began + std::chrono::milliseconds(reading.next_in_ms);
    std::unique_lock lock(mutex_);
    charts_.add(std::move(reading));
    stopped.wait_until(lock, stop, next, [] { return false; });
  }
}

Reading Sampler::read() {
  const Moment began = std::chrono::steady_clock::now();
  const Survey survey = survey_.look({.deadline = began + reading_patience, .oldest = began});
  Reading reading{.time_ms = wall_clock_ms(), .metadata = survey.metadata};
  if (survey.metadata) {
    read_brokers(reading, began);
  }
  // After a failed login, wait longest: it would fail again, and each failure is in the broker's
  // log.
  const bool is_refused = survey.refusal && is_about_security(*survey.refusal);
  reading.next_in_ms = is_refused ? reading_every_ms_max : pause_after(reading);
  return reading;
}

void Sampler::read_brokers(Reading& reading, Moment began) {
  for (const auto& broker : reading.metadata->brokers) {
    const int32_t node = broker.node_id;
    const HostPort address{broker.host, broker.port};
    ends_.start(node, [&client = client_, node, address, metadata = reading.metadata] {
      return offsets_at(client, node, address, *metadata, at_log_end);
    });
    groups_.start(node, [&client = client_, address] { return progress_at(client, address); });
  }
  const Moment deadline = std::chrono::steady_clock::now() + reading_patience;
  ends_.await(deadline);
  groups_.await(deadline);
  reading.has_all_groups = !lacks_a_coordinator(*reading.metadata);
  for (const auto& broker : reading.metadata->brokers) {
    if (const auto ends = ends_.of(broker.node_id).answer_since(began)) {
      reading.ends.insert(ends->begin(), ends->end());
    }
    if (const auto groups = groups_.of(broker.node_id).answer_since(began)) {
      reading.groups.insert(groups->begin(), groups->end());
    } else {
      reading.has_all_groups = false;
    }
  }
}

}  // namespace kraftlab::console
