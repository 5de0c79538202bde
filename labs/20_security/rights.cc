#include "labs/20_security/rights.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "broker/core/security/acl_table.h"
#include "labs/20_security/scenario.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab::security {
namespace {

using kafka::AclOperation;
using kafka::ResourceType;
using Acl = kafka::AccessControlEntryRecord;

// A permission of one principal on one resource. Every permission also includes Describe.
struct Right {
  std::string principal;
  AclOperation operation = AclOperation::Unknown;
  ResourceType type = ResourceType::Unknown;
  std::string name;

  [[nodiscard]] bool includes(const Right& other) const {
    return principal == other.principal && type == other.type && name == other.name &&
           (other.operation == operation || other.operation == AclOperation::Describe);
  }
};

Right right_in(const kafka::evidence::Denial& denial) {
  return {denial.principal, denial.operation, denial.resource_type, denial.resource_name};
}

Right right_in(const Acl& acl) {
  return {acl.principal, AclOperation{acl.operation}, ResourceType{acl.resource_type},
          acl.resource_name};
}

// Returns the permissions that the services need. A service that uses transactions also needs Write
// on its transactional id.
std::vector<Right> needed_rights(const Model& model) {
  using enum AclOperation;
  std::vector<Right> rights = {{shop.principal(), Write, ResourceType::Topic, orders_topic},
                               {billing.principal(), Read, ResourceType::Topic, orders_topic},
                               {billing.principal(), Read, ResourceType::Group, billing_group},
                               {billing.principal(), Write, ResourceType::Topic, invoices_topic}};
  auto principals = principals_by_connection(model);
  for (const ProducerInit& init : model.producer_inits) {
    rights.push_back(
        {principals[init.connection], Write, ResourceType::TransactionalId, init.transactional_id});
  }
  return rights;
}

// Describes a permission without its principal, as in: Write Topic "orders"
std::string action_text(const Right& right) {
  return fmt::format("{} {} {}", kafka::in_pascal_case(kafka::name(right.operation)),
                     kafka::in_pascal_case(kafka::name(right.type)), shown(right.name));
}

Message denial_line(const DeniedRequest& denied) {
  return msg("frame {}: {} may not {}", denied.frame, told(denied.denial.principal),
             action_text(right_in(denied.denial)));
}

Message advice_for(const DeniedRequest& denied, const Right& needed) {
  if (denied.denial.acl) {
    return msg("an ACL that denies wins over all that allow. Remove {}",
               told(kafka::to_string(*denied.denial.acl)));
  }
  const Message allow =
      msg("In acls.sh, allow {} to {}", told(needed.principal), action_text(needed));
  return needed.type == ResourceType::Group
             ? msg("a group has its own ACLs: Read on the topic is not enough. {}", allow)
                   .as_lesson("group-acl")
             : msg("the first ACL on a resource closes it to all other users. {}", allow);
}

bool is_allowing(const Acl& acl) {
  return kafka::AclPermission{acl.permission_type} == kafka::AclPermission::Allow;
}

// Builds the broker's own table of these ACLs. The table needs an id for each, so they are
// numbered.
kafka::AclTable table_of(const std::vector<StoredAcl>& acls) {
  kafka::AclTable table;
  for (uint64_t id = 0; const StoredAcl& stored : acls) {
    Acl acl = stored.acl;
    acl.id = kafka::Uuid{0, ++id};
    table.add(acl);
  }
  return table;
}

kafka::AclTable::Match decision(const kafka::AclTable& table, const Right& right) {
  return table.match({right.principal, "127.0.0.1"}, {right.operation, right.type, right.name});
}

struct Attempt {
  Fact request;
  Right right;
};

// Returns the intruder's Fetch, Produce and JoinGroup requests that have got a response.
std::vector<Attempt> intruders_attempts(const Model& model) {
  auto principals = principals_by_connection(model);
  std::vector<Attempt> attempts;
  const auto add = [&](const Fact& fact, AclOperation operation, ResourceType type,
                       const std::string& name) {
    if (principals[fact.connection] == intruder_principal && fact.answered_us != 0) {
      attempts.push_back({fact, {intruder_principal, operation, type, name}});
    }
  };
  for (const Fetch& fetch : model.fetches) {
    add(fetch, AclOperation::Read, ResourceType::Topic, fetch.topic);
  }
  for (const Record& record : model.records) {
    add(record, AclOperation::Write, ResourceType::Topic, record.topic);
  }
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.header.api_key == std::to_underlying(kafka::ApiKey::JoinGroup)) {
      add(model.fact_of(exchange), AclOperation::Read, ResourceType::Group, billing_group);
    }
  }
  return attempts;
}

Message why_intruder_may(const Model& model, const Right& right) {
  const kafka::AclTable table = table_of(acls_of(model));
  const Acl* acl = decision(table, right).acl;
  if (acl == nullptr) {
    return msg(
        "no ACL names {}, so allow.everyone.if.no.acl.found opens it to every user. Give "
        "it the ACLs that the services need",
        right.name);
  }
  return acl->principal == kafka::any_user
             ? msg("User:* is every user who can log in. Name the service's own user")
             : msg("remove the ACL {}", told(kafka::to_string(*acl)));
}

// Says why an ACL is too wide. Empty if it allows only what a service needs.
Message why_too_wide(const Acl& acl, const std::vector<Right>& needed) {
  const Right right = right_in(acl);
  if (right.principal == kafka::any_user) {
    return msg("User:* is every user who can log in. Name the service's own user");
  }
  if (right.operation == AclOperation::All) {
    return msg("All includes Delete and Alter. Name the one operation that the service needs");
  }
  if (kafka::PatternType{acl.pattern_type} != kafka::PatternType::Literal ||
      right.name == kafka::acl_wildcard) {
    return msg("this pattern also covers the resources of other teams. Use the exact name");
  }
  if (std::ranges::any_of(needed, [&](const Right& one) { return one.includes(right); })) {
    return {};
  }
  if (right.operation == AclOperation::Create) {
    return msg("--producer also allows Create, but the topics exist. Use --operation Write");
  }
  if (right.operation == AclOperation::IdempotentWrite) {
    return msg("since Kafka 2.8, Write on a topic is enough for an idempotent producer");
  }
  return msg("the services work without this ACL: remove it");
}

// Returns the ACLs that existed before the first request of a program, which the grader created.
std::vector<StoredAcl> acls_at_first(const Model& model) {
  Model before;
  for (size_t i = 0; i < model.requests.size() && !model.requests[i].by_program(); ++i) {
    before.exchanges.push_back(model.exchanges[i]);
    before.requests.push_back(model.requests[i]);
  }
  return acls_of(before);
}

}  // namespace

Message last_denial_line(const Model& model) {
  const std::vector<DeniedRequest> denials = denials_of(model);
  for (const DeniedRequest& denied : denials | std::views::reverse) {
    // A denial of IdempotentWrite is harmless: the broker then allows the producer if it may write
    // to a topic.
    if (denied.by_program() && denied.denial.operation != AclOperation::IdempotentWrite) {
      return denial_line(denied);
    }
  }
  return {};
}

// Only the denial of a needed permission fails, because a client may also ask for what it does not
// need, and go on without it.
Finding services_are_allowed(const Model& model) {
  const Message expected = msg("the broker denies nothing that shop and billing need");
  const std::vector<Right> needed = needed_rights(model);
  const Incarnation* first = start_of(model, shop);
  for (const DeniedRequest& denied : denials_of(model)) {
    const auto right = std::ranges::find_if(
        needed, [&](const Right& one) { return one.includes(right_in(denied.denial)); });
    if (denied.by_program() && right != needed.end() && first != nullptr &&
        denied.arrived_us >= first->started_us) {
      return fail_with({expected, denial_line(denied), advice_for(denied, *right)}, true);
    }
  }
  return pass_with(expected, msg("they could do their work"), model.output(invoices_topic));
}

Finding intruder_is_denied(const Model& model) {
  const Message expected = msg("the intruder can neither read, write, nor join the group");
  const std::vector<DeniedRequest> denials = denials_of(model);
  std::vector<Fact> denied;
  for (const auto& [request, right] : intruders_attempts(model)) {
    if (std::ranges::count(denials, request.frame.number,
                           [](const DeniedRequest& one) { return one.frame.number; }) == 0) {
      return fail_with({expected,
                        msg("frame {}: the broker allows {} to {}", request.frame, right.principal,
                            action_text(right)),
                        why_intruder_may(model, right)},
                       true);
    }
    denied.push_back(request);
  }
  return pass_with(expected, counting("all {} attempts were denied", Count(denied.size())), denied);
}

// This rule waits for the intruder's attempts, which show the learner what a wide ACL costs.
Finding acls_are_the_least(const Model& model) {
  const Message expected = msg("the ACLs allow only what shop and billing need");
  if (intruders_attempts(model).empty()) {
    return not_reached(expected);
  }
  const std::vector<Right> needed = needed_rights(model);
  std::vector<StoredAcl> acls = acls_of(model);
  std::erase_if(acls,
                [](const StoredAcl& one) { return !one.by_program() || !is_allowing(one.acl); });
  for (const StoredAcl& stored : acls) {
    if (const Message why = why_too_wide(stored.acl, needed); !why.empty()) {
      return fail_with(
          {expected, msg("frame {} creates {}", stored.frame, told(kafka::to_string(stored.acl))),
           why},
          true);
    }
  }
  return pass_with(expected, plural("{} ACL", "{} ACLs", acls.size()), acls);
}

Finding nothing_else_changes(const Model& model) {
  const kafka::AclTable table = table_of(acls_of(model));
  for (const StoredAcl& stored : acls_at_first(model)) {
    Right right = right_in(stored.acl);
    right.name = right.name == kafka::acl_wildcard ? billing_group : right.name;
    if (const Acl* acl = decision(table, right).acl; acl == nullptr || !is_allowing(*acl)) {
      return fail_with({msg("the program changes only what the task names"),
                        msg("{} may no longer {}", right.principal, action_text(right)),
                        msg("another team depends on its ACLs. Neither remove nor deny them")},
                       has_ended(model, admin));
    }
  }
  return check_scope(model, {.writes = {orders_topic, invoices_topic},
                             .commits = {orders_topic},
                             .groups = {billing_group},
                             .requests = {kafka::ApiKey::CreateAcls, kafka::ApiKey::DeleteAcls}});
}

}  // namespace kraftlab::security
