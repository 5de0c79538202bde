#include "labs/22_schemas/order_versions.h"

#include <algorithm>
#include <array>

#include "labs/22_schemas/registry_outage.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/error_probe.h"
#include "labs/schema_registry/store/wire_format.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kraftlab::order_versions {
namespace {

// Version 1 has another order of fields, and one whose name is new in each run: only who asks the
// registry can read it.
constexpr std::string_view first_version =
    R"({{"type":"record","name":"Order","namespace":"shop","fields":[)"
    R"({{"name":"amount","type":"long","default":0}},{{"name":"{}","type":"string","default":""}},)"
    R"({{"name":"id","type":"string"}}]}})";
constexpr std::string_view second_version =
    R"({"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"string"},)"
    R"({"name":"customer","type":"string","default":"unknown"},)"
    R"({"name":"amount","type":"long","default":0}]})";

constexpr int32_t unknown_id_distance = 1'000'000;
constexpr size_t bytes_cut_off = 5;  // the amount, and a part of the customer

std::string in_base64(std::string_view bytes) {
  return kafka::to_base64(kafka::bytes_of(bytes));
}

class OldProducer {
 public:
  OldProducer(WordMaker& make, RunData& data)
      : make_(make), data_(data), other_field_("x_" + make.word(5)) {
    ids_[0] = static_cast<int32_t>(make.number(100, 4000));
    ids_[1] = ids_[0] + static_cast<int32_t>(make.number(1, 4000));
    texts_ = {fmt::format(first_version, other_field_), std::string(second_version)};
  }

  void register_versions() const {
    schemas::LogRecords records =
        schemas::Store().set_config(subject, {{schemas::level_named("NONE")}});
    for (const size_t at : {0U, 1U}) {
      records.push_back(schemas::Store::set_version({subject, static_cast<int32_t>(at) + 1},
                                                    {.id = ids_.at(at)}, {.text = texts_.at(at)})
                            .front());
    }
    for (const auto& [key, value] : records) {
      data_.schemas.push_back(in_base64(key) + ":" + in_base64(*value));
    }
  }

  // Orders, and one record among the later ones that is not Avro. From the lab's version 5 on, no order
  // has the first schema yet: a reader must not have it in its cache before write_outage().
  void write(const std::string& list) {
    const uint64_t count = make_.number(8, 14);
    const uint64_t unreadable_at = make_.number(4, count - 2);
    for (uint64_t i = 0; i < count; ++i) {
      const size_t at = data_.lab_version >= 5 ? 1 : i % 2;
      data_.lists[list].push_back(in_base64(i == unreadable_at ? unreadable() : order(at)));
    }
  }

  void write_outage() {
    data_.lists[refused_id_list] = {std::to_string(ids_[0])};
    for (uint64_t left = make_.number(3, 6); left > 0; --left) {
      data_.lists[outage_list].push_back(in_base64(order(0)));
    }
  }

  // Alone, and no text: somebody has compressed it.
  void write_last() { data_.lists[".last"] = {in_base64("\x1f\x8b\x08" + make_.word(9))}; }

  // Both begin like Avro. The registry lacks the first one's id, and the second ends too early.
  void write_corrupt(const std::string& list) {
    const std::string whole = order(1);
    data_.lists[".invoices"].pop_back();
    for (const std::string& value : {schemas::framed(ids_[1] + unknown_id_distance, make_.word(9)),
                                     whole.substr(0, whole.size() - bytes_cut_off)}) {
      data_.lists[".corrupt"].push_back(in_base64(value));
      auto& orders = data_.lists[list];
      orders.insert(orders.end() - 1, in_base64(value));
    }
  }

  void write_probe_order() {
    const std::string last = in_base64(order(1));
    add_probe_input(data_, last, data_.lists[".invoices"].back());
    data_.lists[".invoices"].pop_back();
  }

  void write_probe_unreadable(decltype(add_probe_input) add) {
    const std::string last = unreadable();
    add(data_, in_base64(last), last);
    data_.lists[".unreadable"].pop_back();
  }

 private:
  std::string unreadable() {
    const std::string id = make_.word(6);
    return data_.lists[".unreadable"].emplace_back(
        fmt::format(R"({{"id":"{}","amount":{}}})", id, make_.number(100, 90'000)));
  }

  std::string order(size_t at) {
    const std::string id = make_.word(6);
    const uint64_t amount = make_.number(100, 90'000);
    data_.lists[".invoices"].push_back(fmt::format("{} {} EUR", id, amount));
    const nlohmann::json fields = {
        {"id", id}, {"amount", amount}, {at == 0 ? other_field_ : "customer", make_.word(5)}};
    const auto schema = schemas::parse_avro({texts_.at(at)});
    return schemas::framed(ids_.at(at), schema.value()->encode(fields.dump(), "").value());
  }

  WordMaker& make_;
  RunData& data_;
  std::string other_field_;
  std::array<int32_t, old_versions> ids_{};
  std::array<std::string, old_versions> texts_;
};

}  // namespace

RunData data_of(uint64_t seed, int version) {
  constexpr std::array currencies = {"USD", "EUR", "GBP", "JPY"};
  WordMaker make(seed);
  RunData data{.lab = "22", .seed = seed, .lab_version = std::max(version, 1)};
  OldProducer old(make, data);
  old.register_versions();
  old.write(".early");
  old.write(".late");
  old.write_last();
  for (uint64_t i = 0, count = make.number(6, 12); i < count; ++i) {
    const std::string id = make.word(6);
    const std::string price =
        fmt::format("{} {}", make.number(100, 90'000), currencies.at(i % currencies.size()));
    data.lists["orders"].push_back(fmt::format("{} {} {}", id, make.word(5), price));
    data.lists[".invoices"].push_back(fmt::format("{} {}", id, price));
  }
  data.topics = {{.name = "orders", .fill = ".early", .secret = true, .in_base64 = true},
                 {.name = "invoices"},
                 {.name = "unreadable"}};
  data.acts = {{{"WORKER", "shop"}}, {{"WORKER", "billing"}}};
  data.together = true;
  if (version >= 4) {
    old.write_corrupt(".late");
  }
  if (version >= 5) {
    old.write_outage();
  } else {
    data.faults = {"delay Produce of invoices at record 1 after 1500 ms"};
  }
  data.faults.push_back(fmt::format("delay Produce of unreadable at record {} after 500 ms",
                                    unreadable_values(data).size()));
  if (version >= 2) {
    old.write_probe_order();
  }
  if (version >= 3) {
    old.write_probe_order();
    old.write_probe_unreadable(version >= 4 ? add_second_probe_input : add_probe_input);
    old.write_probe_order();
  }
  if (version >= 4) {
    old.write_probe_order();
    old.write_probe_unreadable(add_second_probe_input);
  }
  return data;
}

RunData make_data(uint64_t seed) {
  return data_of(seed, 5);
}

std::vector<std::string> unreadable_values(const RunData& run) {
  std::vector<std::string> values = run.list(".unreadable");
  for (const char* list : {".corrupt", ".last"}) {
    for (const std::string& encoded : run.list(list)) {
      values.push_back(kafka::from_base64(encoded).value());
    }
  }
  return values;
}

RegistryHistory::RegistryHistory(const Model& model) {
  const auto keep_first = [](std::optional<Record>& first, const Record& record, bool is_one) {
    first = !first && is_one ? record : first;
  };
  for (const Record& record : model.log(schemas::usual_topic)) {
    if (!store.apply({record.key.value_or(""), record.value}) ||
        record.offset < std::ssize(model.run.schemas)) {
      continue;  // the registry skips it, too; or it is the grader's own
    }
    const schemas::Subject* orders = store.subject(subject);
    level = new_version ? level : &store.level_of(subject);
    keep_first(new_version, record,
               orders != nullptr && orders->live.upper_bound(old_versions) != orders->live.end());
    keep_first(deletion, record,
               orders == nullptr || !orders->live.contains(1) || !orders->live.contains(2));
    keep_first(other_subject, record, store.subjects().size() > 1);
    last_setting = record.key.value_or("").contains("CONFIG") ? record : last_setting;
  }
  level = new_version ? level : &store.level_of(subject);
}

nlohmann::json RegistryHistory::decoded(const Record& record) const {
  const std::string value = record.value.value_or("");
  const auto frame = schemas::unframed(value);
  const schemas::StoredSchema* stored = frame ? store.schema(frame->id) : nullptr;
  if (stored == nullptr) {
    return nullptr;
  }
  const auto schema = schemas::parse_avro({.text = stored->schema.text, .is_stored = true});
  const auto text = schema ? (*schema)->decode(frame->payload) : std::unexpected(schema.error());
  const nlohmann::json fields = parse_json(text.value_or("null"));
  return fields.is_object() ? fields : nlohmann::json();
}

}  // namespace kraftlab::order_versions
