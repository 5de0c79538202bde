#include "labs/grader/language/client.h"

#include <array>

namespace kraftlab {
namespace {

struct ClientRow {
  std::string_view name;
  std::string_view software;
  std::string_view language;
  const char* Term::* term;
};

// The rows are in the order of enum Client. librdkafka has no software name here, because clients
// in many languages send that name.
constexpr std::array<ClientRow, 9> client_rows = {{
    {"", "", "", &Term::usual},
    {"shell", "", "sh", &Term::shell},
    {"librdkafka++", "", "cpp", &Term::cpp},
    {"confluent-kafka", "confluent-kafka-python", "python", &Term::confluent_kafka},
    {"kafka-python", "kafka-python", "python", &Term::kafka_python},
    {"aiokafka", "aiokafka", "python", &Term::aiokafka},
    {"franz-go", "kgo", "go", &Term::franz_go},
    {"kafka-clients", "apache-kafka-java", "java", &Term::java},
    {"spring", "", "java", &Term::spring},
}};

}  // namespace

std::string_view name(Client client) {
  return client_rows[static_cast<size_t>(client)].name;
}

std::string_view language_of(Client client) {
  return client_rows[static_cast<size_t>(client)].language;
}

Client client_named(std::string_view name) {
  for (size_t i = 0; i < client_rows.size(); ++i) {
    if (client_rows[i].name == name || client_rows[i].software == name) {
      return static_cast<Client>(i);
    }
  }
  return Client::Unknown;
}

std::string_view Term::in(Client client) const {
  const char* own = this->*client_rows[static_cast<size_t>(client)].term;
  return own != nullptr               ? own
         : client == Client::Aiokafka ? in(Client::KafkaPython)
         : client == Client::Spring   ? in(Client::Java)
                                      : usual;
}

}  // namespace kraftlab
