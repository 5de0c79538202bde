// Lab 23: draws the sales of a run.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/verdict/check.h"

namespace kraftlab::windows {

inline constexpr int64_t minute_ms = 60'000;

// Writes the lines "TIMESTAMP SHOP:AMOUNT". Each sale gets a random time between `from` and `to`,
// which are seconds since the start of the first window.
class SalesMaker {
 public:
  explicit SalesMaker(uint64_t seed) : make_(seed) {
    constexpr int64_t year_2026_ms = 1'767'225'600'000;
    start_ms_ = year_2026_ms + (static_cast<int64_t>(make_.number(0, 50'000)) * 10 * minute_ms);
    for (uint64_t i = make_.number(2, 3); i > 0; --i) {
      shops_.push_back(make_.word(6));
    }
  }

  void of_one_shop(uint64_t from, uint64_t to) {
    chosen_ = make_.number(0, shops_.size() - 1);
    of_the_same_shop(from, to);
  }
  void of_the_same_shop(uint64_t from, uint64_t to) {
    add(shops_[chosen_], make_.number(from * 1000, to * 1000));
  }
  void of_each_shop(uint64_t from, uint64_t to) {
    std::multimap<uint64_t, std::string> by_time;
    for (const std::string& shop : shops_) {
      by_time.emplace(make_.number(from * 1000, to * 1000), shop);
    }
    for (const auto& [ms, shop] : by_time) {
      add(shop, ms);
    }
  }
  std::vector<std::string> take() { return std::exchange(lines_, {}); }

 private:
  // Each shop's first amount occurs in no other shop's first minute, and in none of its own later
  // windows. So a sum that mixes shops or windows is never mistaken for a correct one.
  void add(const std::string& shop, uint64_t ms) {
    const std::vector<int> firsts = {10'000, 100'000, 1'000'000};
    const int own =
        firsts.at(static_cast<size_t>(std::ranges::find(shops_, shop) - shops_.begin()));
    const auto [window, is_new] = amounts_.try_emplace({shop, ms / minute_ms});
    std::vector<int>& unused = window->second;
    if (is_new) {
      unused = {1, 10, 100, 1'000};
    }
    if (is_new && ms >= minute_ms) {
      std::ranges::remove_copy(firsts, std::back_inserter(unused), own);
    }
    const int amount = is_new && ms < minute_ms ? own : unused[make_.number(0, unused.size() - 1)];
    lines_.push_back(fmt::format("{} {}:{}", start_ms_ + static_cast<int64_t>(ms), shop, amount));
    std::erase(unused, amount);
  }

  WordMaker make_;
  int64_t start_ms_ = 0;
  std::vector<std::string> shops_;
  size_t chosen_ = 0;
  std::map<std::pair<std::string, uint64_t>, std::vector<int>> amounts_;
  std::vector<std::string> lines_;
};

}  // namespace kraftlab::windows
