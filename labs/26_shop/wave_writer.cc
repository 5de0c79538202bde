#include "labs/26_shop/wave_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace kraftlab::shop {

std::string list_of(const char* topic, size_t wave) {
  return wave == 0 ? topic : fmt::format(".{}-{}", topic, wave);
}

std::string aborted_payments() {
  return fmt::format("{}-payments", aborted_list_prefix);
}

WaveWriter::WaveWriter(WordMaker& make, RunData& data) : make_(make), data_(data) {
  std::array<std::string, 6> items = {"lamp", "chair", "kettle", "clock", "mirror", "basket"};
  std::ranges::rotate(items, items.begin() + static_cast<int>(make.number(0, items.size() - 1)));
  plenty_ = items[0];
  scarce_ = items[1];
  remembered_ = items[2];
  probed_ = items[3];
  few_ = make.number(6, 9);
  some_ = make.number(6, 9);
  data.lists["stock"] = {
      fmt::format("{}:{}", scarce_, few_ - 2), fmt::format("{}:{}", remembered_, some_),
      fmt::format("{}:{}", plenty_, make.number(500, 900)), fmt::format("{}:2", scarce_)};
}

void WaveWriter::add_first_waves() {
  const std::string early = pay(new_id());
  const std::string forgetful = place(plenty_, 2);
  const std::string declined = pay(place(plenty_, 1), "declined");
  const std::string first = pay(buy(plenty_, 3));
  buy_some(plenty_);
  next_wave();
  const std::string unpaid = pay(place(plenty_, 4), "declined");
  data_.lists[aborted_payments()] = {unpaid + ":paid"};
  pay(declined);
  pay(first);  // This order is shipped by now, in whichever order the shop read its topics.
  place(plenty_, 1, early);
  buy_some(plenty_);
  next_wave();
  place(scarce_, 3);  // This order is never paid, so it must not reserve any stock.
  buy(scarce_, few_ - 3);
  const std::string refunded = buy(scarce_, 4);
  buy(scarce_, 2);
  buy(scarce_, 1);
  buy(remembered_, some_ - 2);
  const std::string very_early = pay(new_id());
  next_wave();
  pay(first);
  pay(forgetful);
  buy(remembered_, 3);
  place(plenty_, 2, very_early);
  buy_some(plenty_);
  next_wave();
  pay(refunded);
  // This is exactly what is left, unless a crash has made the shop count a shipment twice.
  buy(remembered_, 2);
}

void WaveWriter::add_two_waves(const std::string& item) {
  for (const std::string& sold_out : {remembered_, scarce_}) {
    next_wave();
    buy_some(item);
    buy(sold_out, 1);
    buy_some(item);
  }
}

void WaveWriter::add_probe_waves() {
  data_.lists["stock"].push_back(fmt::format("{}:{}", probed_, ordered_[probed_] + few_));
  next_wave();
  buy(probed_, few_);
  next_wave();
  // These come first, so that a shop whose stock seems empty gives a wrong refund.
  buy_some(plenty_);
  buy(probed_, 1);
}

std::string WaveWriter::new_id() {
  return make_.word(8);
}

std::string WaveWriter::place(const std::string& item, uint64_t quantity, std::string id) {
  id = id.empty() ? new_id() : id;
  ordered_[item] += quantity;
  data_.lists[list_of("orders", wave_)].push_back(
      fmt::format("{}:{} {} for {}", id, quantity, item, make_.word(6)));
  return id;
}

std::string WaveWriter::pay(const std::string& id, const char* result) {
  data_.lists[list_of("payments", wave_)].push_back(fmt::format("{}:{}", id, result));
  return id;
}

std::string WaveWriter::buy(const std::string& item, uint64_t quantity) {
  return pay(place(item, quantity));
}

void WaveWriter::buy_some(const std::string& item) {
  for (uint64_t i = make_.number(1, 3); i > 0; --i) {
    buy(item, make_.number(1, 5));
  }
}

}  // namespace kraftlab::shop
