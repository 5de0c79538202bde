// The lists in notes/manual/configuration.md are the configuration tables, printed.
//
// People write the page down to `generated_mark`. KRAFTLAB_REWRITE=1 writes the rest.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/config_table.h"
#include "broker/config/support.h"
#include "tests/support/source_folder.h"

namespace kafka {
namespace {
namespace manual {

constexpr std::string_view generated_mark =
    "<!-- manual_test.cc generates the rest of this page: see contributing.md. -->\n";

enum class Resource : uint8_t { Broker, Topic, Group, ClientMetrics };

struct Setting {
  Resource resource;
  ConfigDef def;
};

std::vector<Setting> all_settings() {
  std::vector<Setting> settings;
  const auto add = [&](Resource resource, std::span<const ConfigDef> table) {
    for (const ConfigDef& def : table) {
      settings.push_back({resource, def});
    }
  };
  add(Resource::Broker, broker_configs());
  add(Resource::Topic, topic_configs());
  add(Resource::Group, group_configs());
  add(Resource::ClientMetrics, client_metrics_configs());
  return settings;
}

std::string_view name_of(Resource resource) {
  switch (resource) {
    case Resource::Broker:
      return "broker";
    case Resource::Topic:
      return "topic";
    case Resource::Group:
      return "group";
    case Resource::ClientMetrics:
      return "client metrics";
  }
  return {};
}

std::string_view name_of(ConfigType type) {
  switch (type) {
    case ConfigType::Unknown:
      return "unknown";
    case ConfigType::Boolean:
      return "boolean";
    case ConfigType::String:
      return "string";
    case ConfigType::Int:
      return "int";
    case ConfigType::Short:
      return "short";
    case ConfigType::Long:
      return "long";
    case ConfigType::Double:
      return "double";
    case ConfigType::List:
      return "list";
    case ConfigType::Class:
      return "class";
    case ConfigType::Password:
      return "password";
  }
  return {};
}

// Only a broker's settings have a scope. All others change while the broker runs.
std::string_view dynamic_cell(const Setting& setting) {
  if (setting.resource != Resource::Broker) {
    return "yes";
  }
  switch (setting.def.scope) {
    case ConfigScope::ReadOnly:
      return "no";
    case ConfigScope::PerBroker:
      return "per broker";
    case ConfigScope::ClusterWide:
      return "cluster-wide";
  }
  return {};
}

// The broker's settings that replace the default of a topic or a group; the first that is set wins.
std::vector<std::string_view> fallbacks_of(const Setting& setting) {
  std::vector<std::string_view> names;
  if (setting.resource == Resource::Topic) {
    for (const ConfigSynonym& synonym : topic_synonyms(setting.def.name)) {
      names.push_back(synonym.name);
    }
  } else if (setting.resource == Resource::Group) {
    if (const auto name = group_synonym(setting.def.name)) {
      names.push_back(*name);
    }
  }
  return names;
}

std::string default_cell(const Setting& setting) {
  const std::optional<std::string_view> value = setting.def.default_value;
  std::string cell = !value ? "not set" : value->empty() ? "empty" : fmt::format("`{}`", *value);
  if (const auto names = fallbacks_of(setting); !names.empty()) {
    cell += fmt::format(", from `{}`", fmt::join(names, "` or `"));
  }
  return cell;
}

bool is_kraftlabs_own(const Setting& setting) {
  return setting.def.name.starts_with("kraftlab.");
}

// A last column that only some lists have.
struct Remark {
  std::string_view heading;
  std::string_view (*of)(const ConfigDef&);
};

template <typename Belongs>
std::string list(std::string_view heading, Belongs belongs, std::optional<Remark> remark = {}) {
  std::string text = fmt::format("\n## {}\n\n| setting | of | type | default | dynamic |", heading);
  text += remark ? fmt::format(" {} |", remark->heading) : "";
  text += fmt::format("\n| --- | --- | --- | --- | --- |{}\n", remark ? " --- |" : "");
  for (const Setting& setting : all_settings()) {
    if (belongs(setting)) {
      text += fmt::format("| `{}` | {}{} | {} | {} | {} |", setting.def.name,
                          name_of(setting.resource), setting.def.internal ? ", internal" : "",
                          name_of(setting.def.type), default_cell(setting), dynamic_cell(setting));
      text += remark ? fmt::format(" {} |\n", remark->of(setting.def)) : "\n";
    }
  }
  return text;
}

std::string lists() {
  const auto with = [](ConfigSupport support) {
    return [=](const Setting& setting) { return support_of(setting.def) == support; };
  };
  const auto honored = [](const Setting& setting) {
    return support_of(setting.def) == ConfigSupport::Honored && !is_kraftlabs_own(setting);
  };
  const auto own = [](const Setting& setting) {
    return support_of(setting.def) == ConfigSupport::Honored && is_kraftlabs_own(setting);
  };
  return list("Refused settings", with(ConfigSupport::Refused),
              Remark{"why", [](const ConfigDef& def) { return *refusal_reason(def.name); }}) +
         list("Settings without meaning here", with(ConfigSupport::WithoutMeaning),
              Remark{"why", [](const ConfigDef& def) { return *no_effect_reason(def.name); }}) +
         list("Honored settings", honored) +
         list("kraftlab's own settings", own,
              Remark{"what it is", [](const ConfigDef& def) { return def.doc; }});
}

TEST(ConfigManual, ThePageHasTheTables) {
  const auto path = source_folder() / "notes/manual/configuration.md";
  std::ostringstream file;
  file << std::ifstream(path).rdbuf();
  const std::string written = file.str();
  const size_t mark = written.find(generated_mark);
  ASSERT_NE(mark, std::string::npos) << path << " lacks the line " << generated_mark;
  const std::string current = written.substr(0, mark + generated_mark.size()) + lists();
  if (std::getenv("KRAFTLAB_REWRITE") != nullptr) {
    std::ofstream(path) << current;
  }
  // The first line that differs says more than two copies of the page.
  const auto same = std::ranges::mismatch(written, current).in1 - written.begin();
  const size_t line = written.rfind('\n', static_cast<size_t>(same) - 1) + 1;
  const auto line_of = [&](const std::string& page) {
    return page.substr(line, page.find('\n', line) - line);
  };
  EXPECT_TRUE(written == current) << path
                                  << " is out of date. Run this test with KRAFTLAB_REWRITE=1."
                                  << "\n  the page:   " << line_of(written)
                                  << "\n  the tables: " << line_of(current);
}

TEST(ConfigManual, EverySettingIsInOneList) {
  const std::string text = lists();
  for (const Setting& setting : all_settings()) {
    const std::string row =
        fmt::format("\n| `{}` | {}", setting.def.name, name_of(setting.resource));
    EXPECT_TRUE(text.contains(row)) << row;
    EXPECT_EQ(text.find(row), text.rfind(row)) << row;
  }
}

}  // namespace manual
}  // namespace
}  // namespace kafka
