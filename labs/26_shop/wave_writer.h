// Lab 26: writes the stock, the orders and the payments of a run into its data, wave by wave.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "labs/grader/model/run_data.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::shop {

// The name of the list that has a wave's records for `topic`. Waves are counted from 0.
std::string list_of(const char* topic, size_t wave);
// The name of the list that the grader sends in an aborted transaction.
std::string aborted_payments();

class WaveWriter {
 public:
  // Chooses the items, and writes the stock.
  WaveWriter(WordMaker& make, RunData& data);

  // Writes the five waves of stages 1 to 3.
  void add_first_waves();
  // Each of the two waves buys some of `item`, and one unit of an item that is sold out.
  void add_two_waves(const std::string& item);
  // The first wave buys exactly the rest of probed_item(), and the second one more unit.
  void add_probe_waves();

  [[nodiscard]] const std::string& plentiful_item() const { return plenty_; }
  [[nodiscard]] const std::string& probed_item() const { return probed_; }

 private:
  std::string new_id();
  // These three return the order's id.
  std::string place(const std::string& item, uint64_t quantity, std::string id = "");
  std::string pay(const std::string& id, const char* result = "paid");
  std::string buy(const std::string& item, uint64_t quantity);
  void buy_some(const std::string& item);
  void next_wave() { ++wave_; }

  WordMaker& make_;
  RunData& data_;
  std::string plenty_;      // The item that never runs out.
  std::string scarce_;      // The item that runs out before the crashes.
  std::string remembered_;  // The item that runs out during the crashes.
  std::string probed_;
  uint64_t few_ = 0;  // The stock of scarce_, and the units of probed_ that are left for the probe.
  uint64_t some_ = 0;                        // The stock of remembered_.
  std::map<std::string, uint64_t> ordered_;  // The units that were ordered so far, by item.
  size_t wave_ = 0;
};

}  // namespace kraftlab::shop
