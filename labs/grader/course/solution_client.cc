#include "labs/grader/course/solution_client.h"

#include <string>
#include <string_view>

#include "labs/local/os/text_file.h"

namespace kraftlab {

Client client_in(const std::filesystem::path& solution) {
  struct Import {
    std::string_view text;
    Client client;
  };
  constexpr Import imports[] = {
      {"twmb/franz-go", Client::FranzGo},
      {"import org.apache.kafka", Client::Java},
      {"<librdkafka/", Client::Cpp},
      {"AIOKafka", Client::Aiokafka},  // not its import: others borrow its partitioner
      {"confluent_kafka", Client::ConfluentKafka},
      {"from kafka", Client::KafkaPython},
      {"import kafka", Client::KafkaPython},
      {"aiokafka", Client::Aiokafka},
      {"lab-go", Client::FranzGo},  // a program without a client counts as its language's starter
      {"lab-cpp", Client::Cpp},
      {"lab-java", Client::Java},
      {"lab-python", Client::ConfluentKafka},
      {"lab-notebook", Client::ConfluentKafka},
      {"kafka-", Client::Shell},
      {"kcat ", Client::Shell},
  };
  constexpr uintmax_t source_bytes_max = 1U << 20;
  // Only `run` and the files that it names: a learner may have left another starter beside them.
  const std::string run = read_file(solution / "run");
  std::string sources = run;
  std::error_code error;  // a folder that cannot be read has no known client
  for (const auto& file : std::filesystem::directory_iterator(solution, error)) {
    if (run.contains(file.path().filename().string()) && file.path().extension() != ".md" &&
        file.is_regular_file(error) && file.file_size(error) <= source_bytes_max) {
      sources += read_file(file.path());
    }
  }
  for (const auto& [text, client] : imports) {
    if (sources.contains(text)) {
      return client;
    }
  }
  return Client::Unknown;
}

}  // namespace kraftlab
