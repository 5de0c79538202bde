// Window reduces a recording of any length to a limited size. It keeps all of the newest entries.
// Of older requests, it keeps the first and last few of each kind on each connection, so idle polling
// or another client's load cannot displace the evidence of a problem. It drops requests between nodes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/evidence/format.h"

namespace kraftlab::diagnoses {

struct Recording {
  std::vector<kafka::evidence::Entry> entries;
  // If the recording is from one file, this has each request's frame number in the whole file.
  std::vector<uint64_t> frames;
  int64_t from_us = 0;  // No request is missing from this time on.
  int64_t to_us = 0;
  bool is_whole = true;  // If false, the requests before `from_us` are a sample.
  bool is_live = false;  // If true, `to_us` is the present.
  // How many files a live recording has had, including the deleted ones.
  uint64_t parts = 0;
  // How many of those files the broker deleted before they were examined.
  uint64_t deleted_parts = 0;
};

class Window {
 public:
  // The default is about 8,000 small requests, or 48 MB of records. The sample adds a third.
  explicit Window(size_t weight_max = 6U << 20) : weight_max_(weight_max) {}

  void add(kafka::evidence::Entry entry);
  // Notes that requests before this time may be missing.
  void set_incomplete_before(int64_t time_us);
  // Notes that entries are missing here. An open connection then counts as closed, unless a later
  // entry announces it again.
  void add_gap();
  Recording recording() const;

 private:
  // A request with its response, or another entry.
  struct Item {
    std::vector<kafka::evidence::Entry> entries;
    uint64_t frame = 0;
    size_t weight = 0;
  };
  // The older items of one connection.
  struct Sample {
    std::vector<std::pair<uint64_t, size_t>> items;  // Each item's position and kind_of().
    size_t weight = 0;
    uint64_t closed_at = UINT64_MAX;  // The position of the connection's Disconnection entry.
  };

  bool is_between_nodes(const kafka::evidence::Entry& entry, const std::string& client_id);
  void store(kafka::evidence::Entry entry, uint64_t frame);
  void retire_oldest();
  void keep_state(uint64_t position);
  void keep_in_sample(uint64_t position);
  void shrink_samples();
  void remove_from(Sample& sample, size_t index);
  void erase(uint64_t position);

  size_t weight_max_;
  std::map<uint64_t, Item> items_;  // by position
  uint64_t next_position_ = 0;
  uint64_t first_recent_ = 0;  // The items before this position are samples or states.
  size_t recent_weight_ = 0;
  size_t sample_weight_ = 0;
  std::map<std::pair<uint64_t, uint64_t>, uint64_t> requests_;  // by connection and sequence
  std::map<uint64_t, Sample> samples_;                          // by connection
  std::map<std::pair<int, std::string>, uint64_t> states_;      // by node and subject
  // The latest states of Kafka's internal topics, by node and subject.
  std::map<std::pair<int, std::string>, kafka::evidence::Entry> internal_states_;
  std::set<uint64_t> open_connections_;
  std::set<uint64_t> node_connections_;
  uint64_t frames_ = 0;
  bool follows_gap_ = false;
  Recording period_;  // Only the times and `is_whole` are set.
};

// Reads a file, or the folder of a live recording (recording.cc). With `is_live`, it saves a checkpoint
// of each node's window there, from which the next call continues even if parts have been deleted.
kafka::Result<Recording> read_recording(const std::filesystem::path& file_or_folder, bool is_live);

}  // namespace kraftlab::diagnoses
