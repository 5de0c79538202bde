// A row is honored only if the broker's source reads it, and without meaning only if it does not.
//
//   a row is read   by its name, outside the tables and their checks
//                   or through the field that it is bound to
//                   or as the default of a topic's row that is read
//
// Copying a field into another field is no reading: then that other field must be read.
#include "broker/config/support.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "broker/config/config_table.h"
#include "tests/support/source_folder.h"

namespace kafka {
namespace {

using Tokens = std::vector<std::string>;

std::string text_of_file(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

bool is_in_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

// Words, string literals and signs, without comments. -> is the same as a dot.
Tokens tokens_of(std::string_view source) {
  Tokens tokens;
  while (!source.empty()) {
    size_t size = 1;
    if (source.starts_with("//")) {
      source.remove_prefix(std::min(source.find('\n'), source.size()));
      continue;
    }
    if (source.starts_with("'\"'")) {
      size = 3;
    } else if (source.starts_with("->") || source.starts_with("==")) {
      size = 2;
    } else if (source.front() == '"') {
      while (size < source.size() && source[size++] != '"') {
        size += source[size - 1] == '\\' ? 1 : 0;
      }
    } else if (is_in_word(source.front())) {
      size = static_cast<size_t>(std::ranges::find_if_not(source, is_in_word) - source.begin());
    }
    if (std::isspace(static_cast<unsigned char>(source.front())) == 0) {
      tokens.emplace_back(source.starts_with("->") ? "." : source.substr(0, size));
    }
    source.remove_prefix(std::min(size, source.size()));
  }
  return tokens;
}

class SourceIndex {
 public:
  void add_bindings(std::string_view source) {
    const Tokens t = tokens_of(source);
    for (size_t i = 0; i + 6 < t.size(); ++i) {  // "name" , & B : : field
      if (t[i].starts_with('"') && t[i + 2] == "&" && t[i + 4] == ":") {
        field_of_[t[i].substr(1, t[i].size() - 2)] = t[i + 6];
      }
    }
  }

  void add_code(std::string_view source) {
    const Tokens t = tokens_of(source);
    for (size_t i = 1; i + 2 < t.size(); ++i) {
      const bool is_binding = t[i + 1] == "," && t[i + 2] == "&";
      const bool is_question = i > 1 && t[i - 2] == "is_set";
      if (t[i].starts_with('"') && !is_binding && !is_question) {
        texts_.insert(t[i].substr(1, t[i].size() - 2));
      } else if (t[i] == "." && t[i + 2] != "=") {
        add_use(t, i);
      } else if (t[i] == "group_bounds" && i + 6 < t.size()) {  // (config, "kind", "name")
        for (const char* which : {"min", "max"}) {
          texts_.insert(fmt::format("group.{}.{}.{}", t[i + 4].substr(1, t[i + 4].size() - 2),
                                    which, t[i + 6].substr(1, t[i + 6].size() - 2)));
        }
      }
    }
  }

  bool is_bound(std::string_view name) const { return field_of_.contains(name); }

  bool reads_row(std::string_view name) const {
    const auto field = field_of_.find(name);
    return field == field_of_.end() ? texts_.contains(name) : reads_field(field->second, true);
  }

 private:
  struct Use {
    bool of_config = false;  // config.field, node.config().field, topic.field
    std::string copied_to;   // a field; empty: the value is used
  };

  // The dot of `owner.field` is at `dot`.
  void add_use(const Tokens& t, size_t dot) {
    const std::string& owner = t[dot - 1] == ")" && dot >= 3 ? t[dot - 3] : t[dot - 1];
    Use use{.of_config = owner.contains("config") || owner == "topic" || owner == "broker"};
    const bool ends = t[dot + 2] == ";" || t[dot + 2] == "," || t[dot + 2] == "}";
    if (ends && dot >= 4 && t[dot - 2] == "=" && t[dot - 4] == ".") {
      use.copied_to = t[dot - 3];
    }
    uses_[t[dot + 1]].push_back(use);
  }

  // A copy with the same name is read through another owner, so any owner counts for copies.
  bool reads_field(const std::string& field, bool of_config, int depth = 0) const {
    constexpr int copies_max = 4;
    const auto uses = uses_.find(field);
    return depth <= copies_max && uses != uses_.end() &&
           std::ranges::any_of(uses->second, [&](const Use& use) {
             return (use.of_config || !of_config) &&
                    (use.copied_to.empty() || reads_field(use.copied_to, false, depth + 1));
           });
  }

  std::map<std::string, std::string, std::less<>> field_of_;  // by row
  std::set<std::string, std::less<>> texts_;
  std::map<std::string, std::vector<Use>> uses_;  // by field
};

// What lists, checks, describes or sends a setting does not honor it.
bool may_honor(const std::string& path) {
  if (path.starts_with("broker/config/")) {
    return path.ends_with("/broker_config.cc") || path.ends_with("/topic_config.cc");
  }
  return !path.starts_with("broker/tools/") && !path.starts_with("broker/evidence/") &&
         path != "broker/node/limits.cc" && (path.ends_with(".cc") || path.ends_with(".h"));
}

SourceIndex index_of_broker() {
  SourceIndex index;
  for (const char* file : {"broker_bindings.cc", "topic_config.cc"}) {
    index.add_bindings(text_of_file(source_folder() / "broker/config" / file));
  }
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(source_folder() / "broker")) {
    if (may_honor(entry.path().lexically_relative(source_folder()).string())) {
      index.add_code(text_of_file(entry.path()));
    }
  }
  index.add_code(text_of_file(source_folder() / "protocol/batch_validator.cc"));
  return index;
}

std::vector<ConfigDef> rows_of(ConfigSupport support) {
  std::vector<ConfigDef> rows;
  for (const auto table :
       {broker_configs(), topic_configs(), group_configs(), client_metrics_configs()}) {
    std::ranges::copy_if(table, std::back_inserter(rows),
                         [&](const ConfigDef& def) { return support_of(def) == support; });
  }
  return rows;
}

TEST(ConfigSupport, EveryHonoredRowIsRead) {
  const SourceIndex index = index_of_broker();
  std::set<std::string_view> defaults_of_topics;
  for (const ConfigDef& topic : topic_configs()) {
    for (const ConfigSynonym& synonym : topic_synonyms(topic.name)) {
      if (index.reads_row(topic.name)) {
        defaults_of_topics.insert(synonym.name);
      }
    }
  }
  for (const ConfigDef& def : rows_of(ConfigSupport::Honored)) {
    EXPECT_TRUE(index.reads_row(def.name) || defaults_of_topics.contains(def.name))
        << "Nothing reads " << def.name
        << ". Honor it, or name it in broker/config/without_meaning.cc or unsupported.cc.";
  }
  for (const ConfigDef& def : rows_of(ConfigSupport::WithoutMeaning)) {
    EXPECT_FALSE(index.is_bound(def.name)) << def.name << " is without meaning, and has a field";
  }
}

TEST(ConfigSupport, AFieldThatIsOnlyBoundOrCopiedIsNotRead) {
  const auto is_read_by = [](std::string_view code) {
    SourceIndex index;
    index.add_bindings(R"({"a.ms", &B::a_ms},)");
    index.add_code(fmt::format("void f() {{ {} }} ;", code));
    return index.reads_row("a.ms");
  };
  EXPECT_TRUE(is_read_by("wait(config.a_ms);"));
  EXPECT_TRUE(is_read_by("wait(node_.config().a_ms / 2);"));
  EXPECT_TRUE(is_read_by("settings.b_ms = config.a_ms; wait(settings_->b_ms);"));
  EXPECT_FALSE(is_read_by(""));
  EXPECT_FALSE(is_read_by("// wait(config.a_ms);\n"));
  EXPECT_FALSE(is_read_by(R"(log("a.ms"); wait(request.a_ms);)"));
  EXPECT_FALSE(is_read_by("config.a_ms = 1;"));
  EXPECT_FALSE(is_read_by("settings.b_ms = config.a_ms;"));
  EXPECT_FALSE(is_read_by("log.a_ms = topic.a_ms;"));
  EXPECT_FALSE(is_read_by("return {.b_ms = config.a_ms};"));
}

TEST(ConfigSupport, TheDescriptionSaysWhatIsNotHonored) {
  for (const ConfigDef& def : rows_of(ConfigSupport::WithoutMeaning)) {
    EXPECT_TRUE(documentation_of(def).contains("It has no effect in this broker: ")) << def.name;
  }
  for (const ConfigDef& def : rows_of(ConfigSupport::Refused)) {
    EXPECT_TRUE(documentation_of(def).contains("This broker refuses")) << def.name;
  }
}

}  // namespace
}  // namespace kafka
