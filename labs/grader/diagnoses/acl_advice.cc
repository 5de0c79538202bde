#include "labs/grader/diagnoses/acl_advice.h"

#include <algorithm>
#include <variant>

#include "broker/core/security/acl.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab::diagnoses {
namespace {

ToolCommand& add_resource(ToolCommand& command, kafka::ResourceType type, std::string_view name) {
  using enum kafka::ResourceType;
  switch (type) {
    case Cluster:
      return command.flag("cluster");
    case Group:
      return command.option("group", name);
    case TransactionalId:
      return command.option("transactional-id", name);
    case DelegationToken:
      return command.option("delegation-token", name);
    case User:
      return command.option("user-principal", name);
    default:
      return command.option("topic", name);
  }
}

ToolCommand& add_operation(ToolCommand& command, kafka::AclOperation operation) {
  return command.option("operation", kafka::in_pascal_case(kafka::name(operation)));
}

bool is_of_writer(kafka::ApiKey api) {
  return api == kafka::ApiKey::Produce || api == kafka::ApiKey::InitProducerId ||
         api == kafka::ApiKey::AddPartitionsToTxn;
}

bool is_of_reader(kafka::ApiKey api) {
  using enum kafka::ApiKey;
  return api == Fetch || api == JoinGroup || api == ConsumerGroupHeartbeat;
}

// An ACL for Read also allows Describe, so a reader needs no other ACL.
void add_reader_rights(ToolCommand& command, const std::string& topic, const std::string& group) {
  if (topic.empty()) {
    add_operation(command, kafka::AclOperation::Read).option("group", group);
  } else if (group.empty()) {
    add_operation(command, kafka::AclOperation::Read).option("topic", topic);
  } else {
    command.flag("consumer").option("topic", topic).option("group", group);
  }
}

void add_rights(ToolCommand& command, const kafka::evidence::Denial& denial,
                const AclAdvice::Task& task, bool has_placeholders) {
  using kafka::ApiKey;
  using kafka::ResourceType;
  const auto api = static_cast<ApiKey>(denial.api_key);
  const bool is_lookup = api == ApiKey::Metadata || api == ApiKey::FindCoordinator;
  const bool is_of_group = denial.resource_type == ResourceType::Group;
  const std::string& topic =
      denial.resource_type == ResourceType::Topic ? denial.resource_name : task.topic;
  const bool is_writer = is_of_writer(api) || (is_lookup && !is_of_group && !task.reads &&
                                               (task.writes || task.may_create));
  if (is_of_reader(api) || (is_lookup && task.reads && (is_of_group || !task.writes))) {
    add_reader_rights(
        command, topic,
        has_placeholders && is_lookup && !task.has_coordinator ? "GROUP" : task.group);
  } else if (is_writer && (has_placeholders || !topic.empty())) {
    command.flag("producer").option("topic", topic.empty() ? "TOPIC" : topic);
    if (!task.transactional_id.empty()) {
      command.option("transactional-id", task.transactional_id);
    }
  } else {
    add_operation(command, is_writer && is_lookup ? kafka::AclOperation::Write : denial.operation);
    add_resource(command, denial.resource_type, denial.resource_name);
  }
}

}  // namespace

AclAdvice::Task& AclAdvice::task_of(uint64_t connection) {
  return tasks_[clients_[connection]];
}

void AclAdvice::take(const Model& model, std::span<const std::string> clients) {
  constexpr size_t memory_max = 10'000;  // A live recording may have any number of clients.
  if (std::max(clients_.size(), tasks_.size()) > memory_max) {
    *this = AclAdvice(unknown_names_);
  }
  for (size_t i = 0; i < model.exchanges.size(); ++i) {
    const Exchange& exchange = model.exchanges[i];
    const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
    clients_[exchange.connection] = clients[i];
    Task& task = task_of(exchange.connection);
    task.writes = task.writes || is_of_writer(api);
    task.has_coordinator = task.has_coordinator || api == kafka::ApiKey::FindCoordinator;
    task.reads =
        task.reads || is_of_reader(api) || model.requests[i].client_id.contains("consumer");
    if (const auto asked = request_in<kafka::MetadataRequest>(exchange);
        asked && asked->topics && !asked->topics->empty()) {
      task.may_create = asked->allow_auto_topic_creation;
      task.topic = asked->topics->back().name.value_or(task.topic);
    }
  }
  for (const Event& event : model.events) {
    const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state);
    if (denial == nullptr || denial->resource_name == kafka::acl_wildcard) {
      continue;
    }
    Task& task = task_of(event.connection);
    if (denial->resource_type == kafka::ResourceType::Group) {
      task.group = denial->resource_name;
      task.has_coordinator = true;
      // A client that names a group and no topic may be an administrator's tool.
      task.reads = task.reads || !task.topic.empty();
    } else if (denial->resource_type == kafka::ResourceType::TransactionalId) {
      task.transactional_id = denial->resource_name;
      task.writes = true;
    }
  }
}

ToolCommand AclAdvice::command_for(const kafka::evidence::Denial& denial, uint64_t connection) {
  const Task& task = task_of(connection);
  ToolCommand command("kafka-acls.sh", ToolCommand::Login::Required);
  if (const auto& acl = denial.acl) {
    command.flag("remove").option("deny-principal", acl->principal).option("deny-host", acl->host);
    add_operation(command, static_cast<kafka::AclOperation>(acl->operation));
    add_resource(command, denial.resource_type, acl->resource_name);
    if (acl->pattern_type == std::to_underlying(kafka::PatternType::Prefixed)) {
      command.option("resource-pattern-type", "prefixed");
    }
    return command.flag("force");
  }
  if (denial.resource_name.empty() || denial.resource_name == kafka::acl_wildcard ||
      task.topic == kafka::acl_wildcard || denial.principal == kafka::any_user) {
    return {};
  }
  command.flag("add").option("allow-principal", denial.principal);
  add_rights(command, denial, task, unknown_names_ == UnknownNames::Placeholder);
  return command;
}

}  // namespace kraftlab::diagnoses
