// The set-up that the labs' programs in C++ share. After an error, each function names its caller's
// line and exits.
#pragma once

#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <type_traits>

struct Caller {
  explicit Caller(const char* name = __builtin_FILE(), int number = __builtin_LINE())
      : file(name), line(number) {}

  [[noreturn]] void fail(const std::string& why) const {
    std::cerr << file << ":" << line << ": " << why << "\n";
    std::_Exit(1);
  }

  const char* file;
  int line;
};

inline void check(RdKafka::ErrorCode error, Caller caller = Caller()) {
  if (error != RdKafka::ERR_NO_ERROR) {
    caller.fail(RdKafka::err2str(error));
  }
}

// For the calls of transactions.
inline void check(RdKafka::Error* error, Caller caller = Caller()) {
  if (error != nullptr) {
    caller.fail(error->str());
  }
}

inline std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

// For a text or a callback.
template <class Value>
  requires requires(RdKafka::Conf& conf, const Value& value, std::string text) {
    conf.set(text, value, text);
  }
void set(RdKafka::Conf& conf, const std::string& name, const Value& value,
         Caller caller = Caller()) {
  if (std::string why; conf.set(name, value, why) != RdKafka::Conf::CONF_OK) {
    caller.fail(why);
  }
}

// For a number, true or false.
template <class Value>
  requires std::is_arithmetic_v<Value>
void set(RdKafka::Conf& conf, const std::string& name, Value value, Caller caller = Caller()) {
  std::ostringstream text;
  text << std::boolalpha << value;
  set(conf, name, text.str(), caller);
}

// The settings that each client begins with: the broker's address.
inline std::unique_ptr<RdKafka::Conf> configuration() {
  std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  set(*conf, "bootstrap.servers", environment("BOOTSTRAP"));
  return conf;
}

// Client is RdKafka::Producer or RdKafka::KafkaConsumer.
template <class Client>
std::unique_ptr<Client> create(const RdKafka::Conf& conf, Caller caller = Caller()) {
  std::string why;
  std::unique_ptr<Client> client(Client::create(&conf, why));
  if (!client) {
    caller.fail(why);
  }
  return client;
}

// For a producer's setting "dr_cb". flush() only waits. The delivery report says whether the broker
// confirmed a record.
struct StopOnError : RdKafka::DeliveryReportCb {
  void dr_cb(RdKafka::Message& message) override {
    if (message.err() != RdKafka::ERR_NO_ERROR) {
      std::cerr << "error: delivery to " << message.topic_name() << ": " << message.errstr()
                << "\n";
      std::_Exit(1);
    }
  }
};
inline StopOnError stop_on_error;
