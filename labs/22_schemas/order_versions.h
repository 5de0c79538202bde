// Lab 22: the versions of an order's schema, the orders of the old producer, and what a run did to
// the registry. All that the registry does is in the records of `_schemas`.
#pragma once

#include <nlohmann/json.hpp>

#include "labs/grader/model/model.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::order_versions {

inline constexpr const char* subject = "orders-value";
inline constexpr int32_t old_versions = 2;

// Lists: `orders` for the shop, as ID CUSTOMER AMOUNT CURRENCY. `.early` and `.late` are the old
// producer's records, `.unreadable` those of them that are not Avro, and `.invoices` all that are due.
RunData make_data(uint64_t seed);

// The values of `orders` that are not Avro. The last of them comes alone.
std::vector<std::string> unreadable_values(const RunData& run);

struct RegistryHistory {
  explicit RegistryHistory(const Model& model);

  // With its writer's schema. Null if it is no Avro record of the subject.
  nlohmann::json decoded(const Record& record) const;

  schemas::Store store;                   // at the end
  std::optional<Record> new_version;      // the first
  const schemas::Level* level = nullptr;  // that judged it; without one, the level at the end
  std::optional<Record> last_setting;     // that the program made
  std::optional<Record> deletion;         // of an old version
  std::optional<Record> other_subject;
};

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_data(uint64_t seed, int version);

}  // namespace kraftlab::order_versions
