#include "broker/evidence/quorum_events.h"

#include <algorithm>

#include "broker/evidence/state_line.h"

namespace kafka::evidence {
namespace {

constexpr std::string_view quorum_event_prefix = "__cluster_metadata: ";

struct QuorumFieldWriter {
  std::string& line;

  std::string& begin(std::string_view name) { return line.append(" ").append(name).append("="); }
  void operator()(std::string_view name, int64_t number, int64_t absent = 0) {
    if (number != absent) {
      put_number(begin(name), "", number);
    }
  }
  void operator()(std::string_view name, const std::string& word) {
    if (!word.empty()) {
      put_word(begin(name), word);
    }
  }
  void operator()(std::string_view name, const std::vector<int32_t>& numbers) {
    if (!numbers.empty()) {
      put_numbers(begin(name), numbers, ",");
    }
  }
};

struct QuorumFieldReader {
  std::string_view line;
  bool is_readable = true;

  static bool read(StateLine& value, std::string& word) { return value.take_word(word); }
  static bool read(StateLine& value, std::vector<int32_t>& numbers) {
    return value.take(numbers, ",");
  }
  static bool read(StateLine& value, bool& flag) {
    flag = value.take("1");
    return flag || value.take("0");
  }
  static bool read(StateLine& value, int32_t& number) { return value.take("", number); }
  static bool read(StateLine& value, int64_t& number) {
    return value.take("", number) && number >= 0;  // Every int64_t field is an offset.
  }

  void operator()(std::string_view name, auto& field, int64_t /*absent*/ = 0) {
    const std::string key = std::string(" ").append(name).append("=");
    if (const size_t found = line.find(key); found != std::string_view::npos) {
      const std::string_view rest = line.substr(found + key.size());
      StateLine value(rest.substr(0, rest.find(' ')));
      is_readable = read(value, field) && value.done() && is_readable;
    }
  }
};

template <size_t index = 0>
std::optional<QuorumEvent> quorum_event_in(std::string_view line) {
  if constexpr (index == std::variant_size_v<QuorumEvent>) {
    return std::nullopt;
  } else {
    using Kind = std::variant_alternative_t<index, QuorumEvent>;
    if (line.substr(0, line.find(' ')) != Kind::kind) {
      return quorum_event_in<index + 1>(line);
    }
    Kind event;
    QuorumFieldReader reader{line};
    Kind::fields(event, reader);
    return reader.is_readable ? std::optional<QuorumEvent>(std::move(event)) : std::nullopt;
  }
}

}  // namespace

bool is_quorum_event(std::string_view line) {
  return line.starts_with(quorum_event_prefix);
}

bool is_idle_quorum_event(std::string_view line) {
  return is_quorum_event(line) &&
         (line.substr(quorum_event_prefix.size()).starts_with(RaftCommit::kind) ||
          line.contains(" record=NoOpRecord"));
}

std::string encode_quorum_event(const QuorumEvent& event) {
  std::string line(quorum_event_prefix);
  QuorumFieldWriter writer{line};
  std::visit(
      [&]<class Kind>(const Kind& one) {
        line += Kind::kind;
        Kind::fields(one, writer);
      },
      event);
  return line;
}

std::optional<QuorumEvent> decode_quorum_event(std::string_view line) {
  return is_quorum_event(line) ? quorum_event_in(line.substr(quorum_event_prefix.size()))
                               : std::nullopt;
}

}  // namespace kafka::evidence
