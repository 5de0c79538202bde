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
