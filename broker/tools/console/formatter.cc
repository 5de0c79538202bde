#include "broker/tools/console/formatter.h"

#include <fmt/format.h>

#include <array>

#include "broker/client/common/text.h"
#include "broker/tools/console/deserializers.h"
#include "broker/tools/console/offsets_formatter.h"

namespace kafka {

namespace {

bool is_on(const ClientProperties& properties, std::string_view name, bool otherwise) {
  const auto found = properties.find(name);
  return found == properties.end() ? otherwise : lower_case(trim(found->second)) == "true";
}

class DefaultFormatter {
 public:
  static ToolResult<DefaultFormatter> make(const ClientProperties& properties) {
    DefaultFormatter made;
    made.print_timestamp_ = is_on(properties, "print.timestamp", false);
    made.print_partition_ = is_on(properties, "print.partition", false);
    made.print_offset_ = is_on(properties, "print.offset", false);
    made.print_delivery_ = is_on(properties, "print.delivery", false);
    made.print_epoch_ = is_on(properties, "print.epoch", false);
    made.print_headers_ = is_on(properties, "print.headers", false);
    made.print_key_ = is_on(properties, "print.key", false);
    made.print_value_ = is_on(properties, "print.value", true);
    made.key_separator_ = text_of(properties, "key.separator", "\t");
    made.line_separator_ = text_of(properties, "line.separator", "\n");
    made.headers_separator_ = text_of(properties, "headers.separator", ",");
    made.null_literal_ = text_of(properties, "null.literal", "null");
    std::vector<std::string> known = split(
        "print.timestamp print.partition print.offset print.delivery print.epoch print.headers "
        "print.key print.value key.separator line.separator headers.separator null.literal",
        ' ');
    for (auto [target, part] :
         {std::pair{&made.key_, "key"}, {&made.value_, "value"}, {&made.header_, "headers"}}) {
      // A deserializer gets the properties that begin with its own, without that prefix.
      const std::string name = fmt::format("{}.deserializer", part);
      const std::string general = name + ".deserializer.encoding";
      const std::string special = fmt::format("{}.{}.deserializer.encoding", name,
                                              target == &made.key_ ? "key" : "value");
      known.insert(known.end(), {name, general, special});
      *target = TRY(make_deserializer(
          text_of(properties, name, ""),
          text_of(properties, special, text_of(properties, general, "UTF-8"))));
    }
    warn_about_unknown(properties, known, "the formatter");
    return made;
  }

  ToolResult<> operator()(const ConsumedRecord& record, std::string& out) const {
    // What is printed, from left to right; the last one is followed by the line separator.
    std::vector<std::string> columns;
    if (print_timestamp_) {
      columns.push_back(timestamp(record));
    }
    if (print_partition_) {
      columns.push_back(fmt::format("Partition:{}", record.partition));
    }
    if (print_offset_) {
      columns.push_back(fmt::format("Offset:{}", record.offset));
    }
    if (print_delivery_) {
      columns.push_back(record.delivery_count ? fmt::format("Delivery:{}", *record.delivery_count)
                                              : "Delivery:NOT_PRESENT");
    }
    if (print_epoch_) {
      columns.emplace_back("Epoch:NOT_PRESENT");  // Kafka's tool drops it on the way, too
    }
    if (print_headers_) {
      auto text = TRY(headers(record));
      columns.push_back(std::move(text));
    }
    for (auto [wanted, view, deserialize] :
         {std::tuple{print_key_, &record.key, &key_}, {print_value_, &record.value, &value_}}) {
      if (wanted) {
        auto text = TRY(field(*view, *deserialize));
        columns.push_back(std::move(text));
      }
    }
    for (size_t i = 0; i < columns.size(); ++i) {
      out += columns[i];
      out += i + 1 < columns.size() ? key_separator_ : line_separator_;
    }
    return {};
  }

 private:
  static std::string timestamp(const ConsumedRecord& record) {
    switch (record.timestamp_type) {
      case ConsumedRecord::TimestampType::None:
        break;
      case ConsumedRecord::TimestampType::CreateTime:
        return fmt::format("CreateTime:{}", record.timestamp);
      case ConsumedRecord::TimestampType::LogAppendTime:
        return fmt::format("LogAppendTime:{}", record.timestamp);
    }
    return "NO_TIMESTAMP";
  }

  ToolResult<std::string> headers(const ConsumedRecord& record) const {
    if (record.headers.empty()) {
      return "NO_HEADERS";
    }
    std::string text;
    for (const auto& [name, value] : record.headers) {
      auto shown = TRY(field(value, header_));
      text += (text.empty() ? "" : headers_separator_) + std::string(name) + ":" + shown;
    }
    return text;
  }

  ToolResult<std::string> field(const FieldView& view, const Deserializer& deserialize) const {
    return view ? deserialize(*view) : null_literal_;
  }

  bool print_timestamp_ = false, print_partition_ = false, print_offset_ = false;
  bool print_delivery_ = false, print_epoch_ = false, print_headers_ = false;
  bool print_key_ = false, print_value_ = true;
  std::string key_separator_, line_separator_, headers_separator_, null_literal_;
  Deserializer key_, value_, header_;
};

}  // namespace

ToolResult<Formatter> make_formatter(std::string_view class_name,
                                     const ClientProperties& properties) {
  constexpr std::string_view package = "org.apache.kafka.tools.consumer.";
  const std::string_view name =
      class_name.starts_with(package) ? class_name.substr(package.size()) : "";
  if (name == "DefaultMessageFormatter" || name == "LoggingMessageFormatter") {
    auto made = TRY(DefaultFormatter::make(properties));
    return Formatter(std::move(made));
  }
  if (name == "NoOpMessageFormatter") {
    return Formatter([](const ConsumedRecord&, std::string&) { return ToolResult<>(); });
  }
  if (name == "OffsetsMessageFormatter") {
    return Formatter(format_committed_offset);
  }
  if (name == "GroupMetadataMessageFormatter") {
    return Formatter(format_group_metadata);
  }
  if (name == "TransactionLogMessageFormatter") {
    return Formatter(format_transaction_state);
  }
  return tool_failure("java.lang.ClassNotFoundException", std::string(class_name));
}

}  // namespace kafka
