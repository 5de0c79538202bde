#include "labs/grader/course/solution_client.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/text.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

// Each source file's path and text.
using Sources = std::vector<std::pair<std::string, std::string>>;

Sources read_sources(const std::filesystem::path& solution, const std::vector<std::string>& names) {
  constexpr uintmax_t source_bytes_max = 1U << 20;
  Sources sources;
  for (const std::string& name : names) {
    const std::filesystem::path file = solution / name;
    if (std::error_code error; !name.ends_with(".md") &&
                               std::filesystem::is_regular_file(file, error) &&
                               std::filesystem::file_size(file, error) <= source_bytes_max) {
      sources.emplace_back(name, read_file(file));
    }
  }
  return sources;
}

Sources run_and_its_files(const std::filesystem::path& solution) {
  return read_sources(solution,
                      source_files_named_in("run " + read_file(solution / "run"), solution));
}

// Reads a solution's headers, and the code in its subfolders except tests. Other files beside `run`
// do not count, because a learner may have left another starter there.
Sources library_code(const std::filesystem::path& solution) {
  const RE2 is_code(R"(/.*\.(py|go|java|kt|cc|cpp)$|\.h$)");
  const RE2 is_test(R"((^|/)tests?/|_test\.\w+$)");
  std::vector<std::string> names = source_files_in(solution);
  std::erase_if(names, [&](const std::string& name) {
    return !RE2::PartialMatch(name, is_code) || RE2::PartialMatch(name, is_test);
  });
  return read_sources(solution, names);
}

// Returns the source without its comments and Python's docstrings. The lines keep their numbers.
std::string code_of_source(const std::string& text) {
  static const RE2 comment(R"((^|\s)(#|//|/?\* |/\*\*|""").*)");
  std::string code;
  for (const auto part : std::views::split(text, '\n')) {
    std::string line(part.begin(), part.end());
    RE2::Replace(&line, comment, "");
    code += line + '\n';
  }
  return code;
}

// `call` is a part of `code`.
std::string place_of_call(const std::string& file, std::string_view code, std::string_view call) {
  return fmt::format("{}:{}", file, std::count(code.data(), call.data(), '\n') + 1);
}

// Returns whether anything waits for the broker between this line and the end of its function.
bool is_followed_by_wait(std::string_view from_line) {
  static const RE2 end_of_function(R"(\n(\}|def |async def |class |func ))");
  static const RE2 wait(R"((?i)flush\(|ProduceSync|\.get\([^"']|\.join\(\)|producer\w*\.close\()");
  re2::StringPiece end;
  const re2::StringPiece rest(from_line.data(), from_line.size());
  const bool has_end = end_of_function.Match(rest, 0, rest.size(), RE2::UNANCHORED, &end, 1);
  return RE2::PartialMatch(has_end ? rest.substr(0, end.data() - rest.data()) : rest, wait);
}

}  // namespace

std::map<std::string, std::string> unchecked_calls_in(const std::filesystem::path& solution) {
  struct Call {
    const char* api;
    std::string_view beginning;  // A source line that begins with this text makes the call.
    std::string_view unless;     // The call counts as checked if its file contains this text.
  };
  constexpr Call calls[] = {{"Produce", "producer.flush()", "on_delivery"},
                            {"Produce", "producer_->flush(", "dr_cb"},
                            {"Produce", "producer->flush(", "dr_cb"},
                            {"OffsetCommit", "consumer_->commitSync(", ""}};
  // On a line that reads $BOOTSTRAP, a literal address is only the default value.
  const RE2 reads_variable(R"(["'${]BOOTSTRAP)");
  const RE2 fixed_address(
      R"(^(?:[^#/*]|/[^/]|[ (]\*)*?((?:localhost|127\.0\.0\.1):\d+|[\w.-]+:[12]?909\d))");
  std::map<std::string, std::string> found;
  Sources sources = run_and_its_files(solution);
  std::ranges::move(library_code(solution), std::back_inserter(sources));
  for (const auto& [name, text] : sources) {
    for (int number = 1; const auto line : std::views::split(text, '\n')) {
      const std::string_view code = kafka::trim(std::string_view(line));
      for (const auto& [api, beginning, unless] : calls) {
        if (code.starts_with(beginning) && (unless.empty() || !text.contains(unless))) {
          found.try_emplace(
              api, fmt::format("{}:{}: {}", name, number, code.substr(0, code.find(')') + 1)));
        }
      }
      if (std::string address; !RE2::PartialMatch(std::string(code), reads_variable) &&
                               RE2::PartialMatch(std::string(code), fixed_address, &address)) {
        found.try_emplace(fixed_address_key, fmt::format("{}:{}: {}", name, number, address));
      }
      ++number;
    }
  }
  return found;
}

std::map<std::string, std::string> places_of_calls_in(const std::filesystem::path& solution) {
  constexpr size_t places_max = 40;
  const RE2 write(R"(((?:produce\(|send\(|Topic:)[^"');]{0,60}["']([\w.-]{1,249})["']))");
  const RE2 consumer(R"((["']group\.id["']|\bgroup_id ?=|GROUP_ID_CONFIG|kgo\.ConsumeTopics))");
  const RE2 offset_reset(R"((?i)(auto[._-]offset[._-]reset|ConsumeResetOffset))");
  std::map<std::string, std::string> found;
  for (const auto& [name, text] : run_and_its_files(solution)) {
    const std::string source = code_of_source(text);
    const std::string_view code = source;
    re2::StringPiece call;
    const auto place = [&] { return place_of_call(name, code, {call.data(), call.size()}); };
    if (RE2::PartialMatch(source, consumer, &call)) {
      found.try_emplace(consumer_key, place());
    }
    if (RE2::PartialMatch(source, offset_reset, &call)) {
      found.try_emplace(offset_reset_key, place());
    }
    re2::StringPiece rest(source);
    for (std::string topic;
         found.size() < places_max && RE2::FindAndConsume(&rest, write, &call, &topic);) {
      const size_t line = code.rfind('\n', static_cast<size_t>(call.data() - code.data())) + 1;
      found.try_emplace(
          (is_followed_by_wait(code.substr(line)) ? write_key : unflushed_write_key) + topic,
          place());
    }
  }
  return found;
}

Client client_in(const std::filesystem::path& solution) {
  struct Import {
    std::string_view text;
    Client client;
  };
  constexpr Import imports[] = {
      {"twmb/franz-go", Client::FranzGo},
      {"import org.springframework", Client::Spring},
      {"import org.apache.kafka", Client::Java},
      {"<librdkafka/", Client::Cpp},
      // The class name comes before the import, because programs with other clients import
      // aiokafka's partitioner.
      {"AIOKafka", Client::Aiokafka},
      {"confluent_kafka", Client::ConfluentKafka},
      {"from kafka", Client::KafkaPython},
      {"import kafka", Client::KafkaPython},
      {"aiokafka", Client::Aiokafka},
      // A program that names no client counts as using the client of its language's starter.
      {"lab-go", Client::FranzGo},
      {"lab-cpp", Client::Cpp},
      {"lab-java", Client::Java},
      {"lab-python", Client::ConfluentKafka},
      {"lab-notebook", Client::ConfluentKafka},
  };
  std::string sources;
  for (const auto& [name, text] : run_and_its_files(solution)) {
    sources += text;
  }
  const bool names_tool = sources.contains("kafka-") || sources.contains("kcat ");
  for (const auto& [name, text] : library_code(solution)) {
    // Only files in subfolders count, because a header beside `run` may belong to another starter.
    sources += name.contains('/') ? text : "";
  }
  for (const auto& [text, client] : imports) {
    if (sources.contains(text)) {
      return client;
    }
  }
  std::error_code error;  // A file that cannot be examined counts as absent.
  const auto has = [&](const char* file) {
    return std::filesystem::exists(solution / file, error);
  };
  if (has("pom.xml") || has("build.gradle") || has("build.gradle.kts")) {
    return Client::Java;  // a framework hides the client's imports
  }
  return names_tool && !has("package.json") ? Client::Shell : Client::Unknown;
}

}  // namespace kraftlab
