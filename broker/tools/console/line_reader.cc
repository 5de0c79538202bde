#include "broker/tools/console/line_reader.h"

#include <fmt/format.h>

#include "broker/client/common/text.h"

namespace kafka {

namespace {

bool is_true(const ClientProperties& properties, std::string_view name) {
  return lower_case(trim(text_of(properties, name, ""))) == "true";
}

std::optional<std::string> equal_pair(std::string_view name, std::string_view a,
                                      std::string_view other, std::string_view b) {
  if (a != b) {
    return std::nullopt;
  }
  return fmt::format("{} and {} may not be equal", name, other);
}

}  // namespace

ToolResult<LineReader> LineReader::make(const ClientProperties& properties) {
  LineReader made;
  made.parse_key_ = is_true(properties, "parse.key");
  made.parse_headers_ = is_true(properties, "parse.headers");
  made.ignore_error_ = is_true(properties, "ignore.error");
  made.key_separator_ = text_of(properties, "key.separator", made.key_separator_);
  made.headers_delimiter_ = text_of(properties, "headers.delimiter", made.headers_delimiter_);
  made.headers_separator_ = text_of(properties, "headers.separator", made.headers_separator_);
  made.headers_key_separator_ =
      text_of(properties, "headers.key.separator", made.headers_key_separator_);
  if (const auto found = properties.find("null.marker"); found != properties.end()) {
    made.null_marker_ = found->second;
  }

  std::optional<std::string> clash;
  const auto clash_of = [&](std::string_view name, std::string_view a, std::string_view other,
                            std::string_view b) {
    clash = clash ? clash : equal_pair(name, a, other, b);
  };
  clash_of("headers.delimiter", made.headers_delimiter_, "headers.separator",
           made.headers_separator_);
  clash_of("headers.delimiter", made.headers_delimiter_, "headers.key.separator",
           made.headers_key_separator_);
  clash_of("headers.separator", made.headers_separator_, "headers.key.separator",
           made.headers_key_separator_);
  if (made.null_marker_) {
    clash_of("null.marker", *made.null_marker_, "key.separator", made.key_separator_);
    clash_of("null.marker", *made.null_marker_, "headers.delimiter", made.headers_delimiter_);
    clash_of("null.marker", *made.null_marker_, "headers.separator", made.headers_separator_);
    clash_of("null.marker", *made.null_marker_, "headers.key.separator",
             made.headers_key_separator_);
  }
  if (clash) {
    return tool_failure(kafka_exception, *clash);
  }
  made.between_headers_ = TRY(Separator::parse(made.headers_separator_, "headers.separator"));
  warn_about_unknown(properties,
                     split("topic parse.key parse.headers ignore.error key.separator null.marker "
                           "headers.delimiter headers.separator headers.key.separator",
                           ' '),
                     "the line reader");
  return made;
}

ToolResult<ProducerRecord> LineReader::parse(std::string_view line) {
  line_ = line;
  ++line_number_;
  ProducerRecord record;
  std::string_view rest = line;
  if (parse_headers_) {
    auto headers = TRY(take(rest, headers_delimiter_, "headers delimiter"));
    if (headers && field(*headers)) {
      TRY(parse_headers(*headers, record));
    }
  }
  if (parse_key_) {
    auto key = TRY(take(rest, key_separator_, "key separator"));
    if (key) {
      record.key = field(*key);
    }
  }
  record.value = field(rest);
  return record;
}

ToolResult<std::optional<std::string_view>> LineReader::take(std::string_view& rest,
                                                             std::string_view separator,
                                                             std::string_view what) const {
  const size_t at = rest.find(separator);
  if (at == std::string_view::npos) {
    if (ignore_error_) {
      return std::nullopt;
    }
    return tool_failure(kafka_exception, fmt::format("No {} found on line number {}: '{}'", what,
                                                     line_number_, line_));
  }
  const std::string_view taken = rest.substr(0, at);
  rest.remove_prefix(at + separator.size());
  return taken;
}

ToolResult<> LineReader::parse_headers(std::string_view text, ProducerRecord& record) const {
  for (const std::string_view pair : between_headers_.split(text)) {
    const size_t at = pair.find(headers_key_separator_);
    if (at != std::string_view::npos && !field(pair.substr(0, at))) {
      return tool_failure(kafka_exception,
                          fmt::format("Header keys should not be equal to the null marker '{}' as "
                                      "they can't be null",
                                      pair.substr(0, at)));
    }
    if (at != std::string_view::npos) {
      record.headers.emplace_back(pair.substr(0, at),
                                  field(pair.substr(at + headers_key_separator_.size())));
    } else if (ignore_error_) {
      record.headers.emplace_back(pair, std::nullopt);
    } else {
      return tool_failure(
          kafka_exception,
          fmt::format("No header key separator found in pair '{}' on line number {}", pair,
                      line_number_));
    }
  }
  return {};
}

LineReader::Field LineReader::field(std::string_view text) const {
  if (null_marker_ && text == *null_marker_) {
    return std::nullopt;
  }
  return std::string(text);
}

}  // namespace kafka
