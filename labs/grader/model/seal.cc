#include "labs/grader/model/seal.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/core/controller/sha2.h"
#include "broker/evidence/format.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

constexpr std::string_view seal_mark = R"(,"seal":")";
constexpr size_t length_bytes = 4;

std::string seal_of(std::string_view before, std::string_view end) {
  std::string all(before);
  all += end;
  const auto sum =
      kafka::sha2(kafka::Sha2::Sha256, {reinterpret_cast<const uint8_t*>(all.data()), all.size()});
  return fmt::format("{:02x}", fmt::join(sum, ""));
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
  const std::string_view run = file.substr(first + length_bytes, length_at(file, first));
  return run.contains(R"("lab_version":)") || run.contains(R"("unbatched":)");
}

}  // namespace

std::string sealed_end(std::string_view bytes, const RunEnd& end) {
  std::string json = to_json(end);
  const std::string seal = seal_of(bytes, json);
  json.pop_back();  // the closing brace
  evidence::Entry entry;
  entry.type = evidence::Type::End;
  entry.text = fmt::format("{}{}{}\"}}", json, seal_mark, seal);
  return evidence::encode(entry);
}

std::string with_end(std::string_view file, const RunEnd& end) {
  const std::string_view before = file.substr(0, last_entry(file));
  return std::string(before) + sealed_end(before, end);
}

bool has_seal(std::string_view end) {
  return end.contains(seal_mark);
}

Condition condition_of(std::string_view file) {
  const size_t last = last_entry(file);
  if (last == std::string_view::npos ||
      file[last + length_bytes] != static_cast<char>(evidence::Type::End)) {
    return Condition::CutShort;
  }
  const std::string_view json = file.substr(last + length_bytes + 1);
  const size_t mark = json.rfind(seal_mark);
  if (mark == std::string_view::npos) {
    return must_have_seal(file) ? Condition::Edited : Condition::Unsealed;
  }
  const std::string plain = std::string(json.substr(0, mark)) + "}";
  const std::string_view seal = json.substr(mark + seal_mark.size());
  return seal == seal_of(file.substr(0, last), plain) + "\"}" ? Condition::Whole
                                                              : Condition::Edited;
}

}  // namespace kraftlab
