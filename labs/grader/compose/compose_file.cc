#include "labs/grader/compose/compose_file.h"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <optional>
#include <set>

#include "labs/grader/language/recorded_text.h"

namespace kraftlab {
namespace {

using Entries = std::map<std::string, YAML::Node>;

constexpr int merge_depth_max = 16;  // deeper is a map that merges itself

std::string located(const YAML::Mark& mark, std::string_view text) {
  return fmt::format(at_line_and_column, mark.line + 1, mark.column + 1, text);
}

std::unexpected<kafka::Error> refuse_at(const YAML::Mark& mark, std::string_view why) {
  return kafka::fail(kafka::ErrorCode::InvalidConfig, "compose.yml, " + located(mark, why));
}

Result<Entries> entries_of(const YAML::Node& map, int depth = 0);

// What `<<` names: a map, or a list of maps whose first wins.
Result<Entries> merged_entries(const YAML::Node& source, int depth) {
  if (!source.IsSequence()) {
    return entries_of(source, depth);
  }
  Entries entries;
  for (const YAML::Node& map : source) {
    Entries more = TRY(entries_of(map, depth));
    entries.merge(more);
  }
  return entries;
}

// A map's entries. Its own win over those that it merges.
Result<Entries> entries_of(const YAML::Node& map, int depth) {
  if (!map.IsMap() || depth > merge_depth_max) {
    return refuse_at(map.Mark(), "expected lines of the form NAME: value");
  }
  Entries entries;
  std::vector<YAML::Node> merged;
  for (const auto& entry : map) {
    const std::string name = entry.first.Scalar();
    if (name == "<<") {
      merged.push_back(entry.second);
    } else if (!entries.emplace(name, entry.second).second) {
      return refuse_at(entry.first.Mark(), name + " appears twice");
    }
  }
  for (const YAML::Node& source : merged) {
    Entries others = TRY(merged_entries(source, depth + 1));
    entries.merge(others);
  }
  return entries;
}

// Refuses what names another file or service.
Result<> refuse_references(const Entries& entries, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (const auto found = entries.find(name); found != entries.end()) {
      return refuse_at(found->second.Mark(),
                       fmt::format("the grader does not support `{}`. Use the output of `docker "
                                   "compose config`, which resolves it",
                                   name));
    }
  }
  return {};
}

// The usual reason why a line is no YAML, where it is that: a tab before its text.
std::optional<int> tab_before_text(std::string_view text, int line) {
  for (; line > 0 && text.contains('\n'); --line) {
    text.remove_prefix(text.find('\n') + 1);
  }
  const size_t tab = text.find_first_not_of(' ');
  return tab != std::string_view::npos && text[tab] == '\t' ? std::optional(static_cast<int>(tab))
                                                            : std::nullopt;
}

class ServiceReader {
 public:
  explicit ServiceReader(const Variables& variables) : variables_(variables) {}

  Result<ComposeService> read(const YAML::Node& node) {
    const Entries entries = TRY(entries_of(node));
    TRY(refuse_references(entries, {"extends", "env_file"}));
    if (const auto found = entries.find("environment"); found != entries.end()) {
      TRY(read_environment(found->second));
    }
    if (const auto found = entries.find("ports"); found != entries.end()) {
      TRY(read_ports(found->second));
    }
    return service_;
  }

 private:
  void remark(const YAML::Mark& mark, std::string_view text) {
    service_.remarks.push_back(located(mark, text));
  }

  Result<std::string> text_of(const YAML::Node& node) {
    if (!node.IsScalar()) {
      return refuse_at(node.Mark(), "expected one value here");
    }
    std::set<std::string> unset;
    const auto text = put_in_variables(node.Scalar(), variables_, unset);
    if (!text) {
      return refuse_at(node.Mark(), text.error().message);
    }
    for (const std::string& name : unset) {
      remark(node.Mark(), fmt::format(variable_not_set, name));
    }
    return *text;
  }

  // A name without a value passes on the variable of that name, if there is one.
  void pass_on(const std::string& name) {
    if (const auto found = variables_.find(name); found != variables_.end()) {
      service_.environment.insert(*found);
    }
  }

  Result<> read_environment(const YAML::Node& node) {
    if (node.IsSequence() || node.IsNull()) {
      return read_environment_list(node);
    }
    const Entries entries = TRY(entries_of(node));
    for (const auto& [name, value] : entries) {
      if (value.IsNull()) {
        pass_on(name);
      } else {
        service_.environment[name] = TRY(text_of(value));
      }
    }
    return {};
  }

  Result<> read_environment_list(const YAML::Node& list) {
    for (const YAML::Node& item : list) {
      if (item.IsMap()) {
        return refuse_at(item.Mark(), "in a list, write NAME=value (or leave out the dashes)");
      }
      const std::string text = TRY(text_of(item));
      const size_t mark = text.find('=');
      if (mark == std::string::npos) {
        pass_on(text);
      } else {
        service_.environment[text.substr(0, mark)] = text.substr(mark + 1);
      }
    }
    return {};
  }

  Result<> read_ports(const YAML::Node& list) {
    if (!list.IsSequence()) {
      return refuse_at(list.Mark(), "expected a list: - \"HOST_PORT:CONTAINER_PORT\"");
    }
    for (const YAML::Node& item : list) {
      const PortParts parts = TRY(item.IsMap() ? long_port(item) : short_port(item));
      const auto ports = published_ports(parts);
      if (!ports) {
        return refuse_at(item.Mark(), "expected \"HOST_PORT:CONTAINER_PORT\"");
      }
      for (const PublishedPort& port : *ports) {
        add_port(item.Mark(), port);
      }
    }
    return {};
  }

  Result<PortParts> short_port(const YAML::Node& item) {
    const std::string text = TRY(text_of(item));
    const bool plain = item.Tag() == "?";
    if (const auto number = base_60_number(text); plain && number) {
      remark(item.Mark(), fmt::format(port_is_base_60, text, *number, text));
    }
    return parts_of_port(text);
  }

  Result<PortParts> long_port(const YAML::Node& item) {
    PortParts parts;
    const Entries entries = TRY(entries_of(item));
    for (const auto& [name, part] :
         {std::pair("published", &parts.published), std::pair("target", &parts.target),
          std::pair("protocol", &parts.protocol)}) {
      if (const auto found = entries.find(name); found != entries.end()) {
        *part = TRY(text_of(found->second));
      }
    }
    return parts;
  }

  void add_port(const YAML::Mark& mark, const PublishedPort& port) {
    if (port.host != 0) {
      service_.ports.push_back(port);
      return;
    }
    remark(mark, fmt::format(host_port_not_chosen, port.container, port.container, port.container));
  }

  const Variables& variables_;
  ComposeService service_;
};

// The only document of the file.
Result<YAML::Node> document_of(std::string_view text) {
  const std::vector<YAML::Node> documents = YAML::LoadAll(std::string(text));
  if (documents.size() > 1) {
    return refuse_at(documents[1].Mark(),
                     "a second document begins (---). docker-compose 1 rejects that, and the "
                     "grader reads only one: put everything under one `services:`");
  }
  return documents.empty() ? YAML::Node(YAML::NodeType::Map) : documents[0];
}

Result<ComposeService> read_document(std::string_view text, std::string_view name,
                                     const Variables& variables) {
  const YAML::Node document = TRY(document_of(text));
  const Entries entries = TRY(entries_of(document));
  TRY(refuse_references(entries, {"include"}));
  const auto services = entries.find("services");
  if (services == entries.end() || services->second.IsNull()) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig, "compose.yml has no `services:`");
  }
  const Entries all = TRY(entries_of(services->second));
  const auto found = all.find(std::string(name));
  if (found == all.end()) {
    return refuse_at(services->second.Mark(),
                     fmt::format("there is no service `{}:` below `services:`", name));
  }
  return ServiceReader(variables).read(found->second);
}

}  // namespace

Result<ComposeService> read_compose(std::string_view text, std::string_view service,
                                    const Variables& variables) {
  try {
    return read_document(text, service, variables);
  } catch (const YAML::Exception& problem) {
    if (const auto tab = tab_before_text(text, problem.mark.line)) {
      YAML::Mark place = problem.mark;
      place.column = *tab;
      return refuse_at(place, "this line has a tab; indent YAML with spaces");
    }
    return refuse_at(problem.mark, "this is not YAML: " + problem.msg);
  }
}

}  // namespace kraftlab
