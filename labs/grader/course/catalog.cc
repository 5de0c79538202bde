#include "labs/grader/course/catalog.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <sstream>

#include "labs/grader/course/toml_file.h"
#include "labs/local/os/places.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

std::string text_of(const toml::table& table, const char* key) {
  return table[key].value_or(std::string{});
}

RuleHelp rule_help_in(toml::node_view<const toml::node> row) {
  RuleHelp help;
  for (size_t i = 0; row["hints"][i]; ++i) {
    help.hints.push_back(row["hints"][i].value_or(0));
  }
  for (size_t i = 0; row["read"][i]; ++i) {
    help.reading.push_back(row["read"][i].value_or(std::string{}));
  }
  return help;
}

}  // namespace

Result<LabFiles> load_lab(const fs::path& folder) {
  const toml::table table = TRY(read_toml_file(folder / "lab.toml"));
  LabFiles lab;
  lab.id = text_of(table, "id");
  lab.name = text_of(table, "name");
  lab.title = text_of(table, "title");
  lab.goal = text_of(table, "goal");
  lab.first_step = text_of(table, "first_step");
  lab.notice = text_of(table, "notice");
  lab.time_limit_s = table["time_limit_s"].value_or(lab.time_limit_s);
  lab.proved = text_of(table, "proved");
  lab.starter = text_of(table, "starter");
  lab.prefers_starter = table["prefers_starter"].value_or(false);
  lab.folder = folder;
  if (const toml::table* rules = table["rules"].as_table()) {
    for (const auto& [id, row] : *rules) {
      lab.rules[std::string(id.str())] = rule_help_in(toml::node_view(row));
    }
  }
  if (const toml::array* hides = table["hides"].as_array()) {
    for (const toml::node& tool : *hides) {
      lab.hides.push_back(tool.value_or(std::string{}));
    }
  }
  if (const toml::array* solutions = table["solutions"].as_array()) {
    for (const toml::node& node : *solutions) {
      lab.listed_solutions.push_back(folder / toml::node_view(node)["path"].value_or(""));
    }
  }
  if (lab.id.empty() || lab.name.empty() || lab.goal.empty()) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       fmt::format("{}/lab.toml needs id, name and goal, each in quotes", folder.string()));
  }
  if (!RE2::FullMatch(lab.work_name(), R"(\d\d-[\w-]+)")) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       fmt::format("{}/lab.toml: id must be two digits, and name may have only "
                                   "letters, digits and '-'", folder.string()));
  }
  if (table.contains("task") || table.contains("stages")) {
    std::ostringstream json;
    json << toml::json_formatter(table);
    lab.declaration = json.str();
    lab.stages = table["stages"].is_array() ? static_cast<int>(table["stages"].as_array()->size()) : 0;
  }
  return lab;
}

namespace {

Result<> add_labs_in(const fs::path& labs_folder, std::vector<LabFiles>& catalog) {
  std::vector<fs::path> folders;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(labs_folder, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with("_") && fs::exists(entry.path() / "lab.toml")) {
      folders.push_back(entry.path());
    }
  }
  if (error) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       fmt::format("cannot read {}: {}", labs_folder.string(), error.message()));
  }
  std::sort(folders.begin(), folders.end());
  for (const fs::path& folder : folders) {
    auto lab = TRY(load_lab(folder));
    if (const auto other = std::ranges::find(catalog, lab.id, &LabFiles::id); other != catalog.end()) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format("{}/lab.toml: id {} belongs to {}; choose another one",
                                     folder.string(), lab.id, other->folder.string()));
    }
    catalog.push_back(std::move(lab));
  }
  return {};
}

}  // namespace

Result<std::vector<LabFiles>> load_catalog(const fs::path& labs_folder) {
  std::vector<LabFiles> catalog;
  TRY(add_labs_in(labs_folder, catalog));
  if (std::error_code absent; fs::exists(Places().own_labs(), absent)) {
    TRY(add_labs_in(Places().own_labs(), catalog));
  }
  return catalog;
}

std::vector<fs::path> reference_folders(const LabFiles& lab) {
  std::error_code error;  // a class's copy has no author/
  std::vector<fs::path> found(fs::directory_iterator(lab.folder / "author", error), {});
  std::ranges::sort(found);
  std::ranges::stable_partition(
      found, [&](const fs::path& one) {  // reference_python: as app/python
        const std::string name = one.filename().string();
        return fs::exists(lab.folder / "app" / name.substr(name.find('_') + 1), error);
      });
  found.insert(found.begin(), lab.listed_solutions.begin(), lab.listed_solutions.end());
  std::vector<fs::path> references;
  for (const fs::path& one : found) {
    if (one.filename().string().starts_with("reference") && fs::is_directory(one, error) &&
        std::ranges::count(references, one) == 0) {
      references.push_back(one);
    }
  }
  return references;
}

const LabFiles* find_by_name(const std::vector<LabFiles>& catalog, const std::string& wanted) {
  for (const LabFiles& lab : catalog) {
    const bool by_number = !wanted.empty() &&
                           wanted.find_first_not_of("0123456789") == std::string::npos &&
                           wanted.size() <= 3 && std::stoi(wanted) == std::stoi(lab.id);
    if (by_number || wanted == lab.name || wanted == lab.work_name()) {
      return &lab;
    }
  }
  return nullptr;
}

}  // namespace kraftlab
