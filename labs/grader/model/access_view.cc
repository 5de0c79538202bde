#include "labs/grader/model/access_view.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <variant>

#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/30_create_acls.h"
#include "protocol/api/31_delete_acls.h"
#include "protocol/api/36_sasl_authenticate.h"

namespace kraftlab {
namespace {

// Returns the last request before the event on the event's connection, or null. With `api_key`,
// only requests of that API count.
const Exchange* request_behind(const Model& model, const Event& event,
                               std::optional<int16_t> api_key = std::nullopt) {
  for (const Exchange& exchange :
       model.exchanges | std::views::take(event.after_frame) | std::views::reverse) {
    if (exchange.connection == event.connection &&
        (!api_key || exchange.header.api_key == *api_key)) {
      return &exchange;
    }
  }
  return nullptr;
}

kafka::AccessControlEntryRecord acl_record(const auto& entry, int8_t pattern_type) {
  return {.resource_type = entry.resource_type,
          .resource_name = entry.resource_name,
          .pattern_type = pattern_type,
          .principal = entry.principal,
          .host = entry.host,
          .operation = entry.operation,
          .permission_type = entry.permission_type};
}

void remove_deleted_acls(const kafka::DeleteAclsResponse& response, std::vector<StoredAcl>& acls) {
  for (const auto& filter : response.filter_results) {
    for (const auto& deleted : filter.matching_acls) {
      std::erase_if(acls, [&](const StoredAcl& stored) {
        return deleted.error_code == 0 && stored.acl == acl_record(deleted, deleted.pattern_type);
      });
    }
  }
}

}  // namespace

std::string impostor_listener(int program) {
  return "IMPOSTOR" + std::to_string(program);
}

bool is_secured(const RunData& data) {
  return !data.security.users.empty();
}

std::vector<UserLogin> logins_of(const Model& model) {
  std::vector<UserLogin> logins;
  for (const Event& event : model.events) {
    const auto* login = std::get_if<kafka::evidence::Login>(&event.state);
    if (const Exchange* request = login != nullptr ? request_behind(model, event) : nullptr) {
      logins.push_back({model.fact_of(*request), login->principal, login->sasl_mechanism});
    }
  }
  return logins;
}

std::vector<Fact> refused_logins_of(const Model& model) {
  std::vector<Fact> refused;
  for (const Exchange& exchange : model.exchanges) {
    const auto handshake = response_in<kafka::SaslHandshakeResponse>(exchange);
    const auto token = response_in<kafka::SaslAuthenticateResponse>(exchange);
    const int16_t error = handshake ? handshake->error_code
                          : token   ? token->error_code
                                    : int16_t{0};
    if (error != 0) {
      refused.emplace_back(model.fact_of(exchange)).error = error;
    }
  }
  return refused;
}

std::map<uint64_t, std::string> principals_by_connection(const Model& model) {
  std::map<uint64_t, std::string> principals;
  for (const Event& event : model.events) {
    if (const auto* login = std::get_if<kafka::evidence::Login>(&event.state)) {
      principals[event.connection] = login->principal;
    }
  }
  return principals;
}

std::vector<DeniedRequest> denials_of(const Model& model) {
  std::vector<DeniedRequest> denials;
  for (const Event& event : model.events) {
    const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state);
    if (const Exchange* request =
            denial != nullptr ? request_behind(model, event, denial->api_key) : nullptr) {
      denials.push_back({model.fact_of(*request), *denial});
    }
  }
  return denials;
}

std::vector<StoredAcl> acls_asked_for(const Model& model, const Exchange& exchange) {
  const auto request = request_in<kafka::CreateAclsRequest>(exchange);
  const auto response = response_in<kafka::CreateAclsResponse>(exchange);
  std::vector<StoredAcl> acls;
  for (size_t i = 0; request && i < request->creations.size(); ++i) {
    const auto& creation = request->creations[i];
    acls.push_back({model.fact_of(exchange), acl_record(creation, creation.resource_pattern_type)});
    if (response && i < response->results.size()) {
      acls.back().error = response->results[i].error_code;
    }
  }
  return acls;
}

std::vector<StoredAcl> acls_of(const Model& model) {
  std::vector<StoredAcl> acls;
  for (const Exchange& exchange : model.exchanges) {
    if (model.fact_of(exchange).sender == Sender::Node) {
      continue;
    }
    for (const StoredAcl& asked : acls_asked_for(model, exchange)) {
      if (asked.took_effect() && std::ranges::count(acls, asked.acl, &StoredAcl::acl) == 0) {
        acls.push_back(asked);
      }
    }
    if (const auto deleted = response_in<kafka::DeleteAclsResponse>(exchange)) {
      remove_deleted_acls(*deleted, acls);
    }
  }
  return acls;
}

}  // namespace kraftlab
