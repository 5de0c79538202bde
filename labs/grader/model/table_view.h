// The committed rows of a run's database over time. The grader records a table as a deed whenever
// it has changed (labs/16_postgres/database.h):
//
//   table {"name": "invoices", "columns": ["order_id", "amount"], "rows": [["kfmwqzr", "17"]]}
//   invoices: kfmwqzr|17 qxhplta|230        the same in version 1 of lab 16
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/history.h"

namespace kraftlab {

struct TableSnapshot {
  // A row has one value for each column. A boolean is "true" or "false".
  using Row = std::vector<std::string>;

  std::string name;
  std::vector<std::string> columns;
  std::vector<Row> rows;
  int64_t time_us = 0;  // When the grader read the table.
  uint64_t after_frame = 0;
};

// Returns nullopt if the deed does not record a table.
std::optional<TableSnapshot> table_snapshot_in(const Deed& deed);

// Returns a table's snapshots, oldest first. An empty name selects all tables.
std::vector<TableSnapshot> table_snapshots(const History& history, std::string_view name = {});

// The newest snapshot of a table. It has no rows if the grader has recorded none.
TableSnapshot latest_table(const History& history, std::string_view name);

}  // namespace kraftlab
