#include "broker/node/security/bearer_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <sstream>

#include "broker/base/text.h"
#include "broker/io/log_format.h"
#include "broker/node/security/listener_settings.h"

namespace kafka {
namespace {
namespace bearer_settings {

constexpr std::string_view server_handler = "sasl.server.callback.handler.class";
constexpr std::string_view login_handler = "sasl.login.callback.handler.class";

std::string full_name(const std::string& listener, std::string_view name) {
  return mechanism_property(listener, bearer_mechanism, name);
}

// Returns the configured callback handler, or an empty string for the default (unsigned tokens).
std::string handler_of(const BrokerConfig& config, const std::string& listener,
                       std::string_view name) {
  const std::string handler = config.text(full_name(listener, name)).value_or("");
  return is_default_sasl_class(handler) ? "" : handler;
}

std::string option_or(const JaasOptions& options, const std::string& name,
                      std::string_view otherwise) {
  const auto found = options.find(name);
  const std::string_view value = found != options.end() ? trim(found->second) : "";
  return std::string(value.empty() ? otherwise : value);
}

Result<int64_t> skew_of(std::string_view name, std::string_view text) {
  int32_t skew = -1;
  const auto parsed = std::from_chars(text.begin(), text.end(), skew);
  if (parsed.ptr != text.end() || skew < 0) {
    return invalid_config(fmt::format("Set {} to a number of at least 0, not {}", name, text));
  }
  return skew;
}

Result<BearerRules> unsigned_rules(const JaasOptions& options) {
  const std::string skew = "unsecuredValidatorAllowableClockSkewMs";
  BearerRules rules;
  rules.user_claim = option_or(options, "unsecuredValidatorPrincipalClaimName", rules.user_claim);
  rules.scope_claim = option_or(options, "unsecuredValidatorScopeClaimName", rules.scope_claim);
  rules.clock_skew_ms = TRY(skew_of(skew, option_or(options, skew, "0")));
  std::istringstream scope(option_or(options, "unsecuredValidatorRequiredScope", ""));
  for (std::string item; scope >> item;) {
    rules.required_scope.push_back(item);
  }
  return rules;
}

// Without these checks, a token that the provider signed for any other service would be accepted.
Result<> check_parties_are_expected(const Settings& settings, const BearerRules& rules) {
  const auto missing = [](std::string_view party) {
    return invalid_config(fmt::format(
        "Set sasl.oauthbearer.expected.{0}, so that the broker can verify the {0} of each token. "
        "To accept tokens of any {0}, set sasl.oauthbearer.allow.unverified.{0}=true",
        party));
  };
  if (rules.audiences.empty() &&
      !to_bool(settings.text("sasl.oauthbearer.allow.unverified.audience"))) {
    return missing("audience");
  }
  if (rules.issuer.empty() && !to_bool(settings.text("sasl.oauthbearer.allow.unverified.issuer"))) {
    return missing("issuer");
  }
  return {};
}

Result<BearerRules> signed_rules(const Settings& settings, const JaasOptions& options,
                                 IdentityProviders& providers) {
  constexpr int64_t ms_per_second = 1000;
  constexpr std::string_view skew = "sasl.oauthbearer.clock.skew.seconds";
  constexpr std::string_view validator = "sasl.oauthbearer.jwt.validator.class";
  const std::string usual = fmt::format("{}BrokerJwtValidator", bearer_package);
  const std::string named = settings.text(validator);
  if (named != usual && named != fmt::format("{}DefaultJwtValidator", bearer_package)) {
    return invalid_config(
        fmt::format("{}={} is not supported: this broker cannot load Java classes. Use {}",
                    validator, named, usual));
  }
  const int64_t skew_s = TRY(skew_of(skew, settings.text(skew)));
  BearerRules rules{.user_claim = settings.text("sasl.oauthbearer.sub.claim.name"),
                    .scope_claim = settings.text("sasl.oauthbearer.scope.claim.name"),
                    .clock_skew_ms = skew_s * ms_per_second,
                    .audiences = split_list(settings.text("sasl.oauthbearer.expected.audience")),
                    .issuer = settings.text("sasl.oauthbearer.expected.issuer")};
  TRY(check_parties_are_expected(settings, rules));
  TRY(providers.open_keys(settings, options, rules));
  return rules;
}

}  // namespace bearer_settings
}  // namespace

bool is_bearer_handler_property(const BrokerConfig& config, std::string_view name) {
  using namespace bearer_settings;
  return std::ranges::any_of(config.listener_security_protocol_map, [&](const auto& listener) {
    return name == full_name(listener.first, server_handler) ||
           name == full_name(listener.first, login_handler);
  });
}

Result<BearerRules> read_bearer_rules(const BrokerConfig& config, const std::string& listener,
                                      const JaasOptions& options, IdentityProviders& providers) {
  using namespace bearer_settings;
  const std::string validator =
      fmt::format("{}OAuthBearerValidatorCallbackHandler", bearer_package);
  const std::string handler = handler_of(config, listener, server_handler);
  if (handler == validator) {
    return signed_rules(listener_settings(config, listener, bearer_mechanism), options, providers);
  }
  if (!handler.empty()) {
    return invalid_config(
        fmt::format("{}={} is not supported: this broker cannot load Java classes. Use {}",
                    full_name(listener, server_handler), handler, validator));
  }
  log_warn("kafka.network.SocketServer",
           "Listener {} takes unsigned OAUTHBEARER tokens, so anybody can log in as any user. For "
           "signed ones, set {}={}",
           listener, full_name(listener, server_handler), validator);
  return unsigned_rules(options);
}

Result<SaslClient::Login> read_bearer_login(const BrokerConfig& config, const std::string& listener,
                                            const JaasOptions& options,
                                            IdentityProviders& providers) {
  using namespace bearer_settings;
  const std::string handler = handler_of(config, listener, login_handler);
  const std::string user =
      "unsecuredLoginStringClaim_" + option_or(options, "unsecuredLoginPrincipalClaimName", "sub");
  if (handler.empty() && !options.contains(user)) {
    return invalid_config(
        fmt::format("Listener {}: nodes log in to each other with OAUTHBEARER. Add {} to its JAAS "
                    "configuration, or set {}",
                    listener, user, full_name(listener, login_handler)));
  }
  return providers.open_login(handler, listener_settings(config, listener, bearer_mechanism),
                              options);
}

}  // namespace kafka
