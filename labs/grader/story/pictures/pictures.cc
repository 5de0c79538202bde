#include "labs/grader/story/pictures/pictures.h"

#include <map>

#include "broker/base/text.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab {
namespace pictures {

Json excerpt(const std::optional<std::string>& text) {
  constexpr size_t bytes_max = 80;
  if (!text || text->size() <= bytes_max) {
    return text ? Json(*text) : Json();
  }
  return std::string(kafka::shortened(*text, bytes_max)) + "…";
}

Json record_json(const Record& record) {
  return {{"time_us", record.arrived_us},
          {"frame", record.frame.number},
          {"offset", record.offset},
          {"key", excerpt(record.key)},
          {"value", excerpt(record.value)}};
}

void sort_by_time(Json& list) {
  std::multimap<int64_t, Json> sorted;
  for (Json& item : list) {
    const auto time_us = item.at("time_us").get<int64_t>();
    sorted.emplace(time_us, std::move(item));
  }
  list = Json::array();
  for (auto& [time_us, item] : sorted) {
    list.push_back(std::move(item));
  }
}

}  // namespace pictures

nlohmann::ordered_json pictures_of(const Model& model) {
  auto all = pictures::Json::array();
  pictures::add_owners(all, model);
  pictures::add_segments(all, model);
  pictures::add_tables(all, model);
  pictures::add_lag(all, model);
  pictures::add_deliveries(all, model);
  pictures::add_calls(all, model);
  pictures::add_windows(all, model);
  pictures::add_transactions(all, model);
  return all;
}

}  // namespace kraftlab
