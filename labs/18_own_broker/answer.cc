#include "labs/18_own_broker/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/18_own_broker/hex_dump.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::own_broker {
namespace {

Message error_text(int64_t code) {
  const auto error = static_cast<ErrorCode>(code);
  return code == 0 ? Message(0) : verbatim(fmt::format("{} ({})", code, kafka::name(error)));
}

}  // namespace

Message name_of(const Request& request) {
  return msg("frame {} ({})", request.frame, kafka::name(request.key));
}

void for_each_partition(const Field& topics, const PartitionVisitor& visit) {
  for (const Field& topic : topics.parts) {
    for (const Field& partition : topic.parts.at(1).parts) {
      const Field& index = partition.parts.empty() ? partition : partition.parts.front();
      visit({topic.parts.front().text, index.number}, partition);
    }
  }
}

Answer::Answer(const Request& request, std::string bytes, int64_t time_us, bool has_layout)
    : request_(request),
      bytes_(std::move(bytes)),
      time_us_(time_us),
      fields_(answer_fields(has_layout ? &request.key : nullptr, bytes_)) {}

Message Answer::name() const {
  return name_of(request_);
}

Message Answer::dump(const Field& wrong, const Message& remark) const {
  return hex_dump(msg("Your answer to {}, as a client reads it:", name()), bytes_, fields_.all,
                  wrong.at, remark);
}

bool Answer::object(Finding finding) {
  if (!objection_) {
    objection_ = std::move(finding);
  }
  return false;
}

bool Answer::note(const Field& field, const Message& expected, const Message& saw,
                  const Message& advice, const Message& remark) {
  Finding finding =
      fail_with({.expected = expected, .saw = joined({name(), saw}, ": "), .advice = advice}, true);
  finding.bytes = dump(field, remark);
  return object(std::move(finding));
}

bool Answer::object(const Field& field, const Message& expected, const Message& saw,
                    const Message& advice) {
  return note(field, expected, saw, advice, {});
}

bool Answer::differs(const Field& field, const Message& wanted, const Message& got,
                     const Message& advice, const Message& remark) {
  const Message label = place_.empty() ? verbatim(field.name) : msg("{} of {}", field.name, place_);
  const auto sentence = [&](const Message& value) {
    return field.kind == Field::Kind::Array ? msg("{} has {}", label, value)
                                            : msg("{} is {}", label, value);
  };
  return note(field, sentence(wanted), sentence(got), advice, remark);
}

bool Answer::reject(const Field& field, const Message& wanted, const Message& advice) {
  return differs(field, wanted, value_of(field), advice, {});
}

bool Answer::expect_layout() {
  if (fields_.flaw == Fields::Flaw::None) {
    return !objection_;
  }
  const Field& last = *rows_of(fields_.all).back().field;
  const Message expected =
      msg("the fields of {} version {}", kafka::name(request_.key), lab_api_version(request_.key));
  const Message advice =
      msg("in the bytes, find the first value that is not what you wrote. Before it, a field is "
          "missing, is surplus, or has the wrong type");
  switch (fields_.flaw) {
    case Fields::Flaw::EndsEarly:
      return note(last, expected, msg("the answer ends before the field {} does", last.name),
                  advice, msg("the answer ends here"));
    case Fields::Flaw::BadLength:
      return note(last, expected, msg("{} has the impossible length {}", last.name, last.number),
                  advice, {});
    default:
      return note(last, expected, msg("the answer has {} after its last field", value_of(last)),
                  advice, msg("the answer should end before this"));
  }
}

bool Answer::expect(const Field& field, int64_t wanted, const Message& advice) {
  if (field.number == wanted) {
    return !objection_;
  }
  Field right{field.name, field.kind, 0, 0, wanted};
  const size_t width = field.kind == Field::Kind::Bytes ? sizeof(int32_t) : field.size;
  return differs(field, value_of(right), value_of(field), advice,
                 msg("should be {}", to_hex(number_bytes(wanted, width))));
}

bool Answer::expect(const Field& field, ErrorCode wanted, const Message& advice) {
  const int64_t code = std::to_underlying(wanted);
  return field.number == code
             ? !objection_
             : differs(field, error_text(code), error_text(field.number), advice,
                       msg("should be {}", to_hex(number_bytes(code, field.size))));
}

bool Answer::expect_text(const Field& field, const std::string& wanted, const Message& advice) {
  return field.text == wanted ? !objection_ : reject(field, verbatim(shown(wanted)), advice);
}

const Field* Answer::element(const Field& array, std::string_view key, const std::string& text) {
  const auto found =
      std::ranges::find(array.parts, text, [&](const Field& one) { return one[key].text; });
  if (found != array.parts.end()) {
    return &*found;
  }
  object(array, msg("{} has an element whose {} is {}", array.name, key, shown(text)),
         msg("{} has no such element", array.name), {});
  return nullptr;
}

const Field* Answer::element(const Field& array, std::string_view key, int64_t number) {
  const auto found =
      std::ranges::find(array.parts, number, [&](const Field& one) { return one[key].number; });
  if (found != array.parts.end()) {
    return &*found;
  }
  object(array, msg("{} has an element whose {} is {}", array.name, key, number),
         msg("{} has no such element", array.name), {});
  return nullptr;
}

void Answer::match_partitions(
    const Field& asked, const Field& answered,
    const std::function<void(const Partition&, const Field&, const Field&)>& visit) {
  const Message advice = msg("answer each topic and each partition of the request, and no others");
  if (!expect(answered, asked.number, advice)) {
    return;
  }
  for (const Field& topic : asked.parts) {
    const std::string& topic_name = topic.parts.front().text;
    const Field* own = element(answered, answered.parts.front().parts.front().name, topic_name);
    if (own == nullptr || !expect(own->parts.at(1), topic.parts.at(1).number, advice)) {
      return;
    }
    const Field& partitions = own->parts.at(1);
    for_each_partition({.parts = {topic}}, [&](const Partition& partition, const Field& one) {
      const std::string& key = partitions.parts.front().parts.front().name;
      if (const Field* got = element(partitions, key, partition.index)) {
        place_ = partition.name();
        visit(partition, one, *got);
        place_.clear();
      }
    });
  }
}

}  // namespace kraftlab::own_broker
