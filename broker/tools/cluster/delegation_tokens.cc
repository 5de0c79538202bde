// kafka-delegation-tokens.sh: creates, renews, expires and describes delegation tokens.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/perf/date_format.h"
#include "broker/tools/tools.h"
#include "protocol/api/38_create_delegation_token.h"
#include "protocol/api/39_renew_delegation_token.h"
#include "protocol/api/40_expire_delegation_token.h"
#include "protocol/api/41_describe_delegation_token.h"
#include "protocol/base64.h"

namespace kafka {
namespace {
namespace token_tool {

using Token = DescribeDelegationTokenResponse::DescribedDelegationToken;

OptionParser option_parser() {
  OptionParser parser("This tool helps to create, renew, expire, or describe delegation tokens.");
  parser.value("bootstrap-server", "host:port", "REQUIRED: the brokers to connect to.")
      .value("command-config", "file",
             "REQUIRED: client properties with a login. Anonymous clients get no tokens.")
      .flag("create", "Create a token. Needs --max-life-time-period.")
      .flag("renew", "Put off a token's expiry. Needs --hmac and --renew-time-period.")
      .flag("expire", "Bring a token's expiry forward. Needs --hmac and --expiry-time-period.")
      .flag("describe", "List the tokens that you may see.")
      .repeated("owner-principal", "User:name",
                "With --create, the token's owner, if that is not you. With --describe, only "
                "tokens that this user owns, asked for or may renew.")
      .repeated("renewer-principal", "User:name", "Who may renew and expire the new token.")
      .number("max-life-time-period", "ms",
              "How long the token lasts at most. -1: delegation.token.max.lifetime.ms.",
              ValueType::Int64)
      .number("renew-time-period", "ms",
              "The token expires this long from now. -1: delegation.token.expiry.time.ms.",
              ValueType::Int64)
      .number("expiry-time-period", "ms", "The token expires this long from now. -1: at once.",
              ValueType::Int64)
      .value("hmac", "base64", "The token's HMAC, as --create and --describe print it.")
      .help_and_version();
  return parser;
}

template <class Principal>
ToolResult<std::vector<Principal>> principals_of(const Options& options, std::string_view name) {
  std::vector<Principal> principals;
  for (const std::string& given : options.all(name)) {
    const std::string text(trim(given));
    const size_t colon = text.find(':');
    if (colon == std::string::npos) {
      return tool_failure(
          illegal_argument,
          "expected a string in format principalType:principalName but got " + text);
    }
    principals.push_back({text.substr(0, colon), text.substr(colon + 1)});
  }
  return principals;
}

std::string list_text(const auto& principals) {
  std::vector<std::string> names;
  names.reserve(principals.size());
  for (const auto& principal : principals) {
    names.push_back(principal.principal_type + ":" + principal.principal_name);
  }
  return "[" + join_with(", ", names) + "]";
}

std::string date_text(int64_t ms) {
  return format_date("yyyy-MM-dd'T'HH:mm", ms).value();
}

void print_tokens(const std::vector<Token>& tokens) {
  constexpr std::string_view row = "\n{:15} {:30} {:15} {:15} {:25} {:15} {:15} {:15}\n";
  fmt::print(row, "TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE",
             "MAXDATE");
  for (const Token& token : tokens) {
    fmt::print(row, token.token_id, to_base64(token.hmac),
               token.principal_type + ":" + token.principal_name,
               token.token_requester_principal_type + ":" + token.token_requester_principal_name,
               list_text(token.renewers), date_text(token.issue_timestamp),
               date_text(token.expiry_timestamp), date_text(token.max_timestamp));
  }
}

template <class Response>
ToolResult<Response> ask_for(AdminClient& client, const auto& request) {
  auto response = client.ask<Response>(any_node, request);
  if (response && response->error_code != 0) {
    return tool_failure("java.util.concurrent.ExecutionException",
                        server_error(response->error_code).to_string());
  }
  return response;
}

ToolResult<Bytes> hmac_option(const Options& options) {
  const auto bytes = from_base64(options.text_or("hmac", ""));
  if (!bytes) {
    return tool_failure(illegal_argument, "--hmac is not base64. Copy it from --describe");
  }
  return Bytes(bytes->begin(), bytes->end());
}

ToolResult<> create(AdminClient& client, const Options& options) {
  using Principal = CreateDelegationTokenRequest::CreatableRenewers;
  CreateDelegationTokenRequest request;
  request.renewers = TRY(principals_of<Principal>(options, "renewer-principal"));
  request.max_lifetime_ms = options.number_or("max-life-time-period", -1);
  fmt::print("Calling create token operation with renewers :{} , max-life-time-period :{}\n",
             list_text(request.renewers), request.max_lifetime_ms);
  const auto owners = TRY(principals_of<Principal>(options, "owner-principal"));
  if (!owners.empty()) {
    request.owner_principal_type = owners.front().principal_type;
    request.owner_principal_name = owners.front().principal_name;
  }
  const auto made = TRY(ask_for<CreateDelegationTokenResponse>(client, request));
  Token token{made.principal_type,
              made.principal_name,
              made.token_requester_principal_type,
              made.token_requester_principal_name,
              made.issue_timestamp_ms,
              made.expiry_timestamp_ms,
              made.max_timestamp_ms,
              made.token_id,
              made.hmac};
  for (const Principal& renewer : request.renewers) {
    token.renewers.push_back({renewer.principal_type, renewer.principal_name});
  }
  fmt::print("Created delegation token with tokenId : {}\n", token.token_id);
  print_tokens({token});
  return {};
}

template <class Request, class Response>
ToolResult<> change_expiry(AdminClient& client, const Options& options, std::string_view verb,
                           std::string_view period) {
  const int64_t period_ms = options.number_or(period, -1);
  fmt::print("Calling {0} token operation with hmac :{1} , {0}-time-period :{2}\n", verb,
             options.text_or("hmac", ""), period_ms);
  const Bytes hmac = TRY(hmac_option(options));
  const auto changed = TRY(ask_for<Response>(client, Request{hmac, period_ms}));
  fmt::print("Completed {} operation. New expiry date : {}\n", verb,
             date_text(changed.expiry_timestamp_ms));
  return {};
}

ToolResult<> renew(AdminClient& client, const Options& options) {
  return change_expiry<RenewDelegationTokenRequest, RenewDelegationTokenResponse>(
      client, options, "renew", "renew-time-period");
}

ToolResult<> expire(AdminClient& client, const Options& options) {
  return change_expiry<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(
      client, options, "expire", "expiry-time-period");
}

ToolResult<> describe_tokens(AdminClient& client, const Options& options) {
  using Owner = DescribeDelegationTokenRequest::DescribeDelegationTokenOwner;
  const auto owners = TRY(principals_of<Owner>(options, "owner-principal"));
  DescribeDelegationTokenRequest request{std::nullopt};
  if (owners.empty()) {
    fmt::print("Calling describe token operation for current user.\n");
  } else {
    fmt::print("Calling describe token operation for owners: {}\n", list_text(owners));
    request.owners = owners;
  }
  const auto found = TRY(ask_for<DescribeDelegationTokenResponse>(client, request));
  fmt::print("Total number of tokens : {}", found.tokens.size());
  print_tokens(found.tokens);
  return {};
}

struct Command {
  std::string_view flag;
  ToolResult<> (*run)(AdminClient&, const Options&);
  std::vector<std::string> required;
  std::vector<std::string> invalid;
};

std::vector<Command> commands_in(const Options& options) {
  const std::string life = "max-life-time-period";
  const std::string renewal = "renew-time-period";
  const std::string expiry = "expiry-time-period";
  std::vector<Command> commands = {
      {"create", create, {life}, {"hmac", renewal, expiry}},
      {"renew", renew, {"hmac", renewal}, {"renewer-principal", life, expiry, "owner-principal"}},
      {"expire", expire, {"hmac", expiry}, {life, renewal, "owner-principal"}},
      {"describe", describe_tokens, {}, {renewal, life, "hmac", expiry}},
  };
  std::erase_if(commands, [&](const Command& command) { return !options.has(command.flag); });
  return commands;
}

ToolResult<> run_command(const Command& command, const Options& options) {
  TRY(options.check_values());
  auto client = TRY(open_client(options));
  return command.run(client, options);
}

}  // namespace token_tool
}  // namespace

int run_delegation_tokens(const Words& words) {
  const OptionParser parser = token_tool::option_parser();
  const auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  const auto commands = token_tool::commands_in(*options);
  if (commands.size() != 1) {
    return print_usage(
        parser,
        "Command must include exactly one action: --create, --renew, --expire or --describe");
  }
  const token_tool::Command& command = commands.front();
  for (const auto& complaint : {missing_option(*options, {"bootstrap-server", "command-config"}),
                                missing_option(*options, command.required),
                                option_conflict(*options, command.flag, command.invalid)}) {
    if (complaint) {
      return print_usage(parser, *complaint);
    }
  }
  const auto done = token_tool::run_command(command, *options);
  return done ? 0 : print_failure(done.error());
}

}  // namespace kafka
