#include "labs/console/cluster/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <set>

#include "labs/console/cluster/partition_reader.h"
#include "labs/console/cluster/preview.h"
#include "labs/console/cluster/record_filter.h"
#include "labs/console/cluster/topics.h"
#include "protocol/control_records.h"

namespace kraftlab::console {
namespace {

constexpr int64_t limit_max = 500;
constexpr int64_t scanned_max = 50'000;  // of a partition at once; `more` is true then
constexpr int64_t window_max = 10'000;
constexpr int64_t tail_records = 20;
constexpr size_t tail_partitions = 6;

struct RecordQuery {
  int64_t limit = 50;
  bool committed_only = false;
  RecordFilter filter;
  Schemas& schemas;
  int64_t scanned = 0;
  int64_t undecoded = 0;  // The searched records whose schema could not be applied.

  bool takes(const FoundRecord& found) {
    ++scanned;
    return !(committed_only && found.aborted) && (filter.is_empty() || finds(found.record));
  }

  // A key or value with a schema is searched as its JSON.
  bool finds(kafka::RecordView record) {
    if (filter.is_about_bytes() && filter.passes(record)) {
      return true;
    }
    const auto key = schemas.decode(record.key);
    const auto value = schemas.decode(record.value);
    undecoded += (key && !key->text) || (value && !value->text) ? 1 : 0;
    record.key = key && key->text ? kafka::bytes_of(*key->text) : record.key;
    record.value = value && value->text ? kafka::bytes_of(*value->text) : record.value;
    return filter.passes(record);
  }
};

// A part of one page: a partition's records, and the offsets that were searched for them.
struct Stretch {
  int32_t partition = 0;
  int64_t from = 0;
  int64_t to = 0;
  bool more = false;  // beyond, in the direction of reading
  std::deque<json> records = {};
};

// "60" for every partition, or "0:60,1:33"; none if it does not name this one.
std::optional<int64_t> offset_in(const Request& request, std::string_view name, int32_t partition) {
  std::string_view rest = request.parameter(name);
  while (!rest.empty()) {
    const std::string_view part = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    const size_t colon = part.find(':');
    const std::string_view digits = colon == std::string_view::npos ? part : part.substr(colon + 1);
    int64_t offset = -1;
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), offset);
    if (parsed.ptr != digits.data() + digits.size() || offset < 0) {
      throw Refusal(400, fmt::format("'{}' is not an offset, or PARTITION:OFFSET", part));
    }
    if (colon == std::string_view::npos || part.substr(0, colon) == std::to_string(partition)) {
      return offset;
    }
  }
  return std::nullopt;
}

void add_decoded(json& preview, const std::optional<Schemas::Decoded>& decoded) {
  if (decoded) {
    preview["schema"] = decoded->schema;
    if (decoded->text) {
      preview["decoded"] = preview_of(kafka::bytes_of(*decoded->text));
    } else {
      preview["schema"]["error"] = decoded->text.error();
    }
  }
}

json json_of_found(const FoundRecord& found, int32_t partition, Schemas& schemas) {
  json record = preview_of(found.record, partition);
  add_decoded(record["key"], schemas.decode(found.record.key));
  add_decoded(record["value"], schemas.decode(found.record.value));
  record["producer_id"] = found.producer_id < 0 ? json() : json(found.producer_id);
  record["transactional"] = found.transactional;
  record["aborted"] = found.aborted;
  if (found.is_marker) {
    const auto type = kafka::decode_control_key(found.record.key.value_or(kafka::BytesView()));
    record["marker"] = type == kafka::ControlRecordType::Commit  ? "commit"
                       : type == kafka::ControlRecordType::Abort ? "abort"
                                                                 : "control";
  }
  return record;
}

int64_t number_of(const json& record, const char* name) {
  return record[name].get<int64_t>();
}

// The newest records before `to`. Compaction and filters leave gaps, so it goes back until there are
// enough.
Stretch read_back(PartitionReader& reader, int64_t low, int64_t to, RecordQuery& query) {
  Stretch stretch{.partition = reader.partition(), .from = to, .to = to};
  int64_t window = query.limit;
  const auto wanted = static_cast<size_t>(query.limit);
  while (stretch.from > low && stretch.records.size() < wanted && query.scanned < scanned_max) {
    const int64_t from = std::max(low, stretch.from - window);
    std::deque<json> found;
    const size_t missing = wanted - stretch.records.size();
    bool cut = false;
    const PartitionReader::Visit take = [&](const FoundRecord& record) {
      if (query.takes(record)) {
        found.push_back(json_of_found(record, reader.partition(), query.schemas));
        if (found.size() > missing) {
          found.pop_front();
          cut = true;
        }
      }
      return true;
    };
    reader.read(from, stretch.from, take);
    stretch.from = cut ? number_of(found.front(), "offset") : from;
    std::ranges::move(found.rbegin(), found.rend(), std::front_inserter(stretch.records));
    window = std::min(window * 4, window_max);
  }
  stretch.more = stretch.from > low;
  return stretch;
}

// The oldest records from `from` on.
Stretch read_on(PartitionReader& reader, int64_t from, int64_t end, RecordQuery& query) {
  Stretch stretch{.partition = reader.partition(), .from = from, .to = std::max(from, end)};
  const PartitionReader::Visit take = [&](const FoundRecord& record) {
    if (query.takes(record)) {
      stretch.records.push_back(json_of_found(record, reader.partition(), query.schemas));
    }
    const bool enough = stretch.records.size() == static_cast<size_t>(query.limit);
    if (enough || query.scanned >= scanned_max) {
      stretch.to = record.record.offset + 1;
      return false;
    }
    return true;
  };
  reader.read(from, end, take);
  stretch.more = stretch.to < end;
  return stretch;
}

// Takes records of all stretches by their time until there are enough. What is left over belongs to
// the next page: a stretch ends where its last taken record does.
class PageMerge {
 public:
  PageMerge(std::vector<Stretch> stretches, bool backwards)
      : stretches_(std::move(stretches)), taken_(stretches_.size(), 0), backwards_(backwards) {}

  json merge(const RecordQuery& query) {
    std::vector<json> records;
    while (records.size() < static_cast<size_t>(query.limit)) {
      const std::optional<size_t> next = next_stretch();
      if (!next) {
        break;
      }
      ++taken_[*next];
      records.push_back(take_from(stretches_[*next]));
    }
    if (!backwards_) {
      std::ranges::reverse(records);
    }
    json answer = {{"records", std::move(records)}, {"ranges", json::array()}, {"more", false}};
    answer["scanned"] = query.scanned;
    answer["undecoded"] = query.undecoded;
    for (size_t i = 0; i < stretches_.size(); ++i) {
      const Stretch& stretch = ended(i);
      answer["ranges"].push_back(
          {{"partition", stretch.partition}, {"from", stretch.from}, {"to", stretch.to}});
      answer["more"] = answer["more"] || stretch.more;
    }
    return answer;
  }

 private:
  const json& next_of(const Stretch& stretch) const {
    return backwards_ ? stretch.records.back() : stretch.records.front();
  }

  json take_from(Stretch& stretch) {
    json record = next_of(stretch);
    last_offset_[stretch.partition] = number_of(record, "offset");
    backwards_ ? stretch.records.pop_back() : stretch.records.pop_front();
    return record;
  }

  std::optional<size_t> next_stretch() const {
    std::optional<size_t> best;
    for (size_t i = 0; i < stretches_.size(); ++i) {
      if (stretches_[i].records.empty()) {
        continue;
      }
      const int64_t time = number_of(next_of(stretches_[i]), "timestamp_ms");
      const int64_t best_time =
          best ? number_of(next_of(stretches_[*best]), "timestamp_ms") : int64_t{0};
      if (!best || (backwards_ ? time > best_time : time < best_time)) {
        best = i;
      }
    }
    return best;
  }

  const Stretch& ended(size_t i) {
    Stretch& stretch = stretches_[i];
    if (stretch.records.empty()) {
      return stretch;
    }
    stretch.more = true;
    if (backwards_) {
      stretch.from = taken_[i] == 0 ? stretch.to : last_offset_[stretch.partition];
    } else {
      stretch.to = taken_[i] == 0 ? stretch.from : last_offset_[stretch.partition] + 1;
    }
    return stretch;
  }

  std::vector<Stretch> stretches_;
  std::vector<size_t> taken_;
  std::map<int32_t, int64_t> last_offset_;
  bool backwards_;
};

// The readers of the `wanted` partition, or with -1 of all that have a leader which reports its
// offsets. With a time, a leader must also report the offset at that time, which goes into `begins`.
std::vector<PartitionReader> readers_of(KafkaCalls& client, kafka::MetadataResponse& metadata,
                                        int64_t wanted, int64_t at_ms, Offsets& begins) {
  auto& topic = metadata.topics.at(0);
  const std::string name = topic.name.value_or("");
  check(topic.error_code, "topic " + name);
  if (wanted >= 0) {
    leader_of(metadata, name, static_cast<int32_t>(wanted));  // a Refusal if it has none
    std::erase_if(topic.partitions,
                  [&](const auto& each) { return each.partition_index != wanted; });
  }
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets stable = offsets_of(client, metadata, at_last_stable);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  if (at_ms >= 0) {
    begins = offsets_of(client, metadata, OffsetQuery{.timestamp = at_ms});
  }
  std::vector<PartitionReader> readers;
  for (const auto& [partition, end] : ends) {
    if (starts.contains(partition) && stable.contains(partition) &&
        (at_ms < 0 || begins.contains(partition))) {
      const PartitionBounds bounds{
          .start = starts.at(partition), .stable = stable.at(partition), .end = end};
      readers.emplace_back(client, leader_of(metadata, name, partition.second), name,
                           partition.second, bounds);
    }
  }
  if (wanted >= 0 && readers.empty()) {
    throw without_leader(fmt::format("no leader of {}-{} reports its offsets now", name, wanted),
                         "try again in a moment");
  }
  return readers;
}

std::set<int32_t> partitions_without_reader(const kafka::MetadataResponse& metadata,
                                            const std::vector<PartitionReader>& readers) {
  std::set<int32_t> partitions;
  for (const auto& partition : metadata.topics.at(0).partitions) {
    partitions.insert(partition.partition_index);
  }
  for (const PartitionReader& reader : readers) {
    partitions.erase(reader.partition());
  }
  return partitions;
}

RecordQuery query_in(const Request& request, Schemas& schemas) {
  const std::string_view isolation = request.parameter("isolation");
  if (!isolation.empty() && isolation != "read_committed" && isolation != "read_uncommitted") {
    throw Refusal(400, "isolation is read_committed or read_uncommitted");
  }
  return {.limit = number_in(request, "limit", 50, 1, limit_max),
          .committed_only = isolation == "read_committed",
          .filter = RecordFilter::of(request),
          .schemas = schemas};
}

}  // namespace

json read_records(KafkaCalls& client, Schemas schemas, const std::string& topic, const Request& request) {
  RecordQuery query = query_in(request, schemas);
  const int64_t partition = number_in(request, "partition", -1, 0, INT32_MAX);
  const int64_t at_ms = number_in(request, "at_ms", -1, 0, INT64_MAX);
  const bool backwards =
      request.query.contains("to") || (at_ms < 0 && !request.query.contains("from"));
  auto metadata = client.metadata(std::vector<std::string>(1, topic));
  Offsets begins;
  auto readers = readers_of(client, metadata, partition, at_ms, begins);
  std::vector<Stretch> stretches;
  int64_t scanned = 0;
  for (PartitionReader& reader : readers) {
    PartitionBounds bounds = reader.bounds();
    const int64_t end = query.committed_only ? bounds.stable : bounds.end;
    const auto from = offset_in(request, "from", reader.partition());
    query.scanned = 0;
    if (backwards) {
      const int64_t to = std::min(end, offset_in(request, "to", reader.partition()).value_or(end));
      const int64_t low = std::min(to, std::max(bounds.start, from.value_or(0)));
      stretches.push_back(read_back(reader, low, to, query));
    } else {
      const auto begin = begins.find({topic, reader.partition()});
      const int64_t first = begin != begins.end() ? begin->second : from.value_or(end);
      const int64_t low = first < 0 ? end : std::clamp(first, bounds.start, end);
      stretches.push_back(read_on(reader, low, end, query));
    }
    scanned += query.scanned;
  }
  query.scanned = scanned;
  json page = PageMerge(std::move(stretches), backwards).merge(query);
  page["unavailable"] = partitions_without_reader(metadata, readers);
  return page;
}

void add_tails(KafkaCalls& client, Schemas schemas, json& topic, int64_t wanted) {
  const std::string name = topic["name"];
  const auto metadata = client.metadata(std::vector<std::string>(1, name));
  size_t tails = 0;
  for (json& partition : topic["partitions"]) {
    const auto index = static_cast<int32_t>(number_of(partition, "index"));
    const bool is_known = partition["start"].is_number() && partition["stable"].is_number() &&
                          partition["end"].is_number();
    if ((wanted >= 0 && index != wanted) || ++tails > tail_partitions || !is_known) {
      continue;
    }
    const PartitionBounds bounds{.start = number_of(partition, "start"),
                                 .stable = number_of(partition, "stable"),
                                 .end = number_of(partition, "end")};
    PartitionReader reader(client, leader_of(metadata, name, index), name, index, bounds);
    reader.include_markers();
    RecordQuery query{.limit = tail_records, .filter = {}, .schemas = schemas};
    Stretch tail = read_back(reader, bounds.start, bounds.end, query);
    partition["from"] = tail.from;
    json& records = partition["records"] = json::array();
    for (json& record : tail.records) {
      records.push_back(std::move(record));
    }
  }
}

Answer download(KafkaCalls& client, const std::string& topic, int32_t partition, int64_t offset,
                const std::string& part) {
  const auto metadata = client.metadata(std::vector<std::string>(1, topic));
  PartitionReader reader(client, leader_of(metadata, topic, partition), topic, partition, {});
  Answer answer{.status = 404, .type = "application/octet-stream"};
  const PartitionReader::Visit take = [&](const FoundRecord& found) {
    const auto bytes = part == "key" ? found.record.key : found.record.value;
    answer.status = 200;
    answer.body = bytes ? std::string(kafka::text_of(*bytes)) : "";
    return false;
  };
  reader.read(offset, offset + 1, take);
  if (answer.status != 200) {
    throw Refusal(404, fmt::format("{}-{} has no record at offset {}", topic, partition, offset));
  }
  answer.headers.emplace_back(
      "Content-Disposition",
      fmt::format("attachment; filename=\"partition-{}-offset-{}.{}\"", partition, offset, part));
  return answer;
}

std::optional<int64_t> timestamp_at(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                                    const std::string& topic, int32_t partition, int64_t offset) {
  PartitionReader reader(client, leader_of(metadata, topic, partition), topic, partition, {});
  std::optional<int64_t> timestamp;
  const PartitionReader::Visit take = [&](const FoundRecord& found) {
    timestamp = found.record.timestamp;
    return false;
  };
  try {
    reader.read(offset, INT64_MAX, take);
  } catch (const Refusal&) {  // retention has deleted what the group would read next
  }
  return timestamp;
}

}  // namespace kraftlab::console
