// Lab 21. A worker: reads SOURCE, and charges each order at the bank. The grader starts one worker
// for the topic orders and one for the topic retry. It kills both often, and starts them again.
#include <librdkafka/rdkafkacpp.h>

#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

using Texts = std::map<std::string, std::string>;

std::unique_ptr<RdKafka::Conf> configuration_with(const Texts& settings) {
  auto conf = configuration();
  set(*conf, "client.id", environment("CLIENT_ID"));
  for (const auto& [name, value] : settings) {
    set(*conf, name, value);
  }
  return conf;
}

// A message that a consumer has read.
struct Record {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;
  int64_t timestamp_ms = 0;
  std::string key;
  std::string value;
  Texts headers;
};

class Reader {
 public:
  explicit Reader(Texts settings) {
    settings["enable.auto.commit"] = "false";
    consumer_ = create<RdKafka::KafkaConsumer>(*configuration_with(settings));
  }

  void subscribe(const std::string& topic) { check(consumer_->subscribe({topic})); }

  void assign(const std::string& topic) {
    const std::unique_ptr<RdKafka::TopicPartition> start(
        RdKafka::TopicPartition::create(topic, 0, 0));
    check(consumer_->assign({start.get()}));
  }

  Record next() {
    std::unique_ptr<RdKafka::Message> message;
    while (message == nullptr || message->err() == RdKafka::ERR__TIMED_OUT) {
      message.reset(consumer_->consume(1000));
    }
    check(message->err());
    Record record{message->topic_name(),
                  message->partition(),
                  message->offset(),
                  message->timestamp().timestamp,
                  message->key() != nullptr ? *message->key() : "",
                  {static_cast<const char*>(message->payload()), message->len()},
                  {}};
    if (const RdKafka::Headers* headers = message->headers()) {
      for (const auto& header : headers->get_all()) {
        record.headers[header.key()] = {static_cast<const char*>(header.value()),
                                        header.value_size()};
      }
    }
    return record;
  }

  // Commits the offset after the record. Returns when the broker has answered.
  void commit(const Record& record) {
    const std::unique_ptr<RdKafka::TopicPartition> place(
        RdKafka::TopicPartition::create(record.topic, record.partition, record.offset + 1));
    std::vector<RdKafka::TopicPartition*> places = {place.get()};
    check(consumer_->commitSync(places));
  }

 private:
  std::unique_ptr<RdKafka::KafkaConsumer> consumer_;
};

class Writer : RdKafka::DeliveryReportCb {
 public:
  // Looks up the topics now. Otherwise the first write to each can wait a second for librdkafka.
  explicit Writer(const std::vector<std::string>& topics) {
    const auto conf = configuration_with({{"linger.ms", "0"}});
    set(*conf, "dr_cb", static_cast<RdKafka::DeliveryReportCb*>(this));
    producer_ = create<RdKafka::Producer>(*conf);
    std::string why;
    for (const std::string& name : topics) {
      topics_.emplace_back(RdKafka::Topic::create(producer_.get(), name, nullptr, why));
      RdKafka::Metadata* answer = nullptr;
      producer_->metadata(false, topics_.back().get(), &answer, 10000);
      delete answer;
    }
  }

  // Returns the record's offset when it is stored.
  int64_t write(const std::string& topic, const std::string& key, std::string value,
                const Texts& headers = {}) {
    RdKafka::Headers* list = RdKafka::Headers::create();  // produce() takes it over
    for (const auto& [name, text] : headers) {
      list->add(name, text);
    }
    check(producer_->produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                             value.data(), value.size(), key.data(), key.size(), 0, list, nullptr));
    producer_->flush(-1);
    return offset_;
  }

 private:
  void dr_cb(RdKafka::Message& message) override {
    check(message.err());
    offset_ = message.offset();
  }

  std::unique_ptr<RdKafka::Producer> producer_;
  std::vector<std::unique_ptr<RdKafka::Topic>> topics_;
  int64_t offset_ = -1;
};

// The bank's client. You do not have to change it.
class Bank {
 public:
  Bank() { answers_.assign("answers"); }

  // One attempt. Returns the bank's answer, which begins with "paid", "busy" or "declined".
  std::string charge(const std::string& order) {
    const std::string key = std::to_string(charges_.write("charges", "", order));
    while (true) {
      if (const Record answer = answers_.next(); answer.key == key) {
        return answer.value;
      }
    }
  }

 private:
  Reader answers_{Texts{{"group.id", "unused"}}};
  Writer charges_{{"charges"}};
};

[[maybe_unused]] void sleep_until(int64_t timestamp_ms) {
  std::this_thread::sleep_until(std::chrono::system_clock::time_point() +
                                std::chrono::milliseconds(timestamp_ms));
}

}  // namespace

int main() {
  [[maybe_unused]] const int pause_ms = std::stoi(environment("PAUSE_MS"));
  [[maybe_unused]] const int attempts_max = std::stoi(environment("ATTEMPTS"));
  Bank bank;
  Writer writer({"paid", "retry", "dead-letters"});
  // With a group instance id, a restart gets its partition back at once.
  Reader reader({{"group.id", environment("GROUP")},
                 {"group.instance.id", environment("CLIENT_ID")},
                 {"auto.offset.reset", "earliest"}});
  reader.subscribe(environment("SOURCE"));
  while (true) {
    Record record = reader.next();
    // TODO 3: a retry must wait for its pause.
    const std::string answer = bank.charge(record.value);
    if (answer.starts_with("paid")) {
      writer.write("paid", record.key, answer);
    } else {
      // TODO 4: where did this order come from, and why did it fail?
      // TODO 2: this order is lost. Where should it go?
      std::cerr << "skipped: " << record.value << " " << answer << "\n";
    }
    reader.commit(record);
  }
}
