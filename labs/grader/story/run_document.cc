#include "labs/grader/story/run_document.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "labs/grader/story/run_entries.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

constexpr size_t value_bytes_max = 2000;  // of what the run was about: longer lists are data

// The grader wrote it as JSON; what is no JSON is a file that somebody edited.
nlohmann::json written_by_grader(const std::string& text) {
  nlohmann::json object = nlohmann::json::parse(text, nullptr, false);
  return object.is_object() ? object : nlohmann::json();
}

nlohmann::json without_long_values(nlohmann::json run) {
  for (auto value = run.begin(); value != run.end();) {
    value = value->dump().size() > value_bytes_max ? run.erase(value) : std::next(value);
  }
  return run;
}

std::string text_of(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Each exchange with its answer, at the place of its request.
class PrintedEntries {
 public:
  void add(EntryJson entry) {
    if (entry.fields.empty()) {
      return;
    }
    if (entry.is_more) {
      objects_[places_.at(entry.frame - 1)].append(",").append(entry.fields);
      return;
    }
    if (entry.frame != 0) {
      places_.push_back(objects_.size());
    }
    objects_.push_back(std::move(entry.fields));
  }

  void append_to(std::string& json) const {
    const char* separator = "\n{";
    for (const std::string& object : objects_) {
      json.append(separator).append(object).append("}");
      separator = ",\n{";
    }
  }

 private:
  std::vector<std::string> objects_;  // without braces
  std::vector<size_t> places_;        // of frame 1, 2, 3 ...
};

}  // namespace

std::string run_document(std::span<const evidence::Entry> entries, const Verdict* verdict,
                         EntryForm form) {
  nlohmann::json run;
  nlohmann::json end;
  RunEntries printer = form == EntryForm::Packed ? RunEntries::packed() : RunEntries();
  PrintedEntries printed;
  for (const evidence::Entry& entry : entries) {
    if (entry.type == evidence::Type::Run) {
      run = without_long_values(written_by_grader(entry.text));
    } else if (entry.type == evidence::Type::End) {
      end = written_by_grader(entry.text);
    }
    printed.add(printer.next(entry));
  }
  std::string json = "{\"run\":" + text_of(run) + ",\n\"end\":" + text_of(end) +
                     ",\n\"verdict\":" + (verdict != nullptr ? to_json(*verdict) : "null") +
                     ",\n\"entries\":[";
  printed.append_to(json);
  json += "]}\n";
  return json;
}

std::string exchange_document(std::span<const evidence::Entry> entries, uint64_t frame) {
  RunEntries printer = RunEntries::packed(frame);
  std::string json;
  for (const evidence::Entry& entry : entries) {
    if (const EntryJson printed = printer.next(entry); frame != 0 && printed.frame == frame) {
      json.append(json.empty() ? "{" : ",").append(printed.fields);
    }
  }
  return json.empty() ? json : json + "}\n";
}

}  // namespace kraftlab
