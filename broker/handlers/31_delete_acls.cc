// DeleteAcls: removes the ACLs that filters name, and says for each filter which they were.
// SECURITY_DISABLED without authorizer.class.name.
//
//   v1  prefixed resource names (KIP-290)    v2  flexible    v3  user resources (KIP-373)
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "broker/core/controller/acls.h"
#include "broker/core/controller/controller.h"
#include "broker/handlers/controller_decision.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

DeleteAclsResponse failed_deletions(size_t filters, const Error& error) {
  DeleteAclsResponse response;
  response.filter_results.resize(filters);
  for (auto& result : response.filter_results) {
    result.error_code = static_cast<int16_t>(error.code);
    result.error_message = error.message;
  }
  return response;
}

constexpr size_t matches_max = 10 * max_records_per_batch;  // an ACL may match many filters

// Compares each filter with all ACLs, then removes the matching ones in one batch.
Task delete_matching(Node& node, ReplyTo to, DeleteAclsRequest request) {
  const Leadership leadership(node);
  DeleteAclsResponse response;
  std::set<Uuid> removed;
  size_t matches = 0;
  std::optional<Error> refusal;
  for (const auto& filter : request.filters) {
    co_await node.turns().pause();
    if (!leadership.lasts()) {
      refusal = not_controller();
      break;
    }
    DeleteAclsRequest one;
    one.filters = {filter};
    const AclDeletion decision = delete_acls(node.controller().state(), one);
    for (const MetadataRecord& record : decision.records) {
      removed.insert(std::get<RemoveAccessControlEntryRecord>(record).id);
    }
    response.filter_results.push_back(decision.reply.filter_results.front());
    matches += response.filter_results.back().matching_acls.size();
    if (removed.size() > max_records_per_batch || matches > matches_max) {
      refusal = Error{ErrorCode::InvalidRequest,
                      "The filters name more ACLs than one request may remove."};
      break;
    }
  }
  if (refusal) {
    node.reply(to, failed_deletions(request.filters.size(), *refusal));
    co_return;
  }
  std::vector<MetadataRecord> records;
  for (const Uuid& id : removed) {
    if (node.controller().state().acls().contains(id)) {  // nobody else removed it meanwhile
      RemoveAccessControlEntryRecord record;
      record.id = id;
      records.emplace_back(record);
    }
  }
  node.commit(std::move(records), [&node, to, filters = request.filters.size(),
                                   response =
                                       std::move(response)](const Result<>& committed) mutable {
    node.reply(to, committed ? std::move(response) : failed_deletions(filters, committed.error()));
  });
}

}  // namespace

void handle_delete_acls(Node& node, Request& request) {
  auto message = node.decode_or_close<DeleteAclsRequest>(request);
  if (!message) {
    return;
  }
  const size_t filters = message->filters.size();
  if (node.authorizer() == nullptr) {
    node.reply(request.reply_to, failed_deletions(filters, {ErrorCode::SecurityDisabled,
                                                            "No Authorizer is configured."}));
    return;
  }
  if (!node.is_active_controller()) {
    node.reply(request.reply_to, failed_deletions(filters, no_decision_here(request)));
    return;
  }
  node.in_turns(request.reply_to, delete_matching(node, request.reply_to, std::move(*message)));
}

}  // namespace kafka
