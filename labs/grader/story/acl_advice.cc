#include "labs/grader/story/acl_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>
#include <variant>

#include "broker/base/shell_quote.h"
#include "broker/core/security/acl.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab {
namespace {

// " --topic orders", or " --group 'a; b'": in a shell the value stays one word of text.
std::string acl_option(std::string_view option, std::string_view value) {
  const bool is_plain = !value.empty() && std::ranges::all_of(value, [](unsigned char letter) {
    return std::isalnum(letter) != 0 ||
           std::string_view("._-:").contains(static_cast<char>(letter));
  });
  return fmt::format(" --{}{}{}", option, value.starts_with('-') ? '=' : ' ',
                     is_plain ? std::string(value) : kafka::shell_quoted(value));
}

std::string acl_resource_option(kafka::ResourceType type, std::string_view name) {
  using enum kafka::ResourceType;
  switch (type) {
    case Cluster:
      return " --cluster";
    case Group:
      return acl_option("group", name);
    case TransactionalId:
      return acl_option("transactional-id", name);
    case DelegationToken:
      return acl_option("delegation-token", name);
    case User:
      return acl_option("user-principal", name);
    default:
      return acl_option("topic", name);
  }
}

std::string acl_operation_option(kafka::AclOperation operation) {
  return acl_option("operation", kafka::in_pascal_case(kafka::name(operation)));
}

bool is_of_writer(kafka::ApiKey api) {
  return api == kafka::ApiKey::Produce || api == kafka::ApiKey::InitProducerId ||
         api == kafka::ApiKey::AddPartitionsToTxn;
}

bool is_of_reader(kafka::ApiKey api) {
  using enum kafka::ApiKey;
  return api == Fetch || api == JoinGroup || api == ConsumerGroupHeartbeat;
}

// Read also allows Describe.
std::string reader_rights(const std::string& topic, const std::string& group) {
  const std::string names = (topic.empty() ? "" : acl_option("topic", topic)) +
                            (group.empty() ? "" : acl_option("group", group));
  const bool has_both = !topic.empty() && !group.empty();
  return (has_both ? " --consumer" : acl_operation_option(kafka::AclOperation::Read)) + names;
}

std::string rights_for(const kafka::evidence::Denial& denial, const AclAdvice::Task& task) {
  using kafka::ApiKey;
  using kafka::ResourceType;
  const auto api = static_cast<ApiKey>(denial.api_key);
  const bool is_lookup = api == ApiKey::Metadata || api == ApiKey::FindCoordinator;
  const bool is_of_group = denial.resource_type == ResourceType::Group;
  const std::string& topic =
      denial.resource_type == ResourceType::Topic ? denial.resource_name : task.topic;
  if (is_of_reader(api) || (is_lookup && task.reads && (is_of_group || !task.writes))) {
    // A consumer may give up before it names its group.
    return reader_rights(topic, is_lookup && !task.has_coordinator ? "GROUP" : task.group);
  }
  if (is_of_writer(api) ||
      (is_lookup && !is_of_group && !task.reads && (task.writes || task.may_create))) {
    return " --producer" + acl_option("topic", topic.empty() ? "TOPIC" : topic) +
           (task.transactional_id.empty() ? ""
                                          : acl_option("transactional-id", task.transactional_id));
  }
  return acl_operation_option(denial.operation) +
         acl_resource_option(denial.resource_type, denial.resource_name);
}

}  // namespace

AclAdvice::Task& AclAdvice::task_of(uint64_t connection) {
  return tasks_[speakers_[connection]];
}

void AclAdvice::take(const Model& piece, std::span<const std::string> speakers) {
  constexpr size_t memory_max = 10'000;  // in a live recording
  if (std::max(speakers_.size(), tasks_.size()) > memory_max) {
    *this = {};
  }
  for (size_t i = 0; i < piece.exchanges.size(); ++i) {
    const Exchange& exchange = piece.exchanges[i];
    const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
    speakers_[exchange.connection] = speakers[i];
    Task& task = task_of(exchange.connection);
    task.writes = task.writes || is_of_writer(api);
    task.has_coordinator = task.has_coordinator || api == kafka::ApiKey::FindCoordinator;
    task.reads =
        task.reads || is_of_reader(api) || piece.requests[i].client_id.contains("consumer");
    if (const auto asked = request_in<kafka::MetadataRequest>(exchange);
        asked && asked->topics && !asked->topics->empty()) {
      task.may_create = asked->allow_auto_topic_creation;
      task.topic = asked->topics->back().name.value_or(task.topic);
    }
  }
  for (const Event& event : piece.events) {
    const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state);
    if (denial == nullptr || denial->resource_name == kafka::acl_wildcard) {
      continue;
    }
    Task& task = task_of(event.connection);
    if (denial->resource_type == kafka::ResourceType::Group) {
      task.group = denial->resource_name;
      task.has_coordinator = true;
      task.reads = task.reads || !task.topic.empty();  // else it may be an administrator's tool
    } else if (denial->resource_type == kafka::ResourceType::TransactionalId) {
      task.transactional_id = denial->resource_name;
      task.writes = true;
    }
  }
}

std::string AclAdvice::command_for(const kafka::evidence::Denial& denial, uint64_t connection) {
  const Task& task = task_of(connection);
  std::string line = "kafka-acls.sh --bootstrap-server HOST:PORT --command-config admin.properties";
  if (const auto& acl = denial.acl) {
    const bool is_prefixed = acl->pattern_type == std::to_underlying(kafka::PatternType::Prefixed);
    line += " --remove" + acl_option("deny-principal", acl->principal) +
            acl_option("deny-host", acl->host) +
            acl_operation_option(static_cast<kafka::AclOperation>(acl->operation)) +
            acl_resource_option(denial.resource_type, acl->resource_name) +
            (is_prefixed ? " --resource-pattern-type prefixed" : "");
  } else if (denial.resource_name.empty() || denial.resource_name == kafka::acl_wildcard ||
             task.topic == kafka::acl_wildcard || denial.principal == kafka::any_user) {
    return "";
  } else {
    line += " --add" + acl_option("allow-principal", denial.principal) + rights_for(denial, task);
  }
  const auto is_control = [](unsigned char letter) { return std::iscntrl(letter) != 0; };
  return std::ranges::any_of(line, is_control) ? "" : line;
}

}  // namespace kraftlab
