// AlterClientQuotas: sets and removes quotas of users, client ids and addresses (KIP-546). Each
// entity has its own answer.
//
//   v1  flexible
#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/controller/client_quotas.h"
#include "broker/handlers/decide_in_turns.h"

namespace kafka {

namespace {

struct AlterClientQuotas {
  using Request = AlterClientQuotasRequest;
  using Response = AlterClientQuotasResponse;
  using Entry = Request::EntryData;
  static constexpr auto asked = &Request::entries;
  static constexpr auto answered = &Response::entries;

  static auto name(const Entry& entry) {
    std::vector<std::pair<std::string_view, std::optional<std::string_view>>> entity;
    for (const auto& part : entry.entity) {
      entity.emplace_back(part.entity_type, part.entity_name);
    }
    std::ranges::sort(entity);
    return entity;
  }
  static auto result_of(const Entry& entry) {
    Response::EntryData result;
    for (const auto& part : entry.entity) {
      result.entity.push_back({part.entity_type, part.entity_name});
    }
    return result;
  }
  static auto decide(const Controller& controller, const Request& request, int16_t) {
    return alter_client_quotas(controller.state(), request);
  }
  static void finish(Node& node, const ReplyTo& to, const Access& /*access*/,
                     const Request& /*request*/, QuotaAlteration decision) {
    if (decision.reply.entries.size() <= portion_max) {  // more would keep others waiting
      order_results(decision.reply);
    }
    reply_all_when_committed(node, to, std::move(decision), answered);
  }
};

}  // namespace

void handle_alter_client_quotas(Node& node, Request& request) {
  auto message = node.decode_or_close<AlterClientQuotasRequest>(request);
  if (message) {
    node.in_turns(request.reply_to,
                  decide_entries<AlterClientQuotas>(node, request.reply_to, std::move(*message),
                                                    why_not_decided(node, request)));
  }
}

}  // namespace kafka
