#include "labs/drills/engine/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <tuple>

#include "broker/base/text.h"
#include "labs/grader/course/toml_file.h"

namespace kraftlab::drills {
namespace {

using TomlNode = toml::node_view<const toml::node>;

std::filesystem::path catalog_folder(const Places& places) {
  return places.labs() / "drills/catalog";
}

DrillResult<toml::table> read_catalog_file(const Places& places, const std::string& name) {
  const std::filesystem::path file = catalog_folder(places) / (name + ".toml");
  auto table = TRY(read_toml_file(file));
  if (table.empty()) {
    return drill_failure(fmt::format("{} is missing", file.string()));
  }
  return table;
}

bool is_translated(TomlNode node) {
  return node["en"].is_string();
}

// A number, a string, or a table with a string for each language.
std::string text_in(TomlNode node, const std::string& language) {
  if (node.is_integer()) {
    return std::to_string(node.value_or(int64_t{0}));
  }
  const TomlNode text = !is_translated(node) ? node : node[language] ? node[language] : node["en"];
  return std::string(kafka::trim(text.value_or(std::string_view())));
}

void flatten(const toml::table& table, const std::string& prefix, const std::string& language,
             Variables& texts) {
  for (const auto& [key, node] : table) {
    const std::string name = prefix + std::string(key.str());
    if (node.is_table() && !is_translated(TomlNode(node))) {
      flatten(*node.as_table(), name + ".", language, texts);
    } else {
      texts[name] = text_in(TomlNode(node), language);
    }
  }
}

// Reads the shop's file and then a drill's file into one Drill.
class DrillReader {
 public:
  DrillReader(const Places& places, uint64_t seed, Variables known)
      : language_(places.language), seed_(seed), random_(seed), variables_(std::move(known)) {}

  // Consecutive seeds have different values of `variant`. A chosen table sets several variables.
  void choose_variables(const toml::table& file) {
    const toml::table* all = file["variables"].as_table();
    if (all == nullptr) {
      return;
    }
    for (const auto& [key, node] : *all) {
      const toml::node* value = &node;
      if (const toml::array* choices = node.as_array(); choices != nullptr && !choices->empty()) {
        value = choices->get((key.str() == "variant" ? seed_ : random_()) % choices->size());
      }
      if (value->is_table() && !is_translated(TomlNode(value))) {
        flatten(*value->as_table(), "", language_, variables_);
      } else {
        variables_[std::string(key.str())] = text_in(TomlNode(value), language_);
      }
    }
  }

  [[nodiscard]] std::string text(TomlNode node) const {
    return expanded(text_in(node, language_), variables_);
  }

  // The elements of an array, without the tables that belong to another variant.
  [[nodiscard]] std::vector<TomlNode> items(TomlNode node) const {
    std::vector<TomlNode> found;
    for (size_t i = 0; node[i]; ++i) {
      if (!node[i]["variant"] || text(node[i]["variant"]) == expanded("{variant}", variables_)) {
        found.push_back(node[i]);
      }
    }
    return found;
  }

  void add_texts(TomlNode node, std::vector<std::string>& texts) const {
    for (const TomlNode item : items(node)) {
      texts.push_back(text(item));
    }
  }

  void add_rule(TomlNode rule, Drill& drill) const {
    drill.rules.push_back(text(rule));
    for (const TomlNode guard : items(rule["guards"])) {
      const auto limit = [&](const char* name, int64_t unlimited) {
        return kafka::parse_number<int64_t>(text(guard[name])).value_or(unlimited);
      };
      drill.guards.push_back({.code = text(guard["code"]),
                              .measure = text(guard["measure"]),
                              .min = limit("min", INT64_MIN),
                              .max = limit("max", INT64_MAX),
                              .is_harm = guard["harm"].value_or(false),
                              .reports_success = is_translated(guard["ok"])});
      drill.violations[text(guard["code"])] = text(guard);
      drill.successes[text(guard["code"])] = text(guard["ok"]);
    }
  }

  void add_shared_parts(const toml::table& file, const std::string& without_rule,
                        Drill& drill) const {
    drill.node_settings += text(file["node_settings"]) + "\n";
    add_texts(file["prepare"], drill.setup);
    for (const TomlNode rule : items(file["rules"])) {
      if (text(rule["id"]) != without_rule) {
        add_rule(rule, drill);
      }
    }
    for (const TomlNode service : items(file["services"])) {
      drill.services.push_back({text(service["name"]), text(service), {}});
      add_texts(service["settings"], drill.services.back().settings);
    }
  }

 private:
  std::string language_;
  uint64_t seed_;
  std::mt19937_64 random_;
  Variables variables_;
};

}  // namespace

std::string expanded(std::string text, const Variables& variables) {
  constexpr int depth_max = 4;
  for (int depth = 0; depth < depth_max; ++depth) {
    for (size_t at = 0; (at = text.find('{', at)) != std::string::npos;) {
      const size_t end = text.find('}', at);
      const auto found = variables.find(text.substr(at + 1, end - at - 1));
      if (end == std::string::npos || found == variables.end()) {
        ++at;
        continue;
      }
      text.replace(at, end + 1 - at, found->second);
      at += found->second.size();
    }
  }
  return text;
}

DrillResult<Texts> Texts::load(const Places& places) {
  const toml::table file = TRY(read_catalog_file(places, "texts"));
  Texts texts;
  flatten(file, "", places.language, texts.by_key_);
  return texts;
}

std::string Texts::operator()(const std::string& key, const Variables& variables) const {
  std::string text = by_key_.at(key);
  // In one pass, because a value may be the user's text.
  for (size_t at = 0; (at = text.find('{', at)) != std::string::npos;) {
    const size_t size = text.find('}', at) + 1 - at;
    const std::string& value = variables.at(text.substr(at + 1, size - 2));
    text.replace(at, size, value);
    at += value.size();
  }
  return text;
}

DrillResult<Drill> load_drill(const Places& places, const std::string& name, uint64_t seed,
                              const Variables& known) {
  const toml::table shop = TRY(read_catalog_file(places, "shop"));
  const toml::table own = TRY(read_catalog_file(places, "drills/" + name));
  DrillReader reader(places, seed, known);
  reader.choose_variables(shop);
  reader.choose_variables(own);
  Drill drill{.name = name,
              .complaint = reader.text(own["complaint"]),
              .difficulty = own["difficulty"].value_or(int64_t{0}),
              .minutes = own["minutes"].value_or(int64_t{0}),
              .ends_course = own["ends_course"].value_or(false),
              .ticket = reader.text(own["ticket"]),
              .task = reader.text(own["task"] ? own["task"] : shop["task"])};
  reader.add_shared_parts(shop, reader.text(own["without_rule"]), drill);
  reader.add_shared_parts(own, "", drill);
  reader.add_texts(shop["setup"], drill.setup);
  reader.add_texts(own["setup"], drill.setup);
  reader.add_texts(own["hints"], drill.hints);
  for (const TomlNode section : reader.items(own["review"])) {
    drill.review.push_back({.id = reader.text(section["id"]),
                            .text = reader.text(section),
                            .finding = reader.text(section["finding"])});
    reader.add_texts(section["commands"], drill.review.back().commands);
  }
  return drill;
}

DrillResult<std::vector<Drill>> load_drills(const Places& places) {
  std::vector<Drill> drills;
  for (const auto& entry : std::filesystem::directory_iterator(catalog_folder(places) / "drills")) {
    if (entry.path().extension() == ".toml") {
      auto drill = TRY(load_drill(places, entry.path().stem(), 0));
      drills.push_back(std::move(drill));
    }
  }
  std::ranges::sort(drills, {},
                    [](const Drill& drill) { return std::tie(drill.difficulty, drill.name); });
  return drills;
}

}  // namespace kraftlab::drills
