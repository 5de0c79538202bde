// The kinds of pictures (pictures.h), and what they share.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "labs/grader/model/model.h"

namespace kraftlab::pictures {

using Json = nlohmann::ordered_json;
using PartitionName = std::pair<std::string, int32_t>;

// A picture with a cell for each record leaves out partitions with more records than this.
inline constexpr int64_t cells_max = 500;

// Each add_*() function appends its kind of pictures, if the run has something to show.
void add_segments(Json& pictures, const Model& model);
void add_transactions(Json& pictures, const Model& model);
void add_tables(Json& pictures, const Model& model);
void add_owners(Json& pictures, const Model& model);
void add_lag(Json& pictures, const Model& model);
void add_windows(Json& pictures, const Model& model);
void add_deliveries(Json& pictures, const Model& model);
void add_calls(Json& pictures, const Model& model);

// Returns a key or value shortened to 80 bytes. Null stays null.
Json excerpt(const std::optional<std::string>& text);

// Returns the record as {time_us, frame, offset, key, value}.
Json record_json(const Record& record);

// Sorts a JSON array by its items' `time_us`, and keeps the order of equal items.
void sort_by_time(Json& list);

}  // namespace kraftlab::pictures
