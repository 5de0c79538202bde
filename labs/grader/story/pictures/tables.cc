// The picture `tables`: the database's tables, and the topics in the same form for comparison.
//
//   tables  [{name, is_topic, columns, rows, time_us}], by the time of their median row
//     rows  [{time_us, frame, place, values, is_duplicate}], with `until_us` if it was updated or
//           deleted. `place` orders the rows, and depends on the first column: an update keeps it
#include <algorithm>
#include <map>
#include <set>

#include "labs/grader/model/table_view.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

// Turns the snapshots of a table into the lifetime of each row.
class RowVersions {
 public:
  void take(const TableSnapshot& snapshot) {
    std::map<TableSnapshot::Row, int> copies;
    auto gone = std::exchange(present_, {});
    for (const TableSnapshot::Row& row : snapshot.rows) {
      const std::pair copy(row, copies[row]++);
      if (auto kept = gone.extract(copy)) {
        present_.insert(std::move(kept));
      } else if (!row.empty()) {
        present_[copy] = rows_.size();
        add(row, snapshot.time_us, copy.second > 0);
      }
    }
    for (const auto& [copy, index] : gone) {
      rows_[index]["until_us"] = snapshot.time_us;
    }
  }

  const Json& rows() const { return rows_; }

 private:
  void add(const TableSnapshot::Row& row, int64_t time_us, bool is_duplicate) {
    Json values = Json::array();
    for (const std::string& value : row) {
      values.push_back(excerpt(value));
    }
    rows_.push_back({{"time_us", time_us},
                     {"frame", 0},
                     {"place", places_.try_emplace(row[0], places_.size()).first->second},
                     {"values", std::move(values)},
                     {"is_duplicate", is_duplicate}});
  }

  Json rows_ = Json::array();
  // For each row of the last snapshot and the number of its copy, the index in `rows_`.
  std::map<std::pair<TableSnapshot::Row, int>, size_t> present_;
  std::map<std::string, size_t> places_;
};

void add_topic_tables(Json& tables, const Model& model) {
  std::map<PartitionName, Json> logs;
  std::set<std::pair<std::string, std::optional<std::string>>> seen;
  for (const Record& record : model.records) {
    if (!record.is_committed()) {
      continue;
    }
    const Fact& commit = record.transaction < 0
                             ? record
                             : model.transactions[static_cast<size_t>(record.transaction)].ended;
    logs[{record.topic, record.partition}].push_back(
        {{"time_us", commit.arrived_us},
         {"frame", record.frame.number},
         {"place", record.offset},
         {"values", Json::array({std::to_string(record.offset), excerpt(record.value)})},
         {"is_duplicate", !seen.emplace(record.topic, record.value).second}});
  }
  for (auto& [name, rows] : logs) {
    if (std::ssize(rows) <= cells_max) {
      sort_by_time(rows);
      tables.push_back({{"name", name.first + "[" + std::to_string(name.second) + "]"},
                        {"is_topic", true},
                        {"columns", Json::array({"offset", "value"})},
                        {"rows", std::move(rows)}});
    }
  }
}

// Sorts the tables by the time of their median row. Data reaches its source first, so that is the
// order in which data flows through them.
Json in_order_of_flow(Json tables) {
  for (Json& table : tables) {
    // When each row was first inserted, by the row's `place`.
    std::map<int64_t, int64_t> inserted_us;
    for (const Json& row : table["rows"]) {
      inserted_us.try_emplace(row["place"].get<int64_t>(), row["time_us"].get<int64_t>());
    }
    table["time_us"] = inserted_us.empty()
                           ? INT64_MAX
                           : std::next(inserted_us.begin(), std::ssize(inserted_us) / 2)->second;
  }
  sort_by_time(tables);
  return tables;
}

}  // namespace

void add_tables(Json& pictures, const Model& model) {
  Json tables = Json::array();
  std::map<std::string, RowVersions> versions;
  for (const TableSnapshot& snapshot : table_snapshots(model)) {
    if (!versions.contains(snapshot.name)) {
      tables.push_back(
          {{"name", snapshot.name}, {"is_topic", false}, {"columns", snapshot.columns}});
    }
    versions[snapshot.name].take(snapshot);
  }
  for (Json& table : tables) {
    table["rows"] = versions.at(table["name"].get<std::string>()).rows();
  }
  if (!tables.empty()) {
    add_topic_tables(tables, model);
    pictures.push_back({{"kind", "tables"}, {"tables", in_order_of_flow(std::move(tables))}});
  }
}

}  // namespace kraftlab::pictures
