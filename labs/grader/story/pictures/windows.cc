// The picture `windows`, one for each topic with event times.
//
//   topic, size_ms, grace_ms
//   records  [{time_us, frame, offset, key, value, timestamp_ms, window_ms, stream_time_ms, is_late}]
//   results  [{time_us, frame, offset, key, value}]: what the program committed to the run's other
//            topics. A result's key is a record's key, a space, and its window_ms
#include "labs/grader/model/event_time_view.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {

void add_windows(Json& pictures, const Model& model) {
  const Windowing windows = windowing_of(model.run);
  Json results = Json::array();
  for (const TopicPlan& topic : model.run.topics) {
    if (windows.size_ms > 0 && !topic.timed) {
      for (const Record& result : model.output(topic.name)) {
        results.push_back(record_json(result));
      }
    }
  }
  sort_by_time(results);
  for (const TopicPlan& topic : model.run.topics) {
    Json records = Json::array();
    for (const WindowedRecord& record : windowed_records(model, topic.name)) {
      records.push_back(record_json(record));
      records.back().update({{"timestamp_ms", record.timestamp_ms},
                             {"window_ms", record.window_ms},
                             {"stream_time_ms", record.stream_time_ms},
                             {"is_late", record.is_late}});
    }
    if (topic.timed && !records.empty() && std::ssize(records) <= cells_max) {
      pictures.push_back({{"kind", "windows"},
                          {"topic", topic.name},
                          {"size_ms", windows.size_ms},
                          {"grace_ms", windows.grace_ms},
                          {"records", std::move(records)},
                          {"results", results}});
    }
  }
}

}  // namespace kraftlab::pictures
