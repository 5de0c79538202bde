#include "labs/18_own_broker/hex_dump.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "labs/grader/verdict/check.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab::own_broker {
namespace {

constexpr size_t row_bytes = 8;
constexpr size_t rows_before = 11;
constexpr size_t rows_after = 3;

// Returns up to eight bytes of the field as hex, beginning at `from`. An ellipsis shows that more
// follow.
std::string row_hex(std::string_view bytes, const Field& field, size_t from) {
  const size_t end = field.at + field.size;
  return to_hex(bytes.substr(from, std::min(row_bytes, end - from))) +
         (end - from > row_bytes ? " …" : "");
}

Message dump_row(std::string_view bytes, const FieldRow& row, size_t from) {
  constexpr size_t hex_columns = 27;
  constexpr size_t name_columns = 26;
  constexpr size_t text_max = 16;
  const Field& field = *row.field;
  const std::string name = std::string(2 * row.depth, ' ') + field.name + " ";
  const std::string text = shown(field.text);
  const bool is_long = field.kind == Field::Kind::String && text.size() > text_max;
  return joined(
      {verbatim(fmt::format("{:>5}  {}{}", from, padded(row_hex(bytes, field, from), hex_columns),
                            padded(name, name_columns))),
       field.is_cut ? verbatim("?")
       : is_long    ? verbatim(text.substr(0, text_max) + "…\"")
                    : value_of(field)},
      "");
}

}  // namespace

std::string to_hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) {
    text += fmt::format("{}{:02x}", text.empty() ? "" : " ", static_cast<uint8_t>(byte));
  }
  return text;
}

std::string from_hex(std::string_view text) {
  std::string bytes;
  for (size_t at = 0; at + 2 <= text.size(); at += 3) {
    uint8_t byte = 0;
    std::from_chars(text.data() + at, text.data() + at + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

Message value_of(const Field& field) {
  if (field.kind == Field::Kind::Rest) {
    return plural("{} byte", "{} bytes", field.size);
  }
  if (field.kind == Field::Kind::Number || field.number < -1) {
    return Message(field.number);
  }
  if (field.number == -1) {
    return verbatim("null");
  }
  if (field.kind == Field::Kind::String) {
    return verbatim(shown(field.text));
  }
  return field.kind == Field::Kind::Array ? plural("{} element", "{} elements", field.number)
                                          : plural("{} byte", "{} bytes", field.number);
}

Message hex_dump(const Message& heading, std::string_view bytes, const Field& all, size_t wrong_at,
                 const Message& remark) {
  const std::vector<FieldRow> rows = rows_of(all);
  if (bytes.empty() || rows.empty()) {
    return {};
  }
  size_t wrong = 0;
  while (wrong + 1 < rows.size() && rows[wrong + 1].field->at <= wrong_at) {
    ++wrong;
  }
  const size_t first = wrong - std::min(wrong, rows_before);
  const size_t end = std::min(rows.size(), wrong + 1 + rows_after);
  const Message gap = verbatim("    …");
  std::vector<Message> lines = {heading, first > 0 ? gap : Message()};
  for (size_t i = first; i < end; ++i) {
    const Field& field = *rows[i].field;
    const bool is_inside =
        i == wrong && wrong_at >= field.at + row_bytes && wrong_at < field.at + field.size;
    const size_t from = is_inside ? wrong_at : field.at;
    lines.push_back(dump_row(bytes, rows[i], from));
    if (i == wrong) {
      const size_t marked = std::clamp<size_t>(field.at + field.size - from, 1, row_bytes);
      lines.push_back(
          joined({verbatim("       " + std::string((3 * marked) - 1, '^')), remark}, " "));
    }
  }
  lines.push_back(end < rows.size() ? gap : Message());
  return joined(lines, "\n");
}

}  // namespace kraftlab::own_broker
