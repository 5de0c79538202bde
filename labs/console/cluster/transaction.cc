#include "labs/console/cluster/transaction.h"

#include "broker/client/producer/producer.h"
#include "labs/console/cluster/preview.h"

namespace kraftlab::console {

json run_transaction(const ClusterAccess& cluster, const std::string& topic, const json& wanted) {
  const auto id = bytes_in(wanted.value("transactional_id", json()), "transactional_id");
  if (!id || id->empty()) {
    throw Refusal(400, "a transaction needs a 'transactional_id'");
  }
  const bool commits = flag_field(wanted, "commit").value_or(true);
  kafka::ProducerRecord record{.key = bytes_in(wanted.value("key", json()), "key"),
                               .value = bytes_in(wanted.value("value", json()), "value")};
  // The default timeout of a minute would abort the transaction while the learner reads about it.
  const auto config = cluster.config<kafka::ProducerConfig>({{"client.id", "console-page"},
                                                             {"transactional.id", *id},
                                                             {"transaction.timeout.ms", "600000"},
                                                             {"max.block.ms", "20000"},
                                                             {"request.timeout.ms", "5000"},
                                                             {"delivery.timeout.ms", "20000"}});
  kafka::Delivery written;
  kafka::Producer producer(config, topic,
                           [&](const auto&, const kafka::Delivery& one) { written = one; });
  const auto require = [&](const kafka::ToolResult<>& outcome) {
    if (!outcome) {
      throw Refusal(502, fmt::format("transaction {}: {}", *id, outcome.error().message));
    }
  };
  require(producer.init_transactions());
  producer.send(std::move(record));
  producer.flush();
  if (written.error) {
    require(std::unexpected(*written.error));
  }
  if (commits) {
    require(producer.commit_transaction());
  }
  return {{"partition", written.partition}, {"offset", written.offset}};
}

}  // namespace kraftlab::console
