#include "labs/grader/diagnoses/window.h"

#include <algorithm>
#include <functional>

#include "broker/evidence/quorum_events.h"
#include "broker/evidence/state.h"
#include "labs/grader/diagnoses/statuses.h"
#include "labs/grader/model/fetcher_client.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::evidence::Entry;
using kafka::evidence::Type;

bool is_request(const Entry& entry) {
  return entry.type == Type::Request || entry.type == Type::CutRequest;
}

// Estimates what an entry costs to decode. Record data only takes memory, so it weighs less.
size_t weight_of(const Entry& entry) {
  constexpr size_t overhead = 250;
  constexpr size_t record_bytes_per_unit = 8;
  const bool is_produce =
      entry.type == Type::Request && entry.frame.starts_with(std::string_view("\0\0", 2));
  size_t record_bytes = is_produce ? entry.frame.size() : 0;
  for (const kafka::evidence::Hole& hole : entry.holes) {
    record_bytes += hole.length;
  }
  return overhead + entry.text.size() + (is_produce ? 0 : entry.frame.size()) +
         record_bytes / record_bytes_per_unit;
}

// Two requests are of one kind if they have the same API, partitions and errors, and if both or
// neither returned records. A large response is not worth decoding for that.
size_t kind_of(const std::vector<Entry>& entries) {
  constexpr size_t decoded_weight_max = 32U << 10;
  const Entry& first = entries.front();
  std::string kind = static_cast<char>(first.type) + first.text + first.frame.substr(0, 2);
  const auto response = std::ranges::find(entries, Type::Response, &Entry::type);
  const auto request = kafka::decode_request_frame(kafka::bytes_of(first.frame));
  if (request && response != entries.end() && weight_of(*response) < decoded_weight_max) {
    const kafka::RequestHeader& header = request->header;
    const std::string whole = kafka::evidence::fill_holes(*response);
    // Only some of these heartbeats have a subscription or an assignment, which makes them longer.
    if (header.api_key == std::to_underlying(kafka::ApiKey::ConsumerGroupHeartbeat) ||
        header.api_key == std::to_underlying(kafka::ApiKey::ShareGroupHeartbeat)) {
      kind += std::to_string(first.frame.size() + whole.size());
    }
    const auto frame = kafka::decode_response_frame(
        kafka::bytes_of(whole), static_cast<kafka::ApiKey>(header.api_key), header.api_version);
    for (const Status& status : statuses_in(header, frame ? kafka::text_of(frame->body) : "")) {
      kind += status.topic + status.topic_id.to_string() + std::to_string(status.partition);
      kind.append(kafka::name(status.error)).append(status.has_records ? "+" : "-");
    }
  }
  return std::hash<std::string>()(kind);
}

}  // namespace

void Window::add(Entry entry) {
  if (entry.type == Type::Event && kafka::evidence::is_quorum_event(entry.text)) {
    // An idle broker records quorum events, too, so they must not extend the period.
    return;
  }
  if (follows_gap_ && entry.time_us != 0) {
    follows_gap_ = false;
    set_incomplete_before(entry.time_us);
  }
  period_.to_us = std::max(period_.to_us, entry.time_us);
  period_.from_us = period_.from_us == 0 ? entry.time_us : period_.from_us;
  uint64_t frame = 0;
  std::string client_id;
  if (is_request(entry)) {
    if (const auto request = kafka::decode_request_frame(kafka::bytes_of(entry.frame))) {
      frame = ++frames_;
      client_id = request->header.client_id.value_or("");
    }
  }
  // Of Kafka's own topics, only the latest state matters.
  if (const auto kind = kafka::evidence::kind_of(entry.text);
      entry.type == Type::Event && kind.is_internal) {
    internal_states_[{kafka::evidence::node_of(entry.connection), std::string(kind.subject)}] =
        entry;
    return;
  }
  if (is_between_nodes(entry, client_id)) {
    return;
  }
  if (entry.type == Type::Connection) {
    open_connections_.insert(entry.connection);
  } else if (entry.type == Type::Disconnection) {
    open_connections_.erase(entry.connection);
  }
  store(std::move(entry), frame);
  while (recent_weight_ > weight_max_) {
    retire_oldest();
  }
}

void Window::set_incomplete_before(int64_t time_us) {
  period_.is_whole = false;
  period_.from_us = std::max(period_.from_us, time_us);
}

void Window::add_gap() {
  for (const uint64_t connection : std::exchange(open_connections_, {})) {
    add({.type = Type::Disconnection, .time_us = period_.to_us, .connection = connection});
  }
  while (first_recent_ < next_position_) {
    retire_oldest();
  }
  follows_gap_ = true;
}

Recording Window::recording() const {
  Recording kept = period_;
  kept.entries.reserve(items_.size() + requests_.size());
  for (const auto& [position, item] : items_) {
    kept.entries.insert(kept.entries.end(), item.entries.begin(), item.entries.end());
    if (item.frame != 0) {
      kept.frames.push_back(item.frame);
    }
  }
  for (const auto& [subject, entry] : internal_states_) {
    kept.entries.push_back(entry);
  }
  return kept;
}

bool Window::is_between_nodes(const Entry& entry, const std::string& client_id) {
  const bool is_to_controller = entry.type == Type::Connection && entry.text == "CONTROLLER";
  if (is_to_controller || is_fetcher_client_id(client_id)) {
    node_connections_.insert(entry.connection);
  } else if (entry.type == Type::Connection || entry.type == Type::Disconnection) {
    node_connections_.erase(entry.connection);
  }
  return entry.type != Type::Event && node_connections_.contains(entry.connection);
}

void Window::store(Entry entry, uint64_t frame) {
  const std::pair key(entry.connection, entry.sequence);
  uint64_t position = next_position_;
  if (entry.type == Type::Response || entry.type == Type::Fault || entry.type == Type::Sent) {
    const auto request = requests_.find(key);
    if (request == requests_.end()) {
      return;
    }
    position = request->second;
  } else {
    items_[next_position_++].frame = frame;
  }
  if (is_request(entry)) {
    requests_[key] = position;
  }
  const size_t weight = weight_of(entry);
  Item& item = items_.at(position);
  item.weight += weight;
  item.entries.push_back(std::move(entry));
  if (position >= first_recent_) {
    recent_weight_ += weight;
  } else {
    samples_[key.first].weight += weight;
    sample_weight_ += weight;
    shrink_samples();
  }
}

void Window::retire_oldest() {
  const uint64_t position = first_recent_++;
  const Item& item = items_.at(position);
  const Entry& entry = item.entries.front();
  recent_weight_ -= item.weight;
  set_incomplete_before(entry.time_us);
  if (entry.type == Type::Deed) {
    erase(position);
  } else if (entry.connection % kafka::evidence::node_connection(0, 1, 0) == 0) {
    keep_state(position);
  } else {
    keep_in_sample(position);
  }
}

// Keeps the run, the first layout of each partition, and the latest leader, truncation and group.
void Window::keep_state(uint64_t position) {
  constexpr size_t states_max = 10'000;
  const Entry& entry = items_.at(position).entries.front();
  using Is = kafka::evidence::StateKind::Is;
  const auto kind = kafka::evidence::kind_of(entry.text);
  const bool is_layout = kind.is == Is::Layout;
  if (entry.type != Type::Run && !is_layout && kind.is != Is::Leader && kind.is != Is::Quorum &&
      kind.is != Is::Group && kind.is != Is::Truncation) {
    erase(position);
    return;
  }
  const auto [known, is_new] = states_.try_emplace(
      {kafka::evidence::node_of(entry.connection), std::string(kind.subject).append(kind.topic_id)},
      position);
  if (!is_new) {
    erase(is_layout ? position : std::exchange(known->second, position));
  } else if (states_.size() > states_max) {
    erase(states_.extract(known).mapped());
  }
}

void Window::keep_in_sample(uint64_t position) {
  constexpr size_t kept_at_each_end = 3;
  constexpr size_t items_max = 128;
  const Item& item = items_.at(position);
  const Entry& entry = item.entries.front();
  const size_t kind = kind_of(item.entries);
  Sample& sample = samples_[entry.connection];
  if (entry.type == Type::Connection || entry.type == Type::Disconnection) {
    sample.closed_at = entry.type == Type::Disconnection ? position : UINT64_MAX;
  }
  sample.items.emplace_back(position, kind);
  sample.weight += item.weight;
  sample_weight_ += item.weight;
  size_t alike = 0;
  size_t middle = 0;
  for (size_t i = 0; i < sample.items.size(); ++i) {
    middle = sample.items[i].second == kind && alike++ == kept_at_each_end ? i : middle;
  }
  if (alike > 2 * kept_at_each_end) {
    remove_from(sample, middle);
  } else if (sample.items.size() > items_max) {
    remove_from(sample, items_max / 2);
  }
  while (sample.weight > weight_max_ / 12) {
    const auto heaviest = std::ranges::max_element(
        sample.items, {}, [&](const auto& one) { return items_.at(one.first).weight; });
    remove_from(sample, static_cast<size_t>(heaviest - sample.items.begin()));
  }
  shrink_samples();
}

// Forgets connections in the order in which they closed, and then the heaviest open ones. It frees
// more than necessary, so that it seldom has to sort them.
void Window::shrink_samples() {
  if (sample_weight_ <= weight_max_ / 3) {
    return;
  }
  std::multimap<std::pair<uint64_t, size_t>, uint64_t> ranked;
  for (const auto& [connection, sample] : samples_) {
    ranked.insert({{sample.closed_at, SIZE_MAX - sample.weight}, connection});
  }
  for (auto next = ranked.begin(); sample_weight_ > weight_max_ / 4; ++next) {
    Sample& sample = samples_.at(next->second);
    while (!sample.items.empty()) {
      remove_from(sample, sample.items.size() - 1);
    }
    samples_.erase(next->second);
  }
}

void Window::remove_from(Sample& sample, size_t index) {
  const uint64_t position = sample.items[index].first;
  sample.weight -= items_.at(position).weight;
  sample_weight_ -= items_.at(position).weight;
  sample.items.erase(sample.items.begin() + static_cast<std::ptrdiff_t>(index));
  erase(position);
}

void Window::erase(uint64_t position) {
  const Entry& entry = items_.at(position).entries.front();
  const auto request = requests_.find({entry.connection, entry.sequence});
  if (request != requests_.end() && request->second == position) {
    requests_.erase(request);
  }
  items_.erase(position);
}

}  // namespace kraftlab::diagnoses
