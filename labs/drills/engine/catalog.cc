#include "labs/drills/engine/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <random>
#include <tuple>

#include "broker/base/text.h"
#include "labs/drills/engine/catalog_format.h"
#include "labs/drills/engine/measures.h"
#include "labs/drills/engine/setup.h"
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

std::unexpected<DrillError> catalog_mistake(const std::string& name, const std::string& reason) {
  return drill_error("bad-catalog", {{"file", name + ".toml"}, {"reason", reason}});
}

DrillResult<toml::table> read_checked_file(const Places& places, const std::string& name,
                                           CatalogFile kind) {
  auto table = TRY(read_catalog_file(places, name));
  if (const auto mistake = find_format_mistake(table, kind)) {
    return catalog_mistake(name, *mistake);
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

  // Adds what the shop's file and a drill's file can both have. `setup` gets the file's later steps.
  void add_shared_parts(const toml::table& file, const std::string& without_rule, Drill& drill,
                        std::vector<std::string>& setup) {
    drill.node_settings += text(file["node_settings"]) + "\n";
    for (const TomlNode topic : items(file["topics"])) {
      drill.requirements.topics[text(topic["name"])] = {
          .keep_ms = limit(topic["keep_ms"], unlimited),
          .keeps_only_last_values = topic["only_last_values"].value_or(false)};
    }
    for (const TomlNode service : items(file["services"])) {
      drill.services.push_back({text(service["name"]), text(service), {}});
      add_texts(service["settings"], drill.services.back().settings);
    }
    for (const TomlNode rule : items(file["rules"])) {
      if (text(rule["id"]) != without_rule) {
        add_rule(rule, drill);
      }
    }
    add_steps(file["prepare"], drill, drill.setup);
    add_steps(file["setup"], drill, setup);
  }

  void add_own_parts(const toml::table& file, const toml::table& shop, const Texts& texts,
                     Drill& drill) {
    drill.requirements.cause = guard_in(file["cause"], "cause", drill);
    add_texts(file["hints"], drill.hints);
    for (const TomlNode section : items(file["review"])) {
      drill.review.push_back(
          {.id = text(section["id"]), .text = text(section), .finding = text(section["finding"])});
      add_texts(section["commands"], drill.review.back().commands);
      require(texts.has("review." + drill.review.back().id), section["id"],
              "is no section of a review in texts.toml");
    }
    require(texts.has("complaints." + drill.complaint), file["complaint"],
            "is no complaint in texts.toml");
    require(texts.has("terminal.difficulty." + text(file["difficulty"])), file["difficulty"],
            "is no difficulty from 1 to 3");
    const TomlNode freed = file["without_rule"];
    const auto is_freed = [&](TomlNode rule) { return text(rule["id"]) == text(freed); };
    require(!freed || std::ranges::any_of(items(shop["rules"]), is_freed), freed,
            "is no rule in shop.toml");
    for (const TomlNode id : items(file["folded_rules"])) {
      const size_t count = drill.folded_rules.size();
      for (const TomlNode rule : items(shop["rules"])) {
        if (text(rule["id"]) == text(id)) {
          drill.folded_rules.push_back(text(rule));
        }
      }
      require(drill.folded_rules.size() > count, id, "is no rule in shop.toml");
    }
  }

  // The first value of the files that made no sense.
  [[nodiscard]] const std::optional<std::string>& mistake() const { return mistake_; }

 private:
  void require(bool is_valid, TomlNode node, std::string_view complaint) {
    if (!is_valid && !mistake_) {
      mistake_ =
          fmt::format("line {}: '{}' {}", node.node()->source().begin.line, text(node), complaint);
    }
  }

  int64_t limit(TomlNode node, int64_t otherwise) {
    const auto number = kafka::parse_number<int64_t>(text(node));
    require(!node || number, node, "is not a whole number");
    return number.value_or(otherwise);
  }

  Guard guard_in(TomlNode node, std::string code, const Drill& drill) {
    require(is_known_measure(text(node["measure"]), drill), node["measure"],
            "is no measure of engine/measures.h with the arguments that it takes");
    require(node["min"] || node["max"], node["measure"], "needs a min or a max");
    return {.code = std::move(code),
            .measure = text(node["measure"]),
            .min = limit(node["min"], INT64_MIN),
            .max = limit(node["max"], INT64_MAX),
            .reports_success = is_translated(node["ok"])};
  }

  void add_rule(TomlNode rule, Drill& drill) {
    drill.rules.push_back(text(rule));
    for (const TomlNode guard : items(rule["guards"])) {
      const std::string code = text(guard["code"]);
      drill.requirements.guards.push_back(guard_in(guard, code, drill));
      drill.violations[code] = text(guard);
      drill.successes[code] = text(guard["ok"]);
    }
  }

  void add_steps(TomlNode node, const Drill& drill, std::vector<std::string>& steps) {
    for (const TomlNode step : items(node)) {
      steps.push_back(text(step));
      require(is_known_step(steps.back(), drill), step,
              "is no step of engine/setup.h with the arguments that it takes. A shell command "
              "begins with 'sh'");
    }
  }

  std::string language_;
  uint64_t seed_;
  std::mt19937_64 random_;
  Variables variables_;
  std::optional<std::string> mistake_;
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
  const toml::table shop = TRY(read_checked_file(places, "shop", CatalogFile::Shop));
  const toml::table own = TRY(read_checked_file(places, "drills/" + name, CatalogFile::Drill));
  const Texts texts = TRY(Texts::load(places));
  DrillReader reader(places, seed, known);
  reader.choose_variables(shop);
  reader.choose_variables(own);
  Drill drill{.name = name,
              .complaint = reader.text(own["complaint"]),
              .difficulty = own["difficulty"].value_or(int64_t{0}),
              .minutes = own["minutes"].value_or(int64_t{0}),
              .ends_course = own["ends_course"].value_or(false),
              .ticket = reader.text(own["ticket"]),
              .task = reader.text(own["task"] ? own["task"] : shop["task"]),
              .disposable = reader.text(own["disposable"])};
  std::vector<std::string> later_steps;
  reader.add_shared_parts(shop, reader.text(own["without_rule"]), drill, later_steps);
  if (const auto& mistake = reader.mistake()) {
    return catalog_mistake("shop", *mistake);
  }
  reader.add_shared_parts(own, "", drill, later_steps);
  reader.add_own_parts(own, shop, texts, drill);
  if (const auto& mistake = reader.mistake()) {
    return catalog_mistake("drills/" + name, *mistake);
  }
  drill.setup.append_range(later_steps);
  drill.setup.emplace_back("protect");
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
