// Lab 26. The shop is yours to build: README.md says what it must do.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>

int main() {
  const std::unique_ptr<RdKafka::Conf> settings(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string error;
  if (settings->set("bootstrap.servers", std::getenv("BOOTSTRAP"), error) !=
      RdKafka::Conf::CONF_OK) {
    std::cerr << error << '\n';
    return 1;
  }
  // TODO: read orders and payments, and write shipments.
}
