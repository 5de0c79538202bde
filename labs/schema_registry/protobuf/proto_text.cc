// The text of a Protobuf schema: what libprotobuf prints, with its statements rearranged.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <stdexcept>

#include "broker/base/text.h"
#include "labs/schema_registry/protobuf/proto_files.h"

namespace kraftlab::schemas::proto {
namespace {

// Each statement consists of whole lines. A block is one statement.
using Statements = std::vector<std::string>;

Statements statements_in(std::string_view text) {
  const size_t indent = text.find_first_not_of(' ');
  Statements statements;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    if (statements.empty() ||
        (line.find_first_not_of(' ') == indent && line[indent] != '}' && line[indent] != '\n')) {
      statements.emplace_back();
    }
    statements.back() += line;
    text.remove_prefix(line.size());
  }
  return statements;
}

bool begins(std::string_view statement, std::string_view words) {
  return kafka::trim(statement).starts_with(words);
}

void edit_block(std::string& block, const auto& edit) {
  const size_t start = block.find('\n') + 1;
  const size_t size = block.rfind('\n', block.rfind('}')) + 1 - start;
  Statements body = statements_in(std::string_view(block).substr(start, size));
  edit(body);
  block.replace(start, size, kafka::join_with("", body));
}

// Returns a field's number, or 0 if the statement is not a field. A oneof has its first field's
// number.
int field_number(std::string statement) {
  int number = 0;
  if (begins(statement, "oneof ")) {
    edit_block(statement, [&](const Statements& fields) {
      for (const std::string& field : fields) {
        number = number == 0 ? field_number(field) : number;
      }
    });
  } else if (const size_t at = statement.find(" = ");
             at < statement.find('\n') && !begins(statement, "option ")) {
    std::from_chars(&statement[at + 3], &statement.back(), number);
  }
  return number;
}

void sort_fields(Statements& body) {
  std::vector<std::pair<int, std::string>> numbered;
  for (std::string& statement : body) {
    if (begins(statement, "oneof ")) {
      edit_block(statement, sort_fields);
    }
    numbered.emplace_back(field_number(statement), statement);
  }
  std::ranges::stable_sort(numbered, {}, &std::pair<int, std::string>::first);
  std::ranges::transform(numbered, body.begin(), &std::pair<int, std::string>::second);
}

// Counts the nested types that a statement declares implicitly: one for each map field and group.
int types_declared_by(std::string statement) {
  int count = 0;
  if (begins(statement, "oneof ") || begins(statement, "extend ")) {
    edit_block(statement, [&](const Statements& fields) {
      for (const std::string& field : fields) {
        count += types_declared_by(field);
      }
    });
  }
  for (const char* words :
       {"map<", "group ", "optional group ", "required group ", "repeated group "}) {
    count += begins(statement, words) ? 1 : 0;
  }
  return count;
}

// Returns the name of the message that a statement declares, or an empty string for other
// statements.
std::string message_name(std::string_view statement) {
  if (!begins(statement, "message ")) {
    return {};
  }
  statement = kafka::trim(statement).substr(std::string_view("message ").size());
  return std::string(statement.substr(0, statement.find(' ')));
}

// Restores the order of nested messages. The library prints them before all fields, which would
// change the indexes by which a payload names its message. So each is placed after the types before
// it.
void arrange_message(std::string& block, const pb::Descriptor& message, bool sorts) {
  edit_block(block, [&](Statements& body) {
    if (sorts) {
      sort_fields(body);
    }
    Statements arranged;
    std::map<int, std::string> waiting;
    int declared = 0;
    for (std::string& statement : body) {
      if (const auto* nested = message.FindNestedTypeByName(message_name(statement))) {
        arrange_message(statement, *nested, sorts);
        waiting[nested->index()] = statement;
      } else {
        declared += types_declared_by(arranged.emplace_back(statement));
      }
      const bool is_last = &statement == &body.back();
      for (; !waiting.empty() && (waiting.begin()->first <= declared || is_last); ++declared) {
        arranged.push_back(waiting.extract(waiting.begin()).mapped());
      }
    }
    body = std::move(arranged);
  });
}

// Formats an option's aggregate value. The parser has put a space between all tokens, but other
// parsers reject a space after a minus sign.
std::string aggregate_text(std::string_view tokens) {
  std::string text;
  char quote = 0;
  bool is_escaped = false;
  for (const char c : tokens) {
    if (quote != 0 || c != ' ' || !text.ends_with('-')) {
      text += c;
    }
    if (!is_escaped && (quote == 0 ? c == '"' || c == '\'' : c == quote)) {
      quote = quote == 0 ? c : '\0';
    }
    is_escaped = !is_escaped && c == '\\';
  }
  return fmt::format("{{ {} }}", text);
}

std::string option_text(const std::string& printed) {
  pb::UninterpretedOption option;
  if (!pb::TextFormat::ParseFromString(printed, &option)) {
    throw std::invalid_argument("an option cannot be printed");
  }
  std::vector<std::string> names;
  for (const auto& part : option.name()) {
    names.push_back(part.is_extension() ? fmt::format("({})", part.name_part()) : part.name_part());
  }
  const std::string_view last_line =
      kafka::trim(printed).substr(kafka::trim(printed).rfind('\n') + 1);
  const std::string value = option.has_aggregate_value() ? aggregate_text(option.aggregate_value())
                            : option.has_identifier_value()
                                ? option.identifier_value()
                                : std::string(last_line.substr(last_line.find(": ") + 2));
  return fmt::format("{} = {}", kafka::join_with(".", names), value);
}

// Restores unknown options to their source form. The library prints each as an
// uninterpreted_option.
std::string with_unknown_options(std::string_view rest) {
  constexpr std::string_view opening = "uninterpreted_option = {\n";
  std::string text;
  for (size_t at = 0; (at = rest.find(opening)) != std::string_view::npos;) {
    text += rest.substr(0, at);
    rest.remove_prefix(at + opening.size());
    const std::string closing = fmt::format("\n{:>{}}", '}', rest.find_first_not_of(' ') - 1);
    const size_t end = rest.find(closing);
    text += option_text(std::string(rest.substr(0, end)));
    rest = rest.substr(end).substr(closing.size());
  }
  return text.append(rest);
}

}  // namespace

std::string print(const pb::FileDescriptor& file, Spelling spelling) {
  Statements statements = statements_in(with_unknown_options(file.DebugString()));
  const auto first = [&](std::string_view words) {
    return std::ranges::find_if(statements,
                                [&](const std::string& one) { return begins(one, words); });
  };
  // Move enums after messages, because KafkaJS's client uses the first type as the message.
  if (file.enum_type_count() > 0 && file.message_type_count() > 0) {
    std::rotate(std::min(first("enum "), first("message ")), first("message "), statements.end());
  }
  for (std::string& statement : statements) {
    const auto* message = file.FindMessageTypeByName(message_name(statement));
    if (message != nullptr && !spelling.is_legacy) {
      arrange_message(statement, *message, spelling.is_normalized);
    }
  }
  if (spelling.is_normalized && !spelling.is_legacy) {
    const auto imports = first("import ");
    std::sort(imports, std::find_if(imports, statements.end(), [](const std::string& one) {
                return !begins(one, "import ");
              }));
  }
  return fmt::format("{}\n", kafka::trim(kafka::join_with("", statements)));
}

}  // namespace kraftlab::schemas::proto
