#include "labs/grader/model/table_view.h"

#include <map>
#include <ranges>
#include <sstream>
#include <utility>

#include "labs/grader/model/action.h"
#include "labs/grader/model/json_text.h"

namespace kraftlab {
namespace {

std::vector<std::string> table_values_in(const nlohmann::json& list) {
  std::vector<std::string> values;
  for (const auto& value : list) {
    values.push_back(value.is_string() ? value.get<std::string>() : json_line(value));
  }
  return values;
}

std::optional<TableSnapshot> table_in_json(std::string_view text) {
  auto json = parse_json(text);
  if (!json.is_object() || !json["name"].is_string()) {
    return std::nullopt;
  }
  TableSnapshot table{.name = json["name"].get<std::string>(),
                      .columns = table_values_in(json["columns"])};
  for (const auto& row : json["rows"]) {
    table.rows.push_back(table_values_in(row));
  }
  return table;
}

// Parses the format of version 1 of lab 16, such as "invoices: kfmwqzr|17". It has no column names,
// and only the tables below were recorded in it.
std::optional<TableSnapshot> table_in_words(const std::string& text) {
  static const std::map<std::string, std::vector<std::string>> columns = {
      {"orders", {"id"}},
      {"invoices", {"order_id", "amount"}},
      {"apart", {"id", "order_txid", "event_txid"}}};
  const size_t colon = text.find(": ");
  const auto known = columns.find(text.substr(0, colon));
  if (colon == std::string::npos || known == columns.end()) {
    return std::nullopt;
  }
  TableSnapshot table{.name = known->first, .columns = known->second};
  std::istringstream words(text.substr(colon + 2));
  for (std::string word; words >> word;) {
    auto& row = table.rows.emplace_back();
    std::istringstream values(word);
    for (std::string value; std::getline(values, value, '|');) {
      row.push_back(value);
    }
  }
  return table;
}

// Returns the deed's snapshot if it is of this table. Rules call this many times a second, so a
// deed whose text lacks the name is not parsed.
std::optional<TableSnapshot> snapshot_named(const Deed& deed, std::string_view name) {
  auto table = deed.text.contains(name) ? table_snapshot_in(deed) : std::nullopt;
  return table && table->name == name ? std::move(table) : std::nullopt;
}

}  // namespace

std::optional<TableSnapshot> table_snapshot_in(const Deed& deed) {
  const auto recorded = action_in<action::Table>(deed);
  auto table = recorded ? table_in_json(recorded->json) : table_in_words(deed.text);
  if (table) {
    table->time_us = deed.time_us;
    table->after_frame = deed.after_frame;
    for (auto& row : table->rows) {
      row.resize(table->columns.size());
    }
  }
  return table;
}

std::vector<TableSnapshot> table_snapshots(const History& history, std::string_view name) {
  std::vector<TableSnapshot> snapshots;
  for (const Deed& deed : history.deeds) {
    if (auto table = name.empty() ? table_snapshot_in(deed) : snapshot_named(deed, name)) {
      snapshots.push_back(std::move(*table));
    }
  }
  return snapshots;
}

TableSnapshot latest_table(const History& history, std::string_view name) {
  for (const Deed& deed : std::views::reverse(history.deeds)) {
    if (auto table = snapshot_named(deed, name)) {
      return std::move(*table);
    }
  }
  return {.name = std::string(name)};
}

}  // namespace kraftlab
