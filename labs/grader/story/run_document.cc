#include "labs/grader/story/run_document.h"

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/story/pictures/pictures.h"
#include "labs/grader/story/quorum_timeline.h"
#include "labs/grader/story/run_entries.h"
#include "labs/grader/story/story_builder.h"
#include "labs/grader/story/traffic_model.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

constexpr size_t value_bytes_max = 2000;  // of what the run was about: longer lists are data

// The grader wrote it as JSON; what is no JSON is a file that somebody edited.
nlohmann::json written_by_grader(const std::string& text) {
  nlohmann::json object = parse_json(text);
  return object.is_object() ? object : nlohmann::json();
}

nlohmann::json without_long_values(nlohmann::json run) {
  for (auto value = run.begin(); value != run.end();) {
    value = value->dump().size() > value_bytes_max ? run.erase(value) : std::next(value);
  }
  return run;
}

// Each exchange with its answer, at the place of its request. Only the latest entries are objects:
// as text, a long run takes a fraction of the memory.
class PrintedEntries {
 public:
  void add(EntryJson entry) {
    if (entry.fields.is_null()) {
      return;
    }
    if (entry.is_more) {
      add_at(places_.at(entry.frame - 1), std::move(entry.fields));
      return;
    }
    if (entry.frame != 0) {
      places_.push_back(lines_.size() + latest_.size());
    }
    latest_.push_back(std::move(entry.fields));
    print_all_but(latest_max);
  }

  void append_to(std::string& json) {
    print_all_but(0);
    const char* separator = "\n";
    for (const std::string& line : lines_) {
      json.append(std::exchange(separator, ",\n")).append(line);
    }
  }

 private:
  static constexpr size_t latest_max = 128;

  void add_at(size_t place, Json fields) {
    if (place >= lines_.size()) {
      add_fields(latest_[place - lines_.size()], std::move(fields));
      return;
    }
    Json exchange = Json::parse(lines_[place]);
    add_fields(exchange, std::move(fields));
    lines_[place] = json_line(exchange);
  }

  void print_all_but(size_t kept) {
    for (; latest_.size() > kept; latest_.pop_front()) {
      lines_.push_back(json_line(latest_.front()));
    }
  }

  std::vector<std::string> lines_;
  std::deque<Json> latest_;     // those behind lines_
  std::vector<size_t> places_;  // of frame 1, 2, 3 ...
};

// Also of a recording that is of no lab, or has events that only a later version can read.
Model model_of_recording(const std::vector<evidence::Entry>& entries) {
  if (auto history = read_history(entries)) {
    return model_of(std::move(*history));
  }
  auto seen = evidence::history_of(entries);
  if (!seen) {
    std::vector<evidence::Entry> readable = entries;
    std::erase_if(readable, [](const evidence::Entry& entry) {
      return entry.type == evidence::Type::Event && !evidence::decode_state(entry.text);
    });
    seen = evidence::history_of(readable);
  }
  return model_of_traffic(std::move(seen).value());
}

std::string quorum_of_recording(const std::vector<evidence::Entry>& entries) {
  constexpr size_t steps_max = 500;
  QuorumTimeline timeline(steps_max);
  for (const evidence::Entry& entry : quorum_entries(entries)) {
    timeline.take(entry);
  }
  return timeline.json();
}

// Returns when the grader's own part of the run began, or null if there is none: the error probe, or
// the stop of a cluster's nodes.
Json task_end_of(const Model& model) {
  int64_t end_us = deed_time_us<action::BeginProbe>(model);
  if (end_us == INT64_MAX && !model.run.nodes.empty() && !model.incarnations.empty()) {
    end_us = std::ranges::max(model.incarnations, {}, &Incarnation::ended_us).ended_us;
    for (const Deed& deed : model.deeds) {
      end_us = std::max(end_us, deed.time_us);
    }
  }
  return end_us != INT64_MAX ? Json(end_us) : Json();
}

// Returns the topic to which the grader writes only to move the broker's clock, or null.
Json clock_topic_of(const Model& model) {
  const auto jump = std::ranges::find_if(model.records, [&](const Record& record) {
    return model.exchanges.at(record.frame - 1).fault.is(FaultAction::MoveClock);
  });
  return jump != model.records.end() ? Json(jump->topic) : Json();
}

void append_story(std::string& json, const Story& story) {
  json += "{\"clients\":" + json_line(Json(story.clients)) + ",\"rows\":[";
  const char* separator = "";
  for (const StoryRow& row : story.rows) {
    json.append(std::exchange(separator, ",")).append(json_line(row_json(row)));
  }
  json += "]}";
}

}  // namespace

std::string run_document(const std::vector<evidence::Entry>& entries, const Verdict* verdict,
                         EntryForm form, const Translation& words) {
  nlohmann::json run;
  nlohmann::json end;
  RunEntries printer = form == EntryForm::Packed ? RunEntries::packed() : RunEntries();
  const Model model = model_of_recording(entries);
  for (const auto& [id, name] : model.topic_names) {
    printer.learn(id, name);
  }
  PrintedEntries printed;
  for (const evidence::Entry& entry : entries) {
    if (entry.type == evidence::Type::Run) {
      run = without_long_values(written_by_grader(entry.text));
    } else if (entry.type == evidence::Type::End) {
      end = written_by_grader(entry.text);
      if (end.is_object()) {
        end.erase("verdict");  // The document has a field of its own for it.
      }
    }
    printed.add(printer.next(entry));
  }
  const bool is_plain = verdict != nullptr && verdict->has_plain_picture;
  const Json drawn = model.run.lab.empty() ? Json::array() : pictures_of(model);
  // The page reads the document while it arrives, and needs each entry on a line of its own
  // (readRun in unpack.mjs). The library has no such layout, so it prints the values only.
  std::string json = "{\"run\":" + json_line(run) + ",\n\"end\":" + json_line(end) +
                     ",\n\"verdict\":" + (verdict != nullptr ? to_page_json(*verdict, words) : "null") +
 ",\n\"is_plain\":" + (is_plain ? "true" : "false") +
                     ",\n\"task_end_us\":" + json_line(task_end_of(model)) +
                     ",\n\"clock_topic\":" + json_line(clock_topic_of(model)) +
                     ",\n\"pictures\":" + json_line(drawn) + ",\n\"entries\":[";
  printed.append_to(json);
  json += "],\"story\":";
  const auto findings = verdict != nullptr ? verdict->findings : std::vector<Finding>();
  Story story = story_of(model, findings, entries);
  if (is_plain) {
    make_plain(story);
  }
  append_story(json, story);
  json += ",\"quorum\":" + quorum_of_recording(entries);
  json += "}\n";
  return json;
}

std::string exchange_document(std::span<const evidence::Entry> entries, uint64_t frame) {
  RunEntries printer = RunEntries::packed(frame);
  Json exchange;
  for (const evidence::Entry& entry : entries) {
    if (EntryJson printed = printer.next(entry); frame != 0 && printed.frame == frame) {
      add_fields(exchange, std::move(printed.fields));
    }
  }
  return exchange.is_null() ? "" : json_line(exchange) + "\n";
}

}  // namespace kraftlab
