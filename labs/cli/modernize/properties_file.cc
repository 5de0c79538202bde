// Translates the properties file of a broker, of a client, or of ZooKeeper.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/config/properties.h"
#include "labs/cli/modernize/free_numbers.h"
#include "labs/cli/modernize/modernize.h"
#include "labs/cli/modernize/settings.h"
#include "labs/cli/modernize/text_changes.h"

namespace kraftlab {
namespace {

// Old settings of clients, and what replaced them.
struct ClientSetting {
  std::string_view old_name;
  std::string_view name;   // The new name, or empty if nothing replaced the setting.
  std::string_view value;  // The new value, or empty if the value stays.
};
constexpr std::array client_settings = {
    ClientSetting{"zookeeper.connect", "bootstrap.servers", "localhost:9092"},
    ClientSetting{"metadata.broker.list", "bootstrap.servers", ""},
    ClientSetting{"zookeeper.connection.timeout.ms", "", ""},
    ClientSetting{"zookeeper.session.timeout.ms", "", ""},
    ClientSetting{"request.required.acks", "acks", ""},
    ClientSetting{"compression.codec", "compression.type", ""},
    ClientSetting{"producer.type", "", ""},
    ClientSetting{"serializer.class", "", ""},
    ClientSetting{"consumer.timeout.ms", "", ""},
    ClientSetting{"auto.commit.enable", "enable.auto.commit", ""},
};

using Properties = std::vector<kafka::Property>;

bool has(const Properties& properties, std::string_view key) {
  return std::ranges::find(properties, key, &kafka::Property::key) != properties.end();
}

bool is_of_zookeeper(const Properties& properties) {
  return has(properties, "clientPort") && has(properties, "dataDir");
}
bool is_of_client(const Properties& properties) {
  return !has(properties, "broker.id") && !has(properties, "log.dirs") &&
         (has(properties, "group.id") || has(properties, "metadata.broker.list") ||
          has(properties, "bootstrap.servers"));
}
bool is_of_old_broker(const Properties& properties) {
  return !has(properties, "process.roles") &&
         (has(properties, "broker.id") || has(properties, "zookeeper.connect") ||
          (has(properties, "log.dirs") && !has(properties, "node.id")));
}

std::vector<Setting> todays_client(std::vector<Setting> settings) {
  for (Setting& setting : settings) {
    const auto found = std::ranges::find(client_settings, setting.name, &ClientSetting::old_name);
    if (found == client_settings.end()) {
      if (setting.name == "auto.offset.reset" &&
          (setting.value == "smallest" || setting.value == "largest")) {
        const std::string today = setting.value == "smallest" ? "earliest" : "latest";
        setting.why = fmt::format("{} is now called {}", setting.value, today);
        setting.value = today;
      }
    } else if (found->name.empty() || !value_in(settings, found->name).empty()) {
      setting.left_out = true;
      setting.why = "clients no longer have this setting";
    } else {
      setting.why = fmt::format("was {}", found->old_name);
      setting.name = found->name;
      setting.value = found->value.empty() ? setting.value : std::string(found->value);
    }
  }
  return settings;
}

// Returns the translated settings. The result begins with one entry for each property, in the same
// order.
std::vector<Setting> translated(const Properties& properties) {
  std::vector<Setting> settings;
  std::string addresses;
  for (const kafka::Property& each : properties) {
    settings.push_back({.name = each.key, .value = each.value, .why = {}, .line = each.line});
    addresses +=
        each.key.contains("listeners") || each.key.contains("port") ? each.value + " " : "";
  }
  if (is_of_zookeeper(properties)) {
    for (Setting& setting : settings) {
      setting.left_out = true;
      setting.why = "this is a setting of ZooKeeper, which Kafka 4 does not have";
    }
    return settings;
  }
  if (is_of_client(properties)) {
    return todays_client(std::move(settings));
  }
  if (!is_of_old_broker(properties)) {
    return settings;
  }
  std::set<std::string> taken = numbers_in(addresses);
  return todays_settings(std::move(settings), {.controller_port = take_number(9093, taken)});
}

std::string with_doubled_backslashes(std::string_view value) {
  std::string made;
  for (const char c : value) {
    made.append(c == '\\' ? 2 : 1, c);
  }
  return made;
}

// One property as it is written, with the lines that continue it.
class WrittenProperty {
 public:
  WrittenProperty(std::string_view text, size_t begin) : text_(text), begin_(begin), at_(begin) {
    skip_any(" \t\f");
    key_begin_ = at_;
    while (!is_at_end() && !std::string_view("=: \t\f").contains(text_[at_])) {
      key_end_ = take_character();
    }
    skip_any(" \t\f");
    at_ += !is_at_end() && (text_[at_] == '=' || text_[at_] == ':') ? 1 : 0;
    skip_any(" \t\f");
    while (!is_at_end()) {
      places_.insert(places_.end(), bytes_of_character(), at_);
      take_character();
    }
    places_.push_back(at_);
  }

  void leave_out(const Setting& setting, TextChanges& changes) const {
    say("left out: " + setting.why, changes);
    for (size_t at = begin_; at < at_; at = std::min(text_.find('\n', at), at_) + 1) {
      changes.insert(at, "#   ");
    }
  }

  void change(const kafka::Property& old, const Setting& setting, TextChanges& changes) const {
    say(setting.why, changes);
    if (setting.name != old.key) {
      changes.replace(key_begin_, key_end_, setting.name);
    }
    if (key_end_ == at_ && !setting.value.empty()) {
      changes.insert(at_, "=");
    }
    const auto place = [&](size_t i) { return places_[std::min(i, places_.size() - 1)]; };
    for (const TextChange& each : changes_between(old.value, setting.value)) {
      changes.replace(place(each.begin), place(each.end), with_doubled_backslashes(each.text));
    }
  }

 private:
  // Inserts a comment above the property. Behind the value, it would be a part of the value.
  void say(std::string_view why, TextChanges& changes) const {
    changes.insert(begin_, comment_lines(why, "# ", newline_of(text_)));
  }

  // Whether the property ends here. It first skips the breaks between continued lines.
  bool is_at_end() {
    while (text_.substr(at_).starts_with("\\\n") || text_.substr(at_).starts_with("\\\r\n")) {
      at_ = std::min(text_.find_first_not_of(" \t\f", text_.find('\n', at_) + 1), text_.size());
    }
    return at_ == text_.size() || text_[at_] == '\r' || text_[at_] == '\n';
  }
  void skip_any(std::string_view characters) {
    while (!is_at_end() && characters.contains(text_[at_])) {
      ++at_;
    }
  }
  bool is_unicode_escape() const { return text_.substr(at_).starts_with("\\u"); }
  // Returns how many bytes the current character takes in the decoded value, which is UTF-8.
  size_t bytes_of_character() const {
    if (!is_unicode_escape()) {
      return 1;
    }
    const auto code = std::strtoul(std::string(text_.substr(at_ + 2, 4)).c_str(), nullptr, 16);
    return code < 0x80 ? 1 : (code < 0x800 ? 2 : 3);
  }
  size_t take_character() {
    at_ += is_unicode_escape() ? 6 : (text_[at_] == '\\' ? 2 : 1);
    at_ = std::min(at_, text_.size());
    return at_;
  }

  std::string_view text_;
  size_t begin_;
  size_t at_;  // The read position. After the constructor, it is the property's end.
  size_t key_begin_ = 0;
  size_t key_end_ = 0;
  // The position in the text of each byte of the value, and of the value's end.
  std::vector<size_t> places_;
};

}  // namespace

bool looks_like_properties(std::string_view text) {
  const auto properties = kafka::parse_properties(text);
  if (!properties || properties->empty()) {
    return false;
  }
  const bool has_names = std::ranges::none_of(*properties, [](const kafka::Property& each) {
    return each.key.find_first_of("/-$") != std::string::npos;
  });
  const bool has_dots = std::ranges::all_of(*properties, [](const kafka::Property& each) {
    return each.key.contains('.') && !each.value.empty();
  });
  return has_names && (has_dots || is_of_zookeeper(*properties) || has(*properties, "node.id") ||
                       is_of_old_broker(*properties));
}

Result<std::string> todays_properties(std::string_view text) {
  const auto properties = TRY(kafka::parse_properties(text));
  const std::vector<Setting> settings = translated(properties);
  const std::vector<std::string_view> lines = lines_in(text);
  const std::string_view newline = newline_of(text);
  TextChanges changes;
  std::string added;
  for (size_t i = 0; i < settings.size(); ++i) {
    const Setting& setting = settings[i];
    if (i >= properties.size()) {
      added += fmt::format("{0}{0}{1}{2}={3}", newline, comment_lines(setting.why, "# ", newline),
                           setting.name, with_doubled_backslashes(setting.value));
    } else if (!setting.why.empty()) {
      const std::string_view line = lines.at(static_cast<size_t>(setting.line) - 1);
      const WrittenProperty written(text, static_cast<size_t>(line.data() - text.data()));
      if (setting.left_out) {
        written.leave_out(setting, changes);
      } else {
        written.change(properties[i], setting, changes);
      }
    }
  }
  if (!added.empty()) {
    changes.insert(static_cast<size_t>(lines.back().data() - text.data()) + lines.back().size(),
                   added);
  }
  return changes.apply_to(text);
}

}  // namespace kraftlab
