#include "labs/grader/model/seal.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/core/security/sha2.h"
#include "broker/evidence/format.h"
#include "labs/grader/model/json_text.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

constexpr size_t length_bytes = 4;

std::string seal_of(std::string_view before, std::string_view end) {
  std::string all(before);
  all += end;
  const auto sum =
      kafka::sha2(kafka::Sha2::Sha256, {reinterpret_cast<const uint8_t*>(all.data()), all.size()});
  return fmt::format("{:02x}", fmt::join(sum, ""));
}

// The seal covers the other fields, which are sorted by name, and follows them.
std::string with_seal(std::string_view before, nlohmann::json end) {
  end.erase("seal");
  nlohmann::ordered_json sealed = end;
  sealed["seal"] = seal_of(before, end.dump());
  return sealed.dump();
}

size_t length_at(std::string_view file, size_t position) {
  size_t length = 0;
  for (size_t i = 0; i < length_bytes; ++i) {
    length = length << 8 | static_cast<uint8_t>(file[position + i]);
  }
  return length;
}

// Where the last entry begins; npos if the file does not end with a whole one.
size_t last_entry(std::string_view file) {
  size_t last = std::string_view::npos;
  size_t next = evidence::magic.size();
  while (next + length_bytes <= file.size()) {
    last = next;
    next += length_bytes + length_at(file, next);
  }
  return next == file.size() ? last : std::string_view::npos;
}

// Only versions that seal their files write these keys into the first entry, the run's description.
bool must_have_seal(std::string_view file) {
  const size_t first = evidence::magic.size();
  const std::string_view entry = file.substr(first + length_bytes, length_at(file, first));
  const auto run = parse_json(entry.substr(entry.empty() ? 0 : 1));
  const auto topics = run.find("topics");
  const auto is_new = [](const nlohmann::json& topic) { return topic.contains("unbatched"); };
  return run.contains("lab_version") ||
         (topics != run.end() && std::any_of(topics->begin(), topics->end(), is_new));
}

}  // namespace

std::string sealed_end(std::string_view bytes, const RunEnd& end) {
  evidence::Entry entry;
  entry.type = evidence::Type::End;
  entry.text = with_seal(bytes, parse_json(to_json(end)));
  return evidence::encode(entry);
}

std::string with_end(std::string_view file, const RunEnd& end) {
  const std::string_view before = file.substr(0, last_entry(file));
  return std::string(before) + sealed_end(before, end);
}

bool has_seal(std::string_view end) {
  return parse_json(end).contains("seal");
}

Condition condition_of(std::string_view file) {
  const size_t last = last_entry(file);
  if (last == std::string_view::npos ||
      file[last + length_bytes] != static_cast<char>(evidence::Type::End)) {
    return Condition::CutShort;
  }
  const std::string_view text = file.substr(last + length_bytes + 1);
  const auto end = parse_json(text);
  if (!end.contains("seal")) {
    return !end.is_object() || must_have_seal(file) ? Condition::Edited : Condition::Unsealed;
  }
  return text == with_seal(file.substr(0, last), end) ? Condition::Whole : Condition::Edited;
}

}  // namespace kraftlab
