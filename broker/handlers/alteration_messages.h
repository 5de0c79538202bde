// The messages of AlterConfigs and IncrementalAlterConfigs, which have the same shape.
//
// A request may name 100,000 resources, so the handler yields to other work between them (turns.h).
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "broker/handlers/config_resources.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

// Moves the configurations out of the resource. The response needs only its type and name.
template <class Resource>
ConfigAlteration take_alteration(Resource& resource) {
  constexpr bool is_incremental = requires { resource.configs.front().config_operation; };
  ConfigAlteration alteration;
  alteration.resource = {static_cast<ConfigResourceType>(resource.resource_type),
                         resource.resource_name};
  alteration.replace_all = !is_incremental;
  for (auto& config : std::exchange(resource.configs, {})) {
    ConfigOp& op = alteration.ops.emplace_back();
    op.name = std::move(config.name);
    op.value = std::move(config.value);
    if constexpr (is_incremental) {
      op.kind = static_cast<ConfigOp::Kind>(config.config_operation);
    }
  }
  return alteration;
}

// Sends the response. `results` has one entry for each resource in the request.
template <class Response, class Message>
Task respond_to_alterations(Node& node, ReplyTo to, Message message,
                            std::vector<Result<>> results) {
  Response response;
  response.responses.reserve(results.size());
  for (size_t i = 0; i < results.size(); ++i) {
    co_await node.turns().pause();
    auto& answer = response.responses.emplace_back();
    answer.resource_type = message.resources[i].resource_type;
    answer.resource_name = std::move(message.resources[i].resource_name);
    answer.error_message = std::nullopt;
    if (!results[i]) {
      answer.error_code = static_cast<int16_t>(results[i].error().code);
      if (!results[i].error().message.empty()) {
        answer.error_message = std::move(results[i].error().message);
      }
    }
  }
  node.reply(to, response);
}

template <class Response, class Message>
Task read_alterations(Node& node, ReplyTo to, Access access, AskedAt where, Message message) {
  std::vector<ConfigAlteration> alterations;
  alterations.reserve(message.resources.size());
  for (auto& resource : message.resources) {
    co_await node.turns().pause();
    alterations.push_back(take_alteration(resource));
  }
  const bool validate_only = message.validate_only;
  alter_configs(node, to, std::move(access), where, std::move(alterations), validate_only,
                [&node, to, asked = std::move(message)](std::vector<Result<>> results) mutable {
                  node.in_turns(to, respond_to_alterations<Response>(node, to, std::move(asked),
                                                                     std::move(results)));
                });
}

template <class Message, class Response>
void handle_alterations(Node& node, const Request& request) {
  auto message = node.decode_or_close<Message>(request);
  if (!message) {
    return;
  }
  const AskedAt where =
      request.caller->is_controller_listener ? AskedAt::Controller : AskedAt::Broker;
  node.in_turns(request.reply_to,
                read_alterations<Response>(node, request.reply_to, Access(node, request), where,
                                           std::move(*message)));
}

}  // namespace kafka
