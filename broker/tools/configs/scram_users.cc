#include "broker/tools/configs/scram_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "broker/client/common/text.h"
#include "broker/core/controller/scram.h"
#include "broker/core/security/sasl_mechanisms.h"

namespace kafka {
namespace {

using Upsertion = AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

bool is_one_user(const std::vector<ConfigEntity>& entities) {
  return entities.size() == 1 && entities[0].type == "users" && entities[0].name != "";
}

// Parses a credential such as "iterations=8192,password=secret". An error never quotes the text.
ToolResult<Upsertion> upsertion_of(const std::string& user, const std::string& mechanism,
                                   std::string_view text) {
  constexpr std::string_view iterations_key = "iterations=";
  constexpr std::string_view password_key = "password=";
  std::optional<int64_t> iterations = scram_iterations_min;
  if (text.starts_with(iterations_key) && text.contains(',')) {
    const size_t comma = text.find(',');
    iterations = parse_number(text.substr(iterations_key.size(), comma - iterations_key.size()),
                              scram_iterations_min, scram_iterations_max);
    text.remove_prefix(comma + 1);
  }
  if (!iterations || !text.starts_with(password_key) || text == password_key) {
    return tool_failure(illegal_argument,
                        fmt::format("Invalid credential property {0}. Write {0}=[password=SECRET] "
                                    "or {0}=[iterations=N,password=SECRET], with N from {1} to {2}",
                                    mechanism, scram_iterations_min, scram_iterations_max));
  }
  const std::string salt = new_random_id();
  Upsertion made{.name = user,
                 .mechanism = scram_type_of(mechanism),
                 .iterations = static_cast<int32_t>(*iterations),
                 .salt = Bytes(salt.begin(), salt.end())};
  made.salted_password =
      salted_password(made.mechanism, text.substr(password_key.size()), made.salt, made.iterations);
  return made;
}

}  // namespace

ToolResult<> describe_scram_users(AdminClient& client, const std::vector<ConfigEntity>& entities) {
  if (!is_one_user(entities)) {
    return {};
  }
  DescribeUserScramCredentialsRequest request;
  if (const auto& name = entities[0].name) {
    request.users = {{{*name}}};
  }
  const auto response = TRY(client.ask<DescribeUserScramCredentialsResponse>(any_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  for (const auto& result : response.results) {
    if (result.error_code == std::to_underlying(ErrorCode::ResourceNotFound)) {
      continue;
    }
    if (result.error_code != 0) {
      return std::unexpected(server_error(result.error_code, result.error_message));
    }
    std::vector<std::string> parts;
    for (const auto& info : result.credential_infos) {
      parts.push_back(fmt::format("SCRAM-SHA-{}=iterations={}", info.mechanism == 1 ? 256 : 512,
                                  info.iterations));
    }
    fmt::print("SCRAM credential configs for user-principal '{}' are {}\n", result.user,
               join_with(", ", parts));
  }
  return {};
}

bool changes_scram(const QuotaChanges& changes) {
  const auto is_scram = [](const std::string& name) { return scram_type_of(name) != 0; };
  return std::ranges::any_of(changes.remove, is_scram) ||
         std::ranges::any_of(changes.add, [&](const auto& one) { return is_scram(one.first); });
}

ToolResult<> alter_scram_user(AdminClient& client, const std::vector<ConfigEntity>& entities,
                              const QuotaChanges& changes) {
  if (!is_one_user(entities)) {
    return tool_failure(illegal_argument,
                        "SCRAM credentials belong to one user: give --entity-type users and "
                        "--entity-name, and no other entity.");
  }
  const auto mixed = [] {
    return tool_failure(illegal_argument,
                        "Cannot alter both quota and SCRAM credential configs simultaneously for "
                        "users when using --bootstrap-server.");
  };
  const std::string user = entities[0].name.value_or("");
  AlterUserScramCredentialsRequest request;
  for (const auto& [mechanism, text] : changes.add) {
    if (scram_type_of(mechanism) == 0) {
      return mixed();
    }
    Upsertion upsertion = TRY(upsertion_of(user, mechanism, text));
    request.upsertions.push_back(std::move(upsertion));
  }
  for (const std::string& mechanism : changes.remove) {
    if (scram_type_of(mechanism) == 0) {
      return mixed();
    }
    request.deletions.push_back({user, scram_type_of(mechanism)});
  }
  const auto response = TRY(client.ask<AlterUserScramCredentialsResponse>(any_node, request));
  for (const auto& result : response.results) {
    if (result.error_code != 0) {
      return std::unexpected(server_error(result.error_code, result.error_message));
    }
  }
  return {};
}

}  // namespace kafka
